import { useRef, useState } from 'preact/hooks';
import { LOW_DUTY_CYCLE, usePolling } from '../cluster/use-polling';
import { readSessions } from '../sessions/read-sessions';
import type { Queue } from './follow-holders';

/** How often to check for new holders whose address is not known yet. */
const POLL_INTERVAL_MS = 500;
/** How often to refresh known addresses. A session can reconnect from another address. */
const REFRESH_INTERVAL_MS = 10_000;

/** Returns a lookup of the client address of a holder or waiter by session ID. It returns null while loading, and '' if unknown. */
export function useAddresses(path: string, queue: Queue | null): (sessionId: number) => string | null {
  const [addresses, setAddresses] = useState<ReadonlyMap<number, string>>(new Map());
  const [queried, setQueried] = useState<ReadonlySet<number>>(new Set());
  const holders = useRef(queue?.holders ?? []);
  holders.current = queue?.holders ?? [];
  const lastQuery = useRef({ ids: new Set<number>(), atMs: -Infinity });
  usePolling(
    POLL_INTERVAL_MS,
    async (signal) => {
      const ids = holders.current.map(({ sessionId }) => sessionId).filter((id) => id !== 0);
      const isDue = Date.now() - lastQuery.current.atMs >= REFRESH_INTERVAL_MS;
      if (ids.length === 0 || (!isDue && ids.every((id) => lastQuery.current.ids.has(id)))) return;
      lastQuery.current = { ids: new Set(ids), atMs: Date.now() };
      try {
        await readSessions({ owningBelow: path }, signal, ({ sessions, isComplete, hasResponse: hasResponded }) => {
          const found = [...sessions.values()].map(({ sessionId, address }) => [sessionId, address] as const);
          if (hasResponded) setAddresses((before) => new Map([...(isComplete ? [] : before), ...found]));
        });
      } catch {
        // Ignore the error. The client addresses are optional, and the page still shows the lock holders without them.
      }
      setQueried(new Set(ids));
    },
    [path],
    LOW_DUTY_CYCLE,
  );
  return (sessionId) => addresses.get(sessionId) ?? (sessionId === 0 || queried.has(sessionId) ? '' : null);
}
