{{- if .Values.networkPolicy }}
# Without TLS, whoever reaches the peer port gets past users and roles.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "quorate.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 2379
        - port: 2381
    - ports:
        - port: 2380
      from:
        - podSelector:
            matchLabels: {{- include "quorate.selector" . | nindent 14 }}
{{- end }}
