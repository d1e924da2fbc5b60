{{- /* Refuses values that contradict each other, and changes that would stop a running cluster. */ -}}
{{- $name := include "quorate.name" . -}}
{{- $replicas := int .Values.replicaCount -}}
{{- $backup := .Values.backup -}}
{{- if gt (include "quorate.members" . | int) $replicas -}}
  {{- fail "members must not be more than replicaCount" -}}
{{- end -}}
{{- if and .Values.auth.rootPassword .Values.auth.existingSecret -}}
  {{- fail "set auth.rootPassword or auth.existingSecret, not both" -}}
{{- end -}}
{{- if gt (len .Values.auth.rootPassword) 72 -}}
  {{- fail "auth.rootPassword must not be longer than 72 bytes" -}}
{{- end -}}
{{- if and .Values.tls.certManager.issuerRef .Values.tls.existingSecret -}}
  {{- fail "set tls.certManager.issuerRef or tls.existingSecret, not both" -}}
{{- end -}}
{{- if and $backup.s3.bucket $backup.existingClaim -}}
  {{- fail "set backup.s3.bucket or backup.existingClaim, not both" -}}
{{- end -}}
{{- if not (or $backup.s3.bucket $backup.existingClaim) -}}
  {{- if or .Values.restore.enabled $backup.s3.credentialsSecret (include "quorate.backupFlags" . | fromJson) -}}
    {{- fail "backups and restores need backup.s3.bucket or backup.existingClaim" -}}
  {{- end -}}
{{- end -}}
{{- if and .Values.metrics.alerts (not .Values.metrics.podMonitor) -}}
  {{- fail "metrics.alerts needs metrics.podMonitor" -}}
{{- end -}}

{{- /* `helm template` looks nothing up, so it skips the rest. */ -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
  {{- if $.Values.restore.enabled -}}
    {{- fail "a restore makes a new cluster: uninstall this release first" -}}
  {{- end -}}
  {{- $was := .metadata.annotations | default dict -}}
  {{- $peers := printf "%s://%s" (include "quorate.scheme" $) (include "quorate.domain" $) -}}
  {{- $ready := dig "status" "readyReplicas" 0 . | int -}}
  {{- if and $ready (ne (get $was "quorate/peers") $peers) -}}
    {{- fail "TLS and clusterDomain cannot change in a running cluster: restore a backup into a new release" -}}
  {{- end -}}
  {{- /* A ready pod is still a member, even if the list has dropped it. */ -}}
  {{- $voters := max (get $was "quorate/members" | int) $ready -}}
  {{- if and (lt $replicas (int .spec.replicas)) (le (mul 2 $replicas) $voters) -}}
    {{- fail (printf "%d of %d members are no quorum: first set members=%d alone, and wait until the other pods are not ready" $replicas $voters $replicas) -}}
  {{- end -}}
{{- end -}}
{{- if .Values.restore.enabled -}}
  {{- range $at := untilStep 1 9 1 -}}
    {{- $claim := printf "data-%s-%d" $name $at -}}
    {{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim -}}
      {{- fail (printf "the claim %s belongs to the old cluster: delete it before a restore" $claim) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
