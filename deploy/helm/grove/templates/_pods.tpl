{{/* A pod's labels and annotations. Takes a list of the root context, its app.kubernetes.io/name and, optionally, its own annotations. */}}
{{- define "grove.podMetadata" -}}
{{- $ := index . 0 -}}
{{- $jobs := ternary dict $.Values.jobs (eq (index . 1) "grove") | default dict -}}
{{- $selector := set (include "grove.selector" $ | fromYaml) "app.kubernetes.io/name" (index . 1) -}}
{{- if and (eq (index . 1) "grove") (eq $.Values.tls.mode "auto") }}{{ $_ := set $selector "grove/tls" "auto" }}{{ end -}}
labels:
  {{- include "grove.overlay" (list $.Values.commonLabels $.Values.podLabels $jobs.podLabels $selector) | nindent 2 }}
{{- with include "grove.overlay" (list $.Values.commonAnnotations $.Values.podAnnotations $jobs.podAnnotations (index (append . dict) 2)) }}
annotations:
  {{- . | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "grove.imagePullSecrets" -}}
{{- $secrets := list -}}
{{- range concat (.Values.imagePullSecrets | default list) (.Values.image.pullSecrets | default list) ((.Values.global).imagePullSecrets | default list) -}}
{{- $secrets = append $secrets (ternary (dict "name" .) . (kindIs "string" .)) -}}
{{- end -}}
{{- with $secrets }}{{ dict "imagePullSecrets" (uniq .) | toYaml }}{{ end -}}
{{- end -}}

{{- define "grove.podSecurityContext" -}}
{{- $assignedIds := ternary (dict "runAsUser" nil "runAsGroup" nil "fsGroup" nil) dict (.Values.openShift | default false) -}}
{{- include "grove.overlay" (list .Values.podSecurityContext $assignedIds) -}}
{{- end -}}

{{/* Pod fields that the replicas and all Jobs share. */}}
{{- define "grove.podDefaults" -}}
enableServiceLinks: false
{{ include "grove.optionalField" (list "securityContext" (include "grove.podSecurityContext" . | fromYaml)) }}
{{ include "grove.imagePullSecrets" . }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" "schedulerName" "runtimeClassName" }}
{{- with get $.Values $field }}
{{ dict $field . | toYaml }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The fields of a pod that runs once. Pod affinity is only for the replicas: it could keep a Job from every node. */}}
{{- define "grove.jobPodDefaults" -}}
restartPolicy: Never
automountServiceAccountToken: false
{{ include "grove.podDefaults" . }}
{{- with (.Values.affinity).nodeAffinity }}
{{ dict "affinity" (dict "nodeAffinity" .) | toYaml }}
{{- end }}
{{- end -}}

{{- define "grove.containerDefaults" -}}
{{- $restricted := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true -}}
{{- $capabilities := include "grove.overlay" (list (dict "drop" (list "ALL")) (.Values.containerSecurityContext).capabilities) | fromYaml -}}
image: {{ include "grove.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{ include "grove.optionalField" (list "securityContext" $restricted .Values.containerSecurityContext (dict "capabilities" $capabilities)) }}
{{- end -}}

{{/* Takes a list of the root context, the probe's field name, its path and its default timing. */}}
{{- define "grove.probe" -}}
{{- $own := get (index . 0).Values (index . 1) | default dict -}}
{{- $handler := dict -}}
{{- if not (or $own.exec $own.tcpSocket $own.grpc) -}}
{{- $handler = dict "httpGet" (merge dict ($own.httpGet | default dict) (dict "path" (index . 2) "port" "http")) -}}
{{- end -}}
{{- include "grove.optionalField" (list (index . 1) (index . 3) $own $handler) -}}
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
{{- if include "grove.cliTlsSecret" $ }}
- name: GROVE_TLS_CERT
  value: /etc/grove/cli-tls/tls.crt
- name: GROVE_TLS_KEY
  value: /etc/grove/cli-tls/tls.key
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

{{/* The mounts and the volumes that give a client pod the CA and its own certificate, but not the replicas' private key. */}}
{{- define "grove.commandMounts" -}}
{{- if include "grove.clientTlsSecret" . -}}
- name: client-tls
  mountPath: /etc/grove/client-tls
  readOnly: true
{{- end -}}
{{- if include "grove.cliTlsSecret" . }}
- name: cli-tls
  mountPath: /etc/grove/cli-tls
  readOnly: true
{{- end -}}
{{- end -}}

{{- define "grove.commandVolumes" -}}
{{- with include "grove.clientTlsSecret" . -}}
- name: client-tls
  secret:
    secretName: {{ . | quote }}
    items:
      - key: ca.crt
        path: ca.crt
{{- end -}}
{{- with include "grove.cliTlsSecret" . }}
- name: cli-tls
  secret:
    secretName: {{ . | quote }}
{{- end -}}
{{- end -}}
