import { defaultEngineOptions, type EngineOptions } from '@grove/engine';
import { SeededRandom } from '@grove/test-kit';
import type { SimulationPlan } from './plan';
import { PRODUCTION_LIMITS } from './fixed-limits';

export type Timeouts = Pick<
  EngineOptions,
  'heartbeatIntervalMs' | 'electionTimeoutMsMin' | 'electionTimeoutMsMax' | 'quickElectionDelayMsMax' | 'persistStallMs'
>;

/** The lowest values that the replica's settings accept. */
const HEARTBEAT_INTERVAL_MS_MIN = 5;
const ELECTION_TIMEOUT_MS_MIN = 20;
const PERSIST_STALL_MS_MIN = 50;
export const SESSION_TIMEOUT_MS_MIN = 100;

const AGED_CHANCE = 0.15;
const AGED_REQUEST_ID_KEPT_MS = 10_000;

const SESSION_TIMEOUTS_MS = [400, 1_000, 1_000, 2_000, 2_000, 3_000, 3_000, 10_000];

export function defaultTimeouts(heartbeatIntervalMs: number): Timeouts {
  const { electionTimeoutMsMin, electionTimeoutMsMax, quickElectionDelayMsMax, persistStallMs } = defaultEngineOptions;
  return { heartbeatIntervalMs, electionTimeoutMsMin, electionTimeoutMsMax, quickElectionDelayMsMax, persistStallMs };
}

/** Replaces a plan's default timeouts, retention limits and leader preference with values that its seed draws. */
export function withDrawnSettings(plan: SimulationPlan): SimulationPlan {
  const random = new SeededRandom(plan.seed, 20);
  const ids = Array.from({ length: plan.replicas }, (_, at) => at + 1);
  const first = random.pick(ids);
  const preferred = random.chance(0.5) ? [first] : [first, random.pick(ids.filter((id) => id !== first))];
  const idleFromMs = random.between(3_000, 10_000);
  const hasOwnSessionTimeouts = random.chance(0.6);
  return {
    ...plan,
    ...drawTimeouts(plan, random.fork()),
    sessionTimeoutsMs: plan.sessionTimeoutsMs.map((usualMs, at) =>
      at === 0 && random.chance(0.03)
        ? SESSION_TIMEOUT_MS_MIN
        : hasOwnSessionTimeouts && random.chance(0.5)
          ? random.pick(SESSION_TIMEOUTS_MS)
          : usualMs,
    ),
    preferredLeaders: random.chance(0.3) ? preferred : [],
    limits: {
      requestIdsMax: random.chance(0.3) ? 1 + random.below(16) : PRODUCTION_LIMITS.requestIdsMax,
      requestIdKeptMs: random.chance(0.3) ? 500 + random.below(4_000) : PRODUCTION_LIMITS.requestIdKeptMs,
      preferenceWaitMs: random.chance(0.7) ? 500 + random.below(1_500) : PRODUCTION_LIMITS.preferenceWaitMs,
    },
    idlePeriod: random.chance(0.3) ? { fromMs: idleFromMs, untilMs: idleFromMs + random.between(5_000, 15_000) } : null,
    historyMaxBytes: random.chance(0.15) ? 1_000 + random.below(4_000) : plan.historyMaxBytes,
    // A response that exceeds the small limit on a client's backlog could never be delivered.
    largeWrites: random.chance(0.1) && !plan.smallBounds ? 1 + random.below(2) : 0,
  };
}

/** In some seeds, lets the cluster outlive its retention periods before the faults begin. Most faults are shorter than these periods. */
export function withDrawnAge(plan: SimulationPlan): SimulationPlan {
  if (!new SeededRandom(plan.seed, 22).chance(AGED_CHANCE)) return plan;
  const agingMs = AGED_REQUEST_ID_KEPT_MS + 2_000;
  return {
    ...plan,
    agingMs,
    faultsEndMs: agingMs + plan.faultsEndMs / 2,
    limits: { ...plan.limits, requestIdsMax: PRODUCTION_LIMITS.requestIdsMax, requestIdKeptMs: AGED_REQUEST_ID_KEPT_MS },
    historyMaxBytes: Math.min(plan.historyMaxBytes, 5_000),
    snapshotEveryEntries: Math.min(plan.snapshotEveryEntries, 60),
    idlePeriod: null,
    weights: { ...plan.weights, pauseLong: plan.weights.pauseLong + 4 },
  };
}

function drawTimeouts(plan: SimulationPlan, random: SeededRandom): Pick<SimulationPlan, 'timeouts' | 'network' | 'disk'> {
  const at = random.next();
  if (at < 0.7) return plan;
  const electionTimeoutMsMin =
    at < 0.73 ? ELECTION_TIMEOUT_MS_MIN : Math.round(at < 0.85 ? random.between(90, 300) : random.between(600, 4_000));
  const heartbeatIntervalMsMax = Math.floor(electionTimeoutMsMin / 3);
  const timeouts = {
    heartbeatIntervalMs: random.chance(0.7)
      ? heartbeatIntervalMsMax
      : Math.max(HEARTBEAT_INTERVAL_MS_MIN, Math.floor(heartbeatIntervalMsMax * random.between(0.5, 1))),
    electionTimeoutMsMin,
    electionTimeoutMsMax: random.chance(0.15) ? electionTimeoutMsMin : Math.ceil(electionTimeoutMsMin * random.between(1.2, 2)),
    quickElectionDelayMsMax: random.pick([0, 20, 20, electionTimeoutMsMin]),
    persistStallMs: random.pick([Math.max(PERSIST_STALL_MS_MIN, electionTimeoutMsMin), 2 * electionTimeoutMsMin + PERSIST_STALL_MS_MIN]),
  };
  // Raft makes progress only if messages and syncs take much less than an election timeout, so latencies shrink with the timeout.
  const scale = Math.min(1, electionTimeoutMsMin / defaultEngineOptions.electionTimeoutMsMin);
  const { network, disk } = plan;
  return {
    timeouts,
    network: { ...network, delayMsMax: Math.max(0.5, network.delayMsMax * scale), lateMs: network.lateMs * scale },
    disk: { ...disk, syncMs: Math.max(0.3, disk.syncMs * scale), slowMs: disk.slowMs * scale },
  };
}
