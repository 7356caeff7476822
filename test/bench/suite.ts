import type { GeneratorOptions } from './load/start-generator';
import { shown, type Row } from './report';
import { spread } from './statistics';
import type { TargetName } from './targets/target';

/** The validated options and services passed to a suite. */
export interface SuiteContext {
  readonly targets: readonly TargetName[];
  /** Measurements per workload, or undefined for the suite's default. */
  readonly rounds: number | undefined;
  /** Duration of one measurement, or undefined for the suite's default. */
  readonly seconds: number | undefined;
  /** Duration of the `steady` suite or of the `everyday` suite's warm-up, in minutes, or undefined for the default. */
  readonly minutes: number | undefined;
  /** Session timeout of the `disturbances` suite's clients, or undefined for the default. */
  readonly sessionSeconds: number | undefined;
  /** The factor for the sizes of the `growth` suite. */
  readonly scale: number;
  /** If true, the suite uses fewer workloads, rounds and znodes, in order to finish within three minutes. */
  readonly quick: boolean;
  /** Run only workloads whose name contains this text. */
  readonly only: string;
  readonly profileDirectory: string | undefined;
  /** Prints a line of progress. */
  readonly log: (line: string) => void;
  /** This signal is aborted if the benchmark is interrupted. The suite must then stop and clean up. */
  readonly signal: AbortSignal;
  /** Reports a failed measurement. The run continues, but exits with code 1. */
  readonly failed: (line: string) => void;
  /** Returns the generator options, building the unary generator if a target needs it. */
  generator(): GeneratorOptions;
}

export interface Suite {
  /** One line for --help. */
  readonly summary: string;
  /** The targets that the suite supports. */
  readonly targets: readonly TargetName[];
  run(context: SuiteContext): Promise<Row[]>;
  /** Overrides the default table format. */
  readonly table?: (rows: readonly Row[]) => string;
}

/** Collects a suite's metric values across rounds. Metrics are kept in the order in which they were first recorded. */
export class Figures {
  private readonly values = new Map<
    string,
    { readonly row: Omit<Row, 'median' | 'min' | 'max'>; readonly values: number[]; readonly rounds: number[] }
  >();
  /** The number of the current round. Ratios between targets compare values from the same round. */
  round = 0;

  constructor(
    private readonly suite: string,
    private readonly log: (line: string) => void,
  ) {}

  note(workload: string, target: string, metric: string, unit: string, value: number): void {
    const key = [workload, target, metric].join('|');
    const known = this.values.get(key);
    if (known === undefined) {
      this.values.set(key, { row: { suite: this.suite, workload, target, metric, unit }, values: [value], rounds: [this.round] });
    } else {
      known.values.push(value);
      known.rounds.push(this.round);
    }
  }

  /** Records a value and prints it as progress. */
  record(workload: string, target: string, metric: string, unit: string, value: number): void {
    this.note(workload, target, metric, unit, value);
    this.log(`${workload}  ${target}: ${metric} ${shown(value)} ${unit}`);
  }

  /**
   * Returns the result rows. For each metric in `ratios`, it adds rows with each target's ratio to the `base` target, computed per round.
   */
  rows(ratios: readonly string[] = [], base = 'zookeeper'): Row[] {
    const all = [...this.values.values()];
    const rows = all.map(({ row, values }) => ({ ...row, ...spread(values) }));
    for (const { row, values, rounds } of all) {
      if (!ratios.includes(row.metric) || row.target === base) continue;
      const other = this.values.get([row.workload, base, row.metric].join('|'));
      // Skip rounds in which either target failed.
      const quotients = values.flatMap((value, n) => {
        const divisor = other?.values[other.rounds.indexOf(rounds[n] ?? -1)];
        return divisor === undefined ? [] : [value / divisor];
      });
      if (quotients.length > 0) rows.push({ ...row, metric: `${row.metric} / ${base}`, unit: 'x', ...spread(quotients) });
    }
    // Group by workload, in measurement order.
    const order = [...new Set(rows.map(({ workload }) => workload))];
    return order.flatMap((workload) => rows.filter((row) => row.workload === workload));
  }
}
