{{- if .Values.tls.certManager.issuerRef }}
{{- $service := include "quorate.name" . }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "quorate.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  secretName: {{ include "quorate.tlsSecret" . }}
  issuerRef: {{ toJson .Values.tls.certManager.issuerRef }}
  # It has no common name, because etcd would take that for a user.
  usages: [digital signature, key encipherment, server auth, client auth]
  dnsNames:
    - "*.{{ include "quorate.domain" . }}"
    - {{ $service }}
    - {{ $service }}.{{ .Release.Namespace }}
    - {{ $service }}.{{ .Release.Namespace }}.svc
    - {{ $service }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
    {{- range .Values.tls.certManager.dnsNames }}
    - {{ quote . }}
    {{- end }}
{{- end }}
