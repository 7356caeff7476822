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
  endpoints:
    - port: http
      interval: 15s
      relabelings:
        - action: keep
          sourceLabels:
            - __meta_kubernetes_service_name
          regex: grove-peers
        - action: replace
          targetLabel: job
          replacement: grove
        - action: replace
          sourceLabels:
            - __meta_kubernetes_pod_name
          targetLabel: instance
