# Nightly backup of the cluster to a separate volume. To enable it, uncomment its entry in kustomization.yaml.
#
# Backups require the superuser. Enable GROVE_SUPERUSER_DIGEST in stateful-set.yaml, and add the credential to its Secret:
# kubectl create secret generic grove-superuser --from-literal=digest=USER:HASH --from-literal=credential=digest:USER:PASSWORD
#
# To run a backup now: kubectl create job --from=cronjob/grove-backup grove-backup-now
apiVersion: batch/v1
kind: CronJob
metadata:
  name: grove-backup
  labels:
    app.kubernetes.io/name: grove-backup
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid
  # A missed run, for example because a node was down, can still start within this time.
  startingDeadlineSeconds: 7200
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels:
            app.kubernetes.io/name: grove-backup
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: save
              image: grove
              imagePullPolicy: IfNotPresent
              command: [tini, --, grove]
              # Keeps seven backups. The volume needs space for an eighth while it is being written.
              args: [snapshot, save, --dir, /backup, --keep, "7"]
              env:
                # List the pods individually, so that the backup can be taken from a follower.
                - name: GROVE_ENDPOINTS
                  value: grove-0.grove-peers:7410,grove-1.grove-peers:7410,grove-2.grove-peers:7410
                - name: GROVE_AUTH
                  valueFrom:
                    secretKeyRef:
                      name: grove-superuser
                      key: credential
                # Uncomment if the client port uses TLS. For a client certificate, also set GROVE_TLS_CERT and GROVE_TLS_KEY.
                # - name: GROVE_TLS_CA
                #   value: /etc/grove/client-tls/ca.crt
              resources:
                requests:
                  cpu: 100m
                  memory: 128Mi
                limits:
                  memory: 512Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: backup
                  mountPath: /backup
                # - name: client-tls
                #   mountPath: /etc/grove/client-tls
                #   readOnly: true
          volumes:
            - name: backup
              persistentVolumeClaim:
                claimName: grove-backup
            # Mount only the CA certificate, not the replicas' private key.
            # - name: client-tls
            #   secret:
            #     secretName: grove-client-tls
            #     items:
            #       - key: ca.crt
            #         path: ca.crt
---
# Keep backups in a different failure domain from the replicas' volumes: set a suitable storageClassName, or copy the files elsewhere.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: grove-backup
  labels:
    app.kubernetes.io/name: grove-backup
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
