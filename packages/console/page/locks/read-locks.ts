import { LockQueue } from '@grove/recipes/lock-rules';
import type { Json } from '@grove/wire';
import { callInOrder } from '../tree/in-order';
import { childOf } from '../tree/paths';
import { readStats } from '../tree/read-stats';
import { nameIn, type Holder } from './follow-holders';

/** Maximum number of holders to read per lock. Any further holders are only counted. */
const HOLDERS_MAX = 20;
const READS_PER_REQUEST = 200;
/** Larger data of a lock node is not read, because it is no name. */
const NAME_BYTES_MAX = 4_096;

/** A lock in the list of locks. */
export interface ListedLock {
  readonly path: string;
  /** The first holders, in queue order. A holder that released the lock during the read is omitted. */
  readonly holders: readonly Holder[];
  /** The number of holders that were omitted because of `HOLDERS_MAX`. */
  readonly moreHolders: number;
  /** The number of waiters, or null if the lock's children could not be read. */
  readonly waiting: number | null;
}

/**
 * Reads the holders of locks in batches. Each queue is read again as a whole, because a waiter would look like a holder in a list of lock
 * nodes that is incomplete.
 */
export async function readLocks(paths: readonly string[], signal: AbortSignal): Promise<readonly ListedLock[]> {
  const listings = await multiRead('getChildren', paths, signal);
  const queues = paths.map((path, at) => {
    const { code, getChildren } = listings[at] ?? {};
    const queue = new LockQueue(getChildren?.children ?? []);
    const holding = queue.nodes.filter(({ kind }, index) => kind !== 'instance' && queue.ahead(index) === 0);
    const isReadable = getChildren !== undefined || code === 'ERROR_CODE_NONODE';
    return {
      path,
      znodes: holding.slice(0, HOLDERS_MAX).map(({ name }) => childOf(path, name)),
      moreHolders: Math.max(0, holding.length - HOLDERS_MAX),
      waiting: isReadable ? queue.nodes.filter((_, index) => queue.ahead(index) > 0).length : null,
    };
  });
  const holders = await readHolders(
    queues.flatMap(({ znodes }) => znodes),
    signal,
  );
  return queues.map(({ znodes, ...lock }) => ({ ...lock, holders: znodes.flatMap((znode) => holders.get(znode) ?? []) }));
}

/** Returns the holders by the path of their lock node, without those whose lock node no longer exists. */
async function readHolders(znodes: readonly string[], signal: AbortSignal): Promise<ReadonlyMap<string, Holder>> {
  const stats = await readStats(znodes, signal);
  const existing = znodes.flatMap((znode, at) => {
    const stat = stats[at] ?? 'missing';
    const known: Partial<Json.Stat> = typeof stat === 'string' ? {} : stat;
    return stat === 'missing' ? [] : [{ znode, stat: known }];
  });
  const named = existing.filter(({ stat: { dataLength = 0 } }) => dataLength > 0 && dataLength <= NAME_BYTES_MAX).map(({ znode }) => znode);
  const results = await multiRead('getData', named, signal);
  const names = new Map(named.map((znode, at) => [znode, nameIn(results[at]?.getData?.data ?? '')]));
  return new Map(
    existing.map(({ znode, stat: { czxid = 0, ctimeMs = 0, ownerSessionId = 0, dataLength = 0 } }) => {
      const name = names.get(znode) ?? (dataLength === 0 ? '' : `${dataLength} bytes of data`);
      return [znode, { znode, holds: true, token: Number(czxid), name, sinceMs: Number(ctimeMs), sessionId: Number(ownerSessionId) }];
    }),
  );
}

/** Performs one kind of read on many paths, and returns the results in the order of `paths`. */
async function multiRead(
  read: 'getChildren' | 'getData',
  paths: readonly string[],
  signal: AbortSignal,
): Promise<readonly Json.MultiReadPartResult[]> {
  const all: Json.MultiReadPartResult[] = [];
  for (let at = 0; at < paths.length; at += READS_PER_REQUEST) {
    const parts = paths.slice(at, at + READS_PER_REQUEST).map((path) => ({ [read]: { path } }));
    const response = await callInOrder('MultiRead', { parts }, signal);
    all.push(...response.results);
  }
  return all;
}
