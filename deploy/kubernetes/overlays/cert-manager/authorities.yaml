# Two private CAs for this cluster. Any holder of a certificate from the peer CA can act as a replica, so issue those only to replicas.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: grove-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: grove-client-authority
spec:
  isCA: true
  commonName: grove clients
  secretName: grove-client-authority
  # Ten years. Before this CA expires, configure clients to trust its successor as well.
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: grove-self-signed
    kind: Issuer
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: grove-peer-authority
spec:
  isCA: true
  commonName: grove replicas
  secretName: grove-peer-authority
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: grove-self-signed
    kind: Issuer
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: grove-clients
spec:
  ca:
    secretName: grove-client-authority
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: grove-peers
spec:
  ca:
    secretName: grove-peer-authority
