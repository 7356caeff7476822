# Lets a replica read its own StatefulSet, to get the desired number of replicas. It has no other API access.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: grove
  labels:
    app.kubernetes.io/name: grove
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: grove
  labels:
    app.kubernetes.io/name: grove
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [grove]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: grove
  labels:
    app.kubernetes.io/name: grove
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: grove
subjects:
  # Defaults to the RoleBinding's namespace.
  - kind: ServiceAccount
    name: grove
