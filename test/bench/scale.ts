import { pause, until } from '../cluster/until';
import { allServe, withClusters } from './clusters';
import { resultOf, runJob, type GeneratorOptions } from './load/start-generator';
import { measure, prepare, residentBytesOf } from './measure';
import { Figures, type Suite, type SuiteContext } from './suite';
import { SERVERS, type RunningTarget } from './targets/target';
import { workload } from './workloads';

const ZNODES = [100_000, 1_000_000] as const;
const QUICK_ZNODES = [30_000] as const;
const DATA_BYTES = 100;
const PER_PARENT = 1_000;
const SNAPSHOT_EVERY = 100_000;
const QUICK_SNAPSHOT_EVERY = 20_000;
/**
 * Length of the time window that Grove's event loop lag gauge covers. The first metrics scrape after this much time has passed starts a new
 * window.
 */
const LAG_WINDOW_MS = 5_100;
const LAG_POLL_MS = 1_000;
const WRITE_MS = 8_000;
const QUICK_WRITE_MS = 3_000;
/**
 * Maximum number of times that the write load is run while waiting for a snapshot. Together, the runs last long enough for several
 * snapshots of a million znodes on a slow disk.
 */
const SNAPSHOT_RUNS_MAX = 12;
const RESTART_MS_MAX = 120_000;
const RESTARTS = 5;
const LONG_TICK_MS = 8;
const SESSIONS = 10_000;
const QUICK_SESSIONS = 600;
const WATCHES = 100_000;
const QUICK_WATCHES = 6_000;
const CHANGES = 5;
const CHILDREN = 100_000;
const QUICK_CHILDREN = 5_000;
const LISTS = 10;

const LOAD = workload('write', DATA_BYTES, 0, { sessions: 30, outstanding: 10 });

const SESSIONS_PART = 'sessions and watches';

type Part = (target: RunningTarget, figures: Figures, context: SuiteContext, generator: GeneratorOptions) => Promise<void>;

const PARTS: readonly (readonly [string, Part])[] = [
  ['znodes', znodes],
  ['children', children],
  [SESSIONS_PART, sessions],
];

/**
 * Measures the cost of large numbers of each of the following: znodes, sessions, watches, watchers of one znode, and children of one
 * parent.
 */
export const scaleSuite: Suite = {
  summary: '100,000 and 1,000,000 znodes, 10,000 sessions, 100,000 watches, one change to 10,000 watchers, 100,000 children',
  targets: ['grove', 'baseline', 'zookeeper', 'etcd'],
  async run(context) {
    const generator = context.generator();
    const figures = new Figures('scale', context.log);
    const rounds = context.rounds ?? 1;
    if (!PARTS.some(([part]) => part.includes(context.only)))
      throw new RangeError(`no part of the scale suite has a name that contains "${context.only}"`);
    for (let round = 0; round < rounds; round++) {
      figures.round = round;
      // Run one target at a time, so that each has all of the machine's memory.
      for (const name of context.targets) {
        const snapshotEvery = context.quick ? QUICK_SNAPSHOT_EVERY : SNAPSHOT_EVERY;
        const alone = { ...context, targets: [name], start: { snapshotEvery } };
        // Use a new cluster for each part of the suite, so that a failure in one part does not affect the other parts.
        for (const [part, measurePart] of PARTS) {
          if (!part.includes(context.only)) continue;
          if (name === 'etcd' && part === SESSIONS_PART) {
            context.log(`${part}  etcd: SKIPPED: etcd has no sessions, and its watches belong to streams`);
            continue;
          }
          try {
            await withClusters(alone, async ([target]) => {
              if (target !== undefined) await measurePart(target, figures, context, generator);
            });
          } catch (error) {
            context.signal.throwIfAborted();
            context.failed(`${part}  ${name}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
          }
        }
      }
    }
    return figures.rows(['memory per znode', 'restart until it serves', 'memory per session', 'last event']);
  },
};

async function znodes(target: RunningTarget, figures: Figures, context: SuiteContext, generator: GeneratorOptions): Promise<void> {
  const { protocol, endpoints } = target;
  await prepare(target, DATA_BYTES, generator);
  const emptyBytes = largest(target);
  let from = 0;
  for (const count of context.quick ? QUICK_ZNODES : ZNODES) {
    const name = `${count.toLocaleString('en-US')} znodes of 100 B`;
    const record = (metric: string, unit: string, value: number): void => figures.record(name, target.name, metric, unit, value);
    const fillOptions = { protocol, endpoints, root: '/fill', perParent: PER_PARENT, dataBytes: DATA_BYTES };
    const first = from;
    const [filled, fillStallMs] = await withStalls(target, () =>
      resultOf('filled', { type: 'fill', ...fillOptions, from: first, to: count }, generator),
    );
    record('create', 'op/s', ((count - from) * 1000) / filled.durationMs);
    from = count;
    // Let garbage collection run before measuring memory.
    await pause(context.quick ? 0 : LAG_WINDOW_MS);
    record('memory per znode', 'B', (largest(target) - emptyBytes) / count);
    record('resident memory', 'MiB', largest(target) / 2 ** 20);
    noteStall(record, 'while created', filled.longestGapMs, fillStallMs);
    const longTicks = target.watchTicks?.();
    await writesAndSnapshot(target, record, context, generator);
    if (longTicks !== undefined) {
      const turnsMs = longTicks();
      record(
        'longest turn (CPU) while written and a snapshot is taken',
        'ms',
        turnsMs.reduce((a, b) => Math.max(a, b), 0),
      );
      record(`turns above ${LONG_TICK_MS} ms`, 'turns', turnsMs.filter((ms) => ms > LONG_TICK_MS).length);
    }
    for (let n = 0; n < RESTARTS; n++) record('restart until it serves', 'ms', await restartMs(target));
  }
}

type RecordMetric = (metric: string, unit: string, value: number) => void;

/** Writes until a snapshot has been taken under load. */
async function writesAndSnapshot(
  target: RunningTarget,
  record: RecordMetric,
  context: SuiteContext,
  generator: GeneratorOptions,
): Promise<void> {
  let gapMs = 0;
  let stallMs: number | null = null;
  for (let run = 1; run <= SNAPSHOT_RUNS_MAX; run++) {
    const snapshots = await target.snapshots();
    const measureMs = context.quick ? QUICK_WRITE_MS : WRITE_MS;
    const [{ load }, stall] = await withStalls(target, () => measure(LOAD, target, { warmUpMs: 0, measureMs }, generator));
    gapMs = Math.max(gapMs, load.longestGapMs);
    if (stall !== null) stallMs = Math.max(stallMs ?? 0, stall);
    if ((await target.snapshots()) > snapshots) {
      noteStall(record, 'while written and a snapshot is taken', gapMs, stallMs);
      return;
    }
    if (run === 1) noteStall(record, 'while written', load.longestGapMs, stall);
  }
  context.log(`${target.name}: no snapshot was taken during ${SNAPSHOT_RUNS_MAX} write runs of ${WRITE_MS / 1000} s each`);
}

function noteStall(record: RecordMetric, when: string, gapMs: number, stallMs: number | null): void {
  record(`longest time without an answer ${when}`, 'ms', gapMs);
  if (stallMs !== null) record(`longest stall of an event loop ${when}`, 'ms', stallMs);
}

/** Runs `work` and also returns the longest event loop stall that the servers report, or null if they report none. */
async function withStalls<T>(target: RunningTarget, work: () => Promise<T>): Promise<readonly [T, number | null]> {
  if ((await target.loopStallMs()) === null) return [await work(), null];
  // Wait for the lag gauge's current window to end, because that window includes stalls from before `work` started.
  await pause(LAG_WINDOW_MS);
  await target.loopStallMs();
  const beganMs = performance.now();
  let longest = 0;
  let working = true;
  const sampleStall = async (): Promise<void> => {
    const stall = await target.loopStallMs();
    if (performance.now() - beganMs >= LAG_WINDOW_MS && stall !== null && Number.isFinite(stall)) longest = Math.max(longest, stall);
  };
  const watching = (async () => {
    while (working) {
      await pause(LAG_POLL_MS);
      // Ignore a metrics scrape that times out, because the next scrape covers the same window.
      await sampleStall().catch(() => undefined);
    }
  })();
  try {
    return await work().then(async (result) => {
      await pause(LAG_WINDOW_MS);
      await sampleStall();
      return [result, longest] as const;
    });
  } finally {
    working = false;
    await watching;
  }
}

/** Kills a follower, starts it again and returns how long the restart took, in milliseconds. */
async function restartMs(target: RunningTarget): Promise<number> {
  await allServe(target);
  const leader = await target.leader();
  const server = SERVERS.find((one) => one !== leader) ?? 0;
  await target.kill(server);
  const beganMs = performance.now();
  target.restart(server);
  await until(`server ${server + 1} of ${target.name} serves again`, RESTART_MS_MAX, () => target.serves(server));
  return performance.now() - beganMs;
}

async function children(target: RunningTarget, figures: Figures, { quick }: SuiteContext, generator: GeneratorOptions): Promise<void> {
  const { protocol, endpoints } = target;
  const count = quick ? QUICK_CHILDREN : CHILDREN;
  await resultOf(
    'filled',
    { type: 'fill', protocol, endpoints, root: '/children', from: 0, to: count, perParent: 0, dataBytes: 0 },
    generator,
  );
  const job = { type: 'list', protocol, endpoints: endpoints.slice(0, 1), path: '/children', calls: LISTS } as const;
  const [{ callsMs }, stallMs] = await withStalls(target, () => resultOf('listed', job, generator));
  const name = `children: ${count.toLocaleString('en-US')} of one znode`;
  for (const ms of callsMs) figures.note(name, target.name, 'list', 'ms', ms);
  figures.record(name, target.name, 'list, worst', 'ms', Math.max(...callsMs));
  if (stallMs !== null) figures.record(name, target.name, 'longest stall of an event loop', 'ms', stallMs);
}

async function sessions(target: RunningTarget, figures: Figures, { quick }: SuiteContext, generator: GeneratorOptions): Promise<void> {
  const { protocol, endpoints } = target;
  await resultOf(
    'filled',
    { type: 'fill', protocol, endpoints, root: '/fan-out', from: 0, to: 1, perParent: 0, dataBytes: DATA_BYTES },
    generator,
  );
  const count = quick ? QUICK_SESSIONS : SESSIONS;
  const watches = quick ? QUICK_WATCHES : WATCHES;
  const name = `${count.toLocaleString('en-US')} sessions`;
  const record = (metric: string, unit: string, value: number): void => figures.record(name, target.name, metric, unit, value);
  const watchName = `${watches.toLocaleString('en-US')} watches`;
  let beforeBytes = total(target);
  await runJob({ type: 'watchers', protocol, endpoints, sessions: count, watches, changes: CHANGES }, generator, (report, sendCommand) => {
    if (report.type !== 'step') return;
    const nowBytes = total(target);
    if (report.name === 'sessions') record('memory per session', 'KB', (nowBytes - beforeBytes) / count / 1000);
    if (report.name === 'watches') figures.record(watchName, target.name, 'memory per watch', 'B', (nowBytes - beforeBytes) / watches);
    if (report.name === 'fan-out') {
      const [events = 0, firstMs = 0, lastMs = 0] = report.values;
      const fanOut = `one change to ${events.toLocaleString('en-US')} watchers`;
      figures.note(fanOut, target.name, 'first event', 'ms', firstMs);
      figures.record(fanOut, target.name, 'last event', 'ms', lastMs);
      figures.note(fanOut, target.name, 'events', 'events/s', (events * 1000) / lastMs);
    }
    beforeBytes = nowBytes;
    sendCommand('next');
  });
}

function largest(target: RunningTarget): number {
  return Math.max(...residentBytesOf(target));
}

/** Returns the resident memory summed over all servers. The sum is used because sessions and watches are spread across the servers. */
function total(target: RunningTarget): number {
  return residentBytesOf(target).reduce((sum, bytes) => sum + bytes, 0);
}
