import { CURATOR_LEASES, KAZOO_MUTEX_SUFFIX, ephemeralNames, foreignSemaphoreClues, foreignSemaphoreRefusal } from '@grove/lock-rules';
import { ErrorCode, childrenTokenUpTo, type ResultOf, type UnaryAnswer } from '@grove/wire';
import { PAGE_CHILDREN, childOf } from './path-queue';
import type { CallerAuth, Result } from './ports';
import type { TreeCalls } from './tree-calls';

/**
 * Fails with BADARGUMENTS if a semaphore of Curator or kazoo has a permit on `path` that was created up to `zxid`. Later permits do not
 * count, so a lock node that has passed this check passes it again on every replica.
 */
export function checkForeignSemaphores(
  calls: TreeCalls,
  path: string,
  zxid: number,
  auth: CallerAuth,
  done: (result: Result<null>) => void,
): void {
  // A lock needs no permission to read other znodes, so an unreadable znode counts as absent.
  const orAbsent =
    <T>(next: (result: T | null) => void) =>
    ({ code, message, retryAfterMs, result }: Omit<UnaryAnswer<'exists'>, 'result'> & { readonly result: T | null }): void => {
      if (code === ErrorCode.OK || code === ErrorCode.NONODE || code === ErrorCode.NOAUTH) next(result);
      else done({ ok: false, code, message, retryAfterMs });
    };
  const list = (parent: string, withStat: boolean, next: (result: ResultOf<'getChildren'> | null) => void): void => {
    const page = { pageSize: PAGE_CHILDREN, pageToken: childrenTokenUpTo(zxid), withStat };
    calls.do({ type: 'getChildren', path: parent, watch: false, ...page }, auth, orAbsent(next));
  };
  list(path, false, (listed) =>
    list(childOf(path, CURATOR_LEASES), true, (permits) => {
      const leases = ephemeralNames(permits?.entries ?? []);
      const decide = (hasKazooMutex: boolean): void => {
        const message = foreignSemaphoreRefusal({ leases, hasKazooMutex });
        done(message === null ? { ok: true, value: null } : { ok: false, code: ErrorCode.BADARGUMENTS, message });
      };
      const onMutexRead = orAbsent<unknown>((mutex) =>
        mutex === null
          ? decide(false)
          : list(path, true, (found) => decide(foreignSemaphoreClues(ephemeralNames(found?.entries ?? [])).includes('hasKazooMutex'))),
      );
      if (!foreignSemaphoreClues(listed?.children ?? []).includes('hasKazooMutex')) decide(false);
      else calls.do({ type: 'exists', path: path + KAZOO_MUTEX_SUFFIX, watch: false }, auth, onMutexRead);
    }),
  );
}
