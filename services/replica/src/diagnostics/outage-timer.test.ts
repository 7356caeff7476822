import { OutageTimer } from './outage-timer';

test('an outage is measured from its first sample, and starts again after it has ended', () => {
  const timer = new OutageTimer();
  expect(timer.sample({ hasLeader: false, absent: [] }, 1_000)).toEqual({ 'leaderless-ms': 0 });
  expect(timer.sample({ hasLeader: false, absent: [] }, 3_000)).toEqual({ 'leaderless-ms': 2_000 });
  expect(timer.sample({ hasLeader: true, absent: [2, 3] }, 4_000)).toEqual({ 'member-2-absent-ms': 0, 'member-3-absent-ms': 0 });
  expect(timer.sample({ hasLeader: true, absent: [3] }, 5_000)).toEqual({ 'member-3-absent-ms': 1_000 });
  expect(timer.sample({ hasLeader: true, absent: [2, 3] }, 6_000)).toEqual({ 'member-2-absent-ms': 0, 'member-3-absent-ms': 2_000 });
});
