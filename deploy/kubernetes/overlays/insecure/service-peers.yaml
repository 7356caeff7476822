# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: v1
kind: Service
metadata:
  name: grove-peers
spec:
  ports:
    - port: 7410
      appProtocol: kubernetes.io/h2c
    - port: 7420
      appProtocol: tcp
