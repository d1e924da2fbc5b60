{{- /* Refuses values that leave a choice open or contradict each other, and changes that would stop a running cluster. */ -}}
{{- $name := include "quorate.name" . -}}
{{- $replicas := int .Values.replicaCount -}}
{{- $backup := .Values.backup -}}
{{- /* The extra flags and variables that have a value, one on each line. */ -}}
{{- $extra := join "\n" .Values.extraArgs -}}
{{- range .Values.extraEnv -}}
  {{- if or .value .valueFrom -}}
    {{- $extra = printf "%s\n%s" $extra .name -}}
  {{- end -}}
{{- end -}}
{{- $hasPassword := or (include "quorate.passwordSecret" .) (regexMatch "(?m)^(--?quorate-root-password-file(=.+)?|ETCD_(QUORATE_ROOT_PASSWORD_FILE|ROOT_PASSWORD(_FILE)?))$" $extra) -}}
{{- $open := list -}}
{{- if not (or $hasPassword .Values.auth.none) -}}
  {{- $open = append $open "Authentication: set auth.existingSecret or auth.rootPassword to enable it. With auth.none=true, the chart leaves it as it is, and in a new cluster every client may read and write every key." -}}
{{- end -}}
{{- /* An explicit autoCompactionRetention of 0 is a choice too. */ -}}
{{- $hasAutoCompaction := not (has (toString .Values.autoCompactionRetention) (list "" "<nil>")) -}}
{{- if not (or .Values.historyRetention $hasAutoCompaction (regexMatch "(?m)^(--?(auto-compaction|quorate-history)-retention(=.+)?|ETCD_(AUTO_COMPACTION|QUORATE_HISTORY)_RETENTION)$" $extra)) -}}
  {{- $open = append $open "Retention: set historyRetention, for example to 720h, or autoCompactionRetention. With historyRetention=none, the history grows until writes fail, unless a client compacts it, as kube-apiserver does." -}}
{{- end -}}
{{- with $open -}}
  {{- fail (printf "the values must choose the following.\n- %s" (join "\n- " .)) -}}
{{- end -}}
{{- if and .Values.auth.none (include "quorate.passwordSecret" .) -}}
  {{- fail "set auth.none or a password for root, not both" -}}
{{- end -}}
{{- if and $replicas (gt (include "quorate.members" . | int) $replicas) -}}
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
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- with $set -}}
  {{- if $.Values.restore.enabled -}}
    {{- fail "a restore creates a new cluster: uninstall this release first" -}}
  {{- end -}}
  {{- $was := dig "metadata" "annotations" "quorate/peers" "" . -}}
  {{- if not $was -}}
    {{- fail (printf "the StatefulSet %s was created by another chart: remove it, keep its claims, and install this chart (docs/reference/bitnami.md)" $name) -}}
  {{- end -}}
  {{- $peers := printf "%s://%s" (include "quorate.scheme" $) (include "quorate.domain" $) -}}
  {{- if and (dig "status" "readyReplicas" 0 .) (ne $was $peers) -}}
    {{- fail "TLS and clusterDomain cannot change in a running cluster: restore a backup into a new release" -}}
  {{- end -}}
  {{- $size := (first .spec.volumeClaimTemplates).spec.resources.requests.storage -}}
  {{- if ne (include "quorate.bytes" $size) (include "quorate.bytes" $.Values.persistence.size) -}}
    {{- fail (printf "Kubernetes cannot change persistence.size of a StatefulSet from %s: resize each claim, run `kubectl delete statefulset %s --cascade=orphan`, and upgrade again" $size $name) -}}
  {{- end -}}
{{- end -}}
{{- /* Members would bootstrap an empty cluster in place of the restored one. */ -}}
{{- if not (or $set .Values.restore.enabled) -}}
  {{- $state := include "quorate.restoreState" . -}}
  {{- $job := include "quorate.lastRestoreJob" . -}}
  {{- if eq $state "running" -}}
    {{- fail (printf "cannot start the members, because the Job %s has not finished" $job) -}}
  {{- else if eq $state "failed" -}}
    {{- fail (printf "cannot start the members, because the Job %s has failed: see `kubectl logs job/%s`, and upgrade with restore.enabled=true to run it again. If `helm rollback` caused this, roll back once more" $job $job) -}}
  {{- else if and (not $state) .Release.IsUpgrade (include "quorate.restoreRecord" . | fromJson).restoreJob -}}
    {{- fail (printf "cannot start the members, because the Job %s is gone, and may have failed: upgrade with restore.enabled=true to run it again. If it had succeeded, run `kubectl delete configmap %s`" $job (include "quorate.lastSizeName" .)) -}}
  {{- end -}}
{{- end -}}
{{- /* Members that do not run cannot leave, so a stopped cluster must start with a quorum of them. */ -}}
{{- if and $replicas (not .Values.restore.enabled) (not (dig "spec" "replicas" 0 $set)) -}}
  {{- $kept := 0 -}}
  {{- range $at := until (include "quorate.lastSize" . | default 9 | int) -}}
    {{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name $at) -}}
      {{- $kept = add1 $at -}}
    {{- end -}}
  {{- end -}}
  {{- if le (mul 2 $replicas) $kept -}}
    {{- fail (printf "the existing claims belong to %d members, and %d cannot form a quorum: start with replicaCount=%d, and lower it when the pods are ready" $kept $replicas $kept) -}}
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
