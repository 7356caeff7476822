# Values written for the chart of release 626f32d8, one installation per document. Never edit this file.
# The defaults.
{}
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
superuser: { enabled: true, existingSecret: admin }
zookeeper: { enabled: true }
migration: { enabled: true, statefulSet: zk, writable: true, affinity: preferred }
serviceAccount: { create: false, name: existing }
rbac: { create: false }
podDisruptionBudget: { enabled: false }
