# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: grove-client-tls
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  secretName: grove-client-tls
  secretTemplate:
    labels:
      app.kubernetes.io/instance: grove
      app.kubernetes.io/name: grove
  dnsNames:
    - grove
    - localhost
    - grove.internal
    - grove.default
    - "*.grove-peers.default"
    - grove.default.svc
    - "*.grove-peers.default.svc"
    - grove.default.svc.cluster.local
    - "*.grove-peers.default.svc.cluster.local"
    - grove-0.grove-peers
    - grove-1.grove-peers
    - grove-2.grove-peers
    - grove-3.grove-peers
    - grove-4.grove-peers
    - grove-5.grove-peers
    - grove-6.grove-peers
    - grove-7.grove-peers
    - grove-8.grove-peers
  commonName: grove
  ipAddresses:
    - 127.0.0.1
    - ::1
  usages:
    - digital signature
    - key encipherment
    - server auth
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
    size: 256
  issuerRef:
    kind: Issuer
    name: grove-clients
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: grove-peer-tls
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  secretName: grove-peer-tls
  secretTemplate:
    labels:
      app.kubernetes.io/instance: grove
      app.kubernetes.io/name: grove
  dnsNames:
    - grove-0.grove-peers
    - grove-1.grove-peers
    - grove-2.grove-peers
    - grove-3.grove-peers
    - grove-4.grove-peers
    - grove-5.grove-peers
    - grove-6.grove-peers
    - grove-7.grove-peers
    - grove-8.grove-peers
  usages:
    - digital signature
    - key encipherment
    - server auth
    - client auth
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
    size: 256
  issuerRef:
    kind: Issuer
    name: grove-peers
