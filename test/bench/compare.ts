import { withClusters } from './clusters';
import type { Destination } from './load/job';
import { runJob } from './load/start-generator';
import { cpuOf, endpointsOf, measure, prepare } from './measure';
import { shown, type Row } from './report';
import { ratioOfSums } from './statistics';
import type { Suite, SuiteContext } from './suite';
import { GROVE_TARGETS, type RunningTarget } from './targets/target';
import { QUICK_WORKLOADS, SIZES, WORKLOADS, selected, workload, type Workload } from './workloads';

const ROUNDS = 20;
/**
 * How long one target runs before the benchmark switches to the next. This time slice is long relative to request latency, but short
 * relative to changes in machine speed.
 */
const TURN_MS = { underLoad: 200, alone: 50 };
const WARM_UP = workload('warm-up', 100, 0.5, { sessions: 30, outstanding: 100 });

/**
 * Measures differences of a few percent between Grove variants. Throughput on a shared machine varies by 15% from second to second, so the
 * targets alternate several times per second. `server cpu` is measured over the entire run, so it includes work that a server defers past
 * its own time slice.
 */
export const compareSuite: Suite = {
  summary: 'throughput relative to the first target, in alternating time slices; min and max bound a 95% interval',
  targets: GROVE_TARGETS,
  run(context) {
    const workloads = selected(context.quick ? QUICK_WORKLOADS : WORKLOADS, context.only);
    if (workloads.length === 0) throw new RangeError(`no workload's name contains "${context.only}"`);
    return withClusters({ ...context, start: { profileDirectory: context.profileDirectory } }, async (running) => {
      if (running.length < 2) throw new RangeError('the compare suite needs two targets, for example --targets grove,grove-access');
      for (const target of running) {
        for (const dataBytes of SIZES) await prepare(target, dataBytes, context.generator());
        await measure(WARM_UP, target, { warmUpMs: 0, measureMs: 4_000 }, context.generator());
      }
      const rows: Row[] = [];
      for (const one of workloads) rows.push(...(await compare(one, running, context)));
      return rows;
    });
  },
};

async function compare(one: Workload, running: readonly RunningTarget[], context: SuiteContext): Promise<Row[]> {
  const [first, ...others] = await Promise.all(
    running.map(async (target): Promise<Destination> => ({
      protocol: target.protocol,
      entry: target.entry,
      endpoints: endpointsOf(one, target, await target.leader()),
    })),
  );
  if (first === undefined) return [];
  const turnMs = context.seconds === undefined ? TURN_MS[one.sessions === 1 ? 'alone' : 'underLoad'] : context.seconds * 1000;
  const rows: Row[] = [];
  let cpuBeforeMs: number[] = [];
  await runJob(
    { type: 'alternate', ...first, others, workload: one, turnMs, rounds: context.rounds ?? ROUNDS },
    context.generator(),
    (report) => {
      if (report.type === 'measuring') cpuBeforeMs = running.map((target) => cpuOf(target));
      if (report.type !== 'alternated') return;
      const turnsOf = (at: number) => report.rounds.flatMap((round) => round[at] ?? []);
      const ratesOf = (at: number): number[] => turnsOf(at).map(({ operations, ms }) => operations / ms);
      for (const [at, target] of running.entries()) {
        const row = { suite: 'compare', workload: one.name, target: target.name };
        const cpuUs = ((cpuOf(target) - (cpuBeforeMs[at] ?? 0)) * 1000) / turnsOf(at).reduce((sum, { operations }) => sum + operations, 0);
        rows.push({ ...row, metric: 'server cpu', unit: 'us/op', median: cpuUs, min: cpuUs, max: cpuUs });
        if (at === 0) continue;
        const ratio = ratioOfSums(ratesOf(at), ratesOf(0));
        rows.push({ ...row, metric: `throughput / ${running[0]?.name}`, unit: 'x', ...ratio });
        context.log(`${one.name}  ${target.name}: ${shown(ratio.median)}`);
      }
    },
  );
  return rows;
}
