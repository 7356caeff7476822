import { setFlagsFromString } from 'node:v8';
import type { Activity } from './allocator';

/**
 * Heap growth allowed between major garbage collections, in percent. V8 counts buffer memory toward this growth. The object heap is small
 * (about 20 MB, because the tree is in typed arrays), but message buffers are allocated at 100 MB/s or more, so V8's default causes four
 * major collections per second. Those collections are unnecessary, because minor collections already free the buffers. See DESIGN.md,
 * "Garbage collection".
 */
const HEAP_GROWTH_PERCENT = 300;
/** Heap growth allowed without load, in percent. V8 always allows a few MiB. See DESIGN.md, "Idle memory". */
const IDLE_HEAP_GROWTH_PERCENT = 10;

/**
 * Keeps V8's young generation at its initial 2 MiB instead of letting it grow to 48 MiB. Few objects outlive one event loop iteration, so a
 * larger size only costs memory. See DESIGN.md, "Garbage collection".
 */
const NEW_SPACE_GROWTH_FACTOR = 1;

/**
 * V8's inlining limits in bytes of bytecode, per function and in total (defaults 460 and 920). A read or a write calls about fifty small
 * functions, most of which are not inlined with the default limits. See DESIGN.md, "Compilation".
 */
const INLINED_BYTES_MAX = 1_000;
const INLINED_TOGETHER_BYTES_MAX = 4_500;

/** V8 optimizes a function after about this many calls. See DESIGN.md, "Compilation". */
const EARLY_CALLS = 2_000;
const LATE_CALLS = 10_000;

const V8_DEFAULTS = { newSpaceGrowthFactor: 2, inlinedBytes: 460, inlinedTogetherBytes: 920 } as const;

/**
 * From this many session and Watch streams on, the young generation may grow. The cost of a minor collection rises with the size of the heap, and
 * frequent ones would take a third of the CPU time during a mass reconnect.
 */
const MANY_STREAMS = 15_000;

const phase = { isReady: false, isImporting: false, streams: 0 };

/**
 * Applies Grove's V8 settings. Call this function once, at the very start of the process. It does not change the heap limit
 * (`--max-old-space-size`).
 */
export function setUpV8(): void {
  setHeapGrowth('busy');
  applyFlags();
}

/** Takes effect at the next major collection, in which V8 computes the threshold for the one after it. */
export function setHeapGrowth(activity: Activity): void {
  setFlagsFromString(`--heap-growing-percent=${activity === 'busy' ? HEAP_GROWTH_PERCENT : IDLE_HEAP_GROWTH_PERCENT}`);
}

/** Takes effect for each function when it is next compiled, or has used up its current threshold. */
export function setOptimizingEarly(isEarly: boolean): void {
  setFlagsFromString(`--invocation-count-for-turbofan=${isEarly ? EARLY_CALLS : LATE_CALLS}`);
}

/**
 * Restores V8's defaults during an import from ZooKeeper. A decoded batch would fill the small young generation, and move to the old one.
 * More inlining would only lengthen the compilation of code that runs once per batch.
 */
export function setImporting(isImporting: boolean): void {
  phase.isImporting = isImporting;
  applyFlags();
}

/**
 * Raises V8's inlining limits. Call this function after the replica is ready, because the higher limits make compilation take longer, which
 * would slow startup.
 */
export function inlineMore(): void {
  phase.isReady = true;
  applyFlags();
}

/** Must be called when a session or Watch stream opens (1) or closes (-1). */
export function countStream(change: 1 | -1): void {
  const hadMany = phase.streams >= MANY_STREAMS;
  phase.streams += change;
  const hasMany = phase.streams >= MANY_STREAMS;
  if (hasMany !== hadMany) applyFlags();
}

function applyFlags(): void {
  const { isReady, isImporting } = phase;
  setFlagsFromString(
    `--semi-space-growth-factor=${isImporting || phase.streams >= MANY_STREAMS ? V8_DEFAULTS.newSpaceGrowthFactor : NEW_SPACE_GROWTH_FACTOR}`,
  );
  if (!isReady) return;
  setFlagsFromString(`--max-inlined-bytecode-size=${isImporting ? V8_DEFAULTS.inlinedBytes : INLINED_BYTES_MAX}`);
  setFlagsFromString(
    `--max-inlined-bytecode-size-cumulative=${isImporting ? V8_DEFAULTS.inlinedTogetherBytes : INLINED_TOGETHER_BYTES_MAX}`,
  );
}
