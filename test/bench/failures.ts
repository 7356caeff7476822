import { setTimeout as sleep } from 'node:timers/promises';
import { installed, withClusters } from './clusters';
import { STEP_MS, type LoadResult } from './load/job';
import { runJob, type GeneratorOptions } from './load/start-generator';
import { measure, prepare } from './measure';
import { KILLED, TIMELINE } from './report';
import { spread } from './statistics';
import { Figures, type Suite } from './suite';
import type { RunningTarget } from './targets/target';
import { workload } from './workloads';

const SERVERS = 5;
const WORKLOAD = workload('70/30', 1024, 0.7, { sessions: 30, outstanding: 100 });
const WARM_UP_MS = 30_000;
/** Not for ZooKeeper, because a cold JVM would favour Grove. */
const QUICK_WARM_UP_MS = 4_000;
/** The time before the first fault, and the time for which servers stay down. */
const DOWN_SECONDS = 10;
/** The time between a restart and the next fault. A restarted server catches up with cold code, on cores that the load saturates. */
const RECOVERY_SECONDS = 30;
const READY_POLL_MS = 250;
const STEPS_PER_SECOND = 1_000 / STEP_MS;

/** Each fault's victims, as positions in a list of the servers that starts with the leader. */
const FAULTS = [
  { name: 'a follower', victims: [1] },
  { name: 'another follower', victims: [2] },
  { name: 'the leader', victims: [0] },
  { name: 'two followers', victims: [1, 2] },
  { name: 'the next leader', victims: [0] },
] as const;

/** All targets follow the same schedule, so that one chart can show them. */
interface Schedule {
  readonly downSeconds: number;
  readonly recoverySeconds: number;
}

/** The second experiment of ZooKeeper's paper (Hunt et al., USENIX ATC 2010). */
export const failuresSuite: Suite = {
  summary: 'throughput of five servers in each second, while followers and leaders are killed and restarted',
  targets: ['grove', 'zookeeper'],
  async run(context) {
    const figures = new Figures('failures', context.log);
    const generator = context.generator();
    const schedule = {
      downSeconds: context.quick ? DOWN_SECONDS / 2 : DOWN_SECONDS,
      recoverySeconds: Math.ceil(context.seconds ?? (context.quick ? (2 * RECOVERY_SECONDS) / 3 : RECOVERY_SECONDS)),
    };
    for (figures.round = 0; figures.round < (context.rounds ?? 1); figures.round++) {
      for (const name of installed(context.targets, context.log)) {
        await withClusters({ ...context, targets: [name], start: { servers: SERVERS } }, async ([target]) => {
          if (target === undefined) return;
          await prepare(target, WORKLOAD.dataBytes, generator);
          context.log(`${name}: warming up`);
          const measureMs = context.quick && name !== 'zookeeper' ? QUICK_WARM_UP_MS : WARM_UP_MS;
          await measure(WORKLOAD, target, { warmUpMs: 0, measureMs }, generator);
          const load = await runWithFaults(target, schedule, generator, (metric, seconds) =>
            figures.record(WORKLOAD.name, name, metric, 's', seconds),
          );
          if (load.failures > 0) throw new Error(`${name}: ${load.failures} of ${load.operations} requests failed`);
          noteLoad(figures, name, load, faultSecond(schedule, FAULTS.length));
        });
      }
    }
    return figures.rows();
  },
};

function faultSecond({ downSeconds, recoverySeconds }: Schedule, fault: number): number {
  return downSeconds + fault * (downSeconds + recoverySeconds);
}

async function runWithFaults(
  target: RunningTarget,
  schedule: Schedule,
  generator: GeneratorOptions,
  record: (metric: string, seconds: number) => void,
): Promise<LoadResult> {
  const ended = new AbortController();
  const signal = AbortSignal.any([generator.signal, ended.signal]);
  const injectFaults = async (): Promise<void> => {
    const startMs = performance.now();
    const elapsed = (): number => (performance.now() - startMs) / 1_000;
    const untilSecond = (second: number): Promise<void> => sleep(Math.max(0, second - elapsed()) * 1_000, undefined, { signal });
    for (const [fault, { name, victims }] of FAULTS.entries()) {
      await untilSecond(faultSecond(schedule, fault));
      const leader = await target.leader();
      const servers = victims.map((position) => (leader + position) % SERVERS);
      record(`${KILLED}${name}`, elapsed());
      await Promise.all(servers.map((server) => target.kill(server)));
      await untilSecond(faultSecond(schedule, fault) + schedule.downSeconds);
      const restartedAt = elapsed();
      for (const server of servers) target.restart(server);
      // Otherwise, the next kill could cost the quorum, and the chart would blame the wrong fault.
      while (!(await allServe(target))) {
        if (elapsed() >= faultSecond(schedule, fault + 1))
          throw new Error(`${target.name}: a server has not recovered in ${schedule.recoverySeconds} s; raise --seconds`);
        await sleep(READY_POLL_MS, undefined, { signal });
      }
      record(`time to serve after restarting ${name}`, elapsed() - restartedAt);
    }
    await untilSecond(faultSecond(schedule, FAULTS.length));
  };
  const results: LoadResult[] = [];
  const { protocol, endpoints } = target;
  try {
    await runJob({ type: 'failover', protocol, endpoints, workload: WORKLOAD }, { ...generator, signal }, (report, sendCommand) => {
      if (report.type === 'measured') results.push(report.result);
      if (report.type !== 'measuring') return;
      injectFaults().then(
        () => sendCommand('stop'),
        (error: unknown) => ended.abort(error),
      );
    });
  } finally {
    ended.abort();
  }
  const [load] = results;
  if (load === undefined) throw new Error(`${target.name}: the generator reported nothing`);
  return load;
}

async function allServe(target: RunningTarget): Promise<boolean> {
  const serving = await Promise.all(target.endpoints.map((_, server) => target.serves(server).catch(() => false)));
  return !serving.includes(false);
}

function noteLoad(figures: Figures, target: string, { steps, longestGapMs }: LoadResult, seconds: number): void {
  const rates = Array.from({ length: seconds }, (_, second) =>
    steps.slice(second * STEPS_PER_SECOND, (second + 1) * STEPS_PER_SECOND).reduce((sum, count) => sum + count, 0),
  );
  // The longest gap is known only once a response has ended it.
  if (rates.at(-1) === 0) throw new Error(`${target}: the clients had no response in the last second`);
  const { median, min } = spread(rates);
  figures.record(WORKLOAD.name, target, 'median second', 'op/s', median);
  figures.record(WORKLOAD.name, target, 'worst second', 'op/s', min);
  figures.record(WORKLOAD.name, target, 'longest time without a response', 'ms', longestGapMs);
  rates.forEach((rate, second) => figures.note(WORKLOAD.name, target, `${TIMELINE}${second * 1_000}`, 'op/s', rate));
}
