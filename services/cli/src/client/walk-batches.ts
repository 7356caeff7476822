import { ErrorCode } from '@grove/client';
import type { GroveClient, Stat } from '@grove/client';
import { hasCode } from '../errors/cli-error';
import { joinPath } from './walk-tree';
import type { ZnodeReader } from './znode-reader';

export interface ListedZnode {
  readonly path: string;
  /** Null if the caller may not read the znode. The walk does not descend into such a znode. */
  readonly stat: Stat | null;
}

export interface BatchVisitor {
  /** Receives znodes before any of their descendants. */
  readonly enter?: (znodes: readonly ListedZnode[]) => Promise<void> | void;
  /** Receives the same znodes after all of their descendants. */
  readonly leave?: (znodes: readonly ListedZnode[]) => Promise<void> | void;
}

/** The number of children in one batch, which is also the size of a page. */
const BATCH_ZNODES = 1_000;

/**
 * Visits the given znodes and their descendants in batches, one call at a time. The walk holds one batch per level of depth, so its memory
 * does not depend on the size of the subtree. A znode that exists throughout the walk is visited exactly once.
 */
export async function walkBatches(client: GroveClient, znodes: readonly ListedZnode[], visitor: BatchVisitor): Promise<void> {
  await visitor.enter?.(znodes);
  const parents = znodes.filter(({ stat }) => stat !== null && stat.numChildren > 0);
  for (const group of batchesOf(parents, ({ stat }) => stat?.numChildren ?? 0, BATCH_ZNODES)) {
    for (let listings = group.map(({ path }) => childPages(client, path)); listings.length > 0;) {
      const pages = await Promise.all(listings.map((listing) => listing.next()));
      listings = listings.filter((_, index) => pages[index]?.done !== true);
      const children = pages.flatMap((page) => (page.done === true ? [] : page.value));
      if (children.length > 0) await walkBatches(client, children, visitor);
    }
  }
  await visitor.leave?.(znodes);
}

/** Lists the children of a znode with their stats. The listing ends early if the znode is deleted. */
export async function* childPages(reader: ZnodeReader, parent: string): AsyncGenerator<ListedZnode[], void, undefined> {
  try {
    for await (const { children } of reader.getChildrenPages(parent, { withStat: true, pageSize: BATCH_ZNODES })) {
      yield children.map(({ name, stat }) => ({ path: joinPath(parent, name), stat }));
    }
  } catch (error) {
    if (!hasCode(error, ErrorCode.NONODE)) throw error;
  }
}

/** Splits items into consecutive batches whose total size is at most `sizeMax`. A larger item gets a batch of its own. */
export function* batchesOf<T>(items: Iterable<T>, sizeOf: (item: T) => number, sizeMax: number): Generator<T[], void, undefined> {
  let batch: T[] = [];
  let size = 0;
  for (const item of items) {
    if (batch.length > 0 && size + sizeOf(item) > sizeMax) {
      yield batch;
      batch = [];
      size = 0;
    }
    batch.push(item);
    size += sizeOf(item);
  }
  if (batch.length > 0) yield batch;
}
