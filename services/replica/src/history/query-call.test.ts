import type { HistoryAccess, MissedEventsEnd, Refusal } from '@grove/engine';
import { HistoryError } from '@grove/history';
import { ErrorCode } from '@grove/wire';
import type * as MissedEvents from './missed-events';
import type * as Calls from './query-call';
import type { QueryDeps } from './query-deps';
import type { QueryProcess } from './query-process';
import { LONG_MS, QuerySlots } from './query-slots';

jest.mock('node:timers/promises', () => ({ setTimeout: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)) }));
const { PAUSE_MS_MAX, TURN_MS, missedEventsPort } = jest.requireActual<typeof MissedEvents>('./missed-events');
const { QueryCall, STALLED_MS } = jest.requireActual<typeof Calls>('./query-call');

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

const PART_MS = 10;
const view = { nowZxid: 9, identities: ['x509:CN=ann'], policy: null };
const pass = (ms: number): Promise<void> => jest.advanceTimersByTimeAsync(ms);

/** A replica with one slot, whose queries yield parts until they are cancelled or `failure` is set. */
function replica() {
  const point = { zxid: 5, timeMs: 0 };
  const info = {
    replica: 1,
    ranges: [{ first: point, last: point }],
    bytes: 0,
    maxBytes: 0,
    retentionMs: 1,
    inactiveReason: '',
    purgedZxid: 0,
  };
  const state = { info, running: 0, failure: null as HistoryError | null, flush: Promise.resolve() };
  async function* run(query: { type: string }, _view: unknown, signal: AbortSignal): AsyncGenerator {
    state.running += 1;
    try {
      for (let zxid = 6; ; zxid += 1) {
        await new Promise((resolve) => setTimeout(resolve, PART_MS));
        signal.throwIfAborted();
        if (state.failure !== null) throw state.failure;
        yield query.type === 'missedEvents' ? { events: [], position: { zxid, ordinal: 0 } } : new Uint8Array(512 * 1024);
      }
    } finally {
      state.running -= 1;
    }
  }
  const deps: QueryDeps = {
    history: { info: () => info, flush: () => state.flush },
    slots: new QuerySlots(2, 1),
    runner: { run } as unknown as QueryProcess,
  };
  return Object.assign(state, { deps });
}

function call(deps: QueryDeps, isReading = true) {
  const seen = { parts: 0, backlogBytes: 0, code: null as number | null, denials: [] as string[], revocation: null as Refusal | null };
  const access: HistoryAccess = {
    view,
    authenticated: [],
    countRejection: jest.fn(),
    revocation: () => seen.revocation,
    auditDenial: (operation, path) => seen.denials.push(`${operation} ${path}`),
  };
  const request = { path: '/a', at: null, depth: -1, withoutData: false };
  const query = new QueryCall(
    deps,
    {
      operation: 'readAt',
      path: '/a',
      admit: (done) => done({ ok: true, value: access }),
      responses: (run) => run({ type: 'readAt', request }),
    },
    {
      send: (part) => {
        seen.parts += 1;
        if (!isReading) seen.backlogBytes += part.length;
      },
      backlogBytes: () => seen.backlogBytes,
      end: (code) => (seen.code = code),
    },
  );
  return Object.assign(seen, { cancel: () => query.cancel() });
}

function replay(deps: QueryDeps, isReading: boolean) {
  const seen = { pages: 0, end: null as MissedEventsEnd | null };
  const read = missedEventsPort(deps).read({
    identity: 'user:alice',
    begin: () => ({ watches: [], after: { zxid: 5, ordinal: 0 }, view }),
    onPage: () => {
      seen.pages += 1;
      if (isReading) read.next();
    },
    onEnd: (end) => (seen.end = end),
  });
  return Object.assign(seen, { cancel: () => read.cancel() });
}

describe('a call', () => {
  test('pauses for a client that does not read, and ends after the long time limit', async () => {
    const { deps } = replica();
    const stalled = call(deps, false);
    await pass(2 * STALLED_MS.contended);
    expect(stalled).toMatchObject({ parts: 2, code: null });
    await pass(STALLED_MS.uncontended);
    expect(stalled).toMatchObject({ parts: 2, code: ErrorCode.THROTTLEDOP });
  });

  test('whose client does not read gives its slot to a waiting call', async () => {
    const { deps } = replica();
    const [stalled, , waiting] = [call(deps, false), call(deps), call(deps)];
    await pass(STALLED_MS.contended + 500);
    expect([stalled.code, waiting.code]).toEqual([ErrorCode.THROTTLEDOP, null]);
    expect(waiting.parts).toBeGreaterThan(0);
  });

  test.each([true, false])('sends nothing after it is revoked (the client reads: %s)', async (isReading) => {
    const state = replica();
    const revoked = call(state.deps, isReading);
    await pass(100);
    const { parts } = revoked;
    Object.assign(revoked, { backlogBytes: 0, revocation: { code: ErrorCode.AUTHFAILED, message: '' } });
    await pass(200);
    expect([revoked.parts, revoked.code, state.running]).toEqual([parts, ErrorCode.AUTHFAILED, 0]);
  });

  test.each([
    ['waits for a regular slot if it has sent nothing', 0, null],
    ['fails if it has sent a response', 100, ErrorCode.THROTTLEDOP],
  ])('that runs out of memory in an extra slot %s', async (_name, failsAfterMs, code) => {
    const state = replica();
    const long = call(state.deps, false);
    await pass(LONG_MS);
    const extra = call(state.deps);
    await pass(failsAfterMs);
    state.failure = new HistoryError(ErrorCode.THROTTLEDOP, '');
    await pass(5 * LONG_MS);
    expect([long.code, extra.code, state.running]).toEqual([null, code, 1]);
    const { parts } = extra;
    state.failure = null;
    long.cancel();
    await pass(LONG_MS);
    expect(extra.parts > parts).toBe(code === null);
  });

  test('ends after a purge', async () => {
    const state = replica();
    const stalled = call(state.deps, false);
    await pass(100);
    state.info.purgedZxid = 10;
    await pass(200);
    expect([stalled.code, state.running]).toEqual([ErrorCode.COMPACTED, 0]);
  });

  test('frees its slot after a cancellation, even if the flush hangs', async () => {
    const state = replica();
    state.flush = new Promise(() => undefined);
    const hanging = call(state.deps);
    await pass(100);
    state.flush = Promise.resolve();
    const next = call(state.deps);
    hanging.cancel();
    await pass(100);
    expect(next.parts).toBeGreaterThan(0);
  });

  test('is audited if it is denied', async () => {
    const state = replica();
    state.failure = new HistoryError(ErrorCode.NOAUTH, '');
    const denied = call(state.deps);
    await pass(100);
    expect(denied).toMatchObject({ code: ErrorCode.NOAUTH, denials: ['readAt /a'] });
  });
});

describe('a replay', () => {
  test('gives up its slot if its client takes no events', async () => {
    const state = replica();
    const paused = replay(state.deps, false);
    await pass(PAUSE_MS_MAX + 100);
    expect([paused.pages, paused.end, state.running]).toEqual([1, { type: 'interrupted' }, 0]);
  });

  test('keeps its slot until another query waits', async () => {
    const { deps } = replica();
    const long = replay(deps, true);
    await pass(2 * TURN_MS);
    expect(long.end).toBeNull();
    const [, waiting] = [call(deps), call(deps)];
    await pass(100);
    expect(long.end).toEqual({ type: 'interrupted' });
    await pass(2 * LONG_MS);
    expect(waiting.parts).toBeGreaterThan(0);
  });

  test('reports nothing after it is cancelled', async () => {
    const state = replica();
    const [running, queued] = [replay(state.deps, true), replay(state.deps, true)];
    await pass(100);
    const { pages } = running;
    queued.cancel();
    running.cancel();
    await pass(100);
    expect([running.pages, running.end, queued.pages, queued.end, state.running]).toEqual([pages, null, 0, null, 0]);
  });

  test('is possible only within the last range, and while the replica records', () => {
    const { deps, info } = replica();
    const port = missedEventsPort(deps);
    expect([port.retains(4), port.retains(5)]).toEqual([false, true]);
    info.inactiveReason = 'the disk is nearly full';
    expect(port.retains(5)).toBe(false);
  });
});

test("a call takes its slot under its session's identity", async () => {
  const { deps } = replica();
  const use = jest.spyOn(deps.slots, 'use');
  call(deps, false);
  await pass(PART_MS);
  expect(use.mock.calls[0]?.[1]).toBe('x509:CN=ann');
});
