apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: grove
  labels:
    app.kubernetes.io/name: grove
spec:
  replicas: 3
  serviceName: grove-peers
  # A new cluster bootstraps only after all replicas can reach each other, so an ordered startup would never finish.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # During a rolling update, a pod must be ready for this long before the next one is stopped.
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: grove
  template:
    metadata:
      labels:
        app.kubernetes.io/name: grove
    spec:
      serviceAccountName: grove
      automountServiceAccountToken: true
      enableServiceLinks: false
      # Must exceed GROVE_SHUTDOWN_TIMEOUT_MS. In a graceful shutdown, the replica drains its clients, transfers leadership,
      # leaves the cluster if it was scaled down, and closes its stores.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          # If two replicas shared a node, losing that node would lose the quorum.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: grove
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: grove
      containers:
        - name: replica
          image: grove
          imagePullPolicy: IfNotPresent
          env:
            # Derives the members from the pods: grove-0 is replica 1, grove-1 is replica 2, and so on.
            # Membership follows `kubectl scale`, using the permission granted in access.yaml.
            - name: GROVE_KUBERNETES_SERVICE
              value: grove-peers
            - name: GROVE_CLUSTER
              value: grove
            # Use a subdirectory, because the mount point may contain other entries such as lost+found.
            - name: GROVE_DATA_DIR
              value: /var/lib/grove/data
            # Listen on all IPv6 and IPv4 addresses.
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
            # Keep serving for this long after reporting "not ready", so that every node can remove the pod from the Service.
            - name: GROVE_SHUTDOWN_PAUSE_MS
              value: "5000"
            - name: GROVE_SHUTDOWN_TIMEOUT_MS
              value: "20000"
            # To serve ZooKeeper clients, uncomment this setting, the container port below and the port in both Services:
            # - name: GROVE_ZOOKEEPER
            #   value: "true"
            # TLS is disabled by default. See docs/operations/tls.md for the certificate requirements.
            # Client TLS. If the CA is set, client certificates authenticate as identities of the x509 scheme:
            # - name: GROVE_CLIENT_TLS_CERT
            #   value: /etc/grove/client-tls/tls.crt
            # - name: GROVE_CLIENT_TLS_KEY
            #   value: /etc/grove/client-tls/tls.key
            # - name: GROVE_CLIENT_TLS_CA
            #   value: /etc/grove/client-tls/ca.crt
            # Peer TLS, always mutual. Enable it on all replicas or on none:
            # - name: GROVE_PEER_TLS_CERT
            #   value: /etc/grove/peer-tls/tls.crt
            # - name: GROVE_PEER_TLS_KEY
            #   value: /etc/grove/peer-tls/tls.key
            # - name: GROVE_PEER_TLS_CA
            #   value: /etc/grove/peer-tls/ca.crt
            # Superuser as USER:HASH, where HASH is the base64-encoded SHA-1 of USER:PASSWORD.
            # - name: GROVE_SUPERUSER_DIGEST
            #   valueFrom:
            #     secretKeyRef:
            #       name: grove-superuser
            #       key: digest
          ports:
            - name: grpc
              containerPort: 7410
            - name: grpc-peer
              containerPort: 7420
            - name: http
              containerPort: 7430
            # - name: zookeeper
            #   containerPort: 2181
          # Allow up to five minutes for startup, because replaying a long log can be slow.
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 2
            failureThreshold: 150
          # Fails only if the event loop is stuck. It ignores quorum loss, which a restart would not fix.
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A replica is ready if it knows the leader and has caught up.
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            # No CPU limit: throttling pauses the event loop for tens of milliseconds, which looks like a failed leader.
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
            # Scratch space for the RocksDB binding check, in case the image has no cached result.
            - name: tmp
              mountPath: /tmp
            # - name: client-tls
            #   mountPath: /etc/grove/client-tls
            #   readOnly: true
            # - name: peer-tls
            #   mountPath: /etc/grove/peer-tls
            #   readOnly: true
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        # Secrets of type kubernetes.io/tls that contain ca.crt, tls.crt and tls.key, as created by cert-manager.
        # - name: client-tls
        #   secret:
        #     secretName: grove-client-tls
        #     defaultMode: 0440
        # - name: peer-tls
        #   secret:
        #     secretName: grove-peer-tls
        #     defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
