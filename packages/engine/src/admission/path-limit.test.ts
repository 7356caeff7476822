import { ErrorCode, type CreateRequest, type Operation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const LIMIT = 100;
const NO_DATA = new Uint8Array(0);

const pathOf = (bytes: number): string => '/'.padEnd(bytes, 'p');
const creation = (path: string, options: Partial<CreateRequest> = {}): CreateRequest => ({
  type: 'create',
  path,
  data: NO_DATA,
  kind: 'persistent',
  sequential: false,
  ...options,
});

// Replica 1 has a low path length limit; the others have the default.
const cluster = new TestCluster(3);
let strict: TestClient;
let lenient: TestClient;

beforeAll(() => {
  cluster.replica(1).overrides = { maxPathBytes: LIMIT };
  cluster.start();
  cluster.untilReady();
  strict = new TestClient(cluster).open(1, 40_000);
  lenient = new TestClient(cluster).open(2, 40_000);
});

test.each<[string, Operation]>([
  ['create', creation(pathOf(LIMIT + 1))],
  ['multi-byte characters', creation(`/${'é'.repeat(LIMIT / 2)}`)],
  ['the sequence suffix', creation(pathOf(LIMIT - 9), { sequential: true })],
  ['created parents', creation('/a'.repeat(LIMIT / 2 + 1), { parents: true })],
  ['a part of a multi', { type: 'multi', parts: [creation('/short'), creation(pathOf(LIMIT + 1))] }],
])('rejects a new path above the length limit: %s', (_, operation) => {
  const znodes = (): number | undefined => cluster.replica(1).engine?.status().znodes;
  const before = znodes();
  const { code, message } = strict.do(operation);
  expect(code).toBe(ErrorCode.BADARGUMENTS);
  expect(message).toContain(`the limit is ${LIMIT};`);
  expect(znodes()).toBe(before);
});

test('a new path of exactly the limit is accepted', () => {
  expect(strict.do(creation(pathOf(LIMIT))).code).toBe(0);
  expect(strict.do(creation(pathOf(LIMIT - 10), { sequential: true })).code).toBe(0);
});

test('an existing path above the limit stays usable', () => {
  const path = pathOf(5 * LIMIT);
  expect(lenient.do(create(path)).code).toBe(0);
  expect(strict.do({ type: 'getData', path, watch: true }, { linearizable: true }).code).toBe(0);
  // Clients that create a znode in case it is missing rely on getting NODEEXISTS if it already exists.
  expect(strict.do(create(path)).code).toBe(ErrorCode.NODEEXISTS);
  expect(strict.do({ type: 'setData', path, data: NO_DATA, version: null }).code).toBe(0);
  expect(strict.do({ type: 'delete', path, version: null }).code).toBe(0);
  expect(strict.do(create(path)).code).toBe(ErrorCode.BADARGUMENTS);
});

test('the default limit rejects a 1 MB name and accepts a 10 kB name', () => {
  expect(lenient.do(create(pathOf(1_000_000))).code).toBe(ErrorCode.BADARGUMENTS);
  expect(lenient.do(create(pathOf(10_000))).code).toBe(0);
});

test('the default limit accepts a multi and a multiRead with as many parts as fit in a ZooKeeper request', () => {
  const checks = Array.from({ length: 58_000 }, () => ({ type: 'check', path: '/', version: null }) as const);
  expect(lenient.do({ type: 'multi', parts: checks }).code).toBe(0);
  const reads = Array.from({ length: 69_900 }, () => ({ type: 'getData', path: '/' }) as const);
  expect(lenient.do({ type: 'multiRead', parts: reads }).code).toBe(0);
});
