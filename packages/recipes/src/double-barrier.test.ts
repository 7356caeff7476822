import { ErrorCode } from '@grove/wire';
import { RecipeTestCluster, idOf } from './recipe-cluster.testkit';

const member = (name: string, members = 2) => ({ path: '/rounds/one', id: idOf(name), members, timeoutMs: 4_000 });

test('a group starts once it is complete, and ends once all members have left', () => {
  const world = new RecipeTestCluster();
  expect(world.call(1, 'EnterBarrier', member('a')).state).toBe('queued');
  const waiting = world.start(2, 'EnterBarrier', member('a'));
  const { state, group, token } = world.call(3, 'EnterBarrier', member('b'));
  expect(state).toBe('held');
  expect(world.responseOf(waiting)).toMatchObject({ value: { state: 'held', group } });
  expect(world.call(1, 'EnterBarrier', { ...member('c'), waitMs: 1 }).state).toBe('queued');
  expect(world.call(1, 'LeaveBarrier', { ...member('a'), group }).remaining).toBe(1);
  expect(world.call(2, 'EnterBarrier', { ...member('b'), token })).toMatchObject({ state: 'held', group });
  const leaving = world.start(2, 'LeaveBarrier', { ...member('a'), group });
  expect(world.call(3, 'LeaveBarrier', { ...member('b'), group }).remaining).toBe(0);
  expect(world.responseOf(leaving)).toMatchObject({ value: { remaining: 0 } });
  expect(world.call(1, 'EnterBarrier', member('a')).state).toBe('lost');
});

test('a member that has left or expired neither starts a group nor keeps it open', () => {
  const world = new RecipeTestCluster();
  world.call(1, 'EnterBarrier', { ...member('gone'), waitMs: 1 });
  world.call(2, 'LeaveBarrier', member('gone'));
  expect(world.call(1, 'EnterBarrier', member('crashes')).state).toBe('queued');
  const { group } = world.call(2, 'EnterBarrier', member('b'));
  expect(world.call(2, 'LeaveBarrier', { ...member('b'), group }).remaining).toBe(1);
  expect(world.call(2, 'LeaveBarrier', { ...member('b'), group, waitMs: 5_000 }).remaining).toBe(0);
  world.cluster.clock.run(10_000);
  expect(world.children('/')).not.toContain('rounds');
});

test('600 callers on three replicas form two groups of 300', () => {
  const world = new RecipeTestCluster();
  world.do({ type: 'create', path: '/rounds/one', data: new Uint8Array(0), kind: 'persistent', sequential: false, parents: true });
  const calls = Array.from({ length: 600 }, (_, n) => world.start(1 + (n % 3), 'EnterBarrier', member(`m${n}`, 300)));
  const groups = calls.map((call) => world.responseOf(call)).map((response) => (response.ok ? response.value.group : response.message));
  expect([...new Set(groups)].map((group) => groups.filter((each) => each === group).length)).toEqual([300, 300]);
});

test('refuses a caller with another size than those who wait, and a wrong group', () => {
  const world = new RecipeTestCluster();
  world.call(1, 'EnterBarrier', { ...member('a'), waitMs: 1 });
  expect(() => world.call(2, 'EnterBarrier', member('b', 1))).toThrow('waiting for 2 members');
  expect(world.children('/rounds/one')).toHaveLength(1);
  expect(world.call(3, 'EnterBarrier', member('c')).state).toBe('held');
  expect(() => world.call(3, 'LeaveBarrier', { ...member('c'), group: 1 })).toThrow('group must be');
});

test.each([0, 5_001])('refuses a group of %i', (members) => {
  const world = new RecipeTestCluster();
  expect(world.responseOf(world.start(1, 'EnterBarrier', member('a', members)))).toMatchObject({ code: ErrorCode.BADARGUMENTS });
});
