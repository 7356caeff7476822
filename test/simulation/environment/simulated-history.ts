import type { BaseOffer, BaseSink, Clock, HistoryStore, HistorySupplier, RecordedChanges } from '@grove/engine/internal/ports';
import type { LogPosition } from '@grove/raft';

const SYNC_MS = 2;

/** Receives everything that a replica's engine passes to its history. */
export interface HistoryListener {
  /** Called when an empty history begins to record. */
  onBegin?(replica: number): void;
  /** `end` is the last zxid that the history has before the batch. */
  onBatch(replica: number, end: number, changes: RecordedChanges): void;
  onBase(replica: number, offer: BaseOffer): void;
  /** Called if recording continues at `position`, although the history ends at the lower zxid `end`. */
  onGap(replica: number, end: number, position: LogPosition): void;
}

/** A replica's history on disk, across restarts. It stores only where the history ends, and a crash loses the unsynced batches. */
export class SimulatedHistory implements HistoryStore {
  isRecording = false;
  isBaseDue = false;
  readonly bytes = 0;
  readonly reclaimableBytes = 0;
  /** The last recorded zxid, or null if the history is empty. */
  private end: number | null = null;
  purgedZxid = 0;
  private durableEnd: number | null = null;
  private incarnation = '';
  private clock: Clock | null = null;
  private supplier: HistorySupplier | null = null;

  constructor(
    private readonly replica: number,
    private readonly listener: HistoryListener,
  ) {}

  /** Returns the store for a new process. */
  reopen(clock: Clock): HistoryStore {
    this.clock = clock;
    this.supplier = null;
    this.isRecording = false;
    this.end = this.durableEnd;
    return this;
  }

  /** Collects the engine's pending changes. Returns true if the history then reaches `zxid`, or if the feature level rules it out. */
  isCompleteUpTo(zxid: number): boolean {
    if (this.supplier === null) return false;
    this.supplier.passOn(() => undefined);
    return this.supplier.obstacle !== null || (this.end ?? 0) >= zxid;
  }

  connect(incarnation: string, supplier: HistorySupplier): void {
    if (incarnation !== this.incarnation) this.discard();
    this.incarnation = incarnation;
    this.supplier = supplier;
  }

  recordFrom(position: LogPosition): boolean {
    const { end } = this;
    if (end !== null && position.index < end) return false;
    if (end !== position.index) {
      if (end === null) this.listener.onBegin?.(this.replica);
      else this.listener.onGap(this.replica, end, position);
      this.end = this.durableEnd = position.index;
      this.isBaseDue = true;
    }
    this.isRecording = true;
    return true;
  }

  stopRecording(): void {
    this.isRecording = false;
  }

  append(changes: RecordedChanges): void {
    if (!this.isRecording) return;
    this.listener.onBatch(this.replica, this.end ?? 0, changes);
    this.end = changes.blocks.lastIndexes.at(-1) ?? this.end;
  }

  sync(done: () => void): void {
    this.durableEnd = this.end;
    this.clock?.setTimer(SYNC_MS, done);
  }

  expectBase(): number {
    this.isBaseDue = false;
    return this.end ?? 0;
  }

  beginBase(offer: BaseOffer): BaseSink {
    this.listener.onBase(this.replica, offer);
    return { state: 'ready', add: () => undefined, abort: () => undefined };
  }

  setDiskBudget(): void {}

  poll(): void {}

  discard(): void {
    this.isRecording = false;
    this.end = this.durableEnd = null;
  }

  purge(zxid: number, done: (error: Error | null) => void): void {
    this.discard();
    this.purgedZxid = zxid;
    this.sync(() => done(null));
  }
}
