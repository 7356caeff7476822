/**
 * A program that follows the documentation of 0.6.0. It uses the recipes, JSON over HTTP and the administrative calls.
 * Never edit it: it must keep compiling against the current types, and run unchanged.
 *
 * `grove` holds the exports of `grovekeeper`, either the current or the released ones.
 */
import { deepEqual, equal, ok, rejects } from 'node:assert/strict';
import type * as Client from '@grove/typescript';
import type * as RecipesPackage from '@grove/typescript/recipes';
import type {
  CacheChange,
  Hold,
  HoldOptions,
  PutOptions,
  Recipes,
  RecipesOptions,
  TakenItem,
  WaitOptions,
} from '@grove/typescript/recipes';

type Grove = typeof Client & typeof RecipesPackage;

export interface Cluster {
  /** Of three replicas. */
  readonly endpoints: readonly string[];
  /** `user:password` of the superuser. */
  readonly superuser: string;
}

const NOW: WaitOptions = { timeoutMs: 0 };
const SOON: WaitOptions = { timeoutMs: 20_000 };
const base64 = (text: string): string => Buffer.from(text).toString('base64');
const textOf = (data: Uint8Array | undefined): string => Buffer.from(data ?? []).toString();

export async function everyCall(grove: Grove, cluster: Cluster): Promise<void> {
  const [endpoint = ''] = cluster.endpoints;
  // One replica for both sessions, so that each reads what the other has written.
  const options: RecipesOptions = { endpoints: [endpoint], sessionTimeoutMs: 20_000, acl: grove.openAcl };
  const [one, two] = [await grove.connectRecipes(options), await grove.connectRecipes(options)];
  try {
    one.onEvent(() => undefined)();
    await locks(grove, one, two);
    await coordination(grove, one, two);
    await caches(one, two);
    await queues(grove, one, two);
    await jsonCalls(endpoint);
    await jsonHolds(grove, one, endpoint);
    await administration(grove, one, cluster);
  } finally {
    await one.close();
    await two.close();
  }
}

async function locks(grove: Grove, one: Recipes, two: Recipes): Promise<void> {
  const options: HoldOptions = { data: 'one', ...SOON };
  const first: Hold = await one.lock('/locks/a', options);
  ok(first.isHeld);
  ok(/^\/locks\/a\/_c_[0-9a-f-]{36}-lock-\d{10}$/.test(first.znode), first.znode);
  await rejects(two.lock('/locks/a', NOW), grove.WaitTimeoutError);
  const next = two.lock('/locks/a', ({ token }) => token, SOON);
  await first.release();
  equal(first.isHeld, false);
  ok((await next) > first.token);

  const lost = one.lock('/locks/a', async ({ znode, signal }) => {
    const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
    await two.client.delete(znode);
    await aborted;
  });
  await rejects(lost, (error) => error instanceof grove.HoldLostError && error.lost === 'deleted');

  await one.readLock('/locks/shared', async () => {
    equal(await two.readLock('/locks/shared', () => 'both', NOW), 'both');
    await rejects(two.writeLock('/locks/shared', NOW), grove.WaitTimeoutError);
  });
  await one.writeLock('/locks/shared', () => rejects(two.readLock('/locks/shared', NOW), grove.WaitTimeoutError));
  await one.semaphore('/locks/permits', 2, () =>
    two.semaphore('/locks/permits', 2, () => rejects(one.semaphore('/locks/permits', 2, NOW), grove.WaitTimeoutError)),
  );
}

async function coordination(grove: Grove, one: Recipes, two: Recipes): Promise<void> {
  const lead = async ({ token }: Hold): Promise<void> => {
    const leader = await two.leader('/leader');
    deepEqual([textOf(leader?.data), leader?.token], ['host-a', token]);
  };
  await one.elect('/leader', lead, { data: 'host-a' });
  equal(await two.leader('/leader'), null);

  await one.barrier('/barrier').create();
  await rejects(two.barrier('/barrier').wait(NOW), grove.WaitTimeoutError);
  const passed = two.barrier('/barrier').wait(SOON);
  await one.barrier('/barrier').remove();
  await passed;
  deepEqual(await Promise.all([one, two].map((member, n) => member.doubleBarrier('/rounds', 2, () => n, SOON))), [0, 1]);

  deepEqual([await one.counter('/count').add(), await two.counter('/count').add(10), await one.counter('/count').value()], [1, 11, 11]);
  equal(await one.once('/once', () => 'first'), 'first');
  equal(await two.once('/once', () => 'second'), 'first');
}

async function caches(one: Recipes, two: Recipes): Promise<void> {
  const registration = await one.register('/services/web', 'a:80');
  const web = await two.discover('/services/web');
  equal((await web.atLeast(1, SOON))[0]?.path, registration.znode);
  const cache = await two.cache('/services');
  const changes: CacheChange[] = [];
  cache.onChange((change) => changes.push(change));
  await registration.update('a:81');
  await cache.until(() => cache.children('/services/web')[0]?.text === 'a:81', SOON);
  await registration.remove();
  await cache.until(() => cache.children('/services/web').length === 0, SOON);
  deepEqual(
    changes.slice(0, 2).map(({ znode }) => znode?.text),
    ['a:81', undefined],
  );
  ok(cache.isLive && web.isLive);
  await cache.close();
  await web.close();
}

async function queues(grove: Grove, one: Recipes, two: Recipes): Promise<void> {
  const items: readonly (readonly [string, PutOptions])[] = [
    ['second', {}],
    ['first', { priority: 1 }],
    ['third', { delayMs: 20, priority: 200 }],
  ];
  for (const [text, options] of items) await one.queue('/queue').put(text, options);
  const queue = two.queue('/queue');
  equal(await queue.size(), 3);
  for (const expected of ['first', 'second', 'third']) equal(await queue.take((item: TakenItem) => item.text, SOON), expected);
  await rejects(
    queue.take(() => undefined, NOW),
    grove.WaitTimeoutError,
  );

  await queue.put('retried');
  await rejects(
    queue.take(() => Promise.reject(new RangeError('the work failed')), SOON),
    RangeError,
  );
  equal(await queue.take(({ text }) => text, SOON), 'retried');
}

function post(endpoint: string, method: string, request: object): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  return fetch(`http://${endpoint}/grove.v1.${method}`, { method: 'POST', headers, body: JSON.stringify(request) });
}

/** Asserts that `actual` has everything in `expected`. Later versions may add fields. */
function includes(actual: unknown, expected: unknown): void {
  if (typeof expected !== 'object' || expected === null) return equal(actual, expected);
  ok(typeof actual === 'object' && actual !== null, `expected ${JSON.stringify(expected)}, received ${String(actual)}`);
  if (Array.isArray(expected)) equal(Object.keys(actual).length, expected.length);
  for (const [key, value] of Object.entries(expected)) includes((actual as Record<string, unknown>)[key], value);
}

async function call(endpoint: string, method: string, request: object, expected: object, status = 200): Promise<Record<string, unknown>> {
  const response = await post(endpoint, method, request);
  const body = (await response.json()) as Record<string, unknown>;
  equal(response.status, status, `${method}: ${JSON.stringify(body)}`);
  includes(body, expected);
  return body;
}

/** Yields the messages of a stream, which has one JSON object per line. */
async function* stream(endpoint: string, method: string, request: object): AsyncGenerator<unknown, void> {
  const { body } = await post(endpoint, method, request);
  ok(body !== null);
  let pending = '';
  for await (const chunk of body) {
    const lines = (pending + textOf(chunk as Uint8Array)).split('\n');
    pending = lines.pop() ?? '';
    for (const line of lines) yield JSON.parse(line);
  }
}

async function jsonCalls(endpoint: string): Promise<void> {
  const json = (method: string, request: object, expected: object = {}, status = 200): Promise<Record<string, unknown>> =>
    call(endpoint, `CoordinationService/${method}`, request, expected, status);
  const failure = (code: string, reason: string): object => ({ code, details: [{ debug: { reason } }] });
  const path = '/json';

  const watch = stream(endpoint, 'CoordinationService/Watch', { path, recursive: true });
  await watch.next();
  const { zxid } = await json('Create', { path, data: base64('one') }, { path });
  includes((await watch.next()).value, { events: [{ type: 'EVENT_TYPE_NODE_CREATED', path, zxid }] });
  await watch.return();

  await json('GetData', { path, call: { min_zxid: zxid } }, { data: base64('one'), stat: { czxid: zxid, version: 0, dataLength: 3 } });
  // URL-safe base64 without padding.
  await json('SetData', { path, data: '-_8', version: 0 }, { stat: { version: 1 } });
  await json('GetData', { path, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } }, { data: '+/8=' });
  await json('Multi', { parts: [{ check: { path, version: 1 } }, { create: { path: '/json/child' } }] });
  await json('GetChildren', { path }, { children: ['child'] });
  await json('Exists', { path }, { stat: { numChildren: 1 } });
  await json('GetData', { path: '/nothing' }, failure('not_found', 'NONODE'), 404);
  await json('Create', { path }, failure('already_exists', 'NODEEXISTS'), 409);
  await json('Delete', { path: '/json/child' });

  const { sessionId, sessionSecret } = await json('OpenSession', { timeoutMs: 20_000 }, { timeoutMs: 20_000 });
  const session = { sessionId, sessionSecret };
  await json('Create', { path: '/json/mine', kind: 'NODE_KIND_EPHEMERAL', call: session }, { stat: { ownerSessionId: sessionId } });
  await json('KeepAlive', session);
  await json('CloseSession', session);
  await json('GetChildren', { path }, { children: [] });
}

async function jsonHolds(grove: Grove, recipes: Recipes, endpoint: string): Promise<void> {
  const path = '/locks/json';
  const hold = (request: object, expected: object): Promise<Record<string, unknown>> =>
    call(endpoint, 'RecipeService/Hold', { path, timeoutMs: 20_000, waitMs: 1, ...request }, expected);
  const [a, b] = ['a'.repeat(16), 'b'.repeat(16)];

  const { token, validMs, znode } = await hold({ id: a, data: base64('a') }, { state: 'HOLD_STATE_HELD' });
  ok(typeof token === 'string' && typeof validMs === 'number' && validMs > 0);
  await hold({ id: a, token }, { state: 'HOLD_STATE_HELD', token, znode });
  await rejects(recipes.lock(path, NOW), grove.WaitTimeoutError);
  const waiter = await hold({ id: b }, { state: 'HOLD_STATE_QUEUED', ahead: 1, holder: base64('a') });

  const holders = stream(endpoint, 'RecipeService/FollowHolders', { path, call: { minZxid: waiter['token'] } });
  includes((await holders.next()).value, { count: 2, holders: [{ znode, token, holds: true, data: base64('a') }, { holds: false }] });
  await holders.return();

  await hold({ id: a, token, release: true }, { state: 'HOLD_STATE_LOST' });
  await hold({ id: b, token: waiter['token'], waitMs: 10_000 }, { state: 'HOLD_STATE_HELD' });
  await hold({ id: a, token }, { state: 'HOLD_STATE_LOST' });
}

async function administration(grove: Grove, recipes: Recipes, { endpoints, superuser }: Cluster): Promise<void> {
  const [endpoint = ''] = endpoints;
  const asked = { auth: [{ scheme: 'digest', credential: superuser }] };
  const { sessionId } = recipes.client.credentials;
  includes(await grove.listSessions(endpoint, { sessionId }, asked), [{ sessionId }]);
  ok(Array.isArray((await grove.examine(endpoint, asked)).findings));
  ok(Array.isArray((await grove.listTraffic(endpoint, 5, asked)).paths));
  let savedBytes = 0;
  for await (const chunk of (await grove.saveSnapshot(endpoint, asked)).chunks) savedBytes += chunk.length;
  ok(savedBytes > 0);

  const admin = await grove.connect({ endpoints: [endpoint], ...asked });
  try {
    await admin.create('/absent', null);
    equal((await admin.getData('/absent')).noData, true);
    const users = [await grove.newUser('alice', 'secret')];
    await grove.createPolicy(admin, { anonymous: true, users, roles: [{ name: 'admin', members: ['x509:CN=admin'] }], rules: [] });
    await grove.changePolicy(admin, (policy) => ({ ...policy, rules: [{ path: '/count', who: 'user:alice', allow: ['read'] }] }));
    includes(await grove.readPolicy(admin), { version: 1, policy: { rules: [{ who: 'user:alice' }] } });
  } finally {
    await admin.close();
  }
  const credentials = [{ scheme: 'password', credential: base64('alice:secret') }];
  await call(endpoint, 'CoordinationService/GetData', { path: '/count', call: { credentials } }, { data: base64('11') });
  await call(endpoint, 'CoordinationService/GetData', { path: '/count' }, { code: 'permission_denied' }, 403);
}
