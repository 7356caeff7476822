import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { WriteLoad } from '../../cluster/acknowledged-writes';
import { repositoryRoot } from '../../cluster/repository';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const WAIT_MS = 30_000;
const PASSWORD = 'super:secret';
const SUPERUSER = `super:${createHash('sha1').update(PASSWORD).digest('base64')}`;

/** Findings that depend on the load of the test machine and not on the cluster. */
const machineDependentFindings = ['disk-slow', 'disk-filling', 'processor-busy'];

interface Ran {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

interface Checked {
  readonly ok: boolean;
  readonly leader: number | null;
  readonly findings: readonly { readonly name: string; readonly replicas: readonly number[] }[];
  readonly replicas: readonly { readonly replica: number; readonly figures: Readonly<Record<string, number>> | null }[];
}

function grove(endpoints: readonly string[], ...args: readonly string[]): Promise<Ran> {
  const child = spawn(process.execPath, [GROVE, '--endpoints', endpoints.join(','), ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  let out = '';
  let err = '';
  child.stdout.on('data', (data) => (out += String(data)));
  child.stderr.on('data', (data) => (err += String(data)));
  return new Promise((resolve) => child.once('close', (code) => resolve({ code, out, err })));
}

async function check(endpoints: readonly string[]): Promise<Checked & { readonly code: number | null }> {
  const { code, out, err } = await grove(endpoints, 'check', '--json');
  if (out === '') throw new Error(err);
  return { code, ...(JSON.parse(out) as Checked) };
}

const namesOf = ({ findings }: Checked): string[] =>
  findings.filter(({ name }) => !machineDependentFindings.includes(name)).map(({ name, replicas }) => [name, ...replicas].join(' '));

/** Repeats `grove check` until it reports the expected findings. */
async function untilFound(endpoints: readonly string[], expected: readonly string[]): Promise<Checked & { readonly code: number | null }> {
  return until(`grove check finds ${expected.join(', ')}`, WAIT_MS, async () => {
    const checked = await check(endpoints);
    if (JSON.stringify(namesOf(checked)) !== JSON.stringify(expected)) throw new Error(JSON.stringify(checked.findings));
    return checked;
  });
}

test('grove check reports nothing for a healthy cluster under load, and identifies hung and stopped replicas even without a leader', async () => {
  await withCluster({ name: 'check' }, async (cluster) => {
    const leader = await cluster.leader();
    const [one = 0, other = 0] = cluster.ids.filter((id) => id !== leader);
    const client = new UnaryClient(cluster.endpoint(leader));
    await client.create('/load');
    client.close();
    const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 8, dataBytes: 100 });
    await until('writes are acknowledged', WAIT_MS, () => load.acknowledged.size > 200);
    // One endpoint is enough to discover all members.
    const healthy = await untilFound([cluster.endpoint(one)], []);
    expect([healthy.code, healthy.leader]).toEqual([0, leader]);
    expect(healthy.replicas.map(({ replica, figures }) => [replica, (figures?.['fsync-count'] ?? 0) > 0])).toEqual(
      cluster.ids.map((id) => [id, true]),
    );
    await load.stop();

    cluster.pause(one);
    expect((await untilFound(cluster.endpoints(), [`replica-hangs ${one}`, 'no-spare'])).code).toBe(1);
    cluster.resume(one);
    await cluster.kill(other);
    expect((await untilFound(cluster.endpoints(), [`replica-down ${other}`, 'no-spare'])).code).toBe(1);
    cluster.pause(leader);
    const gone = [`replica-hangs ${leader}`, `replica-down ${other}`].sort((a, b) => Number(a.slice(-1)) - Number(b.slice(-1)));
    expect(await untilFound(cluster.endpoints(), ['no-leader', ...gone])).toMatchObject({ code: 1, leader: null });
    cluster.resume(leader);
  });
}, 120_000);

test('grove sessions shows the replica and ephemeral znodes of each session, and grove holders shows where a holder is connected', async () => {
  await withCluster({ name: 'sessions' }, async (cluster) => {
    const clients: GroveClient[] = [];
    for (const id of [1, 2]) {
      const client = await connect({ endpoints: [cluster.endpoint(id)] });
      clients.push(client);
      await client.create(`/owned-by-${id}`, '', { ephemeral: true });
    }
    const [one, two] = clients.map(({ sessionId }) => sessionId);
    const address = expect.stringMatching(/^127\.0\.0\.1:\d+$/) as string;
    const listed = await until('all replicas have applied the writes', WAIT_MS, async () => {
      const list = JSON.parse((await grove([cluster.endpoint(3)], 'sessions', '--json')).out) as { readonly paths: readonly string[] }[];
      return list.filter(({ paths }) => paths.length === 1).length === 2 ? list : null;
    });
    expect(listed).toMatchObject([
      { session: one, address, replica: 1, protocol: 'grpc', timeoutMs: 10_000, paths: ['/owned-by-1'] },
      { session: two, address, replica: 2, protocol: 'grpc', paths: ['/owned-by-2'] },
    ]);
    const below = await grove(cluster.endpoints(), 'sessions', '/owned-by-2');
    expect(below.out.split('\n')).toEqual([
      expect.stringMatching(/^SESSION/),
      expect.stringMatching(/127\.0\.0\.1:\d+ .* \/owned-by-2$/),
      '',
    ]);

    const holder = spawn(process.execPath, [
      GROVE,
      '--endpoints',
      cluster.endpoint(2),
      'lock',
      '/lock',
      '--name',
      'me',
      '--',
      'sleep',
      '60',
    ]);
    try {
      const [held] = await until('the lock is held', WAIT_MS, async () => {
        const list = JSON.parse((await grove(cluster.endpoints(), 'holders', '/lock', '--json')).out) as object[];
        return list.length === 1 ? list : null;
      });
      expect(held).toMatchObject({ holds: true, name: 'me', address });
      expect((await grove(cluster.endpoints(), 'holders', '/lock')).out).toMatch(/\nholds {2}me .*127\.0\.0\.1:\d+ /);
    } finally {
      holder.kill('SIGTERM');
    }
    await Promise.all(clients.map((client) => client.close()));
  });
}, 90_000);

test('grove check and grove sessions require the superuser if one is configured', async () => {
  await withCluster({ name: 'superuser-asks', replicas: 1, flags: { 'superuser-digest': SUPERUSER } }, async (cluster) => {
    for (const question of ['check', 'sessions']) {
      const refused = await grove(cluster.endpoints(), question);
      expect(refused).toEqual({ code: 1, out: '', err: expect.stringContaining('--auth digest:USER:PASSWORD') as string });
      expect((await grove(cluster.endpoints(), question, '--auth', `digest:${PASSWORD}`)).code).toBe(0);
    }
  });
}, 60_000);
