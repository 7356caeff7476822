# Requires at least three nodes, each with the label topology.kubernetes.io/zone. Three zones are needed to survive the loss of a zone.
podAntiAffinity: required
spreadAcrossZones: true
resources:
  requests: { cpu: "1", memory: 1Gi }
  limits: { memory: 2Gi }
backup:
  enabled: true
