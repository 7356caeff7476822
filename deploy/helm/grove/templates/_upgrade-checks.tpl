{{/* Refuses an upgrade that would interrupt the running cluster. Helm can look the cluster up only in `install` and `upgrade`. */}}
{{- define "grove.checkUpgrade" -}}
{{- $name := include "grove.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- with lookup "apps/v1" "StatefulSet" $namespace $name -}}
{{- $isManifestSelector := not (hasKey .spec.selector.matchLabels "app.kubernetes.io/instance") -}}
{{- if ne $isManifestSelector $.Values.manifestSelector -}}
{{- fail (printf "The selector of the existing StatefulSet %s is immutable. Set manifestSelector=%t." $name $isManifestSelector) -}}
{{- end -}}
{{- $hasPeerTls := contains "GROVE_PEER_TLS_CERT" (toJson .spec.template.spec.containers) -}}
{{- $wantsPeerTls := or (not (empty (include "grove.peerTlsSecret" $))) (hasKey $.Values.settings "peer-tls-cert") (contains "GROVE_PEER_TLS_CERT" (toJson $.Values.extraEnv)) -}}
{{- if and (ne $hasPeerTls $wantsPeerTls) (gt (int .spec.replicas) 1) (gt (int $.Values.replicaCount) 0) -}}
{{- fail (printf "This upgrade would %s TLS between running replicas, which could then not communicate. Upgrade with replicaCount=0 first, wait until the pods are gone, then restore replicaCount." (ternary "enable" "disable" $wantsPeerTls)) -}}
{{- end -}}
{{- range $ordinal := until (int .spec.replicas) -}}
{{- with lookup "v1" "Pod" $namespace (printf "%s-%d" $name $ordinal) -}}
{{- if ne (get .metadata.labels "app.kubernetes.io/instance") $name -}}
{{- fail (printf "The Services would no longer select the pod %s. Label each running pod first: kubectl --namespace %s label --overwrite pod %s app.kubernetes.io/instance=%s" .metadata.name $namespace .metadata.name $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
