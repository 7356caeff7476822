# kubectl apply --namespace NAMESPACE -k deploy/kubernetes
#
# The manifests work in any namespace, because members address each other by namespace-relative names.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - access.yaml
  - stateful-set.yaml
  - pod-disruption-budget.yaml
  # Nightly backups. See the file for prerequisites:
  # - backup.yaml
# Optional components. See their files for prerequisites:
# components:
#   - overlays/network-policy
#   - overlays/monitoring
#   - overlays/cert-manager
labels:
  - pairs:
      app.kubernetes.io/part-of: grove
images:
  # Set this to the location of the image built from deploy/Dockerfile.
  - name: grove
    newName: grove
    newTag: 0.2.0
