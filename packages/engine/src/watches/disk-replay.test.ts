import {
  ByteWriter,
  END_OF_ZXID,
  ErrorCode,
  WatchEventTypeNumber,
  decodeWatchResponse,
  encodeCursor,
  writeWatchEvent,
  type Operation,
  type SetWatchesRequest,
} from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, type AccessRule } from '@grove/access-policy';
import type { HistoryAccess } from '../api';
import type { EngineOptions } from '../options';
import type { MissedEventsEnd, MissedEventsListener, MissedEventsPort, MissedEventsRead } from '../ports';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const ROOT = { identities: ['ip:10.0.0.1', 'x509:CN=root'] };
const READER = { identities: ['ip:10.0.0.2'] };
const NO_BYTES = new Uint8Array(0);
const PAGE_EVENTS = 7;
const PAGE_MS = 20;
const CRASH: MissedEventsEnd = { type: 'failed', code: ErrorCode.CONNECTIONLOSS, message: 'crashed' };

/** A replica whose in-memory history holds about five changes, and a slow disk history of the creations that the test has made. */
class Setup implements MissedEventsPort {
  readonly cluster: TestCluster;
  readonly writer: TestClient;
  readonly created: { readonly zxid: number; readonly path: string }[] = [];
  readonly startZxid: number;
  firstZxid = 0;
  reads = 0;
  activeReads = 0;
  /** Returns how a read ends instead of sending its page with this number. */
  fault: (page: number) => MissedEventsEnd | 'hang' | null = () => null;

  constructor(options: Partial<EngineOptions> = {}) {
    this.cluster = new TestCluster(1, { historyMaxBytes: 200, superuserX509: 'CN=root', ...options });
    Object.assign(this.cluster.replica(1).access, { missedEvents: this });
    this.cluster.start();
    this.cluster.untilReady();
    this.writer = new TestClient(this.cluster, ROOT).open(1, 40_000);
    this.writer.do(create('/w'));
    this.startZxid = this.writer.do(create('/other')).zxid;
    this.write(30);
  }

  get engine(): NonNullable<TestCluster['replicas'][number]['engine']> {
    const engine = this.cluster.replica(1).running;
    return engine;
  }

  get paths(): string[] {
    return this.created.map(({ path }) => path);
  }

  write(count: number, everyMs = 0): void {
    for (let done = 0; done < count; done += 1) {
      const path = `/w/${this.created.length}`;
      this.created.push({ zxid: this.writer.do(create(path)).zxid, path });
      this.cluster.clock.run(everyMs);
    }
  }

  setRules(rules: readonly AccessRule[], admins = ['x509:CN=root']): void {
    const data = encodePolicy({ anonymous: true, users: [], roles: [{ name: 'admin', members: admins }], rules });
    const first: Operation = { type: 'create', path: POLICY_PATH, data, acl: POLICY_ACL, kind: 'persistent', sequential: false };
    expect(this.writer.do(this.engine.policyZxid === 0 ? first : { type: 'setData', path: POLICY_PATH, data, version: null }).code).toBe(0);
  }

  retains(zxid: number): boolean {
    return zxid >= this.firstZxid;
  }

  read(listener: MissedEventsListener): MissedEventsRead {
    let isOver = false;
    let left: Setup['created'] = [];
    let page = 0;
    const finish = (): void => {
      if (!isOver) this.activeReads -= 1;
      isOver = true;
    };
    const later = (work: () => void): void => void this.cluster.clock.after(PAGE_MS, () => isOver || work());
    const step = (): void => {
      const end = this.fault(page++) ?? (left.length === 0 ? { type: 'complete' as const } : null);
      if (end === 'hang') return;
      if (end !== null) {
        finish();
        listener.onEnd(end);
        return;
      }
      const changes = left.splice(0, PAGE_EVENTS);
      const events = changes.map(({ zxid, path }) => {
        const writer = new ByteWriter();
        writeWatchEvent(writer, WatchEventTypeNumber.created, path, zxid, { cursor: encodeCursor(zxid, 0), data: NO_BYTES });
        return writer.take();
      });
      listener.onPage({ events, position: { zxid: changes.at(-1)?.zxid ?? 0, ordinal: 0 } });
    };
    this.activeReads += 1;
    later(() => {
      this.reads += 1;
      const { after, view } = listener.begin();
      later(() => {
        left = this.created.filter(({ zxid }) => zxid > after.zxid && zxid <= view.nowZxid);
        step();
      });
    });
    return { next: () => later(step), cancel: finish };
  }

  watch(withData = false): {
    paths: string[];
    absent: number;
    responses: number;
    endCode: number | null;
    backlogBytes: number;
    cancel(): void;
  } {
    const seen = { paths: [] as string[], absent: 0, responses: 0, endCode: null as number | null, backlogBytes: 0 };
    const startCursor = encodeCursor(this.startZxid, END_OF_ZXID);
    const stream = this.engine.openWatch(
      {
        path: '/w',
        recursive: true,
        startCursor,
        types: [WatchEventTypeNumber.created],
        minZxid: 0,
        bookmarkIntervalMs: 500,
        withData,
        caller: READER,
      },
      {
        send: (response) => {
          seen.responses += 1;
          const events = decodeWatchResponse(response)?.events ?? [];
          seen.paths.push(...events.map(({ path }) => path));
          seen.absent += events.filter(({ dataAbsent }) => dataAbsent === true).length;
        },
        backlogBytes: () => seen.backlogBytes,
        end: (code) => (seen.endCode = code),
      },
    );
    return Object.assign(seen, { cancel: () => stream.cancel() });
  }

  /** Opens a session and sends its requests in one frame. */
  session(...operations: Operation[]): TestClient {
    const client = new TestClient(this.cluster, READER).opened(1, 40_000);
    for (const operation of operations) client.add(operation);
    client.flush();
    return client;
  }

  setWatches(paths: Partial<SetWatchesRequest> = { persistentRecursivePaths: ['/w'] }): Operation {
    const none = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [], persistentRecursivePaths: [] };
    return { type: 'setWatches', relativeZxid: this.startZxid, ...none, ...paths };
  }

  settle(): void {
    this.cluster.clock.run(3_000);
    this.cluster.assertHealthy();
  }
}

const pathsOf = (client: TestClient): string[] => client.events.map(({ path }) => path);
const ALL: AccessRule = { path: '/', who: 'world:anyone', allow: ['read'] };

describe('a Watch stream behind the in-memory history', () => {
  test.each<[string, Setup['fault']]>([
    ['completes', () => null],
    ['is interrupted after every page', (page) => (page === 1 ? { type: 'interrupted' } : null)],
    ['crashes after every page', (page) => (page === 1 ? CRASH : null)],
  ])('gets every event once during further writes if each read %s', (_, fault) => {
    const setup = new Setup();
    setup.fault = fault;
    const seen = setup.watch();
    setup.write(100, 5);
    setup.settle();
    setup.write(3);
    setup.settle();
    expect(seen).toMatchObject({ paths: setup.paths, endCode: null });
    expect(setup.activeReads).toBe(0);
  });

  test('continues from disk after its client was too slow', () => {
    const setup = new Setup();
    const seen = setup.watch();
    setup.settle();
    seen.backlogBytes = 2 ** 21;
    setup.write(40);
    expect(seen.paths).toHaveLength(30);
    seen.backlogBytes = 0;
    setup.settle();
    expect(seen).toMatchObject({ paths: setup.paths, endCode: null });
  });

  test('gets bookmarks while it waits, and cancels its read when it ends', () => {
    const setup = new Setup();
    setup.fault = () => 'hang';
    const seen = setup.watch();
    setup.settle();
    expect(seen.responses).toBeGreaterThanOrEqual(5);
    seen.cancel();
    expect(setup.activeReads).toBe(0);
  });

  test('fails with COMPACTED before its first response if the disk does not reach back', () => {
    const setup = new Setup();
    setup.firstZxid = setup.startZxid + 1;
    expect(setup.watch()).toMatchObject({ responses: 0, endCode: ErrorCode.COMPACTED });
  });

  test('fails with COMPACTED after three crashes without progress', () => {
    const setup = new Setup();
    setup.fault = () => CRASH;
    const seen = setup.watch();
    setup.settle();
    expect([seen.endCode, setup.reads]).toEqual([ErrorCode.COMPACTED, 3]);
  });

  test('discards a page that was read under an older policy', () => {
    const setup = new Setup();
    const seen = setup.watch();
    setup.cluster.clock.until(() => setup.reads === 1);
    setup.setRules([ALL]);
    setup.cluster.clock.until(() => setup.reads === 2);
    expect(seen.paths).toEqual([]);
    setup.settle();
    expect(seen.paths).toEqual(setup.paths);
  });
});

describe('persistent watches behind the in-memory history', () => {
  test.each([
    ['fit in memory', {}, 1],
    ['do not fit in memory', { maxClientBacklogBytes: 1_000 }, 2],
  ])('get every event once and before later responses if the live events %s', (_, options, readsMin) => {
    const setup = new Setup(options);
    const client = setup.session(setup.setWatches(), create('/other/own'), { type: 'exists', path: '/w/29', watch: false });
    setup.write(40, 5);
    setup.settle();
    setup.write(3);
    setup.settle();
    expect(pathsOf(client)).toEqual(setup.paths);
    expect(client.answers.map(({ code }) => code)).toEqual([0, 0, 0]);
    for (const { id, zxid } of client.answers) {
      const later = client.received.slice(client.received.indexOf(`answer ${id}`));
      expect(setup.created.filter((change) => change.zxid <= zxid && later.includes(`created ${change.path}`))).toEqual([]);
    }
    expect(setup.reads).toBeGreaterThanOrEqual(readsMin);
    expect(setup.engine.status().watches).toBe(1);
  });

  test('keep their place while the held events fill the backlog of the client', () => {
    const setup = new Setup();
    const client = new TestClient(setup.cluster, READER);
    let isFull = (): boolean => client.events.length > 30;
    const sink = { send: (frame: Uint8Array) => client.see(frame), backlogBytes: () => (isFull() ? 2 ** 21 : 0), end: () => undefined };
    const stream = setup.engine.openStream(sink, READER);
    client.openOver(stream, 40_000).add(setup.setWatches());
    client.flush();
    setup.cluster.clock.until(() => setup.reads === 1);
    setup.write(60, 5);
    expect([isFull(), client.answers]).toEqual([true, []]);
    isFull = (): boolean => false;
    stream.drained?.();
    expect(client.responseTo(1).code).toBe(0);
    expect([pathsOf(client), setup.reads]).toEqual([setup.paths, 1]);
  });

  test('share one replay if they are split over several requests', () => {
    const setup = new Setup();
    const client = setup.session(setup.setWatches());
    setup.cluster.clock.until(() => setup.reads === 1);
    client.do(setup.setWatches({ persistentPaths: ['/w/3'] }));
    expect(pathsOf(client)).toEqual(setup.paths);
    expect(client.answers.map(({ code }) => code)).toEqual([0, 0]);
  });

  test('consume the one-shot watches of the same request', () => {
    const setup = new Setup();
    const client = setup.session(setup.setWatches({ persistentRecursivePaths: ['/w'], existsPaths: ['/w/3'], childPaths: ['/w'] }));
    setup.settle();
    expect(pathsOf(client)).toEqual([...setup.paths, '/w']);
    expect(setup.engine.status().watches).toBe(1);
  });

  test('do not pause other sessions, and a pong reports only the delivered zxid', () => {
    const setup = new Setup();
    setup.fault = () => 'hang';
    const client = setup.session(setup.setWatches(), create('/other/own'));
    setup.write(10, 10);
    client.ping();
    setup.settle();
    expect([client.pongZxid, client.answers]).toEqual([setup.startZxid, []]);
    client.disconnect();
    expect([setup.activeReads, setup.engine.status().watches]).toEqual([0, 0]);
  });

  test.each<[string, Setup['fault']]>([
    ['fails', () => ({ type: 'failed', code: ErrorCode.COMPACTED, message: 'gone' })],
    ['makes no progress', () => 'hang'],
  ])('fail with COMPACTED if the read %s, and the session continues', (_, fault) => {
    const setup = new Setup();
    setup.fault = fault;
    const client = setup.session(setup.setWatches(), create('/other/own'));
    for (let seconds = 0; seconds < 65 && client.answers.length < 2; seconds += 1) {
      client.ping();
      setup.cluster.clock.run(1_000);
    }
    expect(client.answers.map(({ code }) => code)).toEqual([ErrorCode.COMPACTED, 0]);
    expect([setup.activeReads, setup.engine.status().watches]).toEqual([0, 0]);
  });

  test('of a ZooKeeper client are restored without reading the disk', () => {
    const setup = new Setup();
    const client = setup.session(setup.setWatches({ persistentRecursivePaths: ['/w'], asZooKeeper: true }));
    expect([client.responseTo(1).code, setup.activeReads]).toEqual([0, 0]);
  });
});

describe('a watch whose changes are in memory without their values', () => {
  const GONE: MissedEventsEnd = { type: 'failed', code: ErrorCode.COMPACTED, message: 'gone' };
  const cases: [string, Setup['fault'], number][] = [
    ['gets the values from disk', () => null, 0],
    ['marks the values absent if no disk has them', () => GONE, 30],
    ['continues from memory if the read fails halfway', (page) => (page === 1 ? GONE : null), 30 - PAGE_EVENTS],
  ];

  /** Overwrites the watched znodes, which also pushes their first values out of the value ring. */
  function withoutValues(fault: Setup['fault']): Setup {
    const setup = new Setup({ historyMaxBytes: 2 ** 20, valueHistoryMaxBytes: 4096 });
    for (const path of setup.paths) setup.writer.do({ type: 'setData', path, data: new Uint8Array(1000), version: null });
    setup.fault = fault;
    return setup;
  }

  test.each(cases)('as a stream, %s', (_, fault, absent) => {
    const setup = withoutValues(fault);
    const seen = setup.watch(true);
    setup.settle();
    setup.write(3);
    setup.settle();
    expect(seen).toMatchObject({ paths: setup.paths, absent, endCode: null });
    expect(setup.reads).toBe(1);
  });

  test.each(cases)('in a session, %s', (_, fault, absent) => {
    const setup = withoutValues(fault);
    const watch = { type: 'addWatch', path: '/w', mode: 'persistentRecursive', types: ['created'], withData: true } as const;
    const client = setup.session(setup.setWatches({ persistentWatches: [{ watch }] }));
    setup.settle();
    expect([client.responseTo(1).code, pathsOf(client)]).toEqual([0, setup.paths]);
    expect(client.details.filter(({ dataAbsent }) => dataAbsent === true)).toHaveLength(absent);
  });

  test('does not hide a short-lived znode from an exists watch of the same request', () => {
    const setup = withoutValues(() => null);
    setup.writer.do(create('/brief'));
    setup.writer.do({ type: 'delete', path: '/brief', version: null });
    const watch = { type: 'addWatch', path: '/w', mode: 'persistentRecursive', types: ['created'], withData: true } as const;
    const client = setup.session(setup.setWatches({ persistentWatches: [{ watch }], existsPaths: ['/brief'] }));
    setup.settle();
    expect([pathsOf(client), setup.reads]).toEqual([[...setup.paths, '/brief'], 1]);
  });

  test('does not read the disk for live events if the replica keeps no values', () => {
    const setup = new Setup({ historyMaxBytes: 2 ** 20, valueHistoryMaxBytes: 0 });
    const seen = setup.watch(true);
    setup.settle();
    seen.backlogBytes = 2 ** 21;
    setup.write(1);
    setup.writer.do({ type: 'delete', path: '/w/30', version: null });
    seen.backlogBytes = 0;
    setup.settle();
    expect([seen.paths, seen.absent, setup.reads]).toEqual([setup.paths, 1, 0]);
  });

  test('does not read the disk if it requests no values', () => {
    const setup = withoutValues(() => null);
    const [seen, client] = [setup.watch(), setup.session(setup.setWatches())];
    setup.settle();
    expect([seen.paths.slice(0, 30), pathsOf(client).slice(0, 30), setup.reads]).toEqual([setup.paths, setup.paths, 0]);
  });
});

describe('an admitted history call', () => {
  function admit(setup: Setup, session = { sessionId: 0, secret: NO_BYTES as Uint8Array }): HistoryAccess {
    const admitted: HistoryAccess[] = [];
    const call = { sessionId: session.sessionId, sessionSecret: session.secret, linearizable: false, minZxid: 0, caller: READER };
    setup.engine.admitHistoryCall(call, (result) => result.ok && admitted.push(result.value));
    setup.settle();
    if (admitted[0] === undefined) throw new Error('the call was refused');
    return admitted[0];
  }

  test('is revoked by a change of the rules, but not by a change to the roles of others', () => {
    const setup = new Setup();
    setup.setRules([ALL]);
    const access = admit(setup);
    setup.setRules([ALL], ['x509:CN=root', 'x509:CN=second']);
    expect(access.revocation()).toBeNull();
    setup.setRules([ALL, { path: '/w', who: 'world:anyone', deny: ['read'] }]);
    expect(access.revocation()?.code).toBe(ErrorCode.CONNECTIONLOSS);
  });

  test('has the identities of its session, and is revoked when the session ends', () => {
    const setup = new Setup();
    const access = admit(setup, setup.writer);
    expect(access.view.identities).toContain('x509:CN=root');
    setup.writer.do({ type: 'close' });
    expect(access.revocation()?.code).toBe(ErrorCode.SESSIONEXPIRED);
  });
});
