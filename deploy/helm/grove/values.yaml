# The defaults start on a one-node cluster such as kind or minikube. For production, add `--values values-production.yaml`.

# Name of the StatefulSet and of the client Service, and prefix of the other resources. It cannot be changed after installation.
# Default: RELEASE-CHART, or RELEASE if that already contains the chart's name or alias.
fullnameOverride: ""
# Replaces CHART in that default.
nameOverride: ""
# Let an existing release start an empty cluster under a new name, such as a second subchart. Disables the protection against renaming.
allowNewCluster: false

# Shared with a parent chart:
#   imageRegistry     overrides image.registry.
#   imagePullSecrets  are added to imagePullSecrets.
#   storageClass      (or defaultStorageClass) is the default class of new volumes.
global: {}

# Added to all objects and pods, except the data volumes (see persistence) and the ConfigMap NAME-bootstrap. The Secrets that pods create
# get them only when they are created.
commonLabels: {}
commonAnnotations: {}

# Number of replicas. Use 1, 3, 5, 7 or 9. Membership follows this value. 0 stops the cluster and keeps its data.
replicaCount: 3

image:
  # No public image exists. Build deploy/Dockerfile, and push the image to your registry or load it into your nodes.
  # It can end with :TAG or @sha256:HEX.
  repository: grove
  # Prefix for a repository that does not start with a host name.
  registry: ""
  # Default: the chart's appVersion.
  tag: ""
  # sha256:HEX. Overrides the tag.
  digest: ""
  pullPolicy: IfNotPresent
# Names, or { name: NAME }. image.pullSecrets is an alias.
imagePullSecrets: []

# The client Service. Also accepts clusterIP, loadBalancerIP, loadBalancerClass, loadBalancerSourceRanges, externalTrafficPolicy,
# internalTrafficPolicy, trafficDistribution, sessionAffinity, ipFamilies and ipFamilyPolicy.
service:
  # Default: ClusterIP.
  type: ""
  port: 7410
  # By port name: grpc, zookeeper, zookeeper-tls or zookeeper-admin.
  nodePorts: {}
  labels: {}
  annotations: {}
  # The Service NAME-peers.
  headless:
    labels: {}
    annotations: {}
# Host names that HTTP clients use, besides those of the Services, such as the name of an ingress. `*.example.com` matches subdomains.
allowedHosts: []

# The replicas' service account.
serviceAccount:
  create: true
  # Default: NAME. Required if create is false.
  name: ""
  # For other pods that use the account. The replicas always mount its token.
  automount: false
  labels: {}
  # For workload identity, such as eks.amazonaws.com/role-arn.
  annotations: {}
rbac:
  # If false, grant the Roles in templates/access.yaml and templates/certificate-keeper.yaml yourself.
  create: true
podDisruptionBudget:
  enabled: true

zookeeper:
  # Serve ZooKeeper's protocol on port 2181.
  enabled: false
  # Four-letter-word commands, which need no authentication. Solr's status page calls ruok, mntr and conf.
  fourLetterWords: [srvr, isro, ruok, mntr, conf]
  # A second ZooKeeper port that accepts only TLS (ZooKeeper's secureClientPort), such as 2281. Requires TLS. 0 disables it.
  tlsPort: 0
  # A port for the AdminServer commands, such as 8080. 0 disables it; the commands are always available on port 7430.
  adminPort: 0
  # Enable Kerberos with the key `keytab` of this Secret. Put the other kerberos-* settings in `settings`.
  keytabSecret: ""

# Replacing a ZooKeeper StatefulSet in the same namespace (docs/operations/migrating-on-kubernetes.md).
migration:
  # Keep the ZooKeeper ports closed until the migration has finished, and run a pod NAME-reader-N that mounts the volumes of each ZooKeeper
  # pod. Requires zookeeper.enabled, a superuser, and another tls.mode than auto.
  enabled: false
  # Name and replica count of ZooKeeper's StatefulSet.
  statefulSet: ""
  replicaCount: 3
  # Names of its volume claim templates. Each is mounted at /zookeeper/NAME.
  volumes: [data]
  # Mount them read-write, for the fence and for `grove migrate back`.
  writable: false
  # A user that can read ZooKeeper's files; with `writable`, their owner. Default: podSecurityContext.runAsUser.
  runAsUser: null
  # required:  each reader runs on the node of its ZooKeeper pod.
  # preferred: the readers also start while ZooKeeper has no pods, as before `grove migrate back`.
  affinity: required

# With TLS, a new cluster has a superuser and a closed access policy.
tls:
  # auto:         the Deployment NAME-certificates creates two private CAs, and issues and renews the certificates.
  # cert-manager: cert-manager does that.
  # secrets:      use the existing Secrets named below, each with tls.crt, tls.key and ca.crt.
  # disabled:     no encryption, and a new cluster is open to anyone who can reach it.
  mode: auto
  # The lifetime of the certificates in the mode auto, by default 90 days. They are renewed after half of it.
  lifetimeMinutes: 129600
  # Default: NAME-client-tls. The certificate must be valid for NAME, the client Service.
  clientSecret: ""
  # Default: NAME-peer-tls. The certificate must be valid for NAME-0.NAME-peers, NAME-1.NAME-peers and so on.
  peerSecret: ""
  # Also use mutual TLS between replicas. To change this on a running cluster, first set allowPlaintext.peers.
  # Without it, `grove check` and the console must reach every replica directly, which `kubectl port-forward` does not allow.
  peers: true
  # Accept plaintext as well as TLS, while clients or replicas move to TLS one at a time.
  allowPlaintext:
    clients: false
    peers: false
  # Additional DNS names for the client certificate in the modes auto and cert-manager.
  extraDnsNames: []
  # Your cert-manager issuer for the client port, such as { kind: ClusterIssuer, name: company }. It must sign cluster-internal names and
  # provide ca.crt, which ACME issuers do not. Peers keep their private CA, because any certificate from that CA can act as a replica.
  issuerRef: {}
  # The keys that issuerRef signs, in cert-manager's format, such as { algorithm: ECDSA, size: 256 }. Default: RSA with 2048 bits.
  privateKey: {}
  # Reject TLS clients that have no certificate from the client CA. Requires the mode cert-manager or secrets.
  requireClientCertificates: false
  # The client certificate (tls.crt and tls.key) of backups, `helm test` and `kubectl exec`. With cert-manager, the default is NAME-cli-tls.
  cliSecret: ""

# The superuser `admin` gets a random password, in the Secret NAME-superuser. The Secret is kept on uninstall.
superuser:
  # Create the superuser even with tls.mode=disabled.
  enabled: false
  # Use this Secret instead, with the keys `digest` (USER:HASH) and `credential` (digest:USER:PASSWORD). Implies `enabled`.
  existingSecret: ""

serviceAccountTokens:
  # Let clients authenticate with projected service account tokens.
  enabled: false
  audience: grove

backup:
  # Save backups to a separate volume, which is kept on uninstall. Implies superuser.enabled.
  enabled: false
  schedule: "17 3 * * *"
  # Raise an alert, and fail `grove check`, if the newest backup is older. 0 disables that.
  # Default: 26 if the schedule runs every day; otherwise a week, a month or a year, plus two hours.
  maxAgeHours: null
  # Number of backups to keep. The volume needs space for one more.
  keep: 7
  size: 20Gi
  # Choose a class in a different failure domain from the replicas' volumes. The values are as in persistence.storageClass.
  storageClass: ""
  resources:
    requests: { cpu: 100m, memory: 128Mi }
    limits: { memory: 512Mi }

# Continuous backup for point-in-time recovery (docs/operations/backup.md#continuous-backup).
continuousBackup:
  # s3://BUCKET/PREFIX, or the path of a volume that all pods share (see extraVolumes). Empty disables continuous backup.
  url: ""
  # URL of an S3-compatible server. Default: Amazon S3.
  endpoint: ""
  region: ""
  # A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Default: the AWS identity of the pod.
  credentialsSecret: ""
  # age public keys to encrypt the backup to. Keep the secret keys outside the cluster.
  recipients: []
  retentionDays: 7

monitoring:
  # Create a ServiceMonitor and alert rules for the Prometheus operator.
  enabled: false
  # Labels that your Prometheus resource selects, such as `release: prometheus`.
  labels: {}
  # Value of the `job` label. Default: NAMESPACE/NAME, so that alerts never combine two clusters.
  job: ""

networkPolicy:
  # Allow ingress only from clients, other replicas and Prometheus. Requires a network plugin that enforces policies.
  # Default: true with tls.mode=auto, and false with disabled. The other modes require a value.
  enabled: null
  # NetworkPolicy peers that may connect to the client ports. Default: all pods in the namespace.
  # With service.type LoadBalancer or NodePort, every source may connect, unless this list has an ipBlock.
  clients:
    - podSelector: {}
  # NetworkPolicy peers that may scrape metrics. Default: the namespace `monitoring`, and Prometheus' pods in any namespace.
  scrapers:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
    - namespaceSelector: {}
      podSelector:
        matchExpressions:
          - { key: app.kubernetes.io/name, operator: In, values: [prometheus, prometheus-agent] }

# Each replica's data volume. Kubernetes does not allow changes to these values after installation; to grow the volumes, see
# docs/operations/kubernetes.md#grow-the-volumes.
persistence:
  # The history uses up to 2 GiB of it by default (settings.history-disk-max-bytes).
  size: 20Gi
  # "-" selects volumes without a class. Default: global.storageClass, or the cluster's default class.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  labels: {}
  annotations: {}

# The data limit is derived from the memory limit. Set no CPU limit: throttling pauses a replica, which looks like a failed leader.
resources:
  requests: { cpu: 100m, memory: 256Mi }
  limits: { memory: 1Gi }
# Restart the container when its pod's memory is resized in place, so that the replica derives its limits again.
# Kubernetes before 1.33 drops the field, which Argo CD can report as a difference.
restartOnMemoryResize: true

# preferred: place replicas on different nodes if possible. required: never place two replicas on one node.
podAntiAffinity: preferred
# Require an even spread across zones. Every node must then have the label topology.kubernetes.io/zone.
spreadAcrossZones: false
# In Kubernetes' format. A list in podAntiAffinity replaces the chart's list of the same name. nodeAffinity also applies to Jobs.
affinity: {}
# labelSelector defaults to the replicas. A constraint on zones replaces spreadAcrossZones.
topologySpreadConstraints: []

# For the replicas and the Jobs.
nodeSelector: {}
tolerations: []
priorityClassName: ""
schedulerName: ""
runtimeClassName: ""
podAnnotations: {}
podLabels: {}
# Overrides for the certificate, backup, test and migration pods, for example to disable a mesh's sidecar.
jobs:
  podAnnotations: {}
  podLabels: {}

# Overrides for the fields of the replicas' probes, such as { failureThreshold: 600 }. `enabled: false` removes a probe.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}

# How long a terminating pod keeps running if its exit would cost the cluster its quorum.
quorumWaitSeconds: 600

# Further replica settings, by flag name (docs/reference/settings.md). Example: { log-level: debug, sessions-max: 20000 }
settings: {}
# Further environment variables, volumes and mounts of the replica container, in Kubernetes' format. extraEnv overrides the chart's variables.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
# Further containers of the replicas' pods.
initContainers: []
sidecars: []

# Omit runAsUser, runAsGroup and fsGroup from podSecurityContext, because OpenShift assigns them. Setting them to null is not reliable:
# Helm 4 ignores null in a parent chart's values.yaml.
openShift: false
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# Overrides for the chart's containers, which have a read-only root file system, no capabilities and no privilege escalation.
# `enabled: false` removes this context or the pod's.
containerSecurityContext: {}

# The cluster's DNS domain, for the names in certificates.
clusterDomain: cluster.local

# Select pods by app.kubernetes.io/name alone, as the StatefulSet in the Kustomize manifests does. A StatefulSet's selector is immutable,
# so set this to take over an installation that was made from the manifests.
manifestSelector: false
