import { stallsOf, type Observations, type Sample } from './stalls';

const sample = (zxid: number, sentMs: number, doneMs = sentMs): Sample => ({ zxid, sentMs, doneMs });
const ticks = [sample(1, 0), sample(2, 1_000), sample(3, 2_000)];
const PROMPT: Observations = { ticks, writes: [], reads: ticks, events: ticks, endMs: 5_000, disconnected: 0, sessionsLost: 0 };

test.each<[string, Partial<Observations>, object]>([
  ['prompt responses', {}, {}],
  ['a slow write', { writes: [sample(1, 0, 10), sample(2, 10, 710)] }, { writeMs: 700 }],
  ['prompt reads of old data', { reads: [sample(1, 0), sample(1, 3_000), sample(3, 3_500)] }, { readMs: 2_500, stalenessMs: 2_000 }],
  ['a read that is never answered', { reads: [...ticks, sample(0, 2_100, 5_000)] }, { readMs: 2_900 }],
  ['events that stop', { events: [sample(1, 0)] }, { eventMs: 4_000 }],
])('measures %s', (_, observed, expected) => {
  expect(stallsOf({ ...PROMPT, ...observed })).toEqual({ writeMs: 0, readMs: 0, eventMs: 0, stalenessMs: 0, ...expected });
});
