import { explainQueue, type QueueDescription } from './queue-report';

const counts = { ready: 0, delayed: 0, active: 0, dead: 0, waiting: 0, oldestAgeMs: 0, nowMs: 100_000, zxid: 1 };
const idle: QueueDescription = { ...counts, activeItems: [], failedItems: [], deadLetters: [] };
const item = { item: 'a', priority: 0, dataPrefix: new Uint8Array(0), dataLength: 0, attempts: 1, error: '', worker: 'w', sessionId: 1 };
const working = (sinceMs: number, untilMs: number) => ({ active: 1, activeItems: [{ ...item, sinceMs, untilMs }] });

test.each<[string, Partial<QueueDescription>, string[]]>([
  ['an empty queue', { waiting: 2 }, ['no items']],
  ['items without a worker', { ready: 3 }, ['no worker']],
  ['items that an idle worker is about to take', { ready: 1, waiting: 1 }, []],
  ['a backlog', { ready: 3, ...working(99_000, 0) }, ['all workers are busy']],
  ['an overdue item', working(0, 99_000), ['past its processing deadline']],
  ['a long item within its deadline', working(0, 101_000), []],
  ['a long item without a deadline', working(0, 0), ['without a processing deadline']],
  ['an item in its backoff', { delayed: 1 }, ['backoff']],
  ['dead letters', { dead: 1 }, ['no items', 'grove queue dead']],
])('explains %s', (_, state, phrases) => {
  expect(explainQueue({ ...idle, ...state })).toEqual(phrases.map((phrase): unknown => expect.stringContaining(phrase)));
});
