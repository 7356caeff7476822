import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import * as api from '@grove/typescript';
import { startReplica, type LocalCluster } from '@grove/local-cluster';
import { Recipes, Sessions, connectRecipes } from '@grove/typescript/recipes';

/** Returns the outcome of `promise` as text, or `pending` if it has not settled after `ms` milliseconds. */
async function outcomeOf(promise: Promise<unknown>, ms = 5_000): Promise<string> {
  let timer: NodeJS.Timeout | undefined;
  const pending = new Promise<string>((resolve) => (timer = setTimeout(resolve, ms, 'pending')));
  return Promise.race([promise.then(() => 'resolved', String), pending]).finally(() => clearTimeout(timer));
}

jest.setTimeout(30_000);

const work = (): void => undefined;
const hangingAuth = [{ scheme: 'bearer', credential: () => new Promise<string>(() => undefined) }] as const;

/** Prepares a call while the cluster is up, and returns a function that performs the call after the cluster has stopped. */
type Wait = (grove: Recipes, path: string, endpoint: string) => Promise<() => Promise<unknown>> | (() => Promise<unknown>);

const timedCalls: [string, (grove: Recipes, path: string, options: { timeoutMs?: number; signal?: AbortSignal }) => Promise<unknown>][] = [
  ['lock', (grove, path, options) => grove.lock(path, options)],
  ['semaphore', (grove, path, options) => grove.semaphore(path, 2, options)],
  ['elect', (grove, path, options) => grove.elect(path, work, options)],
  ['once', (grove, path, options) => grove.once(path, work, options)],
  ['barrier.wait', (grove, path, options) => grove.barrier(path).wait(options)],
  ['doubleBarrier', (grove, path, options) => grove.doubleBarrier(path, 2, work, options)],
  ['barrier.create', (grove, path, options) => grove.barrier(path).create(options)],
  ['barrier.remove', (grove, path, options) => grove.barrier(path).remove(options)],
  ['leader', (grove, path, options) => grove.leader(path, options)],
  ['cache', (grove, path, options) => grove.cache(path, options)],
  ['discover', (grove, path, options) => grove.discover(path, options)],
  ['register', (grove, path, options) => grove.register(path, '', options)],
  ['counter.value', (grove, path, options) => grove.counter(path).value(options)],
  ['counter.add', (grove, path, options) => grove.counter(path).add(1, options)],
  ['queue.put', (grove, path, options) => grove.queue(path).put('', options)],
  ['queue.size', (grove, path, options) => grove.queue(path).size(options)],
  ['queue.take', (grove, path, options) => grove.queue(path).take(work, options)],
];

const waits: [string, Wait, string][] = [
  ...timedCalls.flatMap(([name, call]): [string, Wait, string][] => [
    [`${name} with timeoutMs 0`, (grove, path) => () => call(grove, path, { timeoutMs: 0 }), 'WaitTimeoutError'],
    [`${name} with timeoutMs 50`, (grove, path) => () => call(grove, path, { timeoutMs: 50 }), 'WaitTimeoutError'],
    [`${name} with a signal`, (grove, path) => () => call(grove, path, { signal: AbortSignal.timeout(50) }), 'aborted'],
  ]),
  ['hold.release', (grove, path) => grove.lock(path).then((hold) => () => hold.release()), 'resolved'],
  ['cache.close', (grove, path) => grove.cache(path).then((cache) => () => cache.close()), 'resolved'],
  ['registration.remove', (grove, path) => grove.register(path, '').then((registration) => () => registration.remove()), 'resolved'],
  [
    'once whose work ends after the cluster has stopped',
    (grove, path) =>
      new Promise((prepared) => {
        const result: Promise<unknown> = grove.once(path, () => new Promise<void>((finish) => prepared(() => (finish(), result))));
      }),
    'HoldLostError',
  ],
  [
    'queue.take that is aborted when its work ends',
    async (grove, path) => {
      const stopping = new AbortController();
      const { signal } = stopping;
      await grove.queue(path).put('');
      return new Promise((prepared) => {
        const result: Promise<unknown> = grove
          .queue(path)
          .take(() => (prepared(() => (stopping.abort(), result)), once(signal, 'abort')), { signal });
      });
    },
    'HoldLostError',
  ],
  [
    'queue.take that waits for an item, after close',
    async (_grove, path, endpoint) => {
      const grove = await connectRecipes({ endpoints: [endpoint] });
      const taking = grove.queue(path).take(work);
      return () => (void grove.close(), taking.finally(() => grove.client.close(0)));
    },
    'closed',
  ],
  [
    'watchStream.live after return',
    (grove, path) => () => {
      const stream = grove.client.watchStream(path);
      return Promise.all([stream.live(), stream.return()]);
    },
    'the stream was closed',
  ],
  [
    'watchStream with a hanging token function',
    (grove, path) => () => grove.client.watchStream(path, { auth: hangingAuth, giveUpAfterMs: 50 }).live(),
    'token function',
  ],
  [
    'addAuth with a hanging token function after close',
    async (_grove, _path, endpoint) => {
      const client = await api.connect({ endpoints: [endpoint] });
      return () => Promise.all([client.addAuth('bearer', hangingAuth[0].credential), client.close(0)]);
    },
    'the client was closed',
  ],
  ...Object.entries<(endpoint: string, options: { auth: typeof hangingAuth; timeoutMs: number }) => Promise<unknown>>({
    examine: api.examine,
    listMembers: (endpoint, options) => api.listMembers([endpoint], options),
    changeMembers: (endpoint, options) =>
      api.changeMembers([endpoint], { version: null, joining: [], leaving: [9], members: null }, options),
    listSessions: (endpoint, options) => api.listSessions(endpoint, {}, options),
    listTraffic: (endpoint, options) => api.listTraffic(endpoint, 1, options),
    transferLeadership: (endpoint, options) => api.transferLeadership(endpoint, 0, options),
    saveSnapshot: (endpoint, { auth }) => api.saveSnapshot(endpoint, { auth, silenceMsMax: 20 }),
  }).map(([name, call]): [string, Wait, string] => [
    `${name} with a hanging token function`,
    (_grove, _path, endpoint) => () => call(endpoint, { auth: hangingAuth, timeoutMs: 50 }),
    'token function',
  ]),
  [
    'saveSnapshot with a hanging token function and a signal',
    (_grove, _path, endpoint) => () => api.saveSnapshot(endpoint, { auth: hangingAuth, signal: AbortSignal.timeout(50) }),
    'aborted',
  ],
  ...Object.entries<(grove: Recipes, endpoint: string, options: { signal: AbortSignal }) => Promise<unknown>>({
    getSubtree: ({ client }, _, options) => client.getSubtree('/', options),
    update: ({ client }, _, options) => client.update('/a', () => '', options),
    watchStream: ({ client }, _, options) => client.watchStream('/', options).next(),
    writeOnce: (_, endpoint, options) => api.writeOnce(endpoint, { type: 'delete', path: '/a', version: null }, options),
    examine: (_, endpoint, options) => api.examine(endpoint, { ...options, auth: hangingAuth }),
  }).map(([name, call]): [string, Wait, string] => [
    `${name} with a signal`,
    (grove, _path, endpoint) => () => call(grove, endpoint, { signal: AbortSignal.timeout(50) }),
    'aborted',
  ]),
  [
    'connect with a signal',
    (_grove, _path, endpoint) => () => api.connect({ endpoints: [endpoint], signal: AbortSignal.timeout(50) }),
    'aborted',
  ],
  ...timedCalls.map(([name, call]): [string, Wait, string] => [
    `${name} that waits for a new session, after close`,
    async (_grove, path, endpoint) => {
      const grove = await connectRecipes({ endpoints: [endpoint], connectTimeoutMs: 20_000 });
      await grove.client.close();
      return () => Promise.all([call(grove, path, {}), grove.close()]);
    },
    'the client was closed',
  ]),
];

let replica: LocalCluster;
let grove: Recipes;
/** Simulates a token issuer that is down, by responding to every request with 503. */
const issuer = createServer((_request, response) => response.writeHead(503).end());
const issuerUrl = (): string => `http://127.0.0.1:${(issuer.address() as AddressInfo).port}`;

beforeAll(async () => {
  await new Promise<void>((resolve) => issuer.listen(0, '127.0.0.1', resolve));
  replica = await startReplica({ settings: { 'token-issuer': issuerUrl() } });
  grove = await connectRecipes({ endpoints: replica.endpoints, sessionTimeoutMs: 4_000 });
}, 60_000);

afterAll(async () => {
  await grove.client.close(0);
  await grove.close();
  await replica.stop();
  issuer.closeAllConnections();
  issuer.close();
});

describe('with the cluster up', () => {
  test.each([
    ['timeoutMs', 'WaitTimeoutError'],
    ['signal', 'stop'],
  ])("a double barrier's wait for the other members honours %s", async (option, expected) => {
    const stopping = new AbortController();
    const { promise: finished, resolve: finish } = Promise.withResolvers<void>();
    const slow = grove.doubleBarrier(`/leave-${option}`, 2, () => finished);
    const options = option === 'signal' ? { signal: stopping.signal } : { timeoutMs: 1_000 };
    const outcome = await outcomeOf(grove.doubleBarrier(`/leave-${option}`, 2, () => stopping.abort(new Error('stop')), options));
    finish();
    await slow;
    expect(outcome).toContain(expected);
  });

  test('no session is opened after close', async () => {
    const open = jest.fn(() => Promise.reject(new api.GroveError(api.ErrorCode.CONNECTIONLOSS, '')));
    const closing: Recipes = new Recipes(
      new Sessions(await api.connect({ endpoints: replica.endpoints }), { open, sleep: () => closing.close() }),
    );
    await closing.client.close();
    await expect(closing.counter('/count').value()).rejects.toThrow('the client was closed');
    await new Promise(setImmediate);
    expect(open).toHaveBeenCalledTimes(1);
  });

  test('grove --timeout expires if the replica cannot verify the bearer token', async () => {
    const parts = [
      { alg: 'RS256', kid: 'a' },
      { iss: issuerUrl(), aud: 'grove', sub: 'ann', exp: 4e9 },
    ];
    const token = `${parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.AAAA`;
    const args = ['--endpoints', replica.endpoints.join(), '--timeout', '2', '--auth', `bearer:${token}`, 'ls', '/'];
    const result = await new Promise((resolve) => {
      execFile(
        process.execPath,
        [join(__dirname, '../../../services/cli/bin/grove.cjs'), ...args],
        { timeout: 15_000 },
        (error, _stdout, stderr) => resolve({ killed: error?.killed, stderr }),
      );
    });
    expect(result).toEqual({ killed: false, stderr: expect.stringContaining('issuer') as string });
  });
});

describe('with the cluster down', () => {
  let outcomes: string[];

  beforeAll(async () => {
    const calls = await Promise.all(waits.map(async ([, prepare], at) => prepare(grove, `/wait-${at}`, replica.endpoints.join())));
    await replica.stop();
    outcomes = await Promise.all(calls.map((call) => outcomeOf(call())));
  }, 60_000);

  test.each(waits.map(([name, , expected], at) => [name, expected, at] as const))('%s settles: %s', (_name, expected, at) => {
    expect(outcomes[at]).toContain(expected);
  });
});
