# Add the labels that your Prometheus resource's serviceMonitorSelector requires (`release: …` with the Helm chart).
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: grove
  labels:
    app.kubernetes.io/name: grove
spec:
  # Sets job="grove", which the alerts expect.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: grove
  endpoints:
    # Only the headless Service has this port. It also lists pods that are not ready.
    - port: http
      interval: 15s
      relabelings:
        # Label by pod name instead of address, so that a replica keeps its series when its pod is rescheduled.
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
