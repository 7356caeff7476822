import { Counter, type CounterConfiguration } from 'prom-client';

/** A counter without labels that costs an addition. prom-client's own checks its arguments and looks up its value at each call; here it does so once a scrape. */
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
