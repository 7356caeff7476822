import type { SnapshotMeta } from '@grove/raft';
import type { Provenance, SnapshotInfo } from '@grove/storage';
import type { Tree } from '@grove/tree';
import type { Context } from '../context';
import { treeOptions } from './tree-options';

/** Target duration of log replay at startup. Extra snapshots are taken to meet it, within the CPU budget for snapshots. */
const REPLAY_MS = 1_000;
/**
 * Factor by which log replay at startup is slower than applying entries in normal operation, because the JIT is cold and other processes
 * may be starting too.
 */
const START_SLOWNESS = 2.5;
/** CPU time per MiB of snapshot across all threads, for copying, compression, writing and compaction. */
const COST_MS_PER_MIB = 13;
/** CPU budget, as a fraction of one core, for snapshots taken only to shorten replay. */
const COST_SHARE = 0.1;
/** Minimum interval between snapshots that are taken only to shorten replay, and between startup and the first such snapshot. */
const INTERVAL_MS_MIN = 5_000;

/**
 * Under disk pressure, a snapshot is taken early if the log since the last snapshot exceeds this multiple of that snapshot's size. The free
 * disk space must also be at least this multiple of the snapshot's size.
 */
const PRESSURE_GAIN = 2;
/**
 * Under disk pressure, a snapshot is also taken after this interval, because the previous snapshot may still contain data that has since
 * been deleted.
 */
const PRESSURE_INTERVAL_MS = 30_000;

/** A snapshot waits for its confirmation until the log has grown by this multiple of the amount that normally triggers a snapshot. */
const UNCONFIRMED_DISTANCE_FACTOR = 16;

const MIB = 1024 * 1024;

/** A request for a snapshot at or after `index`. */
interface SnapshotRequest {
  readonly index: number;
  readonly onStored: (stored: SnapshotInfo) => void;
}

/** Schedules snapshots, compacts the log after them, and installs snapshots received from the leader. */
export class SnapshotSchedule {
  private lastIndex = this.context.startup.recovered.position.index;
  private lastBytes = 0;
  /** When the last snapshot started, and the time spent applying entries since then. */
  private lastMs = this.context.nowMs();
  private applyMs = 0;
  private isDiskLow = false;
  private installing = false;
  /** Continuous backup still needs the log after this index. */
  private neededAfter = Infinity;
  /** The index of the last snapshot after which the log was compacted. */
  private previousIndex = 0;
  /** The index and the applied bytes of the last snapshot that shortened the log, or of the state that was loaded. */
  private compacted: { readonly index: number; readonly bytes: number } = { index: this.lastIndex, bytes: 0 };
  private replacementIndex = 0;
  private readonly requests = new Set<SnapshotRequest>();

  constructor(private readonly context: Context) {}

  start(): void {
    this.noteLevelOf(this.context.tree);
  }

  /**
   * Takes the feature level from a loaded state and records it in the log store. A level that this version does not support is not
   * recorded, because this version would then refuse to start.
   */
  private noteLevelOf({ featureLevel }: Tree): void {
    if (featureLevel <= this.context.options.featureLevel) this.context.logStore.noteLevel(featureLevel);
  }

  get isInstalling(): boolean {
    return this.installing;
  }

  /** The reason why no snapshot should be taken now, or null. */
  get obstacle(): string | null {
    if (this.context.digestGuard.isDisputed) return "this replica's state digest differs from a peer's";
    return this.context.snapshotPace.fits ? null : 'there is no room for a snapshot; free some disk space';
  }

  stop(): void {
    this.context.snapshots.stop();
  }

  /**
   * Calls `onStored` with a confirmed snapshot at or after `index`, taking a new snapshot as soon as possible if needed. Concurrent callers
   * share that snapshot. Returns a function that cancels the request.
   */
  request(index: number, onStored: (stored: SnapshotInfo) => void): () => void {
    const request = { index, onStored };
    this.requests.add(request);
    this.serveRequests();
    return () => {
      this.requests.delete(request);
    };
  }

  /** Keeps the log after `index`, but no more than the log since the previous snapshot, and nothing extra under disk pressure. */
  retainLogAfter(index: number): void {
    this.neededAfter = index;
  }

  /** True if a continuous backup reads this replica's log. */
  get isBackedUp(): boolean {
    return this.neededAfter !== Infinity;
  }

  /**
   * Takes a snapshot at or after `index` for a peer that cannot use the current one. It may remain unconfirmed, because that peer may be
   * needed for a majority.
   */
  replace(index: number): void {
    this.replacementIndex = index;
    this.serveRequests();
  }

  /** True if the snapshot in progress is needed even without a confirmation. */
  get isUrgent(): boolean {
    return this.mustCompact || this.isReplacementDue;
  }

  private get mustCompact(): boolean {
    return this.isDiskLow || this.hasGrown(this.compacted.index, this.compacted.bytes, UNCONFIRMED_DISTANCE_FACTOR);
  }

  /** The newest snapshot, if it may be backed up or replace the log. */
  get usable(): SnapshotInfo | null {
    const { newest } = this.context.snapshots;
    if (newest === null) return null;
    return this.context.snapshots.provenanceOf(newest.meta.index).status === 'confirmed' ? newest : null;
  }

  private get isReplacementDue(): boolean {
    return (
      this.replacementIndex > (this.context.snapshots.newest?.meta.index ?? 0) && this.replacementIndex <= this.context.apply.appliedIndex
    );
  }

  serveRequests(): void {
    // Do not serve requests while a snapshot is being installed, because the snapshot being installed has not been verified yet.
    if (this.installing || this.context.snapshots.isStopped || (this.requests.size === 0 && !this.isReplacementDue)) return;
    const { usable } = this;
    for (const request of [...this.requests]) {
      if (usable !== null && usable.meta.index >= request.index && this.requests.delete(request)) request.onStored(usable);
    }
    if (this.context.snapshots.isTaking || !this.context.apply.isAtBlockEnd) return;
    const newestIndex = this.context.snapshots.newest?.meta.index ?? -1;
    const hasRoom = this.context.snapshotPace.fits;
    if ((hasRoom && this.isReplacementDue) || [...this.requests].some(({ index }) => index > newestIndex)) this.take();
  }

  /** Called after log entries are applied, with the time that applying them took. */
  onApplied(durationMs: number): void {
    this.applyMs += durationMs;
    if (this.context.snapshots.isTaking || this.installing || !this.context.apply.isAtBlockEnd) return;
    if (this.isDue()) this.take();
    else this.serveRequests();
  }

  private isDue(): boolean {
    if (this.hasGrown(this.lastIndex, this.lastBytes, 1)) return true;
    // No client waits for a restart during an import.
    if (this.isImporting) return false;
    if (!this.context.snapshotPace.fits || this.applyMs * START_SLOWNESS < REPLAY_MS) return false;
    return this.isAffordable(INTERVAL_MS_MIN);
  }

  /** Returns true if the log since a snapshot is at least `factor` times the amount that triggers the next one. */
  private hasGrown(index: number, bytes: number, factor: number): boolean {
    const { apply, raft, snapshotPace } = this.context;
    if (raft.distances.entriesBetween(index, apply.appliedIndex) >= factor * snapshotPace.everyEntries) return true;
    return apply.appliedBytes - bytes >= factor * this.intervalBytes;
  }

  /**
   * The amount of log that triggers a snapshot. An import adds its whole log to the state, so with a fixed interval, the cost of its
   * snapshots would grow with the square of its size. The state may therefore double between them.
   */
  private get intervalBytes(): number {
    const { everyBytes } = this.context.snapshotPace;
    return this.isImporting ? Math.max(everyBytes, this.newestBytes) : everyBytes;
  }

  private get isImporting(): boolean {
    return this.context.tree.imports.phase === 'importing';
  }

  private isAffordable(intervalMsMin: number): boolean {
    const costMs = (this.newestBytes / MIB) * COST_MS_PER_MIB;
    return this.context.nowMs() - this.lastMs >= Math.max(intervalMsMin, costMs / COST_SHARE);
  }

  private get newestBytes(): number {
    return this.context.snapshots.newest?.bytes ?? 0;
  }

  /**
   * Under disk pressure, keeps only the newest snapshot and takes the next one sooner. Deleting znodes frees no disk space until the next
   * snapshot is taken, because the log and older snapshots still contain the deleted data.
   */
  checkSpace(): void {
    const { disk } = this.context;
    if (disk.isReached !== this.isDiskLow) {
      this.isDiskLow = disk.isReached;
      this.context.snapshots.keep(this.isDiskLow ? 1 : this.context.options.snapshotsKept);
    }
    if (!disk.isReached || this.context.snapshots.isTaking || this.installing || !this.context.apply.isAtBlockEnd) return;
    if ((disk.freeBytes ?? 0) < this.newestBytes * PRESSURE_GAIN) return;
    const logBytes = this.context.apply.appliedBytes - this.lastBytes;
    const isLong = logBytes > Math.max(MIB, this.newestBytes * PRESSURE_GAIN);
    const isChanged = this.context.apply.appliedIndex > this.lastIndex;
    if (isLong || (isChanged && this.isAffordable(PRESSURE_INTERVAL_MS))) this.take();
  }

  private take(): void {
    const position = this.context.apply.position;
    this.lastIndex = position.index;
    this.lastBytes = this.context.apply.appliedBytes;
    this.lastMs = this.context.nowMs();
    this.applyMs = 0;
    this.context.snapshots.take(this.context.tree, position, this.context.committedConfig, (error, stored) => {
      if (error !== null) {
        this.context.host.fatal('failed to write a snapshot', error);
        return;
      }
      if (stored !== null) this.afterTaken(stored);
      this.serveRequests();
    });
  }

  /** Compacts the log after a snapshot, retaining a tail for followers that lag slightly. */
  private afterTaken(stored: SnapshotInfo): void {
    if (this.installing) return;
    // Without a confirmation, keep the log while there is space, so that the state can still be rebuilt from the previous snapshot.
    if (this.usable === null && !this.mustCompact) {
      this.compact(stored, 0, () => undefined);
      return;
    }
    this.compacted = { index: this.lastIndex, bytes: this.lastBytes };
    const neededAfter = this.isDiskLow ? Infinity : Math.max(this.neededAfter, this.previousIndex);
    this.previousIndex = stored.meta.index;
    const keptAfter = Math.min(
      neededAfter,
      this.context.raft.distances.indexBefore(stored.meta.index, this.context.snapshotPace.keptEntries),
    );
    this.compact(stored, keptAfter, () => undefined);
  }

  /** Compacts the log up to `index` without retaining a tail. The newest snapshot must reach `index`, and none may be being installed. */
  compactTo(index: number, done: () => void): void {
    const { newest } = this.context.snapshots;
    if (newest === null || newest.meta.index < index || this.installing) throw new Error(`cannot compact the log to index ${index} now`);
    this.compact(newest, index, done);
  }

  private compact(stored: SnapshotInfo, index: number, done: () => void): void {
    const compactTo = this.context.logStore.blockEndAtOrBefore(Math.max(this.context.logStore.logStart.index, index));
    this.context.step({ type: 'snapshotTaken', meta: stored.meta, chunks: stored.chunks, compactTo });
    if (compactTo.index <= this.context.logStore.logStart.index) {
      done();
      return;
    }
    this.context.logStore.compactTo(compactTo, (error) => {
      if (error !== null) this.context.host.fatal('failed to compact the log', error);
      else done();
    });
  }

  /**
   * Installs a fully received snapshot: verifies it by loading it, resets the log to its index, and then replaces the state. A crash
   * between these steps is safe, because startup finds a verified snapshot and resets the log to it if necessary.
   */
  install(meta: SnapshotMeta, provenance: Provenance, onRejected: () => void): void {
    this.installing = true;
    this.context.snapshots.cancel();
    this.context.apply.setPaused(true);
    const failed = (reason: string): void => {
      this.context.host.log('error', `rejected the leader's snapshot at index ${meta.index}: ${reason}`);
      onRejected();
      this.context.snapshots.discard(meta.index, (error) => {
        if (error !== null) this.context.host.fatal('failed to delete a snapshot', error);
        else this.finish(meta, false);
      });
    };
    this.context.snapshots.finishReceive(meta.index, provenance, (error, stored) => {
      if (error !== null) {
        this.context.host.fatal('failed to finalize a received snapshot', error);
        return;
      }
      if (stored === null) {
        failed('chunks are missing');
        return;
      }
      this.context.snapshots.load(stored, treeOptions(this.context.options), (loadError, loaded, defect) => {
        if (loadError !== null) {
          this.context.host.fatal('failed to read a snapshot', loadError);
          return;
        }
        if (loaded === null) {
          failed(defect?.reason ?? 'unknown');
          return;
        }
        this.takeOver(loaded.tree, meta);
      });
    });
  }

  private takeOver(tree: Tree, meta: SnapshotMeta): void {
    const log = this.context.logStore;
    const reset = (): void => {
      log.resetTo({ index: meta.index, term: meta.term, chain: meta.chain }, meta.config, (error) => {
        if (error !== null) {
          this.context.host.fatal('failed to reset the log to a snapshot', error);
          return;
        }
        this.lastIndex = meta.index;
        this.lastBytes = this.context.apply.appliedBytes;
        this.compacted = { index: this.lastIndex, bytes: this.lastBytes };
        this.applyMs = 0;
        this.noteLevelOf(tree);
        this.context.live.onSnapshotInstalled(tree, meta);
        this.finish(meta, true);
        this.context.host.log('info', 'installed a snapshot from the leader', { index: meta.index, znodes: tree.znodeCount });
      });
    };
    // First delete the log blocks that the snapshot covers, a few at a time. Resetting the log deletes everything in a single batch, which
    // would stall the event loop for about 500 ms with 200,000 blocks.
    const covered = log.blockEndAtOrBefore(meta.index);
    if (covered.index <= log.logStart.index) {
      reset();
      return;
    }
    log.compactTo(covered, (error) => {
      if (error !== null) this.context.host.fatal('failed to compact the log', error);
      else reset();
    });
  }

  private finish(meta: SnapshotMeta, ok: boolean): void {
    this.installing = false;
    this.context.step({ type: 'snapshotInstalled', meta, ok });
    this.context.apply.setPaused(false);
    this.serveRequests();
  }
}
