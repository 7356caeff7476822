import type { Caller } from '@grove/engine';
import { ErrorCode } from '@grove/wire';
import type { RecipeServicePorts, Result, SessionKey } from './ports';
import { within, type Task } from './task';

/** The leader's confirmation that a session is alive. */
export interface Confirmation {
  /** A time on this replica's clock. The session is guaranteed to stay alive for at least `timeoutMs` after this time. */
  readonly atMs: number;
  readonly timeoutMs: number;
}

type Renewal = Confirmation & { readonly confirmedMsAgo: number };

/**
 * If the leader's last confirmation of the session is younger than this fraction of the session timeout, it is used without waiting for a
 * new confirmation.
 */
const RECENT_FRACTION = 0.1;
/** The same for a first grant, which is renewed sooner instead. A session that is merely kept alive is then never too old. */
const FIRST_RECENT_FRACTION = 0.25;
/** Allowance for rounding: the engine rounds the age of a session confirmation up to whole milliseconds. */
const ROUNDING_MS = 1;
/**
 * How long to wait for the leader to confirm a session. After this time, the call assumes that the replica has no leader and fails, so that
 * the caller still has time to try another replica.
 */
export const CONFIRMATION_TIMEOUT_MS = 1_500;
/** The default for `wait_ms`. It is shorter than typical call deadlines, so that the response arrives before the caller times out. */
const DEFAULT_WAIT_MS = 1_000;
const WAIT_MS_MAX = 60_000;
/** The longest `next_call_ms`, so that a holder with a long timeout still learns soon that its lock node was deleted. */
const RENEWAL_INTERVAL_MS = 1_000;
const NOT_CONFIRMED = {
  ok: false,
  code: ErrorCode.CONNECTIONLOSS,
  message: 'the leader did not confirm the session in time; retry on another replica',
} as const;

/** Returns the age up to which a confirmation is used without waiting for a new one. */
export function recentMs(timeoutMs: number, isFirst: boolean): number {
  return timeoutMs * (isFirst ? FIRST_RECENT_FRACTION : RECENT_FRACTION);
}

/** Returns how long a call may block. It returns well within `timeoutMs`, the timeout of a session that only calls renew. */
export function waitMsOf(requestedMs: number, timeoutMs = Infinity): number {
  return Math.min(requestedMs > 0 ? requestedMs : DEFAULT_WAIT_MS, timeoutMs / 2, WAIT_MS_MAX);
}

/** Returns how long a grant is valid, counted from the call's arrival, and when to renew it. */
export function renewalOf({ atMs, timeoutMs }: Confirmation, arrivedMs: number): { readonly validMs: number; readonly nextCallMs: number } {
  const validMs = Math.floor((timeoutMs * 2) / 3 + atMs - arrivedMs);
  const overdueMs = Math.max(0, arrivedMs - atMs - recentMs(timeoutMs, false));
  return { validMs, nextCallMs: Math.floor(Math.max(0, Math.min(RENEWAL_INTERVAL_MS, timeoutMs / 10) - overdueMs)) };
}

/** Renews a session, and passes the leader's last confirmation of it to `done`. */
export function renewSession(
  { engine, clock }: RecipeServicePorts,
  session: SessionKey,
  caller: Caller | undefined,
  done: (result: Result<Renewal>) => void,
  recentShare?: number,
): void {
  engine.keepAlive(
    session,
    (result) => done(result.ok ? { ok: true, value: { ...result.value, atMs: clock.nowMs() - result.value.confirmedMsAgo } } : result),
    caller,
    recentShare,
  );
}

/** Renews a session, and waits until the leader has recently confirmed that the session is alive. */
export function* confirmSession(
  ports: RecipeServicePorts,
  session: SessionKey,
  caller: Caller | undefined,
  isFirst = false,
): Task<Result<Confirmation>> {
  const { clock } = ports;
  const sinceMs = clock.nowMs();
  const remainingMs = (): number => sinceMs + CONFIRMATION_TIMEOUT_MS - clock.nowMs();
  const share = isFirst ? FIRST_RECENT_FRACTION : RECENT_FRACTION;
  for (;;) {
    const result = yield* within<Result<Renewal>>(clock, remainingMs(), (done) => renewSession(ports, session, caller, done, share));
    if (result === null) return NOT_CONFIRMED;
    if (!result.ok) return result;
    const { atMs, confirmedMsAgo, timeoutMs } = result.value;
    if (confirmedMsAgo <= recentMs(timeoutMs, isFirst) || atMs + ROUNDING_MS >= sinceMs) return result;
    if (remainingMs() <= 0) return NOT_CONFIRMED;
  }
}
