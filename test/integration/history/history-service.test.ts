import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { getPriority } from 'node:os';
import { join } from 'node:path';
import {
  changePolicy,
  connect,
  createPolicy,
  digestIdentity,
  newUser,
  watchStream,
  type Acl,
  type ConnectOptions,
  type GroveClient,
  type WatchEvent,
  type ZnodeChange,
} from '@grove/typescript';
import { FaultProxy } from '../../cluster/fault-proxy';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove, type CommandResult } from '../../cluster/grove-command';
import { superuser } from '../../cluster/superuser';
import { pause, until } from '../../cluster/until';
import { isAlive, linesOf, queryProcessOf, startCall } from './history-calls';

/** HistoryService and watch resumption on real replicas. The tests share one cluster; the last ones change its history and its members. */

jest.setTimeout(60_000);

const WAIT_MS = 30_000;
/** The replica whose client connections are handled by a worker process. */
const WITH_WORKER = 3;
/** More data than the buffers between a replica and a client that does not read. */
const BIG = { path: '/big', znodes: 32, bytes: 768 * 1024 };
const ANN = { authorization: `Basic ${btoa('ann:password')}` };
const aclOf = (identity: Acl['identity'], rights = 31): Acl[] => [{ rights, identity }];
const text = (data: Uint8Array | undefined): string => Buffer.from(data ?? []).toString();

let cluster: GroveCluster;
let admin: GroveClient;
const clients: GroveClient[] = [];

async function client(options: Partial<ConnectOptions> = {}): Promise<GroveClient> {
  const connected = await connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: 40_000, ...options });
  clients.push(connected);
  return connected;
}

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

const summaryOf = ({ type, path, before, after }: ZnodeChange): string => `${type} ${path} ${text(before?.data)}>${text(after?.data)}`;
const readBig = (id: number, init?: RequestInit) => startCall(cluster.endpoint(id), 'ReadAt', { path: BIG.path, depth: -1 }, init);
const errorOf = async (response: Response | Promise<Response>) => (await linesOf(response)).at(-1)?.error?.message ?? 'OK';

beforeAll(async () => {
  cluster = await GroveCluster.start({
    name: 'history-service',
    flags: { ...superuser.flags, 'audit-log': 'audit.log', 'history-max-bytes': 65_536, 'history-queries-max': 5 },
    envOf: (_dataDir, id) => (id === WITH_WORKER ? { GROVE_CLIENT_WORKERS: '1' } : {}),
  });
  admin = await client({ auth: superuser.auth });
  await createPolicy(admin, {
    anonymous: true,
    users: [await newUser('ann', 'password')],
    roles: [{ name: 'admin', members: ['oidc:operator'] }],
    rules: [{ path: '/', who: 'world:anyone', allow: ['read', 'write', 'create', 'delete', 'admin'] }],
  });
  await admin.create(BIG.path, '');
  for (let n = 0; n < BIG.znodes; n++) await admin.create(`${BIG.path}/${n}`, randomBytes(BIG.bytes));
});

afterAll(async () => {
  await Promise.all(clients.map((each) => each.close(0)));
  await cluster.close();
});

describe('queries', () => {
  test.each([1, 2, WITH_WORKER])('replica %d answers with every write that was acknowledged before the call', async (id) => {
    const { history } = await client({ endpoints: [cluster.endpoint(id)] });
    const path = `/queries${id}`;
    await admin.create(path, 'one');
    const { zxid } = await admin.create(`${path}/child`, 'kid');
    await admin.setData(path, 'two');
    const last = await admin.delete(`${path}/child`);
    expect((await all(history.changes(path, { recursive: true }))).map(summaryOf)).toEqual([
      `deleted ${path}/child kid>`,
      `dataChanged ${path} one>two`,
      `created ${path}/child >kid`,
      `created ${path} >one`,
    ]);
    expect((await history.subtree(path, zxid)).nodes.map(({ data }) => text(data))).toEqual(['one', 'kid']);
    expect((await history.diff(path, zxid, { recursive: true })).differences).toMatchObject([
      { path, dataDiffers: true },
      { path: `${path}/child`, after: null },
    ]);
    const info = await history.info();
    expect(info).toMatchObject({ replica: id, inactiveReason: '' });
    expect(info.ranges.at(-1)?.last.zxid).toBeGreaterThanOrEqual(last.zxid);
  });

  test.each([1, WITH_WORKER])('replica %d serves JSON calls, with their errors and metrics', async (id) => {
    const call = (method: string, request: object, init?: RequestInit) => startCall(cluster.endpoint(id), method, request, init);
    const { zxid } = await admin.create(`/json${id}`, 'one');
    expect(await linesOf(call('ListChanges', { path: `/json${id}` }))).toMatchObject([
      { changes: [{ zxid: String(zxid), type: 'CHANGE_TYPE_CREATED', after: { data: btoa('one') } }] },
    ]);
    expect(await errorOf(call('ReadAt', { path: `/json${id}`, at: { zxid: zxid - 1 } }))).toContain(`NONODE: /json${id}`);
    expect(await errorOf(call('ReadAt', { path: '/', at: { zxid: 2 ** 50 } }))).toContain('BADARGUMENTS');
    expect(await errorOf(call('Diff', { path: 'no slash', from: { zxid } }))).toContain('BADARGUMENTS');
    expect(await errorOf(call('ReadAt', { path: '/' }, { headers: { authorization: `Basic ${btoa('ann:guess')}` } }))).toContain(
      'AUTHFAILED',
    );
    expect(await errorOf(call('ReadAt', { path: '/' }, { headers: { 'grove-cluster-id': randomUUID() } }))).toContain('WRONGCLUSTER');
    expect(await (await fetch(cluster.httpUrl(id, '/metrics'))).text()).toMatch(
      /^grove_unary_calls_total\{.*method="ReadAt".*code="-101"/m,
    );
  });
});

describe('permissions', () => {
  test('the ACL of the time and the present ACL apply, and a denial is audited', async () => {
    const { history } = await client({ endpoints: [cluster.endpoint(1)] });
    const closed = await admin.create('/acl', 'secret', { acl: aclOf(digestIdentity('owner', 'pw')) });
    await admin.setData('/acl', 'public');
    const open = await admin.setAcl('/acl', aclOf({ scheme: 'world', id: 'anyone' }));
    await expect(history.getData('/acl', closed.zxid)).rejects.toMatchObject({ name: 'NOAUTH' });
    expect(text((await history.getData('/acl', open.zxid)).data)).toBe('public');
    await admin.setAcl('/acl', aclOf(digestIdentity('owner', 'pw')));
    await expect(history.getData('/acl', open.zxid)).rejects.toMatchObject({ name: 'NOAUTH' });
    expect((await all(history.changes('/acl'))).map(summaryOf).join()).not.toContain('secret');
    const owner = await client({ auth: [{ scheme: 'digest', credential: 'owner:pw' }] });
    expect(text((await owner.history.getData('/acl', closed.zxid)).data)).toBe('secret');
    const lines = (): string[] => readFileSync(join(cluster.dataDirectory(1), 'audit.log'), 'utf8').split('\n');
    await until('the denial is audited', WAIT_MS, () =>
      lines().some((line) => /readAt/.test(line) && /NOAUTH/.test(line) && /"\/acl"/.test(line)),
    );
  });

  test('the current policy applies to the past', async () => {
    const { history } = await client({ auth: [{ scheme: 'password', credential: 'ann:password' }] });
    const { zxid } = await admin.create('/policy/hidden', 'secret', { parents: true });
    expect((await history.subtree('/policy', zxid)).nodes).toHaveLength(2);
    await changePolicy(admin, (policy) => ({
      ...policy,
      rules: [...policy.rules, { path: '/policy/hidden', who: 'user:ann', deny: ['read'] }],
    }));
    expect((await history.subtree('/policy', zxid)).nodes.map(({ path }) => path)).toEqual(['/policy']);
    expect((await all(history.changes('/policy', { recursive: true }))).map(({ path }) => path)).toEqual(['/policy']);
    await expect(history.getData('/zookeeper/access', zxid)).rejects.toMatchObject({ name: 'NOAUTH' });
  });

  test('commands that read a subtree warn only if a rule restricts the user in it', async () => {
    const at = String((await admin.create('/unrestricted', '')).zxid);
    for (const command of [['tree'], ['tree', '--at', at], ['ls', '-R']]) {
      const warns = async (path: string, ...auth: readonly string[]): Promise<boolean> => {
        const { code, err } = await grove(cluster.endpoints(), '--hints', ...auth, ...command, path);
        expect(code).toBe(0);
        return err.includes('the result may be incomplete');
      };
      const ann = ['--auth', 'password:ann:password'];
      const warnings = await Promise.all([warns('/policy', ...ann), warns('/unrestricted', ...ann), warns('/policy', ...superuser.args)]);
      expect({ command, warnings }).toEqual({ command, warnings: [true, false, false] });
    }
    const restored = await grove(cluster.endpoints(), '--auth', 'password:ann:password', 'restore', '/unrestricted', '--at', at, '--json');
    expect(restored).toMatchObject({ code: 0, err: expect.not.stringContaining('incomplete') as string });
  });

  test('a restore by a restricted user needs --skip-hidden, and still fails if it recreates a parent without its hidden children', async () => {
    const { zxid } = await admin.create('/policy/shown', '');
    const restore = (...options: readonly string[]): Promise<CommandResult> =>
      grove(cluster.endpoints(), 'restore', '/policy', '--at', String(zxid), '--yes', '--json', ...options);
    const ann = ['--auth', 'password:ann:password'];
    for (const name of ['shown', 'hidden']) await admin.delete(`/policy/${name}`);
    expect(await restore(...ann)).toMatchObject({ code: 1, err: expect.stringContaining('--skip-hidden') as string });
    await using restricted = await connect({ endpoints: cluster.endpoints(), auth: [{ scheme: 'password', credential: 'ann:password' }] });
    await expect(restricted.history.restore('/policy', zxid)).rejects.toThrow(/^INCOMPLETE: .*nothing was changed/);
    const skipped = await restore(...ann, '--skip-hidden');
    expect([skipped.code, JSON.parse(skipped.out)]).toMatchObject([0, { counts: { create: 1 } }]);

    await admin.delete('/policy', { subtree: true });
    const failed = await restore(...ann, '--skip-hidden');
    expect(failed).toMatchObject({ code: 1, out: expect.stringContaining('had children that the access policy hides') as string });
    expect(JSON.parse(failed.out)).toMatchObject({ complete: false, counts: { create: 2, failed: 1 } });

    const completed = await restore(...superuser.args);
    expect(completed).toMatchObject({ code: 0, err: expect.not.stringContaining('warning') as string });
    expect(JSON.parse(completed.out)).toMatchObject({ complete: true, steps: [{ path: '/policy/hidden', action: 'create' }] });

    const withoutHidden = await admin.delete('/policy/hidden');
    await admin.delete('/policy', { subtree: true });
    const whole = await grove(
      cluster.endpoints(),
      ...ann,
      'restore',
      '/policy',
      '--at',
      String(withoutHidden.zxid),
      '--exact',
      '--skip-hidden',
      '--yes',
      '--json',
    );
    expect(whole.code).toBe(0);
    expect(JSON.parse(whole.out)).toMatchObject({ complete: true, counts: { create: 2, failed: 0 } });
  });

  test('a restore brings back an ACL whose hash no response contains, not even for a superuser', async () => {
    const identity = digestIdentity('owner', 'pw');
    const owner = await client({ auth: [{ scheme: 'digest', credential: 'owner:pw' }] });
    const { zxid } = await owner.create('/hashes/leaf', 'data', { acl: aclOf(identity), parents: true });
    await admin.delete('/hashes', { subtree: true });
    const call = { credentials: [{ scheme: 'digest', credential: btoa('super:secret') }] };
    const requests = {
      ListChanges: { recursive: true },
      ReadAt: { at: { zxid }, depth: -1 },
      Diff: { from: { zxid }, recursive: true },
      Restore: { at: { zxid } },
    };
    for (const [method, request] of Object.entries(requests)) {
      const body = await (await startCall(cluster.endpoint(1), method, { path: '/hashes', ...request, call })).text();
      expect(body).toContain(method === 'Restore' ? 'RESTORE_ACTION_CREATE' : 'owner:x');
      for (const { id } of [identity, digestIdentity('super', 'secret')]) expect(body).not.toContain(id.split(':')[1]);
    }
    await owner.sync();
    expect((await owner.getAcl('/hashes/leaf')).acl).toEqual(aclOf(identity));
  });

  test('a restore has only the permissions of its caller', async () => {
    const acl = aclOf({ scheme: 'world', id: 'anyone' }, 1);
    await admin.create('/readonly', '', { acl });
    const { zxid } = await admin.create('/readonly/leaf', '');
    await admin.delete('/readonly/leaf');
    const { history } = await client();
    await expect(history.restore('/readonly/leaf', zxid)).rejects.toThrow(/^INCOMPLETE: .*NOAUTH/);
    const body = JSON.stringify({ path: '/readonly/leaf', at: { zxid } });
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    const response = await fetch(`http://${cluster.endpoint(1)}/grove.v1.HistoryService/Restore`, request);
    expect(await response.text()).toMatch(/RESTORE_ACTION_FAILED.*"error".*INCOMPLETE/s);
    const { steps } = await history.restore('/readonly/leaf', zxid, { allowPartial: true });
    expect(steps).toMatchObject([{ action: 'failed', reason: expect.stringContaining('NOAUTH') as string }]);
    expect((await admin.history.restore('/readonly/leaf', zxid)).steps).toMatchObject([{ action: 'create' }]);
  });

  test('a stream ends if the rules change, or if its user is removed', async () => {
    const first = await readBig(1, { headers: ANN });
    await changePolicy(admin, (policy) => ({ ...policy, rules: policy.rules.slice(0, 1) }));
    expect(await errorOf(first)).toContain('the access policy');
    const second = await readBig(1, { headers: ANN });
    await changePolicy(admin, (policy) => ({ ...policy, users: [] }));
    expect(await errorOf(second)).toContain('AUTHFAILED');
  });
});

describe('the query process', () => {
  const readRoot = (id: number) => errorOf(startCall(cluster.endpoint(id), 'ReadAt', { path: '/' }));

  test.each([1, WITH_WORKER])('of replica %d has a lower priority, and is reused after calls are cancelled', async (id) => {
    // Without the cancellations, the sixth call would wait until a stalled call is ended after 5 s.
    const pids = new Set<number>();
    for (let n = 0; n < 7; n++) {
      const abort = new AbortController();
      await readBig(id, { signal: abort.signal });
      pids.add(queryProcessOf(cluster.pid(id)));
      abort.abort();
    }
    expect(await readRoot(id)).toBe('OK');
    expect([...pids].map((pid) => getPriority(pid))).toEqual([Math.min(19, getPriority(cluster.pid(id)) + 2)]);
    expect(await (await fetch(cluster.httpUrl(id, '/metrics'))).text()).not.toMatch(/method="ReadAt".*code="-127"/);
  });

  test('answers a call while long calls hold all regular slots, and then finishes those', async () => {
    const long = await Promise.all([2, 2, 2, 2].map((id) => readBig(id)));
    expect(await readRoot(2)).toBe('OK');
    expect(await Promise.all(long.map(errorOf))).toEqual(['OK', 'OK', 'OK', 'OK']);
  });

  test('fails only its current calls if it is killed', async () => {
    const running = await readBig(2);
    process.kill(queryProcessOf(cluster.pid(2)), 'SIGKILL');
    expect(await errorOf(running)).toContain('CONNECTIONLOSS');
    expect(await readRoot(2)).toBe('OK');
    expect(cluster.readLog(2)).toContain('the history query process exited unexpectedly');
  });
});

describe('P7 a watch behind the in-memory history', () => {
  const lineOf = ({ zxid, data, previousData }: Partial<WatchEvent>): string => `${zxid} ${text(previousData)}>${text(data)}`;

  /** Writes to a znode, and records the events that a watcher must receive. About 60 changes fill the in-memory history. */
  async function writer(name: string) {
    const path = `/${name}`.padEnd(1_000, 'x');
    const expected: string[] = [];
    let count = 0;
    await admin.create(path, '0');
    const writeOne = async (): Promise<void> => {
      const value = (count += 1);
      expected[value - 1] = `${(await admin.setData(path, String(value))).zxid} ${value - 1}>${value}`;
    };
    const write = (changes: number) => Promise.all(Array.from({ length: changes }, writeOne));
    /** Overflows the in-memory history several times, over about as long as a resumption takes. */
    const keepWriting = async (): Promise<void> => {
      for (let round = 0; round < 8; round++) await Promise.all([write(70), pause(100)]);
    };
    return { path, expected, write, keepWriting };
  }

  test('resumes from disk with its values, also if several streams do so during further writes', async () => {
    const { path, expected, write, keepWriting } = await writer('streams');
    const { cursor: startCursor } = await admin.getSubtree(path);
    await write(300);
    const abort = new AbortController();
    const options = { endpoints: [cluster.endpoint(1)], startCursor, withData: true, withPreviousData: true, signal: abort.signal };
    const seen = Array.from({ length: 3 }, (): string[] => []);
    const reading = seen.map(async (lines) => {
      for await (const event of watchStream(path, options)) lines.push(lineOf(event));
    });
    const ended = Promise.allSettled(reading);
    await keepWriting();
    await until('all events have arrived', WAIT_MS, () => seen.every((lines) => lines.length >= expected.length));
    abort.abort();
    await ended;
    for (const lines of seen) expect(lines).toEqual(expected);
  });

  test('P6 of a session that reattaches gets its events before the response to a later request', async () => {
    const { path, expected, write, keepWriting } = await writer('session');
    const proxy = await FaultProxy.start(cluster.endpoint(2));
    const watcher = await client({ endpoints: [proxy.endpoint] });
    const seen: string[] = [];
    await watcher.sync();
    const onLost = (error: Error): void => void seen.push(error.name);
    await watcher.addWatch(path, (event) => seen.push(lineOf(event)), { withData: true, withPreviousData: true, onLost });
    proxy.refuse(true);
    proxy.disconnect();
    await write(300);
    const eventsAhead = watcher.getData(path).then(({ data }) => seen.length - Number(text(data)));
    proxy.refuse(false);
    await keepWriting();
    expect(await eventsAhead).toBeGreaterThanOrEqual(0);
    await watcher.sync();
    expect(seen).toEqual(expected);
    await watcher.close();
    await proxy.close();
  });
});

test('only a superuser may purge, after which the past is COMPACTED for queries and watches', async () => {
  const { zxid } = await admin.create('/purged', 'secret');
  const { cursor: startCursor } = await admin.getSubtree('/purged');
  await admin.delete('/purged');
  await admin.delete(BIG.path, { subtree: true });
  await Promise.all(Array.from({ length: 100 }, (_, n) => admin.create(`/filler${n}`.padEnd(1_000, 'x'), '')));
  await expect((await client()).history.purge()).rejects.toMatchObject({ name: 'NOAUTH' });
  const { history } = await client({ endpoints: [cluster.endpoint(1)], auth: superuser.auth });
  const purge = await history.purge();
  expect((await history.info()).purgedZxid).toBe(purge.zxid);
  await expect(history.getData('/purged', zxid)).rejects.toMatchObject({ name: 'COMPACTED' });
  await expect(watchStream('/purged', { endpoints: [cluster.endpoint(1)], startCursor }).next()).rejects.toMatchObject({
    name: 'COMPACTED',
  });
});

test.each([
  [1, 'is killed', (id: number) => cluster.kill(id)],
  [2, 'shuts down', (id: number) => cluster.stopReplica(id)],
])('the query process exits if replica %d %s', async (id, _, stop) => {
  const request = { path: '/', call: { allowReadOnly: true } };
  await until('the replica answers', WAIT_MS, async () => (await errorOf(startCall(cluster.endpoint(id), 'ReadAt', request))) === 'OK');
  const pid = queryProcessOf(cluster.pid(id));
  await stop(id);
  await until('the query process has exited', WAIT_MS, () => !isAlive(pid));
});
