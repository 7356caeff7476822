{{- $service := .Values.service | default dict -}}
{{- $plaintext := .Values.tls.allowPlaintext -}}
{{- $hasTls := ne .Values.tls.mode "disabled" -}}
{{- /* Without appProtocol, a service mesh infers plaintext gRPC from a port's name. `tcp` makes it forward the bytes unchanged. */ -}}
{{- $protocols := dict
  "grpc" (ternary "https" "kubernetes.io/h2c" $hasTls)
  "grpc-peer" (ternary "tls" "tcp" (all $hasTls .Values.tls.peers (not $plaintext.peers)))
  "http" "http"
  "zookeeper" (ternary "tls" "tcp" (all $hasTls (not $plaintext.clients)))
  "zookeeper-tls" "tls"
  "zookeeper-admin" "http" -}}
{{- $zookeeperPorts := include "grove.zookeeperPorts" . | fromYaml -}}
# Gives each pod a DNS name. Replicas must find each other before they can become ready, so addresses are published immediately.
apiVersion: v1
kind: Service
metadata:
  {{- include "grove.metadata" (list . "-peers" $service.headless) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "grove.selector" . | nindent 4 }}
  ports:
    {{- range $port, $number := merge (dict "grpc" 7410 "grpc-peer" 7420 "http" 7430) $zookeeperPorts }}
    - name: {{ $port }}
      port: {{ $number }}
      targetPort: {{ $port }}
      appProtocol: {{ get $protocols $port }}
    {{- end }}
---
# Routes clients to any ready replica.
apiVersion: v1
kind: Service
metadata:
  {{- include "grove.metadata" (list . "" $service) | nindent 2 }}
spec:
  {{- range $field, $value := omit $service "labels" "annotations" "headless" "port" "nodePorts" }}
  {{- if $value }}
  {{- dict $field $value | toYaml | nindent 2 }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "grove.selector" . | nindent 4 }}
  ports:
    {{- range $port, $number := merge (dict "grpc" (include "grove.servicePort" .)) $zookeeperPorts }}
    - name: {{ $port }}
      port: {{ $number }}
      targetPort: {{ $port }}
      appProtocol: {{ get $protocols $port }}
      {{- with get ($service.nodePorts | default dict) $port }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
