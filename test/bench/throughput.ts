import { withClusters } from './clusters';
import { measure, noteMeasurement, prepare, type MeasureOptions } from './measure';
import type { LoadResult, Protocol } from './load/job';
import { Figures, type Suite, type SuiteContext } from './suite';
import { TARGET_NAMES, type RunningTarget, type TargetOptions } from './targets/target';
import { QUICK_WORKLOADS, WORKLOADS, selected, workload, type Workload } from './workloads';
import type { Row } from './report';

const SECONDS = 5;
const QUICK_SECONDS = 1.5;
const ROUNDS = 3;
const WARM_UP_SHARE = 0.4;
/** JIT compilation in three JVMs takes many seconds on two cores. A cold JVM would flatter Grove, so --quick keeps ZooKeeper's warm-up. */
const WARM_UP_MS = 30_000;
const QUICK_WARM_UP_MS = 4_000;
/** Candidate baselines for the reported ratios. The first target in this list that was measured is used. */
const BASES = ['zookeeper', 'zookeeper-tls', 'zookeeper-five', 'baseline', 'grove'] as const;

/**
 * Runs each workload against each target in the order A B C C B A, so that background noise affects all targets equally. All targets stay
 * up throughout, which keeps the JVMs warm.
 */
export const throughputSuite: Suite = {
  summary: 'three replicas under load, compared with other systems: throughput, latency, CPU and memory',
  targets: TARGET_NAMES,
  run: (context) =>
    measureInTurn(
      'throughput',
      selected(context.quick ? QUICK_WORKLOADS : WORKLOADS, context.only),
      context,
      (target) => target.protocol,
      BASES.find((name) => context.targets.includes(name)),
    ),
};

/** Measures unary calls without a session stream, using the same generator for both targets. */
export const unarySuite: Suite = {
  summary: 'unary calls without the session stream (not applicable to ZooKeeper)',
  targets: ['grove', 'baseline', 'etcd'],
  run: (context) =>
    measureInTurn(
      'unary',
      selected(UNARY_WORKLOADS, context.only),
      { ...context, targets: context.targets.filter((name) => name !== 'zookeeper' && name !== 'grove-zookeeper') },
      (target) => (target.name === 'etcd' ? target.protocol : 'grove-unary'),
      context.targets.includes('etcd') ? 'etcd' : 'baseline',
    ),
};

const UNARY_WORKLOADS: readonly Workload[] = [
  workload('read', 100, 1, { sessions: 30, outstanding: 10 }),
  workload('90/10', 100, 0.9, { sessions: 30, outstanding: 10 }),
  workload('write', 100, 0, { sessions: 30, outstanding: 10 }),
  workload('write', 1024, 0, { sessions: 30, outstanding: 10 }),
  workload('read', 100, 1, { sessions: 1, outstanding: 1, at: 'follower' }),
  workload('write', 100, 0, { sessions: 1, outstanding: 1, at: 'leader' }),
  workload('write', 100, 0, { sessions: 1, outstanding: 1, at: 'follower' }),
];

export function measureInTurn(
  suite: string,
  workloads: readonly Workload[],
  context: SuiteContext,
  protocolOf: (target: RunningTarget) => Protocol,
  base = 'zookeeper',
  start: Pick<TargetOptions, 'routePeers'> = {},
): Promise<Row[]> {
  const { log, profileDirectory } = context;
  if (workloads.length === 0) throw new RangeError(`no workload's name contains "${context.only}"`);
  const generator = context.generator();
  const measureMs = (context.seconds ?? (context.quick ? QUICK_SECONDS : SECONDS)) * 1000;
  const optionsOf = (target: RunningTarget): MeasureOptions => ({
    warmUpMs: measureMs * WARM_UP_SHARE,
    measureMs,
    protocol: protocolOf(target),
  });
  const rounds = context.rounds ?? (context.quick ? 1 : ROUNDS);
  return withClusters({ ...context, start: { ...start, profileDirectory } }, async (running) => {
    for (const dataBytes of new Set(workloads.map((one) => one.dataBytes))) {
      for (const target of running) await prepare(target, dataBytes, generator);
    }
    for (const target of running) {
      log(`${target.name}: warming up`);
      const isBrief = target.protocol === 'etcd' || (context.quick && !target.name.startsWith('zookeeper'));
      const options = {
        ...optionsOf(target),
        warmUpMs: 0,
        measureMs: isBrief ? QUICK_WARM_UP_MS : WARM_UP_MS,
      };
      await measure(warmUpOf(workloads), target, options, generator);
    }
    const figures = new Figures(suite, log);
    for (const one of workloads) {
      for (let round = 1; round <= rounds; round++) {
        // Reverse the order every other round. Each target leaves dirty pages that slow down the next target, so a fixed order would always
        // penalize the same target.
        for (const target of round % 2 === 1 ? running : running.toReversed()) {
          figures.round = round;
          try {
            const measurement = await measure(one, target, optionsOf(target), generator);
            noteMeasurement(figures, one.name, target.name, measurement);
            log(`${one.name}  round ${round}/${rounds}  ${target.name}: ${inShort(measurement.load)}`);
          } catch (error) {
            context.signal.throwIfAborted();
            context.failed(`${one.name}  round ${round}/${rounds}  FAILED: ${error instanceof Error ? error.message : String(error)}`);
          }
        }
      }
    }
    return figures.rows(['throughput', 'latency p50', 'server cpu'], base);
  });
}

function inShort({ operations, durationMs, p50Ms, cpuMs }: LoadResult): string {
  const perSecond = ((operations * 1000) / durationMs).toFixed(0);
  return `${perSecond} op/s, p50 ${p50Ms.toFixed(2)} ms, generator ${((cpuMs * 100) / durationMs).toFixed(0)} % of a core`;
}

/** Returns the warm-up workload. It mixes reads and writes, so that the JIT compiles both code paths before the measurement. */
function warmUpOf(workloads: readonly Workload[]): Workload {
  return { name: 'warm-up', dataBytes: workloads[0]?.dataBytes ?? 0, readShare: 0.5, sessions: 30, outstanding: 100 };
}
