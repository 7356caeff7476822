{{/* Pod fields that the replicas and all Jobs share. */}}
{{- define "grove.podDefaults" -}}
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with get $.Values $field }}
{{ $field }}:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "grove.containerDefaults" -}}
image: {{ include "grove.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end -}}

{{/* The environment of the `grove` command. Takes a list of the root context and the endpoints. */}}
{{- define "grove.commandEnv" -}}
{{- $ := index . 0 -}}
- name: GROVE_ENDPOINTS
  value: {{ index . 1 | quote }}
{{- if include "grove.clientTlsSecret" $ }}
- name: GROVE_TLS_CA
  value: /etc/grove/client-tls/ca.crt
- name: GROVE_TLS_SERVER_NAME
  value: {{ include "grove.name" $ | quote }}
{{- end }}
{{- with include "grove.superuserSecret" $ }}
- name: GROVE_AUTH
  valueFrom:
    secretKeyRef:
      name: {{ . | quote }}
      key: credential
      # The replica itself needs only the digest.
      optional: true
{{- end }}
{{- end -}}

{{/* The mount and the volume that give a client pod the CA certificate, but not the replicas' private key. */}}
{{- define "grove.caMount" -}}
{{- if include "grove.clientTlsSecret" . -}}
- name: client-tls
  mountPath: /etc/grove/client-tls
  readOnly: true
{{- end -}}
{{- end -}}

{{- define "grove.caVolume" -}}
{{- with include "grove.clientTlsSecret" . -}}
- name: client-tls
  secret:
    secretName: {{ . | quote }}
    items:
      - key: ca.crt
        path: ca.crt
{{- end -}}
{{- end -}}
