import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { FaultProxy } from '../cluster/fault-proxy';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { pause } from '../cluster/until';
import { SoakLoad } from './load';
import { Measurements, type Verdict } from './measurements';
import { runOverload } from './overload';
import { tuningEnvironment } from '../cluster/tuning';

const HELP = `npm run soak -- [options]

Runs a mixed workload against three replicas to detect resource leaks. Reports each replica's memory, history
size and event loop delay, then "flat" or what grew, based on a linear regression over the second half of the run.

  --minutes M        duration (default 30; below 5, buffers are still filling in the second half)
  --sessions N       long-lived sessions (default 4)
  --churners N       concurrent loops of short-lived sessions (default 2)
  --overload         run the overload test instead: mass reconnection after a replica crash, watch fan-out,
                     clients that never read, and idle connections (takes a few minutes)
  --crowd N          sessions for --overload (default 10000; each needs a file descriptor here and on a replica)
  --help
`;

/**
 * Replica flags that set small limits, so that bounded resources fill up in the first half of the run, even on a slow machine. Any growth
 * in resource usage during the second half then indicates a leak.
 */
const FLAGS = {
  'history-max-bytes': 2 * 1024 * 1024,
  'value-history-max-bytes': 4 * 1024 * 1024,
  'snapshot-every-entries': 20_000,
  'log-keep-entries': 5_000,
  'session-timeout-min-ms': 4_000,
};

const SAMPLES = 240;
const REPORT_EVERY_SAMPLES = 8;
/** How often the connections to one replica are dropped, which forces sessions to fail over and watches to resume. */
const BREAK_EVERY_MS = 7_000;
const SETTLE_MS = 30_000;
const EXIT_GROWS = 1;
const EXIT_USAGE = 2;

class UsageError extends Error {}

async function main(): Promise<void> {
  const values = parseOptions();
  if (values.help) {
    process.stdout.write(HELP);
    return;
  }
  if (values.overload) {
    await overload(positive('crowd', values.crowd));
    return;
  }
  const minutes = positive('minutes', values.minutes);
  const cluster = await GroveCluster.start({
    name: 'soak',
    flags: FLAGS,
    env: tuningEnvironment({ engine: { logCacheBytes: 4 * 1024 * 1024 } }),
    nodeArgs: ['--expose-gc', '--require', join(repositoryRoot, 'test', 'soak', 'collect.cjs')],
  });
  const relays: FaultProxy[] = [];
  try {
    for (const endpoint of cluster.endpoints()) relays.push(await FaultProxy.start(endpoint));
    const load = new SoakLoad({
      endpoints: relays.map(({ endpoint }) => endpoint),
      steadySessions: positive('sessions', values.sessions),
      churners: positive('churners', values.churners),
    });
    const measurements = new Measurements(cluster);
    await load.start();
    const completed = await run(minutes * 60_000, cluster, relays, load, measurements);
    await load.stop();
    if (!completed) throw new UsageError('interrupted before a result was available');
    const { digest } = await cluster.waitSameDigest(SETTLE_MS);
    conclude(minutes, load, measurements, digest);
  } finally {
    for (const relay of relays) await relay.close();
    await cluster.close({ keepData: process.exitCode !== undefined && process.exitCode !== 0 });
  }
}

async function overload(sessions: number): Promise<void> {
  const findings = await runOverload({ sessions, log: printLine });
  const broken = findings.filter(({ seen, limit }) => seen > limit);
  const descriptions = broken.map(({ label, seen, limit, unit }) => `${label}: ${number(seen)} ${unit}, at most ${limit}`);
  process.stdout.write(
    `overload with ${sessions} sessions: ${descriptions.length === 0 ? `${findings.length} checks passed` : descriptions.join('; ')}\n`,
  );
  if (descriptions.length > 0) process.exitCode = EXIT_GROWS;
}

/** Runs the workload. Returns false if it was interrupted. */
async function run(
  lengthMs: number,
  cluster: GroveCluster,
  relays: readonly FaultProxy[],
  load: SoakLoad,
  measurements: Measurements,
): Promise<boolean> {
  let stopped = false;
  const stop = (): void => void (stopped = true);
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  const began = performance.now();
  const breaking = setInterval(() => relays[Math.floor(Math.random() * relays.length)]?.disconnect(), BREAK_EVERY_MS);
  try {
    for (let n = 1; n <= SAMPLES && !stopped; n += 1) {
      await pause(Math.max(0, began + (n * lengthMs) / SAMPLES - performance.now()));
      for (const id of cluster.ids) if (!cluster.isRunning(id)) throw new Error(`replica ${id} exited; log: ${cluster.logFile(id)}`);
      await measurements.take();
      if (n % REPORT_EVERY_SAMPLES === 0) printLine(progress(cluster, load, measurements, (performance.now() - began) / 60_000));
    }
  } finally {
    clearInterval(breaking);
  }
  return !stopped;
}

function progress(cluster: GroveCluster, load: SoakLoad, measurements: Measurements, minutes: number): string {
  const memory = cluster.ids.map((id) => (measurements.last(id, 'resident') / 1024 ** 2).toFixed(0)).join(' ');
  return (
    `${minutes.toFixed(1)} min: ${load.operations} operations, ${load.sessions} short sessions, ${load.lists} ACLs, ` +
    `${load.events} events; resident ${memory} MiB; ${load.errors.length} errors`
  );
}

function conclude(minutes: number, load: SoakLoad, measurements: Measurements, digest: string): void {
  const verdicts = measurements.verdicts();
  process.stdout.write(`${verdicts.map(line).join('\n')}\n`);
  process.stdout.write(
    `${load.operations} operations, ${load.sessions} short sessions, ${load.lists} distinct ACLs, ${load.events} events received; ` +
      `replicas: ${measurements.total('grove_reads_total')} reads, ${measurements.total('grove_writes_total')} writes, ` +
      `${measurements.total('grove_watch_events_total')} events, ${measurements.total('grove_snapshots_total')} snapshots, ` +
      `${measurements.total('grove_leader_changes_total')} leader changes; all replicas have digest ${digest}\n`,
  );
  for (const error of load.errors.slice(0, 20)) process.stdout.write(`error: ${error}\n`);
  const growing = verdicts.filter(({ isChecked, trend }) => isChecked && trend.grows);
  const descriptions = growing.map(
    ({ replica, name, scale, unit, trend }) => `replica ${replica} ${name} +${number(trend.growth / scale)} ${unit}`,
  );
  if (load.errors.length > 0) descriptions.push(`${load.errors.length} errors`);
  process.stdout.write(`soak of ${minutes} min: ${descriptions.length === 0 ? 'flat' : `not flat: ${descriptions.join(', ')}`}\n`);
  if (descriptions.length > 0) process.exitCode = EXIT_GROWS;
}

function line({ replica, name, unit, scale, first, peak, trend }: Verdict): string {
  const growth = `${trend.growth < 0 ? '' : '+'}${number(trend.growth / scale)}`;
  return `replica ${replica} ${name.padEnd(14)} first ${number(first / scale)}, second half ${number(trend.level / scale)} (${growth}), max ${number(peak / scale)} ${unit}`;
}

function number(value: number): string {
  return value.toFixed(Math.abs(value) < 100 ? 1 : 0);
}

function printLine(text: string): void {
  process.stderr.write(`${text}\n`);
}

function parseOptions() {
  try {
    return parseArgs({
      options: {
        minutes: { type: 'string', default: '30' },
        sessions: { type: 'string', default: '4' },
        churners: { type: 'string', default: '2' },
        overload: { type: 'boolean', default: false },
        crowd: { type: 'string', default: '10000' },
        help: { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function positive(option: string, value: string): number {
  const parsed = Number(value);
  if (!(parsed > 0)) throw new UsageError(`--${option} must be a positive number, not "${value}"`);
  return parsed;
}

main()
  .catch((error: unknown) => {
    process.stderr.write(`soak: ${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = error instanceof UsageError ? EXIT_USAGE : EXIT_GROWS;
  })
  // Exit explicitly, because after a failure the reconnecting clients would keep the process alive.
  .finally(() => process.exit());
