import { awaitSessionsEnd, refuseSession, type SessionCloser } from '@grove/diagnosis';
import { CallError, call } from '../calls';

const closer: SessionCloser = {
  terminate: (sessionId, force) => call('TerminateSession', { sessionId, force, noWait: true }, { service: 'MaintenanceService' }),
  codeNameOf: (error) => (error instanceof CallError ? error.reason : null),
};

export interface Closing {
  readonly force?: boolean;
  /** Ends the wait. The session stays refused. */
  readonly signal: AbortSignal;
  /** Called repeatedly while the session has not ended, with the estimated time left, and then with null. */
  readonly onWait: (seconds: number | null) => void;
}

/** Closes a session, and waits until it has ended. Returns false if it did not exist. */
export async function closeSession(id: number, { force = false, signal, onWait }: Closing): Promise<boolean> {
  const waitMs = await refuseSession(closer, id, force);
  if (waitMs === null) return false;
  const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms)).then(() => signal.throwIfAborted());
  if (waitMs > 0)
    await awaitSessionsEnd(closer, [id], waitMs, { nowMs: () => performance.now(), sleep, onWait }).finally(() => onWait(null));
  return true;
}
