/** Two teams share a cluster. Each sees and manages its own clients, and nothing of the other's. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, createPolicy, examine, newUser } from '@grove/typescript';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { GroveCluster } from '../cluster/grove-cluster';
import { grove, groveAtTerminal, type CommandResult } from '../cluster/grove-command';
import { superuser } from '../cluster/superuser';

let cluster: GroveCluster;
let billing: Recipes;
let search: Recipes;
const as = (team: string, ...args: string[]): Promise<CommandResult> =>
  groveAtTerminal(cluster.endpoints(), '--auth', `password:${team}:secret`, ...args);

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'own-part', flags: superuser.flags });
  const endpoints = cluster.endpoints();
  await using admin = await connect({ endpoints, auth: superuser.auth });
  const teams = ['billing', 'search'];
  await createPolicy(admin, {
    anonymous: true,
    users: await Promise.all(teams.map((name) => newUser(name, 'secret'))),
    roles: [{ name: 'admin', members: ['x509:CN=admin'] }],
    rules: [...teams.map((team) => [`/${team}`, `user:${team}`] as const), ['/shared', 'auth:'] as const].map(([path, who]) => ({
      path,
      who,
      allow: ['read', 'write', 'create', 'delete'] as const,
    })),
  });
  const start = async (team: string): Promise<Recipes> => {
    const client = await connectRecipes({
      endpoints,
      auth: [{ scheme: 'password', credential: `${team}:secret` }],
      clientName: `${team}-worker`,
    });
    for (let n = 0; n < 50; n += 1) await client.client.put(`/${team}/hot`, '', { parents: true });
    await admin.setQuota(`/${team}`, { countHard: 3 });
    await client.lock(`/${team}/lock`);
    await client.readLock('/shared/lock');
    return client;
  };
  [billing, search] = [await start('billing'), await start('search')];
}, 60_000);

afterAll(async () => {
  await Promise.all([billing.close(), search.close()]);
  await cluster.close();
});

test.each([
  ['sessions', /billing-worker.*\/billing\/lock/],
  ['sessions /shared', /billing-worker/],
  ['top', /billing-worker[^]*\/billing\/hot[^]*user:billing/],
  ['holders /shared/lock', /billing-worker/],
  ['quota list', /\/billing .* 3/],
  ['check', /quota-near-limit\n.*\/billing has 4 znodes[^]*3 of 3 replicas/],
  ['access show', /\/billing +user:billing +read,write,create,delete/],
])('`grove %s` shows a team its own part', async (command, own) => {
  for (const format of [[], ['--json']]) {
    const { code, out, err } = await as('billing', ...command.split(' '), ...format);
    expect([code, out + err]).toEqual([0, expect.not.stringContaining('search')]);
    expect(out).toMatch(format.length === 0 ? own : /billing/);
  }
});

test('the view says that it is partial, and an anonymous caller gets none', async () => {
  for (const command of ['sessions', 'top']) {
    expect((await as('billing', command)).err).toContain('only the');
    expect(await grove(cluster.endpoints(), command)).toMatchObject({ code: 1, out: '' });
    expect(await grove(cluster.endpoints(), command, '--auth', 'digest:billing:secret')).toMatchObject({ code: 1, out: '' });
    const all = await groveAtTerminal(cluster.endpoints(), command, ...superuser.args);
    expect([all.err, all.out]).toEqual(['', expect.stringContaining('search-worker')]);
  }
});

test("a team's part of the policy cannot replace the whole, and a call that needs a full health report is refused", async () => {
  const part = join(cluster.directory, 'part.json');
  writeFileSync(part, (await as('billing', 'access', 'show', '--json')).out);
  expect(await grove(cluster.endpoints(), 'access', 'apply', part, ...superuser.args)).toMatchObject({ code: 2 });
  await expect(examine(cluster.endpoint(1), { auth: [{ scheme: 'password', credential: 'billing:secret' }] })).rejects.toThrow('NOAUTH');
});

test("a team closes its own session, but not another team's", async () => {
  const [own, other] = [billing.client.sessionId, search.client.sessionId];
  for (const force of [[], ['--force']])
    expect(await as('billing', 'session', 'close', String(other), ...force)).toMatchObject({
      code: 1,
      err: expect.stringContaining('belongs to another identity') as string,
    });
  expect(await as('billing', 'session', 'close', String(own))).toMatchObject({ code: 0, out: `closed session ${own}\n` });
  expect((await as('billing', 'session', 'close', String(own))).err).toContain('does not exist');
  expect((await as('search', 'sessions', '--json')).out).toContain(`"session": ${other}`);
}, 60_000);
