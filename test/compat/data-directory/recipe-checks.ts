/** Checks of the access policy, the locks and the recipe data in a recorded cluster of three replicas. */
import { connectRecipes, WaitTimeoutError } from '@grove/typescript/recipes';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { callJson, hold } from '../hold-call';
import { Login } from './access-policy';
import { DOUBLE_BARRIER, SERVED_QUEUE } from './recipe-data';
import type { RecordedHold } from './recorded-state';
import { connectAs } from './recorded-cluster';

const NOAUTH = { name: 'NOAUTH' };

export async function expectPolicyEnforced(cluster: GroveCluster): Promise<void> {
  const [alice, bob, anonymous] = [await connectAs(cluster, Login.alice), await connectAs(cluster, Login.bob), await connectAs(cluster)];
  expect(Buffer.from((await alice.getData('/billing/keys')).data).toString()).toBe('private');
  await alice.getData('/billing/by-role');
  await bob.getData('/billing');
  await expect(bob.setData('/billing', 'changed')).rejects.toMatchObject(NOAUTH);
  await expect(bob.getData('/billing/keys')).rejects.toMatchObject(NOAUTH);
  await expect(bob.getData('/billing/by-role')).rejects.toMatchObject(NOAUTH);
  await anonymous.getData('/kinds');
  await expect(anonymous.getData('/billing')).rejects.toMatchObject(NOAUTH);
  for (const client of [alice, bob, anonymous]) await client.close();
}

export async function expectHoldsRenewed(cluster: GroveCluster, holds: readonly RecordedHold[]): Promise<void> {
  expect(holds).toHaveLength(8);
  for (const { request, ...response } of holds) {
    expect(await hold(cluster.endpoint(2), { ...request, token: response.token })).toMatchObject(response);
  }
}

export async function expectRecipesContinue(cluster: GroveCluster): Promise<void> {
  await using recipes = await connectRecipes({ endpoints: cluster.endpoints() });
  const now = { timeoutMs: 0 };
  await expect(recipes.lock('/recipes/lock', now)).rejects.toThrow(WaitTimeoutError);
  await expect(recipes.lock('/recipes/hold', now)).rejects.toThrow(WaitTimeoutError);
  await expect(recipes.writeLock('/recipes/read-write', now)).rejects.toThrow(WaitTimeoutError);
  await expect(recipes.semaphore('/recipes/permits', 2, now)).rejects.toThrow(WaitTimeoutError);
  await expect(recipes.barrier('/recipes/barrier').wait(now)).rejects.toThrow(WaitTimeoutError);
  expect(Buffer.from((await recipes.leader('/recipes/leader'))?.data ?? []).toString()).toBe('host-a:80');
  expect((await recipes.discover('/recipes/services')).instances.map(({ text }) => text).sort()).toEqual(['host-a', 'host-b']);
  expect(await recipes.counter('/recipes/counter').add()).toBe(42);
  expect(await recipes.once('/recipes/once', () => ({ migrated: 8 }))).toEqual({ migrated: 7 });

  const queue = recipes.queue('/recipes/queue');
  await queue.put('third');
  for (const expected of ['first', 'second', 'third', 'due']) expect(await queue.take(({ text }) => text)).toBe(expected);
  await expect(queue.take(({ text }) => text, now)).rejects.toThrow(WaitTimeoutError);
  expect(await queue.size()).toBe(1);
}

/** Releases a recorded holder, and checks that the recorded waiter is admitted. */
export async function expectWaiterAdmitted(cluster: GroveCluster, holds: readonly RecordedHold[]): Promise<void> {
  const [holder, waiter] = holds.filter(({ request }) => request.path === '/recipes/hold');
  if (holder === undefined || waiter === undefined) throw new Error('the recording has no holder and waiter at /recipes/hold');
  const released = await hold(cluster.endpoint(1), { ...holder.request, token: holder.token, release: true });
  expect(released.state).toBe('HOLD_STATE_LOST');
  const admitted = await hold(cluster.endpoint(1), { ...waiter.request, token: waiter.token, waitMs: 10_000 });
  expect(admitted).toMatchObject({ state: 'HOLD_STATE_HELD', token: waiter.token });
}

/** Takes the recorded item of the server's queue, and completes the group of the recorded participant. Both stay held. */
export async function expectServedRecipesContinue(cluster: GroveCluster): Promise<void> {
  const call = (method: string, request: object): Promise<unknown> =>
    callJson(cluster.endpoint(1), `RecipeService/${method}`, { ...request, timeoutMs: 3_600_000, waitMs: 5_000 });
  const held = { state: 'HOLD_STATE_HELD' };
  expect(await call('TakeItem', { path: SERVED_QUEUE, id: 'a-worker-after-the-upgrade' })).toMatchObject({
    ...held,
    data: btoa('retried'),
    attempt: 2,
  });
  expect(await call('EnterBarrier', { ...DOUBLE_BARRIER, id: 'a-participant-after-the-upgrade' })).toMatchObject(held);
}
