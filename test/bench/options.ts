import { parseArgs } from 'node:util';
import { backupSuite } from './backup';
import { capacitySuite } from './capacity';
import { clientSuite } from './client';
import { compareSuite } from './compare';
import { discoverySuite } from './discovery';
import { FAULTS, nameOf } from './disturbances/faults';
import { disturbancesSuite } from './disturbances/suite';
import { everydaySuite } from './everyday/suite';
import { failuresSuite } from './failures';
import { fleetSuite } from './fleet';
import { growthSuite } from './growth/suite';
import { headlineSuite } from './headline';
import { historySuite } from './history';
import { idleSuite } from './idle';
import { isolationSuite } from './isolation';
import { librariesSuite } from './libraries';
import { locksSuite } from './locks';
import { migrationSuite } from './migration';
import { mixSuite } from './mix';
import { recoverySuite } from './recovery';
import { scaleSuite } from './scale';
import { steadySuite } from './steady';
import type { Suite } from './suite';
import { TARGET_NAMES, type TargetName } from './targets/target';
import { throughputSuite, unarySuite } from './throughput';
import { treeSuite } from './tree';
import { workersSuite } from './workers';
import { WORKLOADS } from './workloads';
import { zonesSuite } from './zones';

export const SUITES: Readonly<Record<string, Suite>> = {
  headline: headlineSuite,
  throughput: throughputSuite,
  compare: compareSuite,
  recovery: recoverySuite,
  scale: scaleSuite,
  capacity: capacitySuite,
  growth: growthSuite,
  workers: workersSuite,
  steady: steadySuite,
  unary: unarySuite,
  client: clientSuite,
  backup: backupSuite,
  history: historySuite,
  locks: locksSuite,
  tree: treeSuite,
  migration: migrationSuite,
  zones: zonesSuite,
  fleet: fleetSuite,
  discovery: discoverySuite,
  isolation: isolationSuite,
  libraries: librariesSuite,
  idle: idleSuite,
  everyday: everydaySuite,
  mix: mixSuite,
  failures: failuresSuite,
  disturbances: disturbancesSuite,
};

/** The targets that run by default. All other targets run only if they are requested on the command line. */
const DEFAULT_TARGETS: readonly TargetName[] = ['grove', 'zookeeper', 'etcd'];
/** Width of the suite name column in --help. */
const NAME_WIDTH = Math.max(...Object.keys(SUITES).map((name) => name.length));

const HELP = `npm run bench -- [options]

  --suite A,B        suites to run, in order (default: throughput; with --quick: headline):
${Object.entries(SUITES)
  .map(([name, { summary }]) => `                       ${name.padEnd(NAME_WIDTH)}  ${summary}`)
  .join('\n')}
  --targets A,B      any of ${TARGET_NAMES.join(', ')}
                     (default: ${DEFAULT_TARGETS.join(', ')});
                     the suffix -zookeeper selects ZooKeeper's wire protocol, baseline is the checkout in GROVE_BENCH_BASELINE,
                     grove-access has 1,000 rules and the audit log, grove-quotas has ACLs and quotas,
                     grove-no-history keeps no history on disk, grove-limits limits each identity's rate and sessions,
                     -tls uses TLS on all connections, -five has five servers;
                     targets that are not installed are skipped, with installation instructions
  --rounds N         measurements per workload and target (default depends on the suite)
  --seconds S        duration of a measurement (throughput, unary, mix: default 5; tree: 2), after a warm-up of 0.4 * S;
                     idle: default 24, after settling for 2 * S; everyday: default 60;
                     failures: time between a restart and the next kill (default 30);
                     disturbances: duration of each stall, hang, outage and pause (default 1.75 to 8)
  --minutes M        steady: duration per target (default 10); everyday: time until the later rounds begin (default 5)
  --session-seconds S
                     disturbances: session timeout of the clients (default 30)
  --scale F          growth: multiply the size of every case by F (default 1)
  --only TEXT        only workloads (throughput, unary, mix), faults (recovery, disturbances), clients (everyday: TypeScript,
                     go-zookeeper and Java) or parts (scale: znodes, children, sessions and watches; migration: 1,000,000
                     and 10,000,000) whose name contains TEXT; throughput, unary, compare, everyday and disturbances
                     accept several texts, separated by commas; in recovery, "stalls" selects all client stalls;
                     growth: rows whose "case: interface" contains one of several texts, such as "cache,: java"
  --quick            run each suite in under three minutes, with less precise results
  --json FILE        write rows of {suite, workload, target, metric, unit, median, min, max}; existing rows of other
                     suites are kept
  --svg FILE         write a chart; with --json, of all rows in that file
  --profile DIR      throughput, unary: write V8 CPU profiles of Grove's replicas and of the generator
  --help

The table goes to standard output, progress to standard error. Exit codes: 0 success, 1 failed or interrupted, 2 usage error.
Workloads of the throughput suite:
${WORKLOADS.map(({ name }) => `  ${name}`).join('\n')}
Faults of the disturbances suite:
${FAULTS.map((fault) => `  ${nameOf(fault)}`).join('\n')}
Results depend on the machine. Compare ratios within a run, not absolute numbers across runs.
`;

/** Thrown for an invalid command-line option. The message is a single line. */
export class UsageError extends Error {}

export interface BenchOptions {
  readonly suites: readonly (readonly [string, Suite])[];
  readonly targets: readonly TargetName[];
  readonly rounds: number | undefined;
  readonly seconds: number | undefined;
  readonly minutes: number | undefined;
  readonly sessionSeconds: number | undefined;
  readonly scale: number;
  readonly only: string;
  readonly quick: boolean;
  readonly json: string | undefined;
  readonly svg: string | undefined;
  readonly profileDirectory: string | undefined;
}

/** Parses the command line. Returns the help text for --help. @throws UsageError */
export function readOptions(args: readonly string[]): BenchOptions | string {
  const values = parse(args);
  if (values.help) return HELP;
  const rounds = optionalNumber('rounds', values.rounds);
  if (rounds !== undefined && !Number.isInteger(rounds)) throw new UsageError(`--rounds: "${values.rounds}" is not an integer`);
  return {
    suites: (values.suite ?? (values.quick ? 'headline' : 'throughput')).split(',').map((name) => {
      const suite = Object.hasOwn(SUITES, name) ? SUITES[name] : undefined;
      if (suite === undefined) throw new UsageError(`--suite: "${name}" is not one of ${Object.keys(SUITES).join(', ')}`);
      return [name, suite] as const;
    }),
    targets: values.targets.split(',').map((name) => {
      const target = TARGET_NAMES.find((known) => known === name);
      if (target === undefined) throw new UsageError(`--targets: "${name}" is not one of ${TARGET_NAMES.join(', ')}`);
      return target;
    }),
    rounds,
    seconds: optionalNumber('seconds', values.seconds),
    minutes: optionalNumber('minutes', values.minutes),
    sessionSeconds: optionalNumber('session-seconds', values['session-seconds']),
    scale: optionalNumber('scale', values.scale) ?? 1,
    only: values.only,
    quick: values.quick,
    json: values.json,
    svg: values.svg,
    profileDirectory: values.profile,
  };
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        suite: { type: 'string' },
        targets: { type: 'string', default: DEFAULT_TARGETS.join(',') },
        rounds: { type: 'string' },
        seconds: { type: 'string' },
        minutes: { type: 'string' },
        'session-seconds': { type: 'string' },
        scale: { type: 'string' },
        only: { type: 'string', default: '' },
        quick: { type: 'boolean', default: false },
        json: { type: 'string' },
        svg: { type: 'string' },
        profile: { type: 'string' },
        help: { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    throw new UsageError((error instanceof Error ? error.message : String(error)).replaceAll('\n', ' '));
  }
}

function optionalNumber(option: string, value: string | undefined): number | undefined {
  if (value === undefined) return undefined;
  const number = Number(value);
  if (!(number > 0) || !Number.isFinite(number)) throw new UsageError(`--${option}: "${value}" is not a positive number`);
  return number;
}
