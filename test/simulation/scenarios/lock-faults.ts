import type { TestCluster, TestReplica } from '@grove/engine/testing/test-cluster';
import type { ProcessHost, SimulatedProcess } from '../environment/simulated-process';
import type { Trace } from '../trace';

/** Mean time between faults. Most faults last longer, so they overlap. */
const FAULT_EVERY_MS = 1_200;

/** Kills, stalls and partitions the replicas of the lock workload. Clients are confined to one side, and stall with their replica. */
export class LockFaults {
  /** The replicas whose process a fault or the operator currently controls. */
  readonly reserved = new Set<number>();
  /** The replica that each partition in effect isolates. */
  private readonly isolated: number[] = [];
  private endMs = 0;

  constructor(
    private readonly cluster: TestCluster,
    private readonly host: ProcessHost,
    private readonly clients: readonly SimulatedProcess[],
    private readonly trace: Trace,
  ) {}

  /** Injects faults, all of which end within `durationMs`. */
  start(durationMs: number): void {
    this.endMs = this.cluster.clock.nowMs + durationMs;
    this.strikeLater();
  }

  private strikeLater(): void {
    const { cluster } = this;
    cluster.clock.after(this.between(0, 2 * FAULT_EVERY_MS), () => {
      if (cluster.clock.nowMs >= this.endMs) return;
      this.strikeLater();
      const anyReplica = cluster.replica(1 + Math.floor(this.between(0, cluster.replicas.length)));
      const replica = cluster.random() < 0.5 ? (cluster.leader ?? anyReplica) : anyReplica;
      const isIsolated = cluster.random() < 0.4;
      if (isIsolated) this.isolate(replica.id);
      if ((isIsolated && cluster.random() < 0.4) || this.reserved.has(replica.id)) return;
      this.reserved.add(replica.id);
      if (cluster.random() < 0.3) this.kill(replica);
      else if (cluster.random() < 0.4) this.stall(replica, this.between(200, 2_700), 1);
      else this.stall(replica, this.between(200, 900), Math.floor(this.between(2, 9)));
    });
  }

  private kill(replica: TestReplica): void {
    this.trace.add(`r${replica.id}`, 'is killed');
    this.host.kill(replica);
    this.endAfter(this.between(200, 2_700), () => {
      replica.start();
      this.reserved.delete(replica.id);
    });
  }

  private stall(replica: TestReplica, pauseMs: number, times: number): void {
    const { cluster } = this;
    const paused = cluster.random() < 0.3 ? this.clients.filter((client) => client.replicaId === replica.id && !client.isPaused) : [];
    this.trace.add(`r${replica.id}`, `stalls for ${Math.round(pauseMs)} ms, with ${paused.length} clients`);
    for (const process of [replica, ...paused]) process.pause();
    this.endAfter(pauseMs, () => {
      for (const process of [replica, ...paused]) process.resume();
      if (times === 1 || cluster.clock.nowMs >= this.endMs) this.reserved.delete(replica.id);
      else this.endAfter(this.between(1, 250), () => this.stall(replica, pauseMs, times - 1));
    });
  }

  private isolate(id: number): void {
    const { cluster, isolated } = this;
    const others = cluster.replicas.map((replica) => replica.id).filter((other) => other !== id);
    const releases = this.clients
      .filter(() => cluster.random() < 0.7)
      .map((client) => client.separateFrom(client.replicaId === id ? others : [id]));
    this.trace.add(`r${id}`, 'is isolated');
    isolated.push(id);
    this.applyPartitions();
    this.endAfter(this.between(200, 5_000), () => {
      isolated.splice(isolated.indexOf(id), 1);
      this.applyPartitions();
      for (const release of releases) release();
    });
  }

  private applyPartitions(): void {
    const { cluster } = this;
    cluster.heal();
    for (const id of this.isolated) for (const other of cluster.replicas) if (other.id !== id) cluster.partition(id, other.id);
  }

  private endAfter(durationMs: number, end: () => void): void {
    const { clock } = this.cluster;
    clock.after(Math.max(0, Math.min(durationMs, this.endMs - clock.nowMs)), end);
  }

  private between(min: number, max: number): number {
    return min + this.cluster.random() * (max - min);
  }
}
