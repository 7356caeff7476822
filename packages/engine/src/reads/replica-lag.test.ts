import { RunningClock } from '../consensus/running-clock';
import { defaultEngineOptions } from '../defaults';
import { ReplicaLag } from './replica-lag';

/** Returns when a follower first counts as stale, as behind and as cut off, if it neither applies a commit nor hears from the leader. */
function onsets(sessions: number) {
  let nowMs = 0;
  const lag = new ReplicaLag(defaultEngineOptions, new RunningClock({ nowMs: () => nowMs }));
  const found: Record<string, number> = {};
  for (; nowMs < 10_000; nowMs += 50) {
    lag.evaluate(false, 2, 1, 0, sessions);
    for (const flag of ['isStale', 'isBehind', 'isCutOff'] as const) if (lag[flag]) found[flag] ??= nowMs;
  }
  return found;
}

test.each([
  [0, { isStale: 1_050, isBehind: 1_050, isCutOff: 1_500 }],
  [60_000, { isStale: 1_050, isBehind: 4_050, isCutOff: 4_500 }],
])('P13 a replica with %i sessions waits as long as moving them would take, but stops serving reads on time', (sessions, expected) => {
  expect(onsets(sessions)).toEqual(expected);
});

test.each([
  [0, 50, false],
  [0, 150, true],
  [400, 50, false],
  [400, 150, true],
])(
  'P13 after an election of %i ms, a former leader with overdue writes that trails for %i ms is behind: %s',
  (electionMs, trailingMs, isBehind) => {
    let nowMs = 0;
    const lag = new ReplicaLag(defaultEngineOptions, new RunningClock({ nowMs: () => nowMs }));
    lag.onLeading(1_500);
    lag.evaluate(true, 1, 1, 0, 0);
    for (; nowMs <= electionMs + trailingMs; nowMs += 50) {
      if (nowMs >= electionMs)
        lag.onHeartbeat(2, { commitIndex: 2, delayMs: 0, receivedBytes: 0, receivedMessages: nowMs, durableIndex: 0 });
      lag.evaluate(false, 2, 1, 0, 0);
    }
    expect(lag.isBehind).toBe(isBehind);
  },
);

/** Returns whether a former leader that applies nothing is behind, after each 50 ms of a successor with the given delays. */
function formerLeaderIsBehind(pendingMs: number, successorDelaysMs: readonly (number | 'no leader')[]) {
  let nowMs = 0;
  const lag = new ReplicaLag(defaultEngineOptions, new RunningClock({ nowMs: () => nowMs }));
  lag.onLeading(pendingMs);
  lag.evaluate(true, 1, 1, 0, 0);
  return successorDelaysMs.map((delayMs) => {
    if (delayMs === 'no leader') lag.onRoleChanged(3, true);
    else lag.onHeartbeat(2, { commitIndex: 2, delayMs, receivedBytes: 0, receivedMessages: nowMs, durableIndex: 0 });
    lag.evaluate(false, 2, 1, 0, 0);
    nowMs += 50;
    return lag.isBehind;
  });
}

test('P13 a former leader keeps its clients while its successor commits nothing either', () => {
  expect(formerLeaderIsBehind(1_500, [0, 50, 100, 150, 200, 250])).not.toContain(true);
});

test('P13 a former leader that is behind stays behind during the next election', () => {
  expect(formerLeaderIsBehind(900, [0, 0, 0, 0, 'no leader'])).toEqual([false, false, false, true, true]);
});

test.each([
  ['was never slow', 0, 0, 1_050],
  ['was slow before the lag began', 900, -100, 1_050],
  ['was slow too, but has caught up', 900, 800, 1_950],
  ['was slow for longer than the limit', 5_000, 800, 2_050],
])('P13 if the leader %s (%i ms, until %i ms), a lagging follower is behind after %i ms', (_, delayMs, untilMs, expectedMs) => {
  let nowMs = -500;
  const lag = new ReplicaLag(defaultEngineOptions, new RunningClock({ nowMs: () => nowMs }));
  while (!lag.isBehind && nowMs < 10_000) {
    nowMs += 50;
    const commitIndex = nowMs < 0 ? 1 : 2;
    const progress = { commitIndex, delayMs: nowMs <= untilMs ? delayMs : 0, receivedBytes: 0, receivedMessages: nowMs, durableIndex: 0 };
    lag.onHeartbeat(commitIndex, progress);
    lag.evaluate(false, commitIndex, 1, 0, 0);
  }
  expect(nowMs).toBe(expectedMs);
});

test('P13 a follower keeps the allowance for a slow leader during an election', () => {
  let nowMs = 0;
  const lag = new ReplicaLag(defaultEngineOptions, new RunningClock({ nowMs: () => nowMs }));
  for (; nowMs <= 1_200; nowMs += 50) {
    if (nowMs === 1_100) lag.onRoleChanged(2, true);
    if (nowMs < 1_100) lag.onHeartbeat(2, { commitIndex: 2, delayMs: 900, receivedBytes: 0, receivedMessages: nowMs, durableIndex: 0 });
    lag.evaluate(false, 2, 1, 0, 0);
  }
  expect(lag.isBehind).toBe(false);
});

test.each([
  ['falls slowly and ends', (nowMs: number) => (nowMs > 800 ? 0 : 900 - nowMs / 10), 1_200, 1_950],
  ['falls by more than half and ends', (nowMs: number) => (nowMs > 1_100 ? 0 : nowMs > 100 ? 450 : 1_000), 1_200, 2_250],
  ['halves and stays', (nowMs: number) => (nowMs > 100 ? 400 : 800), 1_600, 1_650],
])("P13 a follower is allowed the leader's longest delay during its lag, if that delay %s", (_, delayAt, lagMs, expectedMs) => {
  let nowMs = 0;
  const lag = new ReplicaLag(defaultEngineOptions, new RunningClock({ nowMs: () => nowMs }));
  // The index is the time of the commit, so the follower's lag grows to `lagMs` and then stays there.
  while (!lag.isBehind && nowMs < 10_000) {
    nowMs += 50;
    lag.onHeartbeat(nowMs, { commitIndex: nowMs, delayMs: delayAt(nowMs), receivedBytes: 0, receivedMessages: nowMs, durableIndex: 0 });
    lag.evaluate(false, nowMs, Math.max(0, nowMs - lagMs), 0, 0);
  }
  expect(nowMs).toBe(expectedMs);
});
