# Values written for the chart of 0.6.0, one installation per document. Never edit this file.
# The defaults.
{}
---
# values-production.yaml, with a Secret that does not change between runs.
podAntiAffinity: required
spreadAcrossZones: true
resources:
  requests: { cpu: "1", memory: 1Gi }
  limits: { memory: 2Gi }
superuser: { existingSecret: admin }
backup: { enabled: true }
---
# An installation that was taken over from the manifests, with cert-manager and a generated superuser.
manifestSelector: true
replicaCount: 1
tls: { mode: cert-manager, extraDnsNames: [grove.example.com] }
networkPolicy: { enabled: false }
clusterDomain: example.internal
---
# Every other value.
fullnameOverride: coordination
replicaCount: 5
image: { repository: registry.example/grove, tag: pinned, pullPolicy: Always }
imagePullSecrets: [{ name: registry }]
zookeeper: { enabled: true, fourLetterWords: [ruok], tlsPort: 2281, adminPort: 8080, keytabSecret: keytab }
migration: { enabled: true, statefulSet: zk, replicaCount: 2, volumes: [data, log], runAsUser: 1001 }
tls:
  mode: secrets
  clientSecret: client-tls
  peerSecret: peer-tls
  peers: true
  allowPlaintext: { clients: true, peers: true }
superuser: { existingSecret: admin }
serviceAccountTokens: { enabled: true, audience: coordination }
backup:
  enabled: true
  schedule: "5 * * * *"
  keep: 24
  size: 50Gi
  storageClass: remote
  resources:
    requests: { cpu: 200m, memory: 256Mi }
    limits: { memory: 1Gi }
continuousBackup:
  url: s3://backups/grove
  endpoint: https://s3.example.com
  region: eu-west-1
  credentialsSecret: s3
  recipients: [age1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq]
  retentionDays: 30
monitoring: { enabled: true, labels: { release: prometheus }, job: coordination }
networkPolicy:
  enabled: true
  clients: [{ podSelector: { matchLabels: { uses: grove } } }]
  scrapers: [{ namespaceSelector: { matchLabels: { team: metrics } } }]
persistence: { size: 100Gi, storageClass: fast }
nodeSelector: { disk: ssd }
tolerations: [{ key: dedicated, operator: Exists }]
priorityClassName: critical
podAnnotations: { owner: platform }
podLabels: { tier: coordination }
quorumWaitSeconds: 120
settings: { log-level: debug, sessions-max: 20000, history-retention-ms: 3600000 }
extraEnv: [{ name: TZ, value: UTC }]
extraVolumes: [{ name: extra, emptyDir: {} }]
extraVolumeMounts: [{ name: extra, mountPath: /extra }]
podSecurityContext: { runAsUser: 2000, runAsGroup: 2000, fsGroup: 2000 }
---
# The conventional values.
nameOverride: coordination
allowNewCluster: true
global: { imageRegistry: registry.example, imagePullSecrets: [registry], storageClass: fast }
commonLabels: { team: platform }
commonAnnotations: { owner: platform }
service:
  type: NodePort
  port: 7000
  labels: { exposed: "true" }
  annotations: { purpose: clients }
  headless: { labels: { exposed: "false" }, annotations: { purpose: peers } }
allowedHosts: [grove.example.com]
serviceAccount: { name: coordination, automount: true, labels: { kind: account }, annotations: { role: backup } }
superuser: { enabled: true, existingSecret: admin }
backup: { enabled: true, maxAgeHours: 30 }
persistence: { accessModes: [ReadWriteOncePod], labels: { kind: data }, annotations: { snapshots: daily } }
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{ matchExpressions: [{ key: disk, operator: In, values: [ssd] }] }]
topologySpreadConstraints: [{ maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule }]
schedulerName: custom
runtimeClassName: sandbox
jobs: { podAnnotations: { inject: "false" }, podLabels: { kind: job } }
startupProbe: { failureThreshold: 100 }
livenessProbe: { periodSeconds: 20 }
readinessProbe: { periodSeconds: 3 }
extraEnvFrom: [{ configMapRef: { name: settings } }]
initContainers: [{ name: prepare, image: registry.example/prepare }]
sidecars: [{ name: logs, image: registry.example/logs }]
containerSecurityContext: { runAsUser: 2000 }
---
# Required client certificates, a pinned image, a writable migration, and objects that are managed elsewhere.
image: { registry: registry.example, digest: "sha256:0000000000000000000000000000000000000000000000000000000000000000" }
tls: { mode: cert-manager, issuerRef: { name: company, kind: ClusterIssuer }, requireClientCertificates: true }
networkPolicy: { enabled: true }
superuser: { enabled: true, existingSecret: admin }
zookeeper: { enabled: true }
migration: { enabled: true, statefulSet: zk, writable: true, affinity: preferred }
serviceAccount: { create: false, name: existing }
rbac: { create: false }
podDisruptionBudget: { enabled: false }
---
# OpenShift, a tag in the repository, and the label that the ServiceMonitor selects.
openShift: true
image: { repository: "registry.example:5000/grove:custom" }
superuser: { enabled: true, existingSecret: admin }
backup: { enabled: true }
monitoring: { enabled: true }
---
# A digest in the repository, and a setting.
image: { repository: "registry.example/grove@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
settings: { lag-max-ms: 5000 }
---
# No restart after an in-place resize, and certificates with another lifetime and name.
restartOnMemoryResize: false
tls: { mode: auto, lifetimeMinutes: 43200, extraDnsNames: [grove.example.com] }
---
# No TLS, with a generated superuser.
tls: { mode: disabled }
superuser: { enabled: true }
