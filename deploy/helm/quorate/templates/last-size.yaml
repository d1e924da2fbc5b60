# The number of members that the kept claims belong to. It outlasts a pause and `helm uninstall`, as they do.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.lastSizeName" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  members: {{ ternary (include "quorate.members" .) (include "quorate.lastSize" .) (gt (int .Values.replicaCount) 0) | quote }}
  {{- if .Values.restore.enabled }}
  restoreJob: {{ include "quorate.restoreJob" . }}
  restoreValues: {{ include "quorate.valuesSum" . | quote }}
  {{- end }}
