{{/*
Not empty if Helm can read the cluster, as in `install` and `upgrade`. Empty in `helm template`, and so in Argo CD. To preview an
installation without a cluster, pass `--api-versions grove/connected`.
*/}}
{{- define "grove.isConnected" -}}
{{- if or (.Capabilities.APIVersions.Has "grove/connected") (lookup "v1" "Service" .Release.Namespace "") }}true{{ end -}}
{{- end -}}

{{/* Refuses an upgrade that would replace the release's cluster with an empty one. Growing a volume deletes the StatefulSet, so this reads the Services. */}}
{{- define "grove.checkName" -}}
{{- $name := include "grove.name" . -}}
{{- $installed := list -}}
{{- range (lookup "v1" "Service" .Release.Namespace "").items -}}
{{- if and (eq (dig "labels" "app.kubernetes.io/name" "" .metadata) "grove") (eq (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name) -}}
{{- $installed = append $installed (get .metadata.labels "app.kubernetes.io/instance") | uniq -}}
{{- end -}}
{{- end -}}
{{- if and $installed (not (has $name $installed)) (not .Values.allowNewCluster) -}}
{{- fail (printf "This upgrade would start an empty cluster named %s, because volumes cannot be renamed. To keep the data, set fullnameOverride=%s. If you want an empty cluster, set allowNewCluster=true." $name (join " or " $installed)) -}}
{{- end -}}
{{- end -}}

{{/* Refuses an upgrade that would interrupt the running cluster. Helm can look the cluster up only in `install` and `upgrade`. */}}
{{- define "grove.checkUpgrade" -}}
{{- $name := include "grove.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- with lookup "apps/v1" "StatefulSet" $namespace $name -}}
{{- $isManifestSelector := not (hasKey .spec.selector.matchLabels "app.kubernetes.io/instance") -}}
{{- if ne $isManifestSelector $.Values.manifestSelector -}}
{{- fail (printf "The selector of the existing StatefulSet %s is immutable. Set manifestSelector=%t." $name $isManifestSelector) -}}
{{- end -}}
{{- $staysUp := and (gt (int .spec.replicas) 1) (gt (int $.Values.replicaCount) 0) -}}
{{- $desired := include "grove.peerProtocol" (include "grove.withExtraEnv" (list $ (include "grove.settingsEnv" $)) | fromYamlArray) -}}
{{- $running := list (include "grove.peerProtocol" .spec.template.spec.containers) -}}
{{- range $ordinal := until (int .spec.replicas) -}}
{{- with lookup "v1" "Pod" $namespace (printf "%s-%d" $name $ordinal) -}}
{{- $running = append $running (include "grove.peerProtocol" .spec.containers) -}}
{{- end -}}
{{- end -}}
{{- if and $staysUp (ne $desired "both") (without $running $desired "both") -}}
{{- fail (printf "This upgrade would %s TLS between running replicas, which could then not communicate. Upgrade with peer TLS and tls.allowPlaintext.peers=true first, and wait until that rollout has finished." (ternary "enable" "disable" (eq $desired "tls"))) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Takes a value that contains a replica's environment variables. Returns what the replica accepts from peers: plaintext, tls or both. */}}
{{- define "grove.peerProtocol" -}}
{{- $json := toJson . -}}
{{- if not (contains "GROVE_PEER_TLS_CERT" $json) -}}
plaintext
{{- else if regexMatch `"GROVE_PEER_ALLOW_PLAINTEXT","value":"(?i:true|yes|on|1)"` $json -}}
both
{{- else -}}
tls
{{- end -}}
{{- end -}}
