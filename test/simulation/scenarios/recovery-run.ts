import type { EngineOptions, RescuedDataDir } from '@grove/engine';
import { SeededRandom } from '@grove/test-kit';
import { ErrorCode } from '@grove/wire';
import { engineOptionsOf } from '../environment/engine-options';
import { RunLoop } from '../environment/run-loop';
import { SimulatedCluster } from '../environment/simulated-cluster';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { planOf } from '../plan';

const FORMATION_MS = 1_500;
const OLD_CLUSTER_RUN_MS = 6_000;
const CALL_EVERY_MS = 15;
const FAULT_EVERY_MS = 800;
const REQUEST_ID_BYTES = 16;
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
export class RecoveryRun extends SimulatedCluster {
  private readonly old = new Set<SimulatedReplica>();
  private readonly acknowledged = new Map<string, number>();
  private writes = 0;
  private turnedAway = 0;
  private isWriting = true;

  constructor(seed: number, isTraced: boolean) {
    super(new RunLoop(isTraced), new SeededRandom(seed, 11), { ...planOf(seed), replicas: 3 });
    for (const id of this.ids) this.createReplica(id);
  }

  async run(): Promise<RecoveryRunStats> {
    const { loop, random, plan } = this;
    this.start();
    await loop.pause(FORMATION_MS);
    this.startWriting();
    const faultsEndMs = loop.nowMs + OLD_CLUSTER_RUN_MS - 500;
    const isDisturbing = (): boolean => loop.nowMs <= faultsEndMs;
    void loop.repeat(random, FAULT_EVERY_MS, isDisturbing, () => this.disturb(random.pick(this.replicas)));
    await loop.pause(OLD_CLUSTER_RUN_MS);
    const survivor = random.pick(this.replicas);
    if (plan.seed % 3 === 0) {
      // The survivor loses writes that it has applied ahead of its disk.
      void this.impair(survivor, 'hang', 1_000);
      await loop.pause(500);
      survivor.crash('a power loss', true);
    }

    await this.stopAll();
    const before = new Map(this.acknowledged);
    const rescued = await this.readDataDir(survivor);
    const has = (path: string): boolean => rescued.tree.lookup(path) !== null;
    for (const [path, zxid] of before) {
      if (zxid <= rescued.committed && !has(path))
        this.fail(`${path} (zxid ${zxid}) is missing, although the recovered log was committed up to ${rescued.committed}`);
    }
    const missing = [...before].filter(([path]) => !has(path));
    const firstMissing = Math.min(...missing.map(([, zxid]) => zxid));
    const behind = [...before].find(([path, zxid]) => zxid > firstMissing && has(path));
    if (behind !== undefined) this.fail(`${behind[0]} exists, but an earlier write is missing`);

    const recoveries = 1 + (plan.seed % 2);
    let begun = 0;
    for (let count = 0; count < recoveries; count += 1) {
      if (count > 0) await this.stopAll();
      begun = await this.recover(survivor.id, count === 0 ? rescued : await this.readDataDir(survivor));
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

  private async stopAll(): Promise<void> {
    this.isWriting = false;
    this.stop(() => this.random.chance(0.5));
    await this.loop.pause(5_000);
  }

  /** Recovers on the replica `left`, runs the new cluster until it has three voters again, and returns its first zxid. */
  private async recover(left: number, rescued: RescuedDataDir): Promise<number> {
    const { loop, random, replicas } = this;
    const lost = replicas.filter(({ id }) => id !== left);
    const newestZxid = Math.max(0, ...this.acknowledged.values());
    for (const path of this.acknowledged.keys()) if (rescued.tree.lookup(path) === null) this.acknowledged.delete(path);
    const first = this.createReplica(left);
    const { firstZxid } = await this.beginRecovered(first, rescued);
    if (firstZxid <= newestZxid) this.fail(`the recovered cluster starts at zxid ${firstZxid}, which was already used`);
    first.start();
    this.startWriting();
    const isAtOnce = random.chance(0.5);
    // The lost replicas return with their old data, at the addresses that the recovered cluster has for their IDs.
    for (const replica of lost) {
      if (!isAtOnce) await loop.pause(random.between(0, 3_000));
      this.old.add(replica);
      replica.start();
    }
    await loop.until('all replicas with old data have exited', () => this.old.size === 0);
    for (const { id } of lost) {
      this.createReplica(id).start();
      await loop.pause(random.between(0, 500));
    }
    await loop.until('the cluster has three voters', () => first.status?.config.members.filter(({ voter }) => voter).length === 3);
    await loop.pause(2_000);
    this.isWriting = false;
    await loop.until('all replicas have converged', () =>
      replicas.every(
        ({ status }) =>
          status?.ready === true && status.appliedIndex === first.status?.appliedIndex && status.digest === first.status.digest,
      ),
    );
    for (const replica of replicas) await this.checkAcknowledged(replica);
    return firstZxid;
  }

  private disturb(victim: SimulatedReplica): void {
    const { random } = this;
    if (random.chance(0.3)) void this.impair(victim, 'hang', random.between(100, 3_000));
    else if (this.replicas.every(({ alive }) => alive)) void this.impair(victim, 'crash', random.between(10, 1_500));
  }

  private startWriting(): void {
    this.isWriting = true;
    const write = (): void => this.write(this.random.pick(this.replicas));
    void this.loop.repeat(this.random, CALL_EVERY_MS, () => this.isWriting, write);
  }

  private write(replica: SimulatedReplica): void {
    if (!replica.alive) return;
    const path = `/w${(this.writes += 1)}`;
    this.call(
      replica,
      { type: 'create', path, data: new Uint8Array(3), kind: 'persistent', sequential: false },
      ({ code, zxid }) => {
        if (code !== ErrorCode.OK) return;
        if (this.old.has(replica)) this.fail('a replica with pre-recovery data acknowledged a write');
        this.acknowledged.set(path, zxid);
      },
      { requestId: this.random.bytes(REQUEST_ID_BYTES) },
    );
  }

  private async checkAcknowledged(replica: SimulatedReplica): Promise<void> {
    const unconfirmed = new Set(this.acknowledged.keys());
    for (const path of unconfirmed) {
      this.call(replica, { type: 'exists', path, watch: false }, ({ code }) => {
        if (code !== ErrorCode.OK) this.fail(`${path} is missing on replica ${replica.id}`);
        unconfirmed.delete(path);
      });
    }
    await this.loop.until('all responses have arrived', () => unconfirmed.size === 0);
  }

  protected options(id: number): EngineOptions {
    return { ...engineOptionsOf(this.plan, id, this.members), maxPendingBytes: 10 ** 7, maxWaitingBytes: 10 ** 7 };
  }

  private fail(message: string): void {
    this.loop.report('recovery', message);
  }

  override onFatal(replica: SimulatedReplica, reason: string, error: Error | null): void {
    if (this.old.delete(replica) && reason.startsWith('this data directory predates a recovery')) this.turnedAway += 1;
    else super.onFatal(replica, reason, error);
  }
}
