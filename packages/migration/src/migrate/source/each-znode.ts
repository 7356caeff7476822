import { setImmediate as nextTick } from 'node:timers/promises';
import type { ImportedZnode } from '@grove/wire';
import type { Progress } from '../context';

/** Between turns of the event loop, signals are handled and requests in flight make progress. */
const ZNODES_PER_TICK = 512;

/** Calls `visit` for each znode, and waits for it if it returns a promise. Stays responsive to `signal` on a tree of any size. */
export async function eachZnode(
  znodes: Iterable<ImportedZnode>,
  progress: Progress,
  signal: AbortSignal,
  visit: (znode: ImportedZnode) => Promise<void> | undefined,
): Promise<void> {
  let count = 0;
  for (const znode of znodes) {
    const waiting = visit(znode);
    if (waiting !== undefined) await waiting;
    if (++count % ZNODES_PER_TICK !== 0) continue;
    progress.reach(count);
    await nextTick();
    signal.throwIfAborted();
  }
  progress.end();
}
