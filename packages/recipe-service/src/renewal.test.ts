import { ErrorCode, decodeUtf8, encodeUtf8, type HoldResponse } from '@grove/wire';
import { RecipeTestCluster, idOf, tokenOf } from './recipe-cluster.testkit';

const NO_BYTES = new Uint8Array(0);
const znodeOf = (response: HoldResponse): string => (response.state === 'lost' ? '' : response.znode);

test.each([0, 10, 200, 1_000])('P12 a renewal %i ms after the lock node was deleted returns LOST', (delayMs) => {
  const world = new RecipeTestCluster();
  const held = world.held(1, {});
  world.held(1, { token: tokenOf(held) });
  world.do({ type: 'delete', path: znodeOf(held), version: null });
  world.cluster.clock.run(delayMs);
  expect(world.held(1, { token: tokenOf(held) }).state).toBe('lost');
});

test('P12 a replica that has not applied the deletion does not return HELD', () => {
  const world = new RecipeTestCluster();
  const stale = world.cluster.leader?.id === 2 ? 3 : 2;
  const held = world.held(stale, {});
  world.held(stale, { token: tokenOf(held) });
  for (const { id } of world.cluster.replicas) if (id !== stale) world.cluster.partition(stale, id);
  expect(world.do({ type: 'delete', path: znodeOf(held), version: null })?.code).toBe(0);
  expect(world.answerOf(world.hold(stale, { token: tokenOf(held) }))).toMatchObject({ ok: false, code: ErrorCode.CONNECTIONLOSS });
});

test('P12 renewal fails if the lock node was deleted and recreated with the same name', () => {
  const world = new RecipeTestCluster();
  const held = world.held(1, {});
  const path = znodeOf(held);
  world.do({
    type: 'multi',
    parts: [
      { type: 'delete', path, version: null },
      { type: 'create', path, data: NO_BYTES, kind: 'persistent', sequential: false },
    ],
  });
  expect(world.held(1, { token: tokenOf(held) }).state).toBe('lost');
});

test('P12 a waiter does not get the lock by changing its kind to instance', () => {
  const world = new RecipeTestCluster();
  world.held(1, {});
  const token = tokenOf(world.held(1, { id: idOf('b'), waitMs: 10 }));
  expect(world.held(1, { id: idOf('b'), token, kind: 'instance', waitMs: 10 }).state).toBe('queued');
});

test('an immediate renewal stores changed data', () => {
  const world = new RecipeTestCluster();
  const held = world.held(1, { data: encodeUtf8('one') });
  world.held(1, { token: tokenOf(held) });
  world.held(1, { token: tokenOf(held), data: encodeUtf8('two') });
  expect(decodeUtf8(world.do({ type: 'getData', path: znodeOf(held), watch: false })?.result?.data ?? NO_BYTES)).toBe('two');
});

test('a lock node whose path would exceed the limit is rejected, not reported as LOST', () => {
  const world = new RecipeTestCluster({ maxPathBytes: 1_024 });
  expect(world.refused({ path: `/${'k'.repeat(1_000)}` }).code).toBe(ErrorCode.BADARGUMENTS);
});

describe('missing parents', () => {
  const logged = (world: RecipeTestCluster): number => world.cluster.leader?.engine?.status().appliedIndex ?? NaN;

  test('creates up to 100 missing parents, and rejects a deeper path without writing to the log', () => {
    const world = new RecipeTestCluster();
    const before = logged(world);
    for (const depth of [102, 3_000]) expect(world.refused({ path: '/a'.repeat(depth) }).code).toBe(ErrorCode.BADARGUMENTS);
    expect(logged(world)).toBe(before);
    expect(world.held(1, { path: '/a'.repeat(101) }).state).toBe('held');
  });

  test('stops creating parents after the caller disconnects', () => {
    const world = new RecipeTestCluster();
    const before = logged(world);
    const call = world.hold(1, { path: '/a'.repeat(100) });
    world.cluster.clock.until(() => logged(world) >= before + 3);
    call.cancel();
    world.cluster.clock.run(900);
    expect(logged(world)).toBeLessThanOrEqual(before + 5);
  });
});
