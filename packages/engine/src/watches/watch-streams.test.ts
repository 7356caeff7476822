import { Tree, type Outcome } from '@grove/tree';
import { ErrorCode, decodeWatchResponse, encodeCursor, encodeOperation, type Operation } from '@grove/wire';
import type { WatchCall } from '../api';
import { Authenticator } from '../authentication/authenticator';
import { CallerIdentities } from '../authentication/caller';
import { defaultEngineOptions } from '../defaults';
import { ReadBarrier } from '../reads/read-barrier';
import { fakeContext } from '../testing/fake-context';
import { SubtreeMirror } from './subtree-mirror';
import { WatchStream } from './watch-stream';
import { WatchStreams } from './watch-streams';

/** Size of the change history: enough for three changes with two-byte paths. */
const HISTORY_BYTES = 110;
const END_OF_ZXID = 0xffffffff;

/**
 * What a stream has received: the paths of all events and, for each response, the cumulative event count and the position that the response
 * reported.
 */
interface Seen {
  readonly paths: string[];
  readonly progress: { readonly eventCount: number; readonly cursor: Uint8Array }[];
  endCode: number | null;
  backlogBytes: number;
}

/** A tree with Watch streams. Operations get consecutive zxids starting at 1. */
class Watched {
  readonly tree: Tree;
  isFresh = true;
  nowMs = 0;
  readonly streams: WatchStreams;
  private isFlushRequested = false;

  constructor(historyMaxBytes = HISTORY_BYTES) {
    this.tree = new Tree({ maxDataBytes: 1024, maxMultiParts: 10, historyMaxBytes });
    const context = fakeContext({
      options: { maxBacklogBytes: Infinity, historyMaxBytes },
      clock: { nowMs: () => this.nowMs, wallMs: () => this.nowMs },
      requestFlush: () => (this.isFlushRequested = true),
      tree: this.tree,
      callers: new CallerIdentities(defaultEngineOptions),
      watchBudget: { charge: () => () => undefined },
      fairness: { rateRefusal: () => null },
      lease: { allowsLocalReads: () => this.isFresh },
      values: { activate: () => undefined },
      commits: { onWatch: () => undefined },
    });
    this.streams = new WatchStreams(
      Object.assign(context, { barrier: new ReadBarrier(context), authenticator: new Authenticator(context) }),
    );
  }

  apply(operation: Operation): void {
    const buffer = encodeOperation(operation);
    const outcome: Outcome = { disposition: 'applied', code: 0, answer: new Uint8Array(0), repeated: false };
    const entry = {
      kind: 0,
      sessionId: 0,
      generation: 0,
      sequence: 0,
      acknowledgedSequence: 0,
      refusalCode: 0,
      requestId: new Uint8Array(0),
      caller: [],
      buffer,
      operationStart: 0,
      operationEnd: buffer.length,
    };
    this.tree.apply(this.tree.appliedZxid + 1, 1, { replica: 0, epoch: 0, number: 0 }, entry, outcome);
    expect(outcome.code).toBe(0);
  }

  /** Lets time pass, with a flush every 100 ms, and with the further flushes that are requested. */
  run(durationMs: number): void {
    for (const endMs = this.nowMs + durationMs; ; this.nowMs += 100) {
      for (this.isFlushRequested = true; this.isFlushRequested; this.streams.flush(this.nowMs)) this.isFlushRequested = false;
      if (this.nowMs >= endMs) return;
    }
  }

  /** Opens a stream, by default a recursive one on the root. `backlogBytes` simulates unread responses. */
  open(startCursor: Uint8Array, call: Partial<WatchCall> = {}): Seen {
    const seen: Seen = { paths: [], progress: [], endCode: null, backlogBytes: 0 };
    this.streams.open(
      { path: '/', recursive: true, startCursor, types: [], minZxid: 0, ...call },
      {
        send: (bytes) => {
          const response = decodeWatchResponse(bytes);
          seen.paths.push(...(response?.events ?? []).map(({ path }) => path));
          seen.progress.push({ eventCount: seen.paths.length, cursor: response?.cursor.slice() ?? new Uint8Array(0) });
        },
        backlogBytes: () => seen.backlogBytes,
        end: (code) => {
          seen.endCode = code;
        },
      },
    );
    return seen;
  }
}

function create(path: string): Extract<Operation, { type: 'create' }> {
  return { type: 'create', path, data: new Uint8Array(0), kind: 'persistent', sequential: false };
}

/** Zxid 1 created /a, /b and /c; zxid 2 created /d; zxid 3 created /e. The history has dropped /a and /b. */
function watchedPastItsHistory(): Watched {
  const watched = new Watched();
  watched.apply({ type: 'multi', parts: [create('/a'), create('/b'), create('/c')] });
  watched.apply(create('/d'));
  watched.apply(create('/e'));
  expect(watched.tree.history.firstZxid).toBe(2);
  return watched;
}

test('P7: resumes after a cursor if the history has all later changes', () => {
  const watched = watchedPastItsHistory();
  const seen = watched.open(encodeCursor(1, END_OF_ZXID));
  watched.streams.flush(0);
  expect(seen).toMatchObject({ paths: ['/d', '/e'], endCode: null });
});

test('P7, S38: fails with COMPACTED for a cursor older than the history, even within a partly retained zxid', () => {
  const watched = watchedPastItsHistory();
  for (const cursor of [encodeCursor(0, END_OF_ZXID), encodeCursor(1, 0)]) {
    const seen = watched.open(cursor);
    watched.streams.flush(0);
    expect(seen).toMatchObject({ paths: [], endCode: ErrorCode.COMPACTED });
  }
});

test('P7, S38, S40: a stalled reader uses no extra memory and gets COMPACTED once it falls out of the history', () => {
  const watched = new Watched();
  const seen = watched.open(new Uint8Array(0));
  watched.apply(create('/a'));
  watched.streams.flush(0);
  expect(seen.paths).toEqual(['/a']);
  seen.backlogBytes = 2 ** 30;
  for (const path of ['/b', '/c', '/d', '/e']) {
    watched.apply(create(path));
    watched.streams.flush(0);
  }
  expect(seen).toMatchObject({ paths: ['/a'], endCode: null });
  seen.backlogBytes = 0;
  watched.run(100);
  expect(seen).toMatchObject({ paths: ['/a'], endCode: ErrorCode.COMPACTED });
});

describe('S39 resuming from any reported cursor delivers exactly the remaining events', () => {
  function expectExact(watched: Watched, seen: Seen, all: readonly string[]): void {
    expect(seen.paths).toEqual(all.slice(0, seen.paths.length));
    for (const { eventCount, cursor } of seen.progress) {
      const resumed = watched.open(cursor);
      while (resumed.paths.length < all.length - eventCount) {
        const before = resumed.paths.length;
        watched.streams.flush(0);
        expect(resumed.paths.length).toBeGreaterThan(before);
      }
      watched.streams.flush(0);
      expect([eventCount, resumed.paths]).toEqual([eventCount, all.slice(eventCount)]);
    }
  }

  test('resumes correctly if one entry fills several responses', () => {
    const watched = new Watched(4 * 1024 * 1024);
    const paths = Array.from({ length: 10 }, (_, n) => `/${'n'.repeat(60_000)}${n}`);
    watched.apply(create('/first'));
    watched.apply({ type: 'multi', parts: paths.map(create) });
    const seen = watched.open(encodeCursor(0, END_OF_ZXID));
    watched.streams.flush(0);
    expect(seen.progress.length).toBeGreaterThan(2);
    expectExact(watched, seen, ['/first', ...paths]);
  });

  test("resumes correctly if many streams share one tick's budget and some advance only partly", () => {
    const watched = new Watched(4 * 1024 * 1024);
    const paths = Array.from({ length: 1_100 }, (_, n) => `/n${n}`);
    for (const path of paths) watched.apply(create(path));
    const streams = Array.from({ length: 40 }, () => watched.open(encodeCursor(0, END_OF_ZXID)));
    watched.streams.flush(0);
    const partial = streams.find((seen) => seen.paths.length > 0 && seen.paths.length < paths.length);
    if (partial === undefined) throw new Error('all went through in one turn');
    expectExact(watched, partial, paths);
  });
});

describe('among many streams', () => {
  const NOW = new Uint8Array(0);
  const set = (path: string): Operation => ({ type: 'setData', path, data: NOW, version: null });
  const responsesOf = (streams: readonly Seen[]): number => streams.reduce((sum, { progress }) => sum + progress.length, 0);

  /** Opens 2,000 streams of every kind, on the paths /other/N. */
  function crowded(historyMaxBytes = 2 ** 24) {
    const watched = new Watched(historyMaxBytes);
    for (const path of ['/a', '/b', '/other']) watched.apply(create(path));
    const others = Array.from({ length: 2_000 }, (_, n) =>
      watched.open(NOW, { path: `/other/${n}`, recursive: n % 2 === 0, initialState: n % 4 > 1, bookmarkIntervalMs: 60_000 }),
    );
    watched.run(0);
    return { watched, others };
  }

  afterEach(() => jest.restoreAllMocks());

  test('a write is read once, and only the streams that it concerns are served, also after a burst', () => {
    const { watched, others } = crowded();
    const seen = watched.open(NOW, { path: '/b' });
    watched.run(0);
    const [served, read] = [jest.spyOn(WatchStream.prototype, 'serve'), jest.spyOn(watched.tree.history, 'at')];
    for (let n = 0; n < 100; n += 1) {
      watched.apply(set('/a'));
      watched.run(0);
    }
    expect([served.mock.calls.length, read.mock.calls.length]).toEqual([0, 100]);
    watched.apply(set('/b'));
    for (let n = 0; n < 1_000; n += 1) watched.apply(set('/a'));
    for (const operation of [set('/b'), create('/other/1')]) watched.apply(operation);
    watched.streams.flush(0);
    expect([seen.paths, others[1]?.paths]).toEqual([['/b', '/b'], ['/other/1']]);
    expect([served.mock.calls.length, read.mock.calls.length]).toEqual([2, 100 + 1_003 + 3]);
  });

  test('a change below the depth of streams does not visit them', () => {
    const watched = new Watched(2 ** 24);
    for (const path of ['/u', '/u/a', '/u/a/b']) watched.apply(create(path));
    const [shallow, deep] = [1, 2].map((maxDepth) => watched.open(NOW, { path: '/u', initialState: true, maxDepth }));
    watched.run(0);
    const visited = jest.spyOn(SubtreeMirror.prototype, 'covers');
    watched.apply(set('/u/a/b'));
    watched.run(0);
    expect([...new Set(visited.mock.contexts)]).toMatchObject([{ levelMax: 3 }]);
    watched.apply(set('/u/a'));
    watched.run(0);
    expect([shallow?.paths.slice(2), deep?.paths.slice(3)]).toEqual([['/u/a'], ['/u/a/b', '/u/a']]);
  });

  test('an event does not wait for streams that resume from far behind', () => {
    const watched = new Watched(2 ** 24);
    for (let n = 0; n < 2_000; n += 1) watched.apply(create(`/${n}`));
    const seen = watched.open(NOW, { path: '/new' });
    const resumed = Array.from({ length: 200 }, () => watched.open(encodeCursor(0, END_OF_ZXID), { path: '/1999' }));
    for (let turn = 0; turn < 6; turn += 1) watched.streams.flush(0);
    watched.apply(create('/new'));
    watched.streams.flush(0);
    expect([seen.paths, resumed.at(-1)?.paths]).toEqual([['/new'], []]);
    watched.run(0);
    expect(resumed.map(({ paths }) => paths.join())).toEqual(resumed.map(() => '/1999'));
  });

  test('at most 1,000 bookmarks per second are sent beyond those requested', () => {
    const { watched, others } = crowded();
    watched.run(1_000);
    const before = responsesOf(others);
    for (let second = 0; second < 8; second += 1) {
      watched.apply(set('/a'));
      watched.run(1_000);
    }
    expect(responsesOf(others) - before).toBe(8_000);
  });

  test('P7: without a disk history, the last cursor of an idle stream stays in memory', () => {
    const { watched, others } = crowded(34 * 100);
    for (let second = 0; second < 6; second += 1) {
      for (let n = 0; n < 30; n += 1) watched.apply(set('/a'));
      watched.run(1_000);
      expect(watched.open(others[0]?.progress.at(-1)?.cursor ?? NOW, { path: '/b' }).endCode).toBeNull();
    }
    expect(watched.tree.history.oldestPosition).toBeGreaterThan(80);
  });
});

test('P7: an idle stream outlasts any number of unrelated changes, but not a change that was dropped unseen', () => {
  const watched = new Watched();
  const seen = watched.open(new Uint8Array(0), { path: '/z' });
  for (const path of ['/a', '/b', '/c', '/d', '/e', '/z']) {
    watched.run(0);
    watched.apply(create(path));
  }
  watched.run(0);
  expect(seen).toMatchObject({ paths: ['/z'], endCode: null });
  watched.apply({ type: 'multi', parts: ['/z/a', '/f', '/g', '/h'].map(create) });
  watched.run(0);
  expect(seen).toMatchObject({ paths: ['/z'], endCode: ErrorCode.COMPACTED });
});
