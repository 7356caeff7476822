import { SeededRandom } from '@grove/test-kit';
import { EventQueue } from '../environment/event-queue';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { FaultContext } from './fault-context';
import { Stalls } from './stalls';

test('repeated stalls end with their fault period, although the next period moves the end', () => {
  const queue = new EventQueue();
  const pausedUntilMs: number[] = [];
  const replica = { id: 1, pause: (durationMs: number) => pausedUntilMs.push(queue.nowMs + durationMs) } as unknown as SimulatedReplica;
  const stalls = new Stalls({
    queue,
    random: new SeededRandom(1),
    plan: { timeouts: { electionTimeoutMsMin: 200, electionTimeoutMsMax: 400 } },
    trace: { enabled: false },
    users: { clients: [] },
    disturbed: () => undefined,
  } as unknown as FaultContext);
  stalls.endMs = 10_000;
  stalls.repeatedly(replica, 60_000);
  while (queue.step(9_999));
  stalls.endMs = 60_000;
  while (queue.step(60_000));
  expect(pausedUntilMs.length).toBeGreaterThan(1);
  expect(Math.max(...pausedUntilMs)).toBeLessThanOrEqual(10_000);
});
