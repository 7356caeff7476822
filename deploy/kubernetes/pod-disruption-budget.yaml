# Evict one replica at a time, because a quorum needs two of three. A pod that is not ready can always be evicted:
# it serves no clients and would otherwise block the node drain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: grove
  labels:
    app.kubernetes.io/name: grove
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: grove
