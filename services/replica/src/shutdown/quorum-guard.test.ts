import { eventLoopTime } from '@grove/test-kit';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { QuorumGuard } from './quorum-guard';
import { ShutdownDeadline } from './shutdown-deadline';

jest.useFakeTimers(eventLoopTime);

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Returns the guards of three voters that probe each other. Replicas in `down` do not respond. */
function createCluster(
  waitMs: number,
  stalled = 0,
): { guardOf: (replica: number) => QuorumGuard; down: Set<number>; logger: SilentLogger } {
  const members = [1, 2, 3].map((id) => ({ id, voter: true, incarnation: 'i', peerAddress: `r${id}:7420`, clientAddress: `r${id}:7410` }));
  const down = new Set<number>();
  const logger = new SilentLogger();
  const guards = new Map<number, QuorumGuard>();
  const guardOf = (replica: number): QuorumGuard => {
    const guard =
      guards.get(replica) ??
      new QuorumGuard({
        waitMs,
        logger,
        status: () => ({ ...new FakeEngine().state, replica, config: { members }, diskWaitingMs: replica === stalled ? 3_000 : 0 }),
        availabilityOf: (peer) => Promise.resolve(down.has(peer) ? null : guardOf(peer).availability),
        nowMs: () => performance.now(),
      });
    guards.set(replica, guard);
    return guard;
  };
  return { guardOf, down, logger };
}

test('the wait ends at its limit, logs its reason once, and is not repeated', async () => {
  const { guardOf, down, logger } = createCluster(700);
  down.add(1);
  await guardOf(3).waitUntilSpare();
  await guardOf(3).waitUntilSpare();
  expect(logger.lines.map(({ message }) => message)).toEqual([
    expect.stringContaining('replica 1 is down'),
    expect.stringContaining('stopped waiting'),
  ]);
});

test('a voter with a stalled disk does not count toward the quorum', async () => {
  const { guardOf, logger } = createCluster(700, 1);
  await guardOf(3).waitUntilSpare();
  expect(logger.lines[0]?.message).toContain('replica 1 is not caught up');
});

test('a later check waits for a voter that has failed since the first', async () => {
  const { guardOf, down } = createCluster(60_000);
  await guardOf(3).waitUntilSpare();
  expect([guardOf(3).availability, guardOf(3).cancel()]).toEqual(['leaving', false]);
  down.add(1);
  const spare = guardOf(3).waitUntilSpare();
  await pause(0);
  expect(guardOf(3).availability).toBe('waiting');
  down.clear();
  await spare;
  expect(guardOf(3).availability).toBe('leaving');
});

test('if two voters decide at the same moment, only one exits', async () => {
  const { guardOf } = createCluster(60_000);
  const waits = [2, 3].map((replica) => guardOf(replica).waitUntilSpare());
  await Promise.race(waits);
  await pause(0);
  expect([2, 3].map((replica) => guardOf(replica).availability).sort()).toEqual(['leaving', 'waiting']);
  expect([2, 3].filter((replica) => guardOf(replica).cancel())).toHaveLength(1);
  await Promise.all(waits);
});

test('time spent waiting does not count toward the shutdown timeout', async () => {
  let isExpired = false;
  const deadline = new ShutdownDeadline(
    20,
    () => performance.now(),
    () => (isExpired = true),
  );
  await deadline.suspendDuring(pause(50));
  expect(isExpired).toBe(false);
  await pause(50);
  expect(isExpired).toBe(true);
});
