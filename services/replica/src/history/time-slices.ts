/** A query lets the event loop run after this long, so that other queries, cancellations and the memory check are not delayed. */
const SLICE_MS = 5;
/** A query that has not ended a slice for this long is probably waiting for its client. */
const ACTIVE_MS = 100;
/** A long query waits in steps, and at most this long per slice, so that it finishes even if short queries keep arriving. */
const WAIT_STEP_MS = 10;
const WAIT_MS_MAX = 200;

/**
 * Shares the query process in favour of the queries that have run least. With equal shares, each file read of a short query would wait for
 * a slice of every long one.
 */
export class TimeSlices {
  private readonly active = new Set<{ slices: number; startMs: number }>();

  /** Registers a query, which must await `pause` between its steps. */
  join(): { pause(): Promise<void>; leave(): void } {
    const query = { slices: 0, startMs: performance.now() };
    this.dropInactive();
    this.active.add(query);
    const pause = async (): Promise<void> => {
      const endMs = performance.now();
      if (endMs - query.startMs < SLICE_MS) return;
      query.slices += 1;
      await new Promise((resolve) => setImmediate(resolve));
      while (this.hasShorter(query.slices / 2) && performance.now() - endMs < WAIT_MS_MAX) {
        await new Promise((resolve) => setTimeout(resolve, WAIT_STEP_MS));
      }
      query.startMs = performance.now();
      this.active.add(query);
    };
    return { pause, leave: () => void this.active.delete(query) };
  }

  private hasShorter(slices: number): boolean {
    this.dropInactive();
    return [...this.active].some((query) => query.slices < slices);
  }

  private dropInactive(): void {
    const nowMs = performance.now();
    for (const query of this.active) if (nowMs - query.startMs > ACTIVE_MS) this.active.delete(query);
  }
}
