{{- $name := include "grove.name" . -}}
{{- if ne (toString (.Values.serviceAccount).create) "false" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "grove.metadata" (list . "" .Values.serviceAccount) | nindent 2 }}
automountServiceAccountToken: {{ any (.Values.serviceAccount).automount (.Values.serviceAccount).automountServiceAccountToken }}
{{- end }}
{{- if ne (toString (.Values.rbac).create) "false" }}
---
# Lets a replica read the replica count of its own StatefulSet, the IP addresses of its pods and the state of its namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "grove.metadata" (list . "" (dict "name" (include "grove.roleName" .))) | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ $name | quote }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    resourceNames:
      {{- range until 9 }}
      - {{ $name }}-{{ . }}
      {{- end }}
    verbs: [get]
  # In a Role, this covers only the pod's own namespace. A terminating pod does not wait for its peers if the namespace is being deleted.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $name }}-bootstrap]
    verbs: [get, create, patch]
  {{- if include "grove.passwordGenerator" . }}
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ include "grove.superuserSecret" . | quote }}]
    verbs: [get, create, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "grove.metadata" (list . "") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "grove.roleName" . | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ include "grove.serviceAccount" . | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
