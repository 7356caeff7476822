import type { TreeOptions } from '@grove/tree';
import type { EngineOptions } from '../options';

/**
 * The tree's limits must be the same on all replicas, so they are fixed at the highest configurable values. Each replica enforces its
 * configured limits when it admits a request (see `admission.ts`).
 */
const MAX_DATA_BYTES = 64 * 1024 * 1024;
const MAX_MULTI_PARTS = 1_000_000;

export function treeOptions(options: EngineOptions): TreeOptions {
  const { historyMaxBytes, valueHistoryMaxBytes } = options;
  return { maxDataBytes: MAX_DATA_BYTES, maxMultiParts: MAX_MULTI_PARTS, historyMaxBytes, valueHistoryMaxBytes };
}
