import { mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ReplicaStatus } from '../../cluster/grove-cluster';
import { pause, until } from '../../cluster/until';
import { KubernetesApi } from '../kubernetes-api';
import { manifest, podsOf } from '../manifests';
import { Bridge, type Family } from './bridge';
import { ClusterDns } from './cluster-dns';
import { ClusterIp } from './cluster-ip';
import { Pod } from './pod';
import type { SandboxOptions } from './sandbox';

const statefulSet = manifest('StatefulSet', 'grove');
const { spec } = statefulSet;
const template = spec?.template.spec;
const [container] = template?.containers ?? [];
const name = statefulSet.metadata?.name ?? '';
const headless = manifest('Service', spec?.serviceName ?? '');
const service = manifest('Service', name);
const [servicePort] = service.spec?.ports ?? [];
const budget = manifest('PodDisruptionBudget', name);

const ACCOUNT_DIR = '/var/run/secrets/kubernetes.io/serviceaccount';
const DOMAIN = 'svc.cluster.local';
const RECONCILE_MS = 100;
/** Retry interval of `kubectl drain` while the disruption budget blocks an eviction. */
const EVICT_AGAIN_MS = 5_000;
const SETTLED_WITHIN_MS = 120_000;
const STATUS_MS = 2_000;

export interface ClusterOptions {
  readonly family: Family;
  readonly namespace: string;
  readonly directory: string;
  /** DNS cache lifetime. Many clusters configure CoreDNS to cache for 30 s. */
  readonly namesKeptMs: number;
}

/** Emulates the parts of Kubernetes that affect a StatefulSet: its controller, kubelets, DNS, the API server and kubectl commands. */
export class FakeKubernetes {
  private readonly pods = new Map<number, Pod>();
  private readonly cordoned = new Set<string>();
  private readonly before: Pod[] = [];
  private revision = 1;
  private readonly timer: NodeJS.Timeout;

  private constructor(
    private readonly options: ClusterOptions,
    readonly bridge: Bridge,
    private readonly api: KubernetesApi,
  ) {
    this.timer = setInterval(() => this.reconcile(), RECONCILE_MS);
  }

  /** Emulates `kubectl apply -k`. */
  static async start(options: ClusterOptions): Promise<FakeKubernetes> {
    const { family, namespace } = options;
    const bridge = await Bridge.make(family);
    const api = await KubernetesApi.start({ replicas: spec?.replicas ?? 1, statefulSet: name, namespace, host: bridge.address });
    const kubernetes = new FakeKubernetes(options, bridge, api);
    await ClusterDns.start(bridge.address, options.namesKeptMs, (queriedName) => kubernetes.addressesOf(queriedName));
    await ClusterIp.start(bridge.serviceAddress, servicePort?.port ?? 0, () => kubernetes.readyAddresses());
    return kubernetes;
  }

  /** Emulates `kubectl scale`. */
  scale(replicas: number): void {
    this.api.scale(replicas);
  }

  /** Emulates `kubectl rollout restart`, which changes an annotation in the pod template. */
  restart(): void {
    this.api.scale(this.api.replicas);
    this.revision += 1;
  }

  /** Emulates `kubectl drain`: cordons the node and evicts its pod once the disruption budget allows it. */
  async drain(node: string): Promise<void> {
    this.cordoned.add(node);
    for (const pod of [...this.pods.values()].filter(({ options }) => options.node === node)) {
      await until(`${pod.name} may be evicted`, SETTLED_WITHIN_MS, async () => {
        if (this.mayEvict(pod)) {
          void pod.delete();
          return true;
        }
        await pause(EVICT_AGAIN_MS);
        return false;
      });
      await pod.gone;
    }
  }

  /** Emulates the permanent loss of a node and its volume, followed by `kubectl delete pvc` and `kubectl delete pod --force`. */
  async loseNode(node: string): Promise<void> {
    this.cordoned.add(node);
    for (const pod of [...this.pods.values()].filter(({ options }) => options.node === node)) {
      await pod.lose();
      rmSync(this.volumesOf(pod.name), { recursive: true });
    }
  }

  /**
   * Waits until the desired number of pods are ready and use the latest template, and until the Grove cluster has exactly those pods as its
   * members, all of them voters.
   */
  async settled(): Promise<void> {
    const { replicas } = this.api;
    await until(`${replicas} pods are ready and are voters`, SETTLED_WITHIN_MS, async () => {
      const pods = [...this.pods.values()];
      const state = pods.map((pod) => `${pod.name}${pod.isEnding ? ' ends' : pod.isReady ? ' is ready' : ' is not ready'}`).join(', ');
      if (pods.length !== replicas || pods.some((pod) => !pod.isReady || pod.options.revision !== this.revision)) throw new Error(state);
      const found = (await Promise.all(pods.map((pod) => this.status(pod)))).map(({ members }) =>
        members.map(({ id, voter }) => (voter ? id : -id)),
      );
      const expectedIds = Array.from({ length: replicas }, (_, ordinal) => ordinal + 1).join();
      if (found.some((ids) => ids.join() !== expectedIds)) throw new Error(`members (learners are negative): ${JSON.stringify(found)}`);
      return true;
    });
  }

  /** The nodes that host a pod. */
  get nodes(): readonly string[] {
    return [...this.pods.values()].map(({ options }) => options.node);
  }

  /** Returns the node that hosts the leader. */
  async nodeOfLeader(): Promise<string> {
    return until('a leader is elected', SETTLED_WITHIN_MS, async () => {
      for (const pod of this.pods.values()) if ((await this.status(pod)).role === 'leader') return pod.options.node;
      return null;
    });
  }

  /** Returns and clears the problems that pods have recorded. */
  takeProblems(): readonly string[] {
    return [...this.before, ...this.pods.values()].flatMap(({ problems }) => problems.splice(0));
  }

  /** Returns sandbox options for a client pod in the same namespace. */
  sandboxOf(hostname: string): SandboxOptions {
    const { namespace, directory } = this.options;
    return {
      hostname,
      fullName: hostname,
      namespace,
      mounts: [],
      emptied: [],
      directory: join(directory, 'files', hostname),
    };
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all([...this.pods.values()].map((pod) => pod.lose()));
    await this.api.stop();
  }

  private async status(pod: Pod): Promise<ReplicaStatus> {
    const host = this.options.family === 'IPv6' ? `[${pod.address ?? ''}]` : (pod.address ?? '');
    const response = await fetch(`http://${host}:${pod.portOf('http')}/status`, { signal: AbortSignal.timeout(STATUS_MS) });
    return (await response.json()) as ReplicaStatus;
  }

  /** Emulates one pass of the StatefulSet controller. */
  private reconcile(): void {
    const { replicas } = this.api;
    const isOneByOne = spec?.podManagementPolicy !== 'Parallel';
    const minReadySeconds = spec?.minReadySeconds ?? 0;
    for (let ordinal = 0; ordinal < replicas; ordinal++) {
      if (!this.pods.has(ordinal)) this.create(ordinal);
      if (isOneByOne && this.pods.get(ordinal)?.isAvailable(minReadySeconds) !== true) return;
    }
    const condemned = [...this.pods].filter(([ordinal]) => ordinal >= replicas).sort(([a], [b]) => b - a);
    for (const [, pod] of condemned) {
      void pod.delete();
      if (isOneByOne) return;
    }
    for (let ordinal = replicas - 1; ordinal >= 0; ordinal--) {
      const pod = this.pods.get(ordinal);
      if (pod === undefined) return;
      if (pod.options.revision !== this.revision && !pod.isEnding) {
        void pod.delete();
        return;
      }
      if (!pod.isAvailable(minReadySeconds)) return;
    }
  }

  private create(ordinal: number): void {
    const taken = new Set([...this.pods.values()].map(({ options }) => options.node));
    // Pick a free node, because the manifest allows only one pod per node. The emulated cluster has an unlimited number of nodes.
    let number = 0;
    while (taken.has(`node-${number}`) || this.cordoned.has(`node-${number}`)) number++;
    if (container === undefined) return;
    const [{ hostname, dnsName, env } = { hostname: '', dnsName: '', env: {} }] = podsOf(statefulSet, ordinal + 1).slice(-1);
    const { namespace, directory } = this.options;
    const volumes = (spec?.volumeClaimTemplates ?? []).map(({ metadata }) => {
      const claim = metadata?.name ?? '';
      const from = join(this.volumesOf(hostname), claim);
      mkdirSync(from, { recursive: true });
      return { from, to: container.volumeMounts?.find((mount) => mount.name === claim)?.mountPath ?? '' };
    });
    const { KUBERNETES_SERVICE_HOST = '', KUBERNETES_SERVICE_PORT = '' } = this.api.environment;
    const pod = new Pod(this.bridge, {
      sandbox: {
        ...this.sandboxOf(hostname),
        fullName: `${dnsName}.${namespace}.${DOMAIN}`,
        mounts: [...volumes, { from: this.api.accountDir, to: ACCOUNT_DIR }],
        emptied: ['/run', ...volumes.map(({ to }) => dirname(to))],
      },
      container,
      // MALLOC_ARENA_MAX and TMPDIR have the same values as in the container image.
      env: { ...env, KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT, HOSTNAME: hostname, MALLOC_ARENA_MAX: '2', TMPDIR: '/tmp' },
      graceMs: (template?.terminationGracePeriodSeconds ?? 30) * 1_000,
      revision: this.revision,
      node: `node-${number}`,
      logFile: join(directory, 'logs', `${hostname}.log`),
    });
    this.pods.set(ordinal, pod);
    void pod.gone.then(() => {
      this.pods.delete(ordinal);
      this.before.push(pod);
      if (ordinal >= this.api.replicas && spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete') {
        rmSync(this.volumesOf(hostname), { recursive: true });
      }
    });
  }

  private volumesOf(hostname: string): string {
    return join(this.options.directory, 'volumes', hostname);
  }

  private mayEvict(pod: Pod): boolean {
    if (!pod.isReady && budget.spec?.unhealthyPodEvictionPolicy === 'AlwaysAllow') return true;
    const ready = [...this.pods.values()].filter(({ isReady }) => isReady).length;
    return ready - 1 >= this.api.replicas - Number(budget.spec?.maxUnavailable ?? 0);
  }

  private readyAddresses(): readonly string[] {
    return [...this.pods.values()].filter(({ isReady }) => isReady).flatMap(({ address }) => address ?? []);
  }

  /** Resolves the client Service's name and the pod names under the headless Service. */
  private addressesOf(queriedName: string): readonly string[] | null {
    const domain = `${this.options.namespace}.${DOMAIN}`;
    if (queriedName === `${name}.${domain}`) return [this.bridge.serviceAddress];
    const ending = `${headless.metadata?.name ?? ''}.${domain}`;
    const named = [...this.pods.values()].filter((pod) => pod.isReady || headless.spec?.publishNotReadyAddresses === true);
    const meant = queriedName === ending ? named : named.filter((pod) => queriedName === `${pod.name}.${ending}`);
    const addresses = meant.flatMap(({ address }) => address ?? []);
    return addresses.length === 0 ? null : addresses;
  }
}
