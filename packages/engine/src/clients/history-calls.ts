import type { ReadCaller, TreeApi } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import type { HistoryAccess, MembershipCall, Refusal, SessionResult } from '../api';
import type { Authenticator } from '../authentication/authenticator';
import { QueryRights } from '../authentication/query-rights';
import type { FairScheduler } from '../fairness/fair-scheduler';
import { withSessionIdentities } from '../fairness/identity-name';
import { RETRY_AFTER_MS } from '../reads/freshness';
import type { UnaryCalls } from './unary-calls';

export interface HistoryCallServices {
  readonly unary: UnaryCalls;
  readonly logins: Authenticator;
  readonly fairness: Pick<FairScheduler, 'rateRefusal' | 'shareOf'>;
  tree(): TreeApi;
}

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
  host: HistoryCallServices,
  call: MembershipCall,
  unavailable: () => Refusal | null,
  done: (result: SessionResult<HistoryAccess>) => void,
): void {
  const fail = (code: number, message: string, retryAfterMs = 0): void => {
    done({ ok: false, code, message, retryAfterMs });
  };
  host.unary.resolveCaller(call, fail, (caller) => {
    const identities = withSessionIdentities(host.tree(), caller);
    const overRate = host.fairness.rateRefusal(identities);
    if (overRate !== null) {
      fail(ErrorCode.THROTTLEDOP, overRate, RETRY_AFTER_MS);
      return;
    }
    const linearizable = call.linearizable || call.allowReadOnly !== true;
    host.unary.whenFresh({ ...call, linearizable }, fail, () => {
      // The entries that were applied meanwhile may have ended the session or removed the user.
      const refusal = loginRefusal(host, caller);
      if (refusal !== null) {
        fail(refusal.code, refusal.message);
        return;
      }
      const rights = new QueryRights(host.tree(), caller);
      const access: HistoryAccess = {
        view: rights.view,
        authenticated: caller.identities,
        revocation: () => unavailable() ?? loginRefusal(host, caller) ?? (rights.isCurrent(host.tree()) ? null : PERMISSIONS_CHANGED),
        countRejection: () => {
          host.fairness.shareOf(identities).count('rejected');
        },
        auditDenial: (operation, path) => {
          host.logins.record(operation, caller, ErrorCode.NOAUTH, path);
        },
      };
      done({ ok: true, value: access });
    });
  });
}

function loginRefusal(host: HistoryCallServices, caller: ReadCaller): Refusal | null {
  if (caller.sessionId !== 0 && host.tree().session(caller.sessionId) === undefined)
    return { code: ErrorCode.SESSIONEXPIRED, message: 'the session of this call has ended' };
  const message = host.logins.refusalOf(caller);
  return message === null ? null : { code: ErrorCode.AUTHFAILED, message };
}
