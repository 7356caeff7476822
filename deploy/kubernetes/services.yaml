# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: v1
kind: Service
metadata:
  name: grove-peers
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: grove
    app.kubernetes.io/instance: grove
  ports:
    - name: grpc
      port: 7410
      targetPort: grpc
      appProtocol: https
    - name: grpc-peer
      port: 7420
      targetPort: grpc-peer
      appProtocol: tls
    - name: http
      port: 7430
      targetPort: http
      appProtocol: http
---
apiVersion: v1
kind: Service
metadata:
  name: grove
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  selector:
    app.kubernetes.io/name: grove
    app.kubernetes.io/instance: grove
  ports:
    - name: grpc
      port: 7410
      targetPort: grpc
      appProtocol: https
