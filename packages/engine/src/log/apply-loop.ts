import { votersOf, type Block, type ClusterConfig, type LogPosition } from '@grove/raft';
import { bodyOf } from '@grove/storage';
import type { EntryView, Outcome, Tree } from '@grove/tree';
import { BlockBodyReader, EntryKind, clusterIdText, encodeUtf8 } from '@grove/wire';
import type { Context } from '../context';
import type { Clock } from '../ports';

/** The calls of the apply loop. A replica's write path receives them, and so does an offline replay. */
export type ApplyEvents = Pick<
  Context['writes'],
  | 'onTimestamp'
  | 'beforeEntry'
  | 'onClockEntry'
  | 'onEntry'
  | 'onConfigBlock'
  | 'onConfigApplied'
  | 'onLevelApplied'
  | 'onBlockEnd'
  | 'onProgress'
>;

/** Follows the applied log. */
export interface ApplyObserver {
  /** Called just before an entry is applied. `entry` is valid only during the call. */
  beforeEntry(zxid: number, entry: EntryView): void;
  /** Called after a block of any type is applied, while the state corresponds exactly to the end of the block. */
  onBlockApplied(block: Block): void;
}

/**
 * The apply loop yields to the event loop after this long. The time is checked between entries; the work of a single entry is bounded
 * elsewhere.
 */
const TICK_BUDGET_MS = 4;

/**
 * Reading the clock is a noticeable part of a small write. If two readings were at most `QUICK_MS` apart, up to `UNTIMED_ENTRIES_MAX` small
 * writes that change one znode each follow without a reading.
 */
const QUICK_MS = 0.1;
const UNTIMED_ENTRIES_MAX = 7;
const SMALL_WRITE_BYTES_MAX = 2_048;

/**
 * Passed to the tree for a block that has no timestamp, so that the tree uses the last timestamp in its own state. Passing the last
 * timestamp that this loop has seen would not be deterministic: that value depends on where replay began, and it may come from a block that
 * had no effect.
 */
const NO_TIMESTAMP = 0;

/**
 * Applies committed blocks (batches of log entries) to the tree in order, exactly once, with bounded work per tick. The state between two
 * entries of a block is valid for that zxid and can be read, but the applied index advances only at block boundaries.
 *
 * Unapplied blocks are kept in memory, as the same bytes that were written to disk.
 */
export class ApplyLoop {
  private blocks: Block[] = [];
  private committed = 0;
  private scheduled = false;
  private running = false;
  private paused = false;
  /** True if applied blocks have not been reported to `onProgress` yet. */
  private hasUnreportedProgress = false;
  private unreportedEntries = 0;
  /**
   * The components that have paused the apply loop. While this set is not empty, no entry is applied. The loop may be paused in the middle
   * of a block.
   */
  private readonly holders = new Set<object>();
  /** True once this tick's time budget is used up. */
  private isSpent = false;
  private tickStartMs = 0;
  /**
   * The read position in a partly applied block. It is kept between ticks because rereading the block from its start could use up every
   * tick's time budget.
   */
  private reader: BlockBodyReader | null = null;
  /** True if the reader's current entry has not been applied yet. */
  private isEntryWaiting = false;
  private doneInBlock = 0;
  /** The log position at the end of the last applied block of entries. */
  position: LogPosition;
  appliedBytes = 0;
  /** Bytes of the blocks that are appended but not applied. */
  heldBytes = 0;
  observer: ApplyObserver | null = null;

  private readonly outcome: Outcome = { disposition: 'applied', code: 0, answer: new Uint8Array(0), repeated: false };

  constructor(
    private tree: Tree,
    start: LogPosition,
    blocks: readonly Block[],
    private readonly clock: Clock,
    private readonly events: ApplyEvents,
  ) {
    this.position = start;
    this.blocks = blocks.filter((block) => block.firstIndex > start.index);
    for (const block of this.blocks) this.heldBytes += block.bytes.length;
  }

  get appliedIndex(): number {
    return this.position.index;
  }

  /** True if the log has unapplied entries or an unapplied feature level change. */
  get hasUnapplied(): boolean {
    return this.blocks.some(({ type }) => type === 'entries' || type === 'level');
  }

  /** The highest feature level that an unapplied block sets, or 0. */
  get unappliedLevel(): number {
    return this.blocks.reduce((highest, { level = 0 }) => Math.max(highest, level), 0);
  }

  /** True if the state corresponds exactly to `position`. A snapshot must not be taken otherwise. */
  get isAtBlockEnd(): boolean {
    return this.doneInBlock === 0;
  }

  /** Updates the in-memory blocks after the log is appended to or truncated. */
  onBlocksAppended(truncateFrom: number | null, blocks: readonly Block[]): void {
    if (truncateFrom !== null) {
      if (truncateFrom <= this.position.index) {
        throw new Error(`the log was truncated from index ${truncateFrom}, but index ${this.position.index} is already applied`);
      }
      while (this.blocks.length > 0 && (this.blocks[this.blocks.length - 1]?.firstIndex ?? 0) >= truncateFrom) {
        this.heldBytes -= this.blocks.pop()?.bytes.length ?? 0;
      }
    }
    for (const block of blocks) {
      this.blocks.push(block);
      this.heldBytes += block.bytes.length;
    }
  }

  commitTo(index: number): void {
    if (index > this.committed) this.committed = index;
    this.run();
  }

  /**
   * Restarts from an installed snapshot and drops all unapplied blocks. Even blocks beyond the snapshot can be dropped. Raft accepts no new
   * blocks before this call, so all of those blocks belong to the discarded log.
   */
  restart(tree: Tree, position: LogPosition): void {
    this.tree = tree;
    this.position = position;
    this.blocks = [];
    this.heldBytes = 0;
    this.holders.clear();
    this.hasUnreportedProgress = false;
    this.unreportedEntries = 0;
    this.doneInBlock = 0;
    this.reader = null;
  }

  /**
   * Pauses the apply loop until every holder has called `release`. The current block does not count as applied until all of its entries are
   * applied.
   */
  hold(holder: object): void {
    this.holders.add(holder);
  }

  release(holder: object): void {
    if (this.holders.delete(holder)) this.run();
  }

  /** Pauses applying while a snapshot is being installed. */
  setPaused(paused: boolean): void {
    this.paused = paused;
    if (!paused) this.run();
  }

  private run(): void {
    if (this.running || this.paused || this.holders.size > 0) return;
    if (this.position.index >= this.committed && !this.hasUnreportedProgress) return;
    this.running = true;
    this.isSpent = false;
    const startMs = this.clock.nowMs();
    this.tickStartMs = startMs;
    let done = 0;
    try {
      for (const block of this.blocks) {
        if (block.lastIndex > this.committed || this.holders.size > 0) break;
        if (!this.applyBlock(block)) break;
        done += 1;
        this.unreportedEntries += entryCountOf(block);
        if (this.isSpent || this.clock.nowMs() - startMs > TICK_BUDGET_MS) break;
      }
    } finally {
      this.running = false;
    }
    if (done > 0) {
      this.blocks.splice(0, done);
      this.hasUnreportedProgress = true;
    }
    if (this.holders.size > 0) return;
    if (this.hasUnreportedProgress) {
      const entries = this.unreportedEntries;
      this.hasUnreportedProgress = false;
      this.unreportedEntries = 0;
      this.events.onProgress(this.position.index, entries, this.clock.nowMs() - startMs);
    }
    if (this.position.index < this.committed && this.blocks.length > 0 && !this.scheduled) {
      this.scheduled = true;
      this.clock.defer(() => {
        this.scheduled = false;
        this.run();
      });
    }
  }

  /** Applies the entries of a block. Returns false if it had to stop before the end of the block. */
  private applyBlock(block: Block): boolean {
    if (block.firstIndex !== this.position.index + 1) {
      throw new Error(
        `the block of log entries ${block.firstIndex}–${block.lastIndex} does not follow the applied index ${this.position.index}`,
      );
    }
    switch (block.type) {
      case 'noop':
      case 'skip':
        this.tree.applyNoop(block.lastIndex);
        break;
      case 'level':
        this.tree.applyLevel(
          block.firstIndex,
          block.level ?? 0,
          block.clusterId === undefined ? '' : clusterIdText(block.clusterId),
          block.isClosed,
        );
        this.events.onLevelApplied(block.lastIndex, block.term);
        if (block.isClosed === true) this.events.onConfigBlock();
        break;
      case 'config':
        this.tree.applyConfig(block.firstIndex, NO_TIMESTAMP, encodeUtf8(configText(block.config ?? { members: [] })));
        if (block.config !== undefined) this.events.onConfigApplied(block.config, block.lastIndex, block.term);
        this.events.onConfigBlock();
        break;
      case 'entries':
        if (!this.applyEntries(block)) return false;
        break;
    }
    this.position = { index: block.lastIndex, term: block.term, chain: block.chain };
    this.appliedBytes += block.bytes.length;
    this.heldBytes -= block.bytes.length;
    this.events.onBlockEnd();
    this.observer?.onBlockApplied(block);
    return true;
  }

  private applyEntries(block: Block): boolean {
    const reader = this.reader ?? this.beginEntries(block);
    const { origin, entry } = reader;
    const stamp = reader.timeMs ?? NO_TIMESTAMP;
    const { history } = this.tree;
    let timedMs = this.tickStartMs;
    let untimedLeft = 0;
    while (this.isEntryWaiting || reader.next()) {
      this.isEntryWaiting = this.isSpent || this.holders.size > 0 || !this.events.beforeEntry(origin);
      if (this.isEntryWaiting) return false;
      const zxid = block.firstIndex + this.doneInBlock;
      // Set the clock offset together with the block's first entry, so that the state at any zxid is the same on all replicas.
      if (this.doneInBlock === 0 && reader.clockOffsetMs !== null) this.tree.setClockOffset(reader.clockOffsetMs);
      this.doneInBlock += 1;
      this.observer?.beforeEntry(zxid, entry);
      const changesBefore = history.nextPosition;
      this.tree.apply(zxid, stamp, origin, entry, this.outcome);
      const bytes = entry.operationEnd - entry.operationStart + this.outcome.answer.length;
      if (entry.kind === EntryKind.clock && this.outcome.disposition === 'applied') this.events.onClockEntry(entry);
      this.events.onEntry(zxid, origin, this.outcome);
      if (untimedLeft > 0 && bytes <= SMALL_WRITE_BYTES_MAX && history.nextPosition === changesBefore + 1) {
        untimedLeft -= 1;
        continue;
      }
      const nowMs = this.clock.nowMs();
      if (nowMs - this.tickStartMs > TICK_BUDGET_MS) this.isSpent = true;
      untimedLeft = nowMs - timedMs <= QUICK_MS ? UNTIMED_ENTRIES_MAX : 0;
      timedMs = nowMs;
    }
    if (this.holders.size > 0) return false;
    this.reader = null;
    this.doneInBlock = 0;
    return true;
  }

  private beginEntries(block: Block): BlockBodyReader {
    const reader = new BlockBodyReader(bodyOf(block), block.lastIndex - block.firstIndex + 1);
    this.reader = reader;
    this.isEntryWaiting = false;
    if (reader.timeMs !== null) this.events.onTimestamp(reader.timeMs, block.term);
    return reader;
  }
}

/** Returns the number of entries that applying a block counts as. */
export function entryCountOf({ type, firstIndex, lastIndex }: Block): number {
  return type === 'skip' ? 1 : lastIndex - firstIndex + 1;
}

/** Returns the data of /zookeeper/config: one line per member, in ZooKeeper's dynamic configuration format. */
export function configText(config: ClusterConfig): string {
  const voters = votersOf(config);
  return config.members
    .map(({ id, peerAddress, clientAddress }) => {
      return `server.${id}=${peerAddress}:${voters.includes(id) ? 'participant' : 'observer'};${clientAddress}`;
    })
    .join('\n');
}
