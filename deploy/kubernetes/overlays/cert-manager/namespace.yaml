# Set this to the namespace that Grove runs in. It becomes part of the names in the client certificate, such as grove.NAMESPACE.svc.
# Kustomize only reads this object and does not create it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: grove-namespace
  annotations:
    config.kubernetes.io/local-config: "true"
data:
  namespace: default
