import { ErrorCode, GroveError, type Child, type GroveClient } from '@grove/typescript';
import { LockQueue } from '@grove/recipes/lock-rules';
import { escapeControlsInLine } from '../output/escape-controls';

/** Lock kinds as named in `--json` output. */
const KIND_NAMES = { exclusive: 'exclusive', write: 'exclusive', read: 'shared', semaphore: 'permit' } as const;

/** A holder or waiter of a lock, semaphore or election. */
export interface QueueEntry {
  readonly znode: string;
  readonly holds: boolean;
  readonly kind: (typeof KIND_NAMES)[keyof typeof KIND_NAMES];
  /** The lock node's data, as text. Empty if the lock node has no data or the caller may not read it. */
  readonly name: string;
  /** The fencing token. This field and the next two are null if the caller may not read the znode. */
  readonly token: number | null;
  /** When the client joined the queue, by the cluster's clock. */
  readonly sinceMs: number | null;
  readonly sessionId: number | null;
}

/** Returns the holders and waiters in queue order, or an empty list if the path does not exist. */
export async function readQueue(client: GroveClient, path: string): Promise<readonly QueueEntry[]> {
  const children = new Map<string, Child>();
  try {
    for await (const child of client.children(path, { withData: true, withStat: true, consistency: 'linearizable' })) {
      children.set(child.name, child);
    }
  } catch (error) {
    if (!(error instanceof GroveError && error.code === ErrorCode.NONODE)) throw error;
    return [];
  }
  const queue = new LockQueue([...children.keys()]);
  return queue.nodes.flatMap(({ name, kind }, at): QueueEntry | [] => {
    const child = children.get(name);
    if (child === undefined || kind === 'instance') return [];
    const { stat, data } = child;
    return {
      znode: `${path === '/' ? '' : path}/${name}`,
      holds: queue.ahead(at) === 0,
      kind: KIND_NAMES[kind],
      name: Buffer.from(data).toString('utf8'),
      token: stat?.czxid ?? null,
      sinceMs: stat?.ctimeMs ?? null,
      sessionId: stat?.ownerSessionId ?? null,
    };
  });
}

/** Returns the name of a lock holder or waiter for display. Control characters are replaced, because the name comes from another client. */
export function shownName({ name }: QueueEntry): string {
  return name === '' ? '-' : escapeControlsInLine(name.replace(/\p{Cc}/gu, '?'));
}

export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7_200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3_600)} h` : `${Math.floor(seconds / 86_400)} days`;
}
