import { oldestKept } from './retention';

const HOUR = 3_600_000;
const YEAR = 8_760;

test.each([
  ['the newest snapshot that is at least as old as the retention', [0, 6, 12, 18, 24, 30, 36], 2],
  ['every snapshot if none is old enough', [0, 6, 12], 0],
  ['most of the period after the clock jumps forward', [0, 6, 12, 18, 24, YEAR], 2],
  ['the whole period after the clock jumps back', [YEAR, YEAR + 6, YEAR + 12, YEAR + 18, YEAR + 24, YEAR + 30, 0], 1],
  ['two snapshots after a long downtime', [0, YEAR], 0],
])('a retention of 24 hours keeps %s', (_, hours, oldest) => {
  const snapshots = hours.map((hour, index) => ({ key: '', index, timeMs: hour * HOUR, chain: 0, loggedIndex: index }));
  expect(oldestKept(snapshots, 24 * HOUR)?.index).toBe(oldest);
});
