import { setImmediate } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { BOUNDS, describeBounds, parseBounds, type Bounds } from './bounds';
import { PLANTED_FAULTS } from './planted-faults';
import { search, type Progress } from './search';
import { describeTrace } from './trace';

const STATES_MAX_DEFAULT = 3_000_000;
const PROGRESS_EVERY_MS = 10_000;

const HELP = `npm run explore -- [options]

Checks every behavior of three Raft replicas within bounds, and prints a shortest trace to the first violation.

  --bounds B     bounds to explore, by name or as settings, such as "writes=2 damages=1 slowDisks=1,2 earlyCommit";
                 repeatable (default: all named bounds, or the bounds in which the planted fault shows)
  --states N     stop exploring each of the bounds after about N states (default ${STATES_MAX_DEFAULT})
  --plant FAULT  inject a deliberate bug: ${Object.keys(PLANTED_FAULTS).join(', ')}
  --help         show this help

Named bounds:
${Object.entries(BOUNDS)
  .map(([name, bounds]) => `  ${name.padEnd(20)} ${describeBounds(bounds)}`)
  .join('\n')}

Exit codes: 0 no violation, 1 a violation, 2 usage error, 130 interrupted.`;

interface Options {
  readonly bounds: ReadonlyMap<string, Bounds>;
  readonly statesMax: number;
  readonly plant: (() => void) | undefined;
  readonly help: boolean;
}

type Result = 'exhausted' | 'not exhausted' | 'violation';

function parse(args: string[]): Options {
  const { values } = parseArgs({
    args,
    options: {
      bounds: { type: 'string', multiple: true },
      states: { type: 'string' },
      plant: { type: 'string' },
      help: { type: 'boolean' },
    },
  });
  const statesMax = Number(values.states ?? STATES_MAX_DEFAULT);
  if (!Number.isSafeInteger(statesMax) || statesMax < 1) throw new Error(`--states must be a positive integer, not '${values.states}'`);
  const fault = Object.entries(PLANTED_FAULTS).find(([name]) => name === values.plant)?.[1];
  if (values.plant !== undefined && fault === undefined)
    throw new Error(`--plant must be one of ${Object.keys(PLANTED_FAULTS).join(', ')}`);
  const names = values.bounds ?? (fault === undefined ? Object.keys(BOUNDS) : [fault.bounds]);
  return { bounds: new Map(names.map((name) => [name, parseBounds(name)])), statesMax, plant: fault?.plant, help: values.help === true };
}

async function explore(name: string, bounds: Bounds, statesMax: number, interrupt: AbortSignal): Promise<Result> {
  console.log(name in BOUNDS ? `${name}: ${describeBounds(bounds)}` : name);
  const startMs = performance.now();
  let reportMs = startMs + PROGRESS_EVERY_MS;
  let progress: Progress = { states: 0, depth: 0 };
  const report = (status: string): void => {
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    console.log(`  ${status}: ${progress.states.toLocaleString('en-US')} states, all runs of up to ${progress.depth} steps, ${seconds} s`);
  };
  const searching = search(bounds);
  for (let next = searching.next(); ; next = searching.next()) {
    if (next.done === true) {
      report(next.value === null ? 'exhausted' : 'stopped');
      if (next.value === null) return 'exhausted';
      console.log([`  VIOLATION of ${next.value.violation}`, ...describeTrace(next.value.trace)].join('\n'));
      return 'violation';
    }
    if (interrupt.aborted || progress.states >= statesMax) {
      report(`NOT exhausted (${interrupt.aborted ? 'interrupted' : 'state limit'})`);
      return 'not exhausted';
    }
    progress = next.value;
    if (performance.now() >= reportMs) {
      reportMs += PROGRESS_EVERY_MS;
      report('so far');
    }
    await setImmediate();
  }
}

async function main(): Promise<number> {
  let options: Options;
  try {
    options = parse(process.argv.slice(2));
  } catch (error) {
    console.error(error instanceof Error ? error.message : String(error));
    return 2;
  }
  if (options.help) {
    console.log(HELP);
    return 0;
  }
  options.plant?.();
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupt.abort());
  const results = new Map<string, Result>();
  for (const [name, bounds] of options.bounds) {
    if (!interrupt.signal.aborted) results.set(name, await explore(name, bounds, options.statesMax, interrupt.signal));
  }
  const open = [...options.bounds.keys()].filter((name) => results.get(name) !== 'exhausted');
  const violations = [...results.values()].filter((result) => result === 'violation').length;
  if (open.length > 0) console.log(`Not exhausted: ${open.join(', ')}`);
  console.log(`${options.bounds.size - open.length} of ${options.bounds.size} bounds exhausted, ${violations} violations`);
  if (violations > 0) return 1;
  return interrupt.signal.aborted ? 130 : 0;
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
