import type { Tree } from '@grove/tree';
import type { ReferenceTree } from '@grove/tree/testing/reference-tree';
import { BlockBodyReader } from '@grove/wire';
import { bodyOfBlock, type DurableBlock } from '../environment/durable-log';
import { replay } from '../replay';

/** A write that was acknowledged. The times are simulated times. */
export interface AcknowledgedWrite {
  readonly zxid: number;
  readonly sentMs: number;
  readonly acknowledgedMs: number;
}

/** How a recovery started a timeline. */
export interface Origin {
  readonly source: ReferenceTimeline;
  readonly sourceZxid: number;
  readonly firstZxid: number;
  readonly sequenceFloor: number;
  /** The clock of the recovering machine. */
  readonly wallMs: number;
}

export interface Stamp {
  readonly firstIndex: number;
  readonly timeMs: number;
  /** True if the cluster corrected its time in this block. */
  readonly isStep: boolean;
}

/** What a cluster did between two recoveries, recorded at its replicas and clients instead of in the backup. */
export class ReferenceTimeline {
  /** The name in the bucket, once it is known. */
  name = '';
  readonly writes: AcknowledgedWrite[] = [];
  /** The backup has every write that was acknowledged before this simulated time, according to the shippers. */
  completeMs = -Infinity;
  private readonly blocks: DurableBlock[] = [];

  constructor(readonly origin: Origin | null) {}

  get firstZxid(): number {
    return this.origin?.firstZxid ?? 0;
  }

  get lastZxid(): number {
    return this.blocks.at(-1)?.lastIndex ?? this.firstZxid;
  }

  /** Called when any replica applies a block. */
  onApplied(block: DurableBlock): void {
    if (block.firstIndex === this.lastZxid + 1) this.blocks.push(block);
  }

  treeAt(zxid: number): ReferenceTree {
    const { origin } = this;
    const start = origin?.source.treeAt(origin.sourceZxid);
    if (origin !== null) start?.recover(origin.firstZxid - 1, origin.sequenceFloor);
    const blocks = this.blocks.filter(({ firstIndex }) => firstIndex <= zxid);
    return replay(blocks, [], start, zxid).tree;
  }

  /** Returns the cluster time of each block that has one. */
  stamps(): Stamp[] {
    let offsetMs = this.treeAt(this.firstZxid).clockOffsetMs;
    return this.blocks.flatMap((block) => {
      if (block.type !== 'entries') return [];
      const { timeMs, clockOffsetMs } = new BlockBodyReader(bodyOfBlock(block), 0);
      offsetMs = clockOffsetMs ?? offsetMs;
      return timeMs === null ? [] : [{ firstIndex: block.firstIndex, timeMs: timeMs + offsetMs, isStep: clockOffsetMs !== null }];
    });
  }

  /** Describes the first difference between a tree and the reference tree at its zxid, or returns null. */
  differenceOf(tree: Tree): string | null {
    if (tree.appliedZxid < this.firstZxid || tree.appliedZxid > this.lastZxid) return 'the cluster never committed this zxid';
    const { znodes } = this.treeAt(tree.appliedZxid);
    if (tree.znodeCount !== znodes.size) return `it has ${tree.znodeCount} znodes instead of ${znodes.size}`;
    for (const [path, { czxid, mzxid, pzxid, data }] of znodes) {
      if (path === '/zookeeper/config') continue;
      const found = tree.lookup(path);
      const actual = [found?.czxid, found?.mzxid, found?.pzxid, Buffer.from(tree.currentValue(path)?.data ?? []).toString('latin1')].join();
      if (actual !== [czxid, mzxid, pzxid, data].join()) return `${path} is ${actual} instead of ${[czxid, mzxid, pzxid, data].join()}`;
    }
    return null;
  }
}
