import { beginRecoveredCluster, readDataDir, type EngineOptions, type RescuedDataDir } from '@grove/engine';
import { ErrorCode, encodeOperation } from '@grove/wire';
import { decodeAnswer } from '../clients/unary-response';
import { engineOptionsOf } from '../environment/engine-options';
import { EventQueue, Phase } from '../environment/event-queue';
import { planOf, type SimulationPlan } from '../plan';
import { engineFactory } from '../planted/planted-faults';
import { SeededRandom } from '@grove/test-kit';
import { SimulatedDisk } from '../environment/simulated-disk';
import { SimulatedNetwork } from '../environment/simulated-network';
import { SimulatedReplica, type ReplicaListener } from '../environment/simulated-replica';
import { withTrace } from '../environment/traced-listener';
import { UNOBSERVED } from '../faults/strays';
import { Trace } from '../trace';
import { ViolationError } from '../violation';

const IDS = [1, 2, 3] as const;
const FORMATION_MS = 1_500;
const OLD_CLUSTER_RUN_MS = 6_000;
const CALL_EVERY_MS = 15;
const REQUEST_ID_BYTES = 16;
const SETTLED_MS_MAX = 30_000;
/** Number of zxids that recovery skips. This is more than the old cluster could have issued. */
const ZXID_GAP = 2 ** 40;

export interface RecoveryRunStats {
  readonly acknowledged: number;
  /** Number of acknowledged writes missing from the surviving data directory. */
  readonly missing: number;
  /** Number of writes that the recovered cluster acknowledged. */
  readonly acknowledgedAfter: number;
  readonly recoveries: number;
  /** Number of replicas that restarted with a pre-recovery data directory and exited. */
  readonly turnedAway: number;
}

/**
 * Simulates disaster recovery. A three-replica cluster suffers crashes and power losses, then fails completely. A new cluster is
 * bootstrapped from the data directory of one replica. The other two replicas restart with their old data at random times, sometimes
 * together. With an odd seed, the recovery is then repeated from the same source, so that their old data is that of the first recovery.
 * Throws if an invariant is violated.
 */
export class RecoveryRun implements ReplicaListener {
  readonly trace: Trace;
  private readonly queue = new EventQueue();
  private readonly random: SeededRandom;
  private readonly network: SimulatedNetwork;
  private readonly plan: SimulationPlan;
  private readonly replicas = new Map<number, SimulatedReplica>();
  private readonly old = new Set<SimulatedReplica>();
  private readonly acknowledged = new Map<string, number>();
  private writes = 0;
  private turnedAway = 0;
  private isWriting = true;

  constructor(
    private readonly seed: number,
    isTraced = false,
  ) {
    this.trace = new Trace(isTraced, () => this.queue.nowMs);
    this.plan = { ...planOf(seed), replicas: 3 };
    this.random = new SeededRandom(seed, 11);
    this.network = new SimulatedNetwork(this.queue, this.random.fork(), this.plan.network, { onSend: () => {} });
  }

  run(): RecoveryRunStats {
    for (const id of IDS) this.replicas.set(id, this.createReplica(id));
    for (const replica of this.replicas.values()) replica.start();
    this.advance(FORMATION_MS);
    this.write();
    this.disturb(this.queue.nowMs + OLD_CLUSTER_RUN_MS);
    this.advance(OLD_CLUSTER_RUN_MS);
    const survivor = this.replicas.get(this.random.pick(IDS)) as SimulatedReplica;
    if (this.seed % 3 === 0) {
      // The survivor loses writes that it has applied ahead of its disk.
      survivor.disk.hangsUntilMs = this.queue.nowMs + 1_000;
      this.advance(500);
      survivor.crash('a power loss', true);
    }

    this.stopAll();
    const before = new Map(this.acknowledged);
    const rescued = this.read(survivor);
    const has = (path: string): boolean => rescued.tree.lookup(path) !== null;
    for (const [path, zxid] of before) {
      if (zxid <= rescued.committed && !has(path))
        this.fail(`${path} (zxid ${zxid}) is missing, although the recovered log was committed up to ${rescued.committed}`);
    }
    const missing = [...before].filter(([path]) => !has(path));
    const firstMissing = Math.min(...missing.map(([, zxid]) => zxid));
    const behind = [...before].find(([path, zxid]) => zxid > firstMissing && has(path));
    if (behind !== undefined) this.fail(`${behind[0]} exists, but an earlier write is missing`);

    const recoveries = 1 + (this.seed % 2);
    let begun = 0;
    for (let count = 0; count < recoveries; count += 1) {
      if (count > 0) this.stopAll();
      begun = this.recover(survivor.id, count === 0 ? rescued : this.read(survivor));
      if (begun < Math.max(0, ...before.values()) + ZXID_GAP - this.writes)
        this.fail(`the recovered cluster starts at zxid ${begun}, which is too low`);
    }
    return {
      acknowledged: before.size,
      missing: missing.length,
      acknowledgedAfter: [...this.acknowledged.values()].filter((zxid) => zxid > begun).length,
      recoveries,
      turnedAway: this.turnedAway,
    };
  }

  private stopAll(): void {
    this.isWriting = false;
    for (const replica of this.replicas.values()) replica.crash('total cluster failure', this.random.chance(0.5));
    this.advance(5_000);
  }

  /** Recovers on the replica `left`, runs the new cluster until it has three voters again, and returns its first zxid. */
  private recover(left: number, rescued: RescuedDataDir): number {
    const lost = IDS.filter((id) => id !== left).map((id) => this.replicas.get(id) as SimulatedReplica);
    const newestZxid = Math.max(0, ...this.acknowledged.values());
    for (const path of this.acknowledged.keys()) if (rescued.tree.lookup(path) === null) this.acknowledged.delete(path);
    const begun = this.begin(left, rescued);
    if (begun <= newestZxid) this.fail(`the recovered cluster starts at zxid ${begun}, which was already used`);
    this.replicas.get(left)?.start();
    this.isWriting = true;
    this.write();
    const isAtOnce = this.random.chance(0.5);
    for (const replica of lost) {
      if (!isAtOnce) this.advance(this.random.between(0, 3_000));
      this.restartWithOldData(replica);
    }
    this.await('all replicas with old data have exited', () => this.old.size === 0);
    for (const { id } of lost) {
      this.replicas.set(id, this.createReplica(id));
      this.replicas.get(id)?.start();
      this.advance(this.random.between(0, 500));
    }
    this.await('the cluster has three voters', () => this.statusOf(left)?.config.members.filter(({ voter }) => voter).length === 3);
    this.advance(2_000);
    this.isWriting = false;
    this.await('all replicas have converged', () => {
      const states = IDS.map((id) => this.statusOf(id));
      return states.every(
        (state) => state?.ready === true && state.appliedIndex === states[0]?.appliedIndex && state.digest === states[0].digest,
      );
    });
    for (const id of IDS)
      for (const path of this.acknowledged.keys()) if (!this.exists(id, path)) this.fail(`${path} is missing on replica ${id}`);
    return begun;
  }

  /** Starts a replica with its pre-recovery data directory, at the address that the recovered cluster has for its ID. */
  private restartWithOldData(replica: SimulatedReplica): void {
    this.old.add(replica);
    replica.start();
  }

  private disturb(untilMs: number): void {
    const waitMs = this.random.exponential(800);
    if (this.queue.nowMs + waitMs > untilMs - 500) return;
    this.queue.after(waitMs, null, Phase.io, () => {
      const victim = this.replicas.get(this.random.pick(IDS));
      if (victim !== undefined && this.random.chance(0.3)) victim.disk.hangsUntilMs = this.queue.nowMs + this.random.between(100, 3_000);
      else if (victim !== undefined && [...this.replicas.values()].every(({ alive }) => alive)) {
        victim.crash('a crash', this.random.chance(0.5));
        this.queue.after(this.random.between(10, 1_500), null, Phase.io, () => {
          if (this.isWriting) victim.start();
        });
      }
      this.disturb(untilMs);
    });
  }

  /** Writes periodically through a running replica. Only acknowledged writes are recorded. */
  private write(): void {
    this.queue.after(this.random.exponential(CALL_EVERY_MS), null, Phase.io, () => {
      if (!this.isWriting) return;
      const replica = this.replicas.get(this.random.pick(IDS));
      const process = replica?.process ?? null;
      if (process !== null && process.engine !== null) {
        this.writes += 1;
        const path = `/w${this.writes}`;
        const operation = encodeOperation({ type: 'create', path, data: new Uint8Array(3), kind: 'persistent', sequential: false });
        const requestId = this.random.bytes(REQUEST_ID_BYTES);
        this.queue.after(0, process, Phase.io, () => {
          process.engine?.call(
            { operation, sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0, requestId },
            (bytes) => {
              const response = decodeAnswer(bytes);
              if (response.code !== ErrorCode.OK) return;
              if (replica !== undefined && this.old.has(replica)) this.fail('a replica with pre-recovery data acknowledged a write');
              this.acknowledged.set(path, response.zxid);
            },
          );
        });
      }
      this.write();
    });
  }

  private exists(id: number, path: string): boolean {
    const engine = this.replicas.get(id)?.process?.engine;
    let code: number | null = null;
    const operation = encodeOperation({ type: 'exists', path, watch: false });
    engine?.call({ operation, sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 }, (bytes) => {
      ({ code } = decodeAnswer(bytes));
    });
    this.await('a response arrives', () => code !== null);
    return code === ErrorCode.OK;
  }

  private read(replica: SimulatedReplica): RescuedDataDir {
    let rescued: RescuedDataDir | null = null;
    replica.work((ports) => {
      readDataDir(
        this.options(replica.id),
        ports,
        () => {},
        (error, read) => {
          if (error !== null) throw error;
          rescued = read;
        },
      );
    });
    this.await('the surviving data directory has been read', () => rescued !== null);
    replica.crash('finished reading the data directory', false);
    if (rescued === null) throw new Error('could not read the surviving data directory');
    return rescued;
  }

  private begin(id: number, rescued: RescuedDataDir): number {
    const fresh = this.createReplica(id);
    this.replicas.set(id, fresh);
    let begun = 0;
    fresh.work((ports) => {
      beginRecoveredCluster(this.options(id), ports, rescued, (error, zxid) => {
        if (error !== null) throw error;
        begun = zxid;
      });
    });
    this.await('the new data directory has been written', () => begun !== 0);
    fresh.crash('finished writing the data directory', true);
    return begun;
  }

  private createReplica(id: number): SimulatedReplica {
    const { plan, queue, random, network } = this;
    const disk = new SimulatedDisk(queue, random.fork(), plan.disk, UNOBSERVED);
    const clock = plan.clocks[id - 1] ?? { rate: 1, wallOffsetMs: 0 };
    return new SimulatedReplica(
      id,
      disk,
      queue,
      network,
      random.fork(),
      clock,
      () => this.options(id),
      engineFactory(null),
      withTrace(this, this.trace),
    );
  }

  private options(id: number): EngineOptions {
    const members = IDS.map((each) => ({ id: each, peerAddress: `r${each}:7420`, clientAddress: `r${each}:7410` }));
    return { ...engineOptionsOf(this.plan, id, members), maxPendingBytes: 10 ** 7, maxWaitingBytes: 10 ** 7 };
  }

  private statusOf(id: number) {
    return this.replicas.get(id)?.status ?? null;
  }

  private advance(forMs: number): void {
    const untilMs = this.queue.nowMs + forMs;
    while (this.queue.step(untilMs));
    this.queue.nowMs = untilMs;
  }

  private await(description: string, isSo: () => boolean): void {
    const untilMs = this.queue.nowMs + SETTLED_MS_MAX;
    while (!isSo()) {
      if (this.queue.nowMs >= untilMs)
        this.fail(`timed out waiting until ${description}; ${IDS.map((id) => JSON.stringify(this.statusOf(id))).join(' ')}`);
      this.advance(20);
    }
  }

  private fail(message: string): never {
    throw new ViolationError('recovery', `at ${Math.round(this.queue.nowMs)} ms: ${message}`);
  }

  onStarted(): void {}
  onEnded(): void {}
  onStatus(): void {}
  onLog(): void {}

  onFatal(replica: SimulatedReplica, reason: string, error: Error | null): void {
    if (this.old.delete(replica) && reason.startsWith('this data directory predates a recovery')) this.turnedAway += 1;
    else this.fail(`replica ${replica.id} exited with a fatal error: ${reason} ${error?.stack ?? ''}`);
  }

  onThrown(replica: SimulatedReplica, error: unknown): void {
    throw error instanceof Error ? error : new Error(`replica ${replica.id}: ${String(error)}`);
  }
}
