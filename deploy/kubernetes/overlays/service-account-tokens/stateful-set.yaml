# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: grove
spec:
  template:
    spec:
      containers:
        - name: replica
          env:
            - name: GROVE_TOKEN_AUDIENCE
              value: grove
            - name: GROVE_TOKEN_KUBERNETES
              value: "true"
