import type { Examination } from '@grove/wire';
import { ActivityLog } from './activity';
import { examination } from './examination.testkit';

function counts(replica: number, uptimeMs: number, reads: number, within: readonly number[]): Examination {
  const [ms1 = 0, ms2 = 0, ms10 = 0] = within;
  const figures = {
    'uptime-ms': uptimeMs,
    'reads-total-count': reads,
    'writes-total-count': ms10,
    'writes-within-10000-us-count': ms10,
    'writes-within-1000-us-count': ms1,
    'writes-within-2000-us-count': ms2,
  };
  return examination({ replica }, { figures });
}

test('computes rates between two polls, summed over all replicas', () => {
  const log = new ActivityLog();
  expect(log.add(1_000, [counts(1, 5_000, 100, [0, 0, 0]), counts(2, 9_000, 0, [7, 7, 7])])).toEqual([]);
  const [first] = log.add(3_000, [counts(1, 7_000, 300, [50, 100, 100]), counts(2, 11_000, 20, [7, 7, 7])]);
  expect(first).toEqual({ atMs: 3_000, readsPerSecond: 110, writesPerSecond: 50, medianWriteMs: 1, slowWriteMs: 1.98 });
});

test('resets the baseline after a replica restart or a long gap between polls', () => {
  const log = new ActivityLog();
  log.add(0, [counts(1, 900_000, 5_000, [9, 9, 9])]);
  expect(log.add(2_000, [counts(1, 1_000, 10, [0, 0, 0])])).toEqual([]);
  expect(log.add(4_000, [counts(1, 3_000, 30, [0, 0, 0])])).toMatchObject([
    { readsPerSecond: 10, writesPerSecond: 0, medianWriteMs: null },
  ]);
  expect(log.add(64_000, [counts(1, 63_000, 90, [0, 0, 0])])).toHaveLength(1);
  expect(log.add(400_000, [])).toEqual([]);
});
