{{/* At most 40 characters, so that the names of pods, revisions and Jobs stay within Kubernetes' limits. */}}
{{- define "grove.name" -}}
{{- $chart := .Values.nameOverride | default .Chart.Name -}}
{{- $name := ternary .Release.Name (printf "%s-%s" .Release.Name $chart) (contains $chart .Release.Name) -}}
{{- $name = .Values.fullnameOverride | default $name -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" $name) -}}
{{- fail (printf "%q is not a valid Service name. Set fullnameOverride to a name that starts with a letter and contains only lowercase letters, digits and hyphens." $name) -}}
{{- end -}}
{{- if gt (len $name) 40 -}}
{{- printf "%s-%s" (trunc 33 $name | trimSuffix "-") (sha256sum $name | trunc 6) -}}
{{- else -}}
{{- $name -}}
{{- end -}}
{{- end -}}

{{/* The labels that select the replicas of this installation. `instance` is the full name, because one release can contain the chart twice. */}}
{{- define "grove.selector" -}}
app.kubernetes.io/name: grove
app.kubernetes.io/instance: {{ include "grove.name" . | quote }}
{{- end -}}

{{/* Takes a list of the root context, a name suffix and, optionally, a map with the object's own `name`, `labels` and `annotations`. */}}
{{- define "grove.metadata" -}}
{{- $ := index . 0 -}}
{{- $own := index (append . dict) 2 | default dict -}}
{{- $fixed := set (include "grove.selector" $ | fromYaml) "app.kubernetes.io/managed-by" $.Release.Service -}}
name: {{ $own.name | default (printf "%s%s" (include "grove.name" $) (index . 1)) | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "grove.overlay" (list (dict "app.kubernetes.io/part-of" "grove") $.Values.commonLabels $own.labels $fixed) | nindent 2 }}
{{- with include "grove.overlay" (list $.Values.commonAnnotations $own.annotations) }}
annotations:
  {{- . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The metadata of an object that must outlive the release. */}}
{{- define "grove.retained" -}}
annotations:
  helm.sh/resource-policy: keep
  argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{- end -}}

{{/*
The variable with the metadata of the Secrets that a pod creates. Argo CD can mistake them for its own by their instance label.
*/}}
{{- define "grove.secretMetadataEnv" -}}
{{- $annotations := set (include "grove.retained" . | fromYaml).annotations "argocd.argoproj.io/compare-options" "IgnoreExtraneous" -}}
{{- $metadata := include "grove.metadata" (list . "" (dict "annotations" $annotations)) | fromYaml -}}
{{- $_ := unset $metadata.labels "app.kubernetes.io/managed-by" -}}
- name: SECRET_METADATA
  value: {{ pick $metadata "labels" "annotations" | toJson | replace "$" "$$" | quote }}
{{- end -}}

{{- define "grove.image" -}}
{{- $image := .Values.image -}}
{{- $registry := (.Values.global).imageRegistry | default $image.registry -}}
{{- if and $registry (not (regexMatch "^([^/]*[.:][^/]*|localhost)/" $image.repository)) -}}
{{ trimSuffix "/" $registry }}/
{{- end -}}
{{- /* A tag or a digest can also be part of the repository. A digest overrides a tag. */ -}}
{{- $ownDigest := regexFind "@[a-z0-9]+:[0-9a-f]+$" $image.repository -}}
{{- $ownTag := regexFind ":[^/@]+$" $image.repository -}}
{{- $digest := $image.digest | default (regexFind "^sha256:[0-9a-f]{64}$" ($image.tag | default "")) -}}
{{- if and $ownDigest $digest (ne $ownDigest (printf "@%s" $digest)) -}}
{{- fail "image.repository contains a different digest than image.digest. Remove one of them." -}}
{{- else if $ownDigest -}}
{{ $image.repository }}
{{- else if $digest -}}
{{ $image.repository }}@{{ $digest }}
{{- else if and $ownTag $image.tag (ne $ownTag (printf ":%s" $image.tag)) -}}
{{- fail "image.repository contains a different tag than image.tag. Remove one of them." -}}
{{- else -}}
{{ $image.repository }}{{ if not $ownTag }}:{{ $image.tag | default .Chart.AppVersion }}{{ end }}
{{- end -}}
{{- end -}}

{{- define "grove.serviceAccount" -}}
{{ (.Values.serviceAccount).name | default (include "grove.name" .) }}
{{- end -}}

{{- define "grove.servicePort" -}}
{{ (.Values.service).port | default 7410 }}
{{- end -}}

{{/* The name of each Secret is empty if its feature is disabled. */}}
{{- define "grove.superuserSecret" -}}
{{- if .Values.superuser.existingSecret -}}
{{ .Values.superuser.existingSecret }}
{{- else if or (ne .Values.tls.mode "disabled") .Values.superuser.enabled .Values.backup.enabled -}}
{{ include "grove.name" . }}-superuser
{{- end -}}
{{- end -}}

{{- define "grove.clientTlsSecret" -}}
{{- if ne .Values.tls.mode "disabled" -}}
{{ .Values.tls.clientSecret | default (printf "%s-client-tls" (include "grove.name" .)) }}
{{- end -}}
{{- end -}}

{{- define "grove.peerTlsSecret" -}}
{{- if and (ne .Values.tls.mode "disabled") .Values.tls.peers -}}
{{ .Values.tls.peerSecret | default (printf "%s-peer-tls" (include "grove.name" .)) }}
{{- end -}}
{{- end -}}

{{/* The client certificate of the `grove` command. The requirement can also come from `settings` or `extraEnv`. */}}
{{- define "grove.cliTlsSecret" -}}
{{- $isNeeded := .Values.tls.cliSecret -}}
{{- range include "grove.withExtraEnv" (list . (include "grove.settingsEnv" .)) | fromYamlArray -}}
{{- if and (eq .name "GROVE_CLIENT_TLS_REQUIRE") (not (has (toString .value | lower) (list "" "0" "false" "no" "off"))) -}}
{{- $isNeeded = true -}}
{{- end -}}
{{- end -}}
{{- if and $isNeeded (ne .Values.tls.mode "disabled") -}}
{{ .Values.tls.cliSecret | default (printf "%s-cli-tls" (include "grove.name" .)) }}
{{- end -}}
{{- end -}}

{{/* The DNS names of a certificate, as YAML. Takes a list of the root context, the side (client or peer) and the namespace. */}}
{{- define "grove.dnsNames" -}}
{{- $ := index . 0 -}}
{{- $name := include "grove.name" $ -}}
{{- $namespace := index . 2 -}}
{{- if eq (index . 1) "client" }}
- {{ $name | quote }}
- localhost
- grove.internal
{{- range list $namespace (printf "%s.svc" $namespace) (printf "%s.svc.%s" $namespace $.Values.clusterDomain) }}
- "{{ $name }}.{{ . }}"
- "*.{{ $name }}-peers.{{ . }}"
{{- end }}
{{- range $.Values.tls.extraDnsNames }}
- {{ . | quote }}
{{- end }}
{{- end }}
{{- /* Listed individually, because clients reject a wildcard that is followed by only one label. */}}
{{- range until 9 }}
- {{ $name }}-{{ . }}.{{ $name }}-peers
{{- end }}
{{- end -}}

{{/* Not empty if the NetworkPolicy is enabled by default, and not by a value. */}}
{{- define "grove.hasDefaultNetworkPolicy" -}}
{{- if and (eq .Values.tls.mode "auto") (kindIs "invalid" .Values.networkPolicy.enabled) }}true{{ end -}}
{{- end -}}

{{/* Not empty if the Service is for clients outside the cluster, and networkPolicy.clients does not list their addresses. */}}
{{- define "grove.hasUnlistedClients" -}}
{{- if and (has (.Values.service).type (list "LoadBalancer" "NodePort")) (not (contains `"ipBlock":` (toJson .Values.networkPolicy.clients))) }}true{{ end -}}
{{- end -}}

{{/* The enabled ZooKeeper ports by name, as YAML. A port's setting is NAME-port. */}}
{{- define "grove.zookeeperPorts" -}}
{{- if .Values.zookeeper.enabled }}
zookeeper: 2181
{{- with .Values.zookeeper.tlsPort }}
zookeeper-tls: {{ . }}
{{- end }}
{{- with .Values.zookeeper.adminPort }}
zookeeper-admin: {{ . }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "grove.prometheusJob" -}}
{{ .Values.monitoring.job | default (printf "%s/%s" .Release.Namespace (include "grove.name" .)) }}
{{- end -}}
