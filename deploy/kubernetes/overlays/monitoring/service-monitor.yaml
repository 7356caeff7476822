# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: grove
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: grove
      grove/peers-of: grove
  endpoints:
    - port: http
      interval: 15s
      relabelings:
        - action: replace
          targetLabel: job
          replacement: grove
        - action: replace
          sourceLabels:
            - __meta_kubernetes_pod_name
          targetLabel: instance
