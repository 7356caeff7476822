/** A set of 64-bit state hashes with open addressing. A slot is two words, and is free if its first word is 0. */
export class VisitedStates {
  private slots = new Int32Array(1 << 16);
  size = 0;

  /** Adds a state. Returns false if it was already in the set. */
  add(state: Int32Array): boolean {
    let high = 0x243f6a88;
    let low = 0x13198a2e;
    for (const word of state) {
      high = mix(high ^ word);
      low = mix(low + high);
      high ^= low >>> 7;
    }
    if (!this.insert(high === 0 ? 1 : high, low)) return false;
    this.size += 1;
    if (this.size * 3 > this.slots.length) this.grow();
    return true;
  }

  private insert(high: number, low: number): boolean {
    const { slots } = this;
    const mask = slots.length - 1;
    for (let at = (low << 1) & mask; ; at = (at + 2) & mask) {
      if (slots[at] === high && slots[at + 1] === low) return false;
      if (slots[at] !== 0) continue;
      slots[at] = high;
      slots[at + 1] = low;
      return true;
    }
  }

  private grow(): void {
    const old = this.slots;
    this.slots = new Int32Array(old.length * 2);
    for (let at = 0; at < old.length; at += 2) if (old[at] !== 0) this.insert(old[at] ?? 0, old[at + 1] ?? 0);
  }
}

/** A permutation of the 32-bit integers in which every input bit affects every output bit. */
function mix(word: number): number {
  const once = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
}
