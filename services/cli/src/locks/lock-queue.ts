import { posix } from 'node:path';
import type { GroveClient } from '@grove/typescript';
import { parseLockNode } from '@grove/recipes/lock-rules';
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

/** Yields the holders and waiters in queue order: at once, after each change, and every few seconds. The path need not exist. */
export async function* followQueue(client: GroveClient, path: string): AsyncGenerator<readonly QueueEntry[], void, undefined> {
  const calls = client.streamCalls;
  await client.sync();
  const fields = (): { path: string } => ({ path: calls.toServer(path) });
  for await (const { response } of calls.responses({ method: 'FollowHolders', path, fields, signal: undefined })) {
    yield response.holders.flatMap(({ znode, holds, data, token, sinceMs, sessionId }): QueueEntry | [] => {
      const kind = parseLockNode(znode)?.kind ?? 'instance';
      if (kind === 'instance') return [];
      return {
        znode: posix.join(path, posix.basename(znode)),
        holds,
        kind: KIND_NAMES[kind],
        name: Buffer.from(data).toString('utf8'),
        ...(token === 0 ? { token: null, sinceMs: null, sessionId: null } : { token, sinceMs, sessionId }),
      };
    });
  }
}

export async function readQueue(client: GroveClient, path: string): Promise<readonly QueueEntry[]> {
  for await (const queue of followQueue(client, path)) return queue;
  return [];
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
