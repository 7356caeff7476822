import { createRequire } from 'node:module';

/** How many request IDs the replicas retain, and for how long. */
export interface Retention {
  readonly requestIdsMax: number;
  readonly requestIdKeptMs: number;
}

const limits = createRequire(__filename)('@grove/tree/dist/state/request-ids') as { REQUEST_IDS_MAX: number; REQUEST_ID_KEPT_MS: number };

export const PRODUCTION_RETENTION: Retention = { requestIdsMax: limits.REQUEST_IDS_MAX, requestIdKeptMs: limits.REQUEST_ID_KEPT_MS };

/**
 * Calls `run` with the tree patched to use these limits, so that a fault of a few seconds can outlast them. The limits are not settings,
 * because they must be the same on all replicas.
 */
export function withRetention<T>(retention: Retention, run: () => T): T {
  setLimits(retention);
  try {
    return run();
  } finally {
    setLimits(PRODUCTION_RETENTION);
  }
}

function setLimits({ requestIdsMax, requestIdKeptMs }: Retention): void {
  limits.REQUEST_IDS_MAX = requestIdsMax;
  limits.REQUEST_ID_KEPT_MS = requestIdKeptMs;
}
