/**
 * Table-driven CRC32C (Castagnoli, RFC 3720 appendix B.4), 16 bytes per step. Long inputs are first shortened by folding (see
 * `SPAN_WORDS`).
 * Every replica checksums every block, so this is a hot path. By reading 32-bit words, this code takes two thirds of the time of the
 * `crc-32` package, which the tests use as the reference.
 */

const REVERSED_POLYNOMIAL = 0x82f63b78;

/** Builds the next CRC lookup table. Table n holds the CRC of each byte value followed by n zero bytes. */
function table(previous: Int32Array | null, first: Int32Array | null): Int32Array {
  const result = new Int32Array(256);
  for (let byte = 0; byte < 256; byte++) {
    if (previous !== null && first !== null) {
      const before = previous[byte] ?? 0;
      result[byte] = (before >>> 8) ^ (first[before & 0xff] ?? 0);
      continue;
    }
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ REVERSED_POLYNOMIAL : crc >>> 1;
    result[byte] = crc;
  }
  return result;
}

// The lookup tables are separate constants instead of a nested array, so that V8 treats each table as a known typed array.
const T0 = table(null, null);
const T1 = table(T0, T0);
const T2 = table(T1, T0);
const T3 = table(T2, T0);
const T4 = table(T3, T0);
const T5 = table(T4, T0);
const T6 = table(T5, T0);
const T7 = table(T6, T0);
const T8 = table(T7, T0);
const T9 = table(T8, T0);
const TA = table(T9, T0);
const TB = table(TA, T0);
const TC = table(TB, T0);
const TD = table(TC, T0);
const TE = table(TD, T0);
const TF = table(TE, T0);

/** Typed arrays use the machine's byte order, and the word-based loop requires little-endian. */
const LITTLE_ENDIAN = new Uint8Array(new Uint32Array([1]).buffer)[0] === 1;

/* The casts below are safe: masks and loop bounds keep every index in range. */

function bytewise(crc: number, data: Uint8Array, start: number, end: number): number {
  let c = crc;
  for (let i = start; i < end; i++) c = (T0[(c ^ (data[i] as number)) & 0xff] as number) ^ (c >>> 8);
  return c;
}

/** Returns the CRC32C of data[start, end) as an unsigned 32-bit integer. To checksum data in pieces, pass the previous result as `seed`. */
export function crc32c(data: Uint8Array, start = 0, end = data.length, seed = 0): number {
  const crc = end - start < FOLDED_BYTES_MIN ? byTables(~seed, data, start, end) : byFolding(~seed, data, start, end);
  return ~crc >>> 0;
}

/**
 * Folding shortens the input without changing its CRC (S. Russell, "Chorba", 2024). x^209 + x^144 + x^54 + x^39 + x^14 + 1 is a multiple of
 * the CRC polynomial. So is its 64th power, whose terms are a whole number of 64-bit words apart. A word can therefore be eliminated by
 * XORing it into five later words, without a lookup table. After all earlier words have been eliminated, the last 209 words have the same
 * CRC as the entire input.
 */
const SPAN_WORDS = 209;
const SPAN_BYTES = SPAN_WORDS * 8;
const TAPS = [0, 14, 39, 54, 144] as const;
const PIECE_BYTES = 16 * 1024;
const FOLDED_BYTES_MIN = 12 * 1024;
/** Scratch buffer: the last 209 folded words, followed by the current piece of input. */
const WORDS = new BigInt64Array(SPAN_WORDS + PIECE_BYTES / 8);
const BYTES = new Uint8Array(WORDS.buffer);
const HALVES = new Int32Array(WORDS.buffer);

/** One view per term. With equal indexes and constant lengths, V8 needs neither index arithmetic nor separate bounds checks. */
const termAt = (word: number): BigInt64Array => WORDS.subarray(word, word + PIECE_BYTES / 8);
const A = termAt(TAPS[0]);
const B = termAt(TAPS[1]);
const C = termAt(TAPS[2]);
const D = termAt(TAPS[3]);
const E = termAt(TAPS[4]);
const PIECE = termAt(SPAN_WORDS);

const foldWord = (i: number): void => {
  PIECE[i] = (PIECE[i] as bigint) ^ (A[i] as bigint) ^ (B[i] as bigint) ^ (C[i] as bigint) ^ (D[i] as bigint) ^ (E[i] as bigint);
};

/** May also fold up to three further words, which are never read. */
function fold(words: number): void {
  for (let word = 0; word < words; word += 4) {
    // The mask has no effect on the value; it lets V8 prove that every index is in range.
    const i = word & (PIECE_BYTES / 8 - 4);
    foldWord(i);
    foldWord(i + 1);
    foldWord(i + 2);
    foldWord(i + 3);
  }
}

function byFolding(crc: number, data: Uint8Array, start: number, end: number): number {
  const tailStart = start + ((end - start - SPAN_BYTES) & ~7);
  BYTES.fill(0, 0, SPAN_BYTES);
  // Put the CRC seed in word 0 of the scratch buffer. Folding XORs that word only into the first data word, which is where the seed must be
  // applied.
  for (let n = 0; n < 4; n++) BYTES[n] = crc >>> (8 * n);
  for (let at = start; at < tailStart; at += PIECE_BYTES) {
    const length = Math.min(PIECE_BYTES, tailStart - at);
    BYTES.set(data.subarray(at, at + length), SPAN_BYTES);
    fold(length >>> 3);
    BYTES.copyWithin(0, length, length + SPAN_BYTES);
  }
  BYTES.set(data.subarray(tailStart, end), SPAN_BYTES);
  for (const tap of TAPS) {
    for (let from = 2 * tap, to = 2 * SPAN_WORDS; from < 2 * SPAN_WORDS; from++, to++)
      HALVES[to] = (HALVES[to] as number) ^ (HALVES[from] as number);
  }
  return byTables(0, BYTES, SPAN_BYTES, SPAN_BYTES + end - tailStart);
}

function byTables(crc: number, data: Uint8Array, start: number, end: number): number {
  let c = crc;
  let i = start;
  if (LITTLE_ENDIAN && end - start >= 64) {
    const unaligned = (data.byteOffset + i) & 3;
    if (unaligned !== 0) {
      c = bytewise(c, data, i, i + 4 - unaligned);
      i += 4 - unaligned;
    }
    const words = ((end - i) >>> 4) << 2;
    const view = new Int32Array(data.buffer, data.byteOffset + i, words);
    for (let k = 0; k < words; k += 4) {
      const p = c ^ (view[k] as number);
      const q = view[k + 1] as number;
      const r = view[k + 2] as number;
      const s = view[k + 3] as number;
      c =
        (TF[p & 0xff] as number) ^
        (TE[(p >>> 8) & 0xff] as number) ^
        (TD[(p >>> 16) & 0xff] as number) ^
        (TC[p >>> 24] as number) ^
        (TB[q & 0xff] as number) ^
        (TA[(q >>> 8) & 0xff] as number) ^
        (T9[(q >>> 16) & 0xff] as number) ^
        (T8[q >>> 24] as number) ^
        (T7[r & 0xff] as number) ^
        (T6[(r >>> 8) & 0xff] as number) ^
        (T5[(r >>> 16) & 0xff] as number) ^
        (T4[r >>> 24] as number) ^
        (T3[s & 0xff] as number) ^
        (T2[(s >>> 8) & 0xff] as number) ^
        (T1[(s >>> 16) & 0xff] as number) ^
        (T0[s >>> 24] as number);
    }
    i += words << 2;
  }
  return bytewise(c, data, i, end);
}
