{{/* The init container that generates the superuser's password. Empty unless a password from Helm would differ in every rendering. */}}
{{- define "grove.passwordGenerator" -}}
{{- $secret := include "grove.superuserSecret" . -}}
{{- if and $secret (not .Values.superuser.existingSecret) (not (include "grove.isConnected" .)) -}}
- name: generate-password
  {{- include "grove.containerDefaults" . | nindent 2 }}
  command: [tini, --, node, --input-type=module, --eval]
  args: [{{ .Files.Get "files/generate-password.mjs" | toJson }}]
  env:
    - name: SECRET_NAME
      value: {{ $secret | quote }}
    {{- include "grove.secretMetadataEnv" . | nindent 4 }}
    - name: NODE_EXTRA_CA_CERTS
      value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
    - name: EXISTING_DIGEST
      valueFrom:
        secretKeyRef:
          name: {{ $secret | quote }}
          key: digest
          optional: true
  resources:
    {{- toYaml .Values.resources | nindent 4 }}
{{- end -}}
{{- end -}}
