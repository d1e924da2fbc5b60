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
{{- $own := dict "app.kubernetes.io/version" .Chart.AppVersion "app.kubernetes.io/managed-by" .Release.Service -}}
{{ merge (include "quorate.selector" . | fromYaml) $own (.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{- define "quorate.members" -}}
{{ .Values.members | default .Values.replicaCount | default 1 | int }}
{{- end }}

{{/* It depends on the release's name, because Helm lets no other release take it over. */}}
{{- define "quorate.lastSizeName" -}}
{{ include "quorate.name" . }}-size-{{ sha256sum .Release.Name | trunc 5 }}
{{- end }}

{{/* Empty if it is not known. */}}
{{- define "quorate.lastSize" -}}
{{ lookup "v1" "ConfigMap" .Release.Namespace (include "quorate.lastSizeName" .) | dig "data" "members" "" }}
{{- end }}

{{/* A quantity such as 8Gi, as a number. Kubernetes stores 1.5Gi as 1536Mi. */}}
{{- define "quorate.bytes" -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{ mulf (regexFind "^[0-9.]+" .) (get $units (regexFind "[a-zA-Z]*$" .) | default 0) | int64 }}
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
