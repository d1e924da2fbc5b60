{{- if (.Values.console).publicUrl }}
{{- $console := .Values.console }}
{{- if not (or $console.httpsSecret $console.trustedProxies) }}
{{- fail "console.publicUrl needs console.httpsSecret, or console.trustedProxies for an ingress that terminates TLS" }}
{{- end }}
{{- $name := printf "%s-console" (include "quorate.name" .) }}
{{- /* Another name than the members', so that their Services and policies do not select this pod. */}}
{{- $selector := dict "app.kubernetes.io/name" "quorate-console" "app.kubernetes.io/instance" (include "quorate.name" .) }}
{{- $clientSecret := and (include "quorate.tlsSecret" .) ($console.clientSecret | default (include "quorate.tlsSecret" .)) }}
{{- $labels := merge (deepCopy $selector) (include "quorate.labels" . | fromYaml) }}
{{- $container := include "quorate.container" . | fromYaml }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  # Logins are in the pod's memory, so a second pod would not know them.
  replicas: 1
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ merge (deepCopy $selector) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) | toJson }}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      # The process has no state to save.
      terminationGracePeriodSeconds: 1
      containers:
        - name: console
          {{- pick $container "image" "imagePullPolicy" "securityContext" | toYaml | nindent 10 }}
          resources:
            requests: { cpu: 50m, memory: 128Mi }
          command:
            - quorate
            - console
            - --listen=0.0.0.0:2378
            - {{ print "--public-url=" $console.publicUrl | quote }}
            - --endpoints={{ regexReplaceAll "[^,=]+=([^,]+):2380" (include "quorate.initialCluster" .) "${1}:2379" }}
            {{- if $console.httpsSecret }}
            - --https-cert=/etc/quorate/https/tls.crt
            - --https-key=/etc/quorate/https/tls.key
            {{- end }}
            {{- range $console.trustedProxies }}
            - {{ print "--trusted-proxy=" . | quote }}
            {{- end }}
            {{- if $clientSecret }}
            - --cacert=/etc/quorate/tls/ca.crt
            {{- if .Values.tls.clientCertAuth }}
            - --cert=/etc/quorate/tls/tls.crt
            - --key=/etc/quorate/tls/tls.key
            {{- end }}
            {{- end }}
          {{- with $console.extraEnv }}
          env: {{ toJson . }}
          {{- end }}
          ports:
            - { name: console, containerPort: 2378 }
          readinessProbe:
            tcpSocket: { port: console }
          {{- $secrets := dict "https" $console.httpsSecret "tls" $clientSecret }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - { name: {{ $volume }}, mountPath: /etc/quorate/{{ $volume }}, readOnly: true }
            {{- end }}
            {{- end }}
            {{- range $console.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- range $console.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - { name: {{ $volume }}, secret: { secretName: {{ quote $secret }}, defaultMode: 288 } }
        {{- end }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  type: {{ $console.serviceType | default "ClusterIP" }}
  selector: {{ toJson $selector }}
  ports:
    - { name: console, port: {{ if $console.httpsSecret }}443{{ else }}80{{ end }}, targetPort: console }
{{- end }}
