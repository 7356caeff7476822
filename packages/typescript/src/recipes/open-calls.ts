/** Tracks running calls, so that `close` can let them finish. */
export class OpenCalls {
  private readonly calls = new Set<Promise<unknown>>();

  /** Returns a promise with the outcome of `call`, which stays unhandled if the caller ignores it. */
  track<T>(call: Promise<T>): Promise<T> {
    this.calls.add(call);
    return call.finally(() => this.calls.delete(call));
  }

  get isEmpty(): boolean {
    return this.calls.size === 0;
  }

  /** Resolves after the calls that have started so far have ended. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.calls);
  }

  /** Waits for the calls that have started so far. Gives up, and returns false, if none of them ends during one `pause`. */
  async finished(pause: (signal: AbortSignal) => Promise<void>): Promise<boolean> {
    const stop = new AbortController();
    try {
      for (let open = [...this.calls]; open.length > 0;) {
        await Promise.race([Promise.allSettled(open), pause(stop.signal)]);
        const remaining = open.filter((call) => this.calls.has(call));
        if (remaining.length === open.length) return false;
        open = remaining;
      }
      return true;
    } finally {
      stop.abort();
    }
  }
}
