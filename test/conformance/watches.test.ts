import { decodeWatchResponse, encodeOperation, type Operation, type SetWatchesRequest } from '@grove/wire';
import { OPEN, create, multi, read, remove, setData } from './cases';
import { cells, type Cell, type Change, type WatchLocation } from './watch-table';
import { ConformanceHarness, type Session } from './harness';

const REAP_MS = 500;
const TTL_MS = 700;
const world = new ConformanceHarness(3, { reapIntervalMs: REAP_MS });
/** The writer uses a different replica than the watcher. */
const writer = world.session(undefined, 2);
let trees = 0;

/**
 * The znodes of one test case. Znode `n` exists beforehand unless the case creates it. If the case closes a session, `n` is an ephemeral
 * znode of `owner`.
 */
class WatchFixture {
  readonly root = `/t${++trees}`;
  readonly owner: Session;
  /** The zxid of the write that prepares for the change under test. The events of that write are ignored. */
  private before = 0;

  constructor(private readonly change: Change) {
    this.owner = change === 'the session ends' ? world.session(undefined, 3) : writer;
    this.expectSuccess(writer, create(this.root));
    this.expectSuccess(writer, create(this.at('p')));
    if (change !== 'create') this.expectSuccess(this.owner, this.creation());
    // Wait for all replicas, because some may apply the write only after the owner has received its response.
    world.cluster.untilConverged();
  }

  private creation(): Operation {
    const path = this.at('n');
    switch (this.change) {
      case 'the session ends':
        return create(path, { kind: 'ephemeral' });
      case 'its time is over':
        return create(path, { kind: 'ttl', ttlMs: TTL_MS });
      case 'its last child goes':
        return create(path, { kind: 'container' });
      default:
        return create(path);
    }
  }

  at(location: WatchLocation): string {
    return { above: this.root, p: `${this.root}/p`, n: `${this.root}/p/n` }[location];
  }

  /** Makes the change and returns its zxid. */
  perform(): number {
    const path = this.at('n');
    switch (this.change) {
      case 'create':
        return this.expectSuccess(writer, create(path));
      case 'setData':
        return this.expectSuccess(writer, setData(path));
      case 'delete':
        return this.expectSuccess(writer, remove(path));
      case 'setAcl':
        return this.expectSuccess(writer, { type: 'setAcl', path, acl: OPEN, aversion: null });
      case 'the session ends':
        return this.expectSuccess(this.owner, { type: 'close' });
      case 'its time is over':
        return this.untilGone();
      case 'its last child goes':
        this.before = this.expectSuccess(writer, multi(create(`${path}/last`), remove(`${path}/last`)));
        return this.untilGone();
    }
  }

  /** Waits for the leader to delete the znode automatically. Returns the zxid of the deletion, which it reads from the parent's `pzxid`. */
  private untilGone(): number {
    for (let tries = 0; tries < 20; tries += 1) {
      world.cluster.clock.run(REAP_MS);
      const { code } = writer.do(encodeOperation(read('exists', this.at('n'))));
      if (code !== 'NONODE') continue;
      const { result } = writer.do(encodeOperation(read('exists', this.at('p'))));
      if (result?.type !== 'exists') throw new Error('the parent is gone');
      return result.stat.pzxid;
    }
    throw new Error(`${this.at('n')} stays`);
  }

  expectSuccess(session: Session, operation: Operation): number {
    const { code, zxid } = session.do(encodeOperation(operation));
    if (code !== 'OK') throw new Error(`${JSON.stringify(operation)} was answered ${code}`);
    return zxid;
  }

  /** Returns each event as its type and location, such as `deleted n`, along with the zxids of the events. */
  named(all: readonly { readonly type: string; readonly path: string; readonly zxid: number }[]): { events: string[]; zxids: number[] } {
    const events = all.filter(({ zxid }) => zxid !== this.before);
    const locations: readonly WatchLocation[] = ['n', 'p', 'above'];
    const descriptions = events.map(({ type, path }) => `${type} ${locations.find((location) => this.at(location) === path) ?? path}`);
    return { events: descriptions, zxids: events.map(({ zxid }) => zxid) };
  }
}

function setWatch(session: Session, { kind, on }: Cell, stage: WatchFixture): void {
  const path = stage.at(on);
  const operation: Operation =
    kind === 'persistent' || kind === 'recursive'
      ? { type: 'addWatch', path, mode: kind === 'recursive' ? 'persistentRecursive' : 'persistent' }
      : read(({ data: 'getData', exists: 'exists', child: 'getChildren' } as const)[kind], path, true);
  const { code } = session.do(encodeOperation(operation));
  expect(code === 'OK' || (kind === 'exists' && code === 'NONODE')).toBe(true);
}

/** Builds the setWatches request that a client sends after reconnecting, with its last seen zxid. */
function againAfter(zxid: number, { kind, on, change }: Cell, stage: WatchFixture): SetWatchesRequest {
  const paths = [stage.at(on)];
  // An exists watch on a znode that already exists is restored as a data watch.
  const isData = kind === 'data' || (kind === 'exists' && !(change === 'create' && on === 'n'));
  return {
    type: 'setWatches',
    relativeZxid: zxid,
    dataPaths: isData ? paths : [],
    existsPaths: kind === 'exists' && !isData ? paths : [],
    childPaths: kind === 'child' ? paths : [],
    persistentPaths: kind === 'persistent' ? paths : [],
    persistentRecursivePaths: kind === 'recursive' ? paths : [],
  };
}

const SYNC = encodeOperation({ type: 'sync', path: '/' });
const titled = cells.map((cell) => [`${cell.change} tells a ${cell.kind} watch on ${cell.on}: ${cell.events || 'nothing'}`, cell] as const);
const expectEvents = (stage: WatchFixture, events: Parameters<WatchFixture['named']>[0], cell: Cell, zxid: number): void => {
  const expected = cell.events === '' ? { events: [], zxids: [] } : { events: [cell.events], zxids: [zxid] };
  expect(stage.named(events)).toEqual(expected);
};

describe('live events on a session stream', () => {
  const watcher = world.session();
  test.each(titled)('%s, before any response that reflects the change', (_, cell) => {
    const stage = new WatchFixture(cell.change);
    expect(watcher.do(SYNC).code).toBe('OK');
    watcher.events.length = 0;
    setWatch(watcher, cell, stage);
    const zxid = stage.perform();
    expect(watcher.do(SYNC).code).toBe('OK');
    expectEvents(stage, watcher.events, cell, zxid);
    // Repeat the change if it can be repeated. Only persistent watches should fire a second time.
    if (cell.change === 'setData' || cell.change === 'setAcl') {
      const stays = cell.kind === 'persistent' || cell.kind === 'recursive';
      const again = stage.perform();
      expect(watcher.do(SYNC).code).toBe('OK');
      expect(watcher.events.filter((event) => event.zxid === again)).toHaveLength(cell.events !== '' && stays ? 1 : 0);
    }
  });

  test('a data watch and a child watch on the same znode produce one deletion event', () => {
    const stage = new WatchFixture('delete');
    expect(watcher.do(SYNC).code).toBe('OK');
    watcher.events.length = 0;
    for (const kind of ['data', 'child'] as const) setWatch(watcher, { change: 'delete', kind, on: 'n', events: '' }, stage);
    const zxid = stage.perform();
    expect(watcher.do(SYNC).code).toBe('OK');
    expectEvents(stage, watcher.events, { change: 'delete', kind: 'data', on: 'n', events: 'deleted n' }, zxid);
  });
});

describe('watches on a session stream that are restored on another replica after the change', () => {
  test.each(titled)('%s', (_, cell) => {
    const stage = new WatchFixture(cell.change);
    const watcher = world.session();
    expect(watcher.do(SYNC).code).toBe('OK');
    setWatch(watcher, cell, stage);
    watcher.disconnect();
    const seen = watcher.lastZxid;
    const zxid = stage.perform();
    watcher.attach(3);
    expect(watcher.do(encodeOperation(againAfter(seen, cell, stage))).code).toBe('OK');
    // As in ZooKeeper, a restored one-shot watch reports the deletion but not its original zxid.
    const isGone = cell.events === 'deleted n' && (cell.kind === 'data' || cell.kind === 'exists' || cell.kind === 'child');
    const at = isGone ? (watcher.events[0]?.zxid ?? 0) : zxid;
    expect(at).toBeGreaterThanOrEqual(zxid);
    expectEvents(stage, watcher.events, cell, at);
    watcher.disconnect();
  });
});

describe('events on a Watch stream', () => {
  interface Opened {
    readonly events: { type: string; path: string; zxid: number }[];
    cursor: Uint8Array;
    cancel(): void;
  }

  function open(replica: number, path: string, recursive: boolean, startCursor: Uint8Array): Opened {
    const { engine } = world.cluster.replica(replica);
    if (engine === null) throw new Error('the replica is down');
    const opened: Opened = { events: [], cursor: startCursor, cancel: () => undefined };
    let started = false;
    const { cancel } = engine.openWatch(
      { path, recursive, startCursor, types: [], minZxid: writer.lastZxid },
      {
        send: (bytes) => {
          const response = decodeWatchResponse(bytes);
          if (response === null) throw new Error('a response of the server could not be read');
          started = true;
          opened.events.push(...response.events);
          opened.cursor = response.events.at(-1)?.cursor ?? response.cursor;
        },
        backlogBytes: () => 0,
        end: (code) => {
          throw new Error(`the stream ended with ${code}`);
        },
      },
    );
    opened.cancel = () => {
      cancel();
    };
    world.cluster.clock.until(() => started);
    return opened;
  }

  const lasting = titled.filter(([, { kind }]) => kind === 'persistent' || kind === 'recursive');
  test.each(lasting)('%s, live and resumed from an earlier cursor', (_, cell) => {
    const stage = new WatchFixture(cell.change);
    const path = stage.at(cell.on);
    const live = open(1, path, cell.kind === 'recursive', new Uint8Array(0));
    live.events.length = 0;
    const before = live.cursor;
    const zxid = stage.perform();
    world.cluster.clock.run(100);
    expectEvents(stage, live.events, cell, zxid);
    live.cancel();
    const resumed = open(3, path, cell.kind === 'recursive', before);
    world.cluster.clock.run(100);
    expectEvents(stage, resumed.events, cell, zxid);
    resumed.cancel();
  });
});

afterAll(() => {
  world.cluster.assertHealthy();
  world.cluster.untilConverged();
});
