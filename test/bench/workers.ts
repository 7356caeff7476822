import { withClusters } from './clusters';
import { measure, prepare } from './measure';
import { Figures, type Suite, type SuiteContext } from './suite';
import type { RunningTarget } from './targets/target';
import { SIZES, workload } from './workloads';

const ROUNDS = 5;
const SECONDS = 1;
const WARM_UP_MS = 3_000;
const SHAPES = [
  { sessions: 30, outstanding: 100 },
  { sessions: 300, outstanding: 10 },
  { sessions: 300, outstanding: 1 },
];
const READS = SIZES.flatMap((dataBytes) => SHAPES.map((shape) => workload('read', dataBytes, 1, shape)));

export const workersSuite: Suite = {
  summary: 'event loop CPU per read on one replica, with and without a client worker',
  targets: ['grove', 'grove-tls'],
  async run(context) {
    const figures = new Figures('workers', context.log);
    for (const name of context.targets) {
      const withWorkers = (workers: string) => ({
        ...context,
        targets: [name],
        start: { servers: 1, flags: { 'client-workers': workers } },
      });
      await withClusters(withWorkers('0'), (alone) =>
        withClusters(withWorkers('1'), (helped) => inTurn([...alone, ...helped], figures, context)),
      );
    }
    return figures.rows(['event loop cpu', 'throughput'], 'workers 0');
  },
};

/** Measures the targets alternately. `targets[n]` is the replica that has n client workers. */
async function inTurn(targets: readonly RunningTarget[], figures: Figures, context: SuiteContext): Promise<void> {
  const generator = context.generator();
  const measureMs = (context.seconds ?? SECONDS) * 1000;
  for (const target of targets) for (const dataBytes of SIZES) await prepare(target, dataBytes, generator);
  for (const reads of READS.filter(({ name }) => name.includes(context.only))) {
    for (let round = 0; round < (context.rounds ?? (context.quick ? 1 : ROUNDS)); round++) {
      figures.round = round;
      for (const target of round % 2 === 0 ? targets : targets.toReversed()) {
        const { load, loopCpuMs } = await measure(
          reads,
          target,
          { warmUpMs: round === 0 ? WARM_UP_MS : measureMs / 2, measureMs },
          generator,
        );
        const row = [`${reads.name}, ${target.name}`, `workers ${targets.indexOf(target)}`] as const;
        figures.record(...row, 'event loop cpu', 'us/op', (loopCpuMs * 1000) / load.operations);
        figures.note(...row, 'throughput', 'op/s', (load.operations * 1000) / load.durationMs);
        figures.note(...row, 'generator cpu', '% of a core', (load.cpuMs * 100) / load.durationMs);
      }
    }
  }
}
