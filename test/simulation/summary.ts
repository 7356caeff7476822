import type { Finding, ScenarioEntry, SeedOutcome } from './scenario';
import { SCENARIOS, type ScenarioName } from './scenario-table';

export interface FoundViolation extends Finding {
  readonly seed: number;
}

/** Aggregates the results of many seeds of one scenario. */
export class Summary {
  /** In the order in which the seeds ended. */
  readonly outcomes: SeedOutcome[] = [];
  readonly violations: FoundViolation[] = [];
  private readonly totals: Record<string, number> = {};
  private readonly scenario: ScenarioEntry;

  constructor(scenario: ScenarioName) {
    this.scenario = SCENARIOS[scenario];
  }

  get seeds(): number {
    return this.outcomes.length;
  }

  add(outcome: SeedOutcome): void {
    this.outcomes.push(outcome);
    for (const violation of outcome.violations) this.violations.push({ seed: outcome.seed, ...violation });
    for (const [name, value] of Object.entries(outcome.stats))
      if (typeof value === 'number') this.totals[name] = (this.totals[name] ?? 0) + value;
  }

  /** Returns the required kinds of event that no seed produced. */
  missing(): string[] {
    return this.scenario.required.filter((name) => (this.totals[name] ?? 0) === 0).map((name) => this.labelOf(name));
  }

  /** Formats one line per statistic. */
  lines(): string[] {
    const { simulatedMs, ...counts } = this.totals;
    const lines = Object.entries(counts).map(([name, count]) => `${String(count).padStart(12)} ${this.labelOf(name)}`);
    if (simulatedMs !== undefined) lines.push(`${(simulatedMs / 3_600_000).toFixed(2).padStart(12)} hours of simulated time`);
    for (const name of this.missing()) lines.push(`Insufficient coverage: no seed produced any ${name}.`);
    return lines;
  }

  private labelOf(name: string): string {
    return this.scenario.labels?.[name] ?? name;
  }
}

/** Formats a violation, and the command that reproduces it. */
export function describeViolation({ seed, invariant, message }: FoundViolation, scenario: ScenarioName, planted: string | null): string {
  const select = scenario === 'cluster' ? '' : ` --scenario ${scenario}`;
  const plant = planted === null ? '' : ` --plant ${planted}`;
  return `seed ${seed}: ${invariant}: ${message}\n  npm run simulate --${select} --seeds 1 --from ${seed}${plant}`;
}
