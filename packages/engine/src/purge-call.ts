import { Feature } from '@grove/tree';
import type { ReadCaller, TreeApi } from '@grove/tree';
import { EntryKind, ErrorCode } from '@grove/wire';
import type { MembershipCall, SessionResult } from './api';
import type { Authenticator } from './authentication/authenticator';
import { messageOf } from './clients/empty-answer';
import { LINEARIZABLE } from './clients/unary-calls';
import type { UnaryCalls } from './clients/unary-calls';
import type { EngineOptions } from './options';
import type { LocalPurge } from './state/local-purge';

export interface PurgeCallDeps {
  readonly options: Pick<EngineOptions, 'superuserDigest' | 'superuserX509'>;
  readonly unary: Pick<UnaryCalls, 'resolveCaller' | 'permitsSuperuser' | 'whenFresh' | 'pending'>;
  readonly logins: Pick<Authenticator, 'record'>;
  readonly purge: Pick<LocalPurge, 'whenPurged'>;
  tree(): TreeApi;
}

/** The call's name in the audit log. */
const OPERATION = 'purgeHistory';
const SUPERUSER_REQUIRED =
  'only a superuser can purge the history: authenticate as a superuser (see --superuser-digest, --superuser-x509 and the admin role)';
const LEVEL_REQUIRED = `purging the history requires feature level ${Feature.purge}; upgrade all replicas, then run grove member raise`;
const INTERRUPTED = 'the purge is committed, but this replica is shutting down; it completes the purge after its restart';
const NO_OPERATION = new Uint8Array(0);

/** Implements the PurgeHistory RPC: logs a purge entry, and calls `done` after this replica has purged its data directory. */
export function purgeHistory(deps: PurgeCallDeps, call: MembershipCall, done: (result: SessionResult<{ zxid: number }>) => void): void {
  const { unary } = deps;
  const fail = (code: number, message: string, retryAfterMs = 0): void => {
    done({ ok: false, code, message, retryAfterMs });
  };
  const awaitPurge = (zxid: number): void => {
    deps.purge.whenPurged(zxid, (isPurged) => {
      if (isPurged) done({ ok: true, value: { zxid } });
      else fail(ErrorCode.CONNECTIONLOSS, INTERRUPTED);
    });
  };
  unary.resolveCaller(call, fail, (caller) => {
    // The access policy and the feature level must not be stale.
    unary.whenFresh(LINEARIZABLE, fail, () => {
      if (deps.tree().featureLevel < Feature.purge) fail(ErrorCode.UNIMPLEMENTED, LEVEL_REQUIRED);
      else if (!authorize(deps, caller)) fail(ErrorCode.NOAUTH, SUPERUSER_REQUIRED);
      else {
        unary.pending.submitAlone(
          EntryKind.purge,
          NO_OPERATION,
          (zxid, { code, answer }) => {
            if (code === ErrorCode.OK) awaitPurge(zxid);
            else fail(code, messageOf(answer));
          },
          fail,
        );
      }
    });
  });
}

/** Returns true if the caller may purge, and records the decision in the audit log. */
function authorize(deps: PurgeCallDeps, caller: ReadCaller): boolean {
  const { superuserDigest, superuserX509 } = deps.options;
  const isRestricted = superuserDigest !== '' || superuserX509 !== '' || deps.tree().callers.policy !== null;
  if (isRestricted) return deps.unary.permitsSuperuser(OPERATION, caller, true);
  deps.logins.record(OPERATION, caller, ErrorCode.OK);
  return true;
}
