import type { Block, ClusterConfig, HardState, LogPosition } from '@grove/raft';
import { BOOTSTRAP_LINEAGE, type Lineage } from '@grove/wire';
import { endOf, LOG_ORIGIN, openBlock, previousChainOf } from './block-codec';
import { BlockIndex, indexed, type IndexedBlock } from './block-index';
import { ALL_END, ALL_START, blockKey, LogKey } from './log-keys';
import { emptyLogOf, verifyLog, type VerifiedLog } from './log-verification';
import { attempt } from './optional-methods';
import type { Attempted, KeyValueOp, KeyValueStore, TailMarkerFile } from './ports';
import {
  encodeBootstrapDecision,
  encodeConfigRecord,
  encodeCounter,
  encodeHardState,
  encodeIdentity,
  encodeLineage,
  encodeLogBase,
  encodeText,
  type BootstrapDecision,
  type DataDirectoryIdentity,
} from './record-codec';
import type { TailMarker } from './tail-marker-codec';
import { TailMarkerWriter } from './tail-marker-writer';
import { WriteQueue } from './write-queue';

export interface LogStoreOptions {
  /** Name of this replica's cluster. A data directory that belongs to a different cluster is refused. */
  readonly clusterName: string;
  /** Called if a background write fails, such as an unsynced update of the tail marker file. The process must then exit. */
  readonly onFailure?: (error: Error) => void;
  /**
   * Runs a callback after a short delay. Used to batch updates of the tail marker (the file that records the end of the log). By default,
   * each update is written immediately.
   */
  readonly later?: (run: () => void) => void;
  /** Description of any data loss that the underlying store reported. If set, the log is treated as corrupted. */
  readonly lost?: string | null;
  /** Highest feature level that this version supports (default 1). A data directory at a higher level is refused. */
  readonly levelMax?: number;
}

/** The state of a data directory when it was opened. */
export type OpenedLog =
  /** The data directory has never been formatted. */
  | { readonly kind: 'empty'; readonly store: LogStore }
  /**
   * The data directory was in use, but its identity, term or vote is lost. Unless `resume` is set, the replica can continue only as a new
   * member. To do so, call `format` with a new incarnation (data directory ID). `format` then marks the data directory as `replaced`.
   */
  | {
      readonly kind: 'termLost';
      readonly reason: string;
      readonly store: LogStore;
      /**
       * Present if the log's key-value store is lost but the tail marker (a separate file with a copy of the term and vote) is intact.
       * Calling this function lets the replica continue as the same member, with the term and vote from the tail marker and an empty log
       * that is marked as corrupted. Nothing is written until this function is called.
       */
      readonly resume?: (done: (error: Error | null, opened: OpenedLog | null) => void) => void;
    }
  /** The data directory has an unsupported format or belongs to another cluster, and must not be modified. */
  | { readonly kind: 'refused'; readonly reason: string }
  | {
      readonly kind: 'formed';
      readonly store: LogStore;
      readonly incarnation: string;
      readonly clusterName: string;
      /** True if the data directory was reformatted after losing its term. Such a replica never bootstraps a cluster. */
      readonly replaced: boolean;
      readonly hardState: HardState;
      /** The log position before the first block. */
      readonly logStart: LogPosition;
      readonly blocks: readonly Block[];
      /** True if the log is corrupted. The replica must not vote until `markRepaired` is called, even after a restart. */
      readonly damaged: boolean;
      readonly damage: string | null;
      readonly initialConfig: ClusterConfig | null;
      /** The configuration passed to the last `resetTo` call. */
      readonly startConfig: ClusterConfig | null;
      /** The commit index last recorded by the previous process, or 0 if unknown. */
      readonly committed: number;
      /** Number of times the log has been opened, including this time. The same value is never returned twice. */
      readonly bootCounter: number;
    };

/**
 * Maximum number of log blocks that compaction deletes in one unsynced batch. Limits how long a synced write can wait behind a compaction.
 */
const COMPACTION_SLICE = 512;

/**
 * The durable Raft log of one replica, built on a key-value store and the tail marker file. Every change is one synced batch. The tail
 * marker keeps a second copy of the term, the vote and the end of the log (see DESIGN.md).
 *
 * Callbacks run in call order. After the first I/O error, pending calls fail with that error, later calls never complete, and nothing more
 * is written; the process must exit. A call that would leave a gap in the log is a bug in the caller, and throws.
 */
export class LogStore {
  private readonly queue: WriteQueue;
  private index = new BlockIndex(LOG_ORIGIN, []);
  private writer: TailMarkerWriter | null = null;
  private identity: DataDirectoryIdentity | null = null;
  private currentHardState: HardState = { term: 0, votedFor: null };
  private cuts = 0;
  private bootCount = 0;
  private currentDamage: string | null = null;
  private replacing = false;
  private isSoleVoter: boolean | undefined;
  private currentLineage = BOOTSTRAP_LINEAGE;
  private decision: BootstrapDecision | null = null;
  private lastWrittenCommitIndex = 0;
  private lastPurgedZxid = 0;
  /** The commit position that will be persisted together with the next appended blocks. */
  private committed: LogPosition | null = null;
  private committedBefore: LogPosition | null = null;

  private constructor(
    private readonly kv: KeyValueStore,
    private readonly tailMarkerFile: TailMarkerFile,
    private readonly options: LogStoreOptions,
  ) {
    this.queue = new WriteQueue(kv, (error) => options.onFailure?.(error));
  }

  /**
   * Opens and verifies the log. If the log is formatted, also increments the boot counter and deletes the blocks that fail verification, in
   * one synced batch.
   */
  static open(
    kv: KeyValueStore,
    tailMarker: TailMarkerFile,
    options: LogStoreOptions,
    done: (error: Error | null, opened: OpenedLog | null) => void,
  ): void {
    const store = new LogStore(kv, tailMarker, options);
    verifyLog(kv, tailMarker, options.lost ?? null, options.levelMax ?? 1, (error, verified, found) => {
      if (error !== null || verified === null) return done(error, null);
      store.isSoleVoter = found?.soleVoter;
      store.finishOpen(verified, done);
    });
  }

  /** The highest feature level that this log has ever recorded, even if that entry was not committed. */
  get level(): number {
    return this.identity?.level ?? 1;
  }

  get logStart(): LogPosition {
    return this.index.start;
  }

  /** The end of the log, including blocks passed to `persist` that are not durable yet. */
  get logEnd(): LogPosition {
    return this.index.end;
  }

  get hardState(): HardState {
    return this.currentHardState;
  }

  /** Total size of the retained blocks, in bytes. */
  get byteLength(): number {
    return this.index.byteLength;
  }

  get blockCount(): number {
    return this.index.length;
  }

  get bootCounter(): number {
    return this.bootCount;
  }

  /** The current and earlier IDs of the cluster that this data directory belongs to. */
  get lineage(): Lineage {
    return this.currentLineage;
  }

  /** Null if this replica was not an initial member, or if the cluster was recovered, or bootstrapped by 0.6.0 or earlier. */
  get bootstrapDecision(): BootstrapDecision | null {
    return this.decision;
  }

  /** The last value passed to `notePurged`, by this or an earlier process; 0 if there is none. */
  get purgedZxid(): number {
    return this.lastPurgedZxid;
  }

  /** Describes the log's corruption, or null if the log is intact. */
  get damage(): string | null {
    return this.currentDamage;
  }

  get damaged(): boolean {
    return this.currentDamage !== null;
  }

  /**
   * The last value passed to `noteSoleVoter`, by this or an earlier process; undefined if unknown. The value survives the loss of the
   * key-value store.
   */
  get soleVoter(): boolean | undefined {
    return this.isSoleVoter;
  }

  /**
   * Records whether this replica is the only voter. If the replica later starts without its log, the recorded value shows whether there is
   * a peer from which the log can be recovered.
   */
  noteSoleVoter(soleVoter: boolean): void {
    if (soleVoter === this.isSoleVoter) return;
    this.isSoleVoter = soleVoter;
    this.updateTailMarker({ soleVoter }, () => undefined);
  }

  /**
   * Returns the last block boundary at or before `index`, or the log's start if there is none. The result is a valid argument for
   * `compactTo`.
   */
  blockEndAtOrBefore(index: number): LogPosition {
    return this.index.endAtOrBefore(index);
  }

  /**
   * Deletes the store's contents and creates an empty log. The tail marker file is written first, but its `formed` flag is set only after
   * everything else has been written, so that an interrupted format is not mistaken for data loss.
   */
  format(incarnation: string, clusterName: string, done: (error: Error | null) => void): void {
    const replaced = this.replacing || this.identity !== null;
    this.currentLineage = BOOTSTRAP_LINEAGE;
    this.decision = null;
    this.isSoleVoter = undefined;
    this.lastPurgedZxid = 0;
    const identity: DataDirectoryIdentity = { incarnation, clusterName, replaced, level: 1 };
    const tailMarker: TailMarker = {
      incarnation,
      hardState: { term: 0, votedFor: null },
      lastIndex: 0,
      lastChain: 0,
      cuts: 0,
      bootCounter: 1,
      formed: false,
      replaced,
      damaged: false,
    };
    this.initializeState(identity, tailMarker, new BlockIndex(LOG_ORIGIN, []), null);
    const job = this.queue.reserve(done);
    this.updateTailMarker({}, () => {
      this.kv.clear(ALL_START, ALL_END, (clearError) => {
        if (clearError !== null) return this.queue.fail(clearError);
        const ops: KeyValueOp[] = [
          put(LogKey.identity, encodeIdentity(identity)),
          put(LogKey.hardState, encodeHardState(this.currentHardState)),
          put(LogKey.base, encodeLogBase({ start: LOG_ORIGIN, cuts: 0 })),
          put(LogKey.bootCounter, encodeCounter(1)),
        ];
        this.queue.write(ops, true, () => this.updateTailMarker({ formed: true }, () => this.queue.complete(job)), null);
      });
    });
  }

  /** Persists the initial members of the cluster. Must complete before the replica uses them to bootstrap. */
  saveInitialConfig(
    config: ClusterConfig,
    lineage: Lineage,
    decision: BootstrapDecision | null,
    done: (error: Error | null) => void,
  ): void {
    this.currentLineage = lineage;
    this.decision = decision;
    const ops = [put(LogKey.initialConfig, encodeConfigRecord(config))];
    if (lineage.id !== '') ops.push(put(LogKey.lineage, encodeLineage(lineage)));
    if (decision !== null) ops.push(put(LogKey.bootstrap, encodeBootstrapDecision(decision)));
    this.queue.write(ops, true, null, done);
  }

  /**
   * Implements the Raft core's persist effect as one synced batch: removes the blocks with firstIndex ≥ truncateFrom, appends `blocks` and
   * saves the hard state. `done` runs once the batch and any required update of the tail marker file are durable.
   */
  persist(hardState: HardState | null, truncateFrom: number | null, blocks: readonly Block[], done: (error: Error | null) => void): void {
    this.checkHardState(hardState);
    const ops: KeyValueOp[] = [];
    const removed = truncateFrom === null ? [] : this.truncate(truncateFrom);
    for (const block of removed) ops.push({ type: 'delete', key: blockKey(block.firstIndex) });
    const cut = removed.length > 0;
    if (cut) this.cuts += 1;
    if (cut) ops.push(this.basePut());
    const changed =
      hardState !== null && (hardState.term !== this.currentHardState.term || hardState.votedFor !== this.currentHardState.votedFor);
    if (hardState !== null) {
      this.currentHardState = hardState;
      ops.push(put(LogKey.hardState, encodeHardState(hardState)));
    }
    // The blocks come last, because RocksDB copies the whole batch when it has to grow.
    if (blocks.length > 0) this.putCommitted(ops);
    const appended: IndexedBlock[] = [];
    for (const block of blocks) {
      appended.push(this.append(block));
      ops.push({ type: 'put', key: blockKey(block.firstIndex), value: block.bytes });
      // Raise the stored feature level in the same batch as the block, so that an older Grove version refuses to open the log instead of
      // treating the block as corrupted.
      if (block.level !== undefined) this.raiseLevel(block.level, ops);
    }
    const end = this.index.end;
    const cuts = this.cuts;

    const job = this.queue.write(
      ops,
      true,
      () => {
        for (const block of appended) block.synced = true;
        // After a truncation, the end of the log that is recorded in the tail marker file is no longer valid, so sync the file before
        // acknowledging the write.
        if (cut) {
          this.queue.wait(job);
          this.updateTailMarker({ lastIndex: end.index, lastChain: end.chain, cuts }, () => this.queue.complete(job));
        } else this.updateTailMarker({ lastIndex: end.index, lastChain: end.chain }, null);
      },
      done,
    );
    if (changed && hardState !== null) {
      this.queue.wait(job);
      this.updateTailMarker({ hardState }, () => this.queue.complete(job));
    }
  }

  /**
   * Reads and verifies blocks, starting with the block that begins at `fromIndex`. Reads up to `maxBytes`, but at least one block. The
   * result is empty if no block begins at `fromIndex`, or if that block is not durable yet or has since been removed.
   */
  loadBlocks(fromIndex: number, maxBytes: number, done: (error: Error | null, blocks: readonly Block[]) => void): void {
    const first = this.index.countBefore(fromIndex);
    const toRead: IndexedBlock[] = [];
    let bytes = 0;
    for (let n = first; ; n++) {
      const block = this.index.at(n);
      if (block === undefined || !block.synced) break;
      if (n === first && block.firstIndex !== fromIndex) break;
      bytes += block.byteLength;
      if (toRead.length > 0 && bytes > maxBytes) break;
      toRead.push(block);
    }
    const last = toRead[toRead.length - 1];
    // Scan even if there is nothing to read, so that the callback is never synchronous.
    const lt = blockKey(last === undefined ? fromIndex : last.firstIndex + 1);
    this.kv.scan({ gte: blockKey(fromIndex), lt, limit: Math.max(1, toRead.length) }, (error, rows) => {
      if (error !== null) return done(error, []);
      const blocks: Block[] = [];
      for (const [n, expected] of toRead.entries()) {
        // Stop if this block was truncated or compacted away during the scan. The blocks read so far are still valid.
        const held = this.index.at(this.index.countBefore(expected.firstIndex));
        if (held === undefined || held.firstIndex !== expected.firstIndex || held.chain !== expected.chain) break;
        const row = rows[n];
        const previous = blocks[blocks.length - 1];
        const opened = row === undefined ? null : openBlock(row.value, previous === undefined ? null : endOf(previous));
        if (opened === null || !opened.ok || opened.block.chain !== expected.chain) {
          const reason = opened === null ? 'the block is missing' : opened.ok ? 'a different block is stored at that index' : opened.reason;
          return done(new Error(`cannot read the log block at index ${expected.firstIndex}: ${reason}`), []);
        }
        blocks.push(opened.block);
      }
      done(null, blocks);
    });
  }

  /** Calls back once everything passed to `persist` so far is durable, or has failed. The call may be synchronous. */
  whenDurable(done: (error: Error | null) => void): void {
    this.queue.complete(this.queue.reserve(done));
  }

  /**
   * Calls back once every block passed to `persist` has reached the key-value store, whose files another process can read. A block may be
   * applied before this replica has written it, and then stays in the journal for a moment.
   */
  flush(done: (error: Error | null) => void): void {
    // A read makes the journal flush its records.
    this.whenDurable((error) => (error === null ? this.kv.get(LogKey.base, (readError) => done(readError)) : done(error)));
  }

  /**
   * Records the commit index, so that a replica that restarts without a quorum can apply entries beyond its snapshot. Called periodically.
   * The index is written together with the next appended blocks, because a separate unsynced batch would force the next write to bypass the
   * journal.
   */
  noteCommitted(index: number): void {
    const end = this.index.endAtOrBefore(index);
    if (end.index > (this.committed?.index ?? this.lastWrittenCommitIndex) && this.currentDamage === null) this.committed = end;
  }

  /**
   * Writes the commit index from `noteCommitted` in a separate unsynced batch, if that index has been waiting to be written since the
   * previous call of this method. Called less often than `noteCommitted`.
   */
  writeCommittedIfIdle(): void {
    if (this.committed !== null && this.committed === this.committedBefore) this.writeCommitted();
    this.committedBefore = this.committed;
  }

  writeCommitted(): void {
    const ops: KeyValueOp[] = [];
    this.putCommitted(ops);
    if (ops.length > 0) this.queue.write(ops, false, null, null);
  }

  private putCommitted(ops: KeyValueOp[]): void {
    const { committed } = this;
    if (committed === null) return;
    this.committed = null;
    this.lastWrittenCommitIndex = committed.index;
    ops.push(put(LogKey.committed, encodeLogBase({ start: committed, cuts: this.cuts })));
  }

  /**
   * Removes the blocks up to `position`, which must be the end of a block. The log's new start position is made durable before any block is
   * deleted.
   */
  compactTo(position: LogPosition, done: (error: Error | null) => void): void {
    const at = this.index.endAtOrBefore(position.index);
    if (at.index !== position.index || at.chain !== position.chain) {
      throw new Error(
        `cannot compact the log to index ${position.index} (chain hash ${position.chain}): the nearest block ends at index ${at.index} (chain hash ${at.chain})`,
      );
    }
    const removed = this.index.dropTo(position);
    this.queue.write([this.basePut()], true, null, (error) => {
      if (error !== null) done(error);
      else this.deleteSlice(removed, 0, done);
    });
  }

  /** Ends the newest log segment after all blocks passed to `persist` so far, so that compaction can delete the files that contain them. */
  closeSegment(done: Attempted): void {
    this.flush((error) => (error === null ? attempt(this.kv, 'closeSegment', done) : done(error, false)));
  }

  /** Removes compacted blocks from the journal and from all files of closed segments. */
  erase(done: Attempted): void {
    this.flush((error) => (error === null ? attempt(this.kv, 'erase', done) : done(error, false)));
  }

  /** Durably records that this replica has completed the purge at `zxid`. */
  notePurged(zxid: number, done: (error: Error | null) => void): void {
    this.lastPurgedZxid = zxid;
    this.queue.write([put(LogKey.purged, encodeCounter(zxid))], true, null, done);
  }

  /** Records the feature level of the replicated state. The level may have come from a snapshot instead of an entry in this log. */
  noteLevel(level: number): void {
    const ops: KeyValueOp[] = [];
    this.raiseLevel(level, ops);
    if (ops.length > 0) this.queue.write(ops, true, null, null);
  }

  /** Empties the log and restarts it at `position`, in one synced batch. Called after installing a snapshot. */
  resetTo(position: LogPosition, config: ClusterConfig, done: (error: Error | null) => void): void {
    const removed = this.index.reset(position);
    this.cuts += 1;
    const cuts = this.cuts;
    const ops: KeyValueOp[] = removed.map((block) => ({ type: 'delete', key: blockKey(block.firstIndex) }));
    ops.push(this.basePut(), put(LogKey.startConfig, encodeConfigRecord(config)));
    const job = this.queue.write(
      ops,
      true,
      () => {
        this.queue.wait(job);
        this.updateTailMarker({ lastIndex: position.index, lastChain: position.chain, cuts }, () => this.queue.complete(job));
      },
      done,
    );
  }

  /**
   * Marks the log as corrupted because something it depends on, such as its snapshot, was lost. The replica must not vote until
   * `markRepaired` is called, even after a restart.
   */
  markDamaged(reason: string, done: (error: Error | null) => void): void {
    this.currentDamage = reason;
    const job = this.queue.write(
      [put(LogKey.damage, encodeText(reason))],
      true,
      () => {
        this.queue.wait(job);
        this.updateTailMarker({ damaged: true }, () => this.queue.complete(job));
      },
      done,
    );
  }

  /**
   * Clears the corruption flag. Call it once the log has reached a commit index received from a leader after the corruption was detected.
   */
  markRepaired(done: (error: Error | null) => void): void {
    const job = this.queue.write(
      [{ type: 'delete', key: LogKey.damage }],
      true,
      () => {
        this.queue.wait(job);
        this.updateTailMarker({ damaged: false }, () => {
          this.currentDamage = null;
          this.queue.complete(job);
        });
      },
      done,
    );
  }

  /** Syncs pending updates of the tail marker (the file that records the end of the log). Called during graceful shutdown. */
  syncTailMarker(done: () => void): void {
    if (this.writer === null) done();
    else this.writer.update({}, done);
  }

  /** Closes the store after earlier writes finish. Later writes never complete. */
  close(done: (error: Error | null) => void): void {
    this.queue.end(() => {
      this.kv.close(done);
    });
  }

  private finishOpen(verified: VerifiedLog, done: (error: Error | null, opened: OpenedLog | null) => void): void {
    if (verified.kind === 'refused') return done(null, verified);
    if (verified.kind === 'empty') return done(null, { kind: 'empty', store: this });
    if (verified.kind === 'termLost') {
      this.replacing = true;
      const { reason, survivor } = verified;
      if (survivor === undefined) return done(null, { kind: 'termLost', reason, store: this });
      const resume = (resumed: typeof done): void => this.finishOpen(emptyLogOf(survivor, this.options.clusterName), resumed);
      return done(null, { kind: 'termLost', reason, store: this, resume });
    }
    const { identity, base, blocks, hardState, damage } = verified;
    if (identity.clusterName !== this.options.clusterName) {
      return done(null, {
        kind: 'refused',
        reason: `the data directory belongs to cluster ${identity.clusterName}, not to ${this.options.clusterName}`,
      });
    }
    this.currentLineage = verified.lineage;
    this.decision = verified.bootstrapDecision;
    this.lastPurgedZxid = verified.purgedZxid;
    const index = new BlockIndex(base.start, blocks);
    const bootCounter = verified.bootCounter + 1;
    // Deleting corrupted blocks counts as a truncation. Incrementing the truncation count invalidates the previously recorded end of the
    // log.
    const cuts = base.cuts + (verified.damagedNow ? 1 : 0);
    this.initializeState(
      identity,
      {
        incarnation: identity.incarnation,
        hardState,
        lastIndex: index.end.index,
        lastChain: index.end.chain,
        cuts,
        bootCounter,
        formed: true,
        replaced: identity.replaced,
        damaged: damage !== null,
        ...(this.isSoleVoter === undefined ? {} : { soleVoter: this.isSoleVoter }),
      },
      index,
      damage,
    );
    const ops: KeyValueOp[] = verified.strayKeys.map((key) => ({ type: 'delete', key }));
    ops.push(put(LogKey.bootCounter, encodeCounter(bootCounter)), put(LogKey.hardState, encodeHardState(hardState)), this.basePut());
    if (this.replacing) ops.push(put(LogKey.identity, encodeIdentity(identity)));
    if (damage !== null) ops.push(put(LogKey.damage, encodeText(damage)));
    const opened: OpenedLog = {
      kind: 'formed',
      store: this,
      incarnation: identity.incarnation,
      clusterName: identity.clusterName,
      replaced: identity.replaced,
      hardState,
      logStart: base.start,
      blocks,
      damaged: damage !== null,
      damage,
      initialConfig: verified.initialConfig,
      startConfig: verified.startConfig,
      committed: verified.committed,
      bootCounter,
    };
    const job = this.queue.write(
      ops,
      true,
      () => {
        this.queue.wait(job);
        this.updateTailMarker({}, () => this.queue.complete(job));
      },
      (error) => done(error, error === null ? opened : null),
    );
  }

  private initializeState(identity: DataDirectoryIdentity, tailMarker: TailMarker, index: BlockIndex, damage: string | null): void {
    this.identity = identity;
    this.index = index;
    this.currentHardState = tailMarker.hardState;
    this.cuts = tailMarker.cuts;
    this.bootCount = tailMarker.bootCounter;
    this.currentDamage = damage;
    const atOnce = (run: () => void): void => run();
    this.writer = new TailMarkerWriter(this.tailMarkerFile, tailMarker, (error) => this.queue.fail(error), this.options.later ?? atOnce);
  }

  private updateTailMarker(change: Partial<TailMarker>, synced: (() => void) | null): void {
    if (this.writer === null) throw new Error('the log store is not formatted');
    this.writer.update(change, synced);
  }

  private raiseLevel(level: number, ops: KeyValueOp[]): void {
    if (this.identity === null || level <= this.identity.level) return;
    this.identity = { ...this.identity, level };
    ops.push(put(LogKey.identity, encodeIdentity(this.identity)));
  }

  private basePut(): KeyValueOp {
    return put(LogKey.base, encodeLogBase({ start: this.index.start, cuts: this.cuts }));
  }

  private checkHardState(next: HardState | null): void {
    if (this.identity === null) throw new Error('the log store is not formatted');
    if (next === null) return;
    const now = this.currentHardState;
    if (next.term < now.term || (next.term === now.term && now.votedFor !== null && next.votedFor !== now.votedFor)) {
      throw new Error(
        `invalid Raft hard state: term ${next.term} (vote: ${String(next.votedFor)}) cannot follow term ${now.term} (vote: ${String(now.votedFor)})`,
      );
    }
  }

  private truncate(fromIndex: number): readonly IndexedBlock[] {
    if (fromIndex <= this.index.start.index)
      throw new Error(`cannot truncate from index ${fromIndex}: the log starts after index ${this.index.start.index}`);
    const removed = this.index.cut(fromIndex);
    if (this.index.end.index >= fromIndex)
      throw new Error(`cannot truncate from index ${fromIndex}: it is inside a block that ends at index ${this.index.end.index}`);
    return removed;
  }

  private append(block: Block): IndexedBlock {
    const end = this.index.end;
    if (block.term > this.currentHardState.term)
      throw new Error(`cannot append a block of term ${block.term}: the recorded term is ${this.currentHardState.term}`);
    if (block.firstIndex !== end.index + 1 || previousChainOf(block) !== end.chain || block.term < end.term) {
      throw new Error(
        `block [${block.firstIndex}, ${block.lastIndex}] (term ${block.term}, previous chain hash ${previousChainOf(block)}) does not follow index ${end.index} (term ${end.term}, chain hash ${end.chain})`,
      );
    }
    const entry = indexed(block, false);
    this.index.append(entry);
    return entry;
  }

  private deleteSlice(removed: readonly IndexedBlock[], from: number, done: (error: Error | null) => void): void {
    if (from >= removed.length) return done(null);
    const ops: KeyValueOp[] = removed
      .slice(from, from + COMPACTION_SLICE)
      .map((block) => ({ type: 'delete', key: blockKey(block.firstIndex) }));
    // Each batch of deletions is queued behind any writes that arrived in the meantime.
    this.queue.write(ops, false, null, (error) => {
      if (error !== null) done(error);
      else this.deleteSlice(removed, from + COMPACTION_SLICE, done);
    });
  }
}

function put(key: Uint8Array, value: Uint8Array): KeyValueOp {
  return { type: 'put', key, value };
}
