{{- if and (include "grove.superuserSecret" .) (not .Values.superuser.existingSecret) -}}
apiVersion: v1
kind: Secret
metadata:
  {{- include "grove.metadata" (list . "-superuser") | nindent 2 }}
  annotations:
    # The volumes outlive the release, and their ACLs may name this identity.
    helm.sh/resource-policy: keep
data:
  {{- with lookup "v1" "Secret" .Release.Namespace (include "grove.superuserSecret" .) }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $login := printf "admin:%s" (randAlphaNum 32) }}
  {{- /* The digest is the base64 form of the SHA-1, which Helm returns only in hex. Three hex digits make two base64 digits. */}}
  {{- $alphabet := "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/" | splitList "" }}
  {{- $hash := "" }}
  {{- range regexFindAll "..." (printf "%s00" (sha1sum $login)) -1 }}
  {{- $bits := int (printf "0x%s" .) }}
  {{- $hash = print $hash (index $alphabet (div $bits 64)) (index $alphabet (mod $bits 64)) }}
  {{- end }}
  credential: {{ printf "digest:%s" $login | b64enc }}
  digest: {{ printf "admin:%s=" (trunc 27 $hash) | b64enc }}
  {{- end }}
{{- end }}
