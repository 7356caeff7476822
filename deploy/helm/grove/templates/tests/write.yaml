{{- $name := include "grove.name" . -}}
# `helm test`: checks the cluster's health through the client Service, then writes, reads and deletes a znode.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: grove-test
    app.kubernetes.io/instance: {{ $name | quote }}
  annotations:
    helm.sh/hook: test
    # Kept after the test, for `helm test --logs`.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "grove.podDefaults" . | nindent 2 }}
  containers:
    - name: test
      {{- include "grove.containerDefaults" . | nindent 6 }}
      command: [tini, -g, --, sh, -ec]
      args:
        - |
          path=$(grove create --sequential /helm-test- written)
          data=$(grove get "$path")
          grove delete "$path"
          test "$data" = written
          echo "Wrote, read and deleted $path."
          grove check
      env:
        {{- include "grove.commandEnv" (list . (printf "%s:7410" $name)) | nindent 8 }}
      resources:
        requests: { cpu: 10m, memory: 64Mi }
        limits: { memory: 256Mi }
      {{- with include "grove.caMount" . }}
      volumeMounts:
        {{- . | nindent 8 }}
      {{- end }}
  {{- with include "grove.caVolume" . }}
  volumes:
    {{- . | nindent 4 }}
  {{- end }}
