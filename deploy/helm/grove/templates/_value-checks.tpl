{{/* Refuses values that need another value. */}}
{{- define "grove.checkValues" -}}
{{- $zookeeper := .Values.zookeeper -}}
{{- range $value, $isSet := dict "zookeeper.tlsPort" $zookeeper.tlsPort "zookeeper.adminPort" $zookeeper.adminPort "zookeeper.keytabSecret" $zookeeper.keytabSecret "migration.enabled" .Values.migration.enabled -}}
{{- if and $isSet (not $zookeeper.enabled) -}}
{{- fail (printf "%s needs ZooKeeper's protocol. Set zookeeper.enabled=true." $value) -}}
{{- end -}}
{{- end -}}
{{- if and $zookeeper.tlsPort (eq .Values.tls.mode "disabled") -}}
{{- fail "zookeeper.tlsPort needs a certificate. Remove tls.mode=disabled." -}}
{{- end -}}
{{- if and (eq (toString (.Values.serviceAccount).create) "false") (not (.Values.serviceAccount).name) -}}
{{- fail "The replicas need a service account for their Role. Set serviceAccount.name to an existing one." -}}
{{- end -}}
{{- if eq (toString .Values.persistence.enabled) "false" -}}
{{- fail "Without volumes, restarts would lose acknowledged writes. Remove persistence.enabled=false." -}}
{{- end -}}
{{- $tls := .Values.tls -}}
{{- if and (or $tls.requireClientCertificates $tls.cliSecret (include "grove.cliTlsSecret" .)) (has $tls.mode (list "auto" "disabled")) -}}
{{- fail "Client certificates need an issuer. Set tls.mode to cert-manager or secrets." -}}
{{- end -}}
{{- if and $tls.requireClientCertificates (eq $tls.mode "secrets") (not $tls.cliSecret) -}}
{{- fail "Backups and commands in the pods need a client certificate. Set tls.cliSecret to a Secret with tls.crt and tls.key." -}}
{{- end -}}
{{- if and $tls.issuerRef (ne $tls.mode "cert-manager") -}}
{{- fail "tls.issuerRef needs cert-manager. Set tls.mode=cert-manager." -}}
{{- end -}}
{{- if and $tls.privateKey (not $tls.issuerRef) -}}
{{- fail "tls.privateKey applies only to your own issuer. Set tls.issuerRef, or remove it." -}}
{{- end -}}
{{- $backup := .Values.continuousBackup | default dict -}}
{{- if and (not $backup.url) (or $backup.endpoint $backup.credentialsSecret $backup.recipients) -}}
{{- fail "Continuous backup needs a destination. Set continuousBackup.url to s3://BUCKET/PREFIX." -}}
{{- end -}}
{{- if hasPrefix "/var/lib/grove/" (printf "%s/" ($backup.url | default "")) -}}
{{- fail "continuousBackup.url is on the data volume, so both would be lost together. Use S3, or a shared volume from extraVolumes." -}}
{{- end -}}
{{- if .Values.migration.enabled -}}
{{- if eq $tls.mode "auto" -}}
{{- fail "ZooKeeper's clients do not trust a new CA. Set tls.mode=disabled if they use plaintext, or else provide certificates with cert-manager or secrets." -}}
{{- end -}}
{{- if not (include "grove.superuserSecret" .) -}}
{{- fail "A migration needs a superuser. Set superuser.enabled=true or superuser.existingSecret." -}}
{{- end -}}
{{- if not .Values.migration.statefulSet -}}
{{- fail "A migration reads ZooKeeper's volumes. Set migration.statefulSet to the name of ZooKeeper's StatefulSet." -}}
{{- end -}}
{{- end -}}
{{- if and .Values.networkPolicy.enabled (eq $tls.mode "disabled") (include "grove.hasUnlistedClients" .) -}}
{{- fail (printf "The NetworkPolicy would drop the outside clients of service.type=%s. Without TLS it does not admit everyone, so add an ipBlock to networkPolicy.clients, or set networkPolicy.enabled=false." .Values.service.type) -}}
{{- end -}}
{{- if and (has $tls.mode (list "cert-manager" "secrets")) (kindIs "invalid" .Values.networkPolicy.enabled) -}}
{{- fail (printf "With tls.mode=%s, the NetworkPolicy has no default, because it locks out clients that networkPolicy.clients does not list. Set networkPolicy.enabled to true (recommended) or false." $tls.mode) -}}
{{- end -}}
{{- end -}}
