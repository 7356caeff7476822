import { Counter, type CounterConfiguration } from 'prom-client';

type Label = 'method' | 'code';

/** Counts calls by method and status code. Like a TallyCounter, it updates the prom-client counter only during a scrape. */
export class CallCounter {
  private readonly counts = new Map<string, Map<number, number>>();
  private readonly exported: Counter<Label>;

  constructor(configuration: Omit<CounterConfiguration<Label>, 'labelNames' | 'collect'>) {
    this.exported = new Counter({ ...configuration, labelNames: ['method', 'code'], collect: () => this.publish() });
  }

  add(method: string, code: number): void {
    const codes = this.counts.get(method);
    if (codes === undefined) this.counts.set(method, new Map([[code, 1]]));
    else codes.set(code, (codes.get(code) ?? 0) + 1);
  }

  private publish(): void {
    this.exported.reset();
    for (const [method, codes] of this.counts) {
      for (const [code, count] of codes) this.exported.inc({ method, code: String(code) }, count);
    }
  }
}
