import { useRef, useState } from 'preact/hooks';
import { MOSTLY_RESTING, useRepeatedly } from '../cluster/use-repeatedly';
import { readSessions } from '../sessions/read-sessions';
import type { Queue } from './follow-holders';

/** How often to check for new holders whose address is not known yet. */
const LOOK_EVERY_MS = 500;
/** How often to refresh known addresses. A session can reconnect from another address. */
const ASK_EVERY_MS = 10_000;

/** Returns the client addresses of a lock's holders and waiters, by session ID. */
export function useAddresses(path: string, queue: Queue | null): ReadonlyMap<number, string> {
  const [addresses, setAddresses] = useState<ReadonlyMap<number, string>>(new Map());
  const holders = useRef(queue?.holders ?? []);
  holders.current = queue?.holders ?? [];
  const asked = useRef({ ids: new Set<number>(), atMs: -Infinity });
  useRepeatedly(
    LOOK_EVERY_MS,
    async (signal) => {
      const ids = holders.current.map(({ sessionId }) => sessionId).filter((id) => id !== 0);
      const isDue = Date.now() - asked.current.atMs >= ASK_EVERY_MS;
      if (ids.length === 0 || (!isDue && ids.every((id) => asked.current.ids.has(id)))) return;
      asked.current = { ids: new Set(ids), atMs: Date.now() };
      try {
        await readSessions({ owningBelow: path }, signal, ({ sessions, isWhole, isTold }) => {
          const found = [...sessions.values()].map(({ sessionId, address }) => [sessionId, address] as const);
          if (isTold) setAddresses((before) => new Map([...(isWhole ? [] : before), ...found]));
        });
      } catch {
        // Addresses are optional, so keep showing the holders without them.
      }
    },
    [path],
    MOSTLY_RESTING,
  );
  return addresses;
}
