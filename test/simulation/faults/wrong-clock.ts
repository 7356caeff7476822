import { Phase, type EventQueue } from '../environment/event-queue';
import type { SeededRandom } from '@grove/test-kit';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { Trace } from '../trace';

const STEP_EVERY_MS = 3_000;
const ERROR_MS_MAX = 7_200_000;

/** Repeatedly steps one replica's wall clock to a wrong time or back to the correct time, until `untilMs`. */
export function stepClock(replica: SimulatedReplica, queue: EventQueue, random: SeededRandom, untilMs: number, trace: Trace): void {
  queue.after(random.exponential(STEP_EVERY_MS), null, Phase.io, () => {
    const isOver = queue.nowMs >= untilMs;
    replica.clockErrorMs = isOver || random.chance(0.25) ? 0 : random.between(-ERROR_MS_MAX, ERROR_MS_MAX);
    trace.add(`r${replica.id}`, `wall clock is off by ${replica.clockErrorMs.toFixed(0)} ms`);
    if (!isOver) stepClock(replica, queue, random, untilMs, trace);
  });
}
