# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: grove
spec:
  selector:
    matchExpressions: null
  template:
    metadata:
      labels:
        grove/tls: null
    spec:
      volumes:
        - name: client-tls
          secret:
            items: null
        - name: peer-tls
          secret:
            items: null
