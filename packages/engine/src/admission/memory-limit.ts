import type { TreeMemory } from '@grove/tree';
import type { Context } from '../context';
import { cacheLimits } from './cache-budget';

const MIB = 1024 * 1024;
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
const HELD_EXTRA_BYTES = 64 * MIB;
/** Each value above 128 KiB needs a handle from a fixed-size pool. This many handles are reserved for in-flight writes. */
const LARGE_VALUES_LEFT_MIN = 2_000;
/**
 * The share of the memory limit for sessions and their streams, and the share by which they may exceed the limit, so that clients can
 * connect to remove data. A session with small identities may use `SMALL_SESSION.factor` times as much, so large tokens lock nobody out.
 */
const SESSIONS = { share: 1 / 3, excessShare: 1 / 8, minBytes: 16 * MIB };
const SMALL_SESSION = { identityBytes: 4 * 1024, factor: 1.5 };

/**
 * Enforces the memory limit for the replicated state. The limit is compared with the tree's own count of bytes in use, because the
 * process's resident memory includes garbage, and shrinks late after data is deleted.
 */
export class MemoryLimit {
  /** True if writes that grow the state must be rejected. */
  isReached = false;
  liveBytes = 0;
  private measured: TreeMemory | null = null;

  constructor(private readonly context: Context) {}

  /**
   * Compares memory usage with the limit. Must be called several times per second.
   */
  poll(): void {
    const maxBytes = this.context.options.memoryMaxBytes;
    const memory = this.memoryAfterShrinking();
    this.liveBytes = memory.liveBytes;
    this.measured = memory;
    // Caches do not count towards the limit: they shrink instead of causing writes to be rejected.
    const cacheBytes = memory.historyBytes + memory.valueBytes;
    const liveBytes = memory.liveBytes - cacheBytes;
    const heldBytes = memory.heldBytes - cacheBytes;
    const { largeValuesLeft } = memory;
    this.context.budget.onMeasured((maxBytes || Infinity) - liveBytes, memory.responseBytes / 2);
    if (maxBytes === 0 && largeValuesLeft >= 2 * LARGE_VALUES_LEFT_MIN) return;
    const limit = maxBytes === 0 ? Infinity : maxBytes;
    const share = this.isReached ? RECOVERY_SHARE : 1;
    const valuesLeftMin = this.isReached ? 2 * LARGE_VALUES_LEFT_MIN : LARGE_VALUES_LEFT_MIN;
    const isFull =
      liveBytes >= limit * share || heldBytes >= limit * HELD_SHARE_MAX * share + HELD_EXTRA_BYTES || largeValuesLeft < valuesLeftMin;
    if (isFull === this.isReached) return;
    this.isReached = isFull;
    const fields = { liveBytes, heldBytes, maxBytes, usage: this.usage };
    if (isFull) this.context.host.log('error', 'data has reached the memory limit; writes that add data are rejected', fields);
    else this.context.host.log('info', 'data is below the memory limit again', fields);
  }

  /** Returns the reason why `count` sessions may not each add identities of `bytes`, or null if they may. */
  sessionRefusal(bytes: number, count = 1): string | null {
    const { options, sessions, tree } = this.context;
    if (options.memoryMaxBytes === 0 || this.measured === null) return null;
    const { liveBytes, historyBytes, valueBytes, sessionBytes } = this.measured;
    const freeBytes = Math.max(0, options.memoryMaxBytes - (liveBytes - historyBytes - valueBytes - sessionBytes));
    const factor = bytes <= SMALL_SESSION.identityBytes ? SMALL_SESSION.factor : 1;
    const scaledBytes = factor * options.memoryMaxBytes;
    const maxBytes = Math.min(scaledBytes * SESSIONS.share, freeBytes + scaledBytes * SESSIONS.excessShare);
    const usedBytes = tree.sessionBytes + sessions.streamBytes;
    if (usedBytes + count * bytes <= Math.max(maxBytes, factor * SESSIONS.minBytes)) return null;
    return `sessions use ${Math.round(usedBytes / MIB)} MiB, which is all the memory available to them; close unused sessions, use tokens with fewer groups, or give the replicas more memory (--memory-max-bytes)`;
  }

  /** The memory of the znodes at the last poll. */
  get znodeBytes(): number {
    if (this.measured === null) return 0;
    const { liveBytes, historyBytes, valueBytes, sessionBytes, responseBytes, requestIdBytes } = this.measured;
    return liveBytes - historyBytes - valueBytes - sessionBytes - responseBytes - requestIdBytes;
  }

  /** Names what counts towards the limit, largest part first. */
  get usage(): string {
    if (this.measured === null) return '';
    const { sessionBytes, responseBytes, requestIdBytes } = this.measured;
    const parts: [string, number][] = [
      ['znodes', this.znodeBytes],
      ['sessions', sessionBytes],
      ['responses that clients have not acknowledged', responseBytes],
      ['request IDs', requestIdBytes],
    ];
    return parts
      .sort(([, one], [, other]) => other - one)
      .filter(([, bytes], rank) => rank === 0 || bytes >= MIB)
      .map(([name, bytes]) => `${Math.round(bytes / MIB)} MiB for ${name}`)
      .join(', ');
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
