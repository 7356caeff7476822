import { ItemSeed, type DigestSum, type ItemHasher } from './digest';

/**
 * The unacknowledged write responses of one session, stored so that a retried write gets its original response (P8). The responses have
 * consecutive sequence numbers and are packed into one array of 32-bit words. Each record holds the byte length, the error code, the two
 * halves of the response's hash, and the response bytes.
 */

const HEADER_WORDS = 4;
const WORDS_MIN = 64;
/** When the last stored response is discarded, the array is released if it is longer than this many words. */
const KEPT_WORDS_MAX = 1024;
const EMPTY = new Int32Array(0);
const SPARE_WORDS_MAX = 16 * 1024;

/** Hashes one stored response for inclusion in the state checksum. */
export function hashResponse(
  hasher: ItemHasher,
  sessionId: number,
  sequence: number,
  code: number,
  source: Int32Array,
  byteLength: number,
  start = 0,
): void {
  hasher.begin(ItemSeed.answer);
  hasher.number(sessionId);
  hasher.number(sequence);
  hasher.word(code);
  hasher.bytes(source, start, byteLength);
  hasher.finish();
}

/**
 * Tracks the memory used by the stored responses of all sessions, and pools the arrays that hold them. The pool keeps one spare array of
 * each length. Pooling helps when a client writes in batches, because that client's array grows and shrinks with every batch.
 */
export class ResponseMemory {
  /** Total size of the stored responses. */
  bytes = 0;
  private readonly spares = new Map<number, Int32Array | null>();

  /** Returns an array of `length` words, reusing a pooled array if possible. The contents are not cleared. */
  take(length: number): Int32Array {
    const words = this.spares.get(length) ?? new Int32Array(length);
    this.spares.set(length, null);
    return words;
  }

  release(words: Int32Array): void {
    if (words.length <= SPARE_WORDS_MAX) this.spares.set(words.length, words);
  }
}

export class StoredResponses {
  /** Sequence number of the oldest stored response. */
  firstSequence = 1;
  count = 0;

  constructor(private readonly all: ResponseMemory) {}

  private words: Int32Array = EMPTY;
  private head = 0;
  private tail = 0;
  /**
   * Sequence number and array offset of the most recently found response. Retries arrive in order, so the next lookup usually advances by
   * only one record.
   */
  private foundSequence = 0;
  private foundAt = 0;

  get byteLength(): number {
    return (this.tail - this.head) * 4;
  }

  /** Stores the first `byteLength` bytes of `source` as the response for the next sequence number, `firstSequence + count`. */
  append(sessionId: number, code: number, source: Int32Array, byteLength: number, hasher: ItemHasher, sum: DigestSum): void {
    const sequence = this.firstSequence + this.count;
    const needed = HEADER_WORDS + ((byteLength + 3) >>> 2);
    this.reserve(needed);
    hashResponse(hasher, sessionId, sequence, code, source, byteLength);
    sum.add(hasher.low, hasher.high);
    const at = this.tail;
    const words = this.words;
    words[at] = byteLength;
    words[at + 1] = code;
    words[at + 2] = hasher.low;
    words[at + 3] = hasher.high;
    for (let from = 0, to = at + HEADER_WORDS; to < at + needed; from += 1, to += 1) {
      words[to] = source[from] ?? 0;
    }
    this.tail = at + needed;
    this.count += 1;
    this.all.bytes += needed * 4;
  }

  /** Discards the responses up to and including `sequence`. */
  prune(sequence: number, sum: DigestSum): void {
    while (this.count > 0 && this.firstSequence <= sequence) {
      const at = this.head;
      const used = HEADER_WORDS + (((this.words[at] ?? 0) + 3) >>> 2);
      sum.subtract(this.words[at + 2] ?? 0, this.words[at + 3] ?? 0);
      this.head = at + used;
      this.all.bytes -= used * 4;
      this.firstSequence += 1;
      this.count -= 1;
    }
    if (this.count === 0) {
      this.head = 0;
      this.tail = 0;
      this.foundSequence = 0;
      if (this.words.length > KEPT_WORDS_MAX) {
        this.all.release(this.words);
        this.words = EMPTY;
      }
    }
  }

  /**
   * Looks up the response with this sequence number and returns true if it is found. In that case, `foundBytes` and `foundCode` describe
   * the response.
   */
  find(sequence: number): boolean {
    if (sequence < this.firstSequence || sequence >= this.firstSequence + this.count) {
      return false;
    }
    let at = this.head;
    let current = this.firstSequence;
    if (this.foundSequence >= current && this.foundSequence <= sequence) {
      at = this.foundAt;
      current = this.foundSequence;
    }
    for (; current < sequence; current += 1) {
      at += HEADER_WORDS + (((this.words[at] ?? 0) + 3) >>> 2);
    }
    this.foundSequence = sequence;
    this.foundAt = at;
    return true;
  }

  /** The response found by the last successful `find`, as a view that is valid until the stored responses change. */
  get foundBytes(): Uint8Array {
    const start = (this.foundAt + HEADER_WORDS) * 4;
    return new Uint8Array(this.words.buffer, start, this.words[this.foundAt] ?? 0);
  }

  get foundCode(): number {
    return this.words[this.foundAt + 1] ?? 0;
  }

  /** Rehashes every response and adds the hash to `sum`. Returns false if a response does not match its stored hash. */
  verify(sessionId: number, hasher: ItemHasher, sum: DigestSum): boolean {
    const { words } = this;
    let at = this.head;
    for (let n = 0; n < this.count; n += 1) {
      const byteLength = words[at] ?? 0;
      const end = at + HEADER_WORDS + ((byteLength + 3) >>> 2);
      if (end > this.tail) return false;
      hashResponse(hasher, sessionId, this.firstSequence + n, words[at + 1] ?? 0, words, byteLength, at + HEADER_WORDS);
      if (hasher.low !== words[at + 2] || hasher.high !== words[at + 3]) return false;
      sum.add(hasher.low, hasher.high);
      at = end;
    }
    return at === this.tail;
  }

  private reserve(needed: number): void {
    if (this.tail + needed <= this.words.length) {
      return;
    }
    const used = this.tail - this.head;
    if ((used + needed) * 2 <= this.words.length) {
      this.words.copyWithin(0, this.head, this.tail);
    } else {
      let capacity = Math.max(WORDS_MIN, this.words.length);
      while (capacity < (used + needed) * 2) {
        capacity *= 2;
      }
      const larger = this.all.take(capacity);
      larger.set(this.words.subarray(this.head, this.tail));
      this.all.release(this.words);
      this.words = larger;
    }
    this.head = 0;
    this.tail = used;
    this.foundSequence = 0;
  }
}
