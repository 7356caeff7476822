import type { TreeMemory } from '@grove/tree';
import type { Context } from '../context';
import { cacheLimits } from './cache-budget';

/** Hysteresis: writes are accepted again below this fraction of the limit. */
const RECOVERY_SHARE = 0.95;
/**
 * Limit on allocated memory, as a multiple of the memory limit. Allocated memory includes fragmentation: space freed by deletions can be
 * reused only by values of similar size. services/replica leaves headroom for fragmentation.
 */
const HELD_SHARE_MAX = 1.15;
/**
 * A fixed allowance that is added to the limit on allocated memory. It is needed because the allocator keeps a partly filled 1 MiB slab for
 * each size class.
 */
const HELD_EXTRA_BYTES = 64 * 1024 * 1024;
/** Each value above 128 KiB needs a handle from a fixed-size pool. This many handles are reserved for in-flight writes. */
const LARGE_VALUES_LEFT_MIN = 2_000;

/**
 * Enforces the memory limit for the replicated state. The limit is compared with the tree's own count of bytes in use, because the
 * process's resident memory does not shrink when data is deleted.
 */
export class MemoryLimit {
  /** True if writes that grow the state must be rejected. */
  isReached = false;
  liveBytes = 0;

  constructor(private readonly context: Context) {}

  /**
   * Compares memory usage with the limit. Must be called several times per second. services/replica leaves headroom for the writes that
   * arrive between calls.
   */
  poll(): void {
    const maxBytes = this.context.options.memoryMaxBytes;
    const memory = this.memoryAfterShrinking();
    this.liveBytes = memory.liveBytes;
    // Caches do not count towards the limit: they shrink instead of causing writes to be rejected.
    const cacheBytes = memory.historyBytes + memory.valueBytes;
    const liveBytes = memory.liveBytes - cacheBytes;
    const heldBytes = memory.heldBytes - cacheBytes;
    const { largeValuesLeft } = memory;
    if (maxBytes === 0 && largeValuesLeft >= 2 * LARGE_VALUES_LEFT_MIN) return;
    const limit = maxBytes === 0 ? Infinity : maxBytes;
    const share = this.isReached ? RECOVERY_SHARE : 1;
    const valuesLeftMin = this.isReached ? 2 * LARGE_VALUES_LEFT_MIN : LARGE_VALUES_LEFT_MIN;
    const isFull =
      liveBytes >= limit * share || heldBytes >= limit * HELD_SHARE_MAX * share + HELD_EXTRA_BYTES || largeValuesLeft < valuesLeftMin;
    if (isFull === this.isReached) return;
    this.isReached = isFull;
    const fields = { liveBytes, heldBytes, maxBytes };
    if (isFull)
      this.context.host.log('error', 'data has reached the memory limit; writes that add data are rejected until data is deleted', fields);
    else this.context.host.log('info', 'data is below the memory limit again', fields);
  }

  private memoryAfterShrinking(): TreeMemory {
    const { events, options, tree, watchBudget } = this.context;
    const before = tree.memory();
    if (options.memoryMaxBytes === 0) return before;
    const { liveBytes, historyBytes, valueBytes } = before;
    const limits = cacheLimits(options.memoryMaxBytes, liveBytes - historyBytes - valueBytes, historyBytes);
    // Event delivery and a setWatches request each hold a position in the history while they are in progress.
    const isHistoryInUse = events.isPending || watchBudget.hasReservations;
    tree.shrinkCaches(isHistoryInUse ? { ...limits, historyBytes: Infinity, historyAclBytes: Infinity } : limits);
    return tree.memory();
  }
}
