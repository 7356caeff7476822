# Enables the TLS settings that are commented out in the base StatefulSet.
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
            - name: GROVE_CLIENT_TLS_CERT
              value: /etc/grove/client-tls/tls.crt
            - name: GROVE_CLIENT_TLS_KEY
              value: /etc/grove/client-tls/tls.key
            - name: GROVE_CLIENT_TLS_CA
              value: /etc/grove/client-tls/ca.crt
            - name: GROVE_PEER_TLS_CERT
              value: /etc/grove/peer-tls/tls.crt
            - name: GROVE_PEER_TLS_KEY
              value: /etc/grove/peer-tls/tls.key
            - name: GROVE_PEER_TLS_CA
              value: /etc/grove/peer-tls/ca.crt
          volumeMounts:
            - name: client-tls
              mountPath: /etc/grove/client-tls
              readOnly: true
            - name: peer-tls
              mountPath: /etc/grove/peer-tls
              readOnly: true
      volumes:
        - name: client-tls
          secret:
            secretName: grove-client-tls
            defaultMode: 0440
        - name: peer-tls
          secret:
            secretName: grove-peer-tls
            defaultMode: 0440
