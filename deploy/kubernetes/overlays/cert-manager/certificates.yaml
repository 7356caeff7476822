# Clients must trust `ca.crt` in the Secret grove-client-tls. A client certificate from the Issuer grove-clients provides an x509 identity.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: grove-client-tls
spec:
  secretName: grove-client-tls
  # Names that clients connect to. Add grove.NAMESPACE for clients in other namespaces.
  # Pods are listed individually because `*.grove-peers` has too few labels to be a valid wildcard.
  dnsNames:
    - grove
    - grove-0.grove-peers
    - grove-1.grove-peers
    - grove-2.grove-peers
    - grove-3.grove-peers
    - grove-4.grove-peers
    - grove-5.grove-peers
    - grove-6.grove-peers
    - grove-7.grove-peers
    - grove-8.grove-peers
  usages: [digital signature, key encipherment, server auth]
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  issuerRef:
    name: grove-clients
    kind: Issuer
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: grove-peer-tls
spec:
  secretName: grove-peer-tls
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
  # Each replica is both a TLS client and a TLS server to its peers.
  usages: [digital signature, key encipherment, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  issuerRef:
    name: grove-peers
    kind: Issuer
