{{- /* `helm template | kubectl apply` would run the test as an ordinary pod, and then fail to update it. */ -}}
{{- if include "grove.isConnected" . -}}
{{- $name := include "grove.name" . -}}
# `helm test`: checks the cluster's health through the client Service, then writes, reads and deletes a znode.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace | quote }}
  # Kept after the test, for `helm test --logs`.
  {{- include "grove.podMetadata" (list . "grove-test" (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation")) | nindent 2 }}
spec:
  {{- include "grove.jobPodDefaults" . | nindent 2 }}
  containers:
    - name: test
      {{- include "grove.containerDefaults" . | nindent 6 }}
      command: [tini, -g, --, sh, -ec]
      args:
        - |
          path=$(grove create --sequential /helm-test- written)
          data=$(grove get "$path")
          grove rm "$path"
          test "$data" = written
          echo "Wrote, read and deleted $path."
          grove check
      env:
        {{- include "grove.commandEnv" (list . (printf "%s:%s" $name (include "grove.servicePort" .))) | nindent 8 }}
      resources:
        requests: { cpu: 10m, memory: 64Mi }
        limits: { memory: 256Mi }
      {{- with include "grove.commandMounts" . }}
      volumeMounts:
        {{- . | nindent 8 }}
      {{- end }}
  {{- with include "grove.commandVolumes" . }}
  volumes:
    {{- . | nindent 4 }}
  {{- end }}
{{- end }}
