{{/* The replica's settings as environment variables. */}}
{{- define "grove.settingsEnv" -}}
{{- $name := include "grove.name" . -}}
{{- /* The data directory is a subdirectory, because the mount point may contain lost+found. */ -}}
{{- $fixed := dict
  "kubernetes-service" (printf "%s-peers" $name)
  "allowed-hosts" (include "grove.allowedHosts" .)
  "data-dir" "/var/lib/grove/data"
  "client-port" 7410
  "peer-port" 7420
  "http-port" 7430
  "shutdown-pause-ms" 5000
  "shutdown-timeout-ms" 20000
  "shutdown-quorum-wait-ms" (mul .Values.quorumWaitSeconds 1000) -}}
{{- if .Values.zookeeper.enabled -}}
{{- $_ := merge $fixed (dict "zookeeper" true "zookeeper-port" 2181) -}}
{{- $_ := set $fixed "four-letter-words" (join "," .Values.zookeeper.fourLetterWords) -}}
{{- end -}}
{{- range $port, $number := omit (include "grove.zookeeperPorts" . | fromYaml) "zookeeper" -}}
{{- $_ := set $fixed (printf "%s-port" $port) (int $number) -}}
{{- end -}}
{{- if .Values.zookeeper.keytabSecret -}}
{{- $_ := set $fixed "kerberos-keytab" "/etc/grove/kerberos/keytab" -}}
{{- end -}}
{{- if .Values.migration.enabled -}}
{{- $_ := set $fixed "zookeeper-await-migration" true -}}
{{- end -}}
{{- if and .Values.tls.allowPlaintext.clients (include "grove.clientTlsSecret" .) -}}
{{- $_ := set $fixed "client-allow-plaintext" true -}}
{{- if .Values.zookeeper.enabled -}}
{{- $_ := set $fixed "zookeeper-allow-plaintext" true -}}
{{- end -}}
{{- end -}}
{{- if and .Values.tls.allowPlaintext.peers (include "grove.peerTlsSecret" .) -}}
{{- $_ := set $fixed "peer-allow-plaintext" true -}}
{{- end -}}
{{- range $kind := list "client" "peer" -}}
{{- if include (printf "grove.%sTlsSecret" $kind) $ -}}
{{- range $setting, $file := dict "cert" "tls.crt" "key" "tls.key" "ca" "ca.crt" -}}
{{- $_ := set $fixed (printf "%s-tls-%s" $kind $setting) (printf "/etc/grove/%s-tls/%s" $kind $file) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if not (include "grove.peerTlsSecret" .) -}}
{{- $_ := set $fixed "insecure" true -}}
{{- end -}}
{{- if .Values.tls.requireClientCertificates -}}
{{- $_ := set $fixed "client-tls-require" true -}}
{{- end -}}
{{- if .Values.serviceAccountTokens.enabled -}}
{{- $_ := merge $fixed (dict "token-kubernetes" true "token-audience" .Values.serviceAccountTokens.audience) -}}
{{- end -}}
{{- $backup := .Values.continuousBackup | default dict -}}
{{- if $backup.url -}}
{{- $retentionMs := mul ($backup.retentionDays | default 7) 86400000 -}}
{{- range $setting, $value := dict "url" $backup.url "s3-endpoint" $backup.endpoint "s3-region" $backup.region "recipients" (join "," $backup.recipients) "retention-ms" $retentionMs -}}
{{- if $value -}}
{{- $_ := set $fixed (printf "backup-%s" $setting) $value -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $settings := dict "cluster" $name "listen-host" "::" "log-level" "info" -}}
{{- if .Values.backup.enabled -}}
{{- $_ := set $settings "scheduled-backup-max-age-hours" (include "grove.backupMaxAgeHours" .Values.backup) -}}
{{- end -}}
{{- $known := .Files.Lines "files/settings.txt" -}}
{{- range $setting, $value := .Values.settings -}}
{{- if not (has $setting $known) -}}
{{- fail (printf "settings.%s is not a replica setting. Use a flag name without the leading dashes, such as log-level." $setting) -}}
{{- end -}}
{{- if or (hasKey $fixed $setting) (has $setting (list "replica" "members" "zookeeper" "zookeeper-port" "superuser-digest")) -}}
{{- fail (printf "settings.%s is managed by the chart. Remove it, and use the chart's own value if there is one (see values.yaml)." $setting) -}}
{{- end -}}
{{- /* Helm reads numbers as floats, and would print large ones with an exponent. */ -}}
{{- $_ := set $settings $setting (ternary (int64 $value) $value (kindIs "float64" $value)) -}}
{{- end -}}
{{- range $setting, $value := $fixed -}}
{{- $_ := set $settings $setting $value -}}
{{- end -}}
{{- range $setting, $value := $settings }}
- name: GROVE_{{ $setting | upper | replace "-" "_" }}
  value: {{ $value | toString | replace "$" "$$" | quote }}
{{- end }}
{{- if $backup.credentialsSecret }}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
- name: {{ . }}
  valueFrom:
    secretKeyRef:
      name: {{ $backup.credentialsSecret | quote }}
      key: {{ . }}
{{- end }}
{{- end }}
{{- with include "grove.superuserSecret" . }}
- name: GROVE_SUPERUSER_DIGEST
  valueFrom:
    secretKeyRef:
      name: {{ . | quote }}
      key: digest
{{- end }}
{{- end -}}

{{/* Takes the backup values. The default is the schedule's period (a day, a week, a month or a year), plus two hours for a late start. */}}
{{- define "grove.backupMaxAgeHours" -}}
{{- $schedule := regexReplaceAll `\s+` (trim .schedule) " " | replace "?" "*" | replace "*/1 " "* " -}}
{{- if not (kindIs "invalid" .maxAgeHours) }}{{ int .maxAgeHours }}
{{- else if regexMatch `( \* \* \*|@hourly|@daily|@midnight)$` $schedule }}26
{{- else if regexMatch `( \*(/[2-7])? \* \S+|@weekly)$` $schedule }}170
{{- else if regexMatch `( \* \S+|@monthly)$|^@every` $schedule }}746
{{- else }}8784
{{- end -}}
{{- end -}}

{{/* Omits NAME.NAMESPACE if the namespace can be a top-level domain, because the owner of that public name could use it for DNS rebinding. */}}
{{- define "grove.allowedHosts" -}}
{{- $name := include "grove.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $domains := list (printf "%s.svc.%s" $namespace .Values.clusterDomain) -}}
{{- $topLevelDomains := .Files.Lines "files/top-level-domains.txt" | rest | join " " | splitList " " -}}
{{- if not (or (regexMatch "^([a-z]{2}$|xn--)" $namespace) (has $namespace $topLevelDomains)) -}}
{{- $domains = append $domains $namespace -}}
{{- end -}}
*.{{ $name }}-peers
{{- range $domains }},{{ $name }}.{{ . }},*.{{ $name }}-peers.{{ . }}{{ end -}}
{{- range .Values.allowedHosts }},{{ . }}{{ end -}}
{{- end -}}
