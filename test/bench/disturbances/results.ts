import { shown, TOTAL, type Row } from '../report';
import { spread } from '../statistics';
import type { Outcome } from './holders';

export const SUITE = 'disturbances';

const COUNTS = [
  ['lost leaderships', 'lostLeaderships'],
  ['disconnects', 'disconnects'],
  ['failed writes', 'failedWrites'],
] as const;
const SLOWEST_WRITE = 'slowest write';
const ROUNDS = 'rounds';

/** The outcomes of one kind of holder in one round of one fault. */
export interface Measurement {
  readonly fault: string;
  /** Stands for a system and a client library: `grove` has native holders, and `grove-zookeeper` and `zookeeper` have Curator's. */
  readonly target: string;
  readonly outcomes: readonly Outcome[];
}

export function slowestWriteMs({ outcomes }: Measurement): number {
  return Math.max(...outcomes.map((outcome) => outcome.slowestWriteMs));
}

/** Formats a line of progress, with a value for each holder. */
export function progressOf({ fault, target, outcomes }: Measurement): string {
  const counts = COUNTS.map(([metric, field]) => `${metric} ${outcomes.map((outcome) => outcome[field]).join('/')}`);
  const writes = outcomes.map((outcome) => Math.round(outcome.slowestWriteMs)).join('/');
  return `${fault}  ${target}: ${counts.join(', ')}, ${SLOWEST_WRITE} ${writes} ms`;
}

/** Counts are summed over all holders and rounds, because a median would hide a disturbance in a single round. */
export function rowsOf(measurements: readonly Measurement[]): Row[] {
  return groups(measurements, ({ fault }) => fault)
    .flatMap((ofFault) => groups(ofFault, ({ target }) => target))
    .flatMap((rounds) => {
      const [{ fault, target }] = rounds;
      const row = (metric: string, unit: string, values: number[]): Row => ({
        ...{ suite: SUITE, workload: fault, target, metric, unit },
        ...spread(values),
      });
      const outcomes = rounds.flatMap((round) => round.outcomes);
      return [
        row(ROUNDS, TOTAL, [rounds.length]),
        ...COUNTS.map(([metric, field]) => row(metric, TOTAL, [outcomes.reduce((sum, outcome) => sum + outcome[field], 0)])),
        row(SLOWEST_WRITE, 'ms', rounds.map(slowestWriteMs)),
      ];
    });
}

/** Formats one line per fault and target. The slowest write is that of all rounds. */
export function disturbancesTable(rows: readonly Row[]): string {
  const metrics = [ROUNDS, ...COUNTS.map(([metric]) => metric), SLOWEST_WRITE];
  const cell = (row: Row | undefined): string => {
    if (row === undefined) return '-';
    return row.unit === TOTAL ? String(row.max) : `${shown(row.max)} ${row.unit}`;
  };
  const faultWidth = Math.max(...rows.map(({ workload }) => workload.length));
  const targetWidth = Math.max(...rows.map(({ target }) => target.length));
  const line = (fault: string, target: string, cellOf: (metric: string) => string): string =>
    [fault.padEnd(faultWidth), target.padEnd(targetWidth), ...metrics.map((metric) => cellOf(metric).padStart(metric.length))].join('  ');
  const body = groups(rows, ({ workload }) => workload).flatMap((ofFault) =>
    groups(ofFault, ({ target }) => target).map((own, n) =>
      line(n === 0 ? own[0].workload : '', own[0].target, (metric) => cell(own.find((row) => row.metric === metric))),
    ),
  );
  return [line('fault', 'target', (metric) => metric), ...body].join('\n');
}

/** Groups the items by key, in the order of first appearance. */
function groups<T>(items: readonly T[], keyOf: (item: T) => string): [T, ...T[]][] {
  const byKey = new Map<string, [T, ...T[]]>();
  for (const item of items) byKey.set(keyOf(item), [...(byKey.get(keyOf(item)) ?? []), item] as [T, ...T[]]);
  return [...byKey.values()];
}
