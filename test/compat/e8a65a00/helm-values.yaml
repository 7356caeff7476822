# Values written for the chart of release e8a65a00, one installation per document. Never edit this file.
# The defaults.
{}
---
# OpenShift, a tag in the repository, and the label that the ServiceMonitor selects.
openShift: true
image: { repository: "registry.example:5000/grove:custom" }
superuser: { enabled: true, existingSecret: admin }
backup: { enabled: true }
monitoring: { enabled: true }
---
# A digest in the repository, and a new setting.
image: { repository: "registry.example/grove@sha256:0000000000000000000000000000000000000000000000000000000000000000" }
settings: { lag-max-ms: 5000 }
