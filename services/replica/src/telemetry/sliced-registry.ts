import { setImmediate as nextTick } from 'node:timers/promises';
import { Registry } from 'prom-client';

const SLICE_MS = 1;

/**
 * A registry that yields to the event loop during a scrape. Scrape code runs too rarely for the JIT to optimize it, so an uninterrupted
 * scrape would block the event loop for longer than anything else in the replica.
 */
export class SlicedRegistry extends Registry {
  private last: Promise<unknown> = Promise.resolve();
  /** The queued scrape, which has not started yet. Concurrent callers share it, so no backlog builds up. */
  private next: Promise<string> | null = null;

  /**
   * `beforeScrape` runs at the start of each scrape. Scrapes never overlap, so the values that `beforeScrape` reads stay valid for the
   * entire scrape.
   */
  constructor(private readonly beforeScrape: () => void) {
    super();
  }

  override metrics(): Promise<string> {
    this.next ??= this.last.then(() => this.scrape());
    this.last = this.next.catch(() => undefined);
    return this.next;
  }

  private async scrape(): Promise<string> {
    this.next = null;
    let startMs = performance.now();
    this.beforeScrape();
    const texts: string[] = [];
    for (const { name } of this.getMetricsAsArray()) {
      if (performance.now() - startMs >= SLICE_MS) {
        await nextTick();
        startMs = performance.now();
      }
      texts.push(await this.getSingleMetricAsString(name));
    }
    return `${texts.join('\n\n')}\n`;
  }
}
