# Requires a network plugin that enforces policies. Kubelet probes are always allowed.
# Egress is unrestricted: replicas need DNS, each other and the Kubernetes API, whose address varies by cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: grove
  labels:
    app.kubernetes.io/name: grove
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: grove
  policyTypes: [Ingress]
  ingress:
    # Clients: all pods in this namespace.
    - from:
        - podSelector: {}
        # To allow clients from another namespace:
        # - namespaceSelector:
        #     matchLabels:
        #       kubernetes.io/metadata.name: NAMESPACE
      ports:
        - port: grpc
        # - port: zookeeper
    # Other replicas, and the recovery Job, which must be able to detect a replica that is still running.
    - from:
        - podSelector:
            matchExpressions:
              - key: app.kubernetes.io/name
                operator: In
                values: [grove, grove-recover]
      ports:
        - port: grpc-peer
    # Prometheus.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: http
