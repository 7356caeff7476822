# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: grove
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: grove
      app.kubernetes.io/instance: grove
      grove/tls: auto
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: 7410
          protocol: TCP
        - port: 2181
          protocol: TCP
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: grove
            matchExpressions:
              - key: app.kubernetes.io/name
                operator: In
                values:
                  - grove
                  - grove-backup
                  - grove-test
        - podSelector: {}
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: grove
              app.kubernetes.io/instance: grove
      ports:
        - port: 7420
          protocol: TCP
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
        - namespaceSelector: {}
          podSelector:
            matchExpressions:
              - key: app.kubernetes.io/name
                operator: In
                values:
                  - prometheus
                  - prometheus-agent
      ports:
        - port: 7430
          protocol: TCP
