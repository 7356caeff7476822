import { Counter, type CounterConfiguration } from 'prom-client';

/**
 * An unlabeled counter for hot paths. An increment costs only a single addition. The underlying prom-client counter is updated only once
 * per scrape, because prom-client validates arguments and looks up the value on every call.
 */
export class SumCounter {
  private sinceScrape = 0;

  constructor(configuration: Omit<CounterConfiguration<string>, 'labelNames' | 'collect'>) {
    const scraped: Counter = new Counter({
      ...configuration,
      collect: () => {
        scraped.inc(this.sinceScrape);
        this.sinceScrape = 0;
      },
    });
  }

  inc(count = 1): void {
    this.sinceScrape += count;
  }
}
