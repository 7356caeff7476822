import type { HistoryStore } from '@grove/engine';
import { HistoryRecorder } from '@grove/engine/internal/history/history-recorder';
import { FileHistoryStore } from '@grove/history';
import type { Block } from '@grove/raft';
import { logOf } from '../environment/engine-internals';
import type { EventOwner } from '../environment/event-queue';
import type { SimulatedCluster } from '../environment/simulated-cluster';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { SimulatedHistoryDisk, type Schedule } from './history-disk';
import { SimulatedSegments } from './history-segments';

/** What the replicas of one run share. */
export interface HistoryWorld extends SimulatedCluster {
  readonly limits: { readonly retentionMs: number; readonly maxBytes: number };
  onBlockApplied(block: Block): void;
}

const owners = new WeakMap<HistoryStore, HistoryReplica>();

/** Reports what each engine applies to the replica that owns its store. Call it once per process. */
export function observeRecorders(): void {
  const ownerOf = (recorder: HistoryRecorder): HistoryReplica | undefined =>
    owners.get((recorder as unknown as { store: HistoryStore }).store);
  const { onBlockApplied, onStateReplaced } = HistoryRecorder.prototype;
  HistoryRecorder.prototype.onBlockApplied = function (block): void {
    ownerOf(this)?.onBlockApplied(block);
    onBlockApplied.call(this, block);
  };
  HistoryRecorder.prototype.onStateReplaced = function (wasDisputed): void {
    ownerOf(this)?.allowGap();
    onStateReplaced.call(this, wasDisputed);
  };
}

/** A simulated replica with the real history store on a simulated disk. */
export class HistoryReplica {
  replica: SimulatedReplica;
  /** Null while the replica is down. */
  store: FileHistoryStore | null = null;
  readonly files: SimulatedHistoryDisk;
  readonly segments: SimulatedSegments;
  /** The zxid from which the history must be continuous, or null after an event that the manual lists as a cause of gaps. */
  continuousFrom: number | null = null;
  /** True if the running process has been sent a snapshot, from which the next process may start. */
  wasSentSnapshot = false;
  private gaps = 0;
  private logStart = 0;
  private outage: { readonly kind: 'failing' | 'hung'; readonly untilMs: number } = { kind: 'failing', untilMs: 0 };
  private process: (EventOwner & { alive: boolean }) | null = null;

  constructor(
    readonly id: number,
    private readonly world: HistoryWorld,
  ) {
    this.files = new SimulatedHistoryDisk(world.random.fork());
    this.segments = new SimulatedSegments(() => (this.logStart = logOf(this.replica)?.logStart.index ?? this.logStart));
    this.replica = this.world.createReplica(this.id);
  }

  /** Replaces the log and the snapshots, but not the history, as a recovery does. */
  replaceStores(): void {
    this.replica = this.world.createReplica(this.id);
    this.allowGap();
  }

  start(): void {
    if (this.process !== null) return;
    const process = { alive: true, pausedUntilMs: 0, run: (action: () => void): void => action() };
    this.process = process;
    const schedule = this.scheduleOf(process);
    const ports = { directory: this.files.port(schedule), segments: this.segments.port(schedule) };
    void FileHistoryStore.open({ ...this.world.limits, ...ports, log: () => undefined }).then((store) => {
      const purge = store.purge.bind(store);
      store.purge = (zxid, done): void => {
        this.allowGap();
        purge(zxid, done);
      };
      owners.set(store, this);
      this.store = store;
      this.replica.start();
    });
  }

  crash(isPowerLoss: boolean): void {
    if (this.process !== null) this.process.alive = false;
    this.process = this.store = null;
    this.replica.crash('a crash', isPowerLoss);
    if (isPowerLoss) this.files.losePower();
    if (this.wasSentSnapshot) this.allowGap();
    this.wasSentSnapshot = false;
  }

  /** Makes the history's file operations fail or hang for a while. */
  beginOutage(kind: 'failing' | 'hung', durationMs: number): void {
    this.outage = { kind, untilMs: this.world.loop.nowMs + durationMs };
    this.allowGap();
  }

  allowGap(): void {
    this.continuousFrom = null;
    this.gaps += 1;
  }

  /** If the replica is recording again after a gap, requires a continuous history from its current state on. */
  requireContinuity(): void {
    const { store, gaps, world } = this;
    if (this.continuousFrom !== null || store?.inactiveReason !== '' || world.loop.nowMs < this.outage.untilMs) return;
    const zxid = this.replica.status?.appliedIndex ?? null;
    // The first base is queued, and a crash may still lose it.
    void store.settled().then(() => {
      if (gaps === this.gaps && store.inactiveReason === '') this.continuousFrom ??= zxid;
    });
  }

  onBlockApplied(block: Block): void {
    this.segments.onBlockApplied(block);
    this.world.onBlockApplied(block);
  }

  private scheduleOf(process: EventOwner): Schedule {
    const { loop, random } = this.world;
    return async (operation) => {
      const hungMs = this.outage.kind === 'hung' ? Math.max(0, this.outage.untilMs - loop.nowMs) : 0;
      await loop.pause(hungMs + random.exponential(1), process);
      if (this.outage.kind === 'failing' && loop.nowMs < this.outage.untilMs) throw new Error('EIO: simulated outage');
      return operation();
    };
  }
}
