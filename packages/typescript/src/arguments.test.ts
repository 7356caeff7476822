import { TestServer } from '@grove/replica/testing/test-server.testkit';
import { changeMembers, connect, type GroveClient } from './index';

type Untyped = Record<string, (...args: unknown[]) => unknown>;

let server: TestServer;
let endpoints: string[];
let client: GroveClient;

beforeAll(async () => {
  server = await TestServer.start();
  endpoints = [server.endpoint];
  client = await connect({ endpoints });
  await client.create('/a', 'old');
});

afterAll(async () => {
  await client.close();
  await server.stop();
});

const call = async (method: string, args: unknown[]): Promise<unknown> => await (client as unknown as Untyped)[method]?.(...args);
const listener = (): void => undefined;

test.each<[string, unknown[], string]>([
  ['setData', ['/a', 'new', 7], 'options must be an object'],
  ['setData', ['/a', 'new', { Version: 7 }], 'unknown option Version'],
  ['setData', ['/a', 'new', { expectedVersion: 7 }], 'unknown option expectedVersion'],
  ['delete', ['/a', { ifVersion: 7, version: undefined }], 'unknown option ifVersion'],
  ['setAcl', ['/a', [], { aclVersion: 7 }], 'unknown option aclVersion'],
  ['setData', ['/a', 'new', { version: NaN }], 'version must be'],
  ['create', ['/a', 'new', { acl: [{ scheme: 'world', id: 'anyone', perms: 31 }] }], 'acl must be an array of entries'],
  ['setData', ['/a', 'new', { version: 2 ** 32 }], 'version must be'],
  ['delete', ['/a', 7], 'options must be an object'],
  ['setAcl', ['/a', [], 7], 'options must be an object'],
  ['create', ['/b', '', { ephemral: true }], 'unknown option ephemral'],
  ['create', ['/b', '', { ttl: 5 }], 'unknown option ttl'],
  ['create', ['/b', '', { sequential: 'false' }], 'sequential must be'],
  ['getData', [5], 'path must be a string'],
  ['getData', ['/a', listener], 'options must be an object'],
  ['exists', ['/a', { watch: true }], 'watch must be a function'],
  ['getChildren', ['/a', { consistency: 'strong' }], 'consistency must be'],
  ['addWatch', ['/a', { recursive: true }, listener], 'listener must be a function'],
  ['addWatch', ['/a', listener, { types: ['changed'] }], 'types must be'],
  ['removeWatches', ['/a', { type: 'child' }], 'type must be'],
  ['onState', [undefined], 'listener must be a function'],
  ['setQuota', ['/a', 100], 'options must be an object'],
  ['multi', [[{ type: 'set', path: '/a', data: 'new' }]], 'type must be'],
  ['multi', [[{ type: 'delete', path: '/a', Version: 7 }]], 'unknown option Version'],
  ['multi', [[{ type: 'create', path: '/b', data: '', ephemeral: true }]], "kind: 'ephemeral'"],
  ['multi', [[{ type: 'create', path: '/b', data: '', kind: 'EPHEMERAL' }]], 'kind must be'],
  ['multi', [[{ type: 'delete', path: '/a', expectedVersion: 7 }]], 'unknown option expectedVersion'],
  ['multi', [[{ type: 'create', path: '/b', data: '', container: true }]], 'unknown option container'],
  ['setData', ['/a', 'new', { expectedMzxid: 7 }], 'unknown option expectedMzxid'],
  ['put', ['/a', 'new', { version: 7 }], 'unknown option version'],
  ['put', ['/a', 'new', { expectedMzxid: NaN }], 'expectedMzxid must be'],
  ['update', ['/a', 'new'], 'must be a function'],
  ['update', ['/a', listener], 'the result of the update function'],
  ['getSubtree', ['/a', { depth: 1 }], 'unknown option depth'],
  ['create', ['/b', '', { mode: 'ephemeral' }], 'unknown option mode; use ephemeral,'],
  ['setData', ['/a', 'new', { subtree: true }], 'unknown option subtree'],
  ['getData', ['/a', { linearizable: true }], 'unknown option linearizable'],
  ['getChildren', ['/a', { withData: true }], 'unknown option withData'],
  ['getAcl', ['/a', { watch: listener }], 'unknown option watch'],
  ['sync', ['/a', { timeoutMs: 5 }], 'unknown option timeoutMs'],
  ['multi', [[{ type: 'delete', path: '/a', version: 0, recursive: true }]], 'unknown option recursive'],
  ['multi', [[{ type: 'delete', path: '/a' }], { dryRun: true }], 'unknown option dryRun'],
  ['watchStream', ['/a', { cursor: Uint8Array.of(1) }], 'unknown option cursor'],
  ['close', [{ timeout: 5 }], 'unknown option timeout'],
  ['getData', ['/a', { signal: true }], 'signal must be'],
  ['multiRead', [[{ type: 'get', path: '/a' }]], 'type must be'],
  ['watchStream', ['/a', { startCursor: 'abc' }], 'startCursor must be'],
])('%s(%j) is rejected: %s', async (method, args, message) => {
  await expect(call(method, args)).rejects.toThrow(message);
  expect([Buffer.from((await client.getData('/a')).data).toString(), await client.exists('/b')]).toEqual(['old', null]);
});

test.each<[string, unknown[]]>([
  ['getData', ['/a', false]],
  ['getData', ['/a', 3]],
  ['getData', ['/a', { watch: null }]],
  ['setData', ['/a', 'old', -1]],
  ['setData', ['/a', 'old', { version: null }]],
  ['create', ['/c', '', { ephemeral: 1, sequential: undefined }]],
])('%s(%j) is accepted', async (method, args) => {
  await expect(call(method, args)).resolves.toHaveProperty('stat');
});

test.each([
  [{ sessionTimeout: 5_000 }, 'unknown option sessionTimeout'],
  [{ ssl: {} }, 'unknown option ssl'],
  [{ tls: { caPath: 'ca.crt' } }, 'unknown option caPath'],
  [{ connectTimeoutMs: '5s' }, 'connectTimeoutMs must be'],
  [{ auth: { scheme: 'digest', credential: 'a:b' } }, 'auth must be'],
])('connect rejects %j', async (options, message) => {
  await expect(connect({ endpoints, ...(options as object) })).rejects.toThrow(message);
});

test('a membership change with a misspelled dryRun is not sent', async () => {
  const change = { version: null, joining: [], leaving: [3], members: null, dryrun: true };
  await expect(changeMembers(endpoints, change)).rejects.toThrow('unknown option dryrun');
});
