# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: grove
  labels:
    app.kubernetes.io/instance: grove
    app.kubernetes.io/name: grove
    app.kubernetes.io/part-of: grove
spec:
  replicas: 3
  serviceName: grove-peers
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 0
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: grove
    matchExpressions:
      - key: app.kubernetes.io/name
        operator: Exists
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: grove
        app.kubernetes.io/name: grove
        grove/tls: auto
      annotations:
        kubectl.kubernetes.io/default-container: replica
    spec:
      serviceAccountName: grove
      automountServiceAccountToken: true
      terminationGracePeriodSeconds: 630
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/instance: grove
                    app.kubernetes.io/name: grove
                topologyKey: topology.kubernetes.io/zone
              weight: 100
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: grove
                  app.kubernetes.io/name: grove
              topologyKey: kubernetes.io/hostname
      initContainers:
        - args:
            - |
              // Stores a random superuser password in a Secret, unless that has one. Pods run this concurrently, and only one write succeeds.
              import { createHash, randomBytes } from 'node:crypto';
              import { readFileSync } from 'node:fs';

              const { SECRET_NAME: name, EXISTING_DIGEST: digest, KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
              const [NOT_FOUND, CONFLICT] = [404, 409];

              /** @type {(file: string) => string} */
              const readAccount = (file) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${file}`, 'utf8').trim();

              /** @type {(patchType?: string, body?: object) => Promise<{ code?: number, metadata: { resourceVersion?: string }, data?: Record<string, string> }>} */
              async function request(patchType, body) {
                const url = `https://${host.includes(':') ? `[${host}]` : host}:${port}/api/v1/namespaces/${readAccount('namespace')}/secrets/${name}?fieldManager=grove`;
                const headers = { authorization: `Bearer ${readAccount('token')}`, ...(body && { 'content-type': `application/${patchType}` }) };
                const response = await fetch(url, {
                  method: body ? 'PATCH' : 'GET',
                  headers,
                  body: JSON.stringify(body),
                  signal: AbortSignal.timeout(10_000),
                });
                const result = await response.json();
                if (!response.ok && response.status !== (body ? CONFLICT : NOT_FOUND)) throw new Error(result.message);
                return result;
              }

              try {
                // A pod whose password exists must start without the Kubernetes API.
                while (!digest) {
                  const { code, metadata, data } = await request();
                  if (code === NOT_FOUND) {
                    await request('apply-patch+yaml', {
                      apiVersion: 'v1',
                      kind: 'Secret',
                      metadata: { ...JSON.parse(process.env.SECRET_METADATA), name },
                    });
                    continue;
                  }
                  if (data?.digest) break;
                  if (data?.credential) throw new Error('it has a credential but no digest');
                  const login = `admin:${randomBytes(16).toString('hex')}`;
                  const stringData = { credential: `digest:${login}`, digest: `admin:${createHash('sha1').update(login).digest('base64')}` };
                  await request('merge-patch+json', { metadata: { resourceVersion: metadata.resourceVersion }, stringData });
                }
              } catch (error) {
                console.error(
                  `Cannot store a password in the Secret ${name}: ${(error.cause ?? error).message}. Fix that, or set superuser.existingSecret.`,
                );
                process.exitCode = 1;
              }
          command:
            - tini
            - --
            - node
            - --input-type=module
            - --eval
          env:
            - name: SECRET_NAME
              value: grove-superuser
            - name: SECRET_METADATA
              value: '{"annotations":{"argocd.argoproj.io/compare-options":"IgnoreExtraneous","argocd.argoproj.io/sync-options":"Prune=false,Delete=false","helm.sh/resource-policy":"keep"},"labels":{"app.kubernetes.io/instance":"grove","app.kubernetes.io/name":"grove","app.kubernetes.io/part-of":"grove"}}'
            - name: NODE_EXTRA_CA_CERTS
              value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
            - name: EXISTING_DIGEST
              valueFrom:
                secretKeyRef:
                  key: digest
                  name: grove-superuser
                  optional: true
          image: grove:0.6.0
          imagePullPolicy: IfNotPresent
          name: generate-password
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
      containers:
        - name: replica
          image: grove:0.6.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          env:
            - name: GROVE_ALLOWED_HOSTS
              value: "*.grove-peers,grove.default.svc.cluster.local,*.grove-peers.default.svc.cluster.local,grove.default,*.grove-peers.default"
            - name: GROVE_CLIENT_PORT
              value: "7410"
            - name: GROVE_CLIENT_TLS_CA
              value: /etc/grove/client-tls/ca.crt
            - name: GROVE_CLIENT_TLS_CERT
              value: /etc/grove/client-tls/tls.crt
            - name: GROVE_CLIENT_TLS_KEY
              value: /etc/grove/client-tls/tls.key
            - name: GROVE_CLUSTER
              value: grove
            - name: GROVE_DATA_DIR
              value: /var/lib/grove/data
            - name: GROVE_HTTP_PORT
              value: "7430"
            - name: GROVE_KUBERNETES_SERVICE
              value: grove-peers
            - name: GROVE_LISTEN_HOST
              value: "::"
            - name: GROVE_LOG_LEVEL
              value: info
            - name: GROVE_PEER_PORT
              value: "7420"
            - name: GROVE_PEER_TLS_CA
              value: /etc/grove/peer-tls/ca.crt
            - name: GROVE_PEER_TLS_CERT
              value: /etc/grove/peer-tls/tls.crt
            - name: GROVE_PEER_TLS_KEY
              value: /etc/grove/peer-tls/tls.key
            - name: GROVE_SHUTDOWN_PAUSE_MS
              value: "5000"
            - name: GROVE_SHUTDOWN_QUORUM_WAIT_MS
              value: "600000"
            - name: GROVE_SHUTDOWN_TIMEOUT_MS
              value: "20000"
            - name: GROVE_SUPERUSER_DIGEST
              valueFrom:
                secretKeyRef:
                  key: digest
                  name: grove-superuser
            - name: GROVE_ENDPOINTS
              value: localhost:7410
            - name: GROVE_TLS_CA
              value: /etc/grove/client-tls/ca.crt
            - name: GROVE_TLS_SERVER_NAME
              value: grove
            - name: GROVE_AUTH
              valueFrom:
                secretKeyRef:
                  key: credential
                  name: grove-superuser
                  optional: true
          ports:
            - name: grpc
              containerPort: 7410
            - name: grpc-peer
              containerPort: 7420
            - name: http
              containerPort: 7430
          startupProbe:
            failureThreshold: 300
            httpGet:
              path: /livez
              port: http
            periodSeconds: 1
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            failureThreshold: 4
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 1
            timeoutSeconds: 2
          resizePolicy:
            - resourceName: memory
              restartPolicy: RestartContainer
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /var/lib/grove
            - name: tmp
              mountPath: /tmp
            - name: client-tls
              mountPath: /etc/grove/client-tls
              readOnly: true
            - name: peer-tls
              mountPath: /etc/grove/peer-tls
              readOnly: true
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        - name: client-tls
          secret:
            secretName: grove-client-tls
            defaultMode: 288
            items:
              - key: tls.crt
                path: tls.crt
              - key: tls.key
                path: tls.key
              - key: ca.crt
                path: ca.crt
        - name: peer-tls
          secret:
            secretName: grove-peer-tls
            defaultMode: 288
            items:
              - key: tls.crt
                path: tls.crt
              - key: tls.key
                path: tls.key
              - key: ca.crt
                path: ca.crt
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      status:
        phase: Pending
      metadata:
        name: data
      spec:
        volumeMode: Filesystem
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 20Gi
