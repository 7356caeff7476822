# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: grove-backup
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 20Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: grove-backup
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  schedule: 17 3 * * *
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 7200
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/instance: grove
        app.kubernetes.io/name: grove
        app.kubernetes.io/part-of: grove
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels:
            app.kubernetes.io/instance: grove
            app.kubernetes.io/name: grove-backup
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 1000
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: save
              image: grove:0.6.0
              imagePullPolicy: IfNotPresent
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                    - ALL
                readOnlyRootFilesystem: true
              command:
                - tini
                - --
                - grove
              args:
                - backup
                - save
                - --dir
                - /backup
                - --keep
                - "7"
              env:
                - name: GROVE_ENDPOINTS
                  value: grove-0.grove-peers:7410,grove-1.grove-peers:7410,grove-2.grove-peers:7410
                - name: GROVE_TLS_CA
                  value: /etc/grove/client-tls/ca.crt
                - name: GROVE_TLS_SERVER_NAME
                  value: grove
                - name: GROVE_AUTH
                  valueFrom:
                    secretKeyRef:
                      name: grove-superuser
                      key: credential
                      optional: true
              resources:
                limits:
                  memory: 512Mi
                requests:
                  cpu: 100m
                  memory: 128Mi
              volumeMounts:
                - name: backup
                  mountPath: /backup
                - name: client-tls
                  mountPath: /etc/grove/client-tls
                  readOnly: true
          volumes:
            - name: backup
              persistentVolumeClaim:
                claimName: grove-backup
            - name: client-tls
              secret:
                secretName: grove-client-tls
                items:
                  - key: ca.crt
                    path: ca.crt
