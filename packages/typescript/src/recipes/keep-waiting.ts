import { ErrorCode, type GroveClient } from '../index';
import { abortable } from './abortable';
import { endsSession, hasCode } from './errors';
import { REFUSED_RETRY_MS, type Sessions } from './sessions';
import type { Deadline } from './waiting';

/** The refusals that an operator can lift. */
const REFUSALS = [ErrorCode.NOAUTH, ErrorCode.AUTHFAILED, ErrorCode.QUOTAEXCEEDED, ErrorCode.NOTREADONLY, ErrorCode.THROTTLEDOP];

/**
 * Runs `attempt` until it returns a result other than null, in a new session if necessary. Once the call is established, it also outlasts
 * refusals. The exception is a rejected login with fixed credentials, because only the application can supply others.
 */
export async function keepWaiting<T>(
  sessions: Sessions,
  { path, signal, progress }: Pick<Deadline, 'path' | 'signal' | 'progress'>,
  attempt: (client: GroveClient) => Promise<T | null>,
): Promise<T> {
  for (;;) {
    let client: GroveClient | null = null;
    try {
      client = await abortable(signal, sessions.client());
      const result = await attempt(client);
      if (result !== null) return result;
    } catch (error) {
      if (signal.aborted || sessions.isClosed) throw error;
      if (client !== null && endsSession(error)) continue;
      const isTemporary = client === null ? sessions.hasRenewableCredentials : hasCode(error, ...REFUSALS);
      if (!progress.isEstablished || !isTemporary) throw error;
      sessions.notify({ type: 'failed', path, error });
      await abortable(signal, sessions.sleep(REFUSED_RETRY_MS));
    }
  }
}
