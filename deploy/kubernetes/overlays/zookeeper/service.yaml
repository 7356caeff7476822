# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: v1
kind: Service
metadata:
  name: grove
spec:
  ports:
    - port: 2181
      name: zookeeper
      targetPort: zookeeper
      appProtocol: tls
