import type { Refusal } from '../admission/admission';

/** The kind of request in a queue slot. `catchingUp` is a local read that waits like a linearizable one. */
export const QueuedKind = { write: 0, read: 1, linearizable: 2, failure: 3, catchingUp: 4 } as const;
export type QueuedKindNumber = (typeof QueuedKind)[keyof typeof QueuedKind];

/**
 * Initial capacity; must be a power of two. Most sessions never need more. V8 stores such small typed arrays directly on its heap, where
 * they take a third of the memory that a separate allocation would take.
 */
const FIRST_SLOTS = 4;

/** 32-bit words per slot: flags (kind, field, readiness), and the start and end offsets of the operation. */
const WORDS = 3;
const KIND_MASK = 0xff;
const FIELD_SHIFT = 8;
const FIELD_MASK = 0xff;
const READY = 1 << 16;
/**
 * If several consecutive requests share a frame, this flag is set on the last of them. The frame's bytes count as retained memory until the
 * flagged request is removed.
 */
const OWNS_FRAME = 1 << 17;
/** Number of 64-bit values per slot: the request ID and `detail` (see `RequestQueue`). */
const NUMBERS = 2;

const NO_WORDS = new Uint32Array(0);
const NO_NUMBERS = new Float64Array(0);
const NO_FRAMES: (Uint8Array | null)[] = [];

/**
 * A session's unanswered requests in the order they were sent. The queue uses ring buffers to avoid allocating an object per request, and
 * creates the buffers only when the first request has to wait.
 *
 * Each request has a `detail` value: the minimum zxid for a read. For a write, the `end` value holds the
 * length of the operation.
 */
export class RequestQueue {
  private words: Uint32Array = NO_WORDS;
  private numbers: Float64Array = NO_NUMBERS;
  private frames = NO_FRAMES;
  private slots = 0;
  private head = 0;
  private tail = 0;
  /** Total size of the frames that queued reads still reference, in bytes. */
  frameBytes = 0;
  /** Ticket (queue position) of the newest request that references a frame. */
  private lastOwner = -1;
  /** The refusals of the rejected requests, by ticket. Null if there are none. */
  private refusals: Map<number, Refusal> | null = null;

  /** `total` is a counter shared by all sessions. It holds the total size of the frames that their queues retain. */
  constructor(private readonly total: { bytes: number }) {}

  /** Returns true if the newest queued read already references this frame. */
  keeps(frame: Uint8Array): boolean {
    return this.lastOwner >= this.head && this.frames[this.lastOwner & (this.slots - 1)] === frame;
  }

  get length(): number {
    return this.tail - this.head;
  }

  /** Adds a request and returns a ticket for `markReady`. `field` must be below 256. */
  push(kind: QueuedKindNumber, id: number, detail: number, frame: Uint8Array | null, field: number, start: number, end: number): number {
    if (this.length === this.slots) this.grow();
    const slot = this.tail & (this.slots - 1);
    const word = slot * WORDS;
    this.words[word] = kind | (field << FIELD_SHIFT) | (frame === null ? 0 : OWNS_FRAME);
    if (frame !== null) this.takeOver(frame);
    this.words[word + 1] = start;
    this.words[word + 2] = end;
    const number = slot * NUMBERS;
    this.numbers[number] = id;
    this.numbers[number + 1] = detail;
    this.frames[slot] = frame;
    this.tail += 1;
    return this.tail - 1;
  }

  /** The `head*` accessors return fields of the oldest request. The queue must not be empty. */
  headKind(): QueuedKindNumber {
    return (this.headWord(0) & KIND_MASK) as QueuedKindNumber;
  }
  headId(): number {
    return this.numbers[this.slot() * NUMBERS] ?? 0;
  }
  headDetail(): number {
    return this.numbers[this.slot() * NUMBERS + 1] ?? 0;
  }
  headField(): number {
    return (this.headWord(0) >>> FIELD_SHIFT) & FIELD_MASK;
  }
  headStart(): number {
    return this.headWord(1);
  }
  headEnd(): number {
    return this.headWord(2);
  }
  headFrame(): Uint8Array | null {
    return this.frames[this.slot()] ?? null;
  }
  headReady(): boolean {
    return (this.headWord(0) & READY) !== 0;
  }

  /** Returns null unless the request was rejected. */
  headRefusal(): Refusal | null {
    return this.refusals?.get(this.head) ?? null;
  }

  /** Records why a request was rejected, until it is the request's turn to be answered. */
  refuse(ticket: number, refusal: Refusal): void {
    (this.refusals ??= new Map()).set(ticket, refusal);
  }

  /** Marks a request as ready to run. Tickets of removed requests are ignored. */
  markReady(ticket: number): void {
    if (ticket < this.head || ticket >= this.tail) return;
    const word = (ticket & (this.slots - 1)) * WORDS;
    this.words[word] = (this.words[word] ?? 0) | READY;
  }

  pop(): void {
    if ((this.headWord(0) & OWNS_FRAME) !== 0) this.count(-(this.headFrame()?.length ?? 0));
    this.frames[this.slot()] = null;
    if (this.refusals?.delete(this.head) === true && this.refusals.size === 0) this.refusals = null;
    this.head += 1;
  }

  clear(): void {
    this.count(-this.frameBytes);
    this.words = NO_WORDS;
    this.numbers = NO_NUMBERS;
    this.frames = NO_FRAMES;
    this.refusals = null;
    this.slots = 0;
    this.head = this.tail;
  }

  private takeOver(frame: Uint8Array): void {
    const word = (this.lastOwner & (this.slots - 1)) * WORDS;
    if (this.keeps(frame)) this.words[word] = (this.words[word] ?? 0) & ~OWNS_FRAME;
    else this.count(frame.length);
    this.lastOwner = this.tail;
  }

  private count(bytes: number): void {
    this.frameBytes += bytes;
    this.total.bytes += bytes;
  }

  private slot(): number {
    return this.head & (this.slots - 1);
  }

  private headWord(which: number): number {
    return this.words[this.slot() * WORDS + which] ?? 0;
  }

  private grow(): void {
    const slots = this.slots === 0 ? FIRST_SLOTS : this.slots * 2;
    const words = new Uint32Array(slots * WORDS);
    const numbers = new Float64Array(slots * NUMBERS);
    const frames = new Array<Uint8Array | null>(slots).fill(null);
    for (let at = this.head; at < this.tail; at += 1) {
      const from = at & (this.slots - 1);
      const to = at & (slots - 1);
      for (let n = 0; n < WORDS; n += 1) words[to * WORDS + n] = this.words[from * WORDS + n] ?? 0;
      for (let n = 0; n < NUMBERS; n += 1) numbers[to * NUMBERS + n] = this.numbers[from * NUMBERS + n] ?? 0;
      frames[to] = this.frames[from] ?? null;
    }
    this.words = words;
    this.numbers = numbers;
    this.frames = frames;
    this.slots = slots;
  }
}
