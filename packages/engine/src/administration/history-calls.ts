import type { ReadCaller } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import type { HistoryAccess, MembershipCall, SessionResult } from '../api';
import { QueryPermissions } from '../authentication/query-permissions';
import type { Context } from '../context';
import { withSessionIdentities } from '../fairness/identity-name';
import type { Refusal } from '../ports';
import { RETRY_AFTER_MS } from '../reads/lease';
import { failureOf } from '../unary/pending-calls';

const PERMISSIONS_CHANGED: Refusal = {
  code: ErrorCode.CONNECTIONLOSS,
  message: 'the access policy or the identities of the caller changed during this call: repeat it',
  retryAfterMs: RETRY_AFTER_MS,
};

/**
 * Authenticates a call of HistoryService like a unary read, and catches up with the leader unless the call allows a stale read.
 * `unavailable` returns why the replica has stopped serving, or null.
 */
export function admitHistoryCall(
  context: Context,
  call: MembershipCall,
  unavailable: () => Refusal | null,
  done: (result: SessionResult<HistoryAccess>) => void,
): void {
  const fail = failureOf(done);
  context.unary.resolveCaller(call, fail, (caller) => {
    const identities = withSessionIdentities(context.tree, caller);
    const overRate = context.fairness.rateRefusal(identities);
    if (overRate !== null) {
      fail(ErrorCode.THROTTLEDOP, overRate, RETRY_AFTER_MS);
      return;
    }
    const linearizable = call.linearizable || call.allowReadOnly !== true;
    context.unary.whenFresh({ ...call, linearizable }, fail, () => {
      // The entries that were applied meanwhile may have ended the session or removed the user.
      const refusal = loginRefusal(context, caller);
      if (refusal !== null) {
        fail(refusal.code, refusal.message);
        return;
      }
      const permissions = new QueryPermissions(context.tree, caller);
      const access: HistoryAccess = {
        view: permissions.view,
        authenticated: caller.identities,
        revocation: () =>
          unavailable() ?? loginRefusal(context, caller) ?? (permissions.isCurrent(context.tree) ? null : PERMISSIONS_CHANGED),
        countRejection: () => {
          context.fairness.shareOf(identities).count('rejected');
        },
        auditDenial: (operation, path) => {
          context.authenticator.record(operation, caller, ErrorCode.NOAUTH, path);
        },
      };
      done({ ok: true, value: access });
    });
  });
}

function loginRefusal(context: Context, caller: ReadCaller): Refusal | null {
  if (caller.sessionId !== 0 && context.tree.session(caller.sessionId) === undefined)
    return { code: ErrorCode.SESSIONEXPIRED, message: 'the session of this call has ended' };
  const message = context.authenticator.refusalOf(caller);
  return message === null ? null : { code: ErrorCode.AUTHFAILED, message };
}
