import type { ReadCaller } from '@grove/tree';
import { CauseMessage, EntryKind, ErrorCode } from '@grove/wire';
import type { MembershipCall, SessionResult } from '../api';
import type { Context } from '../context';
import { messageOf } from '../responses/empty-response';
import { failureOf } from '../unary/pending-calls';
import { LINEARIZABLE } from '../unary/unary-calls';

/** The call's name in the audit log. */
const OPERATION = 'purgeHistory';
const INTERRUPTED = 'the purge is committed, but this replica is shutting down; it completes the purge after its restart';
const NO_OPERATION = new Uint8Array(0);

/** Implements the PurgeHistory RPC: logs a purge entry, and calls `done` after this replica has purged its data directory. */
export function purgeHistory(context: Context, call: MembershipCall, done: (result: SessionResult<{ zxid: number }>) => void): void {
  const { unary } = context;
  const fail = failureOf(done);
  const awaitPurge = (zxid: number): void => {
    context.purge.whenPurged(zxid, (isPurged) => {
      if (isPurged) done({ ok: true, value: { zxid } });
      else fail(ErrorCode.CONNECTIONLOSS, INTERRUPTED);
    });
  };
  unary.resolveCaller(call, fail, (caller) => {
    // The access policy must not be stale.
    unary.whenFresh(LINEARIZABLE, fail, () => {
      if (!authorize(context, caller)) fail(ErrorCode.NOAUTH, CauseMessage.SUPERUSER_REQUIRED);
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
function authorize(context: Context, caller: ReadCaller): boolean {
  const { superuserDigest, superuserX509 } = context.options;
  const isRestricted = superuserDigest !== '' || superuserX509 !== '' || context.tree.callers.policy !== null;
  if (isRestricted) return context.unary.permitsSuperuser(OPERATION, caller, true);
  context.authenticator.record(OPERATION, caller, ErrorCode.OK);
  return true;
}
