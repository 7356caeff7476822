import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apiServerAddress, type StatefulSet } from '@grove/replica/internal/configuration/stateful-set';
import { TestAuthority } from '@grove/replica/testing/certificates.testkit';

/**
 * How the fake API server responds: normally, never, by resetting the connection, with 403, with 500, with a non-JSON body, with another
 * kind of object, or with a StatefulSet that has no replica count.
 */
export type ApiBehavior = 'answers' | 'hangs' | 'breaks' | 'forbids' | 'fails' | 'garbage' | 'another kind' | 'no replicas';

export interface KubernetesApiOptions {
  readonly replicas: number;
  readonly statefulSet?: string;
  readonly namespace?: string;
  /** The listen address. Defaults to loopback. */
  readonly host?: string;
  readonly port?: number;
  /** The names in the server's certificate. Defaults to the listen address and `kubernetes.default.svc`. */
  readonly names?: readonly string[];
}

/**
 * A fake Kubernetes API server with TLS, a bearer token, one readable StatefulSet with its pods, and its bootstrap record. Other requests
 * are rejected as they would be for a service account without permissions.
 */
export class KubernetesApi {
  behavior: ApiBehavior = 'answers';
  /** Number of requests received for the StatefulSet, including failed ones. */
  requests = 0;
  /** Number of requests received for pods, including failed ones. */
  podRequests = 0;
  /** The IP address of each existing pod, by name, or null if the pod has none yet. */
  readonly podIps = new Map<string, string | null>();
  /** False emulates a Role that covers only the StatefulSet. */
  mayReadPods = true;
  podDelayMs = 0;
  /** The data of the ConfigMap that records the bootstrap, or null if it does not exist. */
  record: Readonly<Record<string, string>> | null = null;
  /** False emulates a Role that can only get and patch the record. */
  mayCreateRecord = true;
  namespacePhase: 'Active' | 'Terminating' = 'Active';
  /** The service account directory mounted into a pod: `token`, `ca.crt` and `namespace`. */
  readonly accountDir = mkdtempSync(join(tmpdir(), 'grove-account-'));
  private readonly sockets = new Set<Duplex>();
  private generation = 1;
  private deleted = false;
  private uid = 1;
  private readonly token = 'token-of-the-service-account';
  private desiredReplicas: number;

  private constructor(
    private readonly server: Server,
    private readonly host: string,
    private readonly statefulSet: string,
    readonly namespace: string,
    replicas: number,
  ) {
    this.desiredReplicas = replicas;
  }

  static async start(options: KubernetesApiOptions): Promise<KubernetesApi> {
    const { replicas, statefulSet = 'grove', namespace = 'default', host = '127.0.0.1', port = 0 } = options;
    const authority = new TestAuthority('CN=kubernetes');
    const { cert, key } = authority.issue('CN=kube-apiserver', authority.cert, {}, options.names ?? [host, 'kubernetes.default.svc']);
    const server = createServer({ cert, key });
    const api = new KubernetesApi(server, host, statefulSet, namespace, replicas);
    writeFileSync(join(api.accountDir, 'token'), api.token);
    writeFileSync(join(api.accountDir, 'ca.crt'), authority.cert);
    writeFileSync(join(api.accountDir, 'namespace'), namespace);
    server.on('connection', (socket) => api.accept(socket));
    server.on('request', (request, response) => api.respond(request, response));
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(port, host, resolve);
    });
    return api;
  }

  /** The environment variables that the kubelet sets, plus the service account's mount path. */
  get environment(): Readonly<Record<string, string>> {
    return {
      KUBERNETES_SERVICE_HOST: this.host,
      KUBERNETES_SERVICE_PORT: String((this.server.address() as AddressInfo).port),
      GROVE_KUBERNETES_ACCOUNT_DIR: this.accountDir,
    };
  }

  /** Returns the settings of a pod that uses this server and the default ports. */
  statefulSetOf(ordinal: number): StatefulSet {
    const { statefulSet: name, accountDir } = this;
    const api = apiServerAddress(this.environment);
    return {
      name,
      ordinal,
      service: `${name}-peers`,
      forms: ordinal === 0,
      peerPort: 7420,
      clientPort: 7410,
      api,
      accountDir,
      intervalMs: 5,
    };
  }

  get replicas(): number {
    return this.desiredReplicas;
  }

  /** Emulates `kubectl scale --replicas=N`. Recreates the StatefulSet if it was deleted. */
  scale(replicas: number): void {
    this.generation = this.deleted ? 1 : this.generation + 1;
    this.uid += this.deleted ? 1 : 0;
    this.deleted = false;
    this.desiredReplicas = replicas;
  }

  /** Emulates `kubectl delete statefulset`. */
  delete(): void {
    this.deleted = true;
  }

  async stop(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    for (const socket of this.sockets) socket.destroy();
    await closed;
    rmSync(this.accountDir, { recursive: true, force: true });
  }

  private accept(socket: Duplex): void {
    if (this.behavior === 'breaks') {
      socket.destroy();
      return;
    }
    this.sockets.add(socket);
    socket.on('close', () => this.sockets.delete(socket));
    socket.on('error', () => undefined);
  }

  private respond(request: IncomingMessage, response: ServerResponse): void {
    const path = `/apis/apps/v1/namespaces/${this.namespace}/statefulsets/${this.statefulSet}`;
    if (request.headers.authorization !== `Bearer ${this.token}`) return status(response, 401, 'Unauthorized', 'Unauthorized');
    if (request.url === `/api/v1/namespaces/${this.namespace}` && this.behavior === 'answers')
      return json(response, 200, { kind: 'Namespace', apiVersion: 'v1', status: { phase: this.namespacePhase } });
    if (
      request.url?.split('?')[0] === `/api/v1/namespaces/${this.namespace}/configmaps/${this.statefulSet}-bootstrap` &&
      this.behavior === 'answers'
    )
      return void this.respondWithRecord(request, response);
    const [, pod] = new RegExp(`^/api/v1/namespaces/${this.namespace}/pods/(${this.statefulSet}-[0-8])$`).exec(request.url ?? '') ?? [];
    if (request.method !== 'GET' || (request.url !== path && pod === undefined)) return this.forbid(response);
    if (pod === undefined) this.requests += 1;
    else this.podRequests += 1;
    switch (this.behavior) {
      case 'hangs':
        return;
      case 'breaks':
        request.socket.destroy();
        return;
      case 'forbids':
        return this.forbid(response);
      case 'fails':
        return status(response, 500, 'InternalError', 'etcdserver: request timed out');
      case 'garbage':
        response.writeHead(200, { 'content-type': 'text/html' }).end('<html>Sign in to this network</html>');
        return;
      case 'another kind':
        return json(response, 200, { kind: 'Deployment', apiVersion: 'apps/v1', metadata: this.metadata(), spec: { replicas: 1 } });
      case 'no replicas':
        return json(response, 200, { kind: 'StatefulSet', apiVersion: 'apps/v1', metadata: this.metadata(), spec: {} });
      case 'answers':
        if (pod !== undefined) {
          setTimeout(() => this.respondWithPod(pod, response), this.podDelayMs);
          return;
        }
        if (this.deleted) return status(response, 404, 'NotFound', `statefulsets.apps "${this.statefulSet}" not found`);
        return json(response, 200, {
          kind: 'StatefulSet',
          apiVersion: 'apps/v1',
          metadata: this.metadata(),
          spec: { replicas: this.desiredReplicas, serviceName: `${this.statefulSet}-peers` },
        });
    }
  }

  private async respondWithRecord(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request).catch(() => '');
    const isApply = request.headers['content-type'] === 'application/apply-patch+yaml';
    if (isApply && !this.mayCreateRecord) return this.forbid(response);
    const code = isApply && this.record === null ? 201 : 200;
    if (isApply) this.record ??= {};
    if (this.record === null) return status(response, 404, 'NotFound', 'configmaps not found');
    if (request.method === 'PATCH' && !isApply && body !== '') {
      const { metadata, data } = JSON.parse(body) as { metadata: { resourceVersion?: string }; data: Record<string, string> };
      const version = JSON.stringify(this.record);
      if ((metadata.resourceVersion ?? version) !== version) return status(response, 409, 'Conflict', 'the object has been modified');
      this.record = { ...this.record, ...data };
    }
    json(response, code, { kind: 'ConfigMap', metadata: { resourceVersion: JSON.stringify(this.record) }, data: this.record });
  }

  private respondWithPod(name: string, response: ServerResponse): void {
    const podIP = this.podIps.get(name);
    if (!this.mayReadPods) return this.forbid(response);
    if (podIP === undefined) return status(response, 404, 'NotFound', `pods "${name}" not found`);
    json(response, 200, {
      kind: 'Pod',
      apiVersion: 'v1',
      metadata: { name, namespace: this.namespace },
      status: podIP === null ? { phase: 'Pending' } : { phase: 'Running', podIP, podIPs: [{ ip: podIP }] },
    });
  }

  private metadata(): object {
    return { name: this.statefulSet, namespace: this.namespace, uid: `uid-${this.uid}`, generation: this.generation };
  }

  private forbid(response: ServerResponse): void {
    const user = `system:serviceaccount:${this.namespace}:${this.statefulSet}`;
    status(response, 403, 'Forbidden', `statefulsets.apps is forbidden: User "${user}" cannot get resource "statefulsets"`);
  }
}

function json(response: ServerResponse, code: number, body: object): void {
  response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

function status(response: ServerResponse, code: number, reason: string, message: string): void {
  json(response, code, { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code });
}
