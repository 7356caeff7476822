import type { Recipes } from '@grove/typescript/recipes';
import { callJson, hold, type HoldRequest } from '../hold-call';
import { Login } from './access-policy';
import type { RecordedHold } from './recorded-state';

const CENTURY_MS = 100 * 365 * 86_400_000;
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Runs every recipe that stores data, without releasing the locks or the service registration. */
export async function writeRecipeData(recipes: Recipes): Promise<void> {
  await recipes.lock('/recipes/lock', { data: 'library holder' });
  await recipes.readLock('/recipes/read-write');
  await recipes.semaphore('/recipes/permits', 2);
  await recipes.lock('/recipes/leader', { data: 'host-a:80' });
  await recipes.register('/recipes/services', 'host-a');
  await recipes.barrier('/recipes/barrier').create();
  await recipes.counter('/recipes/counter').add(41);
  await recipes.once('/recipes/once', () => ({ migrated: 7 }));

  const queue = recipes.queue('/recipes/queue');
  await queue.put('done', { priority: 0 });
  await queue.take(() => undefined);
  await queue.put('second');
  await queue.put('first', { priority: 1 });
  await queue.put('due', { priority: 200, delayMs: 1 });
  await queue.put('not due', { delayMs: CENTURY_MS });
}

/**
 * Calls the `Hold` RPC for every kind of resource (lock, semaphore and so on). Some of the calls use resources that `writeRecipeData`
 * already holds. Returns each request with its response.
 */
export async function writeHolds(endpoint: string, timeoutMs: number): Promise<RecordedHold[]> {
  const asAlice = { credentials: [{ scheme: Login.alice.scheme, credential: base64(Login.alice.credential) }] };
  const requests: readonly HoldRequest[] = [
    { path: '/recipes/hold', id: 'recorded-exclusive-holder', data: base64('first') },
    { path: '/recipes/hold', id: 'recorded-exclusive-waiter', data: base64('second') },
    { path: '/recipes/lock', id: 'recorded-behind-the-library' },
    { path: '/recipes/read-write', id: 'recorded-shared-reader', kind: 'HOLD_KIND_READ' },
    { path: '/recipes/read-write', id: 'recorded-waiting-writer', kind: 'HOLD_KIND_WRITE' },
    { path: '/recipes/permits', id: 'recorded-second-permit', kind: 'HOLD_KIND_SEMAPHORE', permits: 2 },
    { path: '/recipes/services', id: 'recorded-service-instance', kind: 'HOLD_KIND_INSTANCE', data: base64('host-b') },
    { path: '/billing/lock', id: 'recorded-holder-with-password', call: asAlice },
  ];
  const holds: RecordedHold[] = [];
  for (const fields of requests) {
    const request = { ...fields, timeoutMs, waitMs: 1 };
    const { state, token, znode } = await hold(endpoint, request);
    holds.push({ request, state, token, znode });
  }
  return holds;
}

export const SERVED_QUEUE = '/recipes/served-queue';
export const DOUBLE_BARRIER = { path: '/recipes/double-barrier', members: 2 } as const;

/** Uses the server's queue and double barrier. Leaves an item that has failed once, and a participant that waits for a second one. */
export async function writeServedRecipes(endpoint: string, timeoutMs: number): Promise<void> {
  await callJson(endpoint, 'RecipeService/PutItem', { path: SERVED_QUEUE, id: 'recorded-queue-item', data: base64('retried') });
  const worker = { path: SERVED_QUEUE, id: 'recorded-failing-worker' };
  const { token } = await callJson<{ token: string }>(endpoint, 'RecipeService/TakeItem', { ...worker, timeoutMs });
  await callJson(endpoint, 'RecipeService/ReleaseItem', { ...worker, token });
  await callJson(endpoint, 'RecipeService/EnterBarrier', { ...DOUBLE_BARRIER, id: 'recorded-participant', timeoutMs, waitMs: 1 });
}
