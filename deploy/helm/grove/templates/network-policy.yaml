{{- if or .Values.networkPolicy.enabled (include "grove.hasDefaultNetworkPolicy" .) -}}
{{- $name := include "grove.name" . -}}
# Egress is unrestricted: replicas need DNS, each other, the Kubernetes API and the backup storage, whose addresses vary by cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "grove.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "grove.selector" . | nindent 6 }}
      {{- if include "grove.hasDefaultNetworkPolicy" . }}
      # `kubectl apply` creates this object even if it cannot upgrade the StatefulSet, whose pods must then stay reachable.
      grove/tls: auto
      {{- end }}
  policyTypes: [Ingress]
  # Kubernetes compares this list as a whole. Without the default protocol, every apply would report a change or a conflict.
  ingress:
    - ports:
        - port: 7410
          protocol: TCP
        - port: 2181
          protocol: TCP
        {{- range omit (include "grove.zookeeperPorts" . | fromYaml) "zookeeper" }}
        - port: {{ . }}
          protocol: TCP
        {{- end }}
      {{- /* Outside clients can arrive with the address of a node or a load balancer, which only a rule without sources always matches. */}}
      {{- if not (include "grove.hasUnlistedClients" .) }}
      from:
        # This installation's own backup and test pods.
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: {{ $name | quote }}
            matchExpressions:
              - key: app.kubernetes.io/name
                operator: In
                values: [grove, grove-backup, grove-test]
        {{- with .Values.networkPolicy.clients }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
    - from:
        - podSelector:
            matchLabels:
              {{- include "grove.selector" . | nindent 14 }}
      ports:
        - port: 7420
          protocol: TCP
    {{- /* A rule with an empty `from` would allow all sources. */}}
    {{- with .Values.networkPolicy.scrapers }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: 7430
          protocol: TCP
    {{- end }}
{{- end }}
