import type { BaseOffer, RecordedChanges } from '@grove/engine/internal/ports';
import type { LogPosition } from '@grove/raft';
import { nameOf, METAS_END, METAS_START } from '@grove/storage/internal/snapshot-keys';
import { ChangeNumber } from '@grove/tree/internal/state/change-history';
import type { DurableBlock } from '../environment/durable-log';
import { keyOf } from '../environment/simulated-disk';
import type { HistoryListener } from '../environment/simulated-history';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { textOf } from '../history';
import type { ReplayResult } from '../replay';
import type { Report } from '../violation';

interface Batch {
  readonly replica: number;
  readonly after: number;
  readonly last: number;
  readonly changes: readonly string[];
}

/** The reference tree does not model the configuration and the quota statistics. */
const SYSTEM_PREFIX = '/zookeeper/';

/**
 * Checks that each replica records exactly the committed changes, in order, and that its history has a gap only where it installed a
 * snapshot.
 */
export class RecordedHistory implements HistoryListener {
  changes = 0;
  gaps = 0;
  private readonly batches: Batch[] = [];
  /** The block ends that a batch or a base snapshot has named. */
  private readonly positions: { readonly replica: number; readonly index: number; readonly chain: number }[] = [];

  constructor(
    private readonly report: Report,
    private readonly replicaOf: (id: number) => SimulatedReplica | undefined,
  ) {}

  onBatch(replica: number, end: number, { after, count, columns, blocks }: RecordedChanges): void {
    if (after !== end)
      this.report('history', `replica ${replica} recorded the changes after zxid ${after}, but its history ends at ${end}`);
    const changes: string[] = [];
    for (let at = 0; at < count; at++) {
      const path = textOf(columns.paths.subarray(columns.pathEnds[at - 1] ?? 0, columns.pathEnds[at]));
      if (!path.startsWith(SYSTEM_PREFIX))
        changes.push(describe(columns.zxids[at] ?? 0, columns.ordinals[at] ?? 0, columns.kinds[at] ?? 0, path));
    }
    this.changes += changes.length;
    this.batches.push({ replica, after, last: blocks.lastIndexes.at(-1) ?? after, changes });
    for (const [at, index] of blocks.lastIndexes.entries()) this.positions.push({ replica, index, chain: blocks.chains[at] ?? 0 });
  }

  onBase(replica: number, { zxid, chain }: BaseOffer): void {
    this.positions.push({ replica, index: zxid, chain });
  }

  onGap(replica: number, end: number, { index }: LogPosition): void {
    this.gaps++;
    const metas = this.replicaOf(replica)?.disk.snapshots.range(keyOf(METAS_START), keyOf(METAS_END), Infinity, false) ?? [];
    if (metas.map(({ key }) => nameOf(key)).some((name) => name?.source === 'received' && name.lastIndex === index)) return;
    this.report('history', `the history of replica ${replica} has a gap from zxid ${end} to ${index}, where it received no snapshot`);
  }

  check(committed: readonly DurableBlock[], replayed: ReplayResult): void {
    const chains = new Map(committed.map(({ lastIndex, chain }) => [lastIndex, chain]));
    for (const { replica, index, chain } of this.positions) {
      if (index <= replayed.lastZxid && chains.get(index) !== chain)
        this.report('history', `replica ${replica} recorded a block that ends at index ${index}, but no such block was committed`);
    }
    for (const { replica, after, last, changes } of this.batches) {
      if (last > replayed.lastZxid) continue;
      const expected = replayed.changes
        .filter(({ zxid, path }) => zxid > after && zxid <= last && !path.startsWith(SYSTEM_PREFIX))
        .map(({ zxid, ordinal, kind, path }) => describe(zxid, ordinal, ChangeNumber[kind], path));
      for (let at = 0; at < Math.max(changes.length, expected.length); at++) {
        if (changes[at] === expected[at]) continue;
        this.report('history', `replica ${replica} recorded ${changes[at] ?? 'nothing'}; expected ${expected[at] ?? 'nothing'}`);
        return;
      }
    }
  }
}

function describe(zxid: number, ordinal: number, kind: number, path: string): string {
  return `change ${zxid}.${ordinal} of kind ${kind} to ${path}`;
}
