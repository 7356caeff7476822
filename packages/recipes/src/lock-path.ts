import { CREATED_PARENTS_MAX } from '@grove/engine';
import { ErrorCode, type Acl } from '@grove/wire';
import type { CallerAuth } from './ports';
import { check, fail, type Task } from './task';
import type { CallDetails, TreeCalls } from './tree-calls';

export const CALLER_LEFT = { code: ErrorCode.CONNECTIONLOSS, message: 'the caller has disconnected' };
const TOO_DEEP = `the path has more than ${CREATED_PARENTS_MAX} missing parents: create them first`;

interface PathOptions extends Pick<CallDetails, 'session'> {
  readonly acl?: readonly Acl[];
  readonly kind?: 'container' | 'persistent';
}

/**
 * Creates a lock path and its missing parents, by default as containers. Writes at most two log entries per znode, and stops once `isNeeded`
 * returns false.
 */
export function* createLockPath(
  calls: TreeCalls,
  path: string,
  auth: CallerAuth,
  isNeeded: () => boolean,
  { acl = [], kind = 'container', ...details }: PathOptions = {},
): Task<void> {
  /** Returns false if the parent is missing. */
  function* create(each: string): Task<boolean> {
    if (!isNeeded()) fail(CALLER_LEFT);
    const operation = {
      type: 'create',
      path: each,
      data: new Uint8Array(0),
      kind,
      sequential: false,
      acl,
      forRecipe: true,
    } as const;
    return (yield* calls.run(operation, auth, [ErrorCode.NODEEXISTS, ErrorCode.NONODE], details)).code !== ErrorCode.NONODE;
  }
  const names = path.split('/');
  const ancestor = (levels: number): string => names.slice(0, Math.max(0, names.length - levels)).join('/');
  // Check the nearest ancestor that must exist first, so that a path that is too deep is rejected without any write to the log.
  const anchor = ancestor(CREATED_PARENTS_MAX + 1);
  if (anchor !== '') {
    const { code } = yield* calls.run({ type: 'exists', path: anchor, watch: false }, auth, 'any', { ...details, linearizable: true });
    check(code !== ErrorCode.NONODE, TOO_DEEP);
  }
  let levels = 0;
  while (!(yield* create(ancestor(levels)))) check((levels += 1) <= CREATED_PARENTS_MAX, TOO_DEEP);
  while (levels > 0) yield* create(ancestor((levels -= 1)));
}
