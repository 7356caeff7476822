{{- if .Values.migration.enabled }}
{{- $migration := .Values.migration }}
{{- /* With fsGroup, the kubelet could change the owner of ZooKeeper's files. */}}
{{- $securityContext := omit (include "grove.podSecurityContext" . | fromYaml) "fsGroup" "fsGroupChangePolicy" }}
{{- with $migration.runAsUser }}
{{- $_ := set $securityContext "runAsUser" (int64 .) }}
{{- end }}
{{- range $ordinal := until (int $migration.replicaCount) }}
{{- $server := printf "%s-%d" $migration.statefulSet $ordinal }}
---
# `grove migrate` reaches a ZooKeeper server's files through this pod, which keeps running after the server has stopped.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "grove.name" $ }}-reader-{{ $ordinal }}
  namespace: {{ $.Release.Namespace | quote }}
  {{- include "grove.podMetadata" (list $ "grove-reader") | nindent 2 }}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- include "grove.optionalField" (list "securityContext" $securityContext) | nindent 2 }}
  {{- include "grove.imagePullSecrets" $ | nindent 2 }}
  # A ReadWriteOnce volume can be shared only on one node, so the pod must run beside the server, whatever that node's taints are.
  affinity:
    {{- if eq (toString $migration.affinity) "preferred" }}
    # The scheduler applies this term in both directions, so it also draws a server that starts later to this pod's node.
    podAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                statefulset.kubernetes.io/pod-name: {{ $server | quote }}
    # The servers follow the readers, and should not share a node.
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 50
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: grove-reader
                app.kubernetes.io/instance: {{ include "grove.name" $ | quote }}
    {{- else }}
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              statefulset.kubernetes.io/pod-name: {{ $server | quote }}
    {{- end }}
  tolerations:
    - operator: Exists
      effect: NoSchedule
  containers:
    - name: reader
      {{- $container := include "grove.containerDefaults" $ | fromYaml }}
      {{- if and $migration.runAsUser $container.securityContext }}
      {{- $_ := unset $container.securityContext "runAsUser" }}
      {{- end }}
      {{- toYaml $container | nindent 6 }}
      command: [tini, --, sleep, infinity]
      resources:
        requests: { cpu: 10m, memory: 64Mi }
        limits: { memory: 512Mi }
      volumeMounts:
        {{- range $migration.volumes }}
        - name: {{ . | quote }}
          mountPath: /zookeeper/{{ . }}
          readOnly: {{ not $migration.writable }}
        {{- end }}
  volumes:
    {{- range $migration.volumes }}
    - name: {{ . | quote }}
      persistentVolumeClaim:
        claimName: {{ printf "%s-%s" . $server | quote }}
        readOnly: {{ not $migration.writable }}
    {{- end }}
{{- end }}
{{- end }}
