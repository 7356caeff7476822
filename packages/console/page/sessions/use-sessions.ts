import { useRef, useState } from 'preact/hooks';
import { LOW_DUTY_CYCLE, usePolling } from '../cluster/use-polling';
import { readSessions, type SessionsRead } from './read-sessions';

const READ_EVERY_MS = 2_000;

/** Polls the session list. If `owningBelow` is set, lists only sessions with ephemeral znodes at or below that path. */
export function useSessions(owningBelow: string): { readonly read: SessionsRead | null; readonly error: unknown } {
  const [state, setState] = useState<{ readonly read: SessionsRead | null; readonly error: unknown }>({ read: null, error: null });
  const shown = useRef({ owningBelow, isComplete: false });
  usePolling(
    READ_EVERY_MS,
    async (signal) => {
      if (shown.current.owningBelow !== owningBelow) {
        shown.current = { owningBelow, isComplete: false };
        setState({ read: null, error: null });
      }
      try {
        await readSessions(owningBelow === '' ? {} : { owningBelow }, signal, (read) => {
          // Show partial results during the first load only. After that, replace the list only with a complete one.
          if (!read.isComplete && shown.current.isComplete) return;
          shown.current.isComplete ||= read.isComplete;
          setState({ read: { ...read, sessions: new Map(read.sessions) }, error: null });
        });
      } catch (error) {
        if (!signal.aborted) setState(({ read }) => ({ read, error }));
      }
    },
    [owningBelow],
    LOW_DUTY_CYCLE,
  );
  return state;
}
