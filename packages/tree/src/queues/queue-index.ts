import { ITEM_NAME, decodeUtf8 } from '@grove/wire';
import { utf8Bytes } from '../memory/utf8';
import { Field } from '../memory/znode-columns';
import type { ZnodeStore } from '../state/znode-store';
import { ItemOrder, type ItemRef } from './item-order';
import { HeapPositions } from './row-heap';

const NAME_PREFIX = utf8Bytes('entry-');
const ITEM_PATH = /^(.+)\/(entries|delayed|taken|attempts)\/([^/]+)$/s;
/** Estimated size of an `ItemOrder`, without its path and the contents of its heaps. */
const QUEUE_BYTES = 1_500;

/**
 * The order of the items in every work queue, derived from the znodes. Every replica keeps it up to date as it applies entries, so a take
 * never lists a backlog. It is not part of the state checksum or of snapshots.
 */
export class QueueIndex {
  private readonly byPath = new Map<string, ItemOrder>();
  private readonly positions = new HeapPositions(this.state.store.columns);
  /** The items whose znodes the current entry has changed, with the paths of their queues. */
  private readonly changed: [string, ItemRef][] = [];
  private queueBytes = 0;

  constructor(private readonly state: { readonly store: ZnodeStore; readonly timeMs: number }) {}

  get bytes(): number {
    return this.queueBytes + this.positions.bytes;
  }

  /** Returns undefined if the queue has no items. The result is valid until the next change to the tree. */
  get(path: string): ItemOrder | undefined {
    this.flush();
    return this.byPath.get(path);
  }

  /** Called after a znode is created, changed, deleted or loaded. A loaded item needs no lookups, because its claim and record are loaded too. */
  rowChanged(row: number, exists: boolean, isLoaded = false): void {
    if (!this.hasNamePrefix(row)) return;
    const [, path, directory, name = ''] = ITEM_PATH.exec(decodeUtf8(this.state.store.pathOf(row)) ?? '') ?? [];
    if (path === undefined || !ITEM_NAME.test(name)) return;
    const item = { name, isDelayed: directory === 'delayed' };
    const queue = this.byPath.getOrInsertComputed(path, () => {
      this.queueBytes += bytesOf(path);
      return new ItemOrder(this.state.store, this.positions, path);
    });
    if (!exists) queue.remove(row);
    const isItem = item.isDelayed || directory === 'entries';
    if (exists && isItem) queue.add(row, item, this.state.timeMs);
    if (!(isLoaded && isItem)) this.changed.push([path, item]);
  }

  /** Completes the changes of an entry. An item's place depends on three znodes, which a multi changes, or rolls back, one by one. */
  flush(): void {
    if (this.changed.length === 0) return;
    for (const [path, item] of this.changed) this.byPath.get(path)?.place(item, this.state.timeMs);
    for (const [path] of this.changed.splice(0)) {
      if (this.byPath.get(path)?.isEmpty === true && this.byPath.delete(path)) this.queueBytes -= bytesOf(path);
    }
  }

  /** Every write passes this check, so it allocates nothing. */
  private hasNamePrefix(row: number): boolean {
    const { columns, arena } = this.state.store;
    const parent = columns.get(row, Field.parent);
    const nameAt = columns.get(parent, Field.pathLength) + 1;
    if (nameAt + NAME_PREFIX.length > columns.get(row, Field.pathLength)) return false;
    const pathRef = columns.get(row, Field.pathRef) >>> 0;
    const bytes = arena.bytesOf(pathRef);
    const start = arena.offsetOf(pathRef) + nameAt;
    for (let at = 0; at < NAME_PREFIX.length; at += 1) if (bytes[start + at] !== NAME_PREFIX[at]) return false;
    return true;
  }
}

function bytesOf(path: string): number {
  return QUEUE_BYTES + 2 * path.length;
}
