import { CallError, call } from '../calls';

const POLL_MS = 500;
/** Errors during the wait that a leader change can cause. */
const TRANSIENT_ERRORS = ['CONNECTIONLOSS', 'OPERATIONTIMEOUT', 'OUTCOMEUNKNOWN'];

export interface Closing {
  readonly force?: boolean;
  /** Ends the wait. The sessions stay refused. */
  readonly signal: AbortSignal;
  /** Called repeatedly while a session has not ended, with the estimated time left, and then with null. */
  readonly onWait: (seconds: number | null) => void;
}

/** Closes sessions, and waits until they have ended. Returns false if none of them existed. */
export async function closeSessions(ids: readonly number[], { force = false, signal, onWait }: Closing): Promise<boolean> {
  const waitsMs: (number | null)[] = [];
  for (const id of ids) waitsMs.push(await terminate(id, force));
  const endMs = performance.now() + Math.max(...waitsMs.map((waitMs) => waitMs ?? 0));
  try {
    for (const id of ids.filter((_, at) => (waitsMs[at] ?? 0) > 0)) {
      while (await mayExist(id)) {
        onWait(Math.max(1, Math.ceil((endMs - performance.now()) / 1_000)));
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
        signal.throwIfAborted();
      }
    }
  } finally {
    onWait(null);
  }
  return waitsMs.some((waitMs) => waitMs !== null);
}

async function mayExist(sessionId: number): Promise<boolean> {
  try {
    return ((await terminate(sessionId, false)) ?? 0) > 0;
  } catch (error) {
    if (error instanceof CallError && TRANSIENT_ERRORS.includes(error.reason)) return true;
    throw error;
  }
}

/** Returns about how long the session can still exist, or null if it does not exist. */
async function terminate(sessionId: number, force: boolean): Promise<number | null> {
  try {
    const request = { sessionId, force, noWait: true };
    return (await call('TerminateSession', request, { service: 'MaintenanceService' })).waitMs;
  } catch (error) {
    if (error instanceof CallError && error.reason === 'SESSIONEXPIRED') return null;
    throw error;
  }
}
