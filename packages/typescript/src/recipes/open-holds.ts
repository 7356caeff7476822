import type { GroveClient } from '../index';

/**
 * Counts the holds that have not been released, per session, so that `close` can wait for them. A lost hold still counts, because its work
 * may be running.
 */
export class OpenHolds {
  /** The lost holds under which the application may still be working. Its writes fail while there is one. */
  readonly lost = new Set<{ readonly path: string }>();
  private readonly counts = new WeakMap<GroveClient, number>();
  private readonly listeners = new Set<() => void>();

  /** Counts a hold. Returns an idempotent function that stops counting it. */
  add(client: GroveClient): () => void {
    this.counts.set(client, this.countOf(client) + 1);
    let isOpen = true;
    return () => {
      if (!isOpen) return;
      isOpen = false;
      this.counts.set(client, this.countOf(client) - 1);
      for (const listener of [...this.listeners]) listener();
    };
  }

  countOf(client: GroveClient): number {
    return this.counts.get(client) ?? 0;
  }

  /** Calls `listener` after each release. Returns a function that removes the listener. */
  onRelease(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}
