import { checkOrder, type Rule } from './check-order';
import { INITIAL, type AppliedChange, type CallRecord, type Outcome } from './history';

const change = (zxid: number, data: string, path = '/a'): AppliedChange => ({ zxid, path, data });
const write = (value: string, outcome: Outcome | number, more: Partial<CallRecord> = {}): CallRecord => ({
  paths: ['/a'],
  value,
  outcome: typeof outcome === 'number' ? { type: 'written', zxid: outcome } : outcome,
  watch: null,
  ...more,
});
const read = (data: string, zxid: number, more: Partial<CallRecord> = {}): CallRecord => ({
  paths: ['/a'],
  outcome: { type: 'read', data, zxid },
  watch: null,
  ...more,
});
const polled = (eventCount: number): Partial<CallRecord> => ({ watch: { index: 0, eventCount } });
const cached = (value: string | null): Partial<CallRecord> => ({ cached: value });

const UNKNOWN: Outcome = { type: 'unknown' };
const FAILED: Outcome = { type: 'failed', error: 'TIMEOUT' };
const [X, Y, Z] = [change(2, 'x'), change(3, 'y'), change(4, 'z')];
const MULTI = [X, change(2, 'x', '/b')];
const BOTH: Partial<CallRecord> = { paths: ['/a', '/b'] };
const ON_B: Partial<CallRecord> = { paths: ['/b'] };
const XY = [write('x', 2), write('y', 3)];

interface Case {
  readonly applied: AppliedChange[];
  readonly calls?: CallRecord[];
  /** The calls of a second client. */
  readonly other?: CallRecord[];
  readonly events?: AppliedChange[];
  readonly afterZxid?: number;
}

function brokenRules({ applied, calls = [], other = [], events = [], afterZxid = 1 }: Case): Rule[] {
  const clients = [
    { name: 'one', calls, watches: [{ afterZxid, events }] },
    { name: 'other', calls: other, watches: [] },
  ];
  return checkOrder([change(1, INITIAL), change(1, INITIAL, '/b'), ...applied], clients).map(({ rule }) => rule);
}

test.each<[string, Case]>([
  [
    'ordered calls, events and cache updates',
    {
      applied: [X, Y],
      events: [X, Y],
      calls: [write('x', 2, { ...polled(1), ...cached('x') }), read('x', 2, cached('y')), write('y', 3, cached('y'))],
    },
  ],
  ['an unknown write that was applied in order', { applied: [X, Y], calls: [write('x', UNKNOWN), read('x', 2), write('y', 3)] }],
  ['unknown and failed writes that were not applied', { applied: [], calls: [write('x', UNKNOWN), write('y', FAILED), read(INITIAL, 1)] }],
  ["a read that lags behind another client's write", { applied: [X], other: [write('x', 2)], calls: [read(INITIAL, 1)] }],
  ['a cache that lags while it reloads', { applied: [X], calls: [write('x', 2, { cached: INITIAL, cacheReloading: true })] }],
  ['an event without data', { applied: [X], calls: [write('x', 2, polled(1))], events: [change(2, '')] }],
  ['a watch that started before its guaranteed start', { applied: [X, Y], calls: XY, events: [X, Y], afterZxid: 2 }],
  ['a multi', { applied: MULTI, events: MULTI, calls: [write('x', 2, { ...BOTH, ...polled(2) })] }],
])('accepts %s', (_, history) => expect(brokenRules(history)).toEqual([]));

test.each<[string, Rule, Case]>([
  ['a value that no client wrote', 'write of no client', { applied: [X] }],
  ['an acknowledged write that was not applied', 'write lost', { applied: [], calls: [write('x', 2)] }],
  ['a write that was applied twice', 'write doubled', { applied: [X, change(3, 'x')], calls: [write('x', 2)] }],
  ['an unknown write that was applied twice', 'write doubled', { applied: [X, change(3, 'x')], calls: [write('x', UNKNOWN)] }],
  ['half of a multi', 'wrong result', { applied: [X], calls: [write('x', 2, BOTH)] }],
  ["another write's result", 'wrong result', { applied: [X], calls: [write('x', 3)] }],
  ['a read of a value that was never applied', 'wrong result', { applied: [], calls: [read('x', 2)] }],
  ['a failed write that was applied', 'failed write applied', { applied: [X], calls: [write('x', FAILED)] }],
  ['swapped writes', 'write out of order', { applied: [X, Y], calls: [write('y', 3), write('x', 2)] }],
  ['an unknown write after a later write', 'write applied late', { applied: [X, Y], calls: [write('y', UNKNOWN), write('x', 2)] }],
  ['an unknown write after a later read', 'write applied late', { applied: [X], calls: [write('x', UNKNOWN), read(INITIAL, 1)] }],
  ["a read that misses the client's write", 'stale read', { applied: [X], calls: [write('x', 2), read(INITIAL, 1)] }],
  ['a read that goes back in time', 'stale read', { applied: [X, Y], other: XY, calls: [read('y', 3), read('x', 2)] }],
  [
    'a read that is older than a read of another znode',
    'stale read',
    { applied: [X, change(3, 'y', '/b')], other: [write('x', 2), write('y', 3, ON_B)], calls: [read('y', 3, ON_B), read(INITIAL, 1)] },
  ],
  ['a read that sees a later write', 'read of a later write', { applied: [X], calls: [read('x', 2), write('x', 2)] }],
  ['a read that sees a later unknown write', 'read of a later write', { applied: [X], calls: [read('x', 2), write('x', UNKNOWN)] }],
  ['a missing first event', 'wrong event', { applied: [X, Y], calls: XY, events: [Y] }],
  ['a gap between events', 'wrong event', { applied: [X, Y, Z], calls: [...XY, write('z', 4)], events: [X, Z] }],
  ['a repeated event', 'wrong event', { applied: [X, Y], calls: XY, events: [X, X, Y] }],
  ['swapped events', 'wrong event', { applied: [X, Y], calls: XY, events: [Y, X] }],
  ['an event with the wrong data', 'wrong event', { applied: [X], calls: [write('x', 2)], events: [change(2, 'y')] }],
  ["an event after its write's result", 'event after its data', { applied: [X], calls: [write('x', 2, polled(0))], events: [X] }],
  ['an event after a read', 'event after its data', { applied: [X, Y], other: XY, calls: [read('y', 3, polled(1))], events: [X, Y] }],
  [
    'half the events of a multi',
    'event after its data',
    { applied: MULTI, events: MULTI, calls: [write('x', 2, { ...BOTH, ...polled(1) })] },
  ],
  ['a cache that lags behind a result', 'stale cache', { applied: [X], calls: [write('x', 2, cached(INITIAL))] }],
  ['a cache that lacks a znode', 'stale cache', { applied: [], calls: [read(INITIAL, 1, cached(null))] }],
  [
    'a cache that goes back in time',
    'stale cache',
    { applied: [X], other: [write('x', 2)], calls: [read(INITIAL, 1, cached('x')), read(INITIAL, 1, cached(INITIAL))] },
  ],
])('rejects %s', (_, rule, history) => expect(brokenRules(history)).toEqual([rule]));
