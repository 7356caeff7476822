import { Feature } from '@grove/tree';
import { fakeContext } from '../testing/fake-context';
import { LogClock, type BlockStamp } from './log-clock';

const START_MS = 1_700_000_000_000;

/** A replica of a cluster whose wall clocks are exact. Times are relative to `START_MS`. */
class Replica {
  nowMs = 0;
  private readonly tree = { featureLevel: Feature.clockOffset, lastTimeMs: 0, clockOffsetMs: 0 };
  private readonly clock = new LogClock(
    fakeContext({
      tree: this.tree,
      clock: { nowMs: () => this.nowMs, wallMs: () => START_MS + this.nowMs },
      voterClocks: { evidence: () => ({ type: 'confirmed', wallMs: START_MS + this.nowMs }) },
    }),
  );

  /** Applies a block of another leader. The log clock observes only the blocks of the current term. */
  apply(timeMs: number, clockOffsetMs: number, isOfCurrentTerm = true): void {
    Object.assign(this.tree, { clockOffsetMs, lastTimeMs: START_MS + timeMs + clockOffsetMs });
    if (isOfCurrentTerm) this.clock.observe(START_MS + timeMs);
  }

  stamp(): BlockStamp {
    const { timeMs, clockOffsetMs } = this.clock.next();
    return { timeMs: timeMs - START_MS, clockOffsetMs };
  }
}

test.each([
  ['at once', 40_000, true],
  ['5 s late', 45_000, true],
  ['in a later term', 45_000, false],
])('a new leader does not count the clock correction of an earlier leader twice, if it applied it %s', (_, appliedMs, isOfCurrentTerm) => {
  const replica = new Replica();
  replica.apply(0, 0);
  // At 40 s, the log time of the earlier leader was 30 s behind, so it raised the offset.
  replica.nowMs = appliedMs;
  replica.apply(10_000, 30_000, isOfCurrentTerm);
  replica.nowMs = 46_000;
  expect(replica.stamp()).toEqual({ timeMs: 16_000, clockOffsetMs: null });
});

test('a new leader continues from a timestamp that already includes the clock correction', () => {
  const replica = new Replica();
  replica.apply(-3_600_000, 3_600_000);
  replica.nowMs = 600_000;
  expect(replica.stamp()).toEqual({ timeMs: -3_000_000, clockOffsetMs: null });
});

test.each([
  ['arrive', 'confirmed', 1],
  ['do not arrive', 'unverified', 200],
])('a restarted leader whose clock readings expired in a pause waits for new ones, which %s', (_, type, waitMs) => {
  let nowMs = 0;
  const evidence = { type: 'unverified', wallMs: START_MS };
  const clock = new LogClock(
    fakeContext({ tree: { appliedZxid: 5 }, clock: { nowMs: () => nowMs }, voterClocks: { evidence: () => evidence } }),
  );
  clock.beginLeading(5);
  nowMs = 10_000;
  expect(clock.canStamp()).toBe(false);
  evidence.type = type;
  nowMs += waitMs;
  expect(clock.canStamp()).toBe(true);
});
