import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { addressesOf, numbersOf, portsOf } from './addresses';
import { clusterIn, emptyFolder, markFolder } from './data-folder';
import { claimFreePorts, claimPorts, type ClaimedPorts } from './free-ports';
import type { ClusterOptions, LocalCluster, LocalReplica, ReplicaOptions } from './local-cluster';
import { ReplicaHandle, type HandledCluster } from './replica-handle';
import type { ClusterSetup } from './replica-process';
import { leadingTerm } from './replica-status';
import { StartError } from './start-error';
import { TemporaryFolder } from './temporary-folder';

const replicasDefault = 3;
const startTimeoutMsDefault = 30_000;
/** Retries are needed because another program can take a port between the check and the replica's startup. */
const attemptsMax = 5;
/** Interval for polling the replicas to find the leader. */
const leaderEveryMs = 10;

/** Starts a cluster of real replica processes on free local ports. Resolves when all replicas serve clients. */
export async function startCluster(options: ClusterOptions = {}): Promise<LocalCluster> {
  const dataDir = options.dataDir === undefined ? null : resolve(options.dataDir);
  const made = dataDir === null ? null : clusterIn(dataDir);
  const replicas = options.replicas ?? made?.replicas ?? replicasDefault;
  if (!(Number.isInteger(replicas) && replicas >= 1 && replicas <= 9)) {
    throw new StartError(`replicas must be an integer from 1 to 9, got ${String(replicas)}`);
  }
  if (made !== null && made.replicas !== replicas) {
    throw new StartError(`${dataDir} contains a ${made.replicas}-replica cluster, but ${replicas} replicas were requested: use another dataDir, or delete this one`);
  }
  for (let attempt = 1; ; attempt++) {
    const ports = made === null ? await claimFreePorts(replicas) : await claimPorts(made, options.zooKeeper === true);
    if (ports === null) {
      throw new StartError(`a port of the cluster in ${dataDir} is in use (base port ${made?.basePort}): check whether the cluster is already running`);
    }
    const cluster = new RunningCluster(options, replicas, dataDir, ports);
    try {
      for (const replica of cluster.replicas) replica.launch();
      await Promise.all(cluster.replicas.map((replica) => replica.served()));
      return cluster;
    } catch (error) {
      await cluster.stop();
      const isPortTaken = error instanceof StartError && error.message.includes('EADDRINUSE');
      if (!isPortTaken || made !== null || attempt === attemptsMax) throw error;
      // The data contains the members' addresses, so it cannot be reused with other ports.
      if (dataDir !== null) emptyFolder(dataDir);
    }
  }
}

/** Starts a single-replica cluster, which is the fastest to start and enough for most tests. */
export function startReplica(options: ReplicaOptions = {}): Promise<LocalCluster> {
  return startCluster({ ...options, replicas: 1 });
}

class RunningCluster implements LocalCluster, HandledCluster {
  readonly endpoints: readonly string[];
  readonly replicas: readonly ReplicaHandle[];
  readonly setup: ClusterSetup;
  readonly startTimeoutMs: number;
  readonly log: (line: string) => void;
  private readonly folder: TemporaryFolder | null;

  constructor(
    options: ClusterOptions,
    replicas: number,
    dataDir: string | null,
    private readonly ports: ClaimedPorts,
  ) {
    const shape = { replicas, basePort: ports.basePort };
    this.folder = dataDir === null ? new TemporaryFolder() : null;
    if (dataDir !== null) markFolder(dataDir, shape);
    this.startTimeoutMs = options.startTimeoutMs ?? startTimeoutMsDefault;
    this.log = options.log ?? (() => {});
    this.setup = {
      shape,
      dataDir: dataDir ?? this.folder?.path ?? '',
      zooKeeper: options.zooKeeper === true,
      // Temporary data needs no disk reserve, and may be on a small disk.
      settings: { ...(this.folder !== null && { 'disk-reserve-bytes': 0 }), ...options.settings },
      environment: ownEnvironment(),
      lifeline: this.folder?.lifeline ?? null,
    };
    this.endpoints = addressesOf(shape, 'client');
    this.replicas = numbersOf(shape).map((number) => new ReplicaHandle(number, this));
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
      await sleep(leaderEveryMs);
    }
    throw new StartError(`no leader was elected within ${this.startTimeoutMs} ms: check that a majority of the replicas is running`);
  }

  async stop(): Promise<void> {
    // Temporary data is about to be deleted, so skip the graceful shutdown.
    await Promise.all(this.replicas.map((replica) => (this.folder === null ? replica.stop() : replica.kill())));
    await this.folder?.remove();
    this.ports.release();
  }
}

/** Removes `GROVE_*` settings and the test runner's Node.js options, so that test replicas behave the same on every machine. */
function ownEnvironment(): NodeJS.ProcessEnv {
  const isForeign = (name: string): boolean => name.startsWith('GROVE_') || name === 'NODE_OPTIONS' || name === 'NODE_V8_COVERAGE';
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !isForeign(name)));
}
