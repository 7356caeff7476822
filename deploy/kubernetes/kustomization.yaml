# See docs/operations/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - access.yaml
  - certificate-keeper.yaml
  - network-policy.yaml
  - stateful-set.yaml
  - pod-disruption-budget.yaml
images:
  # Set this to the location of the image built from deploy/Dockerfile.
  - name: grove
    newName: grove
    newTag: 0.6.0
