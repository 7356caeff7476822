import { ErrorCode, type GroveClient, type ServiceFields, type ServiceMethod, type ServiceResponse } from '../index';
import { hasCode } from './errors';
import { REFUSED_RETRY_MS, waitForZxid, type Sessions } from './sessions';
import { whileAlive, type Deadline } from './waiting';
import { retryThrottled } from './znodes';

/** How long a call blocks on the server. The session detects a failed replica, so this can be long. The server may cap it. */
export const WAIT_MS = 50_000;
/** How long a first call blocks. A short contention then costs only one call. */
const FIRST_WAIT_MS = 100;
const RETRY_MS = 50;

/** Calls the session's replica, and again whenever the session moves. The session's reads may lag behind the response's zxid. */
export async function callService<Method extends ServiceMethod>(
  sessions: Sessions,
  client: GroveClient,
  method: Method,
  fields: ServiceFields<Method>,
  signal = sessions.closed,
): Promise<ServiceResponse<Method>> {
  for (let failures = 0; ; failures += 1) {
    const response = await retryThrottled(sessions, () => client.recipeCalls.attempt(method, fields, failures, signal), signal);
    if (response !== null) return response;
    // A read completes once the session is connected.
    const connected = sessions.sleep(Math.min(REFUSED_RETRY_MS, RETRY_MS * failures)).then(() => waitForZxid(client, 0));
    await whileAlive(client, signal, connected);
  }
}

/** Like `callService`. Afterwards, the session's reads see the state that the response reflects. */
export async function callAndCatchUp<Method extends 'CompleteItem' | 'ReleaseItem' | 'LeaveBarrier'>(
  sessions: Sessions,
  client: GroveClient,
  method: Method,
  fields: ServiceFields<Method>,
  signal = sessions.closed,
): Promise<ServiceResponse<Method>> {
  const response = await callService(sessions, client, method, fields, signal);
  await whileAlive(client, signal, waitForZxid(client, response.zxid));
  return response;
}

/**
 * Repeats Hold, TakeItem or EnterBarrier while the caller is queued, and returns what `accept` makes of the grant. Returns null if the ID is
 * lost. Unless the grant is accepted, `leave` undoes the calls. `call` and `leave` receive the last response, if any.
 */
export async function untilHeld<Response extends { readonly state: string }, T>(
  deadline: Deadline,
  call: (waitMs: number, last?: Response) => Promise<Response>,
  accept: (grant: Response) => Promise<T>,
  leave: (last?: Response) => void,
): Promise<T | null> {
  let response: Response | undefined;
  let accepted: T | null = null;
  try {
    response = await call(deadline.isImmediate ? 1 : FIRST_WAIT_MS);
    for (; response.state === 'queued'; response = await call(WAIT_MS, response)) deadline.beginWaiting();
    if (response.state === 'held') accepted = await accept(response);
    return accepted;
  } finally {
    if (accepted === null) leave(response);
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
