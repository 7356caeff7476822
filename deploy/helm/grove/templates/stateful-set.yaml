{{- include "grove.checkValues" . -}}
{{- include "grove.checkName" . -}}
{{- include "grove.checkClients" . -}}
{{- include "grove.checkUpgrade" . -}}
{{- $name := include "grove.name" . -}}
{{- $secrets := dict "client-tls" (include "grove.clientTlsSecret" .) "peer-tls" (include "grove.peerTlsSecret" .) "cli-tls" (include "grove.cliTlsSecret" .) "kerberos" .Values.zookeeper.keytabSecret -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "grove.metadata" (list . "") | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-peers
  # A new cluster bootstraps only after all replicas can reach each other, so an ordered startup would never finish.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # With an explicit partition, a pod that is deleted during a rollout is recreated from the new template.
    rollingUpdate:
      partition: 0
  # During a rolling update, a pod must be ready for this long before the next one is stopped.
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      {{- if .Values.manifestSelector }}
      app.kubernetes.io/name: grove
      {{- else }}
      {{- include "grove.selector" . | nindent 6 }}
      {{- end }}
    {{- include "grove.guardExpressions" . | nindent 4 }}
  template:
    metadata:
      {{- include "grove.podMetadata" (list . "grove" (dict "kubectl.kubernetes.io/default-container" "replica")) | nindent 6 }}
    spec:
      serviceAccountName: {{ include "grove.serviceAccount" . | quote }}
      automountServiceAccountToken: true
      # Must exceed the quorum wait plus the shutdown timeout. An ordinary shutdown takes only a few seconds.
      terminationGracePeriodSeconds: {{ add .Values.quorumWaitSeconds 30 }}
      {{- include "grove.podDefaults" . | nindent 6 }}
      {{- include "grove.placement" . | nindent 6 }}
      {{- with concat (include "grove.nameCheck" . | fromYamlArray) (.Values.initContainers | default list) (include "grove.passwordGenerator" . | fromYamlArray) }}
      initContainers:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: replica
          {{- include "grove.containerDefaults" . | nindent 10 }}
          env:
            {{- /* The command's variables are for `kubectl exec POD -- grove ...`. */}}
            {{- $env := print (include "grove.settingsEnv" .) "\n" (include "grove.commandEnv" (list . "localhost:7410")) }}
            {{- include "grove.withExtraEnv" (list . $env) | nindent 12 }}
          {{- with .Values.extraEnvFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - name: grpc
              containerPort: 7410
            - name: grpc-peer
              containerPort: 7420
            - name: http
              containerPort: 7430
            {{- range $port, $number := include "grove.zookeeperPorts" . | fromYaml }}
            - name: {{ $port }}
              containerPort: {{ $number }}
            {{- end }}
          # Allow up to five minutes for startup, because replaying a long log can be slow.
          {{- include "grove.probe" (list . "startupProbe" "/livez" (dict "periodSeconds" 1 "failureThreshold" 300)) | nindent 10 }}
          # Fails only if the event loop is stuck. It ignores quorum loss, which a restart would not fix.
          {{- include "grove.probe" (list . "livenessProbe" "/livez" (dict "periodSeconds" 10 "timeoutSeconds" 5 "failureThreshold" 6)) | nindent 10 }}
          # A replica is ready if it knows the leader and has caught up.
          {{- include "grove.probe" (list . "readinessProbe" "/readyz" (dict "periodSeconds" 1 "timeoutSeconds" 2 "failureThreshold" 4)) | nindent 10 }}
          {{- if .Values.restartOnMemoryResize }}
          resizePolicy:
            - resourceName: memory
              restartPolicy: RestartContainer
          {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/grove
            # Scratch space for the RocksDB binding check, in case the image has no cached result.
            - name: tmp
              mountPath: /tmp
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - name: {{ $volume }}
              mountPath: /etc/grove/{{ $volume }}
              readOnly: true
            {{- end }}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.sidecars }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret:
            secretName: {{ $secret | quote }}
            # 0440 in octal.
            defaultMode: 288
            {{- if and (eq $.Values.tls.mode "auto") (ne $volume "kerberos") }}
            # The pod waits until the Secret has these keys.
            items:
              {{- range list "tls.crt" "tls.key" "ca.crt" }}
              - { key: {{ . }}, path: {{ . }} }
              {{- end }}
            {{- end }}
            {{- if and (eq $volume "cli-tls") (eq $.Values.tls.mode "secrets") (not $.Values.tls.cliSecret) }}
            # An installation that requires certificates through `settings` may lack this Secret, and the replica does not need it.
            optional: true
            {{- end }}
        {{- end }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  # Kubernetes compares this list as a whole. Without its defaults, every apply would report a change or a conflict.
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      status:
        phase: Pending
      metadata:
        name: data
        {{- range $field := list "labels" "annotations" }}
        {{- with get $.Values.persistence $field }}
        {{- dict $field . | toYaml | nindent 8 }}
        {{- end }}
        {{- end }}
      spec:
        volumeMode: Filesystem
        accessModes: {{ .Values.persistence.accessModes | default (list "ReadWriteOnce") | toJson }}
        {{- $existing := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "volumeClaimTemplates" (list dict) | first }}
        {{- $existing = $existing | default (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) }}
        {{- include "grove.storageClass" (list . .Values.persistence.storageClass $existing.spec) | nindent 8 }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
