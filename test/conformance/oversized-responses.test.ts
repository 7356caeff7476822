import { encodeOperation, type Operation, type OperationResult } from '@grove/wire';
import { create, multi, read } from './cases';
import { ConformanceHarness } from './harness';

/**
 * Tests responses that exceed the maximum message size. A listing over 3 MiB requires paging; multi and multiRead have their own limits.
 */
const world = new ConformanceHarness();
const owner = world.session();
/** The length of each child's name. It is just below the path length limit, so that few children are needed to make a listing too large. */
const LONG_NAME_BYTES = 16_000;
const NAMES = 200;
const QUOTA_NAME_BYTES = 3_900;
const QUOTAS = 820;
/** Together these names exceed the listing limit of 3 MiB minus frame overhead. */
const longNames = Array.from({ length: NAMES }, (_, n) => `${n}-${'n'.repeat(LONG_NAME_BYTES)}`);

function expectSuccess(operation: Operation): void {
  const { code } = owner.do(encodeOperation(operation));
  if (code !== 'OK') throw new Error(`${operation.type} was answered ${code}`);
}

expectSuccess(create('/many'));
expectSuccess(create('/big'));
for (const name of longNames) expectSuccess(create(`/many/${name}`, { kind: 'ephemeral' }));
// Paths with a quota have a lower length limit than other paths, so more of them are needed to make the listing too large.
expectSuccess(create('/quotas'));
for (let n = 0; n < QUOTAS; n += 1) {
  const path = `/quotas/${n}-${'q'.repeat(QUOTA_NAME_BYTES)}`;
  expectSuccess(create(path));
  expectSuccess({ type: 'setQuota', path, quota: { countHard: 9, countSoft: -1, bytesHard: -1, bytesSoft: -1 } });
}
for (const name of ['a', 'b', 'c', 'd']) expectSuccess(create(`/big/${name}`, { data: new Uint8Array(1024 * 1024 - 1) }));

const callTypes = ['stream', 'unary'] as const;
function send(callType: 'stream' | 'unary', operation: Operation) {
  return callType === 'stream' ? owner.do(encodeOperation(operation)) : world.unary(encodeOperation(operation), { session: owner });
}

const tooLong: readonly (readonly [string, Operation])[] = [
  ['getChildren: names', read('getChildren', '/many')],
  ['getChildren: names, with a watch', read('getChildren', '/many', true)],
  ['getChildren: data', { ...read('getChildren', '/big'), withData: true }],
  ['getEphemerals', { type: 'getEphemerals', prefix: '/many' }],
  ['listQuotas', { type: 'listQuotas', path: '' }],
];

describe.each(callTypes)('%s', (callType) => {
  test.each(tooLong)('LISTTOOLONG: %s', (_, operation) => {
    // Watches require a stream. A unary call that requests a watch would fail for that reason before the size check.
    const request = callType === 'unary' && operation.type === 'getChildren' ? { ...operation, watch: false } : operation;
    expect(send(callType, request)).toMatchObject({ code: 'LISTTOOLONG', ended: false, result: null });
  });

  test('NONODE and BADARGUMENTS take precedence over LISTTOOLONG', () => {
    expect(send(callType, { ...read('getChildren', '/none'), withData: true }).code).toBe('NONODE');
    expect(send(callType, { ...read('getChildren', '/big'), withData: true, pageSize: -1 }).code).toBe('BADARGUMENTS');
  });

  test('paging returns every child exactly once', () => {
    const names: string[] = [];
    let pageToken = new Uint8Array(0);
    do {
      const { code, result } = send(callType, { ...read('getChildren', '/many'), pageSize: 10, pageToken });
      expect(code).toBe('OK');
      const page = result as Extract<OperationResult, { type: 'getChildren' }>;
      names.push(...page.children);
      pageToken = Uint8Array.from(page.nextPageToken ?? []);
    } while (pageToken.length > 0);
    expect(names.sort()).toEqual(longNames.toSorted());
  });

  test('a listing narrowed by a prefix or path succeeds', () => {
    expect(send(callType, { type: 'getEphemerals', prefix: '/many/1' }).code).toBe('OK');
    expect(send(callType, { type: 'listQuotas', path: `/many/${longNames[0] ?? ''}` }).code).toBe('OK');
  });

  test('multiRead: an oversized read returns LISTTOOLONG or DATATOOLARGE, and later reads still succeed', () => {
    const bigs = ['a', 'b', 'c', 'd'].map((name) => ({ type: 'getData', path: `/big/${name}` }) as const);
    const { code, result } = send(callType, { type: 'multiRead', parts: [...bigs, read('getChildren', '/many'), read('exists', '/big')] });
    expect(code).toBe('OK');
    // The first two reads fit in the response. The third read would exceed the limit of 3 MiB minus the reserved overhead.
    expect(codesOf(result)).toEqual([0, 0, -1005, -1005, -1004, 0]);
  });

  test('multi: fails with DATATOOLARGE and has no effect if its reads exceed the response limit', () => {
    const parts = [create('/made'), { type: 'getData', path: '/big/a' }, { type: 'getData', path: '/big/b' }] as const;
    expect(send(callType, multi(...parts)).code).toBe('DATATOOLARGE');
    expect(send(callType, multi(create('/made'), read('getChildren', '/many'))).code).toBe('DATATOOLARGE');
    expect(send(callType, read('exists', '/made')).code).toBe('NONODE');
  });
});

test('a listing that fails with LISTTOOLONG sets no watch', () => {
  const session = world.session();
  session.do(encodeOperation(read('getChildren', '/many', true)));
  expectSuccess(create('/many/one-more'));
  expectSuccess({ type: 'delete', path: '/many/one-more', version: null });
  session.do(encodeOperation({ type: 'sync', path: '/' }));
  expect(session.events).toEqual([]);
});

function codesOf(result: OperationResult | null): readonly number[] {
  if (result?.type !== 'multiRead') throw new Error('no answer of a multiRead');
  return result.results.map(({ code }) => code);
}

afterAll(() => {
  world.cluster.assertHealthy();
});
