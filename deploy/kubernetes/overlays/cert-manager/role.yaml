# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: grove
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
rules:
  - apiGroups:
      - apps
    resources:
      - statefulsets
    resourceNames:
      - grove
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - pods
    resourceNames:
      - grove-0
      - grove-1
      - grove-2
      - grove-3
      - grove-4
      - grove-5
      - grove-6
      - grove-7
      - grove-8
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - namespaces
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - grove-bootstrap
    verbs:
      - get
      - create
      - patch
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - grove-superuser
    verbs:
      - get
      - create
      - patch
