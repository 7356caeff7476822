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
      containers:
        - name: replica
          env:
            - name: GROVE_INSECURE
              value: "true"
            - name: GROVE_CLIENT_TLS_CA
              $patch: delete
            - name: GROVE_CLIENT_TLS_CERT
              $patch: delete
            - name: GROVE_CLIENT_TLS_KEY
              $patch: delete
            - name: GROVE_PEER_TLS_CA
              $patch: delete
            - name: GROVE_PEER_TLS_CERT
              $patch: delete
            - name: GROVE_PEER_TLS_KEY
              $patch: delete
            - name: GROVE_TLS_CA
              $patch: delete
            - name: GROVE_TLS_SERVER_NAME
              $patch: delete
          volumeMounts:
            - mountPath: /etc/grove/client-tls
              $patch: delete
            - mountPath: /etc/grove/peer-tls
              $patch: delete
      volumes:
        - name: client-tls
          $patch: delete
        - name: peer-tls
          $patch: delete
