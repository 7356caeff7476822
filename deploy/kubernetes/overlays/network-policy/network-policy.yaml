# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: grove
spec:
  podSelector:
    matchLabels:
      grove/tls: null
