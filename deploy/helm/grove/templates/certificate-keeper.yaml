{{- if eq .Values.tls.mode "auto" -}}
{{- $name := printf "%s-certificates" (include "grove.name" .) -}}
{{- $authorities := printf "%s-authorities" (include "grove.name" .) -}}
{{- $hasAccount := ne (toString (.Values.serviceAccount).create) "false" -}}
{{- $account := ternary $name (include "grove.serviceAccount" .) $hasAccount -}}
{{- $authoritySecrets := list $authorities (printf "%s-copy" $authorities) -}}
{{- $secrets := $authoritySecrets -}}
{{- $plans := list -}}
{{- range $side := list "client" "peer" -}}
{{- with include (printf "grove.%sTlsSecret" $side) $ -}}
{{- $secrets = append $secrets . -}}
{{- /* The kubelet fills in the namespace, which the Kustomize manifests do not know. The addresses are for `kubectl port-forward`. */ -}}
{{- $names := concat (include "grove.dnsNames" (list $ $side "$(NAMESPACE)") | fromYamlArray) (ternary (list "127.0.0.1" "::1") list (eq $side "client")) -}}
{{- $plans = append $plans (dict "side" $side "secret" . "authoritySecrets" $authoritySecrets "names" $names "days" (divf ($.Values.tls.lifetimeMinutes | default 129600) 1440) | toJson) -}}
{{- end -}}
{{- end -}}
# Creates the Secrets with the CAs and the certificates, and renews them. The replicas cannot read the CAs' keys.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "grove.metadata" (list . "-certificates") | nindent 2 }}
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- set (include "grove.selector" . | fromYaml) "app.kubernetes.io/name" "grove-certificates" | toYaml | nindent 6 }}
  template:
    metadata:
      {{- include "grove.podMetadata" (list . "grove-certificates") | nindent 6 }}
    spec:
      serviceAccountName: {{ $account | quote }}
      automountServiceAccountToken: true
      {{- omit (include "grove.jobPodDefaults" . | fromYaml) "restartPolicy" "automountServiceAccountToken" | toYaml | nindent 6 }}
      containers:
        - name: keeper
          {{- include "grove.containerDefaults" . | nindent 10 }}
          command: [tini, --, grove, tls, keep-secrets]
          args:
            {{- toYaml $plans | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  # The default. Without it, a server-side apply would report a conflict.
                  apiVersion: v1
                  fieldPath: metadata.namespace
            - name: NODE_EXTRA_CA_CERTS
              value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
            {{- include "grove.secretMetadataEnv" . | nindent 12 }}
          resources:
            requests: { cpu: 10m, memory: 64Mi }
            limits: { memory: 256Mi }
{{- if not (include "grove.isConnected" .) }}
---
# Listed, so that a tool that prunes does not delete the CAs. If a tool erases them, the Deployment restores them from its copy.
apiVersion: v1
kind: Secret
metadata:
  {{- $annotations := set (include "grove.retained" . | fromYaml).annotations "argocd.argoproj.io/hook" "Skip" }}
  {{- include "grove.metadata" (list . "-authorities" (dict "annotations" $annotations)) | nindent 2 }}
{{- end }}
{{- if $hasAccount }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "grove.metadata" (list . "-certificates") | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
{{- if ne (toString (.Values.rbac).create) "false" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "grove.metadata" (list . "-certificates") | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson $secrets }}
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "grove.metadata" (list . "-certificates") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ $account | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- end }}
