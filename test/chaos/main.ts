import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { javaLibrary } from '../clients/java-library';
import { check } from './checker/check';
import { History } from './checker/history';
import { runIsolated } from './isolation';
import { NEMESES } from './nemeses';
import { repeatCommand, runRound, type RoundOptions, type RoundResult } from './round';
import { describeSettings, drawSettings } from './settings';
import { WORKLOADS } from './workloads';

const HELP = `npm run chaos -- [options]

Runs real replicas under concurrent client load while injecting overlapping faults. Records everything that the clients observe
and checks the history (see checker/DESIGN.md). Each round uses a new cluster and the next seed, from which it draws its settings.

  --minutes M     total duration of fault injection, in minutes (default 5)
  --round S       duration of one round, in seconds (default 60)
  --replicas N,…  cluster sizes, used in rotation (default 3,5)
  --seed S        seed of the first round (default: current time); determines the actions and their order, but not their timing
  --nemesis A,…   faults to inject (default: all):
${NEMESES.map(({ name, description }) => `                    ${name.padEnd(10)} ${description}`).join('\n')}
  --workload A,…  workloads to run (default: all): ${WORKLOADS.map(({ name }) => name).join(', ')}
  --locks N       run the lock workload in every Nth round; 0 disables it (default 3, or 0 with --workload)
  --clients N     sessions per workload (default 2)
  --think MS      mean pause between a client's steps, in milliseconds (default 40)
  --check FILE    check a recorded history instead of running a cluster
  --help          show this help

The last line of output is \`N minutes, H operations, V violations\`. A failed round keeps its history and the replicas'
logs, and prints the command to repeat it. Exit codes: 0 no violations, 1 violations or failure, 2 usage error.`;

interface Options {
  readonly minutes: number;
  readonly roundSeconds: number;
  readonly replicas: readonly number[];
  readonly seed: number;
  readonly clientsEach: number;
  readonly thinkMs: number;
  readonly lockRoundEvery: number;
  readonly nemeses: RoundOptions['nemeses'];
  readonly workloads: RoundOptions['workloads'];
}

function named<T extends { readonly name: string }>(flag: string, all: readonly T[], text: string | undefined): readonly T[] {
  if (text === undefined) return all;
  const names = text.split(',').filter((name) => name !== '');
  const unknown = names.find((name) => !all.some((each) => each.name === name));
  if (unknown !== undefined) throw new Error(`--${flag}: unknown value '${unknown}'; use one of ${all.map(({ name }) => name).join(', ')}`);
  return all.filter(({ name }) => names.includes(name));
}

function positive(flag: string, text: string | undefined, byDefault: number): number {
  const value = text === undefined ? byDefault : Number(text);
  if (!(value > 0 && value < Infinity)) throw new Error(`--${flag} must be a positive number, not '${text}'`);
  return value;
}

function parse(args: readonly string[]): Options | { readonly help: true } | { readonly check: string } {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    args: [...args],
    options: {
      minutes: text,
      round: text,
      replicas: text,
      seed: text,
      nemesis: text,
      workload: text,
      locks: text,
      clients: text,
      think: text,
      check: text,
      help: { type: 'boolean' },
    },
  });
  if (values.help === true) return { help: true };
  if (values.check !== undefined) return { check: values.check };
  const replicas = (values.replicas ?? '3,5').split(',').map(Number);
  if (replicas.some((count) => !Number.isInteger(count) || count < 1 || count > 9)) throw new Error('--replicas: 1 to 9');
  const seed = values.seed === undefined ? Date.now() % 1_000_000 : Number(values.seed);
  if (!Number.isSafeInteger(seed) || seed < 0) throw new Error(`--seed must be a non-negative integer, not '${values.seed}'`);
  const lockRoundEvery = Number(values.locks ?? (values.workload === undefined ? 3 : 0));
  if (!Number.isInteger(lockRoundEvery) || lockRoundEvery < 0)
    throw new Error(`--locks must be a non-negative integer, not '${values.locks}'`);
  return {
    lockRoundEvery,
    minutes: positive('minutes', values.minutes, 5),
    roundSeconds: positive('round', values.round, 60),
    replicas,
    seed,
    clientsEach: positive('clients', values.clients, 2),
    thinkMs: positive('think', values.think, 40),
    nemeses: named('nemesis', NEMESES, values.nemesis),
    workloads: named('workload', WORKLOADS, values.workload),
  };
}

const ONE_SIGNAL_MS = 1_000;

/** Totals across all rounds. */
class Summary {
  private readonly faults = new Map<string, { times: number; ms: number }>();
  private readonly missing = new Map<string, string>();
  private sums = { rounds: 0, operations: 0, events: 0, sessions: 0, readOnly: 0, unknown: 0 };
  private livenessProbes = 0;
  violations = 0;

  add(result: RoundResult): void {
    this.violations += result.violations.length;
    this.livenessProbes += result.livenessProbes;
    const { rounds, operations, events, sessions, readOnly, unknown } = this.sums;
    this.sums = {
      rounds: rounds + 1,
      operations: operations + result.operations,
      events: events + result.events,
      sessions: sessions + result.sessions,
      readOnly: readOnly + result.readOnly,
      unknown: unknown + result.unknown,
    };
    for (const [name, { times, ms }] of result.faults) {
      const sum = this.faults.get(name) ?? { times: 0, ms: 0 };
      this.faults.set(name, { times: sum.times + times, ms: sum.ms + ms });
    }
    for (const [name, reason] of result.missing) this.missing.set(name, reason);
  }

  print(minutes: number): void {
    for (const [name, { times, ms }] of this.faults)
      console.log(`${name.padEnd(10)} ${String(times).padStart(4)} times, ${(ms / 60_000).toFixed(1)} minutes`);
    for (const [name, reason] of this.missing) console.log(`skipped: ${name}: ${reason}`);
    const { rounds, operations, events, sessions, readOnly, unknown } = this.sums;
    console.log(
      `${rounds} histories, ${this.livenessProbes} liveness probes, ${events} watch events, ${sessions} clients (${readOnly} temporarily read-only), ${unknown} writes with unknown outcome`,
    );
    console.log(`${minutes.toFixed(1)} minutes, ${operations} operations, ${this.violations} violations`);
  }
}

async function run(options: Options, java: ReturnType<typeof javaLibrary> | null): Promise<number> {
  if (java !== null && 'missing' in java) console.log(`skipped: the Java worker: ${java.missing}`);
  const stopping = new AbortController();
  let firstSignalMs = 0;
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => {
      // Exit on a second signal, but only if it arrives more than ONE_SIGNAL_MS after the first. A single Ctrl-C arrives several times,
      // because the terminal sends it and each parent process forwards it.
      if (stopping.signal.aborted && performance.now() - firstSignalMs > ONE_SIGNAL_MS) process.exit(130);
      if (stopping.signal.aborted) return;
      firstSignalMs = performance.now();
      console.log('stopping and checking the history recorded so far (press Ctrl-C again to exit immediately)');
      stopping.abort();
    });
  }
  const summary = new Summary();
  let doneSeconds = 0;
  for (let round = 0; doneSeconds < options.minutes * 60 && !stopping.signal.aborted; round++) {
    const seconds = Math.min(options.roundSeconds, options.minutes * 60 - doneSeconds);
    const seed = options.seed + round;
    const replicas = options.replicas[round % options.replicas.length] ?? 3;
    const roundOptions: RoundOptions = {
      ...options,
      seed,
      replicas,
      settings: drawSettings(seed, replicas),
      seconds,
      locks: options.lockRoundEvery > 0 && (round + 1) % options.lockRoundEvery === 0,
      javaClassPath: java !== null && 'classPath' in java ? java.classPath : undefined,
      log: (text) => console.log(text),
      stopped: stopping.signal,
    };
    console.log(
      `seed ${roundOptions.seed}: ${roundOptions.replicas} replicas, ${Math.round(seconds)} s\n  ${describeSettings(roundOptions.settings)}`,
    );
    const startMs = performance.now();
    const result = await runRound(roundOptions);
    summary.add(result);
    doneSeconds += stopping.signal.aborted ? Math.min(seconds, (performance.now() - startMs) / 1000) : seconds;
    console.log(
      `  ${result.operations} operations, ${result.violations.length} violations after ${((performance.now() - startMs) / 1000).toFixed(0)} s`,
    );
    if (result.violations.length > 0) {
      for (const violation of result.violations) console.log(`  ${violation}`);
      console.log(`  history and logs: ${result.directory}\n  to repeat: ${repeatCommand(roundOptions)}`);
    }
  }
  summary.print(doneSeconds / 60);
  return summary.violations === 0 ? 0 : 1;
}

async function main(): Promise<number> {
  let options: ReturnType<typeof parse>;
  try {
    options = parse(process.argv.slice(2));
  } catch (error) {
    console.error(error instanceof Error ? error.message : String(error));
    return 2;
  }
  if ('help' in options) {
    console.log(HELP);
    return 0;
  }
  if ('check' in options) {
    const violations = check(History.parse(readFileSync(options.check, 'utf8')));
    for (const { rule, message } of violations) console.log(`${rule}: ${message}`);
    console.log(`${violations.length} violations`);
    return violations.length === 0 ? 0 : 1;
  }
  // Build the Java client before the isolation, because Maven may need the network.
  const hasLockRound = options.lockRoundEvery > 0 && options.minutes * 60 > (options.lockRoundEvery - 1) * options.roundSeconds;
  const java = hasLockRound ? javaLibrary() : null;
  return (await runIsolated()) ?? (await run(options, java));
}

main().then(
  (code) => process.exit(code),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
