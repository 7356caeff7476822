import {
  decodeWatchResponse,
  encodeOperation,
  type EventDetails,
  type Operation,
  type SetWatchesRequest,
  type WatchEvent,
} from '@grove/wire';
import { create, read, remove, setData } from './cases';
import { ConformanceHarness, type Session } from './harness';

/**
 * Tests watch events for automatically deleted znodes, znode data in events, and resuming a watch from a position older than the retained
 * history.
 */
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (value: Uint8Array | undefined): string | undefined => (value === undefined ? undefined : new TextDecoder().decode(value));
const SYNC = encodeOperation({ type: 'sync', path: '/' });
const noWatches = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [], persistentRecursivePaths: [] };
const setWatches = (relativeZxid: number, more: Partial<SetWatchesRequest>): Uint8Array =>
  encodeOperation({ type: 'setWatches', relativeZxid, ...noWatches, ...more });

function expectSuccess(session: Session, operation: Operation): number {
  const { code, zxid } = session.do(encodeOperation(operation));
  if (code !== 'OK') throw new Error(`${JSON.stringify(operation)} was answered ${code}`);
  return zxid;
}

interface Opened {
  readonly events: WatchEvent[];
  cursor: Uint8Array;
  ended: number | null;
}

function openWatch(
  world: ConformanceHarness,
  replica: number,
  call: { path: string; startCursor?: Uint8Array; values?: boolean; minZxid?: number },
): Opened {
  const opened: Opened = { events: [], cursor: new Uint8Array(0), ended: null };
  let started = false;
  const { path, startCursor = new Uint8Array(0), values = false, minZxid = 0 } = call;
  world.cluster.replica(replica).engine?.openWatch(
    { path, recursive: true, startCursor, types: [], minZxid, withData: values, withPreviousData: values },
    {
      send: (response) => {
        const { events, cursor } = decodeWatchResponse(response) ?? { events: [], cursor: new Uint8Array(0) };
        opened.events.push(...events);
        opened.cursor = events.at(-1)?.cursor ?? cursor;
        started = true;
      },
      backlogBytes: () => 0,
      end: (code) => {
        opened.ended = code;
        started = true;
      },
    },
  );
  world.cluster.clock.until(() => started);
  return opened;
}

describe('COMPACTED', () => {
  const world = new ConformanceHarness(3, { historyMaxBytes: 400 });
  const writer = world.session(undefined, 2);
  expectSuccess(writer, create('/c'));
  const before = openWatch(world, 1, { path: '/', minZxid: writer.lastZxid }).cursor;
  const zxidBefore = writer.lastZxid;
  for (let n = 0; n < 40; n += 1) expectSuccess(writer, create(`/c/${n}`));
  const caughtUp = (replica: number): Session => {
    const session = world.session(undefined, replica);
    expect(session.do(SYNC).code).toBe('OK');
    return session;
  };

  test('Watch: a cursor older than the retained history', () => {
    const resumed = openWatch(world, 3, { path: '/', startCursor: before, minZxid: writer.lastZxid });
    expect(resumed).toMatchObject({ events: [], ended: -1001 });
  });

  test.each([
    ['persistent', { persistentPaths: ['/c'] }],
    ['recursive', { persistentRecursivePaths: ['/'] }],
    ['with options', { persistentWatches: [{ watch: { type: 'addWatch', path: '/c', mode: 'persistent', withData: true } }] }],
  ] as const)('stream: setWatches with a persistent watch (%s) sets nothing and delivers no events', (_, paths) => {
    const session = caughtUp(3);
    expect(session.do(setWatches(zxidBefore, paths))).toMatchObject({ code: 'COMPACTED', ended: false });
    expectSuccess(writer, setData('/c'));
    expect(session.do(SYNC).code).toBe('OK');
    expect(session.events).toEqual([]);
  });

  test('stream: setWatches with a compacted or invalid cursor', () => {
    const session = caughtUp(3);
    const cursor = Uint8Array.from(before);
    expect(session.do(setWatches(zxidBefore, { persistentPaths: ['/c'], cursor })).code).toBe('COMPACTED');
    expect(session.do(setWatches(zxidBefore, { persistentPaths: ['/c'], cursor: Uint8Array.of(9, 9) })).code).toBe('BADARGUMENTS');
    expect(session.do(setWatches(zxidBefore, { persistentPaths: ['c'] })).code).toBe('BADARGUMENTS');
  });

  test('stream: one-shot watches fire from the current state, without history', () => {
    const session = caughtUp(3);
    const response = session.do(
      setWatches(zxidBefore, { dataPaths: ['/gone', '/c'], childPaths: ['/c'], existsPaths: ['/c/7', '/never'] }),
    );
    expect(response.code).toBe('OK');
    const events = session.events.map(({ type, path }) => `${type} ${path}`);
    expect(events.sort()).toEqual(['childrenChanged /c', 'created /c/7', 'dataChanged /c', 'deleted /gone']);
  });

  afterAll(() => {
    world.cluster.assertHealthy();
  });
});

describe('values in events', () => {
  const world = new ConformanceHarness(3);
  const writer = world.session(undefined, 2);
  expectSuccess(writer, create('/v'));
  const live = openWatch(world, 1, { path: '/v', values: true, minZxid: writer.lastZxid });
  const start = live.cursor;
  expectSuccess(writer, create('/v/n', { data: bytes('one') }));
  expectSuccess(writer, setData('/v/n', 0, bytes('two')));
  expectSuccess(writer, setData('/v/n', 1, bytes('three')));
  expectSuccess(writer, remove('/v/n', 2));
  world.cluster.clock.run(100);
  const expected = [
    ['created', 'one', 0, undefined],
    ['dataChanged', 'two', 1, 'one'],
    ['dataChanged', 'three', 2, 'two'],
    ['deleted', undefined, undefined, 'three'],
  ];
  const shown = (events: readonly ({ readonly type: string } & EventDetails)[]) =>
    events.map(({ type, data, stat, previousData }) => [type, text(data), stat?.version, text(previousData)]);

  test('Watch, live: each event carries its new data, Stat and previous data', () => {
    expect(shown(live.events)).toEqual(expected);
  });

  test('Watch, resumed on another replica: events carry values even after the znode is deleted', () => {
    const resumed = openWatch(world, 3, { path: '/v', values: true, startCursor: start });
    world.cluster.clock.run(100);
    expect(shown(resumed.events)).toEqual(expected);
  });

  test('stream: a persistent watch delivers values live and after setWatches', () => {
    const watch = { type: 'addWatch', path: '/s', mode: 'persistentRecursive', withData: true, withPreviousData: true } as const;
    const session = world.session();
    expect(session.do(encodeOperation(watch)).code).toBe('OK');
    const seen = session.lastZxid;
    expectSuccess(writer, create('/s', { data: bytes('a') }));
    expectSuccess(writer, setData('/s', null, bytes('b')));
    expect(session.do(SYNC).code).toBe('OK');
    const expectedEvents = [
      ['created', 'a', 0, undefined],
      ['dataChanged', 'b', 1, 'a'],
    ];
    expect(shown(session.events)).toEqual(expectedEvents);
    session.disconnect();
    session.events.length = 0;
    session.attach(3);
    expect(session.do(setWatches(seen, { persistentWatches: [{ watch }] })).code).toBe('OK');
    expect(shown(session.events)).toEqual(expectedEvents);
  });

  test('values that are no longer retained are marked as absent', () => {
    const small = new ConformanceHarness(1, { valueHistoryMaxBytes: 4096 });
    const session = small.session();
    expectSuccess(session, create('/w'));
    const startCursor = openWatch(small, 1, { path: '/w', values: true }).cursor;
    for (let n = 0; n < 20; n += 1) expectSuccess(session, setData('/w', null, new Uint8Array(1000).fill(n)));
    const resumed = openWatch(small, 1, { path: '/w', values: true, startCursor });
    small.cluster.clock.run(100);
    expect(resumed.events).toHaveLength(20);
    const first = resumed.events[0];
    expect(first).toMatchObject({ type: 'dataChanged', dataAbsent: true, previousDataAbsent: true });
    const last = resumed.events.at(-1);
    expect(last?.data?.[0]).toBe(19);
    small.cluster.assertHealthy();
  });

  describe('no watch has requested values within the maximum session timeout', () => {
    const fresh = new ConformanceHarness(3);
    fresh.cluster.clock.run(41_000);
    const session = fresh.session(undefined, 2);
    expectSuccess(session, create('/x', { data: bytes('one') }));
    // Wait for all replicas, because some may apply the write only after the session has received its response.
    fresh.cluster.untilConverged();
    const startCursor = openWatch(fresh, 1, { path: '/x' }).cursor;
    expectSuccess(session, setData('/x', null, bytes('two')));
    expectSuccess(session, setData('/x', null, bytes('three')));
    fresh.cluster.untilConverged();
    const first = openWatch(fresh, 1, { path: '/x', values: true, startCursor });
    fresh.cluster.clock.run(100);
    const { cursor } = first;
    const resumed = (): readonly WatchEvent[] => {
      const { events } = openWatch(fresh, 3, { path: '/x', values: true, startCursor: cursor });
      fresh.cluster.clock.run(100);
      return events;
    };

    test('values written before the first watch that requests values are absent', () => {
      expect(first.events).toMatchObject([
        { dataAbsent: true, previousDataAbsent: true },
        { data: bytes('three'), previousDataAbsent: true },
      ]);
    });

    test('every replica retains values after the first watch that requests them, even across a full restart', () => {
      expectSuccess(session, setData('/x', null, bytes('four')));
      expectSuccess(session, setData('/x', null, bytes('five')));
      const expectedEvents = [
        { data: bytes('four'), previousData: bytes('three') },
        { data: bytes('five'), previousData: bytes('four') },
      ];
      expect(resumed()).toMatchObject(expectedEvents);
      for (const id of [1, 2, 3]) fresh.cluster.replica(id).crash();
      fresh.cluster.start();
      fresh.cluster.untilReady();
      expect(resumed()).toMatchObject(expectedEvents);
    });

    afterAll(() => {
      fresh.cluster.assertHealthy();
    });
  });

  test('a watch that did not request values receives none', () => {
    const resumed = openWatch(world, 3, { path: '/v', startCursor: start });
    world.cluster.clock.run(100);
    expect(shown(resumed.events).map(([, data, version, previous]) => [data, version, previous])).toEqual(
      expected.map(() => [undefined, undefined, undefined]),
    );
  });

  afterAll(() => {
    world.cluster.assertHealthy();
  });
});

describe('automatic deletions fire watches', () => {
  const REAP_MS = 1000;
  const world = new ConformanceHarness(3, { reapIntervalMs: REAP_MS });
  const writer = world.session(undefined, 2, 40_000);
  let trees = 0;

  /** Znodes that are deleted automatically: an expired TTL znode and an empty container. */
  const leaving = [
    [
      'a TTL znode',
      (path: string) => {
        expectSuccess(writer, create(path, { kind: 'ttl', ttlMs: 2_000 }));
        return () => undefined;
      },
    ],
    [
      'a container',
      (path: string) => {
        expectSuccess(writer, create(path, { kind: 'container' }));
        expectSuccess(writer, create(`${path}/last`));
        return () => {
          expectSuccess(writer, remove(`${path}/last`));
        };
      },
    ],
  ] as const;

  describe.each(leaving)('%s', (_, prepare) => {
    const untilGone = (path: string): void => {
      for (let tries = 0; tries < 100; tries += 1) {
        if (writer.do(encodeOperation(read('exists', path))).code === 'NONODE') return;
        world.cluster.clock.run(REAP_MS / 4);
        writer.ping();
      }
      throw new Error(`${path} stays`);
    };

    test.each([
      ['data', (at: string) => read('getData', `${at}/n`, true), 'deleted /n'],
      ['exists', (at: string) => read('exists', `${at}/n`, true), 'deleted /n'],
      ['child', (at: string) => read('getChildren', at, true), 'childrenChanged '],
      ['persistent', (at: string) => ({ type: 'addWatch', path: `${at}/n`, mode: 'persistent' }) as const, 'deleted /n'],
      ['persistent on the parent', (at: string) => ({ type: 'addWatch', path: at, mode: 'persistent' }) as const, 'childrenChanged '],
      ['recursive', (at: string) => ({ type: 'addWatch', path: at, mode: 'persistentRecursive' }) as const, 'deleted /n'],
    ] as const)('stream, live: %s watch', (_kind, watch, expectedEvent) => {
      const root = `/r${(trees += 1)}`;
      expectSuccess(writer, create(root));
      const start = prepare(`${root}/n`);
      const session = world.session(undefined, 3, 40_000);
      expect(session.do(SYNC).code).toBe('OK');
      expect(session.do(encodeOperation(watch(root))).code).toBe('OK');
      start();
      untilGone(`${root}/n`);
      expect(session.do(SYNC).code).toBe('OK');
      const events = session.events.map(({ type, path }) => `${type} ${path.slice(root.length)}`);
      expect(events.at(-1)).toBe(expectedEvent);
      expect(events.filter((event) => event === expectedEvent)).toHaveLength(1);
    });

    test('Watch, live and resumed from an earlier cursor', () => {
      const root = `/r${(trees += 1)}`;
      expectSuccess(writer, create(root));
      const start = prepare(`${root}/n`);
      const live = openWatch(world, 1, { path: root, minZxid: writer.lastZxid });
      const before = live.cursor;
      start();
      untilGone(`${root}/n`);
      world.cluster.clock.run(100);
      const lastOf = ({ events }: Opened): unknown => events.map(({ type, path }) => [type, path]).at(-1);
      expect(lastOf(live)).toEqual(['deleted', `${root}/n`]);
      const resumed = openWatch(world, 3, { path: root, startCursor: before });
      world.cluster.clock.run(100);
      expect(resumed.events.map(({ type, path, zxid }) => [type, path, zxid])).toEqual(
        live.events.map(({ type, path, zxid }) => [type, path, zxid]),
      );
    });
  });

  afterAll(() => {
    world.cluster.assertHealthy();
    world.cluster.untilConverged();
  });
});
