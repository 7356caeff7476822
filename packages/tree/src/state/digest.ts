import { finalMix } from '../memory/final-mix';

/**
 * The digest (checksum) of the replicated state is the sum of the hashes of its items (znodes, sessions, stored responses). A sum is
 * independent of order and allows an item to be subtracted, so a write rehashes only the items that it changes. The 64 bits are computed as
 * two separate 32-bit halves, because JavaScript can multiply 32-bit integers exactly.
 *
 * The digest detects accidental divergence. It is not cryptographic and can be forged.
 */

// Cache the function in a local constant, because global lookups are slow in Jest's sandbox.
const { imul } = Math;

const LOW_FACTOR = 0x9e3779b1 | 0;
const HIGH_FACTOR = 0x85ebca77 | 0;

/** A hash seed per item type, so that items of different types with equal words hash differently. */
export const ItemSeed = {
  znode: 0x1b873593,
  data: 0x2545f491,
  session: 0x3c6ef372,
  answer: 0x4a7c15f3,
  secret: 0x5851f42d,
  identities: 0x41c64e6d,
  requestId: 0x165667b1,
  globals: 0x6c078965,
} as const;

const nextLow = (low: number, word: number): number => {
  const mixed = imul(low ^ word, LOW_FACTOR);
  return mixed ^ (mixed >>> 15);
};

const nextHigh = (high: number, word: number): number => {
  const mixed = imul((((high << 7) | (high >>> 25)) + word) | 0, HIGH_FACTOR);
  return mixed ^ (mixed >>> 13);
};

const nextStripe = (state: number, word: number): number => {
  const mixed = imul(state ^ word, LOW_FACTOR);
  return imul((mixed << 15) | (mixed >>> 17), HIGH_FACTOR);
};

/** A reusable hasher for one item. Call `begin`, add words in a fixed order, call `finish`, then read `low` and `high`. */
export class ItemHasher {
  low = 0;
  high = 0;

  begin(seed: number): void {
    this.low = seed;
    this.high = imul(seed, LOW_FACTOR);
  }

  word(word: number): void {
    this.low = nextLow(this.low, word);
    this.high = nextHigh(this.high, word);
  }

  /** Hashes a safe integer. */
  number(value: number): void {
    this.word(value | 0);
    this.word((value / 0x100000000) | 0);
  }

  words(source: Int32Array, start: number, end: number): void {
    let low = this.low | 0;
    let high = this.high | 0;
    let i = start;
    // This loop is unrolled because V8 performs array and stack checks on every iteration.
    for (; i < end - 3; i += 4) {
      const a = source[i] ?? 0;
      const b = source[i + 1] ?? 0;
      const c = source[i + 2] ?? 0;
      const d = source[i + 3] ?? 0;
      low = nextLow(nextLow(nextLow(nextLow(low, a), b), c), d);
      high = nextHigh(nextHigh(nextHigh(nextHigh(high, a), b), c), d);
    }
    for (; i < end; i += 1) {
      const word = source[i] ?? 0;
      low = nextLow(low, word);
      high = nextHigh(high, word);
    }
    this.low = low;
    this.high = high;
  }

  /** Hashes `byteLength` bytes that start at word index `start`, little-endian. Padding in the last word is ignored. */
  bytes(source: Int32Array, start: number, byteLength: number): void {
    const fullWords = byteLength >>> 2;
    this.words(source, start, start + fullWords);
    const tailBytes = byteLength & 3;
    if (tailBytes !== 0) {
      this.word((source[start + fullWords] ?? 0) & ((1 << (tailBytes * 8)) - 1));
    }
    this.word(byteLength);
  }

  /**
   * Like `bytes`, but faster and with a different result. The four stripes let the processor overlap their multiplications. Each step is a
   * bijection of their 128 bits, and spreads a difference to a second stripe, so that a later change cannot cancel it by matching 32 bits.
   */
  stripedBytes(source: Int32Array, start: number, byteLength: number): void {
    let a = this.low | 0;
    let b = this.high | 0;
    let c = LOW_FACTOR;
    let d = HIGH_FACTOR;
    const end = (start + ((byteLength >>> 4) << 2)) | 0;
    for (let i = start | 0; i < end; i = (i + 4) | 0) {
      a = nextStripe(a, source[i] ?? 0);
      b = nextStripe(b, source[(i + 1) | 0] ?? 0);
      c = nextStripe(c, source[(i + 2) | 0] ?? 0);
      d = nextStripe(d, source[(i + 3) | 0] ?? 0);
      a = (a + b) | 0;
      b = (b + c) | 0;
      c = (c + d) | 0;
      d = (d + a) | 0;
    }
    this.word(a);
    this.word(b);
    this.word(c);
    this.word(d);
    this.bytes(source, end, byteLength & 15);
  }

  finish(): void {
    const low = finalMix(this.low ^ imul(this.high, LOW_FACTOR));
    this.high = finalMix(this.high ^ imul(low, HIGH_FACTOR));
    this.low = low;
  }
}

/** A 64-bit sum of item hashes. The low and high 32-bit halves are summed separately, modulo 2^32. */
export class DigestSum {
  low = 0;
  high = 0;

  add(low: number, high: number): void {
    this.low = (this.low + low) | 0;
    this.high = (this.high + high) | 0;
  }

  subtract(low: number, high: number): void {
    this.low = (this.low - low) | 0;
    this.high = (this.high - high) | 0;
  }
}

const HEX_BYTES = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Formats a digest as 16 hexadecimal digits. This runs after every log block, and `toString(16)` is slow for numbers above 31 bits. */
export function digestText(low: number, high: number): string {
  return hexWord(high) + hexWord(low);
}

function hexWord(word: number): string {
  let text = '';
  for (let shift = 24; shift >= 0; shift -= 8) text += HEX_BYTES[(word >>> shift) & 0xff] ?? '';
  return text;
}
