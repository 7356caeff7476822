import { Histogram, type HistogramConfiguration, type MetricObjectWithValues, type MetricValueWithName } from 'prom-client';

/**
 * An unlabeled histogram for hot paths that records many equal observations in one call, without allocating. It is exported as an ordinary
 * Prometheus histogram.
 * The counts are kept in a typed array because prom-client can add only one observation at a time.
 */
export class WeightedHistogram extends Histogram {
  private readonly metricName: string;
  private readonly metricHelp: string;
  private readonly bounds: Float64Array;
  /** Non-cumulative bucket counts. The last element is the +Inf bucket. */
  private readonly counts: Float64Array;
  private sum = 0;

  /** `configuration.buckets` lists the upper bounds in ascending order, in the metric's unit. */
  constructor(configuration: HistogramConfiguration<string> & { readonly buckets: number[] }) {
    super(configuration);
    this.metricName = configuration.name;
    this.metricHelp = configuration.help;
    this.bounds = Float64Array.from(configuration.buckets);
    this.counts = new Float64Array(this.bounds.length + 1);
  }

  /** Adds `count` observations of `value`. */
  observeMany(value: number, count: number): void {
    let bucket = 0;
    while (bucket < this.bounds.length && value > (this.bounds[bucket] ?? Infinity)) bucket += 1;
    this.counts[bucket] = (this.counts[bucket] ?? 0) + count;
    this.sum += value * count;
  }

  override get(): Promise<MetricObjectWithValues<MetricValueWithName<string>>> {
    const values: MetricValueWithName<string>[] = [];
    let total = 0;
    for (let bucket = 0; bucket < this.counts.length; bucket += 1) {
      total += this.counts[bucket] ?? 0;
      values.push({ metricName: `${this.metricName}_bucket`, labels: { le: this.bounds[bucket] ?? '+Inf' }, value: total });
    }
    values.push({ metricName: `${this.metricName}_sum`, labels: {}, value: this.sum });
    values.push({ metricName: `${this.metricName}_count`, labels: {}, value: total });
    return Promise.resolve({
      name: this.metricName,
      help: this.metricHelp,
      // prom-client types this field as a numeric enum but prints it as a string.
      type: 'histogram' as unknown as MetricObjectWithValues<MetricValueWithName<string>>['type'],
      aggregator: 'sum',
      collect: () => undefined,
      values,
    });
  }

  /** If a metric defines this method, prom-client's registry calls it instead of `get`. */
  getForPromString(): Promise<MetricObjectWithValues<MetricValueWithName<string>>> {
    return this.get();
  }
}
