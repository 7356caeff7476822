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
            - name: GROVE_CLIENT_TLS_CA
              value: /etc/grove/client-tls/ca.crt
            - name: GROVE_CLIENT_TLS_CERT
              value: /etc/grove/client-tls/tls.crt
            - name: GROVE_CLIENT_TLS_KEY
              value: /etc/grove/client-tls/tls.key
            - name: GROVE_PEER_TLS_CA
              value: /etc/grove/peer-tls/ca.crt
            - name: GROVE_PEER_TLS_CERT
              value: /etc/grove/peer-tls/tls.crt
            - name: GROVE_PEER_TLS_KEY
              value: /etc/grove/peer-tls/tls.key
            - name: GROVE_TLS_CA
              value: /etc/grove/client-tls/ca.crt
            - name: GROVE_TLS_SERVER_NAME
              value: grove
          volumeMounts:
            - mountPath: /etc/grove/client-tls
              name: client-tls
              readOnly: true
            - mountPath: /etc/grove/peer-tls
              name: peer-tls
              readOnly: true
      volumes:
        - name: client-tls
          secret:
            secretName: grove-client-tls
            defaultMode: 288
        - name: peer-tls
          secret:
            secretName: grove-peer-tls
            defaultMode: 288
