import { invalidReference } from './invalid-reference';

/**
 * A slab allocator for paths and data. With 1 MiB slabs, a million znodes are a few hundred buffers for the garbage collector instead of
 * two million objects.
 *
 * Each slab holds blocks of one size class. Classes grow in steps of 16 bytes up to 512, then in four steps per doubling up to 128 KiB, so
 * at most a fifth of a block is wasted. Larger values get a dedicated slab. An empty slab returns to a pool shared by all classes.
 * Fragmented slabs are reclaimed by compaction (`beginCompaction`), which the owner of the references must drive.
 *
 * A reference is an unsigned 32-bit number: slab number × 65,536 + offset in 16-byte units. Reference 0 is the empty value.
 */

const SLAB_BYTES = 1 << 20;
const UNIT_BITS = 4;
const SLAB_UNITS = SLAB_BYTES >>> UNIT_BITS;
const SMALL_BYTES_MAX = 512;
const CLASSED_BYTES_MAX = 128 * 1024;
const SMALL_CLASSES = SMALL_BYTES_MAX >>> UNIT_BITS;
const CLASS_COUNT = SMALL_CLASSES + 8 * 4 + 1;
const SLABS_MAX = 65_535;
/**
 * Maximum number of empty slabs (1 MiB buffers) kept for reuse. The garbage collector is slow to free slabs, so without a pool, deleting
 * znodes and then creating new ones would temporarily need twice the memory.
 */
const POOLED_SLABS_MAX = 128;
/**
 * Compaction evacuates a slab (moves its values to other slabs) if at most this fraction of the slab is in use and its size class has at
 * least EVACUATE_SLABS_MIN such slabs.
 */
const EVACUATE_USAGE_MAX = 3 / 4;
const EVACUATE_SLABS_MIN = 4;
/** Maximum number of slabs evacuated per compaction pass. Moved data takes twice the space until its old slab is empty. */
const EVACUATE_SLABS_MAX = 64;
/** Up to this many bytes, copying in a loop is faster than using `subarray` and `set`. */
const LOOP_COPY_BYTES_MAX = 160;

class Slab {
  used = 0;
  /** Offset of the first block on the free list, or -1. Free blocks are linked through their first word. */
  freeHead = -1;
  /** Offset of the first byte that has never been allocated. */
  fresh = 0;
  sizeClass = 0;
  /** Block size, or 0 if the slab holds a single large value. */
  blockBytes = 0;
  next: Slab | null = null;
  previous: Slab | null = null;
  listed = false;
  /** True while compaction moves blocks out of this slab. No new blocks are allocated in the slab during that time. */
  isEvacuating = false;
  readonly words: Int32Array;

  constructor(
    readonly number: number,
    readonly bytes: Uint8Array,
  ) {
    this.words = new Int32Array(bytes.buffer);
  }
}

function sizeClassOf(length: number): number {
  if (length <= SMALL_BYTES_MAX) {
    return (length + 15) >>> UNIT_BITS;
  }
  const exponent = 31 - Math.clz32(length - 1);
  const step = 1 << (exponent - 2);
  const steps = Math.ceil((length - (1 << exponent)) / step);
  return SMALL_CLASSES + (exponent - 9) * 4 + steps;
}

function blockBytesOf(sizeClass: number): number {
  if (sizeClass <= SMALL_CLASSES) {
    return sizeClass << UNIT_BITS;
  }
  const exponent = 9 + ((sizeClass - SMALL_CLASSES - 1) >> 2);
  const steps = ((sizeClass - SMALL_CLASSES - 1) & 3) + 1;
  return (1 << exponent) + steps * (1 << (exponent - 2));
}

/** Copies source[start, end) to target at `position`. */
export function copyBytes(source: Uint8Array, start: number, end: number, target: Uint8Array, position: number): void {
  if (end - start <= LOOP_COPY_BYTES_MAX) {
    for (let from = start, to = position; from < end; from += 1, to += 1) {
      target[to] = source[from] ?? 0;
    }
  } else {
    target.set(source.subarray(start, end), position);
  }
}

/** Minimum source size, in bytes, for copying through a DataView. For a smaller source, creating the view costs more than it saves. */
const VIEWED_BYTES_MIN = 1024;

export class ByteArena {
  private readonly slabs: (Slab | undefined)[] = [undefined];
  private readonly freeNumbers: number[] = [];
  private readonly pool: Slab[] = [];
  /** For each size class, a list of the slabs that have free blocks. */
  private readonly slabsWithSpace: (Slab | null)[] = new Array<Slab | null>(CLASS_COUNT).fill(null);
  /**
   * The buffer that was most recently copied from. Its DataView is cached, because many values are copied from the same log block or
   * snapshot chunk.
   */
  private source: Uint8Array | null = null;
  private sourceView: DataView = new DataView(new ArrayBuffer(0));
  /** Total size of all slabs, including unused space. */
  reservedBytes = 0;
  /** The largest `reservedBytes` since the last release. */
  private peakBytes = 0;

  /** Total size of the allocated blocks. Iterates over all slabs, so avoid calling it on the hot path. */
  get usedBytes(): number {
    let bytes = 0;
    for (const slab of this.slabs) {
      if (slab !== undefined) {
        bytes += slab.blockBytes === 0 ? slab.bytes.length : slab.used * slab.blockBytes;
      }
    }
    return bytes;
  }

  /** Total size of the empty slabs in the pool. */
  get pooledBytes(): number {
    return this.pool.length * SLAB_BYTES;
  }

  /** If the arena has shrunk by `bytesMin` since the last release, leaves its empty slabs to the garbage collector and returns true. */
  release(bytesMin: number): boolean {
    if (this.peakBytes - this.reservedBytes + this.pooledBytes < bytesMin) return false;
    for (const slab of this.pool.splice(0)) this.drop(slab);
    this.peakBytes = this.reservedBytes;
    return true;
  }

  /**
   * Starts a compaction pass by selecting the sparsely used slabs that should be emptied. Returns false if there are none. Until
   * `endCompaction` is called, `relocate` moves blocks out of the selected slabs.
   */
  beginCompaction(): boolean {
    const sparse = new Map<number, Slab[]>();
    for (const slab of this.slabs) {
      // Skip slabs that are still being filled for the first time.
      if (slab === undefined || !slab.listed || slab.fresh + slab.blockBytes <= SLAB_BYTES) continue;
      if (slab.used * slab.blockBytes > SLAB_BYTES * EVACUATE_USAGE_MAX) continue;
      sparse.getOrInsert(slab.sizeClass, []).push(slab);
    }
    const chosen = [...sparse.values()].filter((slabs) => slabs.length >= EVACUATE_SLABS_MIN).flat();
    chosen.sort((a, b) => a.used * a.blockBytes - b.used * b.blockBytes);
    for (const slab of chosen.slice(0, EVACUATE_SLABS_MAX)) {
      this.unlist(slab);
      slab.isEvacuating = true;
    }
    return chosen.length > 0;
  }

  /**
   * Moves an allocated block to another slab if compaction is emptying its current slab. Returns the block's reference, which changes if
   * the block was moved.
   */
  relocate(reference: number, length: number): number {
    if (reference === 0 || length > CLASSED_BYTES_MAX || !this.slabOf(reference).isEvacuating) return reference;
    const from = this.offsetOf(reference);
    const to = this.allocate(length);
    copyBytes(this.bytesOf(reference), from, from + length, this.bytesOf(to), this.offsetOf(to));
    this.free(reference, length);
    return to;
  }

  /** Ends a compaction pass. Blocks that were not relocated stay in place. */
  endCompaction(): void {
    for (const slab of this.slabs) {
      if (slab?.isEvacuating !== true) continue;
      slab.isEvacuating = false;
      if (slab.freeHead >= 0) this.list(slab);
    }
  }

  /** Number of slabs that can still be allocated. Each value above 128 KiB needs a slab of its own. */
  get slabsLeft(): number {
    return SLABS_MAX + 1 - this.slabs.length + this.freeNumbers.length;
  }

  /**
   * Copies bytes into the arena and returns a reference to the copy. The caller must also keep the length, because `free` needs both the
   * reference and the length.
   */
  store(source: Uint8Array, start: number, end: number): number {
    const length = end - start;
    if (length === 0) {
      return 0;
    }
    const reference = this.allocate(length);
    this.copyIn(reference, source, start, end);
    return reference;
  }

  /** Copies bytes into the block at `reference`. Uses unaligned 32-bit reads, which is three times as fast as copying byte by byte. */
  private copyIn(reference: number, source: Uint8Array, start: number, end: number): void {
    const { bytes, words } = this.slabOf(reference);
    const offset = this.offsetOf(reference);
    if (end - start > SMALL_BYTES_MAX || source.length < VIEWED_BYTES_MIN || end + 15 > source.length) {
      copyBytes(source, start, end, bytes, offset);
      return;
    }
    if (source !== this.source) {
      this.source = source;
      this.sourceView = new DataView(source.buffer, source.byteOffset, source.length);
    }
    // The loop below may copy up to 15 extra bytes from the source. This is harmless, because the extra bytes fit in the allocated block
    // and are never read.
    const view = this.sourceView;
    for (let from = start, to = offset >>> 2; from < end; from += 16, to += 4) {
      const a = view.getInt32(from, true);
      const b = view.getInt32(from + 4, true);
      const c = view.getInt32(from + 8, true);
      const d = view.getInt32(from + 12, true);
      words[to] = a;
      words[to + 1] = b;
      words[to + 2] = c;
      words[to + 3] = d;
    }
  }

  /** Replaces a value, reusing its block if the size class is unchanged. */
  replace(reference: number, oldLength: number, source: Uint8Array, start: number, end: number): number {
    const length = end - start;
    if (
      reference !== 0 &&
      length > 0 &&
      length <= CLASSED_BYTES_MAX &&
      oldLength <= CLASSED_BYTES_MAX &&
      sizeClassOf(length) === sizeClassOf(oldLength)
    ) {
      this.copyIn(reference, source, start, end);
      return reference;
    }
    this.free(reference, oldLength);
    return this.store(source, start, end);
  }

  /**
   * Returns the bytes of the slab that contains the referenced block. The block starts at `offsetOf(reference)`. The result is valid until
   * the block is freed.
   */
  bytesOf(reference: number): Uint8Array {
    return this.slabOf(reference).bytes;
  }

  /** Like `bytesOf`, but returns the slab as 32-bit words. The block starts at word `offsetOf(reference) >>> 2`. */
  wordsOf(reference: number): Int32Array {
    return this.slabOf(reference).words;
  }

  offsetOf(reference: number): number {
    return (reference & (SLAB_UNITS - 1)) << UNIT_BITS;
  }

  equals(reference: number, length: number, other: Uint8Array, start: number): boolean {
    const bytes = this.bytesOf(reference);
    const offset = this.offsetOf(reference);
    // Compare backwards, because paths usually differ near the end.
    for (let i = length - 1; i >= 0; i -= 1) {
      if (bytes[offset + i] !== other[start + i]) {
        return false;
      }
    }
    return true;
  }

  free(reference: number, length: number): void {
    if (reference === 0) {
      return;
    }
    const slab = this.slabOf(reference);
    if (length > CLASSED_BYTES_MAX) {
      this.drop(slab);
      return;
    }
    const offset = this.offsetOf(reference);
    slab.words[offset >>> 2] = slab.freeHead;
    slab.freeHead = offset;
    slab.used -= 1;
    if (slab.isEvacuating) {
      if (slab.used === 0) {
        slab.isEvacuating = false;
        this.retire(slab);
      }
    } else if (!slab.listed) {
      this.list(slab);
    } else if (slab.used === 0 && (slab.next !== null || slab.previous !== null)) {
      this.unlist(slab);
      this.retire(slab);
    }
  }

  private allocate(length: number): number {
    if (length > CLASSED_BYTES_MAX) {
      const slab = this.addSlab((length + 15) & ~15);
      return slab.number * SLAB_UNITS;
    }
    const sizeClass = sizeClassOf(length);
    const slab = this.slabsWithSpace[sizeClass] ?? this.openSlab(sizeClass);
    let offset = slab.freeHead;
    if (offset >= 0) {
      slab.freeHead = slab.words[offset >>> 2] ?? -1;
    } else {
      offset = slab.fresh;
      slab.fresh += slab.blockBytes;
    }
    slab.used += 1;
    if (slab.freeHead < 0 && slab.fresh + slab.blockBytes > SLAB_BYTES) {
      this.unlist(slab);
    }
    return slab.number * SLAB_UNITS + (offset >>> UNIT_BITS);
  }

  private slabOf(reference: number): Slab {
    const slab = this.slabs[reference >>> 16];
    if (slab === undefined) {
      throw invalidReference('arena reference', reference);
    }
    return slab;
  }

  private openSlab(sizeClass: number): Slab {
    const slab = this.pool.pop() ?? this.addSlab(SLAB_BYTES);
    slab.used = 0;
    slab.freeHead = -1;
    slab.fresh = 0;
    slab.sizeClass = sizeClass;
    slab.blockBytes = blockBytesOf(sizeClass);
    this.list(slab);
    return slab;
  }

  private addSlab(byteLength: number): Slab {
    const number = this.freeNumbers.pop() ?? this.slabs.length;
    if (number > SLABS_MAX) {
      throw new Error(`the byte arena is full: ${SLABS_MAX} slabs, ${this.reservedBytes} bytes`);
    }
    const slab = new Slab(number, new Uint8Array(byteLength));
    this.slabs[number] = slab;
    this.reservedBytes += byteLength;
    this.peakBytes = Math.max(this.peakBytes, this.reservedBytes);
    return slab;
  }

  /** Returns an empty slab to the pool, or releases it if the pool is full. The slab must not be in any size class list. */
  private retire(slab: Slab): void {
    if (this.pool.length < POOLED_SLABS_MAX) this.pool.push(slab);
    else this.drop(slab);
  }

  private drop(slab: Slab): void {
    this.slabs[slab.number] = undefined;
    this.freeNumbers.push(slab.number);
    this.reservedBytes -= slab.bytes.length;
  }

  private list(slab: Slab): void {
    const head = this.slabsWithSpace[slab.sizeClass] ?? null;
    slab.next = head;
    slab.previous = null;
    if (head !== null) {
      head.previous = slab;
    }
    this.slabsWithSpace[slab.sizeClass] = slab;
    slab.listed = true;
  }

  private unlist(slab: Slab): void {
    if (slab.previous === null) {
      this.slabsWithSpace[slab.sizeClass] = slab.next;
    } else {
      slab.previous.next = slab.next;
    }
    if (slab.next !== null) {
      slab.next.previous = slab.previous;
    }
    slab.next = null;
    slab.previous = null;
    slab.listed = false;
  }
}
