import { History } from '../history';
import { checkTimestamps } from './timestamps';

function violationsOf(note: string, timesMs: readonly number[]): number {
  const history = new History([
    { type: 'run', seed: 1, replicas: 3, text: '', address: '127.0.0.1' },
    { type: 'note', text: note, atMs: 0 },
  ]);
  const calls = timesMs.map((mtimeMs, at) => ({ answer: { code: 0, outcome: { stat: { czxid: 0, mzxid: at + 1, mtimeMs } } } }));
  const report = jest.fn();
  checkTimestamps(Object.assign(history, { calls }), report);
  return report.mock.calls.length;
}

test.each([
  ['a minority', 'clocks jumped: 1 by -60 min', [9, 5], 1],
  ['a majority', 'clocks jumped: 1 by -60 min, 3 by -1 min', [9, 5], 0],
  ['a majority, with more steps than clocks', 'clocks jumped: 1 by -60 min, 3 by -1 min', [9, 5, 2, 1], 1],
])('timestamps that step back after a clock jump of %s', (_name, note, timesMs, expected) => {
  expect(violationsOf(note, timesMs)).toBe(expected);
});
