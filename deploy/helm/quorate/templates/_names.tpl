{{/* A StatefulSet's name may have 52 characters, because a label adds a hash to it. */}}
{{- define "quorate.name" -}}
{{- $name := ternary .Release.Name (printf "%s-quorate" .Release.Name) (contains "quorate" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{/* The headless Service. Each pod has a name below it. */}}
{{- define "quorate.domain" -}}
{{ include "quorate.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "quorate.selector" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ include "quorate.name" . }}
{{- end }}

{{- define "quorate.labels" -}}
{{ include "quorate.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "quorate.members" -}}
{{ .Values.members | default .Values.replicaCount | int }}
{{- end }}

{{/* The next two are empty when the feature is off. */}}
{{- define "quorate.tlsSecret" -}}
{{- if .Values.tls.certManager.issuerRef }}{{ include "quorate.name" . }}-tls{{ else }}{{ .Values.tls.existingSecret }}{{ end -}}
{{- end }}

{{- define "quorate.passwordSecret" -}}
{{- if .Values.auth.rootPassword }}{{ include "quorate.name" . }}-root{{ else }}{{ .Values.auth.existingSecret }}{{ end -}}
{{- end }}

{{- define "quorate.scheme" -}}
{{ if include "quorate.tlsSecret" . }}https{{ else }}http{{ end }}
{{- end }}

{{- define "quorate.initialCluster" -}}
{{- range $at := until (include "quorate.members" . | int) -}}
{{- $pod := printf "%s-%d" (include "quorate.name" $) $at -}}
{{ if $at }},{{ end }}{{ $pod }}={{ include "quorate.scheme" $ }}://{{ $pod }}.{{ include "quorate.domain" $ }}:2380
{{- end -}}
{{- end }}
