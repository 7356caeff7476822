import { setTimeout as sleep } from 'node:timers/promises';
import { connectRecipes } from '@grove/typescript/recipes';

/**
 * Acquires one resource from every recipe (a lock, leadership and so on), and reports that it holds them all. It then repeatedly checks
 * that it still holds each resource, in a loop that rarely yields to timers. After losing all resources, it prints the last time at which
 * each one appeared to be held, and starts over.
 *
 * Usage: node recipes-holder.js ENDPOINTS SESSION_TIMEOUT_MS
 */
const [endpoints = '', sessionTimeoutMs = ''] = process.argv.slice(2);

export interface HolderRecord {
  /** The last time at which each resource (lock, leadership and so on) appeared to be held, or null if all of them are currently held. */
  readonly lastHeldMs: Readonly<Record<string, number>> | null;
  readonly round: number;
}

const nowMs = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000;
const print = (record: HolderRecord): void => void process.stdout.write(`${JSON.stringify(record)}\n`);

async function main(): Promise<void> {
  const grove = await connectRecipes({ endpoints: endpoints.split(','), sessionTimeoutMs: Number(sessionTimeoutMs) });
  for (let round = 0; ; round++) {
    const signals = new Map<string, AbortSignal>();
    const lastHeldMs: Record<string, number> = {};
    const keep =
      (name: string) =>
      ({ signal }: { readonly signal: AbortSignal }): Promise<void> => {
        // The process can be suspended before the loop below has checked this resource.
        lastHeldMs[name] = nowMs();
        signals.set(name, signal);
        return new Promise((resolve) => waitFor(signal, resolve));
      };
    const all = [
      grove.lock('/h/lock', keep('lock')),
      grove.writeLock('/h/rw', keep('writer')),
      grove.semaphore('/h/permits', 1, keep('permit')),
      grove.queue('/h/jobs').take(keep('item')),
      grove.doubleBarrier('/h/member', 1, keep('member')),
      grove.once(`/h/once/${round}`, keep('once')),
    ];
    // `elect` campaigns again after it loses leadership. This test needs only one term, so it uses this controller to stop `elect`.
    const resigning = new AbortController();
    all.push(grove.elect('/h/leader', keep('leader'), { signal: resigning.signal }));
    const ends = Promise.allSettled(all);
    while (signals.size < all.length) await sleep(1);
    print({ round, lastHeldMs: null });
    const held = new Map(signals);
    while (held.size > 0) {
      for (const endMs = nowMs() + 30; nowMs() < endMs;) {
        for (const [name, signal] of held) {
          const atMs = nowMs();
          if (signal.aborted) held.delete(name);
          else lastHeldMs[name] = atMs;
        }
      }
      await sleep(0);
    }
    resigning.abort();
    print({ round, lastHeldMs });
    await ends;
  }
}

/** Calls `stop` when the signal is aborted. */
function waitFor(signal: AbortSignal, stop: () => void): void {
  if (signal.aborted) stop();
  else signal.addEventListener('abort', stop, { once: true });
}

void main();
