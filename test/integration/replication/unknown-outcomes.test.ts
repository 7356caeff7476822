import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect, writeOnce } from '@grove/typescript';
import { connectRecipes } from '@grove/typescript/recipes';
import { grove } from '../../cluster/grove-command';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { UnaryClient } from '../../cluster/unary-client';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const GIVE_UP_MS = 500;

/** Gives up a write through each front end while the processes are frozen, writes again at the leader, and thaws the processes. */
async function expectAbandonedWritesDropped(cluster: GroveCluster, follower: number, pids: readonly number[], root: string): Promise<void> {
  const [healthy, endpoint] = [cluster.endpoint(await cluster.leader()), cluster.endpoint(follower)];
  const client = await connect({ endpoints: healthy });
  const frozen = new UnaryClient(endpoint);
  const paths = ['http', 'json', 'grpc', 'half-closed'].map((name) => `${root}/${name}`);
  const parents = [`${root}/queue`, `${root}/cli`];
  for (const path of [...paths, ...parents]) await client.put(path, 'initial', { parents: true });
  const request = (method: string, target: string, body: string, signal: AbortSignal | null = AbortSignal.timeout(GIVE_UP_MS)) =>
    fetch(`http://${endpoint}${target}`, { method, body, signal, headers: { 'content-type': 'application/json' } });
  const env = { ...process.env, HOME: join(cluster.dataDirectory(follower), '..') };
  const shell = spawn(process.execPath, [GROVE, '--endpoints', endpoint, 'shell'], { env });
  const signalAll = (signal: NodeJS.Signals): void => pids.forEach((pid) => process.kill(pid, signal));
  try {
    // Only ephemeral znodes use the shell's lasting session. Any other line would wait for a new one, and send no write.
    shell.stdin.write(`create -e ${root}/shell\n`);
    await until('the shell has a session', 20_000, async () => (await client.exists(`${root}/shell`)) !== null);
    await frozen.sync();
    signalAll('SIGSTOP');
    const old = Buffer.from('old');
    const { hostname, port } = new URL(`http://${endpoint}`);
    const halfClosed = text(
      createConnection(Number(port), hostname).end(`PUT /v1/nodes${root}/half-closed HTTP/1.1\r\nhost: a\r\ncontent-length: 3\r\n\r\nold`),
    );
    const waiting = request('PUT', `/v1/nodes${root}/waiting`, 'waited', null);
    shell.stdin.write(`create -e ${root}/cli/late\n`);
    const item = { path: `${root}/queue`, id: randomBytes(16).toString('base64') };
    const givenUp = await Promise.allSettled([
      request('PUT', `/v1/nodes${root}/http`, 'old'),
      request('POST', '/grove.v1.CoordinationService/Put', JSON.stringify({ path: `${root}/json`, data: old.toString('base64') })),
      request('POST', '/grove.v1.RecipeService/PutItem', JSON.stringify(item)),
      frozen.call('Put', { path: `${root}/grpc`, data: old }, GIVE_UP_MS),
    ]);
    expect(givenUp.filter(({ status }) => status === 'fulfilled')).toEqual([]);
    shell.kill('SIGKILL');
    for (const path of paths) expect((await grove([healthy], 'set', path, 'new')).code).toBe(0);
    // A shorter freeze does not count as a stall.
    await pause(GIVE_UP_MS);

    signalAll('SIGCONT');
    expect((await waiting).status).toBe(201);
    const refusal = await halfClosed;
    // This call follows the abandoned ones through the JSON thread and the log.
    const later = await request(
      'POST',
      '/grove.v1.RecipeService/PutItem',
      JSON.stringify({ ...item, path: `${root}/later`, id: randomBytes(16).toString('base64') }),
      null,
    );
    expect(later.status).toBe(200);
    await client.sync();
    const stored = await Promise.all([...paths, ...parents].map((path) => client.getData(path)));
    expect(stored.map(({ text: value, stat }) => [value, stat.numChildren])).toEqual([
      ...paths.map(() => ['new', 0]),
      ...parents.map(() => ['initial', 0]),
    ]);
    expect(refusal).toMatch(/^HTTP.1.1 503 .*the write was not applied/s);
  } finally {
    signalAll('SIGCONT');
    shell.kill('SIGKILL');
    frozen.close();
    await client.close();
  }
}

test('P8 a follower that was frozen drops the writes whose callers have gone, with and without client workers', async () => {
  await withCluster({ name: 'abandoned-writes', stableLeader: true }, async (cluster) => {
    const follower = await cluster.follower();
    await expectAbandonedWritesDropped(cluster, follower, [cluster.pid(follower)], '/direct');
    await cluster.kill(follower);
    cluster.startReplica(follower, undefined, { 'client-workers': 1 });
    await cluster.waitReady();
    const pid = cluster.pid(follower);
    const workers = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').map(Number);
    await expectAbandonedWritesDropped(cluster, follower, [pid], '/replica');
    await expectAbandonedWritesDropped(cluster, follower, workers, '/worker');
  });
}, 120_000);

test('a write with a request ID, a condition or a session does not overwrite a later write, however late it is forwarded', async () => {
  await withCluster({ name: 'unknown-outcomes', stableLeader: true }, async (cluster) => {
    const [leader, follower] = [await cluster.leader(), await cluster.follower()];
    const [healthy, frozen] = [new UnaryClient(cluster.endpoint(leader)), new UnaryClient(cluster.endpoint(follower))];
    const client = await connect({ endpoints: cluster.endpoint(leader) });
    const paths = ['/request-id', '/version', '/session', '/idempotency-key', '/if-match', '/write-once'];
    for (const path of [...paths, '/unprotected']) await client.create(path, 'initial');
    const session = await healthy.openSession(30_000);
    const ifMatch = { 'if-match': `"${(await client.getData('/if-match')).stat.mzxid}"` };
    const put = async (id: number, path: string, body: string, headers: Record<string, string>): Promise<number> => {
      const signal = id === follower ? AbortSignal.timeout(GIVE_UP_MS) : null;
      return (await fetch(`http://${cluster.endpoint(id)}/v1/nodes${path}`, { method: 'PUT', body, headers, signal })).status;
    };
    const old = (path: string, more: object = {}): object => ({ path, data: Buffer.from('old'), version: -1, ...more });
    const withId = old('/request-id', { call: { request_id: randomBytes(16) } });
    const inSession = old('/session', { call: { session_id: session.session_id, session_secret: session.session_secret } });
    const once = { type: 'setData', path: '/write-once', data: 'old', version: null } as const;
    const requestId = randomBytes(16);
    try {
      await frozen.sync();
      cluster.pause(follower);
      // The unary calls wait for the thaw, which shows that the follower has processed them. A caller would have timed out.
      const delayed = [withId, old('/version', { version: 0 }), inSession, old('/unprotected')].map((request) =>
        frozen.call('SetData', request, 30_000).catch(() => undefined),
      );
      await Promise.all([
        expect(put(follower, '/idempotency-key', 'old', { 'idempotency-key': 'first' })).rejects.toThrow(),
        expect(put(follower, '/if-match', 'old', ifMatch)).rejects.toThrow(),
        expect(writeOnce(frozen.endpoint, once, { requestId, timeoutMs: GIVE_UP_MS })).rejects.toThrow('OPERATIONTIMEOUT'),
      ]);

      await healthy.call('SetData', withId);
      await healthy.setData('/version', Buffer.from('new'), 0);
      await healthy.closeSession(session);
      await writeOnce(healthy.endpoint, once, { requestId });
      for (const path of ['/request-id', '/session', '/write-once', '/unprotected']) await healthy.setData(path, Buffer.from('new'));
      expect(await put(leader, '/idempotency-key', 'old', { 'idempotency-key': 'first' })).toBe(204);
      expect(await put(leader, '/idempotency-key', 'new', { 'idempotency-key': 'second' })).toBe(204);
      expect(await put(leader, '/if-match', 'new', ifMatch)).toBe(204);

      cluster.resume(follower);
      await Promise.all(delayed);
      // A replica's writes are applied in the order in which it forwards them.
      await frozen.create('/thawed');
      const valueOf = async (path: string): Promise<string> => (await client.getData(path, { consistency: 'linearizable' })).text;
      for (const path of paths) expect([path, await valueOf(path)]).toEqual([path, 'new']);
      expect(await valueOf('/unprotected')).toBe('old');
    } finally {
      healthy.close();
      frozen.close();
      await client.close();
    }
  });
}, 60_000);

test('the recipes and the shell close a session with a write in flight before they use another session', async () => {
  await withCluster({ name: 'abandoned-sessions', stableLeader: true }, async (cluster) => {
    const [leader, follower] = [await cluster.leader(), await cluster.follower()];
    const endpoints = cluster.endpoints([follower, leader]);
    const recipes = await connectRecipes({ endpoints, shuffleEndpoints: false, attemptTimeoutMs: 1_000, sessionTimeoutMs: 30_000 });
    const frozen = new UnaryClient(cluster.endpoint(follower));
    const env = { ...process.env, HOME: join(cluster.dataDirectory(leader), '..') };
    const shell = spawn(process.execPath, [GROVE, '--endpoints', frozen.endpoint, '--timeout', '2', 'shell', '--keep-going'], { env });
    let output = '';
    for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (data) => (output += String(data)));
    try {
      await recipes.client.create('/value', 'initial');
      shell.stdin.write('create -e /early\n');
      await until('the shell has a session', 20_000, () => output.includes('/early'));
      cluster.pause(follower);
      shell.stdin.write(`create -e /late\nexists /late --endpoints ${cluster.endpoint(leader)}\n`);
      await expect(recipes.client.setData('/value', 'old', { signal: AbortSignal.timeout(100) })).rejects.toThrow('OUTCOMEUNKNOWN');
      await recipes.client.close(0);

      await recipes.counter('/counter').value();
      await recipes.client.setData('/value', 'new');
      await until('the shell reports that /late does not exist', 20_000, () => output.includes('false'));
      expect(await recipes.client.exists('/early', { consistency: 'linearizable' })).toBeNull();

      cluster.resume(follower);
      await until('the follower forwards writes', 20_000, () => frozen.create('/thawed-', undefined, { sequential: true }));
      expect((await recipes.client.getData('/value', { consistency: 'linearizable' })).text).toBe('new');
      expect(await recipes.client.exists('/late')).toBeNull();
    } finally {
      shell.kill('SIGKILL');
      frozen.close();
      await recipes.close();
    }
  });
}, 60_000);
