import type { Block, ClusterConfig, LogPosition } from '@grove/raft';
import { bodyOf } from '@grove/storage';
import type { Tree } from '@grove/tree';
import { BlockBodyReader } from '@grove/wire';
import type { Clock } from '../ports';
import { ApplyLoop, type ApplyEvents } from './apply-loop';

/** The last zxid and the last cluster time to apply. Either may be Infinity. */
export interface ReplayLimit {
  readonly zxid: number;
  readonly timeMs: number;
}

/** The time never advances, so the apply loop never yields and applies each block synchronously. */
const stoppedClock: Clock = {
  nowMs: () => 0,
  wallMs: () => 0,
  setTimer: () => null,
  clearTimer: () => undefined,
  defer: () => undefined,
};

export const noopEvents: ApplyEvents = {
  beforeEntry: () => true,
  onEntry: () => undefined,
  onClockEntry: () => undefined,
  onConfigBlock: () => undefined,
  onBlockEnd: () => undefined,
  onConfigApplied: () => undefined,
  onLevelApplied: () => undefined,
  onTimestamp: () => undefined,
  onProgress: () => undefined,
};

/** Applies committed blocks to a tree offline, through the replica's apply loop, up to a limit that may lie within a block. */
export class LogReplay {
  /** The last configuration that was applied, or null if there was none. */
  config: ClusterConfig | null = null;
  /** The last zxid that was seen at which the cluster served in ZooKeeper's place, or null. */
  lastMigratedZxid: number | null = null;
  private readonly loop: ApplyLoop;
  private isBeforeLaterBlock = false;

  constructor(
    readonly tree: Tree,
    start: LogPosition,
    private readonly limit: ReplayLimit,
  ) {
    this.loop = new ApplyLoop(tree, start, [], stoppedClock, {
      ...noopEvents,
      beforeEntry: () => {
        if (tree.imports.phase === 'finished') this.lastMigratedZxid = tree.appliedZxid;
        return tree.appliedZxid < limit.zxid;
      },
      onEntry: () => {
        tree.takeSessionChanges();
      },
      onConfigApplied: (config) => {
        this.config = config;
      },
    });
  }

  /** The end of the last block that was applied completely. */
  get position(): LogPosition {
    return this.loop.position;
  }

  /** True if the tree is known to be the state at the limit. */
  get isAtLimit(): boolean {
    return this.isBeforeLaterBlock || this.tree.appliedZxid >= this.limit.zxid;
  }

  /** Applies the block that follows `position`, or its entries up to the limit. */
  add(block: Block): void {
    this.isBeforeLaterBlock ||= this.isAfterLimit(block);
    if (this.isAtLimit) return;
    this.loop.onBlocksAppended(null, [block]);
    this.loop.commitTo(block.lastIndex);
  }

  private isAfterLimit(block: Block): boolean {
    if (block.type !== 'entries') return block.lastIndex > this.limit.zxid;
    const { timeMs, clockOffsetMs } = new BlockBodyReader(bodyOf(block), 0);
    return timeMs !== null && timeMs + (clockOffsetMs ?? this.tree.clockOffsetMs) > this.limit.timeMs;
  }
}
