import { CREATED_PARENTS_MAX } from '@grove/engine';
import { ErrorCode, type Acl } from '@grove/wire';
import type { Failure, CallerAuth } from './ports';
import type { CallDetails, TreeCalls } from './tree-calls';

const NO_BYTES = new Uint8Array(0);
const CALLER_LEFT: Failure = { ok: false, code: ErrorCode.CONNECTIONLOSS, message: 'the caller has disconnected' };
const TOO_DEEP: Failure = {
  ok: false,
  code: ErrorCode.BADARGUMENTS,
  message: `the path has more than ${CREATED_PARENTS_MAX} missing parents: create them first`,
};

/**
 * Creates a lock path and its missing parents as container znodes. Writes at most two log entries per znode, and stops if the caller
 * disconnects.
 */
export function createLockPath(
  calls: TreeCalls,
  path: string,
  auth: CallerAuth,
  shouldContinue: () => boolean,
  done: (failure: Failure | null) => void,
  { acl = [], ...details }: Pick<CallDetails, 'session'> & { readonly acl?: readonly Acl[] } = {},
): void {
  const create = (each: string, parentsLeft: number, callback: typeof done, hasParent = false): void => {
    if (!shouldContinue()) {
      callback(CALLER_LEFT);
      return;
    }
    calls.do(
      { type: 'create', path: each, data: NO_BYTES, kind: 'container', sequential: false, acl },
      auth,
      ({ code, message, retryAfterMs }) => {
        const isMissing = code === ErrorCode.NONODE;
        if (code === ErrorCode.OK || code === ErrorCode.NODEEXISTS || (isMissing && hasParent)) callback(null);
        else if (!isMissing) callback({ ok: false, code, message, retryAfterMs });
        else if (parentsLeft === 0) callback(TOO_DEEP);
        else {
          const parent = each.slice(0, each.lastIndexOf('/'));
          create(parent, parentsLeft - 1, (failure) => (failure === null ? create(each, 0, callback, true) : callback(failure)));
        }
      },
      details,
    );
  };
  const start = (): void => create(path, CREATED_PARENTS_MAX, done);
  // At most CREATED_PARENTS_MAX parents are created, so the ancestor above them must already exist. Check that ancestor first, so that a
  // path that is too deep is rejected without any write to the log.
  const anchor = path
    .split('/')
    .slice(0, -CREATED_PARENTS_MAX - 1)
    .join('/');
  if (anchor === '') start();
  else {
    const onRead = ({ code }: { readonly code: number }): void => (code === ErrorCode.NONODE ? done(TOO_DEEP) : start());
    calls.do({ type: 'exists', path: anchor, watch: false }, auth, onRead, { ...details, linearizable: true });
  }
}
