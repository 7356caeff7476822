import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { openAllocator, type Activity, type Allocator } from './allocator';
import { runEvery } from './poll-timer';

const MIB = 1024 * 1024;
/** A second is busy if the event loop works for longer than this. */
const BUSY_MS = 100;
/** The process is idle after this many seconds in a row that were not busy. */
const IDLE_SECONDS = 10;
/** The number of newly touched pages that is worth a release. */
const PAGE_FAULTS_MIN = 128;
/**
 * Each busy second postpones the collection by this much, up to the maximum, because a collection between two bursts of load can discard
 * optimized code that the second burst needs.
 */
const COLLECTION_GAP_SECONDS = 20;
const COLLECTION_GAP_SECONDS_MAX = 600;
/** Growth of the old generation that is worth a major collection. A light load causes that much in about two minutes. */
const GARBAGE_BYTES_MIN = 4 * MIB;
/** Collecting and trimming block the event loop in proportion to these sizes, so a larger process skips them. */
const HEAP_BYTES_MAX = 32 * MIB;
const RESIDENT_BYTES_MAX = 256 * MIB;
/** After deletions have freed this much, a process of any size returns it, unless its heap would take too long to collect. */
const FREED = { bytesMin: 32 * MIB, heapBytesMax: 128 * MIB };

/** Totals since the start of the process. */
interface Usage {
  readonly cpuMs: number;
  /** The time for which the event loop was not waiting for events. */
  readonly activeMs: number;
  readonly pageFaults: number;
}

export interface IdleMemoryDeps {
  readonly allocator: Allocator | null;
  /** Runs a major garbage collection. */
  collect(): void;
  /** If deletions have freed `bytesMin`, leaves that memory to the garbage collector and returns true. */
  releaseFreed(bytesMin: number): boolean;
  usage(): Usage;
  /** Returns the used size of V8's old generation. */
  heapBytes(): number;
  /** Throws if the process is out of file descriptors. */
  residentBytes(): number;
}

/** Returns unused memory to the kernel while the process is idle. See DESIGN.md, "Idle memory". */
export class IdleMemory {
  private activity: Activity | null = null;
  private quietSeconds = 0;
  private usage: Usage;
  /** The number of page faults at the last release. */
  private releasedFaults = 0;
  private collectedBytes = 0;
  private secondsUntilCollection = 0;
  private isTrimDue = false;

  constructor(private readonly deps: IdleMemoryDeps) {
    this.usage = deps.usage();
  }

  /** Call once per second. */
  poll(): void {
    const usage = this.deps.usage();
    // CPU time alone would count the compiler's threads, and active time alone would count waiting for a core.
    const workMs = Math.min(usage.cpuMs - this.usage.cpuMs, usage.activeMs - this.usage.activeMs);
    this.usage = usage;
    this.secondsUntilCollection = Math.max(0, this.secondsUntilCollection - 1);
    const isBusy = workMs > BUSY_MS;
    this.quietSeconds = isBusy ? 0 : this.quietSeconds + 1;
    if (isBusy) {
      this.become('busy');
      this.secondsUntilCollection = Math.min(COLLECTION_GAP_SECONDS_MAX, this.secondsUntilCollection + COLLECTION_GAP_SECONDS);
    }
    if (this.quietSeconds >= IDLE_SECONDS) this.returnFreed();
    if (this.quietSeconds < IDLE_SECONDS || usage.pageFaults - this.releasedFaults < PAGE_FAULTS_MIN) return;
    this.releasedFaults = usage.pageFaults;
    if (!this.isSmall()) return;
    this.become('idle');
    if (this.secondsUntilCollection === 0) this.collectGarbage();
    this.deps.allocator?.trim();
    // Releasing memory is not load.
    this.usage = this.deps.usage();
  }

  /** Trims one second after the collection, because V8 frees buffers in the background. */
  private returnFreed(): void {
    if (this.isTrimDue) this.deps.allocator?.trim();
    this.isTrimDue = this.deps.heapBytes() <= FREED.heapBytesMax && this.deps.releaseFreed(FREED.bytesMin);
    if (this.isTrimDue) this.deps.collect();
    this.usage = this.deps.usage();
  }

  private become(activity: Activity): void {
    if (activity !== this.activity) this.deps.allocator?.tune(activity);
    this.activity = activity;
  }

  private isSmall(): boolean {
    try {
      return this.deps.residentBytes() <= RESIDENT_BYTES_MAX;
    } catch {
      return false;
    }
  }

  private collectGarbage(): void {
    const bytes = this.deps.heapBytes();
    this.collectedBytes = Math.min(this.collectedBytes, bytes);
    if (bytes > HEAP_BYTES_MAX || bytes - this.collectedBytes < GARBAGE_BYTES_MIN) return;
    this.deps.collect();
    this.collectedBytes = this.deps.heapBytes();
  }
}

export function startIdleMemory(releaseFreed: IdleMemoryDeps['releaseFreed']): void {
  const memory = new IdleMemory({
    releaseFreed,
    allocator: openAllocator(process.env),
    // Only a context that is created after `--expose-gc` was set has this function.
    collect: runInNewContext('gc') as () => void,
    usage: () => {
      const { userCPUTime, systemCPUTime, minorPageFault } = process.resourceUsage();
      return {
        cpuMs: (userCPUTime + systemCPUTime) / 1_000,
        activeMs: performance.eventLoopUtilization().active,
        pageFaults: minorPageFault,
      };
    },
    heapBytes: () =>
      getHeapSpaceStatistics().reduce((sum, space) => sum + (space.space_name.startsWith('new_') ? 0 : space.space_used_size), 0),
    residentBytes: () => process.memoryUsage.rss(),
  });
  runEvery(1_000, () => memory.poll());
}
