import type { ClusterConfig, Input, LogPosition, ReplicaId, SnapshotMeta } from '@grove/raft';
import type { LogStore, SnapshotInfo } from '@grove/storage';
import type { TreeApi } from '@grove/tree';
import type { Clock, EngineOptions, Host, TimerHandle } from '../ports';
import type { Snapshots } from './snapshots';
import { treeOptions } from './startup';
import type { Recovered } from './startup';

/** A start is to replay no more than takes about so long, if snapshots can be had for their share. */
const REPLAY_MS = 1_000;
/** A start applies so much slower than a replica that has run for a while: its code is not compiled yet, and the others of the machine start too. */
const START_SLOWNESS = 2.5;
/** What a MiB of a snapshot costs in CPU time, all threads together: to copy, to compress, to write, to compact. */
const COST_MS_PER_MIB = 13;
/** Of one core, for the snapshots that are taken to keep starts short. */
const COST_SHARE = 0.1;
/** They are no closer together; and a replica that has just started has more urgent things to do. */
const INTERVAL_MS_MIN = 5_000;

/** How often it is looked whether the disk is short of space. */
const SHORTAGE_LOOK_MS = 2_000;
/** Then a snapshot is worth its own bytes if the log that it lets go is so much longer; and there must be so much room for it. */
const SHORTAGE_GAIN = 2;
/** Or if it is so much newer than the last one, for what was deleted meanwhile is in that one still. */
const SHORTAGE_INTERVAL_MS = 30_000;

/** While the state is disputed, the log may grow to this multiple of the usual distance between snapshots. */
const DISPUTED_DISTANCE_FACTOR = 16;

const MIB = 1024 * 1024;

export interface SnapshotEvents {
  tree(): TreeApi;
  position(): LogPosition;
  /** The state is that at `position`. */
  isAtBlockEnd(): boolean;
  appliedBytes(): number;
  config(): ClusterConfig;
  /** The disk is short of space, and has so much left; null: it is not. */
  shortage(): { readonly freeBytes: number } | null;
  /** Whether this replica's digest differs from a peer's, and no majority has decided yet. */
  isDisputed(): boolean;
  step(input: Input): void;
  setApplyPaused(paused: boolean): void;
  /** From now on this is the state. */
  replaceState(tree: TreeApi, meta: SnapshotMeta): void;
}

/** Somebody waits for a snapshot of a state that is not before this index. */
interface Wanted {
  readonly index: number;
  readonly onStored: (stored: SnapshotInfo) => void;
}

/** When snapshots are taken, what they allow to drop from the log, and how one from the leader becomes this replica's state. */
export class SnapshotSchedule {
  private lastIndex: number;
  private lastBytes = 0;
  /** When the last one began, and what it took to apply all behind it. */
  private lastMs: number;
  private applyMs = 0;
  private isShort = false;
  private timer: TimerHandle;
  private installing = false;
  private readonly log: LogStore;
  private readonly wanted = new Set<Wanted>();

  constructor(
    private readonly options: EngineOptions,
    private readonly snapshots: Snapshots,
    recovered: Recovered,
    private readonly clock: Clock,
    private readonly host: Host,
    private readonly events: SnapshotEvents,
  ) {
    this.log = recovered.log;
    this.lastIndex = recovered.position.index;
    this.lastMs = clock.nowMs();
    this.timer = this.lookLater();
    this.noteLevelOf(recovered.tree);
  }

  /** Of a state that was just loaded. Never one that this version would refuse at its next start. */
  private noteLevelOf({ featureLevel }: TreeApi): void {
    if (featureLevel <= this.options.featureLevel) this.log.noteLevel(featureLevel);
  }

  get isInstalling(): boolean {
    return this.installing;
  }

  stop(): void {
    this.clock.clearTimer(this.timer);
    this.snapshots.stop();
  }

  /**
   * Calls back with a snapshot on disk of a state that is not before this index: one that is there, or the next, which is taken as soon as can be.
   * Those who come meanwhile share it. The answer ends the waiting.
   */
  want(index: number, onStored: (stored: SnapshotInfo) => void): () => void {
    const wanted = { index, onStored };
    this.wanted.add(wanted);
    this.serveWanted();
    return () => {
      this.wanted.delete(wanted);
    };
  }

  private serveWanted(): void {
    // What is being installed is not proven yet.
    if (this.installing || this.wanted.size === 0 || this.snapshots.isStopped) return;
    const { newest } = this.snapshots;
    for (const wanted of [...this.wanted]) {
      if (newest !== null && newest.meta.index >= wanted.index && this.wanted.delete(wanted)) wanted.onStored(newest);
    }
    if (this.wanted.size > 0 && !this.snapshots.isTaking && this.events.isAtBlockEnd()) this.take();
  }

  /** Some blocks were applied, which took so long. */
  onApplied(durationMs: number): void {
    this.applyMs += durationMs;
    if (this.snapshots.isTaking || this.installing || !this.events.isAtBlockEnd()) return;
    if (this.isDue()) this.take();
    else this.serveWanted();
  }

  private isDue(): boolean {
    const { options, events } = this;
    // A snapshot of a disputed state could be sent to a lagging replica, which would then confirm a wrong digest instead of replaying the log.
    const isDisputed = events.isDisputed();
    const factor = isDisputed ? DISPUTED_DISTANCE_FACTOR : 1;
    if (events.position().index - this.lastIndex >= factor * options.snapshotEveryEntries) return true;
    if (events.appliedBytes() - this.lastBytes >= factor * options.snapshotEveryBytes) return true;
    if (isDisputed) return false;
    // Infinite while there is no room for one.
    if (options.snapshotEveryEntries === Infinity || this.applyMs * START_SLOWNESS < REPLAY_MS) return false;
    return this.isAffordable(INTERVAL_MS_MIN);
  }

  private isAffordable(intervalMsMin: number): boolean {
    const costMs = (this.newestBytes / MIB) * COST_MS_PER_MIB;
    return this.clock.nowMs() - this.lastMs >= Math.max(intervalMsMin, costMs / COST_SHARE);
  }

  private get newestBytes(): number {
    return this.snapshots.newest?.bytes ?? 0;
  }

  private lookLater(): TimerHandle {
    return this.clock.setTimer(SHORTAGE_LOOK_MS, () => {
      this.lookAtSpace();
      this.timer = this.lookLater();
    });
  }

  /**
   * Where the disk is short of space, the newest snapshot is enough, and the next one comes sooner: deletions bring no space back before, for what was deleted
   * is in the log and in older snapshots still.
   */
  private lookAtSpace(): void {
    const shortage = this.events.shortage();
    if ((shortage !== null) !== this.isShort) {
      this.isShort = shortage !== null;
      this.snapshots.keep(this.isShort ? 1 : this.options.snapshotsKept);
    }
    if (shortage === null || this.snapshots.isTaking || this.installing || !this.events.isAtBlockEnd()) return;
    if (shortage.freeBytes < this.newestBytes * SHORTAGE_GAIN) return;
    const logBytes = this.events.appliedBytes() - this.lastBytes;
    const isLong = logBytes > Math.max(MIB, this.newestBytes * SHORTAGE_GAIN);
    const isChanged = this.events.position().index > this.lastIndex;
    if (isLong || (isChanged && this.isAffordable(SHORTAGE_INTERVAL_MS))) this.take();
  }

  private take(): void {
    const position = this.events.position();
    this.lastIndex = position.index;
    this.lastBytes = this.events.appliedBytes();
    this.lastMs = this.clock.nowMs();
    this.applyMs = 0;
    this.snapshots.take(this.events.tree(), position, this.events.config(), (error, stored) => {
      if (error !== null) {
        this.host.fatal('a snapshot could not be written', error);
        return;
      }
      if (stored !== null) this.afterTaken(stored);
      this.serveWanted();
    });
  }

  /** A complete snapshot: the log before it may go, but for a tail that followers a little behind can still be served from. */
  private afterTaken(stored: SnapshotInfo): void {
    if (this.installing) return;
    const compactTo = this.log.blockEndAtOrBefore(Math.max(this.log.logStart.index, stored.meta.index - this.options.logKeepEntries));
    this.events.step({ type: 'snapshotTaken', meta: stored.meta, chunks: stored.chunks, compactTo });
    if (compactTo.index <= this.log.logStart.index) return;
    this.log.compactTo(compactTo, (error) => {
      if (error !== null) this.host.fatal('the log could not be compacted', error);
    });
  }

  loadChunk(peer: ReplicaId, lastIndex: number, chunk: number): void {
    this.snapshots.readChunk(lastIndex, chunk, (error, data) => {
      if (error !== null) this.host.fatal('a snapshot could not be read', error);
      else this.events.step({ type: 'chunkLoaded', peer, lastIndex, chunk, data });
    });
  }

  storeChunk(from: ReplicaId, meta: SnapshotMeta, chunk: number, chunks: number, data: Uint8Array): void {
    this.snapshots.storeChunk(meta, chunk, chunks, data, (error, ok) => {
      if (error !== null) this.host.fatal('a snapshot could not be written', error);
      else this.events.step({ type: 'chunkStored', from, lastIndex: meta.index, chunk, ok });
    });
  }

  /**
   * All chunks are here: prove them by loading, then make the log start at their end, then take the state. Whatever
   * a crash leaves in between is sound: a proven snapshot beside a log that it covers or continues.
   */
  install(meta: SnapshotMeta): void {
    this.installing = true;
    this.events.setApplyPaused(true);
    const failed = (flaw: string): void => {
      this.host.log('error', `the snapshot at ${meta.index} from the leader is refused: ${flaw}`);
      this.snapshots.discard(meta.index, (error) => {
        if (error !== null) this.host.fatal('a snapshot could not be removed', error);
        else this.finish(meta, false);
      });
    };
    this.snapshots.finishReceive(meta.index, (error, stored) => {
      if (error !== null) {
        this.host.fatal('a snapshot could not be finished', error);
        return;
      }
      if (stored === null) {
        failed('chunks are missing');
        return;
      }
      this.snapshots.load(stored, treeOptions(this.options), (loadError, loaded, flaw) => {
        if (loadError !== null) {
          this.host.fatal('a snapshot could not be read', loadError);
          return;
        }
        if (loaded === null) {
          failed(flaw?.reason ?? 'unknown');
          return;
        }
        this.takeOver(loaded.tree, meta);
      });
    });
  }

  private takeOver(tree: TreeApi, meta: SnapshotMeta): void {
    const { log } = this;
    const reset = (): void => {
      log.resetTo({ index: meta.index, term: meta.term, chain: meta.chain }, meta.config, (error) => {
        if (error !== null) {
          this.host.fatal('the log could not be reset to a snapshot', error);
          return;
        }
        this.lastIndex = meta.index;
        this.lastBytes = this.events.appliedBytes();
        this.applyMs = 0;
        this.noteLevelOf(tree);
        this.events.replaceState(tree, meta);
        this.finish(meta, true);
        this.host.log('info', 'state taken from a snapshot of the leader', { index: meta.index, znodes: tree.znodeCount });
      });
    };
    // What the snapshot covers is deleted in parts before: the reset is one batch, and with 200,000 blocks that would be a turn of half a second.
    const covered = log.blockEndAtOrBefore(meta.index);
    if (covered.index <= log.logStart.index) {
      reset();
      return;
    }
    log.compactTo(covered, (error) => {
      if (error !== null) this.host.fatal('the log could not be compacted', error);
      else reset();
    });
  }

  private finish(meta: SnapshotMeta, ok: boolean): void {
    this.installing = false;
    this.events.step({ type: 'snapshotInstalled', meta, ok });
    this.events.setApplyPaused(false);
    this.serveWanted();
  }
}
