{{- $existing := lookup "v1" "Secret" .Release.Namespace (printf "%s-superuser" (include "grove.name" .)) -}}
{{- /* After a change to existingSecret, the Secret stays in the release: Helm 3 cannot roll back to an object that it has kept. */ -}}
{{- $isOwned := and .Release.IsUpgrade (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $existing) .Release.Name) (eq (dig "metadata" "labels" "app.kubernetes.io/name" "" $existing) "grove") -}}
{{- if or $isOwned (and (include "grove.isConnected" .) (include "grove.superuserSecret" .) (not .Values.superuser.existingSecret)) -}}
# The volumes outlive the release, and their ACLs may name this identity.
apiVersion: v1
kind: Secret
metadata:
  {{- include "grove.metadata" (list . "-superuser" (include "grove.retained" . | fromYaml)) | nindent 2 }}
data:
  {{- with $existing.data }}
  {{- toYaml . | nindent 2 }}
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
