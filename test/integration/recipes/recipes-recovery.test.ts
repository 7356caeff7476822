import { changePolicy, connect, createPolicy, newUser, terminateSession, type Auth, type GroveClient } from '@grove/typescript';
import { connectRecipes, type RecipeEvent, type Recipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../../cluster/grove-cluster';
import { superuser } from '../../cluster/superuser';
import { pause, until } from '../../cluster/until';

jest.setTimeout(60_000);

const WAIT_MS = 20_000;

let cluster: GroveCluster;
let admin: GroveClient;
let password = 'initial';

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'recipes-recovery', replicas: 1, flags: superuser.flags });
  admin = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
  await createPolicy(admin, {
    anonymous: false,
    users: [await newUser('ann', password)],
    roles: [{ name: 'admin', members: ['oidc:operator'] }],
    rules: [{ path: '/open', who: 'user:ann', allow: ['read', 'write', 'create', 'delete'] }],
  });
  await admin.create('/open', null);
});

afterAll(async () => {
  await admin.close();
  await cluster.close();
});

function open(credential: Auth['credential'] = `ann:${password}`): Promise<Recipes> {
  return connectRecipes({ endpoints: cluster.endpoints(), auth: [{ scheme: 'password', credential } as Auth] });
}

function closeSession({ client }: Recipes): Promise<unknown> {
  return terminateSession(cluster.endpoint(1), client.sessionId, { auth: superuser.auth, force: true });
}

async function changePassword(): Promise<void> {
  password += '+';
  const user = await newUser('ann', password);
  await changePolicy(admin, (policy) => ({ ...policy, users: policy.users.map(({ id }) => ({ ...user, id })) }));
}

/** Raises a barrier, and returns a wait for it that has begun. */
async function waitAtBarrier(grove: Recipes, path: string): Promise<{ readonly outcome: Promise<unknown> }> {
  await admin.create(path, null);
  const outcome = grove
    .barrier(path)
    .wait()
    .catch((error: unknown) => error);
  await until('the barrier is watched', WAIT_MS, () => grove.client.checkWatches(path));
  return { outcome };
}

test('a session that the program has closed is replaced only on demand, so that the process can exit', async () => {
  await using grove = await open();
  await grove.client.close();
  await pause(500);
  expect(grove.state).toBe('CLOSED');
  expect(await grove.counter('/open/counter').add()).toBe(1);
  expect(grove.state).toBe('CONNECTED');
});

test('a new call that is refused fails at once', async () => {
  await using grove = await open(() => `ann:${password}`);
  await expect(grove.lock('/closed')).rejects.toMatchObject({ name: 'NOAUTH' });
  await expect(grove.elect('/closed', () => undefined)).rejects.toMatchObject({ name: 'NOAUTH' });
  await expect(grove.queue('/closed').take(() => undefined)).rejects.toMatchObject({ name: 'NOAUTH' });
});

test('a waiting call fails if a fixed password is rejected', async () => {
  await using grove = await open();
  const { outcome } = await waitAtBarrier(grove, '/open/fixed');
  await changePassword();
  await closeSession(grove);
  expect(await outcome).toMatchObject({ name: 'AUTHFAILED' });
});

test('a waiting call reports a rejected password function, and close ends it', async () => {
  const outdated = `ann:${password}`;
  const grove = await open(() => outdated);
  const events: RecipeEvent[] = [];
  grove.onEvent((event) => events.push(event));
  const { outcome } = await waitAtBarrier(grove, '/open/renewable');
  await changePassword();
  await closeSession(grove);
  await until('the failure is reported', WAIT_MS, () =>
    events.some((event) => event.type === 'failed' && event.path === '/open/renewable'),
  );
  expect(events[0]).toMatchObject({ type: 'failed', error: { name: 'AUTHFAILED' } });
  await grove.close();
  expect(await outcome).toMatchObject({ name: 'SESSIONEXPIRED', message: expect.stringContaining('closed') as unknown });
  expect(grove.state).toBe('CLOSED');
});

test('a member of a double barrier that has finished waits for the others in a new session', async () => {
  await using first = await open();
  await using second = await open();
  const { promise: finished, resolve: finish } = Promise.withResolvers<void>();
  const slow = second.doubleBarrier('/open/double', 2, () => finished);
  let hasWorked = false;
  const quick = first.doubleBarrier('/open/double', 2, () => (hasWorked = true));
  await until('one member has left', WAIT_MS, async () => hasWorked && (await admin.exists('/open/double'))?.numChildren === 1);
  await closeSession(first);
  expect(await Promise.race([quick, pause(500).then(() => 'waiting')])).toBe('waiting');
  finish();
  expect(await Promise.all([quick, slow])).toEqual([true, undefined]);
});
