image:
  # There is no public image. Push the one that `npm run release` makes, and name it here.
  repository: localhost/quorate
  # Default: the chart's appVersion.
  tag: ""
  # Such as sha256:..., in place of the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# A parent chart's values. The registry counts if image.repository names none, or localhost.
# The class counts for a new StatefulSet without persistence.storageClass.
global: {} # imageRegistry, imagePullSecrets, storageClass

# How many pods run. 0 pauses the cluster.
replicaCount: 3
# How many of them are members. Default: all. A shrink does not need it.
members: null
# How long a deleted pod keeps running while the quorum needs it. For a shrink, that must cover a pod's restart.
shrinkTimeoutSeconds: 120

# Required: historyRetention or autoCompactionRetention.
# How long history is kept for undo while there is room, such as 720h. It overrides autoCompactionRetention.
# Write "none" if a client compacts, as kube-apiserver does.
historyRetention: ""
# etcd's own compaction, such as 1h, or 1000 with the mode "revision".
autoCompactionRetention: ""
autoCompactionMode: periodic

# The name of the StatefulSet and of the Service. Default: RELEASE-quorate.
fullnameOverride: ""
clusterDomain: cluster.local

service:
  type: ClusterIP
  annotations: {}

persistence:
  size: 8Gi
  # Default: the cluster's default class.
  storageClass: ""

auth:
  # Required: rootPassword, existingSecret or none.
  # Either of the first two enables auth before the first client is served.
  # A later change does not change the password.
  rootPassword: ""
  existingSecret: ""
  existingSecretKey: password
  # The chart does not enable auth. Unless you do, every client may read and write every key.
  none: false
  # The text of the file of OpenID providers: --set-file auth.providersFile=providers.yaml
  providersFile: ""

tls:
  # Either turns TLS on for clients and peers. The secret has tls.crt, tls.key and ca.crt.
  existingSecret: ""
  certManager:
    # Such as {name: my-ca, kind: ClusterIssuer}. The issuer must fill in ca.crt.
    issuerRef: {}
    # More names for the certificate.
    dnsNames: []
  # Whether clients need a certificate of the same authority. Peers always do.
  clientCertAuth: true

backup:
  # Either a bucket or a claim turns continuous backups on.
  s3:
    bucket: ""
    endpoint: ""
    region: ""
    folder: ""
    # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
    credentialsSecret: ""
  # A claim that all pods can write to (ReadWriteMany).
  existingClaim: ""
  # A secret whose entry "key" is an encryption key file.
  encryptionKeySecret: ""
  # Pods that have all lost their volumes wait for a restore, instead of bootstrapping an empty cluster.
  guardBootstrap: true
  # More --quorate-backup-* flags, without that prefix, such as {retention-age: 30d}.
  flags: {}

restore:
  # Runs no member, but a Job that restores the first one from the backup. An upgrade repeats a Job that failed.
  enabled: false
  # Begins above every revision that the store has seen, so that watches and locks notice the restore.
  # That compacts the restored history, and clients must store revisions in 64 bits.
  autoBump: true
  # Flags of `quorate restore`, such as [--at=1234].
  args: []

metrics:
  # Both need the Prometheus operator.
  podMonitor: false
  # The alerts read what the PodMonitor collects.
  alerts: false
  # The labels by which your Prometheus selects both.
  labels: {}

console:
  # Such as https://config.example.com. It turns on the shared web console, at the Service NAME-console. It needs auth.
  publicUrl: ""
  # Either a secret with tls.crt and tls.key for browsers, or the subnets of an ingress that does TLS.
  httpsSecret: ""
  trustedProxies: []
  # With tls: a secret like tls.existingSecret, whose certificate has no common name. Default: the members' secret.
  clientSecret: ""
  serviceType: ClusterIP
  # For this pod, as for the members below: for example a private CA of the provider, or HTTPS_PROXY.
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

events:
  # Runs `quorate events --follow` as the pod NAME-events-0. Without a webhook, the events go to its log.
  enabled: false
  # With auth: a secret whose key `user` has NAME:PASSWORD.
  loginSecret: ""
  # A secret whose key `url` has the webhook's URL. With `signed`, its key `signing-key` signs each post.
  webhookSecret: ""
  signed: false
  # With tls: a secret like tls.existingSecret. Default: the members' secret.
  clientSecret: ""
  # Further flags, such as --app=shop or --kind=request,decision.
  args: []
  # For this pod, as for the members below: for example a private CA of the webhook, or HTTPS_PROXY.
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# Closes the peer port to everything but the members.
networkPolicy: true
# Lets voluntary evictions take one member at a time.
podDisruptionBudget: true
# "required" gives each member a node of its own, "preferred" where there are enough.
antiAffinity: preferred
# Replaces the rules of antiAffinity.
affinity: {}
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
# An existing account, such as one that has a role for the bucket.
serviceAccountName: ""
podAnnotations: {}
podLabels: {}
# Labels for every object and pod.
commonLabels: {}

resources:
  requests:
    cpu: 250m
    memory: 512Mi

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# More flags of etcd, such as [--quota-backend-bytes=4294967296].
extraArgs: []
# For the members. The console and the events have their own lists.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
