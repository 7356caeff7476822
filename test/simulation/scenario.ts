import type { Violation } from './violation';

/** One seed to run. */
export interface SeedTask {
  readonly seed: number;
  /** One of the scenario's `faults`, or null. */
  readonly planted: string | null;
  readonly isTraced: boolean;
}

/** A violation as it is printed. The invariant is `exception` if an error was thrown that no invariant accounts for. */
export type Finding = Omit<Violation, 'atMs'>;

export interface SeedReport {
  readonly violations: readonly Finding[];
  /** What the run did. The summary adds up the numbers. */
  readonly stats: object;
  readonly trace: readonly string[];
}

export interface SeedOutcome extends SeedReport {
  readonly seed: number;
}

export interface Scenario {
  /** The deliberate bugs that the scenario can plant. */
  readonly faults: readonly string[];
  run(task: SeedTask): SeedReport | Promise<SeedReport>;
}

/** A row of the table of scenarios. */
export interface ScenarioEntry {
  readonly description: string;
  /** Coverage requirement: the statistics that must be above zero in at least one seed. */
  readonly required: readonly string[];
  /** How the summary names the statistics. The default is the key. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Imports the scenario's code. Scenarios patch the product and Node.js, so a process loads only one. */
  load(): Promise<Scenario>;
}
