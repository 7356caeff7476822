import { ErrorCode, checkFunction, checkOptions } from '../index';
import { acquire, holdTypes, type HoldOptions } from './acquire';
import { textOf } from './cached-znodes';
import { endsSession, hasCode } from './errors';
import { withHold, type Hold } from './hold';
import type { Sessions } from './sessions';
import { Deadline, abortable, waitOptionsOf } from './waiting';
import { checkedPath } from './znodes';

/** The name of the child znode that stores the result as JSON. */
const DONE = 'done';

/**
 * Runs `work` unless a result has already been recorded, and returns the recorded result. If the process that runs `work` crashes or loses
 * its session, another caller starts over. The work may therefore run several times, but only one result is recorded.
 */
export async function once<T>(sessions: Sessions, path: string, work: (hold: Hold) => Promise<T> | T, options: HoldOptions): Promise<T> {
  checkFunction(work, 'the work argument');
  checkedPath(path);
  checkOptions(options, holdTypes);
  // A single deadline covers both the first read of the result and the wait for the lock.
  const deadline = new Deadline(path, waitOptionsOf(options));
  let acquired: Hold;
  try {
    const known = await abortable(deadline.signal, resultInAnySession(sessions, path, deadline.signal));
    if (known !== null) return known.value as T;
    acquired = await acquire(sessions, path, { kind: 'exclusive' }, { ...options, signal: deadline.signal });
  } finally {
    deadline.end();
  }
  return withHold(Promise.resolve(acquired), async (hold) => {
    const recorded = await abortable(hold.signal, resultOf(sessions, path));
    if (recorded !== null) return recorded.value as T;
    const value = await work(hold);
    hold.signal.throwIfAborted();
    const client = await abortable(hold.signal, sessions.client());
    const data = JSON.stringify({ value });
    // Checking the lock node in the same multi prevents a caller that has lost the lock from recording a result.
    const recording = client.multi([
      { type: 'check', path: hold.znode, version: null },
      { type: 'create', path: `${path}/${DONE}`, data, kind: 'persistent', sequential: false, ...sessions.createOptions },
    ]);
    await abortable(hold.signal, recording);
    // Return the result after a round trip through JSON, so that this caller gets the same value as callers that read the recorded result.
    return (JSON.parse(data) as { readonly value?: unknown }).value as T;
  });
}

/** Reads the recorded result, and retries in a new session if the current one ends. */
async function resultInAnySession(sessions: Sessions, path: string, signal: AbortSignal): ReturnType<typeof resultOf> {
  for (;;) {
    try {
      return await resultOf(sessions, path);
    } catch (error) {
      if (!endsSession(error) || signal.aborted || sessions.isClosed) throw error;
    }
  }
}

async function resultOf(sessions: Sessions, path: string): Promise<{ readonly value?: unknown } | null> {
  const client = await sessions.client();
  try {
    const { data } = await client.getData(`${path}/${DONE}`);
    return JSON.parse(textOf(data)) as { readonly value?: unknown };
  } catch (error) {
    if (!hasCode(error, ErrorCode.NONODE)) throw error;
    return null;
  }
}
