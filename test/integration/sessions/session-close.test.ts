import { connect } from '@grove/typescript';
import { connectRecipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';

jest.setTimeout(60_000);

const sessionTimeoutMs = 4_000;
let cluster: GroveCluster;

const operate = (...args: string[]): ReturnType<typeof grove> => grove(cluster.endpoints(), ...superuser.args, ...args);

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'session-close', replicas: 1, flags: superuser.flags });
});

afterAll(() => cluster.close());

test.each<[string, (target: { id: string; path: string; znode: string }) => string[]]>([
  ['session close', ({ id }) => ['session', 'close', id]],
  ['rm -f', ({ znode }) => ['rm', '-f', znode]],
])('P12 `grove %s` admits the next holder only after the validity has ended', async (name, argsOf) => {
  await using holder = await connectRecipes({ endpoints: cluster.endpoints(), sessionTimeoutMs });
  await using waiter = await connectRecipes({ endpoints: cluster.endpoints() });
  const path = `/locks/${name.replace(' ', '-')}`;
  const hold = await holder.lock(path);
  const args = argsOf({ id: String(holder.client.sessionId), path, znode: hold.znode });
  const refused = await grove(cluster.endpoints(), ...args);
  expect(refused).toMatchObject({ code: 1, out: '', err: expect.stringContaining('superuser') as unknown });
  expect([hold.isHeld, await waiter.client.exists(hold.znode)]).toEqual([true, expect.anything()]);

  const startMs = performance.now();
  const next = waiter.lock(path, () => ({ overlaps: hold.isHeld, waitedMs: performance.now() - startMs }));
  expect(await operate(...args)).toMatchObject({ code: 0, err: expect.stringContaining('waiting about 4 s') as unknown });
  expect(await waiter.client.exists(hold.znode)).toBeNull();
  const { overlaps, waitedMs } = await next;
  expect(overlaps).toBe(false);
  expect(waitedMs).toBeGreaterThan(sessionTimeoutMs / 2);
});

test('TerminateSession responds after the session has ended', async () => {
  await using admin = await connect({ endpoints: cluster.endpoints() });
  await using owner = await connect({ endpoints: cluster.endpoints(), sessionTimeoutMs });
  await owner.create('/owned', '', { ephemeral: true });
  const credentials = superuser.auth.map(({ scheme, credential }) => ({ scheme, credential: btoa(credential) }));
  const response = await fetch(`http://${cluster.endpoint(1)}/grove.v1.MaintenanceService/TerminateSession`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ sessionId: owner.sessionId, call: { credentials } }),
  });
  expect([response.status, await admin.exists('/owned')]).toEqual([200, null]);
});

test('--break-locks and --force release a lock at once', async () => {
  await using holder = await connectRecipes({ endpoints: cluster.endpoints(), sessionTimeoutMs: 40_000 });
  const [first, second] = [await holder.lock('/locks/a'), await holder.lock('/locks/b')];
  expect(await grove(cluster.endpoints(), 'rm', '--break-locks', first.znode)).toMatchObject({ code: 0, err: '' });
  await until('the holder notices', 5_000, () => !first.isHeld);
  expect(second.isHeld).toBe(true);

  const id = String(holder.client.sessionId);
  const closed = await operate('--json', 'session', 'close', '--force', id);
  expect(closed).toMatchObject({ code: 0 });
  expect(JSON.parse(closed.out)).toEqual({ session: Number(id), closed: true });
  await until('the holder notices', 5_000, () => !second.isHeld);
  expect(await operate('session', 'close', id)).toMatchObject({ code: 1, err: expect.stringContaining('does not exist') as unknown });
  expect(await operate('session', 'close', 'abc')).toMatchObject({ code: 2 });
});
