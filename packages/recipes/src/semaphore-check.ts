import { CURATOR_LEASES, KAZOO_MUTEX_SUFFIX, ephemeralNames, foreignSemaphoreClues, foreignSemaphoreRefusal } from './lock-rules';
import { ErrorCode, childrenTokenUpTo, type ResultOf } from '@grove/wire';
import { PAGE_CHILDREN, childOf } from './path-queue';
import type { CallerAuth } from './ports';
import { refuse, type Task } from './task';
import type { TreeCalls } from './tree-calls';

/**
 * Fails with BADARGUMENTS if a semaphore of Curator or kazoo has a permit on `path` that was created up to `zxid`. Later permits do not
 * count, so a lock node that has passed this check passes it again on every replica.
 */
export function* checkForeignSemaphores(calls: TreeCalls, path: string, zxid: number, auth: CallerAuth): Task<void> {
  // A lock needs no permission to read other znodes, so an unreadable znode counts as absent.
  const absent = [ErrorCode.NONODE, ErrorCode.NOAUTH];
  function* list(parent: string, withStat: boolean): Task<ResultOf<'getChildren'> | null> {
    const page = { pageSize: PAGE_CHILDREN, pageToken: childrenTokenUpTo(zxid), withStat };
    return (yield* calls.run({ type: 'getChildren', path: parent, watch: false, ...page }, auth, absent)).result;
  }
  const suggestsKazoo = (names: readonly string[] = []): boolean => foreignSemaphoreClues(names).includes('hasKazooMutex');
  const names = (yield* list(path, false))?.children;
  const leases = ephemeralNames((yield* list(childOf(path, CURATOR_LEASES), true))?.entries ?? []);
  const hasKazooMutex =
    suggestsKazoo(names) &&
    (yield* calls.run({ type: 'exists', path: path + KAZOO_MUTEX_SUFFIX, watch: false }, auth, absent)).result !== null &&
    suggestsKazoo(ephemeralNames((yield* list(path, true))?.entries ?? []));
  refuse(foreignSemaphoreRefusal({ leases, hasKazooMutex }));
}
