import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError } from '@grove/typescript';
import { HoldLostError, WaitTimeoutError, connectRecipes, type Recipes } from '@grove/typescript/recipes';
import type { CountRecord, HoldRecord, RecipeRecord } from './recipes-records';

/**
 * A process that runs every recipe concurrently in a loop and prints its observations as JSON lines, which `recipes-faults.test.ts`
 * verifies.
 *
 * Usage: node recipes-worker.js ENDPOINTS NAME SESSION_TIMEOUT_MS
 */
const [endpoints = '', name = '', sessionTimeoutMs = '1000'] = process.argv.slice(2);

/** The monotonic clock is shared by all processes on a machine, and keeps running while a process is suspended. */
const nowMs = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000;
const emit = (record: RecipeRecord): void => void process.stdout.write(`${JSON.stringify({ by: name, ...record })}\n`);

/** Repeatedly checks that the lock or other resource is still held, as an application would between the steps of its work. */
async function workWhileHeld(kind: HoldRecord['kind'], hold: { readonly token: number; readonly signal: AbortSignal }): Promise<void> {
  const beganMs = nowMs();
  let heldMs = 0;
  let isLost = false;
  for (const endMs = beganMs + 5 + Math.random() * 20; heldMs < endMs;) {
    // Read the clock before the check, so that a successful check proves that the resource was still held at this time.
    const atMs = nowMs();
    isLost = hold.signal.aborted;
    if (isLost) break;
    heldMs = atMs;
    await sleep(1);
  }
  emit({ type: 'hold', kind, token: hold.token, beganMs, heldMs, isLost });
}

/** Repeats `step` forever, tolerating the errors caused by a lost session. */
async function forever(step: () => Promise<unknown>): Promise<never> {
  for (;;) {
    try {
      await step();
    } catch (error) {
      const isExpected = error instanceof HoldLostError || error instanceof WaitTimeoutError || error instanceof GroveError;
      if (!isExpected) throw error;
    }
    await sleep(Math.random() * 30);
  }
}

async function count(grove: Recipes): Promise<void> {
  let outcome: CountRecord['outcome'] = 'counted';
  try {
    await grove.counter('/f/count').add();
  } catch (error) {
    if (!(error instanceof GroveError)) throw error;
    outcome = error.code === ErrorCode.OUTCOMEUNKNOWN ? 'unknown' : 'refused';
  }
  emit({ type: 'count', outcome, atMs: nowMs() });
}

async function main(): Promise<void> {
  const grove = await connectRecipes({ endpoints: endpoints.split(','), sessionTimeoutMs: Number(sessionTimeoutMs) });
  grove.onEvent((event) => emit({ type: 'event', event: event.type }));
  await grove.register('/f/workers', name);
  const workers = await grove.discover('/f/workers');
  const cache = await grove.cache('/f/config');
  const shown = new Map<string, number>();
  cache.onChange(({ path, znode }) => {
    const value = Number(znode?.text);
    const isOlder = value < (shown.get(path) ?? 0);
    shown.set(path, value);
    emit({ type: 'cache', path, value, isOlder, atMs: nowMs() });
  });
  let round = 0;
  await Promise.all([
    forever(() => grove.lock('/f/lock', (hold) => workWhileHeld('lock', hold))),
    forever(() => grove.elect('/f/leader', (hold) => workWhileHeld('leader', hold), { data: name })),
    forever(() => grove.readLock('/f/rw', (hold) => workWhileHeld('reader', hold))),
    forever(() => grove.writeLock('/f/rw', (hold) => workWhileHeld('writer', hold))),
    forever(() => grove.semaphore('/f/permits', 2, (hold) => workWhileHeld('permit', hold))),
    forever(() => grove.doubleBarrier('/f/together', 3, (hold) => workWhileHeld('member', hold), { timeoutMs: 5_000 })),
    forever(() => grove.lock('/f/impatient', (hold) => workWhileHeld('impatient', hold), { timeoutMs: 10 })),
    forever(() => count(grove)),
    forever(async () => {
      const text = await grove.queue('/f/jobs').take(async (item) => {
        await workWhileHeld(`item ${item.text}`, item);
        return item.text;
      });
      emit({ type: 'done', item: text });
    }),
    forever(async () => {
      const winner = await grove.once(`/f/once/${round}`, () => `${name} ${Math.random()}`);
      emit({ type: 'once', round, winner });
      round += 1;
      await sleep(200);
    }),
    forever(async () => {
      const beganMs = nowMs();
      await grove.barrier('/f/gate').wait();
      emit({ type: 'gate', beganMs, throughMs: nowMs() });
    }),
    forever(async () => {
      await sleep(50);
      emit({ type: 'workers', names: workers.instances.map(({ text }) => text), isLive: workers.isLive, atMs: nowMs() });
    }),
  ]);
}

void main();
