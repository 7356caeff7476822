import { setFlagsFromString } from 'node:v8';

/**
 * Heap growth allowed between major garbage collections, in percent. V8 counts buffer memory toward this growth. The object heap is small
 * (about 20 MB, because the tree is in typed arrays), but message buffers are allocated at 100 MB/s or more, so V8's default causes four
 * major collections per second. Those collections are unnecessary, because minor collections already free the buffers. See DESIGN.md,
 * "Garbage collection".
 */
const HEAP_GROWTH_PERCENT = 300;

/**
 * Bytes of bytecode that a function executes before V8 considers optimizing it (default 67,584). With the default, functions that run once
 * per message stay unoptimized for minutes. V8 12 (Node.js 22) and later count calls instead of bytes. Grove leaves their call threshold
 * unchanged, because lowering it had no net benefit. See DESIGN.md, "Compilation".
 */
const INTERRUPT_BUDGET_BYTES = 8_192;
const countsCalls = Number.parseInt(process.versions.v8, 10) >= 12;

/**
 * Keeps V8's young generation at its initial 2 MiB instead of letting it grow to 48 MiB. Few objects outlive one event loop iteration, so a
 * larger size only costs memory. See DESIGN.md, "Garbage collection".
 */
const NEW_SPACE_GROWTH_FACTOR = 1;
/** V8's default. */
const IMPORT_NEW_SPACE_GROWTH_FACTOR = 2;

/**
 * V8's inlining limits in bytes of bytecode, per function and in total (defaults 460 and 920). Applying a write calls about fifty small
 * functions, most of which are not inlined with the default limits. See DESIGN.md, "Compilation".
 */
const INLINED_BYTES_MAX = 1_000;
const INLINED_TOGETHER_BYTES_MAX = 3_000;

/**
 * Applies Grove's V8 settings. Call this function once, at the very start of the process. It does not change the heap limit
 * (`--max-old-space-size`).
 */
export function setUpV8(): void {
  setFlagsFromString(`--heap-growing-percent=${HEAP_GROWTH_PERCENT}`);
  setImporting(false);
  if (!countsCalls) setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET_BYTES}`);
}

/**
 * Lets the young generation grow during an import from ZooKeeper. A decoded batch fills the initial size, so it would survive every minor
 * collection and move to the old generation. V8 shrinks the young generation again when the process allocates little.
 */
export function setImporting(isImporting: boolean): void {
  setFlagsFromString(`--semi-space-growth-factor=${isImporting ? IMPORT_NEW_SPACE_GROWTH_FACTOR : NEW_SPACE_GROWTH_FACTOR}`);
}

/**
 * Raises V8's inlining limits. Call this function after the replica is ready, because the higher limits make compilation take longer, which
 * would slow startup.
 */
export function inlineMore(): void {
  setFlagsFromString(`--max-inlined-bytecode-size=${INLINED_BYTES_MAX}`);
  setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${INLINED_TOGETHER_BYTES_MAX}`);
}
