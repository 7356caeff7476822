/**
 * The only source of randomness in a test run: an sfc32 generator initialized from the seed. Each component gets its own random stream from
 * `fork`, so drawing extra numbers in one component does not affect the others.
 */
export class SeededRandom {
  private a: number;
  private b: number;
  private c: number;
  private counter = 1;

  constructor(seed: number, stream = 0) {
    this.a = seed | 0;
    this.b = Math.imul(stream + 0x9e37, 0x85ebca6b) | 0;
    this.c = 0x243f6a88;
    // Discard the first outputs, which are similar for adjacent seeds.
    for (let i = 0; i < 12; i++) this.uint32();
  }

  /** Returns an independent stream, determined only by this stream's current state. */
  fork(): SeededRandom {
    return new SeededRandom(this.uint32(), this.uint32());
  }

  uint32(): number {
    const sum = (((this.a + this.b) | 0) + this.counter) | 0;
    this.counter = (this.counter + 1) | 0;
    this.a = this.b ^ (this.b >>> 9);
    this.b = (this.c + (this.c << 3)) | 0;
    this.c = ((this.c << 21) | (this.c >>> 11)) + sum;
    return sum >>> 0;
  }

  /** Returns a uniformly distributed number in [0, 1). */
  next(): number {
    return this.uint32() / 4294967296;
  }

  /** Returns an integer in [0, bound). */
  below(bound: number): number {
    return Math.floor(this.next() * bound);
  }

  /** Returns a uniformly distributed number in [min, max). */
  between(min: number, max: number): number {
    return min + this.next() * (max - min);
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  /** Returns an exponentially distributed number with this mean, which models the time between independent events. */
  exponential(mean: number): number {
    return -mean * Math.log(1 - this.next());
  }

  pick<T>(items: readonly T[]): T {
    const item = items[this.below(items.length)];
    if (item === undefined) throw new Error('cannot pick from an empty array');
    return item;
  }

  bytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    for (let i = 0; i < length; i++) bytes[i] = this.uint32() & 0xff;
    return bytes;
  }
}

/** Returns a deterministic replacement for `Math.random`. */
export function seededRandom(seed: number): () => number {
  const random = new SeededRandom(seed);
  return () => random.next();
}
