import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GroveCluster } from '../cluster/grove-cluster';

const SCRAPE_MS = 3_000;
const INTERVAL_S = 15;
/** promtool's marker for a series that has ended. */
const ENDED = 'stale';

/**
 * Records metrics from real replicas on a virtual timeline. Each scrape can be repeated as several samples, 15 s apart, so that a short
 * event in a test appears to last as long as it would in production.
 */
export class RecordedSeries {
  private readonly series = new Map<string, string[]>();
  private readonly names: ReadonlySet<string>;
  private scrapes = 0;

  constructor(
    private readonly cluster: GroveCluster,
    private readonly rulesFile: string,
  ) {
    this.names = new Set(readFileSync(rulesFile, 'utf8').match(/grove_[a-z0-9_]+/g));
  }

  /** The virtual time of the next scrape. */
  get seconds(): number {
    return this.scrapes * INTERVAL_S;
  }

  async scrape(times: number): Promise<void> {
    const seen = new Map((await Promise.all(this.cluster.ids.map((id) => this.scrapeOne(id)))).flat());
    for (const name of seen.keys()) if (!this.series.has(name)) this.series.set(name, Array<string>(this.scrapes).fill(ENDED));
    for (const [name, values] of this.series) values.push(...Array<string>(times).fill(seen.get(name) ?? ENDED));
    this.scrapes += times;
  }

  /**
   * Writes a `promtool test rules` file. `firing` maps a time, in seconds, to the exact set of alerts that must be firing at that time.
   * Alerts that match the pattern `leftOut` are ignored.
   */
  writeTest(directory: string, firing: ReadonlyMap<number, readonly string[]>, leftOut: string): string {
    mkdirSync(directory, { recursive: true });
    const file = join(directory, 'rules-test.json');
    const test = {
      interval: `${INTERVAL_S}s`,
      input_series: [...this.series].map(([series, values]) => ({ series, values: values.join(' ') })),
      promql_expr_test: [...firing].map(([second, alerts]) => ({
        expr: `count by (alertname) (ALERTS{alertstate="firing", alertname!~"${leftOut}"})`,
        eval_time: `${second}s`,
        exp_samples: alerts.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
      })),
    };
    writeFileSync(file, JSON.stringify({ rule_files: [this.rulesFile], evaluation_interval: `${INTERVAL_S}s`, tests: [test] }));
    return file;
  }

  private async scrapeOne(id: number): Promise<[string, string][]> {
    const target = `job="grove",instance="replica-${id}"`;
    try {
      const response = await fetch(this.cluster.httpUrl(id, '/metrics'), { signal: AbortSignal.timeout(SCRAPE_MS) });
      const samples = [...(await response.text()).matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)];
      const used = samples.filter(([, name = '']) => this.names.has(name));
      return [
        [`up{${target}}`, '1'],
        ...used.map(([, name, labels, value = '']): [string, string] => [
          `${name}{${[target, labels].filter(Boolean).join(',')}}`,
          value === 'Nan' ? ENDED : value,
        ]),
      ];
    } catch {
      return [[`up{${target}}`, '0']];
    }
  }
}
