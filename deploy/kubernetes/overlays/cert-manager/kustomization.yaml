# Client and peer TLS with certificates issued and renewed by cert-manager. Replicas reload renewed certificates without a restart.
# On an existing cluster, stop all replicas first: replicas with and without peer TLS cannot communicate.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - authorities.yaml
  - certificates.yaml
patches:
  - path: stateful-set.yaml
  - path: service.yaml
