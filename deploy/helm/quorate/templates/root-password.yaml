{{- if .Values.auth.rootPassword }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "quorate.name" . }}-root
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
data:
  {{ quote .Values.auth.existingSecretKey }}: {{ b64enc .Values.auth.rootPassword | quote }}
{{- end }}
