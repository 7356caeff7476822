import { changeMembers, listMembers } from '@grove/client';
import { connectRecipes, WaitTimeoutError } from '@grove/recipes';
import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { hold } from '../hold-call';
import { RELEASES } from '../release';
import { Login } from './access-policy';
import type { RecordedHold } from './recorded-state';
import { listAll } from './listing';
import { connectAs, openRecording, RAISE, start, SUPERUSER_AUTH } from './recorded-cluster';

const NOAUTH = { name: 'NOAUTH' };

async function expectPolicyEnforced(cluster: GroveCluster): Promise<void> {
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

async function expectHoldsRenewed(cluster: GroveCluster, holds: readonly RecordedHold[]): Promise<void> {
  expect(holds).toHaveLength(8);
  for (const { request, ...response } of holds) {
    expect(await hold(cluster.endpoint(2), { ...request, token: response.token })).toMatchObject(response);
  }
}

async function expectRecipesContinue(cluster: GroveCluster): Promise<void> {
  const recipes = await connectRecipes({ endpoints: cluster.endpoints() });
  try {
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
  } finally {
    await recipes.close();
  }
}

test.each(RELEASES.filter(({ hasRecipes }) => hasRecipes))(
  'the policy, locks and recipe data of $commit keep working, before and after the feature level is raised',
  async ({ commit, featureLevel: recordedLevel }) => {
    const { cluster, state } = await openRecording(commit, 'three.br', 3);
    const { holds = [] } = state;
    await start(cluster);
    expect((await listMembers(cluster.endpoints(), { auth: [SUPERUSER_AUTH] })).featureLevel).toBe(recordedLevel);
    await expectPolicyEnforced(cluster);
    await expectHoldsRenewed(cluster, holds);
    await expectRecipesContinue(cluster);

    const admin = await connectAs(cluster, SUPERUSER_AUTH);
    const { featureLevel } = await changeMembers(cluster.endpoints(), RAISE, { auth: [SUPERUSER_AUTH] });
    expect(featureLevel).toBe(FEATURE_LEVEL_NEWEST);
    const listing = await listAll(admin);
    await admin.close();
    await cluster.killAll();
    await start(cluster);
    expect(await listAll(await connectAs(cluster, SUPERUSER_AUTH))).toEqual(listing);
    await expectPolicyEnforced(cluster);
    await expectHoldsRenewed(cluster, holds);

    const [holder, waiter] = holds.filter(({ request }) => request.path === '/recipes/hold');
    if (holder === undefined || waiter === undefined) throw new Error('the recording has no holder and waiter at /recipes/hold');
    const released = await hold(cluster.endpoint(1), { ...holder.request, token: holder.token, release: true });
    expect(released.state).toBe('HOLD_STATE_LOST');
    const admitted = await hold(cluster.endpoint(1), { ...waiter.request, token: waiter.token, waitMs: 10_000 });
    expect(admitted).toMatchObject({ state: 'HOLD_STATE_HELD', token: waiter.token });
    await cluster.waitSameDigest();
  },
  180_000,
);
