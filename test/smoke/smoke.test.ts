import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { connectRecipes } from '@grove/typescript/recipes';
import { RunningConsole } from '../browser/running-console';
import { GroveCluster } from '../cluster/grove-cluster';
import { grove, groveProcess } from '../cluster/grove-command';
import { freePorts } from '../cluster/ports';
import { newDataDirectory } from '../cluster/repository';
import { superuser } from '../cluster/superuser';
import { until } from '../cluster/until';
import { hold } from '../compat/hold-call';
import { untilBackedUp } from '../integration/backup/backup-age';

/** One use of each feature, on one cluster of three replicas. Each test has its own subtree. */

let cluster: GroveCluster;
let files: string;

beforeAll(async () => {
  files = newDataDirectory('smoke-files');
  const flags = { ...superuser.flags, 'backup-url': join(files, 'continuous'), 'backup-interval-ms': 1_000 };
  cluster = await GroveCluster.start({ name: 'smoke', zooKeeper: true, stableLeader: true, flags });
});

afterAll(async () => {
  await cluster.close();
  rmSync(files, { recursive: true });
});

/** Runs a command as the superuser, and returns its output. All commands use replica 1, so each sees the writes of the previous one. */
async function succeed(line: string, ...args: string[]): Promise<string> {
  const { code, out, err } = await grove([cluster.endpoint(1)], ...superuser.args, ...line.split(' '), ...args);
  if (code !== 0) throw new Error(`grove ${line} exited with ${code}: ${err}`);
  return out.trim();
}

test('a write through one replica fires a watch on another, and an ephemeral znode ends with its session', async () => {
  const owner = await connect({ endpoints: [cluster.endpoint(2)] });
  const watcher = await connect({ endpoints: [cluster.endpoint(3)] });
  const events: string[] = [];
  try {
    await watcher.addWatch('/member', ({ type }) => void events.push(type));
    await owner.create('/member', 'up', { ephemeral: true });
    expect((await watcher.getData('/member', { consistency: 'linearizable' })).text).toBe('up');
    await owner.close();
    await watcher.sync();
    expect(events).toEqual(['created', 'deleted']);
  } finally {
    await Promise.all([owner.close(), watcher.close()]);
  }
});

test("a lock of the client library excludes the server's lock service", async () => {
  const recipes = await connectRecipes({ endpoints: cluster.endpoints() });
  const request = { path: '/lock', id: 'the-second-candidate', timeoutMs: 30_000 };
  try {
    await recipes.lock('/lock', async () => {
      expect(await hold(cluster.endpoint(1), request)).toMatchObject({ state: 'HOLD_STATE_QUEUED' });
    });
    await until('the lock passes on', 20_000, async () => (await hold(cluster.endpoint(1), request)).state === 'HOLD_STATE_HELD');
  } finally {
    await recipes.close();
  }
});

test('ACLs, the access policy and quotas refuse requests', async () => {
  const refusal = async (...args: string[]): Promise<string> => (await grove([cluster.endpoint(1)], ...args)).err;
  await succeed('create /read-only x --acl world:anyone:r');
  expect(await refusal('set', '/read-only', 'y')).toContain('NOAUTH');

  await succeed('put /limited x');
  await succeed('quota set /limited --count 1');
  expect(await refusal('create', '/limited/more', 'x')).toContain('QUOTAEXCEEDED');

  await succeed('access init x509:CN=admin');
  const closed = await refusal('get', '/limited');
  await succeed('access remove --force');
  expect(closed).toMatch(/NOAUTH|AUTHFAILED/);
});

test('a znode is written and read over HTTP, and the metrics count both', async () => {
  const counts = async (): Promise<number[]> => {
    const lines = (await (await fetch(cluster.httpUrl(1, '/metrics'))).text()).split('\n');
    return ['grove_writes_total', 'grove_reads_total'].map((name) =>
      lines.filter((line) => line.startsWith(name)).reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0),
    );
  };
  const before = await counts();
  const url = `http://${cluster.endpoint(1)}/v1/nodes/http`;
  expect((await fetch(url, { method: 'PUT', body: 'value' })).ok).toBe(true);
  expect(await (await fetch(url)).text()).toBe('value');
  await until('both counters have increased', 20_000, async () => (await counts()).every((count, index) => count > (before[index] ?? NaN)));
});

test('a subtree is copied through the ZooKeeper port', async () => {
  await succeed('put /source/leaf value');
  await succeed(`import --from zookeeper://${cluster.zooKeeperEndpoints()[0]}/source /copy --once`);
  expect(await succeed('get /copy/leaf')).toBe('value');
});

test('the history undoes a deletion', async () => {
  await succeed('put /undo/leaf value');
  const zxid = /\d+/.exec(await succeed('sync'))?.[0];
  await succeed('rm -r /undo');
  await succeed(`restore /undo --at ${zxid} --yes`);
  expect(await succeed('get /undo/leaf')).toBe('value');
});

test('a subtree is restored from a backup and from the continuous backup', async () => {
  await succeed('put /saved/leaf value');
  await succeed('backup save', join(files, 'saved'));
  await untilBackedUp(cluster);
  const exported = await groveProcess(cluster.endpoints(), 'backup', 'export', join(files, 'continuous'), join(files, 'exported'));
  expect(exported).toMatchObject({ code: 0 });
  for (const name of ['saved', 'exported']) {
    await succeed('backup restore', join(files, name), '/saved', `/from-${name}`);
    expect(await succeed(`get /from-${name}/leaf`)).toBe('value');
  }
});

test('the console serves its page', async () => {
  const running = await RunningConsole.start(cluster.endpoints());
  try {
    expect(await (await fetch(running.url)).text()).toContain('<script');
  } finally {
    await running.stop();
  }
});

test('an observer is added and removed', async () => {
  const [peer, client] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  await succeed(`member add 4=${peer}/${client} --observer`);
  expect(await succeed('member list')).toContain(peer);
  await succeed('member remove 4');
  expect(await succeed('member list')).not.toContain(peer);
});

test('a session and its writes survive kill -9 of the leader, and then of every replica', async () => {
  const client = await connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: 40_000 });
  try {
    await client.create('/durable', 'before', { ephemeral: true });
    await cluster.kill(await cluster.leader());
    await client.setData('/durable', 'after');
    await cluster.killAll();
    cluster.startAll();
    await cluster.waitReady();
    expect(await client.getData('/durable')).toMatchObject({ text: 'after', stat: { version: 1 } });
  } finally {
    await client.close();
  }
  await cluster.waitSameDigest();
});
