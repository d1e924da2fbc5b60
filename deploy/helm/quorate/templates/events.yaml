{{- if (.Values.events).enabled }}
{{- $events := .Values.events }}
{{- if and (or .Values.auth.rootPassword .Values.auth.existingSecret) (not $events.loginSecret) }}
{{- fail "with auth, events.enabled needs events.loginSecret" }}
{{- end }}
{{- if and $events.signed (not $events.webhookSecret) }}
{{- fail "events.signed needs events.webhookSecret" }}
{{- end }}
{{- /* A StatefulSet makes no pod if its name has more than 52 characters. */}}
{{- $name := printf "%s-events" (include "quorate.name" . | trunc 45 | trimSuffix "-") }}
{{- /* Another name than the members', so that their Services and policies do not select this pod. */}}
{{- $selector := dict "app.kubernetes.io/name" "quorate-events" "app.kubernetes.io/instance" (include "quorate.name" .) }}
{{- $clientSecret := and (include "quorate.tlsSecret" .) ($events.clientSecret | default (include "quorate.tlsSecret" .)) }}
{{- $secrets := dict "webhook" $events.webhookSecret "tls" $clientSecret }}
{{- $container := include "quorate.container" . | fromYaml }}
# A StatefulSet never runs two pods, which would post each event twice.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge (deepCopy $selector) (include "quorate.labels" . | fromYaml) | toJson }}
spec:
  replicas: 1
  serviceName: {{ $name }}
  # An upgrade must also replace a pod that keeps failing because of a wrong flag.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ merge (deepCopy $selector) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) | toJson }}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      containers:
        - name: events
          {{- pick $container "image" "imagePullPolicy" "securityContext" | toYaml | nindent 10 }}
          resources:
            requests: { cpu: 10m, memory: 128Mi }
          command:
            - quorate
            - events
            - --follow
            - --state=/var/lib/quorate-events/state.json
            - --endpoints={{ regexReplaceAll "[^,=]+=([^,]+):2380" (include "quorate.initialCluster" .) "${1}:2379" }}
            {{- with (.Values.console).publicUrl }}
            - {{ print "--console-url=" . | quote }}
            {{- end }}
            {{- if $events.webhookSecret }}
            - --webhook-file=/etc/quorate/webhook/url
            {{- end }}
            {{- if $events.signed }}
            - --signing-key-file=/etc/quorate/webhook/signing-key
            {{- end }}
            {{- if $clientSecret }}
            - --cacert=/etc/quorate/tls/ca.crt
            {{- if .Values.tls.clientCertAuth }}
            - --cert=/etc/quorate/tls/tls.crt
            - --key=/etc/quorate/tls/tls.key
            {{- end }}
            {{- end }}
            {{- range $events.args }}
            - {{ quote . }}
            {{- end }}
          {{- if or $events.loginSecret $events.extraEnv }}
          env:
            {{- with $events.loginSecret }}
            - name: ETCDCTL_USER
              valueFrom:
                secretKeyRef: { name: {{ quote . }}, key: user }
            {{- end }}
            {{- range $events.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          {{- end }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /var/lib/quorate-events }
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - { name: {{ $volume }}, mountPath: /etc/quorate/{{ $volume }}, readOnly: true }
            {{- end }}
            {{- end }}
            {{- range $events.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- range $events.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - { name: {{ $volume }}, secret: { secretName: {{ quote $secret }}, defaultMode: 288 } }
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        {{- omit (include "quorate.claim" . | fromYaml) "resources" | toYaml | nindent 8 }}
        resources:
          requests: { storage: 1Gi }
{{- end }}
