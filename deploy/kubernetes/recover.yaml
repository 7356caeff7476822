# Recovers from the permanent loss of a majority by creating a new cluster from the volume of grove-0. Stop all replicas, then run the Job:
# kubectl scale statefulset grove --replicas=0
# kubectl create --filename deploy/kubernetes/recover.yaml
# kubectl logs --follow job/grove-recover
#
# The other replicas then join with empty volumes:
# kubectl delete persistentvolumeclaim data-grove-1 data-grove-2
# kubectl scale statefulset grove --replicas=3
#
# To recover from a backup instead of the volume's data, uncomment `--from` below. The original data directory is kept next to the new one.
apiVersion: batch/v1
kind: Job
metadata:
  name: grove-recover
  labels:
    app.kubernetes.io/name: grove-recover
spec:
  # Never retry automatically: an operator must read the output.
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: grove-recover
    spec:
      # The replica number is derived from the host name, as in the StatefulSet.
      hostname: grove-0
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
        - name: recover
          # Use the same image as in kustomization.yaml.
          image: grove:0.2.0
          imagePullPolicy: IfNotPresent
          args:
            - recover
            # - --from
            # - /backup/NAME.backup
          # These must match the settings of the StatefulSet's container.
          env:
            - name: GROVE_KUBERNETES_SERVICE
              value: grove-peers
            - name: GROVE_CLUSTER
              value: grove
            - name: GROVE_DATA_DIR
              value: /var/lib/grove/data
            - name: GROVE_LISTEN_HOST
              value: "::"
            - name: GROVE_CLIENT_PORT
              value: "7410"
            - name: GROVE_PEER_PORT
              value: "7420"
            - name: GROVE_HTTP_PORT
              value: "7430"
            - name: GROVE_LOG_LEVEL
              value: info
            - name: GROVE_SHUTDOWN_PAUSE_MS
              value: "5000"
            - name: GROVE_SHUTDOWN_TIMEOUT_MS
              value: "20000"
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/grove
            - name: tmp
              mountPath: /tmp
            # - name: backup
            #   mountPath: /backup
            #   readOnly: true
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-grove-0
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        # - name: backup
        #   persistentVolumeClaim:
        #     claimName: grove-backup
        #     readOnly: true
