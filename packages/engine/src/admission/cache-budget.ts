import type { CacheLimits } from '@grove/tree';

/** Target for data plus caches, as a fraction of the memory limit. It is below the alert threshold of 80%. */
const TARGET_SHARE = 0.75;
/** Fraction of the memory limit that each cache keeps even if the target is exceeded, so that watches can resume after a reconnect. */
const FLOOR_SHARE = 1 / 16;

/**
 * Returns the cache size limits for a tree that holds `dataBytes` of data. The change history has priority, because watches need it to
 * resume after a reconnect.
 */
export function cacheLimits(maxBytes: number, dataBytes: number, historyBytes: number): CacheLimits {
  const floor = maxBytes * FLOOR_SHARE;
  const availableBytes = maxBytes * TARGET_SHARE - dataBytes;
  return {
    historyBytes: Math.max(floor, availableBytes - floor),
    valueBytes: Math.max(Math.min(floor, maxBytes - dataBytes), availableBytes - historyBytes, 0),
    historyAclBytes: availableBytes > 0 ? Infinity : floor,
  };
}
