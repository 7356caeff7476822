# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: grove-backup
spec:
  jobTemplate:
    spec:
      template:
        spec:
          containers:
            - name: save
              env:
                - name: GROVE_TLS_CA
                  value: /etc/grove/client-tls/ca.crt
                - name: GROVE_TLS_SERVER_NAME
                  value: grove
              volumeMounts:
                - mountPath: /etc/grove/client-tls
                  name: client-tls
                  readOnly: true
          volumes:
            - name: client-tls
              secret:
                secretName: grove-client-tls
                items:
                  - key: ca.crt
                    path: ca.crt
