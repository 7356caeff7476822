import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { openBackup } from '@grove/backup';
import { WriteLoad } from '../../cluster/acknowledged-writes';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const PASSWORD = 'super:secret';
const SUPERUSER = `super:${createHash('sha1').update(PASSWORD).digest('base64')}`;
const bob = [{ rights: 31, identity: { scheme: 'digest', id: `bob:${createHash('sha1').update('bob:pw').digest('base64')}` } }];

interface Ran {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

test('restores a deleted subtree from a backup saved under load', async () => {
  await withCluster({ name: 'backup', stableLeader: true, flags: { 'superuser-digest': SUPERUSER } }, async (cluster) => {
    const endpoints = cluster.endpoints();
    const file = join(cluster.directory, 'saved.backup');
    const snapshot = (...args: readonly string[]): Promise<Ran> =>
      grove(['backup', ...args], { GROVE_ENDPOINTS: endpoints.join(','), GROVE_AUTH: `digest:${PASSWORD}` });
    const client = await connect({ endpoints, auth: [{ scheme: 'digest', credential: PASSWORD }] });
    const worker = await connect({ endpoints });
    await fill(client, worker);
    const before = await contentsOf(client, '/app');
    await client.create('/load', '');
    const load = new WriteLoad({ endpoints, closed: cluster.closed, root: '/load', workers: 4, dataBytes: 1_000 });
    await until('writes are acknowledged', 20_000, () => load.acknowledged.size > 500);

    const saved = await snapshot('save', file);
    expect(saved).toMatchObject({ code: 0, err: '' });
    const leader = cluster.endpoint(await cluster.leader());
    expect(saved.out).not.toContain(leader);
    expect((await snapshot('verify', file)).code).toBe(0);
    expect((await openBackup(file)).header.members).toHaveLength(3);

    for (let n = 0; n < 20; n++) await client.create('/app/queue/job-', '', { sequential: true });
    await client.delete('/app', { subtree: true });
    expect(await snapshot('restore', file, '/app')).toMatchObject({ code: 0, out: 'restored /app\n' });
    expect(await contentsOf(client, '/app')).toEqual(before);
    expect((await client.getAcl('/app/secret')).acl).toEqual(bob);
    const nextNumber = async (parent: string): Promise<number> =>
      Number((await client.create(`${parent}/job-`, '', { sequential: true })).path.slice(-10));
    // The numbers that were issued after the backup must not be reused.
    for (const parent of ['/app/queue', '/app/emptied']) expect(await nextNumber(parent)).toBeGreaterThan(1_000_000);
    // A client has recreated this parent, so its counter starts at 0.
    await client.delete('/app/queue', { subtree: true });
    await client.create('/app/queue', '');
    expect((await snapshot('restore', file, '/app', '--missing-only')).code).toBe(0);
    const next = await nextNumber('/app/queue');
    expect(next).toBeGreaterThan(1_000_000);
    expect((await snapshot('restore', file, '/app', '--missing-only')).code).toBe(0);
    expect(await nextNumber('/app/queue')).toBe(next + 1);
    await client.delete('/app/emptied', { subtree: true });
    expect((await snapshot('restore', file, '/app/emptied', '--keep-sequences')).code).toBe(0);
    expect(await nextNumber('/app/emptied')).toBe(2);
    await load.stop();

    await client.delete('/app/secret');
    await client.setData('/app', 'spoilt');
    expect((await snapshot('restore', file, '/app')).code).toBe(1);
    expect((await snapshot('restore', file, '/app', '--missing-only')).code).toBe(0);
    expect(await client.exists('/app/secret')).not.toBeNull();
    expect((await snapshot('restore', file, '/app', '--force')).err).toContain('overwrite 1 znodes that differ');
    expect((await client.getData('/app')).data.toString()).toBe('top');

    expect(await grove(['backup', 'save', `${file}-2`], { GROVE_ENDPOINTS: endpoints.join(',') })).toMatchObject({
      code: 1,
      err: expect.stringContaining('NOAUTH') as string,
    });
    expect(readdirSync(cluster.directory).filter((name) => name.startsWith('saved'))).toEqual(['saved.backup']);
    await Promise.all([client.close(), worker.close()]);
  });
}, 90_000);

async function fill(client: GroveClient, worker: GroveClient): Promise<void> {
  await client.create('/app', 'top');
  await client.create('/app/secret', 'of bob', { acl: bob });
  await client.create('/app/none', null);
  await client.create('/app/box', '', { container: true });
  await client.create('/app/box/in', 'x');
  await client.create('/app/queue', '');
  for (let n = 0; n < 5; n++) await client.create('/app/queue/job-', `${n}`, { sequential: true });
  for (let n = 0; n < 3; n++) await client.delete(`/app/queue/job-000000000${n}`);
  await client.create('/app/emptied', '');
  for (let n = 0; n < 2; n++) await client.delete((await client.create('/app/emptied/job-', '', { sequential: true })).path);
  await client.create('/app/many', '');
  await Promise.all(Array.from({ length: 3_000 }, (_, n) => client.create(`/app/many/${n}`, 'x'.repeat(n % 500))));
  await worker.create('/app/alive', 'now', { ephemeral: true });
}

/** Returns the data and kind of every non-ephemeral znode. */
async function contentsOf(client: GroveClient, path: string): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  const { data, noData, stat } = await client.getData(path);
  if (stat.kind === 'ephemeral') return found;
  found.set(path, `${stat.kind} ${noData === true ? 'none' : JSON.stringify(data.toString())}`);
  const below = [];
  for await (const { name } of client.children(path)) below.push(contentsOf(client, `${path}/${name}`));
  for (const each of await Promise.all(below)) for (const [inside, content] of each) found.set(inside, content);
  return found;
}

/** Runs the compiled `grove` CLI. */
function grove(args: readonly string[], environment: NodeJS.ProcessEnv): Promise<Ran> {
  const directory = join(repositoryRoot, 'services', 'cli');
  const { bin } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as { readonly bin: { readonly grove: string } };
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [join(directory, bin.grove), ...args], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...environment },
    });
    const texts = { out: '', err: '' };
    child.stdout.setEncoding('utf8').on('data', (piece: string) => (texts.out += piece));
    child.stderr.setEncoding('utf8').on('data', (piece: string) => (texts.err += piece));
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, ...texts }));
  });
}
