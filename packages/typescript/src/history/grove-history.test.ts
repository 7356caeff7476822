import { eventLoopTime } from '@grove/test-kit';
import { ErrorCode, type ListChangesRequest, type RestoreStep } from '@grove/wire';
import { TestServer, type Reply } from '@grove/replica/testing/test-server.testkit';
import { pause } from '../abort-listeners';
import type { GroveClient } from '../client';
import { connect } from '../connect';
import { fakeChange, fakePastZnode, fakePoint, fakeRange } from '../testing/fake-history';
import type { ChangeList } from './history-results';

jest.useFakeTimers(eventLoopTime);

const NOW = 9;
let one: TestServer;
let two: TestServer;
let client: GroveClient;

const stopServers = (): Promise<unknown> => Promise.all([one.stop(), two.stop()]);

beforeEach(async () => {
  [one, two] = await Promise.all([TestServer.start(), TestServer.start()]);
  client = await connect({ endpoints: [one.endpoint, two.endpoint], shuffleEndpoints: false, giveUpAfterMs: 1_000 });
});
afterEach(async () => {
  await client.close(0);
  await stopServers();
});

/** Simulates a replica that has one change for each zxid after `first`, and optionally fails after its first response. */
function historyFrom(first: number, failure?: number): (request: ListChangesRequest) => Reply<'ListChanges'> {
  return ({ since, until, limit, beforeCursor }) => {
    const last = until !== null && 'zxid' in until ? until.zxid : NOW;
    if (last < first) return [ErrorCode.COMPACTED];
    const range = fakeRange(Math.max(first, since !== null && 'zxid' in since ? since.zxid : 0), last);
    const all = [];
    for (let zxid = Math.min(last, (beforeCursor[0] ?? Infinity) - 1); zxid > range.first.zxid; zxid--) all.push(fakeChange(zxid));
    if (failure !== undefined) return [{ changes: all.slice(0, 2), range, hasMore: false }, failure];
    return [{ changes: all.slice(0, limit || Infinity), range, hasMore: limit > 0 && all.length > limit }];
  };
}

async function zxidsOf(list: ChangeList, zxids: number[] = []): Promise<number[]> {
  for await (const { zxid } of list) zxids.push(zxid);
  return zxids;
}

test.each([ErrorCode.COMPACTED, ErrorCode.UNIMPLEMENTED, ErrorCode.THROTTLEDOP, ErrorCode.CONNECTIONLOSS])(
  'restarts a read on the next replica after error %d',
  async (code) => {
    const at = fakePoint(3);
    one.on.ReadAt = () => [{ at, znodes: [fakePastZnode('/a')] }, code];
    two.on.ReadAt = () => [
      { at, znodes: [fakePastZnode('/a', '{"n":1}')] },
      { at, znodes: [fakePastZnode('/a/b')] },
    ];
    expect(await client.history.getChildren('/a', 3)).toMatchObject({ children: ['b'], at });
    expect((await client.history.getData('/a', new Date(5))).json()).toEqual({ n: 1 });
    expect(two.requests('ReadAt')[1]).toMatchObject({ at: { timeMs: 5 }, depth: 0, call: { sessionId: client.sessionId } });
  },
);

test('does not fail over after an error that every replica would return', async () => {
  one.on.Diff = () => [ErrorCode.NOAUTH];
  await expect(client.history.diff('/a', 1)).rejects.toMatchObject({ name: 'NOAUTH' });
  expect(two.requests('Diff')).toEqual([]);
});

test('reports COMPACTED without waiting for a replica that is down', async () => {
  one.on.ReadAt = () => [ErrorCode.COMPACTED];
  await two.stop();
  await expect(client.history.subtree('/a', 1)).rejects.toThrow(
    /^COMPACTED: \/a: every reachable replica was asked.*: scripted \(a replica that is unavailable may retain it\)$/,
  );
  expect(one.requests('ReadAt')).toHaveLength(1);
});

test('waits for a busy replica', async () => {
  one.on.PurgeHistory = () =>
    one.requests('PurgeHistory').length < 2 ? [{ error: ErrorCode.THROTTLEDOP, retryAfterMs: 10 }] : [{ zxid: 4 }];
  expect(await client.history.purge()).toEqual({ zxid: 4 });
});

test('gives up if the cluster is down', async () => {
  await stopServers();
  await expect(client.history.info()).rejects.toMatchObject({ name: 'CONNECTIONLOSS' });
});

test('continues a list of changes after a replica fails', async () => {
  one.on.ListChanges = historyFrom(0, ErrorCode.CONNECTIONLOSS);
  two.on.ListChanges = historyFrom(0);
  const list = client.history.changes('/a', { limit: 5 });
  expect(await zxidsOf(list)).toEqual([9, 8, 7, 6, 5]);
  expect(list).toMatchObject({ hasMore: true, range: fakeRange(0, NOW) });
});

test.each([
  [{}, [9, 8, 7, 6, 5, 4], false],
  [{ since: 4 }, [9, 8, 7, 6, 5], false],
  [{ limit: 2 }, [9, 8], true],
  [{ limit: 6 }, [9, 8, 7, 6, 5, 4], false],
])('takes older changes from a replica with a longer history: %j', async (options, zxids, hasMore) => {
  one.on.ListChanges = historyFrom(7);
  two.on.ListChanges = historyFrom(3);
  const list = client.history.changes('/a', options);
  expect(await zxidsOf(list)).toEqual(zxids);
  expect(list.hasMore).toBe(hasMore);
});

test('fails after the last retained change if `since` is older than every history', async () => {
  one.on.ListChanges = historyFrom(7);
  two.on.ListChanges = historyFrom(8);
  const zxids: number[] = [];
  await expect(zxidsOf(client.history.changes('/a', { since: 2 }), zxids)).rejects.toMatchObject({ name: 'COMPACTED', zxid: 7 });
  expect(zxids).toEqual([9, 8]);
});

test('continues a restore on another replica against the same two states', async () => {
  const step = (path: string): RestoreStep => ({ path, action: 'keepChanged', reason: '' });
  let isReported = false;
  one.on.Restore = () => [{ range: fakeRange(3, 8), steps: [step('/a')] }, 'stall'];
  two.on.Restore = () => [{ range: fakeRange(3, 9), steps: [step('/a'), step('/a/b')] }];
  const reported: string[] = [];
  const onProgress = (steps: readonly RestoreStep[]): void => {
    reported.push(...steps.map(({ path }) => path));
    if (!isReported) one.stalled[0]?.end(ErrorCode.CONNECTIONLOSS, '');
    isReported = true;
  };
  const result = await client.history.restore('/a', new Date(5), { onProgress, allowPartial: true });
  expect(reported).toEqual(['/a', '/a/b']);
  expect(result).toMatchObject({ counts: { keepChanged: 2, create: 0 }, range: fakeRange(3, 8) });
  expect(two.requests('Restore')[0]).toMatchObject({ at: { zxid: 3 }, previewedZxid: 8, overwrite: false, deleteNewer: false });
});

test('a restore that leaves a znode unrestored rejects, and is not repeated', async () => {
  one.on.Restore = () => [{ range: fakeRange(3, 8), steps: [{ path: '/a', action: 'failed', reason: 'NOAUTH' }] }, ErrorCode.INCOMPLETE];
  await expect(client.history.restore('/a', 3)).rejects.toMatchObject({ name: 'INCOMPLETE' });
  expect(two.requests('Restore')).toEqual([]);
});

test('ends a stalled call on abort and on close', async () => {
  const controller = new AbortController();
  const { signal } = controller;
  one.on.Restore = () => [{ range: fakeRange(1, 2), steps: [{ path: '/a', action: 'create', reason: '' }] }, 'stall'];
  const restoring = client.history.restore('/a', 1, { signal, onProgress: () => controller.abort(new Error('enough')) });
  await expect(restoring).rejects.toMatchObject({ name: 'OUTCOMEUNKNOWN', cause: { message: 'enough' } });
  await expect(client.history.info({ signal })).rejects.toBe(signal.reason);
  one.on.Diff = () => {
    void client.close();
    return ['stall'];
  };
  await expect(client.history.diff('/a', 1)).rejects.toThrow('the client was closed');
});

const progress = { range: fakeRange(1, 2), steps: [{ path: '/a', action: 'create', reason: '' }] } as const;

test.each([
  ['a lost connection', [ErrorCode.CONNECTIONLOSS], 'OUTCOMEUNKNOWN'],
  ['the end of the session', [ErrorCode.SESSIONEXPIRED], 'OUTCOMEUNKNOWN'],
  ['a refusal after progress', [progress, ErrorCode.COMPACTED], 'OUTCOMEUNKNOWN'],
  ['a refusal', [ErrorCode.COMPACTED], 'COMPACTED'],
  ['a missing path', [ErrorCode.NONODE], 'NONODE'],
])('reports the outcome of a restore after %s', async (_name, reply, name) => {
  one.on.Restore = () => reply;
  await expect(client.history.restore('/a', 1)).rejects.toMatchObject({ name });
  await expect(client.history.restore('/a', 1, { dryRun: true })).rejects.not.toMatchObject({ name: 'OUTCOMEUNKNOWN' });
});

test('reports an unknown outcome if the client is closed during a purge, but not afterwards', async () => {
  one.on.PurgeHistory = () => {
    void client.close();
    return ['stall'];
  };
  await expect(client.history.purge()).rejects.toMatchObject({ name: 'OUTCOMEUNKNOWN' });
  await expect(client.history.purge()).rejects.not.toMatchObject({ name: 'OUTCOMEUNKNOWN' });
});

test('does not report an unknown outcome for a write that was never sent', async () => {
  await stopServers();
  await expect(client.history.purge()).rejects.toMatchObject({ name: 'CONNECTIONLOSS' });
});

test('stops a restore if an async onProgress rejects', async () => {
  one.on.Restore = () => [progress, 'stall'];
  const error = new Error('enough');
  await expect(client.history.restore('/a', 1, { onProgress: () => Promise.reject(error) })).rejects.toBe(error);
});

test('leaves a frozen replica, but neither a slow query nor a slow consumer', async () => {
  one.on.GetServerInfo = () => ['stall'];
  one.on.PurgeHistory = () => ['stall'];
  two.on.PurgeHistory = () => [{ zxid: 4 }];
  one.on.Restore = () => [progress, progress];
  one.on.Diff = () => [ErrorCode.COMPACTED];
  two.on.Diff = () => ['stall'];
  const caller = new AbortController();
  const { signal } = caller;
  const abortAfter = async (ms: number): Promise<void> => {
    for (const endMs = Date.now() + ms; Date.now() < endMs; await new Promise(setImmediate)) jest.advanceTimersByTime(5);
    caller.abort(new DOMException('timed out', 'TimeoutError'));
  };
  await Promise.all([
    abortAfter(5_500),
    expect(client.history.purge()).resolves.toEqual({ zxid: 4 }),
    client.history.restore('/a', 1, { onProgress: () => pause(5_000, undefined) }),
    expect(client.history.diff('/a', 1, { signal })).rejects.toMatchObject({ name: 'TimeoutError' }),
  ]);
  expect(two.historyCalls.sort()).toEqual(['Diff', 'PurgeHistory']);
});

test('compares descendants by default, and refuses to decode an unreadable znode', async () => {
  const difference = { path: '/a', before: fakePastZnode('/a', '', { stat: null }), after: null, dataDiffers: false, aclDiffers: false };
  one.on.Diff = () => [{ range: fakeRange(1, 2), differences: [difference] }];
  const { differences } = await client.history.diff('/a', 1);
  expect(one.requests('Diff')[0]).toMatchObject({ recursive: true });
  expect(() => differences[0]?.before?.text).toThrow('READ permission');
});

test('rejects a second iteration of a list of changes', async () => {
  one.on.ListChanges = historyFrom(0);
  const list = client.history.changes('/a');
  await zxidsOf(list);
  await expect(zxidsOf(list)).rejects.toThrow(TypeError);
});

test.each([
  ['a string as a moment', () => client.history.getData('/a', '5' as never)],
  ['an invalid Date', () => client.history.diff('/a', new Date(NaN))],
  ['a missing moment', () => client.history.restore('/a', undefined as never)],
  ['a misspelled option', () => client.history.restore('/a', 1, { dry: true } as never)],
  ['a string as a flag', () => client.history.restore('/a', 1, { dryRun: 'true' } as never)],
  ['a Date as the options of diff', () => client.history.diff('/a', 1, new Date() as never)],
  ['a Date as the options of changes', async () => zxidsOf(client.history.changes('/a', new Date() as never))],
  ['null as dryRun', () => client.history.restore('/a', 1, { dryRun: null } as never)],
  ['null as previewedZxid', () => client.history.restore('/a', 1, { previewedZxid: null } as never)],
  ['a limit of 0', async () => zxidsOf(client.history.changes('/a', { limit: 0 }))],
])('rejects %s before sending anything', async (_name, call) => {
  await expect(call()).rejects.toThrow(TypeError);
  expect(one.historyCalls).toEqual([]);
});
