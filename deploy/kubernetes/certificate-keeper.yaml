# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: grove-certificates
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata:
  name: grove-authorities
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: grove-certificates
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
rules:
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - grove-authorities
      - grove-authorities-copy
      - grove-client-tls
      - grove-peer-tls
    verbs:
      - get
      - create
      - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: grove-certificates
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: grove-certificates
subjects:
  - kind: ServiceAccount
    name: grove-certificates
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: grove-certificates
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/instance: grove
      app.kubernetes.io/name: grove-certificates
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: grove
        app.kubernetes.io/name: grove-certificates
    spec:
      serviceAccountName: grove-certificates
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: keeper
          image: grove:0.6.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          command:
            - tini
            - --
            - grove
            - tls
            - keep-secrets
          args:
            - '{"authoritySecrets":["grove-authorities","grove-authorities-copy"],"days":90,"names":["grove","localhost","grove.internal","grove.$(NAMESPACE)","*.grove-peers.$(NAMESPACE)","grove.$(NAMESPACE).svc","*.grove-peers.$(NAMESPACE).svc","grove.$(NAMESPACE).svc.cluster.local","*.grove-peers.$(NAMESPACE).svc.cluster.local","grove-0.grove-peers","grove-1.grove-peers","grove-2.grove-peers","grove-3.grove-peers","grove-4.grove-peers","grove-5.grove-peers","grove-6.grove-peers","grove-7.grove-peers","grove-8.grove-peers","127.0.0.1","::1"],"secret":"grove-client-tls","side":"client"}'
            - '{"authoritySecrets":["grove-authorities","grove-authorities-copy"],"days":90,"names":["grove-0.grove-peers","grove-1.grove-peers","grove-2.grove-peers","grove-3.grove-peers","grove-4.grove-peers","grove-5.grove-peers","grove-6.grove-peers","grove-7.grove-peers","grove-8.grove-peers"],"secret":"grove-peer-tls","side":"peer"}'
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            - name: NODE_EXTRA_CA_CERTS
              value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
            - name: SECRET_METADATA
              value: '{"annotations":{"argocd.argoproj.io/compare-options":"IgnoreExtraneous","argocd.argoproj.io/sync-options":"Prune=false,Delete=false","helm.sh/resource-policy":"keep"},"labels":{"app.kubernetes.io/instance":"grove","app.kubernetes.io/name":"grove","app.kubernetes.io/part-of":"grove"}}'
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
            limits:
              memory: 256Mi
