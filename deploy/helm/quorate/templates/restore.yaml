{{- if .Values.restore.enabled }}
{{- $pod := printf "%s-0" (include "quorate.name" .) }}
# The StatefulSet takes this claim over by its name. The other members then join the first.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $pod }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    # The claim leaves the manifests after the restore, and Argo CD ignores Helm's policy when it prunes.
    argocd.argoproj.io/sync-options: Prune=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec: {{- include "quorate.claim" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "quorate.restoreJob" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{ merge (dict) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) | toJson }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      restartPolicy: Never
      {{- include "quorate.pod" . | nindent 6 }}
      containers:
        - name: restore
          {{- include "quorate.container" . | nindent 10 }}
          command:
            - quorate
            - restore
            - --name={{ $pod }}
            - --data-dir=/var/lib/etcd/data
            - --scratch-dir=/var/lib/etcd/scratch
            - --initial-cluster={{ include "quorate.initialCluster" . | splitList "," | first }}
            {{- if not (toJson .Values.restore.args | contains "--bump-revision") }}
            - --auto-bump={{ ne (toString .Values.restore.autoBump) "false" }}
            {{- end }}
            {{- range .Values.restore.args }}
            - {{ quote . }}
            {{- end }}
          env: {{- include "quorate.env" . | nindent 12 }}
          volumeMounts: {{- include "quorate.mounts" . | nindent 12 }}
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-{{ $pod }}
        {{- include "quorate.volumes" . | nindent 8 }}
{{- end }}
