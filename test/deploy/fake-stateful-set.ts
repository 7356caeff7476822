import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ReplicaStatus } from '../cluster/grove-cluster';
import { REPLICA_NODE_ARGS, REPLICA_PROGRAM } from '../cluster/replica-program';
import { repositoryRoot } from '../cluster/repository';
import { ServerProcess, type ExitStatus } from '../cluster/server-process';
import { FatalProbeError, until } from '../cluster/until';
import type { KubernetesApi } from './kubernetes-api';
import { insecure, manifest, podsOf, type Pod } from './manifests';

export const statefulSet = manifest('StatefulSet', 'grove');
export const graceMs = (statefulSet.spec?.template.spec?.terminationGracePeriodSeconds ?? 0) * 1_000;
const [container] = statefulSet.spec?.template.spec?.containers ?? [];
export const readinessPath = container?.readinessProbe?.httpGet?.path ?? '';
export const livenessPath = container?.livenessProbe?.httpGet?.path ?? '';

/** The maximum number of pods, which is one more than the maximum number of replicas in a Grove cluster. */
const PODS_MAX = 10;
const READY_WITHIN_MS = 30_000;

/**
 * Runs the StatefulSet's pods as local processes. Each pod listens on the usual ports at its own address in 127.0.0.0/8, and
 * `pod-network.cjs` emulates its network. The environment matches the manifests with the component `insecure`, except for `env`, the
 * superuser and the volume mount, which is a temporary directory.
 */
export class FakeStatefulSet {
  readonly running = new Map<number, ServerProcess>();
  /** Describes each container that has failed. */
  readonly crashes: string[] = [];
  private readonly pods = podsOf(statefulSet, PODS_MAX).map(insecure);
  /** How often each pod has been given a new IP address. */
  private readonly moves = new Map<number, number>();
  private readonly ending = new Set<ServerProcess>();

  /** `subnet` must be unique per test file. Pods use the addresses 127.0.SUBNET.N. */
  constructor(
    private readonly api: KubernetesApi,
    private readonly directory: string,
    private readonly subnet: number,
    private readonly env: Readonly<Record<string, string>> = {},
  ) {}

  pod(ordinal: number): Pod {
    const pod = this.pods[ordinal];
    if (pod === undefined) throw new Error(`no pod ${ordinal}`);
    return pod;
  }

  address(ordinal: number, moves = this.moves.get(ordinal) ?? 0): string {
    return `127.0.${this.subnet}.${moves * PODS_MAX + ordinal + 1}`;
  }

  /** Starts a pod with a new IP address. DNS keeps returning the pod's first address, like a cache that never expires. */
  startMoved(ordinal: number): void {
    this.moves.set(ordinal, (this.moves.get(ordinal) ?? 0) + 1);
    this.start(ordinal);
  }

  endpoint(ordinal: number): string {
    return `${this.address(ordinal)}:${this.pod(ordinal).env['GROVE_CLIENT_PORT'] ?? ''}`;
  }

  url(ordinal: number, path: string): string {
    return `http://${this.address(ordinal)}:${this.pod(ordinal).env['GROVE_HTTP_PORT'] ?? ''}${path}`;
  }

  volume(ordinal: number): string {
    return join(this.directory, this.pod(ordinal).hostname, this.pod(ordinal).env['GROVE_DATA_DIR'] ?? '');
  }

  private spawn(ordinal: number, args: readonly string[], account: Readonly<Record<string, string>>): ServerProcess {
    const pod = this.pod(ordinal);
    const dataDir = this.volume(ordinal);
    // Kubernetes creates the mount point. The replica creates the data directory inside it.
    mkdirSync(join(dataDir, '..'), { recursive: true });
    const names = Object.fromEntries(this.pods.map(({ dnsName }, each) => [dnsName, this.address(each, 0)]));
    const network = JSON.stringify({ hostname: pod.hostname, address: this.address(ordinal), names });
    return new ServerProcess({
      name: pod.hostname,
      file: process.execPath,
      args: [...REPLICA_NODE_ARGS, '--require', join(repositoryRoot, 'test', 'deploy', 'pod-network.cjs'), REPLICA_PROGRAM, ...args],
      env: { ...pod.env, ...account, ...this.env, GROVE_DATA_DIR: dataDir, POD_NETWORK: network },
      cwd: join(this.directory, pod.hostname),
      logFile: join(this.directory, `${pod.hostname}.log`),
    });
  }

  start(ordinal: number): void {
    this.api.podIps.set(this.pod(ordinal).hostname, this.address(ordinal));
    const replica = this.spawn(ordinal, [], this.api.environment);
    this.running.set(ordinal, replica);
    void replica.ended.then((end) => {
      const crash = end.code === 0 ? null : replica.unexpectedExit;
      if (crash !== null) this.crashes.push(crash);
      if (this.ending.has(replica)) return;
      // Restart the container, as the kubelet does.
      if (this.running.get(ordinal) === replica) this.start(ordinal);
    });
  }

  /** Runs `grove-replica recover` on a stopped pod's volume, like the recovery Job, which has no service account. */
  recover(ordinal: number): Promise<ExitStatus> {
    return this.spawn(ordinal, ['recover'], { GROVE_KUBERNETES_ACCOUNT_DIR: join(this.directory, 'no-account') }).ended;
  }

  /** Stops a pod with SIGTERM, and fails if it has not exited by the end of the grace period. Pass another signal to emulate node loss. */
  async end(ordinal: number, signal: NodeJS.Signals = 'SIGTERM'): Promise<ExitStatus | null> {
    const replica = this.running.get(ordinal);
    if (replica === undefined) return null;
    this.ending.add(replica);
    const end = await replica.stop(signal, graceMs);
    if (this.running.get(ordinal) === replica) {
      this.running.delete(ordinal);
      this.api.podIps.delete(this.pod(ordinal).hostname);
    }
    return end;
  }

  /** Emulates `kubectl scale` with parallel pod management. Resolves after removed pods have exited and the rest are ready. */
  async scale(replicas: number): Promise<void> {
    if (replicas !== this.api.replicas) this.api.scale(replicas);
    const ends = await Promise.all([...this.running.keys()].filter((ordinal) => ordinal >= replicas).map((ordinal) => this.end(ordinal)));
    for (const end of ends) if (end?.code !== 0) throw new Error(`a pod exited with ${JSON.stringify(end)}`);
    for (let ordinal = 0; ordinal < replicas; ordinal++) if (!this.running.has(ordinal)) this.start(ordinal);
    await Promise.all([...this.running.keys()].map((ordinal) => this.waitReady(ordinal)));
  }

  async isReady(ordinal: number): Promise<boolean> {
    return (await fetch(this.url(ordinal, readinessPath), { signal: AbortSignal.timeout(2_000) })).ok;
  }

  waitReady(ordinal: number): Promise<boolean> {
    return until(`${this.pod(ordinal).hostname} is ready`, READY_WITHIN_MS, async () => {
      this.checkCrashes();
      return this.isReady(ordinal);
    });
  }

  async status(ordinal: number): Promise<ReplicaStatus> {
    return (await (await fetch(this.url(ordinal, '/status'), { signal: AbortSignal.timeout(2_000) })).json()) as ReplicaStatus;
  }

  log(ordinal: number): string {
    const file = join(this.directory, `${this.pod(ordinal).hostname}.log`);
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }

  /** Kills all pods. Throws if a container has failed. */
  async stop(): Promise<void> {
    await Promise.all([...this.running.keys()].map((ordinal) => this.end(ordinal, 'SIGKILL')));
    this.checkCrashes();
  }

  private checkCrashes(): void {
    if (this.crashes.length > 0) throw new FatalProbeError(this.crashes.join('\n\n'));
  }
}
