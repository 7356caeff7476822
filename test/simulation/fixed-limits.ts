import { createRequire } from 'node:module';

/** Limits that are not settings, and that are too long for a run to reach. */
export interface FixedLimits {
  /** How many request IDs the replicas retain, and for how long. */
  readonly requestIdsMax: number;
  readonly requestIdKeptMs: number;
  /** How long a preferred voter must have been healthy before the first transfer to it. */
  readonly preferenceWaitMs: number;
}

const load = createRequire(__filename);
const requestIds = load('@grove/tree/internal/state/request-id-limits') as {
  REQUEST_IDS_MAX: number;
  REQUEST_ID_KEPT_MS: number;
  REQUEST_ID_KEPT_MS_MIN: number;
};
const preference = load('@grove/engine/internal/defaults') as { PREFERRED_VOTER_STABLE_MS: number };

const MINIMUM_SHARE = requestIds.REQUEST_ID_KEPT_MS_MIN / requestIds.REQUEST_ID_KEPT_MS;

export const PRODUCTION_LIMITS: FixedLimits = {
  requestIdsMax: requestIds.REQUEST_IDS_MAX,
  requestIdKeptMs: requestIds.REQUEST_ID_KEPT_MS,
  preferenceWaitMs: preference.PREFERRED_VOTER_STABLE_MS,
};

/** Calls `run` with the modules patched to use these limits, so that a fault of a few seconds can outlast them. */
export function withLimits<T>(limits: FixedLimits, run: () => T): T {
  setLimits(limits);
  try {
    return run();
  } finally {
    setLimits(PRODUCTION_LIMITS);
  }
}

function setLimits({ requestIdsMax, requestIdKeptMs, preferenceWaitMs }: FixedLimits): void {
  requestIds.REQUEST_IDS_MAX = requestIdsMax;
  requestIds.REQUEST_ID_KEPT_MS = requestIdKeptMs;
  requestIds.REQUEST_ID_KEPT_MS_MIN = requestIdKeptMs * MINIMUM_SHARE;
  preference.PREFERRED_VOTER_STABLE_MS = preferenceWaitMs;
}
