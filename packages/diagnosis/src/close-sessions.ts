const POLL_MS = 500;
/** Errors during the wait that a leader change can cause. */
const TRANSIENT_ERRORS = ['CONNECTIONLOSS', 'OPERATIONTIMEOUT', 'OUTCOMEUNKNOWN'];

export interface SessionCloser {
  /** Calls TerminateSession with `noWait`. */
  terminate(sessionId: number, force: boolean): Promise<{ readonly waitMs: number }>;
  /** Returns the name of the code of an error from `terminate`, such as `NOAUTH`, or null if it has no code. */
  codeNameOf(error: unknown): string | null;
}

export interface SessionWait {
  nowMs(): number;
  /** Rejects to end the wait. The sessions stay refused. */
  sleep(ms: number): Promise<unknown>;
  /** Called after each poll while a session may still exist. */
  onWait(secondsLeft: number, sessionId: number): void;
  /** Called after a poll has failed with a transient error, with the time since the last response. Throws to end the wait. */
  onOutage?(outageMs: number, sessionId: number): void;
}

/** Makes the cluster refuse a session. Returns about how long the session can still exist, or null if it does not exist. */
export async function refuseSession(closer: SessionCloser, sessionId: number, force: boolean): Promise<number | null> {
  try {
    return (await closer.terminate(sessionId, force)).waitMs;
  } catch (error) {
    if (closer.codeNameOf(error) === 'SESSIONEXPIRED') return null;
    throw error;
  }
}

/** Polls refused sessions, one at a time, until all have ended. `waitMs` is the longest time that `refuseSession` returned for them. */
export async function awaitSessionsEnd(closer: SessionCloser, ids: readonly number[], waitMs: number, wait: SessionWait): Promise<void> {
  let respondedMs = wait.nowMs();
  const endMs = respondedMs + waitMs;
  const mayExist = async (id: number): Promise<boolean> => {
    try {
      const leftMs = await refuseSession(closer, id, false);
      respondedMs = wait.nowMs();
      return (leftMs ?? 0) > 0;
    } catch (error) {
      if (!TRANSIENT_ERRORS.includes(closer.codeNameOf(error) ?? '')) throw error;
      wait.onOutage?.(wait.nowMs() - respondedMs, id);
      return true;
    }
  };
  for (const id of ids) {
    while (await mayExist(id)) {
      wait.onWait(Math.max(1, Math.ceil((endMs - wait.nowMs()) / 1_000)), id);
      await wait.sleep(POLL_MS);
    }
  }
}
