/** Reference counts by key, so that overlapping faults of one kind end only when the last of them is healed. */
export class Holds<Key> {
  private readonly counts = new Map<Key, number>();

  /** `onChange` is called when a key gets its first hold, and when it loses its last. */
  constructor(private readonly onChange: (key: Key, isHeld: boolean) => void = () => undefined) {}

  has(key: Key): boolean {
    return this.counts.has(key);
  }

  /** Holds all the keys. Returns a function that releases them, which must be called once. */
  acquire(keys: readonly Key[]): () => void {
    for (const key of keys) this.add(key, 1);
    return () => {
      for (const key of keys) this.add(key, -1);
    };
  }

  private add(key: Key, step: 1 | -1): void {
    const before = this.counts.get(key) ?? 0;
    if (before + step === 0) this.counts.delete(key);
    else this.counts.set(key, before + step);
    if (before === 0 || before + step === 0) this.onChange(key, step === 1);
  }
}
