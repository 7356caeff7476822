{{/*
Keeps the default, tls.mode=auto, from reaching an installation without TLS. Tools that only render cannot look that installation up, so
this mode differs from the others in two immutable fields. Where Helm can look the objects up, it keeps their fields.
*/}}

{{/* Makes Kubernetes refuse the StatefulSet. The expression excludes no pod. */}}
{{- define "grove.guardExpressions" -}}
{{- $existing := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "grove.name" .) -}}
{{- if ternary (dig "spec" "selector" "matchExpressions" false $existing) (eq .Values.tls.mode "auto") (not (empty $existing)) -}}
matchExpressions:
  - key: app.kubernetes.io/name
    operator: Exists
{{- end -}}
{{- end -}}

{{/* Names the remedy: the refusal of a RoleBinding quotes its Role's name, whereas that of a StatefulSet quotes nothing. */}}
{{- define "grove.roleName" -}}
{{- $name := include "grove.name" . -}}
{{- $default := ternary (printf "%s:to-upgrade-without-tls-set-tls.mode=disabled" $name) $name (eq .Values.tls.mode "auto") -}}
{{- lookup "rbac.authorization.k8s.io/v1" "RoleBinding" .Release.Namespace $name | dig "roleRef" "name" $default -}}
{{- end -}}

{{/* Refuses an upgrade that would lock out the clients of the running installation. Takes the root context. */}}
{{- define "grove.checkClients" -}}
{{- $name := include "grove.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- /* Growing a volume deletes the StatefulSet, but not its pods. */ -}}
{{- $running := lookup "apps/v1" "StatefulSet" $namespace $name | dig "spec" "template" (lookup "v1" "Pod" $namespace (printf "%s-0" $name)) -}}
{{- if and $running (eq .Values.tls.mode "auto") -}}
{{- if not (or (contains "GROVE_CLIENT_TLS_CERT" (toJson $running.spec.containers)) .Values.tls.allowPlaintext.clients) -}}
{{- fail "This installation has no TLS, which is now the default and would lock out its clients. Nothing was changed. To upgrade it as it is, set tls.mode=disabled. To enable TLS afterwards, see docs/operations/kubernetes.md#enable-tls-later." -}}
{{- end -}}
{{- if and (include "grove.hasDefaultNetworkPolicy" .) (not (lookup "networking.k8s.io/v1" "NetworkPolicy" $namespace $name)) -}}
{{- fail "This upgrade would add a NetworkPolicy, which locks out clients that networkPolicy.clients does not list. Set networkPolicy.enabled to true or false." -}}
{{- end -}}
{{- end -}}
{{- end -}}
