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
                  $patch: delete
                - name: GROVE_TLS_SERVER_NAME
                  $patch: delete
              volumeMounts:
                - mountPath: /etc/grove/client-tls
                  $patch: delete
          volumes:
            - name: client-tls
              $patch: delete
