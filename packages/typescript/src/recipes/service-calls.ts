import { ErrorCode, type GroveClient, type RecipeFields, type RecipeMethod, type RecipeResponse } from '../index';
import { hasCode } from './errors';
import { REFUSED_RETRY_MS, waitForZxid, type Sessions } from './sessions';
import { whileAlive, type Deadline } from './waiting';
import { retryThrottled } from './znodes';

/** How long a call blocks on the server. The session detects a failed replica, so this can be long. */
export const WAIT_MS = 5_000;
const RETRY_MS = 50;

/**
 * Calls RecipeService on the session's replica, and again whenever the session moves. Afterwards, the session's reads see the state that
 * the response reflects.
 */
export async function callService<Method extends RecipeMethod>(
  sessions: Sessions,
  client: GroveClient,
  method: Method,
  fields: RecipeFields<Method>,
  signal = sessions.closed,
): Promise<RecipeResponse<Method>> {
  for (let failures = 0; ; failures += 1) {
    const attempt = new AbortController();
    const stop = client.onState(() => attempt.abort());
    try {
      const call = retryThrottled(sessions, () => client.recipeCalls.attempt(method, fields, failures, attempt.signal));
      const response = await whileAlive(client, signal, call);
      if (response !== null) return await whileAlive(client, signal, waitForZxid(client, response.zxid)).then(() => response);
    } finally {
      stop();
      attempt.abort();
    }
    // A read completes once the session is connected.
    await whileAlive(
      client,
      signal,
      sessions.sleep(Math.min(REFUSED_RETRY_MS, RETRY_MS * failures)).then(() => waitForZxid(client, 0)),
    );
  }
}

/** Repeats TakeItem or EnterBarrier while the caller is queued. Returns null if its ID is lost. `leave` undoes the calls. */
export async function untilHeld<Response extends { readonly state: string }>(
  deadline: Deadline,
  call: (waitMs: number) => Promise<Response>,
  leave: () => Promise<void>,
): Promise<Response | null> {
  let response: Response | undefined;
  try {
    for (response = await call(1); response.state === 'queued'; response = await call(WAIT_MS)) deadline.beginWaiting();
    return response.state === 'held' ? response : null;
  } finally {
    if (response?.state !== 'held') void leave();
  }
}

/** Repeats a call that gives something up until it succeeds, because a znode would otherwise last as long as the session. Never rejects. */
export async function giveUp(sessions: Sessions, call: () => Promise<unknown>): Promise<void> {
  try {
    await call();
  } catch (error) {
    const isRefused = hasCode(error, ErrorCode.NOAUTH, ErrorCode.NOTREADONLY, ErrorCode.OUTCOMEUNKNOWN);
    if (isRefused) void sessions.sleep(REFUSED_RETRY_MS).then(() => giveUp(sessions, call));
  }
}
