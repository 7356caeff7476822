import { ErrorCode } from '@grove/wire';
import type { OperationResult, Stat } from '@grove/wire';
import { GroveClient, ReadOvertakenError, SessionCore, defaultSessionOptions } from './index';
import { FakeClock, FakeTransport } from './testing/fake-replica';
import type { FakeConnection } from './testing/fake-replica';

const times = { czxid: 5, mzxid: 5, pzxid: 5, ctimeMs: 0, mtimeMs: 0, version: 0, cversion: 0, aversion: 0 };
const stat: Stat = { ...times, kind: 'persistent', ownerSessionId: 0, ttlMs: 0, dataLength: 0, numChildren: 0 };
const data = (changes: Partial<Stat> = {}): OperationResult => ({
  type: 'getData',
  data: new Uint8Array(0),
  stat: { ...stat, ...changes },
});

/** Opens a session at zxid 10. */
function setUp(strictReadOrder = true) {
  const clock = new FakeClock();
  const transport = new FakeTransport();
  const core = new SessionCore(
    { ...defaultSessionOptions, endpoints: ['a:1', 'b:2'], strictReadOrder },
    { clock, transport, random: { next: () => 0.5 } },
  );
  core.start();
  transport.last.started({ zxid: 10 }).flush();
  /** Sends the queued requests, loses the connection, and sends them again on a connection that starts at zxid 30. */
  const reconnect = (lastSequence: number, readOnly = false): FakeConnection => {
    clock.runDeferred();
    transport.last.break();
    clock.advance(100);
    transport.last.started({ zxid: 30, lastSequence, readOnly }).flush();
    clock.runDeferred();
    return transport.last;
  };
  return { clock, client: new GroveClient(core, { endpoints: [] }), reconnect };
}

const outcomeOf = (read: Promise<{ readonly zxid: number } | null>): Promise<unknown> =>
  read.then(
    (result) => result?.zxid,
    (error: unknown) => (error instanceof ReadOvertakenError ? 'overtaken' : (error as Error).name),
  );

test.each<[string, number, OperationResult | undefined, number | string]>([
  ['an unchanged znode, at the zxid at which it was read', 1, data(), 30],
  ['no changed data', 1, data({ mzxid: 11 }), 'overtaken'],
  ['no changed children', 1, data({ pzxid: 11 }), 'overtaken'],
  ['a znode whose ACL was replaced earlier', 1, data({ aversion: 1 }), 30],
  ['no missing znode', 1, undefined, 'overtaken'],
  ['any state if the write was not applied', 0, data({ mzxid: 11 }), 30],
  ['NONODE if the write was not applied', 0, undefined, 'NONODE'],
])('P2: a read that is resent before a write returns %s', async (_, lastSequence, result, expected) => {
  const { client, reconnect } = setUp();
  const read = outcomeOf(client.getData('/a'));
  void client.delete('/a');
  const replica = reconnect(lastSequence);
  replica.answer(replica.requests[0], 30, result, result === undefined ? ErrorCode.NONODE : 0).flush();
  expect(await read).toBe(expected);
});

type Call = (client: GroveClient) => Promise<unknown>;
const get: Call = (client) => client.getData('/a/b');
const ephemerals: Call = (client) => client.getEphemerals('/a/b');
const noPaths: OperationResult = { type: 'getEphemerals', paths: [] };
const quotas: Call = (client) => client.listQuotas('/a/b');
const quota = { countHard: 1, countSoft: -1, bytesHard: -1, bytesSoft: -1 };
const quotaOnParent: OperationResult = { type: 'listQuotas', quotas: [{ path: '/a', quota, count: 0, bytes: 0 }] };
const both: Call = (client) => client.multiRead(['/a/b', '/c'].map((path) => ({ type: 'getData', path })));
const secondMissing = {
  type: 'multiRead',
  results: [
    { code: 0, result: data() },
    { code: ErrorCode.NONODE, result: null },
  ],
} as OperationResult;

test.each<[string, Call, OperationResult | undefined, Call, boolean]>([
  ['NONODE, write to a sibling', get, undefined, (client) => client.delete('/a/bc'), true],
  ['NONODE, write to an ancestor', get, undefined, (client) => client.delete('/a'), false],
  ['NONODE, write to a descendant', get, undefined, (client) => client.create('/a/b/c', ''), false],
  ['NONODE, delete in a multi', get, undefined, (client) => client.multi([{ type: 'delete', path: '/a/b' }]), false],
  ['NONODE, check in a multi', get, undefined, (client) => client.multi([{ type: 'checkNotExists', path: '/a/b' }]), true],
  ['NONODE, sequential create that may match', get, undefined, (client) => client.create('/a/', '', { sequential: true }), false],
  ['NONODE, other sequential create', get, undefined, (client) => client.create('/a/n-', '', { sequential: true }), true],
  ['old Stat, write to an ancestor', get, data(), (client) => client.setData('/a', ''), true],
  ['new Stat, only a check', get, data({ mzxid: 11 }), (client) => client.multi([{ type: 'checkNotExists', path: '/c' }]), false],
  ['old Stat, related setAcl', get, data(), (client) => client.setAcl('/a/b', []), false],
  ['old Stat, other setAcl', get, data(), (client) => client.setAcl('/c', []), true],
  ['old Stat, related advanceSequence', get, data(), (client) => client.advanceSequence('/a/b', 9), false],
  ['old Stat, new access policy', get, data(), (client) => client.setData('/zookeeper/access', ''), false],
  ['ephemerals, delete with the prefix', ephemerals, noPaths, (client) => client.delete('/a/bc'), false],
  ['ephemerals, setData with the prefix', ephemerals, noPaths, (client) => client.setData('/a/bc', ''), true],
  ['quotas, write that a listed quota counts', quotas, quotaOnParent, (client) => client.delete('/a/c'), false],
  ['quotas, other write', quotas, quotaOnParent, (client) => client.delete('/c'), true],
  ['multiRead, write to the missing part', both, secondMissing, (client) => client.delete('/c'), false],
  ['multiRead, write above the part with a Stat', both, secondMissing, (client) => client.setData('/a', ''), true],
])('P2: an overtaken read fails only if the write may have changed it: %s', async (_, call, result, write, isDelivered) => {
  const { client, reconnect } = setUp();
  const read = outcomeOf(call(client).then(() => null));
  void write(client);
  const replica = reconnect(1);
  replica.answer(replica.requests[0], 30, result, result === undefined ? ErrorCode.NONODE : 0).flush();
  expect(await read).toBe(isDelivered ? (result === undefined ? 'NONODE' : undefined) : 'overtaken');
});

const children: Call = (client) => client.getChildren('/a');
const subtree: Call = (client) => client.getSubtree('/a');
const changed = { ...stat, mzxid: 11, pzxid: 11 };
const changedChildren = { type: 'getChildren', children: [], stat: changed } as OperationResult;

test.each<[string, Call, OperationResult | undefined, Call, string | undefined]>([
  ['a write to another path', get, data(changed), (client) => client.put('/heartbeat', ''), undefined],
  ['a write to a sibling', get, data(changed), (client) => client.delete('/a/c'), undefined],
  ['new data of its parent', get, data(changed), (client) => client.setData('/a', ''), undefined],
  ['new data of a listed child', children, changedChildren, (client) => client.setData('/a/b', ''), undefined],
  ['a new child', children, changedChildren, (client) => client.create('/a/b', ''), 'overtaken'],
  ['new data of its znode', get, data(changed), (client) => client.setData('/a/b', ''), 'overtaken'],
  ['new data in its subtree', subtree, undefined, (client) => client.setData('/a/b', ''), 'overtaken'],
  ['the deletion of an ancestor', get, undefined, (client) => client.delete('/a', { subtree: true }), 'overtaken'],
])('P2: by default, a read of a changed znode fails only after a related write: %s', async (_, call, result, write, expected) => {
  const { client, reconnect } = setUp(false);
  const read = outcomeOf(call(client).then(() => null));
  void write(client);
  const replica = reconnect(1);
  replica.answer(replica.requests[0], 30, result, result === undefined ? ErrorCode.NONODE : 0).flush();
  expect(await read).toBe(expected);
});

test('P2: a second reconnect proves nothing more, but the response to an earlier write does', async () => {
  const { client, reconnect } = setUp();
  void client.setData('/a', '');
  const reads = [client.getData('/a'), client.getData('/b'), client.getData('/a', { consistency: 'linearizable' })].map(outcomeOf);
  void client.setData('/b', '');
  reads.push(outcomeOf(client.getData('/b')));
  reconnect(2);
  const replica = reconnect(2);
  const results: [number, OperationResult][] = [
    [15, { type: 'setData', stat }],
    [30, data({ mzxid: 15 })],
    [30, data({ mzxid: 16 })],
    [30, data({ mzxid: 15 })],
    [16, { type: 'setData', stat }],
    [30, data({ mzxid: 16 })],
  ];
  for (const [at, [zxid, result]] of results.entries()) replica.answer(replica.requests[at], zxid, result);
  replica.flush();
  expect(await Promise.all(reads)).toEqual([30, 'overtaken', 30, 30]);
});

test('P2: a replica without a leader may apply the write after the connection has started', async () => {
  const { client, reconnect } = setUp();
  const reads = [client.getData('/a'), client.getData('/a')].map(outcomeOf);
  void client.delete('/a');
  const replica = reconnect(0, true);
  replica
    .answer(replica.requests[0], 30, data({ mzxid: 29 }))
    .answer(replica.requests[1], 31, undefined, ErrorCode.NONODE)
    .flush();
  expect(await Promise.all(reads)).toEqual([30, 'overtaken']);
});

test('an overtaken read is a connection loss, and leaves no watch', async () => {
  const { client, clock, reconnect } = setUp();
  const watch = jest.fn();
  const read = client.exists('/a', { watch });
  void client.delete('/a');
  const replica = reconnect(1);
  replica.answer(replica.requests[0], 30, undefined, ErrorCode.NONODE).event(1, '/a', 31).flush();
  await expect(read).rejects.toMatchObject({ name: 'CONNECTIONLOSS', code: ErrorCode.CONNECTIONLOSS, path: '/a' });
  clock.runDeferred();
  expect(replica.requests.at(-1)?.operation.type).toBe('removeWatches');
  expect(watch).not.toHaveBeenCalled();
});

test.each<[string, (client: GroveClient) => Promise<unknown>, string]>([
  ['getSubtree', (client) => client.getSubtree('/a'), 'overtaken'],
  ['an unordered read', (client) => client.unordered.getData('/a'), 'NONODE'],
  ['an iterator', (client) => client.children('/a').next(), 'NONODE'],
  ['update', (client) => client.update('/a', () => Promise.reject(new RangeError())), 'RangeError'],
])('%s reports a later write only if it is ordered', async (_, call, expected) => {
  const { client, reconnect } = setUp();
  const read = outcomeOf(call(client).then(() => null));
  void client.delete('/a');
  const replica = reconnect(1);
  expect(replica.requests.at(-1)?.operation.type).toBe('delete');
  replica.answer(replica.requests[0], 30, undefined, ErrorCode.NONODE).flush();
  expect(await read).toBe(expected);
});
