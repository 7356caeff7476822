import { setImmediate as nextTurn } from 'node:timers/promises';
import { Registry } from 'prom-client';

const SLICE_MS = 1;

/** A scrape in slices: its code runs too seldom to be compiled well, and in one go it would be a replica's longest turn. */
export class SlicedRegistry extends Registry {
  private last: Promise<unknown> = Promise.resolve();
  /** Not begun yet. All who ask meanwhile share it, so no backlog grows. */
  private next: Promise<string> | null = null;

  /** Scrapes follow each other, so what `beforeScrape` reads holds for the whole of one. */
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
        await nextTurn();
        startMs = performance.now();
      }
      texts.push(await this.getSingleMetricAsString(name));
    }
    return `${texts.join('\n\n')}\n`;
  }
}
