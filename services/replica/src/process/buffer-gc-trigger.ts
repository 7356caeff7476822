import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { processMemoryBytes } from '../configuration/process-memory';
import { runEvery } from './poll-timer';

const MIB = 1024 * 1024;
const POLL_INTERVAL_MS = 250;
/**
 * Growth in buffer memory that triggers a garbage collection, as a fraction of the process's memory. The resulting threshold is clamped to
 * the bounds below.
 */
const GROWTH_SHARE = 1 / 16;
const GROWTH_BYTES_MIN = 24 * MIB;
const GROWTH_BYTES_MAX = 256 * MIB;
/** Values count as large if this many bytes of log have fewer than `LARGE_ENTRIES_MAX` entries. */
const MINOR_EVERY_BYTES = 4 * MIB;
const LARGE_ENTRIES_MAX = 256;

type Collect = (options?: { readonly type: 'minor' }) => void;

let collect: Collect | undefined;
let logged = { bytes: 0, entries: 0 };

/**
 * Forces garbage collection when buffer memory grows, so that unreachable buffers do not occupy memory that is needed for data.
 * V8 lets its heap grow severalfold between major collections (`v8-settings.ts`), and buffers account for most of that growth. Without this
 * class, loading 1.2 GiB of data at startup took 2.3 GiB of memory. The cost is one collection of a small heap each time buffer memory
 * grows by the threshold.
 */
export class BufferGcTrigger {
  private minBytes = 0;
  readonly stop: () => void;

  constructor(
    private readonly growthBytesMax: number,
    readonly collect: Collect,
    private readonly bufferBytes: () => number = () => process.memoryUsage().arrayBuffers,
  ) {
    this.stop = runEvery(POLL_INTERVAL_MS, () => this.poll(), 1_000);
  }

  poll(): void {
    if (!this.hasGrown()) return;
    // Try a minor collection first, because most buffers (messages and disk reads) are short-lived.
    this.collect({ type: 'minor' });
    if (!this.hasGrown()) return;
    this.collect();
    this.minBytes = this.measure();
  }

  /**
   * Measures buffer memory. A failed measurement is treated as no growth: `process.memoryUsage()` opens a file, so it throws if the
   * open-file limit is reached.
   */
  private measure(): number {
    try {
      return this.bufferBytes();
    } catch {
      return this.minBytes;
    }
  }

  private hasGrown(): boolean {
    const bytes = this.measure();
    this.minBytes = Math.min(this.minBytes, bytes);
    return bytes - this.minBytes > this.growthBytesMax;
  }
}

/**
 * Counts what is written to the log and applied. Large values allocate too few objects to cause a minor collection, so V8 would mark the
 * whole heap to free their buffers. This function forces a minor one instead.
 */
export function countLogged(bytes: number, entries: number): void {
  logged.bytes += bytes;
  logged.entries += entries;
  if (logged.bytes < MINOR_EVERY_BYTES) return;
  if (logged.entries < LARGE_ENTRIES_MAX) setImmediate(() => collect?.({ type: 'minor' }));
  logged = { bytes: 0, entries: 0 };
}

export function startBufferGcTrigger(): BufferGcTrigger {
  setFlagsFromString('--expose-gc');
  collect = runInNewContext('gc') as Collect;
  setFlagsFromString('--no-expose-gc');
  return new BufferGcTrigger(Math.min(GROWTH_BYTES_MAX, Math.max(GROWTH_BYTES_MIN, processMemoryBytes() * GROWTH_SHARE)), collect);
}
