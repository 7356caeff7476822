import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { connect, createPolicy, digestIdentity, newUser, openAcl, readOnlyAcl, type GroveClient } from '@grove/typescript';
import { freePorts } from '../../cluster/ports';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { startCopy, type CopyCommand } from './copy-command';

const BOB = { scheme: 'digest', credential: 'bob:secret' };
const BOBS = [{ rights: 31, identity: digestIdentity('bob', 'secret') }];
const AUTH = 'digest:bob:secret';
const CHANGE_MS = 20_000;

describe('grove import --from and grove export --to', () => {
  test('copy a subtree and its ACLs over the ZooKeeper protocol, keep following it across a server crash, and copy it back', async () => {
    const [port = 0, dead = 0] = await freePorts(2);
    const env = { GROVE_ZOOKEEPER: 'true', GROVE_ZOOKEEPER_PORT: String(port) };
    await withCluster({ name: 'zookeeper-copy', replicas: 1, env }, async (cluster) => {
      const client = await connect({ endpoints: cluster.endpoints(), auth: [BOB] });
      await fill(client);
      const servers = `zookeeper://127.0.0.1:${dead},127.0.0.1:${port}`;
      const endpoints = ['--endpoints', cluster.endpoint(1)];

      const copy = grove([...endpoints, 'import', '--from', `${servers}/old`, '/new/place'], cluster.closed);
      await until('the copy is in sync', CHANGE_MS, () => Promise.resolve(/^in sync at zxid 0x\w+, 205 znodes, /.test(copy.out())));
      expect(copy.errors()).toBe('skipped 1 ephemeral znode; clients must recreate their ephemeral znodes after migrating\n');
      expect(await contents(client, '/new/place')).toEqual(await contents(client, '/old'));

      // The copy must assign the same next sequence number as the original. That number depends on deleted children as well as on existing
      // children.
      expect(await nextNames(client, '/new/place')).toEqual(await nextNames(client, '/old'));

      await change(client, 'one');
      await until('the copy has caught up again', CHANGE_MS, () => Promise.resolve(copy.out().includes('in sync again')));
      expect(await contents(client, '/new/place')).toEqual(await contents(client, '/old'));
      await cluster.kill(1);
      cluster.startReplica(1);
      await change(client, 'two');
      await same(client);
      await until('the copy is in sync again', CHANGE_MS, () => Promise.resolve(copy.out().split('in sync again').length > 2));

      copy.interrupt();
      expect(await copy.code).toBe(0);
      expect(copy.out()).toContain('\nstopped in sync at zxid 0x');

      // `grove export` copies later writes back to the original subtree. With `--delete`, it also copies deletions.
      await client.setData('/new/place/folder-1/znode-1', Buffer.from('since'));
      await client.delete('/new/place/folder-2', { subtree: true });
      const exportBack = [...endpoints, 'export', '--to', `${servers}/old`, '/new/place', '--once', '--delete'];
      const unrelated = [...endpoints, 'export', '--to', `${servers}/old`, '/new/place/folder-1', '--once', '--delete'];
      const refused = grove(unrelated, cluster.closed);
      expect([await refused.code, refused.errors()]).toEqual([1, expect.stringContaining('values under /old and keep 0')]);
      const back = grove(exportBack, cluster.closed);
      expect([await back.code, back.errors()]).toEqual([0, '']);
      expect(await contents(client, '/old')).toEqual(await contents(client, '/new/place'));
      expect(Buffer.from((await client.getData('/old/folder-1/znode-1')).data).toString()).toBe('since');
      expect(await nextNames(client, '/old')).toEqual(await nextNames(client, '/new/place'));

      await client.create('/taken', Buffer.from(''));
      await client.create('/taken/folder-0', Buffer.from(''), { ephemeral: true });
      const partial = grove([...endpoints, 'import', '--from', `${servers}/old`, '/taken', '--once'], cluster.closed);
      expect([await partial.code, partial.errors()]).toEqual([1, expect.stringContaining('same path: /taken/folder-0')]);

      // An anonymous caller copies under a read-only parent. The run is killed, and the next run resumes it.
      await client.create('/frozen', 'root');
      await client.create('/frozen/secret', 'one', { acl: BOBS });
      await client.setAcl('/frozen', readOnlyAcl);
      const state = join(cluster.directory, 'state');
      const thaw = (...more: string[]): CopyCommand =>
        startCopy(
          [...endpoints, 'import', '--from', `${servers}/frozen`, '/thawed', ...more],
          { GROVE_FROM_AUTH: AUTH, XDG_STATE_HOME: state },
          cluster.closed,
        );
      const killed = thaw();
      await until('the copy is in sync', CHANGE_MS, () => Promise.resolve(killed.out().includes('in sync')));
      killed.interrupt('SIGKILL');
      await killed.code;
      expect(killed.allErrors()).toMatch(/^warning: .*versions and zxids.*`grove migrate`\n/);
      const outsider = await connect({ endpoints: cluster.endpoints() });
      await expect(outsider.getData('/thawed/secret')).rejects.toThrow('NOAUTH');
      await expect(outsider.create('/thawed/other', '')).rejects.toThrow('NOAUTH');
      await outsider.close();
      await client.setData('/frozen/secret', 'two');
      await client.setAcl('/frozen/secret', readOnlyAcl);
      const resumed = thaw('--once');
      expect([await resumed.code, resumed.errors()]).toEqual([0, '']);
      expect(await contents(client, '/thawed')).toEqual(await contents(client, '/frozen'));
      expect(readdirSync(join(state, 'grove'))).toEqual([]);

      // With `auth` in --acl, the ACL must name the caller and nobody else.
      const own = grove([...endpoints, 'import', '--from', `${servers}/frozen`, '/own', '--once', '--acl', 'auth::r'], cluster.closed);
      expect([await own.code, own.errors()]).toEqual([0, '']);
      for (const path of ['/own', '/own/secret'])
        expect((await client.getAcl(path)).acl).toEqual([{ rights: 1, identity: { scheme: 'digest', id: 'bob:x' } }]);
      await client.close();
    });
  }, 120_000);

  test('say what an access policy, or another client of the target, keeps the copy from achieving', async () => {
    const [port = 0] = await freePorts(1);
    const root = 'digest:root:secret';
    const env = {
      GROVE_ZOOKEEPER: 'true',
      GROVE_ZOOKEEPER_PORT: String(port),
      GROVE_SUPERUSER_DIGEST: digestIdentity('root', 'secret').id,
    };
    await withCluster({ name: 'zookeeper-copy-policy', replicas: 1, env }, async (cluster) => {
      const client = await connect({ endpoints: cluster.endpoints(), auth: [{ scheme: 'digest', credential: 'root:secret' }] });
      for (const path of ['/old/hidden', '/old/frozen/child', '/no-admin']) await client.create(path, 'x', { parents: true });
      await client.setAcl('/old/frozen', readOnlyAcl);
      await createPolicy(client, {
        anonymous: true,
        users: [await newUser('alice', 'password')],
        roles: [{ name: 'admin', members: ['user:alice'] }],
        rules: [
          { path: '/', who: 'world:anyone', allow: ['read', 'write', 'create', 'delete', 'admin'] },
          { path: '/old/hidden', who: 'world:anyone', deny: ['read'] },
          { path: '/no-admin', who: 'world:anyone', deny: ['admin'] },
        ],
      });
      const server = `zookeeper://127.0.0.1:${port}`;
      const copyEnv = { GROVE_FROM_AUTH: root, GROVE_TO_AUTH: root, XDG_STATE_HOME: join(cluster.directory, 'state') };
      const start = (...args: string[]): CopyCommand => startCopy(['--endpoints', cluster.endpoint(1), ...args], copyEnv, cluster.closed);
      const run = async (...args: string[]): Promise<unknown> => {
        const command = start(...args);
        return [await command.code, command.out(), command.errors()];
      };

      const hidden = [1, '', expect.stringMatching(/can hide part of \/old .*--skip-hidden/)];
      const exportTo = ['export', '--to', `${server}/back`, '/old', '--once'];
      expect(await run(...exportTo)).toEqual(hidden);
      const anonymous = startCopy(
        ['--endpoints', cluster.endpoint(1), 'import', '--from', `${server}/old`, '/anonymous'],
        {},
        cluster.closed,
      );
      expect([await anonymous.code, anonymous.out(), anonymous.errors()]).toEqual(hidden);
      expect([await client.exists('/back'), await client.exists('/anonymous')]).toEqual([null, null]);
      expect(await run(...exportTo, '--skip-hidden')).toEqual([0, expect.stringContaining('3 znodes, 1 byte'), '']);
      expect(await run(...exportTo, '--auth', root)).toEqual([0, expect.stringMatching(/, 4 znodes, 2 bytes\n$/), '']);
      expect(await run('export', '/old', join(cluster.directory, 'files'))).toEqual(hidden);

      const refusal: unknown = expect.stringMatching(/cannot copy \/no-admin\/new\/frozen: .*admin permission/);
      expect(await run('import', '--from', `${server}/old`, '/no-admin/new', '--once')).toEqual([1, '', refusal]);
      expect(await client.exists('/no-admin/new/frozen')).toBeNull();

      const copy = start('import', '--from', `${server}/old`, '/new', '--json');
      await until('the copy is in sync', CHANGE_MS, () => Promise.resolve(copy.out() !== ''));
      await client.delete('/new/frozen/child');
      await client.setData('/new/hidden', 'newer');
      await client.setAcl('/new/hidden', BOBS);
      copy.interrupt();
      expect([await copy.code, copy.errors()]).toEqual([1, expect.stringContaining('different in the target: /new/frozen/child.')]);
      expect(JSON.parse(copy.out().trim().split('\n').at(-1) ?? '')).toMatchObject({ changedInTarget: 1, unreadableInTarget: 1 });
      expect((await client.getAcl('/new/frozen')).acl).toEqual(readOnlyAcl);
      const denied: unknown = expect.stringMatching(/cannot read \/new\/hidden in Grove: .* as a superuser with --auth/);
      expect(await run('import', '--from', `${server}/old`, '/new', '--once')).toEqual([1, '', denied]);
      await client.close();
    });
  }, 120_000);
});

async function fill(client: GroveClient): Promise<void> {
  await client.create('/old', Buffer.from('root'));
  for (let f = 0; f < 4; f++) await client.create(`/old/folder-${f}`, Buffer.from(''), f === 3 ? { acl: BOBS } : {});
  const writes: Promise<unknown>[] = [client.create('/old/alive', Buffer.from(''), { ephemeral: true })];
  for (let n = 0; n < 200; n++) {
    writes.push(client.create(`/old/folder-${n % 4}/znode-${n}`, Buffer.alloc(n, n), { acl: n % 3 === 0 ? BOBS : openAcl }));
  }
  await Promise.all(writes);
  // Build a queue from which most items have been consumed.
  const taken = await Promise.all(Array.from({ length: 9_000 }, () => client.create('/old/folder-1/job-', '', { sequential: true })));
  await Promise.all(taken.map(({ path }) => client.delete(path)));
}

async function change(client: GroveClient, text: string): Promise<void> {
  await client.setData('/old/folder-1/znode-1', Buffer.from(text));
  await client.create(`/old/folder-3/${text}/deep`, Buffer.from(text), { parents: true });
  const children = (await client.getChildren('/old/folder-0')).children;
  await client.delete(`/old/folder-0/${children[0] ?? ''}`);
}

async function same(client: GroveClient): Promise<void> {
  const expected = await contents(client, '/old');
  await until('the copy matches the source', CHANGE_MS, async () => {
    return JSON.stringify([...(await contents(client, '/new/place'))]) === JSON.stringify([...expected]);
  });
}

/** Returns the next sequence number of each parent znode, without creating anything. */
async function nextNames(client: GroveClient, root: string): Promise<number[]> {
  const stats = await Promise.all([0, 1].map((f) => client.exists(`${root}/folder-${f}`)));
  return stats.map((stat) => (stat === null ? -1 : (stat.cversion + stat.numChildren) / 2));
}

/** Returns the data and ACL of every non-ephemeral znode, by relative path. */
async function contents(client: GroveClient, root: string, path = root): Promise<Map<string, string>> {
  const [{ data, stat }, { acl }, { children }] = await Promise.all([client.getData(path), client.getAcl(path), client.getChildren(path)]);
  if (stat.kind === 'ephemeral') return new Map();
  const found = new Map([[path.slice(root.length), `${Buffer.from(data).toString('hex')} ${JSON.stringify(acl)}`]]);
  const below = await Promise.all(children.toSorted().map((name) => contents(client, root, `${path}/${name}`)));
  for (const each of below) for (const [inside, text] of each) found.set(inside, text);
  return found;
}

/** Runs the compiled `grove` CLI, authenticated as bob to both the source and the destination. */
function grove(args: readonly string[], signal: AbortSignal): CopyCommand {
  return startCopy(args, { GROVE_AUTH: AUTH, GROVE_FROM_AUTH: AUTH, GROVE_TO_AUTH: AUTH }, signal);
}
