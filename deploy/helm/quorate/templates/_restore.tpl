{{/* The ConfigMap of last-size.yaml records the Job of a restore until members are started. */}}
{{- define "quorate.restoreRecord" -}}
{{ lookup "v1" "ConfigMap" .Release.Namespace (include "quorate.lastSizeName" .) | dig "data" dict | toJson }}
{{- end }}

{{- define "quorate.lastRestoreJob" -}}
{{ (include "quorate.restoreRecord" . | fromJson).restoreJob | default (printf "%s-restore" (include "quorate.name" .)) }}
{{- end }}

{{/* "succeeded", "failed" or "running". Empty if there is no such Job. */}}
{{- define "quorate.restoreState" -}}
{{- with lookup "batch/v1" "Job" .Release.Namespace (include "quorate.lastRestoreJob" .) -}}
{{- $state := "running" -}}
{{- range dig "status" "conditions" list . -}}
{{- if eq .status "True" -}}
{{- if has .type (list "Complete" "SuccessCriteriaMet") }}{{ $state = "succeeded" }}{{ end -}}
{{- if has .type (list "Failed" "FailureTarget") }}{{ $state = "failed" }}{{ end -}}
{{- end -}}
{{- end -}}
{{ $state }}
{{- end -}}
{{- end }}

{{- define "quorate.valuesSum" -}}
{{ toJson .Values | sha256sum }}
{{- end }}

{{/* A Job cannot be changed or run twice. After a failure, or with other values, one of another name replaces it. */}}
{{- define "quorate.restoreJob" -}}
{{- $state := include "quorate.restoreState" . -}}
{{- $sum := include "quorate.valuesSum" . -}}
{{- $isChanged := ne $sum ((include "quorate.restoreRecord" . | fromJson).restoreValues | default $sum) -}}
{{- if not $state -}}
{{ include "quorate.name" . }}-restore
{{- else if and (eq $state "succeeded") $isChanged -}}
{{- fail "the restore has succeeded: upgrade without restore.enabled. For another restore, uninstall this release and delete its claim" -}}
{{- else if or (eq $state "failed") $isChanged -}}
{{ include "quorate.name" . | trunc 50 }}-restore-{{ .Release.Revision }}
{{- else -}}
{{ include "quorate.lastRestoreJob" . }}
{{- end -}}
{{- end }}
