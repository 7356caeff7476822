# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: network-policy.yaml
    target:
      kind: NetworkPolicy
      name: grove
