import type { KeyValueOp, KeyValueRow, KeyValueStore, ScanRange, TailMarkerFile } from '@grove/storage';
import { Phase, type EventOwner, type EventQueue } from './event-queue';
import type { SeededRandom } from '@grove/test-kit';
import { SimulatedJournal, type PagesWrite } from './simulated-journal';

export type StoreName = 'log' | 'snapshots' | 'tailMarker';

/** Disk behaviour, chosen by the seed. Times are in milliseconds. */
export interface DiskPlan {
  readonly writeMs: number;
  readonly syncMs: number;
  readonly readMs: number;
  /** Probability that an operation is delayed by an extra `slowMs`. */
  readonly slowChance: number;
  readonly slowMs: number;
  /** A deliberate bug for testing the simulator: if true, synced writes are acknowledged without being durable. */
  readonly syncsAreSkipped: boolean;
  /** A deliberate bug for testing the simulator: if true, journal writes are acknowledged without being durable. */
  readonly journalIsSkipped: boolean;
  /** Size of the journal (the write-ahead log) in pages, or null if the replica has no journal. */
  readonly journalPages: number | null;
}

/** Observes the durable state, which is what would survive a power loss at this moment. */
export interface DurableObserver {
  onDurablePut(store: StoreName, key: Uint8Array, value: Uint8Array): void;
  onDurableDelete(store: StoreName, key: Uint8Array): void;
  /** Called after all operations of a batch have been reported. */
  onDurableBatch(store: StoreName): void;
  /** Reports the journal's entire content. The buffer is not modified afterwards. */
  onDurableJournal(content: Uint8Array, change?: PagesWrite): void;
  onWiped(): void;
}

/** A no-op observer, for disks whose logs the invariants must ignore. */
export const UNOBSERVED: DurableObserver = {
  onDurablePut: () => {},
  onDurableDelete: () => {},
  onDurableBatch: () => {},
  onDurableJournal: () => {},
  onWiped: () => {},
};

interface Change {
  readonly key: string;
  readonly value: Uint8Array | null;
  /** The previous value, used to roll back the change on a power loss. */
  before: Uint8Array | null;
}

interface Write {
  readonly changes: () => Change[];
  carriedOut: Change[] | null;
}

const SLOW_FACTOR = 30;

/**
 * One replica's simulated disk, which persists across restarts of the replica. Writes to one store complete in call order. After a crash,
 * the disk keeps a random prefix of the unsynced batches, including those in flight. Each batch is atomic.
 */
export class SimulatedDisk {
  readonly log: SimulatedStore;
  readonly snapshots: SimulatedStore;
  readonly tailMarker: SimulatedStore;
  readonly journal: SimulatedJournal | null;
  /** The disk hangs until this time: no operation completes earlier. */
  hangsUntilMs = 0;
  /** The time at which the last operation that has met a hang completes. */
  delayedUntilMs = 0;
  /** If true, the next write fails: its callback gets an error and its data is not stored. Later writes succeed. */
  failNextWrite = false;
  writeFailed = false;
  /** The disk is full, and all writes fail, until this time. */
  fullUntilMs = 0;
  /** Operations take `SLOW_FACTOR` times as long until this time. */
  slowUntilMs = 0;
  /** Each sync that starts before `untilMs` takes `extraMs` longer, but ends by `untilMs`. */
  slowSyncs = { extraMs: 0, untilMs: 0 };
  /** If true, the next read returns the value of a different key. */
  misdirectNextRead = false;
  /** Whether the disk has stored or returned corrupted data. */
  damaged = false;

  constructor(
    readonly queue: EventQueue,
    readonly random: SeededRandom,
    readonly plan: DiskPlan,
    private readonly observer: DurableObserver,
  ) {
    this.log = new SimulatedStore(this, 'log', observer);
    this.snapshots = new SimulatedStore(this, 'snapshots', observer);
    this.tailMarker = new SimulatedStore(this, 'tailMarker', observer);
    const { journalPages } = plan;
    this.journal =
      journalPages === null
        ? null
        : new SimulatedJournal(this, journalPages, (content, change) => observer.onDurableJournal(content, change));
  }

  /** Handles the exit of the process. If `powerLoss` is false, the operating system still flushes all completed writes. */
  crash(powerLoss: boolean): void {
    this.failNextWrite = false;
    this.writeFailed = false;
    this.misdirectNextRead = false;
    this.hangsUntilMs = 0;
    this.delayedUntilMs = 0;
    for (const store of [this.log, this.snapshots, this.tailMarker]) store.crash(powerLoss);
    this.journal?.crash(powerLoss);
  }

  /** Erases everything, as if the disk had been replaced. */
  wipe(): void {
    for (const store of [this.log, this.snapshots, this.tailMarker]) store.wipe();
    this.journal?.wipe();
    this.damaged = false;
    this.observer.onWiped();
  }

  /** Copies another disk's current contents, as copying its files would. */
  copyFrom(other: SimulatedDisk): void {
    this.log.copyFrom(other.log);
    this.snapshots.copyFrom(other.snapshots);
    this.tailMarker.copyFrom(other.tailMarker);
    if (other.journal !== null) this.journal?.copyFrom(other.journal);
  }

  latencyMs(baseMs: number): number {
    const { random, plan } = this;
    const factor = this.slowUntilMs > this.queue.nowMs ? SLOW_FACTOR : 1;
    return factor * baseMs * (0.5 + random.next()) + (random.chance(plan.slowChance) ? random.next() * plan.slowMs : 0);
  }

  syncLatencyMs(): number {
    const { extraMs, untilMs } = this.slowSyncs;
    return this.latencyMs(this.plan.syncMs) + Math.max(0, Math.min(extraMs, untilMs - this.queue.nowMs));
  }

  /** Calls `finish` at `atMs`, or later if the disk hangs. Does nothing if the requesting process has exited by then. */
  finishAt(atMs: number, isStillNeeded: () => boolean, finish: () => void): void {
    this.queue.at(atMs, null, Phase.io, () => {
      if (!isStillNeeded()) return;
      if (this.hangsUntilMs <= this.queue.nowMs) return finish();
      this.delayedUntilMs = Math.max(this.delayedUntilMs, this.hangsUntilMs);
      this.finishAt(this.hangsUntilMs, isStillNeeded, finish);
    });
  }
}

/** Converts bytes to a string with one code unit per byte. The strings sort in the same order as the bytes and can be used as Map keys. */
export function keyOf(bytes: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, null, bytes) as string;
}

export function bytesOfKey(key: string): Uint8Array {
  const bytes = new Uint8Array(key.length);
  for (let i = 0; i < key.length; i++) bytes[i] = key.charCodeAt(i);
  return bytes;
}

const TAIL_MARKER_KEY = 'witness';

/**
 * One key-value store on a simulated disk. The tail marker, which records the end of the log, is modelled as a store with a single key.
 */
export class SimulatedStore {
  private readonly rows = new Map<string, Uint8Array>();
  /** The keys of `rows`, sorted. */
  private readonly keys: string[] = [];
  /** Writes that have completed but are not synced. */
  private unsynced: Write[] = [];
  private inFlight: Write[] = [];
  /** Completion handlers of the pending writes, in order. */
  private readonly finishers: (() => void)[] = [];
  private lastFinishMs = 0;
  /** Incremented on each crash, to cancel operations started by the previous process. */
  private generation = 0;

  constructor(
    private readonly disk: SimulatedDisk,
    private readonly name: StoreName,
    private readonly observer: DurableObserver,
  ) {}

  write(owner: EventOwner, changes: () => Change[], sync: boolean, done: (error: Error | null) => void): void {
    const { disk } = this;
    const { queue } = disk;
    const write: Write = { changes, carriedOut: null };
    const isFull = disk.fullUntilMs > queue.nowMs;
    const failed = disk.failNextWrite || isFull;
    if (failed) {
      disk.failNextWrite = false;
      disk.writeFailed = true;
    } else {
      this.inFlight.push(write);
    }
    this.lastFinishMs = Math.max(this.lastFinishMs, queue.nowMs + (sync ? disk.syncLatencyMs() : disk.latencyMs(disk.plan.writeMs)));
    this.finishers.push(() => {
      if (failed) {
        queue.after(0, owner, Phase.io, () =>
          done(new Error(isFull ? 'ENOSPC: no space left (simulated)' : 'EIO: input/output error (simulated)')),
        );
        return;
      }
      this.inFlight.shift();
      this.carryOut(write);
      if (sync && !disk.plan.syncsAreSkipped) this.makeDurable(this.unsynced.length);
      queue.after(0, owner, Phase.io, () => done(null));
    });
    // Always complete the oldest write, so that writes stay in order even if a hang ends early.
    this.finishAt(this.lastFinishMs, () => this.finishers.shift()?.());
  }

  read<T>(owner: EventOwner, readValue: () => T, done: (error: null, result: T) => void): void {
    const { disk } = this;
    this.finishAt(disk.queue.nowMs + disk.latencyMs(disk.plan.readMs), () => {
      const result = readValue();
      disk.queue.after(0, owner, Phase.io, () => done(null, result));
    });
  }

  row(key: string): Uint8Array | null {
    const value = this.rows.get(this.misdirected(key));
    return value === undefined ? null : value.slice();
  }

  /** Returns the key to read in place of `key`. This is `key` itself, or a random key if the disk is set to misdirect the next read. */
  private misdirected(key: string): string {
    const { disk } = this;
    if (!disk.misdirectNextRead || this.keys.length < 2 || !this.rows.has(key)) return key;
    disk.misdirectNextRead = false;
    disk.damaged = true;
    return this.keys[disk.random.below(this.keys.length)] ?? key;
  }

  range(gte: string, lt: string, limit: number, reverse: boolean): KeyValueRow[] {
    const from = this.position(gte);
    const to = this.position(lt);
    const found: KeyValueRow[] = [];
    for (let i = 0; i < to - from && found.length < limit; i++) {
      const key = this.keys[reverse ? to - 1 - i : from + i];
      const value = key === undefined ? undefined : this.rows.get(this.misdirected(key));
      if (key !== undefined && value !== undefined) found.push({ key: bytesOfKey(key), value: value.slice() });
    }
    return found;
  }

  deletionsOf(gte: string, lt: string): Change[] {
    return this.keys.slice(this.position(gte), this.position(lt)).map((key) => ({ key, value: null, before: null }));
  }

  crash(powerLoss: boolean): void {
    this.generation++;
    const { random } = this.disk;
    const writes = [...this.unsynced, ...this.inFlight];
    const kept = powerLoss ? random.below(writes.length + 1) : this.unsynced.length + random.below(this.inFlight.length + 1);
    for (const write of this.inFlight.slice(0, Math.max(0, kept - this.unsynced.length))) this.carryOut(write);
    for (const write of this.unsynced.splice(kept).reverse()) {
      for (const change of (write.carriedOut ?? []).reverse()) this.set(change.key, change.before);
    }
    this.inFlight = [];
    this.finishers.length = 0;
    // Make the surviving writes durable. On open, RocksDB flushes the writes that it recovers from its WAL to synced table files.
    this.makeDurable(this.unsynced.length);
    this.lastFinishMs = 0;
  }

  wipe(): void {
    this.generation++;
    this.rows.clear();
    this.keys.length = 0;
    this.unsynced = [];
    this.inFlight = [];
    this.finishers.length = 0;
  }

  copyFrom({ rows, keys }: SimulatedStore): void {
    for (const [key, value] of rows) this.rows.set(key, value);
    this.keys.push(...keys);
  }

  /** Flips one bit of a random value whose key is in [gte, lt). Returns false if there is no such value. */
  corrupt(gte: string, lt: string): boolean {
    const from = this.position(gte);
    const to = this.position(lt);
    if (to <= from) return false;
    const key = this.keys[from + this.disk.random.below(to - from)];
    const value = key === undefined ? undefined : this.rows.get(key);
    if (key === undefined || value === undefined || value.length === 0) return false;
    const damaged = value.slice();
    const at = this.disk.random.below(damaged.length);
    damaged[at] = (damaged[at] ?? 0) ^ (1 << this.disk.random.below(8));
    this.rows.set(key, damaged);
    this.disk.damaged = true;
    return true;
  }

  /** Simulates a torn write by zeroing the end of the last value. */
  tear(): boolean {
    for (let at = this.keys.length - 1; at >= 0; at--) {
      const key = this.keys[at] ?? '';
      const value = this.rows.get(key);
      if (value === undefined || value.length < 64) continue;
      this.rows.set(key, value.slice().fill(0, 1 + this.disk.random.below(value.length - 1)));
      this.disk.damaged = true;
      return true;
    }
    return false;
  }

  private finishAt(atMs: number, finish: () => void): void {
    const { generation, disk } = this;
    disk.finishAt(atMs, () => generation === this.generation, finish);
  }

  private carryOut(write: Write): void {
    const changes = write.changes();
    for (const change of changes) {
      change.before = this.rows.get(change.key) ?? null;
      this.set(change.key, change.value);
    }
    write.carriedOut = changes;
    this.unsynced.push(write);
  }

  private makeDurable(count: number): void {
    for (const write of this.unsynced.splice(0, count)) {
      for (const change of write.carriedOut ?? []) {
        if (change.value === null) this.observer.onDurableDelete(this.name, bytesOfKey(change.key));
        else this.observer.onDurablePut(this.name, bytesOfKey(change.key), change.value);
      }
      this.observer.onDurableBatch(this.name);
    }
  }

  private set(key: string, value: Uint8Array | null): void {
    const held = this.rows.has(key);
    if (value === null) {
      if (held) {
        this.rows.delete(key);
        this.keys.splice(this.position(key), 1);
      }
      return;
    }
    this.rows.set(key, value);
    if (held) return;
    const last = this.keys[this.keys.length - 1];
    if (last === undefined || last < key) this.keys.push(key);
    else this.keys.splice(this.position(key), 0, key);
  }

  /** Returns the index of the first key that is greater than or equal to `key`. */
  private position(key: string): number {
    let low = 0;
    let high = this.keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.keys[middle] ?? '') < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/**
 * The KeyValueStore implementation that one simulated process uses. Each operation first calls `effect`, at which point the process may
 * crash.
 */
export class StorePort implements KeyValueStore {
  constructor(
    private readonly store: SimulatedStore,
    private readonly owner: EventOwner,
    private readonly effect: () => void,
  ) {}

  batch(ops: readonly KeyValueOp[], sync: boolean, done: (error: Error | null) => void): void {
    this.effect();
    // Values are copied only when the disk executes the batch. This detects callers that modify a buffer before the callback runs.
    this.store.write(
      this.owner,
      () => ops.map((op) => ({ key: keyOf(op.key), value: op.type === 'put' ? op.value.slice() : null, before: null })),
      sync,
      done,
    );
  }

  get(key: Uint8Array, done: (error: Error | null, value: Uint8Array | null) => void): void {
    this.effect();
    const requestedKey = keyOf(key);
    this.store.read(this.owner, () => this.store.row(requestedKey), done);
  }

  scan(range: ScanRange, done: (error: Error | null, rows: readonly KeyValueRow[]) => void): void {
    this.effect();
    const gte = keyOf(range.gte);
    const lt = keyOf(range.lt);
    this.store.read(this.owner, () => this.store.range(gte, lt, range.limit, range.reverse === true), done);
  }

  clear(gte: Uint8Array, lt: Uint8Array, done: (error: Error | null) => void): void {
    this.effect();
    const from = keyOf(gte);
    const to = keyOf(lt);
    this.store.write(this.owner, () => this.store.deletionsOf(from, to), false, done);
  }

  close(done: (error: Error | null) => void): void {
    this.effect();
    this.store.write(this.owner, () => [], false, done);
  }
}

export class TailMarkerPort implements TailMarkerFile {
  constructor(
    private readonly store: SimulatedStore,
    private readonly owner: EventOwner,
    private readonly effect: () => void,
  ) {}

  read(done: (error: Error | null, content: Uint8Array | null) => void): void {
    this.effect();
    this.store.read(this.owner, () => this.store.row(TAIL_MARKER_KEY), done);
  }

  write(content: Uint8Array, sync: boolean, done: (error: Error | null) => void): void {
    this.effect();
    this.store.write(this.owner, () => [{ key: TAIL_MARKER_KEY, value: content.slice(), before: null }], sync, done);
  }

  close(done: (error: Error | null) => void): void {
    this.effect();
    this.store.write(this.owner, () => [], false, done);
  }
}
