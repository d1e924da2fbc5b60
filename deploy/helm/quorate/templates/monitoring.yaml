{{- $name := include "quorate.name" . }}
{{- $labels := merge (dict) (.Values.metrics.labels | default dict) (include "quorate.labels" . | fromYaml) }}
{{- if .Values.metrics.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
{{- end }}
{{- if .Values.metrics.alerts }}
{{- $groups := (.Files.Get "alerts/cluster-alerts.yml" | fromYaml).groups }}
{{- if include "quorate.backupFlags" . | fromJson }}
{{- $groups = concat $groups (.Files.Get "alerts/backup-alerts.yml" | fromYaml).groups }}
{{- end }}
{{- /* Each metric gets the PodMonitor's job, so that the rules judge only this cluster. Labels of its own follow it. */}}
{{- $scoped := printf "${0}{job=\"%s/%s\"}" .Release.Namespace $name }}
{{- range $groups }}
{{- range .rules }}
{{- /* A pod that is Pending has no address, so Prometheus has no target for it. */}}
{{- if eq (.alert | default "") "QuorateMemberDown" }}
{{- $missing := printf "label_replace(count by (job) (up) < %d, \"instance\", \"A pod that is Pending or missing\", \"\", \"\")" (int $.Values.replicaCount) }}
{{- $_ := set . "expr" (printf "%s or %s" .expr $missing) }}
{{- end }}
{{- $_ := set . "expr" (regexReplaceAll "\\b((job:)?quorate_\\w+|etcd_\\w+|up)\\b" .expr $scoped | replace "\"}{" "\",") }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  groups: {{- toYaml $groups | nindent 4 }}
{{- end }}
