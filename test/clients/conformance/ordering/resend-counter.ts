/** The values that `PipelineWorker` writes. */
const VALUE = /<[a-z]+:\d+>/g;
const VALUE_CHARS_MAX = 32;

/** Counts the writes that a client transmits more than once, by searching its traffic for their values. */
export class ResendCounter {
  count = 0;
  private readonly seen = new Set<string>();

  /** Returns a listener for the bytes of one connection. */
  listener(): (bytes: Buffer) => void {
    let tail = '';
    let previous = '';
    return (bytes) => {
      const text = tail + bytes.toString('latin1');
      for (const [value] of text.matchAll(VALUE)) {
        // The parts of a multi have the same value.
        if (value !== previous && this.seen.has(value)) this.count += 1;
        this.seen.add((previous = value));
      }
      tail = text.slice(Math.max(0, text.length - VALUE_CHARS_MAX, text.lastIndexOf('>') + 1));
    };
  }
}
