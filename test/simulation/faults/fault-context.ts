import type { SeededRandom } from '@grove/test-kit';
import type { Clients } from '../clients/clients';
import type { EventQueue } from '../environment/event-queue';
import type { SimulatedNetwork } from '../environment/simulated-network';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { SimulationPlan } from '../plan';
import type { Trace } from '../trace';

/** The parts of a run that faults act on. */
export interface FaultContext {
  readonly plan: SimulationPlan;
  readonly queue: EventQueue;
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  readonly replicas: readonly SimulatedReplica[];
  readonly users: Clients;
  readonly trace: Trace;
  /** Reports that these replicas are impaired until `untilMs`. */
  disturbed(replicas: readonly number[], untilMs: number): void;
}

/** Returns a duration in [minMs, maxMs), or occasionally one that outlasts session timeouts and the retention limits of most seeds. */
export function drawDurationMs({ random, plan }: FaultContext, minMs: number, maxMs: number): number {
  return random.chance(plan.longFaultChance) ? random.between(6_000, 20_000) : random.between(minMs, maxMs);
}
