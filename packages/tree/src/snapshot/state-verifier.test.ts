import { EntryKind, encodeOperation } from '@grove/wire';
import { Field, NumberField } from '../memory/znode-columns';
import { utf8Bytes } from '../memory/utf8';
import { TreeState } from '../state/tree-state';
import { TEST_LIMITS, TreeDriver, loadSnapshot } from '../testing/tree-driver';
import { Tree } from '../tree';

function populated(): { driver: TreeDriver; state: TreeState; row: number; sessionId: number } {
  const state = new TreeState(TEST_LIMITS);
  const driver = new TreeDriver(new Tree(TEST_LIMITS, state));
  const sessionId = driver.open(1, 10_000, ['ip:10.0.0.1']);
  const acl = [{ rights: 31, identity: { scheme: 'ip', id: '10.0.0.1' } }];
  driver.create('/a');
  driver.create('/a/older', { kind: 'ephemeral' }, { sessionId, sequence: 1 });
  driver.create('/a/k', { kind: 'ephemeral', data: utf8Bytes('value'), acl }, { sessionId, sequence: 2 });
  driver.write({ type: 'setQuota', path: '/a', quota: { countHard: 10, countSoft: -1, bytesHard: -1, bytesSoft: -1 } });
  const operation = encodeOperation({ type: 'setData', path: '/a', data: utf8Bytes('x'), version: null });
  driver.entry(EntryKind.command, operation, { requestId: new Uint8Array(16).fill(7) });
  driver.tree.digest();
  return { driver, state, row: state.store.rowOf(utf8Bytes('/a/k')), sessionId };
}

type Populated = ReturnType<typeof populated>;
type Case = readonly [string, (populated: Populated) => void];

function flip(bytes: Uint8Array | undefined, at = 0): void {
  if (bytes === undefined) throw new Error('nothing to corrupt');
  bytes[at] = (bytes[at] ?? 0) ^ 1;
}

function flipValue({ state: { store }, row }: Populated): void {
  const reference = store.columns.get(row, Field.dataRef);
  flip(store.arena.bytesOf(reference), store.arena.offsetOf(reference));
}

const clear =
  (field: number) =>
  ({ state, row }: Populated): void =>
    state.store.columns.set(row, field, 0);

const STORED: readonly Case[] = [
  ['a value', flipValue],
  ['a path', ({ state, row }) => flip(state.store.pathOf(row), 3)],
  ['a Stat field', ({ state, row }) => state.store.columns.setNumber(row, NumberField.mzxid, 1)],
  ['the kind of a znode', clear(Field.kind)],
  ['the reference to an ACL', clear(Field.acl)],
  ['an ACL', ({ state: { store }, row }) => store.acls.bytes(store.columns.get(row, Field.acl), flip)],
  ['a session', ({ state, sessionId }) => Object.assign(state.sessions.get(sessionId) ?? {}, { timeoutMs: 1 })],
  ['a secret', ({ state, sessionId }) => Object.assign(state.sessions.get(sessionId) ?? {}, { secret: 'x'.repeat(32) })],
  ['an identity', ({ state, sessionId }) => Object.assign(state.sessions.get(sessionId) ?? {}, { connectionIdentities: ['ip:10.0.0.2'] })],
  [
    'a stored response',
    ({ state, sessionId }) => {
      const responses = state.sessions.get(sessionId)?.answers;
      flip(responses?.find(2) === true ? responses.foundBytes : undefined);
    },
  ],
  ['the sum of the hashes', ({ state }) => state.sum.add(1, 0)],
  ['a request ID', ({ state }) => flip(state.requestIds.heldSegments()[0]?.id(0))],
];

const DERIVED: readonly Case[] = [
  ['a sibling link', clear(Field.nextSibling)],
  ['a parent link', ({ state, row }) => state.store.columns.set(row, Field.parent, 2)],
  ['a list of ephemeral znodes', clear(Field.previousEphemeral)],
  ['the path index', ({ state, row }) => state.store.index.remove(row)],
  ['the index of request IDs', ({ state }) => (state.requestIds as unknown as { buckets: Float64Array }).buckets.fill(-1)],
  ['a count of descendants', ({ state }) => state.store.columns.set(1, Field.descendants, 99)],
  ['the reference count of an ACL', ({ state }) => state.store.acls.retain(1)],
  ['a quota', ({ state }) => Object.assign(state.quotas.get('/a')?.limits ?? {}, { countHard: 11 })],
  ['the change history', ({ state }) => flip(state.history.segmentOf(0).paths, 1)],
];

test.each([...STORED, ...DERIVED])('P11: one pass of verification finds the corruption of %s', (_, corrupt) => {
  const fixture = populated();
  const { tree } = fixture.driver;
  expect(tree.verify(Infinity)).toBe(true);
  corrupt(fixture);
  expect(() => tree.verify(Infinity)).toThrow(/does not match|do not match|inconsistent/);
});

test.each(STORED)('P11: a snapshot is not finished after the corruption of %s', (_, corrupt) => {
  const fixture = populated();
  corrupt(fixture);
  const cursor = fixture.driver.tree.beginSnapshot();
  expect(() => {
    while (cursor.next(100) !== null);
  }).toThrow(/checksum|digest/);
});

test('P11: a snapshot verifies a value that it copies before a write replaces it', () => {
  const fixture = populated();
  const cursor = fixture.driver.tree.beginSnapshot();
  flipValue(fixture);
  expect(
    fixture.driver.write({ type: 'setData', path: '/a/k', data: utf8Bytes('new'), version: null }, { sessionId: fixture.sessionId }),
  ).toMatchObject({ code: 0 });
  expect(() => loadSnapshot(cursor)).toThrow('the data of the znode');
});

test('verification takes bounded steps, and accepts a state that changes between them', () => {
  const { driver, sessionId } = populated();
  for (let n = 0; n < 200; n += 1) driver.create(`/n${n}`, { data: new Uint8Array(1000) });
  let passes = 0;
  for (let n = 0; n < 600; n += 1) {
    if (driver.tree.verify(2_000)) passes += 1;
    driver.write({ type: 'delete', path: `/n${(n * 7) % 200}`, version: null }, { sessionId, sequence: n + 3, acknowledgedSequence: n });
    driver.create(`/n${(n * 7) % 200}`, { data: new Uint8Array(1000).fill(n) });
  }
  // One pass hashes at least 200,000 bytes.
  expect(passes).toBeGreaterThan(0);
  expect(passes).toBeLessThanOrEqual(6);
});

it('P11 does not keep a corrupted value as the previous data of an event', () => {
  const limits = { ...TEST_LIMITS, valueHistoryMaxBytes: 1 << 20 };
  const state = new TreeState(limits);
  const driver = new TreeDriver(new Tree(limits, state));
  driver.tree.keepValues();
  for (const path of ['/intact', '/corrupted']) driver.create(path, { data: utf8Bytes('value') });
  flipValue({ driver, state, row: state.store.rowOf(utf8Bytes('/corrupted')), sessionId: 0 });
  const start = driver.tree.history.nextPosition;
  for (const path of ['/intact', '/corrupted']) driver.write({ type: 'delete', path, version: null });
  expect([start, start + 1].map((position) => driver.tree.valuesAt(position)?.previousData)).toEqual([utf8Bytes('value'), null]);
});
