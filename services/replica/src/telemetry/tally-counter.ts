import { Counter, type CounterConfiguration } from 'prom-client';

/**
 * A counter for hot paths, with one label that has a fixed set of values. An increment is a single addition. Incrementing a prom-client
 * counter builds a label key on every call, so the underlying prom-client counter is private and is updated only during a scrape. The
 * series for a label value is exported once `add` has been called for that value, even with a count of 0.
 */
export class TallyCounter<Label extends string> {
  private readonly counts: Record<string, number> = {};
  private readonly exported: Counter<Label>;

  constructor(configuration: Omit<CounterConfiguration<Label>, 'labelNames' | 'collect'>, label: Label) {
    this.exported = new Counter({ ...configuration, labelNames: [label], collect: () => this.publish(label) });
  }

  /** Adds `count` to the series with the given label value. */
  add(value: string, count = 1): void {
    this.counts[value] = (this.counts[value] ?? 0) + count;
  }

  private publish(label: Label): void {
    this.exported.reset();
    for (const [value, count] of Object.entries(this.counts)) {
      this.exported.inc({ [label]: value } as Partial<Record<Label, string>>, count);
    }
  }
}
