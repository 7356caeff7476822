import { SplitQuorum } from './split-quorum';

const PERIOD_MS = 500;

/** Replica 1 leads. Replica 2 replies to heartbeats but lacks committed entries, and replica 3 only acknowledges appends. */
function setUp() {
  const second = { repliedMs: 0, receivedBytes: 0, durableIndex: 5 };
  const members = [1, 2, 3].map((id) => ({ id, voter: true, incarnation: '', peerAddress: '', clientAddress: '' }));
  const raft = {
    term: 1,
    commitIndex: 10,
    timeoutFactor: 1,
    config: { members },
    matchIndexOf: (id: number) => (id === 2 ? 5 : 10),
    lastHeartbeatReplyMsOf: (id: number) => (id === 2 ? second.repliedMs : 0),
  };
  const progress = {
    forwardsOf: () => ({ delayMs: 0, bytes: 0 }),
    trafficWith: (id: number) => (id === 2 ? second.receivedBytes : 0),
    durableIndexOf: (id: number) => (id === 2 ? second.durableIndex : 10),
  };
  const split = new SplitQuorum(raft, progress, 1, PERIOD_MS);
  let nowMs = 0;
  split.poll(nowMs);
  const afterPeriod = (durationMs = PERIOD_MS): number | undefined => {
    second.repliedMs = nowMs += durationMs;
    return split.poll(nowMs);
  };
  return { second, raft, afterPeriod };
}

test('names the voter that still replies, after two periods', () => {
  const { afterPeriod } = setUp();
  expect([afterPeriod(), afterPeriod()]).toEqual([undefined, 2]);
});

test('ignores a single period, however long a pause has made it', () => {
  const { second, afterPeriod } = setUp();
  expect(afterPeriod(10_000)).toBeUndefined();
  second.receivedBytes += 1;
  expect([afterPeriod(), afterPeriod()]).toEqual([undefined, undefined]);
});

test('waits while a slow transfer makes progress', () => {
  const { second, afterPeriod } = setUp();
  for (let period = 0; period < 5; period++) {
    second.receivedBytes += 100;
    expect(afterPeriod()).toBeUndefined();
  }
});

test('starts again in a new term', () => {
  const { raft, afterPeriod } = setUp();
  afterPeriod();
  raft.term += 1;
  expect([afterPeriod(), afterPeriod(), afterPeriod()]).toEqual([undefined, undefined, 2]);
});
