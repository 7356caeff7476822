{{- if .Values.monitoring.enabled -}}
{{- $job := include "grove.prometheusJob" . -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "grove.metadata" (list . "" .Values.monitoring) | nindent 2 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: grove
  endpoints:
    # Only the headless Service has this port. It also lists pods that are not ready.
    - port: http
      interval: 15s
      relabelings:
        # Select the Service by name, because Argo CD overwrites app.kubernetes.io/instance.
        - action: keep
          sourceLabels: [__meta_kubernetes_service_name]
          regex: {{ printf "%s-peers" (include "grove.name" .) | quote }}
        - action: replace
          targetLabel: job
          replacement: {{ $job | quote }}
        # Label by pod name instead of address, so that a replica keeps its series when its pod is rescheduled.
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "grove.metadata" (list . "" .Values.monitoring) | nindent 2 }}
spec:
  {{- $rules := .Files.Get "files/rules.yaml" | replace "job=\"grove\"" (printf "job=%q" $job) }}
  {{- $rules | replace "\"namespace\", \"\"" (printf "\"namespace\", %q" .Release.Namespace) | nindent 2 }}
{{- end }}
