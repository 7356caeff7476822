import { defaultEngineOptions, type EngineOptions } from '@grove/engine';
import { SUPERUSER } from '../invariants/final-state';
import type { SimulationPlan } from '../plan';
import { SESSION_TIMEOUT_MS_MIN } from '../settings';

/** Interval between scans for expired container and TTL znodes. It is short enough that some of these znodes are deleted during a run. */
const REAP_INTERVAL_MS = 1_500;

/** Replica limits that are small enough for queues to fill up during a run. */
const SMALL_BOUNDS = {
  maxClientBacklogBytes: 20_000,
  maxPendingBytes: 20_000,
  maxWaitingBytes: 20_000,
  historyMaxBytes: 2_500,
  maxOutstandingRequests: 100,
  identityWindow: 4,
  identityRateMax: 200,
};

export const memberOf = (id: number) => ({ id, peerAddress: `r${id}:7420`, clientAddress: `r${id}:7410` });

/** Builds a replica's engine options from the seed's plan. */
export function engineOptionsOf(plan: SimulationPlan, id: number, members: EngineOptions['initialMembers']): EngineOptions {
  return {
    ...defaultEngineOptions,
    ...plan.timeouts,
    historyMaxBytes: plan.historyMaxBytes,
    ...(plan.smallBounds && SMALL_BOUNDS),
    replica: id,
    preferredLeaders: plan.preferredLeaders,
    superuserX509: SUPERUSER.slice(5),
    initialMembers: members,
    form: true,
    sessionTimeoutMsMin: SESSION_TIMEOUT_MS_MIN,
    // The reaper's entries would keep the log from being idle during a lull.
    reapIntervalMs: plan.idlePeriod === null ? REAP_INTERVAL_MS : defaultEngineOptions.reapIntervalMs,
    snapshotEveryEntries: plan.snapshotEveryEntries,
    logKeepEntries: plan.logKeepEntries,
    appendWindowBytes: plan.appendWindowBytes,
    appendMessageBytesMax: plan.appendMessageBytesMax,
    logCacheBytes: plan.logCacheBytes,
    blockBytesMax: plan.blockBytesMax,
  };
}
