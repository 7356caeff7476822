import { resolve } from 'node:path';
import { addressesOf, replicaNumbers, portsOf } from './addresses';
import { readClusterLayout, deleteClusterData, writeClusterLayout } from './data-directory';
import { claimFreePorts, claimPorts, type ClaimedPorts } from './free-ports';
import type { ClusterOptions, LocalCluster, LocalReplica, ReplicaOptions } from './local-cluster';
import { ReplicaHandle, type ClusterContext } from './replica-handle';
import { isolatedEnvironment, type ClusterSetup } from './replica-process';
import { leadingTerm } from './replica-status';
import { StartError } from './start-error';
import { TemporaryDirectory } from './temporary-directory';

const optionNames: readonly string[] = [
  'replicas',
  'dataDir',
  'zooKeeper',
  'settings',
  'log',
  'startTimeoutMs',
] satisfies (keyof ClusterOptions)[];
const replicasDefault = 3;
const startTimeoutMsDefault = 30_000;
/**
 * Maximum number of attempts to start a cluster. Retries are needed because another program can take a port after the port was found to be
 * free but before the replica listens on it.
 */
const attemptsMax = 5;
/** Interval for polling the replicas to find the leader. */
const leaderPollMs = 10;

/** Starts a cluster of real replica processes on free local ports. Resolves when all replicas serve clients. */
export async function startCluster(options: ClusterOptions = {}): Promise<LocalCluster> {
  const unknown = Object.keys(options).find((name) => !optionNames.includes(name));
  if (unknown !== undefined) throw new TypeError(`unknown option ${unknown}; use ${optionNames.join(', ')}`);
  const dataDir = options.dataDir === undefined ? null : resolve(options.dataDir);
  const existing = dataDir === null ? null : readClusterLayout(dataDir);
  const replicas = options.replicas ?? existing?.replicas ?? replicasDefault;
  if (!(Number.isInteger(replicas) && replicas >= 1 && replicas <= 9)) {
    throw new StartError(`replicas must be an integer from 1 to 9, got ${String(replicas)}`);
  }
  if (existing !== null && existing.replicas !== replicas) {
    throw new StartError(
      `${dataDir} contains a ${existing.replicas}-replica cluster, but ${replicas} replicas were requested: use another dataDir, or delete this directory`,
    );
  }
  for (let attempt = 1; ; attempt++) {
    const bindsZooKeeperPort = options.zooKeeper === true && options.settings?.['zookeeper-await-migration'] !== true;
    const ports = existing === null ? await claimFreePorts(replicas) : await claimPorts(existing, bindsZooKeeperPort);
    if (ports === null) {
      throw new StartError(
        `cannot start the cluster stored in ${dataDir}, because one of its ports is in use (base port ${existing?.basePort}): check whether the cluster is already running`,
      );
    }
    const cluster = new RunningCluster(options, replicas, dataDir, ports);
    try {
      for (const replica of cluster.replicas) replica.launch();
      await Promise.all(cluster.replicas.map((replica) => replica.waitUntilReady()));
      return cluster;
    } catch (error) {
      await cluster.stop();
      const isPortTaken = error instanceof StartError && error.message.includes('EADDRINUSE');
      if (!isPortTaken || existing !== null || attempt === attemptsMax) throw error;
      // Delete the data of the failed attempt. That data contains the members' addresses, so it cannot be reused with different ports.
      if (dataDir !== null) deleteClusterData(dataDir);
    }
  }
}

/** Starts a single-replica cluster, which is the fastest to start and enough for most tests. */
export function startReplica(options: ReplicaOptions = {}): Promise<LocalCluster> {
  return startCluster({ ...options, replicas: 1 });
}

class RunningCluster implements LocalCluster, ClusterContext {
  readonly endpoints: readonly string[];
  readonly replicas: readonly ReplicaHandle[];
  readonly setup: ClusterSetup;
  readonly startTimeoutMs: number;
  readonly log: (line: string) => void;
  private readonly tempDir: TemporaryDirectory | null;

  constructor(
    options: ClusterOptions,
    replicas: number,
    dataDir: string | null,
    private readonly ports: ClaimedPorts,
  ) {
    const shape = { replicas, basePort: ports.basePort };
    this.tempDir = dataDir === null ? new TemporaryDirectory() : null;
    if (dataDir !== null) writeClusterLayout(dataDir, shape);
    this.startTimeoutMs = options.startTimeoutMs ?? startTimeoutMsDefault;
    this.log = options.log ?? (() => {});
    this.setup = {
      shape,
      dataDir: dataDir ?? this.tempDir?.path ?? '',
      zooKeeper: options.zooKeeper === true,
      // In a temporary directory, do not require a reserve of free disk space. The data is disposable, and the directory may be on a small
      // disk.
      settings: { ...(this.tempDir !== null && { 'disk-reserve-bytes': 0 }), ...options.settings },
      environment: isolatedEnvironment(),
      lifeline: this.tempDir?.lifeline ?? null,
    };
    this.endpoints = addressesOf(shape, 'client');
    this.replicas = replicaNumbers(shape).map((number) => new ReplicaHandle(number, this));
  }

  get zooKeeper(): string {
    if (!this.setup.zooKeeper) throw new StartError('the ZooKeeper protocol is not enabled: start the cluster with { zooKeeper: true }');
    return addressesOf(this.setup.shape, 'zooKeeper').join(',');
  }

  hasMajority(): boolean {
    return this.replicas.filter(({ pid }) => pid !== null).length > this.replicas.length / 2;
  }

  async leader(): Promise<LocalReplica> {
    const deadline = performance.now() + this.startTimeoutMs;
    while (performance.now() < deadline) {
      const terms = await Promise.all(
        this.replicas.map(async (replica) => (replica.pid === null ? 0 : leadingTerm(portsOf(this.ports.basePort, replica.number).http))),
      );
      const latest = Math.max(...terms);
      const leader = this.replicas[terms.indexOf(latest)];
      if (latest > 0 && leader !== undefined) return leader;
      await new Promise((resolve) => setTimeout(resolve, leaderPollMs));
    }
    throw new StartError(`no leader was elected within ${this.startTimeoutMs} ms: check that a majority of the replicas is running`);
  }

  async stop(): Promise<void> {
    // If the data directory is temporary, kill the replicas instead of shutting them down gracefully, because their data is about to be
    // deleted.
    await Promise.all(this.replicas.map((replica) => (this.tempDir === null ? replica.stop() : replica.kill())));
    await this.tempDir?.remove();
    this.ports.release();
  }
}
