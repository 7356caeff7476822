import { Counter, type CounterConfiguration } from 'prom-client';

/**
 * A counter for hot paths, with one label that has a fixed set of values. An increment is a single addition. prom-client builds a label key
 * on every call, so its counter is kept private and updated only during a scrape. A label value is exported once `add` has been called for
 * it, even with a count of 0.
 */
export class TallyCounter<Label extends string> {
  private readonly counts: Record<string, number> = {};
  private readonly told: Counter<Label>;

  constructor(configuration: Omit<CounterConfiguration<Label>, 'labelNames' | 'collect'>, label: Label) {
    this.told = new Counter({ ...configuration, labelNames: [label], collect: () => this.tell(label) });
  }

  /** Adds `count` to the series with the given label value. */
  add(value: string, count = 1): void {
    this.counts[value] = (this.counts[value] ?? 0) + count;
  }

  private tell(label: Label): void {
    this.told.reset();
    for (const [value, count] of Object.entries(this.counts)) {
      this.told.inc({ [label]: value } as Partial<Record<Label, string>>, count);
    }
  }
}
