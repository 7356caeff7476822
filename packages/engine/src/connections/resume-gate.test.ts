import { fakeContext } from '../testing/fake-context';
import type { BufferedConnection } from './session-connection';
import { ResumeGate } from './resume-gate';

const MIB = 1024 * 1024;

test('after a pause, the output of all sessions together is held up to 32 MiB, and flushed once the replica has caught up', () => {
  const [first, second] = [{ id: 1 }, { id: 2 }] as unknown as [BufferedConnection, BufferedConnection];
  const barriers: { onBarrier(): void }[] = [];
  const flushed: BufferedConnection[] = [];
  const gate = new ResumeGate(
    fakeContext({
      runningClock: { observe: () => undefined, recentPauses: { totalMs: 1_200 } },
      barrier: { linearizable: (waiter: { onBarrier(): void }) => barriers.push(waiter) },
      freshness: { isFresh: () => false },
      lag: { moveMs: 0 },
      frames: { markDirty: (connection: BufferedConnection) => flushed.push(connection) },
    }),
  );
  expect([gate.holds(first, 20 * MIB), gate.holds(second, 12 * MIB), gate.holds(second, 1)]).toEqual([true, true, false]);
  expect([barriers.length, flushed]).toEqual([1, []]);
  barriers[0]?.onBarrier();
  expect(flushed).toEqual([first, second]);
});
