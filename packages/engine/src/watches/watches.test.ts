import {
  ErrorCode,
  decodeWatchResponse,
  encodeUtf8,
  type Acl,
  type MultiPart,
  type Operation,
  type SetWatchesRequest,
  type WatchEvent,
} from '@grove/wire';
import type { WatchCall } from '../api';
import { CHANGES_PER_TICK, EVENTS_PER_TICK } from '../delivery/event-dispatch';
import { FRAMES_PER_TICK } from '../delivery/outgoing-frames';
import { TestClient } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

function create(path: string, data = '', kind: 'persistent' | 'ephemeral' = 'persistent'): Extract<Operation, { type: 'create' }> {
  return { type: 'create', path, data: encodeUtf8(data), kind, sequential: false };
}

const set = (path: string, data: string): Extract<Operation, { type: 'setData' }> => ({
  type: 'setData',
  path,
  data: encodeUtf8(data),
  version: null,
});

function again(relativeZxid: number, overrides: Partial<SetWatchesRequest>): SetWatchesRequest {
  const none = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [], persistentRecursivePaths: [] };
  return { type: 'setWatches', relativeZxid, ...none, ...overrides };
}

const text = (bytes: Uint8Array | undefined): string | undefined => (bytes === undefined ? undefined : new TextDecoder().decode(bytes));

/** Opens a Watch stream and records its events and its end code. */
function openWatch(
  testCluster: TestCluster,
  replica: number,
  call: Partial<WatchCall>,
): { events: WatchEvent[]; cursor: Uint8Array; code: number | null } {
  const seen = { events: [] as WatchEvent[], cursor: new Uint8Array(0), code: null as number | null };
  testCluster.replica(replica).engine?.openWatch(
    { path: '/', recursive: true, startCursor: new Uint8Array(0), types: [], minZxid: 0, ...call },
    {
      send: (bytes) => {
        const response = decodeWatchResponse(bytes);
        if (response === null) throw new Error('no WatchResponse');
        seen.events.push(...response.events);
        seen.cursor = response.cursor.slice();
      },
      backlogBytes: () => 0,
      end: (code) => {
        seen.code = code;
      },
    },
  );
  return seen;
}

const EPHEMERALS = 2 * CHANGES_PER_TICK + 500;

/**
 * Creates a session with so many ephemeral znodes that delivering their deletion events takes three ticks, and a second session that
 * watches them.
 */
function manyEphemerals(testCluster: TestCluster): { owner: TestClient; watcher: TestClient } {
  const owner = new TestClient(testCluster).open(1, 40_000);
  owner.do(create('/e'));
  for (let at = 0; at < EPHEMERALS; at += 500) {
    const parts: MultiPart[] = Array.from({ length: 500 }, (_, n) => create(`/e/${at + n}`, '', 'ephemeral'));
    expect(owner.do({ type: 'multi', parts }).code).toBe(0);
  }
  const watcher = new TestClient(testCluster).open(2, 40_000);
  watcher.do({ type: 'sync', path: '/' });
  watcher.do({ type: 'addWatch', path: '/e', mode: 'persistentRecursive' });
  return { owner, watcher };
}

test('a Watch stream waits for a session that this replica does not know yet', () => {
  const testCluster = TestCluster.started();
  const leader = testCluster.leader?.id ?? 0;
  const other = (leader % 3) + 1;
  const streams: { code: number | null }[] = [];
  testCluster.replica(leader).engine?.openSession(40_000, (result) => {
    if (!result.ok) throw new Error(result.message);
    const { sessionId, sessionSecret } = result.value;
    // The other replica does not yet know that the session's open entry is committed.
    streams.push(openWatch(testCluster, other, { sessionId, sessionSecret }));
    streams.push(openWatch(testCluster, other, { sessionId, sessionSecret: new Uint8Array(16) }));
  });
  testCluster.clock.until(() => streams.length === 2);
  expect(streams.map(({ code }) => code)).toEqual([null, null]);
  testCluster.clock.run(1_000);
  expect(streams.map(({ code }) => code)).toEqual([null, ErrorCode.SESSIONEXPIRED]);
});

describe('an entry with very many changes', () => {
  test('P6, S39: a large entry is delivered over several ticks, and no response or pong reflects it before its events are sent', () => {
    const testCluster = TestCluster.started();
    const { owner, watcher } = manyEphemerals(testCluster);
    owner.add({ type: 'close' });
    owner.flush();
    testCluster.clock.until(() => watcher.events.length > 0);
    expect(watcher.events.length).toBeLessThanOrEqual(CHANGES_PER_TICK);
    const zxid = watcher.events[0]?.zxid ?? 0;
    watcher.ping();
    const read = watcher.add({ type: 'getChildren', path: '/e', watch: false });
    const sync = watcher.add({ type: 'sync', path: '/' });
    watcher.flush();
    testCluster.clock.until(() => watcher.pongZxid > 0);
    expect(watcher.pongZxid).toBe(zxid - 1);
    watcher.responseTo(read);
    expect(watcher.received.slice(0, watcher.received.indexOf(`answer ${read}`)).filter((line) => line.startsWith('deleted'))).toHaveLength(
      EPHEMERALS,
    );
    expect(watcher.events).toHaveLength(EPHEMERALS);
    expect(watcher.details.every(({ cursor }) => cursor !== undefined)).toBe(true);
    expect(watcher.bookmarks).toEqual([zxid]);
    expect(watcher.answers.find(({ id }) => id === read)?.result).toMatchObject({ children: [] });
    expect(watcher.responseTo(sync).code).toBe(0);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });

  test("P7: keeps a change's znode and parent events in the same frame, and ends each frame with a cursor", () => {
    const testCluster = TestCluster.started();
    const client = new TestClient(testCluster).open(1, 40_000);
    client.do(create('/p'));
    client.do({ type: 'addWatch', path: '/p', mode: 'persistent' });
    client.do({ type: 'addWatch', path: '/p', mode: 'persistentRecursive', withData: true });
    const parts = Array.from({ length: 600 }, (_, n) => create(`/p/${n}`, 'x'.repeat(1000)));
    expect(client.do({ type: 'multi', parts }).code).toBe(0);
    expect(client.events).toHaveLength(1200);
    const cuts = client.eventsByFrame.filter((count) => count > 0 && count < 1200);
    expect(cuts).not.toHaveLength(0);
    for (const cut of cuts) {
      expect(client.events[cut]?.type).toBe('created');
      expect(client.details[cut - 1]?.cursor).toBeDefined();
    }
  });

  test('P7: can be resumed from a cursor on another replica without lost or duplicate events', () => {
    const testCluster = TestCluster.started();
    const { owner, watcher } = manyEphemerals(testCluster);
    owner.add({ type: 'close' });
    owner.flush();
    testCluster.clock.until(() => watcher.events.length > 0);
    watcher.disconnect();
    const eventCount = watcher.events.length;
    expect(eventCount).toBeLessThan(EPHEMERALS);
    const zxid = watcher.events[0]?.zxid ?? 0;
    watcher.lastZxid = zxid;
    watcher.attach(3);
    const cursor = watcher.details[eventCount - 1]?.cursor ?? new Uint8Array(0);
    expect(watcher.do(again(zxid - 1, { persistentRecursivePaths: ['/e'], cursor })).code).toBe(0);
    expect(watcher.events).toHaveLength(EPHEMERALS);
    expect(new Set(watcher.events.map(({ path }) => path)).size).toBe(EPHEMERALS);
    testCluster.untilConverged();
    testCluster.assertHealthy();
  });
});

describe('event values', () => {
  test('values are included on request, in session streams, Watch streams and replays', () => {
    const testCluster = TestCluster.started();
    const writer = new TestClient(testCluster).open(1, 40_000);
    const watcher = new TestClient(testCluster).open(2, 40_000);
    writer.do(create('/v', 'one'));
    watcher.do({ type: 'sync', path: '/' });
    watcher.do({ type: 'addWatch', path: '/v', mode: 'persistent', withData: true, withPreviousData: true });
    const stream = openWatch(testCluster, 3, { path: '/v', withData: true, withPreviousData: true });
    testCluster.clock.run(10);
    const disconnectedAtZxid = watcher.lastZxid;
    writer.do({ type: 'multi', parts: [set('/v', 'two'), set('/v', 'three')] });
    writer.do({ type: 'delete', path: '/v', version: null });
    const expected = [
      ['dataChanged', 'two', 'one', 1],
      ['dataChanged', 'three', 'two', 2],
      ['deleted', undefined, 'three', undefined],
    ];
    testCluster.clock.until(() => watcher.events.length === 3 && stream.events.length === 3);
    const shown = (type: string, { data, previousData, stat }: TestClient['details'][number]): unknown[] => [
      type,
      text(data),
      text(previousData),
      stat?.version,
    ];
    expect(watcher.events.map(({ type }, at) => shown(type, watcher.details[at] ?? {}))).toEqual(expected);
    expect(stream.events.map((event) => shown(event.type, event))).toEqual(expected);

    watcher.disconnect();
    watcher.attach(3);
    watcher.events.length = 0;
    watcher.details.length = 0;
    const watch = { type: 'addWatch', path: '/v', mode: 'persistent', withData: true, withPreviousData: true } as const;
    expect(watcher.do(again(disconnectedAtZxid, { persistentWatches: [{ watch }] })).code).toBe(0);
    expect(watcher.events.map(({ type }, at) => shown(type, watcher.details[at] ?? {}))).toEqual(expected);
  });

  test('S37: a restarted replica replays all events and marks the lost values as absent', () => {
    const testCluster = TestCluster.started(3, { snapshotEveryEntries: 20 });
    const writer = new TestClient(testCluster).open(1, 40_000);
    writer.do(create('/v', 'one'));
    const since = writer.lastZxid;
    writer.do(set('/v', 'two'));
    writer.do(set('/v', 'three'));
    for (let at = 0; at < 60; at += 1) writer.do(create(`/n${at}`));
    testCluster.clock.run(100);
    testCluster.untilConverged();
    testCluster.replica(2).crash();
    testCluster.replica(2).start();
    testCluster.untilReady();
    testCluster.untilConverged();
    const watcher = new TestClient(testCluster).open(2, 40_000);
    const watch = { type: 'addWatch', path: '/v', mode: 'persistent', withData: true, withPreviousData: true } as const;
    expect(watcher.do(again(since, { persistentWatches: [{ watch }] })).code).toBe(0);
    expect(watcher.events.map(({ type, path }) => `${type} ${path}`)).toEqual(['dataChanged /v', 'dataChanged /v']);
    expect(watcher.details[0]).toEqual({ dataAbsent: true, previousDataAbsent: true });
    expect(text(watcher.details[1]?.data)).toBe('three');
    expect(watcher.details[1]?.stat).toMatchObject({ version: 2 });
    expect(watcher.details[1]?.previousDataAbsent).toBe(true);
    testCluster.assertHealthy();
  });
});

test('S39: a watcher resumes on a replica that installed a snapshot and gets every change once, by setWatches or by cursor', () => {
  const testCluster = TestCluster.started(3, { snapshotEveryEntries: 50, logKeepEntries: 10 });
  const writer = new TestClient(testCluster).open(1, 40_000);
  writer.do(create('/s'));
  const stream = openWatch(testCluster, 1, { path: '/s' });
  testCluster.clock.run(10);
  const since = writer.lastZxid;
  const { cursor } = stream;
  testCluster.replica(3).crash();
  testCluster.clock.run(1_000);
  const expected: string[] = [];
  const liveClient = new TestClient(testCluster).open(testCluster.leader?.id ?? 1, 40_000);
  for (let at = 0; at < 200; at += 1) {
    liveClient.do(create(`/s/${at}`));
    expected.push(`/s/${at}`);
  }
  testCluster.clock.run(2_000);
  testCluster.replica(3).start();
  testCluster.untilReady();
  testCluster.untilConverged();
  const watcher = new TestClient(testCluster).open(3, 40_000);
  expect(watcher.do(again(since, { persistentRecursivePaths: ['/s'] })).code).toBe(0);
  expect(watcher.events.map(({ path }) => path)).toEqual(expected);
  const resumed = openWatch(testCluster, 3, { path: '/s', startCursor: cursor });
  testCluster.clock.until(() => resumed.events.length === expected.length);
  expect(resumed.events.map(({ path }) => path)).toEqual(expected);
  testCluster.assertHealthy();
});

describe('READ permission', () => {
  const creatorAcl: readonly Acl[] = [{ rights: 31, identity: { scheme: 'auth', id: '' } }];

  test('is checked against the ACL at the time of the change, for live, replayed and Watch stream events', () => {
    const testCluster = TestCluster.started();
    const owner = new TestClient(testCluster).open(1, 40_000);
    const user = { scheme: 'digest', credential: encodeUtf8('u:p') };
    expect(owner.do({ type: 'addAuth', credential: user }).code).toBe(0);
    const otherClient = new TestClient(testCluster).open(2, 40_000);
    otherClient.do({ type: 'exists', path: '/a', watch: true });
    otherClient.do({ type: 'addWatch', path: '/', mode: 'persistentRecursive' });
    owner.do({ type: 'addWatch', path: '/', mode: 'persistentRecursive' });
    const anonymous = openWatch(testCluster, 3, {});
    const known = openWatch(testCluster, 3, { credentials: [user] });
    testCluster.clock.run(10);
    const since = owner.lastZxid;
    owner.do({ ...create('/a', 'secret'), acl: creatorAcl });
    owner.do({ ...create('/open') });
    owner.do({ type: 'setAcl', path: '/a', acl: [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }], aversion: null });
    owner.do(set('/a', 'public'));
    owner.do({ type: 'setAcl', path: '/a', acl: creatorAcl, aversion: null });
    owner.do({ type: 'delete', path: '/a', version: null });
    const all = ['created /a', 'created /open', 'dataChanged /a', 'deleted /a'];
    const allowed = ['created /open', 'dataChanged /a'];
    otherClient.do({ type: 'sync', path: '/' });
    testCluster.clock.run(100);
    const shown = (events: readonly { type: string; path: string }[]): string[] => events.map(({ type, path }) => `${type} ${path}`);
    expect(shown(owner.events)).toEqual(all);
    expect(shown(otherClient.events)).toEqual(allowed);
    expect(shown(anonymous.events)).toEqual(allowed);
    expect(shown(known.events)).toEqual(all);
    // The one-shot watch was consumed by the suppressed creation event.
    expect(otherClient.do({ type: 'checkWatches', path: '/a', watcherType: 'data' }).code).toBe(ErrorCode.NOWATCHER);

    for (const [client, expected] of [
      [otherClient, allowed],
      [owner, all],
    ] as const) {
      client.disconnect();
      client.attach(3);
      client.events.length = 0;
      expect(client.do(again(since, { persistentRecursivePaths: ['/'] })).code).toBe(0);
      expect(shown(client.events)).toEqual(expected);
    }
  });
});

test('limits the number of watches per session and rejects each additional one', () => {
  const testCluster = TestCluster.started(3, { maxWatchesPerSession: 2 });
  const client = new TestClient(testCluster).open(1, 40_000);
  expect(client.do({ type: 'exists', path: '/a', watch: true }).code).toBe(ErrorCode.NONODE);
  expect(client.do({ type: 'addWatch', path: '/a', mode: 'persistent' }).code).toBe(0);
  expect(client.do({ type: 'addWatch', path: '/b', mode: 'persistent' })).toMatchObject({ code: ErrorCode.THROTTLEDOP });
  expect(client.do({ type: 'getChildren', path: '/', watch: true }).code).toBe(ErrorCode.THROTTLEDOP);
  expect(client.do({ type: 'getChildren', path: '/', watch: false }).code).toBe(0);
  expect(client.do({ type: 'addWatch', path: '/a', mode: 'persistent' }).code).toBe(0);
  expect(client.do({ type: 'removeWatches', path: '/a', watcherType: 'data' }).code).toBe(0);
  expect(client.do({ type: 'checkWatches', path: '/a', watcherType: 'persistent' }).code).toBe(0);
  expect(client.do({ type: 'checkWatches', path: '/a', watcherType: 'data' }).code).toBe(ErrorCode.NOWATCHER);
  expect(client.do({ type: 'addWatch', path: '/b', mode: 'persistent' }).code).toBe(0);
});

test('replays a missed event once for a client with persistent and one-shot watches on the same znode', () => {
  const testCluster = TestCluster.started();
  const client = new TestClient(testCluster).open(1, 40_000);
  client.do(create('/a'));
  const since = client.lastZxid;
  client.do(set('/a', 'x'));
  client.do(create('/a/b'));
  const watches = { dataPaths: ['/a'], childPaths: ['/a'], persistentPaths: ['/a'], persistentRecursivePaths: ['/'] };
  client.do(again(since, watches));
  expect(client.events.map(({ type, path }) => `${type} ${path}`)).toEqual(['dataChanged /a', 'created /a/b', 'childrenChanged /a']);
  expect(client.do({ type: 'checkWatches', path: '/a', watcherType: 'data' }).code).toBe(ErrorCode.NOWATCHER);
  expect(client.do({ type: 'checkWatches', path: '/a', watcherType: 'children' }).code).toBe(ErrorCode.NOWATCHER);
});

test('S42 an exists watch fires for a znode that was created and deleted while the client was disconnected', () => {
  const testCluster = TestCluster.started();
  const writer = new TestClient(testCluster).open(1, 40_000);
  const client = new TestClient(testCluster).open(1, 40_000);
  expect(client.do({ type: 'exists', path: '/blink', watch: true }).code).toBe(ErrorCode.NONODE);
  const since = client.lastZxid;
  client.disconnect();
  const { zxid } = writer.do(create('/blink'));
  expect(writer.do({ type: 'delete', path: '/blink', version: null }).code).toBe(0);
  client.attach(2);
  // The second watch has no missed event.
  expect(client.do(again(since, { existsPaths: ['/blink', '/never'] })).code).toBe(0);
  expect(client.events).toEqual([{ type: 'created', path: '/blink', zxid }]);
  expect(client.do({ type: 'checkWatches', path: '/blink', watcherType: 'data' }).code).toBe(ErrorCode.NOWATCHER);
  expect(client.do({ type: 'checkWatches', path: '/never', watcherType: 'data' }).code).toBe(0);
  testCluster.untilConverged();
});

test('S41 restores 100,000 watches on another replica in frames within the size limit, and each fires once', () => {
  const WATCHES = 100_000;
  const FRAMES = 10;
  const testCluster = TestCluster.started();
  const owner = new TestClient(testCluster).open(1, 40_000);
  const client = new TestClient(testCluster).opened(1, 40_000);
  const setAll = (seenZxid: number): void => {
    for (let frame = 0; frame < FRAMES; frame += 1) {
      const paths = Array.from({ length: WATCHES / FRAMES }, (_, n) => `/watched-${frame * (WATCHES / FRAMES) + n}`);
      expect(client.do(again(seenZxid, { existsPaths: paths })).code).toBe(0);
    }
  };
  setAll(client.lastZxid);
  expect(testCluster.replica(1).engine?.status().watches).toBe(WATCHES);
  client.disconnect();
  expect(testCluster.replica(1).engine?.status().watches).toBe(0);
  const seenZxid = client.lastZxid;
  // One znode is created while the client is disconnected, so setWatches replays its event.
  owner.do(create('/watched-5'));
  client.attach(2);
  testCluster.clock.until(() => client.received[client.received.length - 1] === 'started');
  setAll(seenZxid);
  expect(client.events).toMatchObject([{ type: 'created', path: '/watched-5' }]);
  expect(testCluster.replica(2).engine?.status().watches).toBe(WATCHES - 1);
  owner.do(create('/watched-99999'));
  testCluster.clock.until(() => client.events.length === 2);
  owner.do(create('/watched-50000'));
  testCluster.clock.until(() => client.events.length === 3);
  expect(client.events.map(({ path }) => path)).toEqual(['/watched-5', '/watched-99999', '/watched-50000']);
});

test('P6 P7: four changes of one entry reach 1,200 sessions over several ticks, and a client that disconnects midway misses nothing', () => {
  const WATCHERS = 1_200;
  const CHILDREN = ['/w/a', '/w/b', '/w/c', '/w/d'];
  const testCluster = TestCluster.started();
  const owner = new TestClient(testCluster).open(1, 40_000);
  owner.do(create('/w'));
  const watchers = Array.from({ length: WATCHERS }, () => new TestClient(testCluster).open(2, 40_000));
  testCluster.clock.until(() => watchers.every(({ received }) => received.length > 0));
  for (const watcher of watchers) {
    watcher.add({ type: 'sync', path: '/' });
    watcher.add({ type: 'addWatch', path: '/w', mode: 'persistentRecursive' });
    watcher.flush();
  }
  testCluster.clock.until(() => watchers.every(({ answers }) => answers.length === 2));
  const peak = testCluster.trackPeakWork();
  owner.add({ type: 'multi', parts: CHILDREN.map((path) => create(path)) });
  owner.flush();
  const [first, last] = [watchers[0], watchers[WATCHERS - 1]];
  if (first === undefined || last === undefined) throw new Error('no watchers');
  testCluster.clock.until(() => first.events.length > 0);
  // Events are still pending, so no read may reflect the entry yet. The client that disconnects below resumes from its cursor.
  const read = last.add({ type: 'getChildren', path: '/w', watch: false });
  last.flush();
  expect(first.events.map(({ path }) => path)).toEqual(['/w/a', '/w/b']);
  const { zxid } = first.events[0] ?? { zxid: 0 };
  first.disconnect();
  first.attach(3, zxid);
  const { cursor } = first.details[1] ?? {};
  expect(cursor).toBeDefined();
  if (cursor === undefined) return;
  first.do(again(zxid - 1, { persistentRecursivePaths: ['/w'], cursor }));
  last.responseTo(read);
  expect(last.received.slice(-5)).toEqual([...CHILDREN.map((path) => `created ${path}`), `answer ${read}`]);
  expect(last.bookmarks).toEqual([zxid]);
  testCluster.clock.until(() => watchers.every(({ events }) => events.length >= CHILDREN.length));
  for (const { events } of watchers) expect(events.map(({ path }) => path)).toEqual(CHILDREN);
  expect(peak.events).toBeLessThanOrEqual(EVENTS_PER_TICK);
  expect(peak.frames).toBeLessThanOrEqual(FRAMES_PER_TICK);
  testCluster.assertHealthy();
});

test('limits the bytes of event values sent per tick', () => {
  const BYTES = 512 * 1024;
  const testCluster = TestCluster.started();
  const owner = new TestClient(testCluster).open(1, 40_000);
  owner.do(create('/v'));
  const watchers = Array.from({ length: 30 }, () => new TestClient(testCluster).open(1, 40_000));
  for (const watcher of watchers) watcher.do({ type: 'addWatch', path: '/v', mode: 'persistent', withData: true });
  const peak = testCluster.trackPeakWork();
  owner.do({ type: 'setData', path: '/v', data: new Uint8Array(BYTES), version: null });
  testCluster.clock.until(() => watchers.every(({ details }) => details[0]?.data?.length === BYTES));
  expect(peak.events).toBeLessThanOrEqual(8);
});

test('P7: with `event_cursors`, live and replayed events have the cursors of the Watch stream', () => {
  const testCluster = TestCluster.started();
  const [live, resumed] = [new TestClient(testCluster).open(1, 40_000), new TestClient(testCluster).open(2, 40_000)];
  for (const client of [live, resumed]) client.requestEventCursors();
  const { zxid } = live.do({ type: 'addWatch', path: '/p', mode: 'persistentRecursive' });
  const stream = openWatch(testCluster, 3, { path: '/p' });
  live.do({ type: 'multi', parts: [create('/p'), create('/other'), create('/p/a')] });
  testCluster.untilConverged();
  resumed.do(again(zxid, { persistentRecursivePaths: ['/p'] }));
  const cursors = (events: readonly { cursor?: Uint8Array }[]): number[][] => events.map(({ cursor = [] }) => [...cursor]);
  expect(new Set(cursors(stream.events).map(String)).size).toBe(2);
  expect([cursors(live.details), cursors(resumed.details)]).toEqual([cursors(stream.events), cursors(stream.events)]);
});
