import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, createPolicy, newUser, watchStream, type Auth, type GroveClient } from '@grove/typescript';
import { BackgroundGrove } from '../cluster/background-grove';
import { GroveCluster } from '../cluster/grove-cluster';
import { grove, groveAtTerminal, type CommandResult } from '../cluster/grove-command';
import { superuser } from '../cluster/superuser';
import { until } from '../cluster/until';

jest.setTimeout(60_000);

let cluster: GroveCluster;
let admin: GroveClient;
const clients: GroveClient[] = [];

const authOf = (name: string): Auth[] => [{ scheme: 'password', credential: `${name}:secret` }];
const operate = (...args: string[]): Promise<CommandResult> => grove(cluster.endpoints(), ...superuser.args, ...args);

async function logIn(name: string): Promise<GroveClient> {
  const client = await connect({ endpoints: cluster.endpoints(), auth: authOf(name) });
  clients.push(client);
  return client;
}

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'user-sessions', flags: superuser.flags });
  admin = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
  await createPolicy(admin, {
    anonymous: false,
    users: await Promise.all(['ann', 'bob', 'eve', 'root', 'boss'].map((name) => newUser(name, 'secret'))),
    roles: [{ name: 'admin', members: ['user:root', 'user:boss'] }],
    rules: [{ path: '/', who: 'auth:', allow: ['read', 'write', 'create', 'delete'] }],
  });
});

afterAll(async () => {
  await Promise.all([admin, ...clients].map((client) => client.close()));
  await cluster.close();
});

test("an administrator sees each session's identities, without hashes", async () => {
  const ann = await logIn('ann');
  const listed = JSON.parse((await operate('sessions', '--json')).out) as { session: number; identities: string[] }[];
  const identitiesOf = ({ sessionId }: GroveClient): string[] | undefined =>
    listed.find(({ session }) => session === sessionId)?.identities;
  expect(identitiesOf(ann)?.sort()).toEqual(['ip:127.0.0.1', 'user:ann']);
  expect(identitiesOf(admin)).toContain('digest:super:x');
  const { out } = await groveAtTerminal(cluster.endpoints(), ...superuser.args, 'sessions', '--user', 'ann');
  expect(out).toMatch(/IDENTITY.*\n.*user:ann[^\n]*\n$/s);
  expect(out).not.toContain('digest');
  expect((await operate('sessions', '--user', 'user:super')).out).toBe('no sessions\n');
});

test("a new password ends every use of the old one, and no other user's", async () => {
  const [bob, ann] = [await logIn('bob'), await logIn('ann')];
  await bob.create('/of-bob', '', { ephemeral: true });
  const stream = watchStream('/', { endpoints: cluster.endpoints(), auth: authOf('bob'), recursive: true, types: ['dataChanged'] });
  await stream.live();
  expect(await operate('access', 'user', 'password', 'bob')).toMatchObject({ code: 0 });
  await expect(stream.next()).rejects.toMatchObject({ name: 'AUTHFAILED' });
  await until("bob's session has ended", 10_000, () => ['EXPIRED', 'AUTH_FAILED'].includes(bob.state));
  // The session expires by the ordinary rule, so that a lock's holder stops first.
  expect(await ann.exists('/of-bob', { consistency: 'linearizable' })).not.toBeNull();
  expect(await operate('session', 'close', '--user', 'bob')).toMatchObject({ code: 0, out: 'closed 1 session of bob\n' });
  expect(await ann.exists('/of-bob', { consistency: 'linearizable' })).toBeNull();
});

test('an administrator who changes their own password receives the new one', async () => {
  const as = (password: string, ...args: string[]): Promise<CommandResult> =>
    grove(cluster.endpoints(), '--auth', `password:boss:${password}`, ...args);
  const { code, out } = await as('secret', 'access', 'user', 'password', 'boss');
  expect(code).toBe(0);
  expect(await as(out.trim(), 'access', 'show')).toMatchObject({ code: 0 });
});

test('a waiting command reports each refusal and recovery, and logs in with exactly what its auth file has', async () => {
  const authFile = join(cluster.directory, 'auth');
  writeFileSync(authFile, `password:eve:secret\n${superuser.args[1]}\n`);
  await admin.create('/held', '');
  await admin.create('/held/lock-0000000000', '', { ephemeral: true });
  const waiter = new BackgroundGrove(cluster, ['--auth-file', authFile, 'lock', '/held', '--', 'true']);
  await waiter.shows('err', 'waiting for /held');
  for (const round of [1, 2]) {
    writeFileSync(authFile, 'password:eve:wrong\n');
    await operate('session', 'close', '--user', 'eve');
    await waiter.shows('err', 'AUTHFAILED', round);
    writeFileSync(authFile, 'password:eve:secret\n');
    await waiter.shows('err', 'can wait for /held again', round);
  }
  expect((await operate('sessions', '--user', 'eve', '--json')).out).not.toContain('super');
  await waiter.stop();
});

test('an administrator can close their own sessions', async () => {
  const root = await logIn('root');
  const result = await grove(cluster.endpoints(), '--auth', 'password:root:secret', 'session', 'close', '--user', 'user:root', '--json');
  expect(result.code).toBe(0);
  expect(JSON.parse(result.out)).toEqual({ user: 'user:root', sessions: [root.sessionId], closed: true });
});

test.each([
  [['--user', 'nobody'], 1, 'nobody has no sessions'],
  [['--user', 'group:interns'], 2, '--user cannot select group:interns'],
  [['--user', ''], 2, '--user is empty'],
  [['7', '--user', 'ann'], 2, 'either a session ID or --user'],
  [[], 2, 'either a session ID or --user'],
])('grove session close %j fails with code %i', async (args, code, message) => {
  expect(await operate('session', 'close', ...args)).toMatchObject({ code, err: expect.stringContaining(message) as unknown });
});

test("a user cannot close another user's sessions", async () => {
  const ann = await logIn('ann');
  expect(await grove(cluster.endpoints(), '--auth', 'password:ann:secret', 'session', 'close', '--user', 'root')).toMatchObject({
    code: 1,
  });
  expect(ann.state).toBe('CONNECTED');
});
