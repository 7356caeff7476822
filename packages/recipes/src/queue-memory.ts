import type { GroveClient } from '@grove/client';
import { byPriority, entryOf } from './queue-entries';
import type { Entry } from './queue-entries';
import { SortedChildren } from './sorted-children';

/** The number of queues that one session remembers. The least recently used one is forgotten. */
const QUEUES_MAX = 100;

/** What a client remembers about a queue between takes, so that the cost of a take does not depend on the number of items. */
export interface QueueMemory {
  readonly ready: SortedChildren<Entry>;
  /** `dueMs` is a time on the leader's clock. */
  readonly delayed: SortedChildren<Entry & { readonly dueMs: number }>;
  /** A sample of the leader's clock, and the local time at which it was received. */
  clock: { readonly leaderMs: number; readonly atMs: number } | null;
}

/**
 * The memory belongs to the session. Applications often create a `Queue` for each take, and a cluster that was recovered between two
 * sessions can have old items again.
 */
const memories = new WeakMap<GroveClient, Map<string, QueueMemory>>();

export function memoryOf(client: GroveClient, queuePath: string): QueueMemory {
  const queues = memories.get(client) ?? new Map<string, QueueMemory>();
  memories.set(client, queues);
  const memory = queues.get(queuePath) ?? newMemory(queuePath);
  queues.delete(queuePath);
  queues.set(queuePath, memory);
  const [oldest = ''] = queues.keys();
  if (queues.size > QUEUES_MAX) queues.delete(oldest);
  return memory;
}

function newMemory(queuePath: string): QueueMemory {
  return {
    ready: new SortedChildren(`${queuePath}/entries`, entryOf, byPriority),
    delayed: new SortedChildren(
      `${queuePath}/delayed`,
      (name, stat) => {
        const entry = entryOf(name);
        return entry === null || stat === null ? null : { ...entry, dueMs: stat.ctimeMs + entry.delayMs };
      },
      (one, other) => one.dueMs - other.dueMs || (one.sequence - other.sequence) | 0,
    ),
    clock: null,
  };
}
