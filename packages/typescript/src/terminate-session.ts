import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode } from '@grove/wire';
import { checkOptions } from './argument-checks';
import { adminCall, type MembershipOptions } from './admin-call';
import { terminateTypes } from './option-types';
import { GroveError } from './session';

const POLL_MS = 500;

/** Options for {@link terminateSession}. */
export interface TerminateOptions extends MembershipOptions {
  /** Ends the session at once. Its locks pass to the next waiters while the previous holder may still be running. Default: false. */
  readonly force?: boolean;
  /** Resolves as soon as the session is refused. Repeat the call to poll for the end of the session. Default: false. */
  readonly noWait?: boolean;
}

/**
 * Closes a session, which may belong to any client, and resolves after it has ended. Its requests and renewals are refused at once. If it
 * has ephemeral znodes, they are deleted only after the validity of its locks has ended, which takes about one session timeout. An abort or
 * an error during that wait does not revive the session. `endpoint` may be any replica. `timeoutMs` limits each request, not the wait.
 * `waitMs` is 0 if the session has ended. With `noWait`, it can instead be about the longest time that the session can still exist.
 * @throws {@link GroveError} SESSIONEXPIRED if there is no such session, or NOAUTH if the cluster has a superuser or an access policy and
 * the caller is not a superuser.
 */
export async function terminateSession(
  endpoint: string,
  sessionId: number,
  options: TerminateOptions = {},
): Promise<{ readonly waitMs: number }> {
  if (!Number.isSafeInteger(sessionId) || sessionId < 1)
    throw new TypeError(`sessionId must be a positive integer, not ${String(sessionId)}`);
  checkOptions(options, terminateTypes);
  const { force = false, noWait = false, ...callOptions } = options;
  const terminate = (): Promise<{ readonly waitMs: number }> =>
    adminCall(endpoint, 'TerminateSession', { sessionId, force, noWait: true }, callOptions);
  const first = await terminate();
  if (first.waitMs === 0 || noWait) return first;
  try {
    do await sleep(POLL_MS);
    while ((await terminate()).waitMs > 0);
  } catch (error) {
    if (!(error instanceof GroveError && error.code === ErrorCode.SESSIONEXPIRED)) throw error;
  }
  return { waitMs: 0 };
}
