import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { PLANTED_FAULTS } from './plan';
import { pinSeeds } from './planted/pinned-seeds';
import { runSeeds, seedRange } from './runner';
import type { Scenario } from './scenario';
import { runTask, SCENARIOS, type ScenarioName } from './scenario-table';
import { describeViolation } from './summary';
import { IMPAIRMENTS, timelinessPlanOf } from './timeliness/timeliness-plan';

const helpOf = (faults: readonly string[]): string => `npm run simulate -- [options]

Runs complete replicas (engine, consensus, storage, tree) on a simulated network, clock and disk. The simulation is
deterministic: the same seed always produces the same run.

  --scenario NAME    scenario to run (default cluster)
  --seeds N          number of seeds to run (default 500, or unlimited with --minutes)
  --from S           first seed (default 1)
  --minutes M        do not start new seeds after M minutes
  --jobs J           number of worker processes (default: one per core)
  --plant FAULT      inject a deliberate bug; the selected scenario has: ${faults.join(', ') || 'none'}
  --stop             stop at the first violation
  --trace            run only the first seed, in this process, and print its events
  --pin              cluster only: find the first seed that detects each planted fault, or the one of --plant, and record it for the tests
  --only IMPAIRMENT  timeliness only: skip the seeds that have another impairment: ${IMPAIRMENTS.join(', ')}
  --help             show this help

Scenarios:
${Object.entries(SCENARIOS)
  .map(([name, { description }]) => `  ${name.padEnd(12)}${description}`)
  .join('\n')}

Exit codes: 0 no violations and full coverage, 1 a violation or a kind of event that never occurred, 2 usage error.
Coverage is enforced only for runs of at least 20 seeds.`;

/** The coverage requirement is enforced only for runs with at least this many seeds. Shorter runs are for debugging. */
const MIN_SEEDS_FOR_COVERAGE = 20;

const PROGRESS_EVERY_MS = 20_000;

interface Options {
  readonly scenario: ScenarioName;
  readonly seeds: number;
  readonly from: number;
  readonly minutes: number;
  readonly jobs: number;
  readonly planted: string | null;
  readonly only: string | null;
  readonly pin: boolean;
  readonly stop: boolean;
  readonly trace: boolean;
  readonly help: boolean;
}

let loaded: Promise<Scenario> | undefined;

/** Loads the selected scenario into this process, at most once. */
const load = (name: ScenarioName): Promise<Scenario> => (loaded ??= SCENARIOS[name].load());

async function parse(args: readonly string[]): Promise<Options> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      scenario: { type: 'string', default: 'cluster' },
      seeds: { type: 'string' },
      from: { type: 'string' },
      minutes: { type: 'string' },
      jobs: { type: 'string' },
      plant: { type: 'string' },
      only: { type: 'string' },
      pin: { type: 'boolean' },
      stop: { type: 'boolean' },
      trace: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  });
  const minutes = values.minutes === undefined ? Infinity : Number(values.minutes);
  if (!(minutes > 0)) throw new Error(`--minutes must be a positive number, not '${values.minutes}'`);
  const scenario = oneOf('scenario', values.scenario, Object.keys(SCENARIOS) as ScenarioName[]);
  if (values.pin === true && scenario !== 'cluster') throw new Error('--pin requires --scenario cluster');
  if (values.only !== undefined && scenario !== 'timeliness') throw new Error('--only requires --scenario timeliness');
  const only = values.only === undefined ? null : oneOf('only', values.only, IMPAIRMENTS);
  const planted = values.plant === undefined ? null : oneOf('plant', values.plant, (await load(scenario)).faults);
  return {
    scenario,
    seeds: integer('seeds', values.seeds, values.minutes === undefined ? 500 : Number.MAX_SAFE_INTEGER / 2, 1),
    from: integer('from', values.from, 1, 0),
    minutes,
    jobs: integer('jobs', values.jobs, availableParallelism(), 1),
    planted,
    only,
    pin: values.pin === true,
    stop: values.stop === true,
    trace: values.trace === true,
    help: values.help === true,
  };
}

function integer(name: string, text: string | undefined, byDefault: number, min: number): number {
  if (text === undefined) return byDefault;
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < min) throw new Error(`--${name} must be an integer of at least ${min}, not '${text}'`);
  return value;
}

function oneOf<T extends string>(name: string, text: string, choices: readonly T[]): T {
  const choice = choices.find((each) => each === text);
  if (choice !== undefined) return choice;
  throw new Error(choices.length === 0 ? `--${name} does not apply to this scenario` : `--${name} must be one of ${choices.join(', ')}`);
}

function* seedsOf({ from, seeds, only }: Options): Generator<number> {
  for (const seed of seedRange(from, seeds)) if (only === null || timelinessPlanOf(seed).impairment === only) yield seed;
}

/** Runs the first seed in this process, so that a debugger can be attached. */
async function traceSeed(options: Options): Promise<number> {
  const [seed = options.from] = seedsOf(options);
  const { trace, violations } = await runTask(await load(options.scenario), { seed, planted: options.planted, isTraced: true });
  for (const line of trace) console.log(line);
  for (const { invariant, message } of violations) console.log(`seed ${seed}: ${invariant}: ${message}`);
  console.log(`1 seeds, ${violations.length} violations`);
  return violations.length === 0 ? 0 : 1;
}

async function main(): Promise<number> {
  let options: Options;
  try {
    options = await parse(process.argv.slice(2));
  } catch (error) {
    console.error(error instanceof Error ? error.message : String(error));
    return 2;
  }
  if (options.help) {
    console.log(helpOf((await load(options.scenario)).faults));
    return 0;
  }
  if (options.trace) return traceSeed(options);
  if (options.pin) {
    const faults = PLANTED_FAULTS.filter((fault) => options.planted === null || fault === options.planted);
    return (await pinSeeds(__dirname, faults, options.jobs)) ? 0 : 1;
  }
  const startedAt = performance.now();
  let lastProgressAt = startedAt;
  const summary = await runSeeds(options.scenario, seedsOf(options), {
    minutes: options.minutes,
    jobs: options.jobs,
    planted: options.planted,
    stopAtFirstViolation: options.stop,
    onOutcome: ({ seed, violations }, soFar) => {
      for (const violation of violations) console.log(describeViolation({ seed, ...violation }, options.scenario, options.planted));
      const now = performance.now();
      if (now - lastProgressAt < PROGRESS_EVERY_MS) return;
      lastProgressAt = now;
      const found = soFar.violations.length;
      console.log(`${soFar.seeds} seeds after ${((now - startedAt) / 1000).toFixed(0)} s, ${found} violations, now at seed ${seed}`);
    },
  });
  for (const line of summary.lines()) console.log(line);
  console.log(`${summary.seeds} seeds, ${summary.violations.length} violations`);
  const lacksCoverage = summary.seeds >= MIN_SEEDS_FOR_COVERAGE && summary.missing().length > 0;
  return summary.violations.length > 0 || lacksCoverage ? 1 : 0;
}

main().then(
  (code) => {
    process.exitCode = code;
  },
  (error: unknown) => {
    console.error(error);
    process.exitCode = 1;
  },
);
