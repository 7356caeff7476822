import type { Block } from '@grove/raft';
import { Feature } from '@grove/tree';
import type { EntryView } from '@grove/wire';
import type { Context } from '../context';
import type { ApplyObserver } from '../log/apply-loop';
import type { HistoryStore, HistorySupplier } from '../ports';
import { BaseCopier } from './base-copier';
import { PendingChanges } from './pending-changes';

/** The longest time for which changes are collected. Queries and snapshots do not wait for it. */
const BATCH_INTERVAL_MS = 10_000;
/** A snapshot waits at most this long for the history's disk. A crash after a longer wait may leave a gap in the history. */
const SYNC_WAIT_MS = 1_000;
/** Intervals between measurements of the free disk space, if entries have been applied since the last one and if none have. */
const MEASURE_INTERVAL_MS = { active: 500, idle: 2_000 };
/**
 * The history leaves this multiple of the disk reserve and of the next snapshot's size free, and at least `HEADROOM_BYTES_MIN`. Writes are
 * refused at a multiple of 1.
 */
const HEADROOM_FACTOR = 2;
const HEADROOM_BYTES_MIN = 32 * 1024 * 1024;

const LEVEL_TOO_LOW = 'the replica is replaying entries that predate the history; retry shortly';
const IMPORTING = 'ZooKeeper is authoritative, and Grove records history only after a migration from ZooKeeper has finished';

/** Passes the changes of applied blocks and base snapshots to the history store. See packages/history/DESIGN.md. */
export class HistoryRecorder implements ApplyObserver, HistorySupplier {
  private readonly bases = new BaseCopier(this.context, this.store);
  /** Null while nothing is recorded, which includes the replay of blocks that the store already has. */
  private pending: PendingChanges | null = null;
  /** Callbacks that wait for the end of the current block. */
  private readonly waiters: (() => void)[] = [];
  private batchDueMs = 0;
  private measuredMs = -Infinity;
  private measuredZxid = 0;
  private isStopped = false;

  constructor(
    private readonly context: Context,
    private readonly store: HistoryStore,
  ) {}

  start(): void {
    this.context.apply.observer = this;
    this.store.connect(this.context.startup.recovered.incarnation, this);
    this.poll(this.context.clock.nowMs());
  }

  get obstacle(): string | null {
    const { tree } = this.context;
    if (tree.featureLevel < Feature.history) return LEVEL_TOO_LOW;
    return tree.imports.phase === 'importing' ? IMPORTING : null;
  }

  get stateBytes(): number {
    return this.context.snapshots.newest?.bytes ?? 0;
  }

  get purgedZxid(): number {
    return this.context.logStore.purgedZxid;
  }

  /** Unlike the apply loop's flag, this is also false during the callbacks of a configuration or level block. */
  private get isAtBlockEnd(): boolean {
    return this.context.tree.appliedZxid === this.context.apply.position.index;
  }

  passOn(done: () => void): void {
    if (this.pending !== null && !this.isAtBlockEnd) {
      this.waiters.push(done);
      return;
    }
    this.appendBatch();
    done();
  }

  afterLogSync(done: () => void): void {
    this.context.writes.afterLogSync(done);
  }

  flushLog(done: () => void): void {
    // The log store reports its own failures.
    if (this.isStopped) done();
    else this.context.logStore.flush(() => done());
  }

  resume(): void {
    if (!this.store.isRecording) {
      this.detach();
      this.releaseWaiters();
    }
    if (this.pending === null && this.isAtBlockEnd) this.attach();
  }

  beforeEntry(zxid: number, entry: EntryView): void {
    this.pending?.beforeEntry(zxid, entry);
  }

  onBlockApplied(block: Block): void {
    const { pending } = this;
    if (pending !== null) {
      // The range must end before a handover to ZooKeeper. Otherwise its last state would stand for all later times.
      if (this.obstacle !== null) pending.isBroken = true;
      pending.onBlockApplied(block);
      if (pending.isBroken || !this.store.isRecording) this.detach();
      else if (this.waiters.length > 0) this.appendBatch();
      // Applying a large block has already stalled the event loop, so the next poll or block copies its records.
      else if (pending.isAfterLargeBlock) this.batchDueMs = 0;
      else if (pending.isFull) this.appendBatch();
    }
    if (this.pending === null) this.attach();
    if (this.waiters.length > 0) this.releaseWaiters();
  }

  /** Called after an installed snapshot has replaced the state. A disputed state can no longer be verified, so its history is deleted. */
  onStateReplaced(wasDisputed: boolean): void {
    this.detach();
    if (wasDisputed) this.store.discard("the state differed from a peer's, and a snapshot replaced it before it could be verified");
    this.attach();
    this.releaseWaiters();
  }

  /** Calls `proceed` once the applied changes are durable, or after `SYNC_WAIT_MS`. */
  sync(proceed: () => void): void {
    const { clock } = this.context;
    let isDone = false;
    const finish = (): void => {
      if (isDone) return;
      isDone = true;
      clock.clearTimer(timer);
      proceed();
    };
    const timer = clock.setTimer(SYNC_WAIT_MS, finish);
    this.passOn(() => {
      this.store.sync(() => {
        clock.defer(finish);
      });
    });
  }

  /** Must be called several times per second, with the monotonic time. */
  poll(nowMs: number): void {
    if (this.isStopped) return;
    const { clock } = this.context;
    this.measureDisk(nowMs);
    this.store.poll(nowMs, clock.wallMs());
    this.resume();
    if (this.pending !== null && this.waiters.length === 0 && (nowMs >= this.batchDueMs || this.isBaseDue)) {
      this.batchDueMs = nowMs + BATCH_INTERVAL_MS;
      this.passOn(() => {
        this.beginDueBase();
      });
    }
  }

  /** Stops recording and deletes the history, which may describe a wrong state. Calls `done` afterwards, or after `SYNC_WAIT_MS`. */
  discard(done: () => void): void {
    this.stop();
    this.store.discard('the state has diverged');
    this.sync(done);
  }

  stop(): void {
    this.isStopped = true;
    this.detach();
    this.releaseWaiters();
  }

  /** Begins to record if the store accepts the current position, which must be the end of a block. */
  private attach(): void {
    const { apply } = this.context;
    if (this.isStopped || this.obstacle !== null || !this.store.recordFrom(apply.position)) return;
    this.pending = new PendingChanges(this.context.tree, apply.position.index);
    this.beginDueBase();
  }

  private detach(): void {
    if (this.pending === null) return;
    this.appendBatch();
    this.pending.close();
    this.pending = null;
    this.bases.cancel();
    this.store.stopRecording();
  }

  private appendBatch(): void {
    const { pending } = this;
    const batch = pending?.take() ?? null;
    if (batch !== null) this.store.append(batch);
    if (pending?.isBroken === true) this.store.stopRecording();
  }

  private releaseWaiters(): void {
    for (const waiter of this.waiters.splice(0)) waiter();
  }

  private get isBaseDue(): boolean {
    return this.pending !== null && !this.bases.isBusy && this.store.isBaseDue && !this.context.digestGuard.isDisputed;
  }

  private beginDueBase(): void {
    const { apply } = this.context;
    if (this.isBaseDue && this.isAtBlockEnd) this.bases.begin(this.store.expectBase(), this.context.tree, apply.position);
  }

  private measureDisk(nowMs: number): void {
    const { clock, memory, options, ports } = this.context;
    const { diskSpace } = ports;
    const { appliedZxid } = this.context.tree;
    if (diskSpace === undefined || nowMs - this.measuredMs < MEASURE_INTERVAL_MS[appliedZxid === this.measuredZxid ? 'idle' : 'active'])
      return;
    this.measuredMs = Infinity;
    this.measuredZxid = appliedZxid;
    const usedBytes = this.store.bytes;
    diskSpace.freeBytes((freeBytes) => {
      this.measuredMs = clock.nowMs();
      if (freeBytes === null || this.isStopped) return;
      const headroom = Math.max(HEADROOM_BYTES_MIN, HEADROOM_FACTOR * (options.diskReserveBytes + memory.liveBytes));
      this.store.setDiskBudget(Math.max(0, usedBytes + freeBytes - headroom));
    });
  }
}
