import { rmSync } from 'node:fs';
import { Driver } from '../../clients/conformance/driver';
import { driverPrograms } from '../../clients/conformance/driver-programs';
import { newDataDirectory } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { shown, type Row } from '../report';
import { Figures, type Suite, type SuiteContext } from '../suite';
import { grpc, http, json } from './call-interfaces';
import { CASES, fill, WAIT_MS_MAX, type Case, type Run } from './cases';
import { cli, library, zooKeeper, type Connection, type Interface, type Operations } from './interfaces';
import { entriesOf, Meter, METRICS, type Metric, type Samples } from './meter';
import { withStage, type Stage } from './stage';
import { GROWTH_MAX, growthOf, type Runs } from './verdict';

/** The drivers to use, and the names of their rows. Python's two APIs share their core, and the asyncio driver adds less to its cost. */
const LIBRARIES: Readonly<Record<string, string>> = { typescript: 'typescript', asyncio: 'python', go: 'go', java: 'java' };
const FIXED_SIZE = 2;
const CALLS = 30;
/** A row fails only if it still grows after this many rounds. */
const ROUNDS_MAX = 3;

/** One case through one interface. */
interface Cell {
  readonly via: Interface;
  readonly runs: Map<Metric, Runs>;
}

export const growthSuite: Suite = {
  summary: `each feature through each interface at two sizes; fails if a cost per unit grows more than ${GROWTH_MAX} times`,
  targets: ['grove'],
  table: growthTable,
  async run(context) {
    const figures = new Figures('growth', context.log);
    const programs = driverPrograms(false, (cause) => context.log(`SKIPPED: ${cause}`)).filter(({ name }) => name in LIBRARIES);
    const drivers = programs.map((program) => new Driver(program, [], WAIT_MS_MAX));
    const directory = newDataDirectory('bench');
    try {
      await withStage(directory, async (stage) => {
        const libraries = drivers.map((driver) => library(stage, driver, LIBRARIES[driver.name] ?? ''));
        const interfaces = [...libraries, ...[grpc, json, http, zooKeeper, cli].map((create) => create(stage))];
        const offers = new Map<Interface, string[]>();
        for (const via of interfaces) {
          const connection = await via.open();
          offers.set(via, Object.keys(connection));
          await connection.close();
        }
        const harness = new Harness(context, stage, await Meter.start(stage), figures);
        for (const each of CASES) {
          const isSelected = ({ name }: Interface): boolean =>
            context.only.split(',').some((text) => `${each.name}: ${name}`.includes(text));
          const selected = interfaces.filter((via) => isSelected(via) && offers.get(via)?.includes(each.needs));
          if (selected.length > 0) await harness.evaluate(each, selected);
        }
      });
    } finally {
      await Promise.all(drivers.map((driver) => driver.end()));
      rmSync(directory, { recursive: true, force: true });
    }
    if (figures.rows().length === 0) throw new Error(`no row of the growth suite was measured; check --only "${context.only}"`);
    return figures.rows();
  },
};

class Harness {
  private paths = 0;

  constructor(
    private readonly context: SuiteContext,
    private readonly stage: Stage,
    private readonly meter: Meter,
    private readonly figures: Figures,
  ) {}

  async evaluate(subject: Case, interfaces: readonly Interface[]): Promise<void> {
    const usual = Math.min(subject.sizeMax ?? Infinity, Math.max(2 * FIXED_SIZE, Math.round(subject.size * this.context.scale)));
    const sizes = { fixed: FIXED_SIZE, usual, large: 10 * usual };
    const workload = `${subject.name} (N = ${usual}, per ${subject.per ?? 'call'})`;
    const resultsOf = ({ runs }: Cell) => [...runs].map(([metric, each]) => ({ metric, ...growthOf(each, subject.per !== undefined) }));
    const cells = new Set<Cell>(interfaces.map((via) => ({ via, runs: new Map() })));
    let undecided = [...cells];
    for (let round = 0; round < ROUNDS_MAX && undecided.length > 0; round++) {
      this.context.log(`${workload}: ${undecided.map(({ via }) => via.name).join(', ')}`);
      // The small sizes also run after the large one, because cold code would make them look expensive.
      for (const size of round === 0 ? (['usual', 'large', 'usual', 'fixed'] as const) : (['large', 'usual', 'fixed'] as const)) {
        // A call's own cost is the subject, but the start of a command is not.
        const due = undecided.filter(({ via }) => size !== 'fixed' || subject.per !== undefined || via.name === 'cli');
        await this.withTree(subject, sizes[size], async (shared) => {
          for (const cell of due.filter((each) => cells.has(each))) {
            this.context.signal.throwIfAborted();
            try {
              record(cell, size, await this.run(subject, cell.via, shared));
            } catch (error) {
              this.context.failed(`FAILED: ${subject.name}: ${cell.via.name}, with N = ${sizes[size]}: ${String(error)}`);
              cells.delete(cell);
            }
          }
        });
      }
      undecided = undecided.filter((cell) => cells.has(cell) && resultsOf(cell).some(({ growth }) => growth > GROWTH_MAX));
    }
    for (const cell of cells) {
      for (const { metric, usual: from, large: to, growth } of resultsOf(cell)) {
        const [{ name }, { unit }] = [cell.via, METRICS[metric]];
        this.figures.note(workload, name, `${metric} at N`, unit, from);
        this.figures.note(workload, name, `${metric} at 10 N`, unit, to);
        this.figures.note(workload, name, `${metric} growth`, 'x', growth);
        const change = `grows ${shown(growth)} times, from ${shown(from)} to ${shown(to)} ${unit}`;
        if (growth > GROWTH_MAX) this.context.failed(`FAILED: ${subject.name}: ${name}: ${metric} ${change}`);
      }
    }
  }

  /** Removes everything afterwards, so that the size of the whole tree follows N. */
  private async withTree(subject: Case, n: number, work: (shared: Pick<Run, 'n' | 'tree' | 'zxid'>) => Promise<void>): Promise<void> {
    const tree = `/app/${this.paths++}`;
    const { zxid } = await this.stage.fixture.create(tree, '');
    if (subject.znodes === true) await fill(this.stage, tree, n).then(() => fill(this.stage, `${tree}/0`, 10));
    await work({ n, tree, zxid });
    await this.remove(tree);
  }

  private async run(subject: Case, via: Interface, shared: Pick<Run, 'n' | 'tree' | 'zxid'>): Promise<Samples> {
    const deferred: (() => unknown)[] = [];
    const samples: Samples = {};
    const open = async (): Promise<Connection> => {
      const connection = await via.open();
      deferred.push(() => connection.close());
      return connection;
    };
    const measure: Run['measure'] = async (units, work) => {
      const measured = await this.meter[subject.hasUpkeep === true ? 'measureAboveUpkeep' : 'measure'](work, via.cpuMs);
      for (const [metric, { total, resolution }] of entriesOf(measured)) {
        const sum = samples[metric] ?? { total: 0, units: 0, resolution };
        samples[metric] = { total: sum.total + total, units: sum.units + units, resolution: Math.max(sum.resolution, resolution) };
      }
      if (shared.n !== FIXED_SIZE) samples['unrelated write'] ??= await this.meter.unrelatedWrite();
    };
    const repeat: Run['repeat'] = async (call) => {
      if (via.name === 'cli') return measure(1, call);
      // The first call may connect, log in or load something.
      await call();
      await measure(CALLS, async () => {
        for (let count = 0; count < CALLS; count++) await call();
      });
    };
    const own = `/app/${this.paths++}`;
    const run = {
      ...this.stage,
      ...shared,
      own,
      open,
      measure,
      repeat,
      clientCpuMs: via.cpuMs ?? Number,
      defer: deferred.push.bind(deferred),
    };
    try {
      await subject.run((await open()) as Connection & Operations, run);
    } finally {
      await Promise.all(deferred.map((close) => close()));
      await this.remove(own);
    }
    return samples;
  }

  /** Deletes a subtree of any size. It tries again if the cluster has removed a container or an ephemeral znode in the meantime. */
  private async remove(root: string): Promise<void> {
    const { fixture } = this.stage;
    await until(`${root} is deleted`, WAIT_MS_MAX, async () => {
      if ((await fixture.exists(root)) === null) return true;
      const paths = (await fixture.getSubtree(root)).nodes.map(({ path }) => path).sort((one, other) => other.length - one.length);
      while (paths.length > 0) await fixture.multi(paths.splice(0, 1_000).map((path) => ({ type: 'delete', path })));
      return true;
    });
  }
}

function record({ runs }: Cell, size: keyof Runs, samples: Samples): void {
  for (const [metric, sample] of entriesOf(samples)) {
    if (!runs.has(metric)) runs.set(metric, { fixed: [], usual: [], large: [] });
    runs.get(metric)?.[size].push(sample);
  }
}

/** Formats one line per case and interface, with each cost per unit at both sizes. */
function growthTable(rows: readonly Row[]): string {
  const metrics = Object.keys(METRICS) as Metric[];
  const format = (name: string, cells: string[], growth: string): string =>
    `  ${name.padEnd(10)}${cells.map((cell) => cell.padStart(22)).join('')}${growth.padStart(8)}`;
  const lines = [
    format(
      '',
      metrics.map((metric) => `${metric} (${METRICS[metric].unit})`),
      'growth',
    ),
  ];
  for (const workload of new Set(rows.map((row) => row.workload))) {
    lines.push(workload);
    for (const name of new Set(rows.filter((row) => row.workload === workload).map((row) => row.target))) {
      const ofCell = rows.filter((row) => row.workload === workload && row.target === name);
      const costs = (metric: Metric): string[] =>
        ofCell.filter((row) => row.metric.startsWith(`${metric} at`)).map((row) => shown(row.median));
      const growth = Math.max(...ofCell.filter(({ unit }) => unit === 'x').map(({ median }) => median));
      lines.push(
        format(
          name,
          metrics.map((metric) => costs(metric).join(' > ')),
          shown(growth),
        ),
      );
    }
  }
  return lines.join('\n');
}
