import { setTimeout as pause } from 'node:timers/promises';
import { withClusters } from './clusters';
import { cpuMsBetween, treeUsage } from './process-tree';
import { Figures, type Suite } from './suite';
import { TARGET_NAMES, type RunningTarget } from './targets/target';

const ROUNDS = 5;
const ROUND_SECONDS = 24;
const QUICK_ROUND_SECONDS = 5;
/** The clusters are measured twice, because V8 compiles the code of an idle replica over several minutes. */
const AGES_MINUTES = [1, 10];
const QUICK_AGES_MINUTES = [0.2];
const MIB = 1024 * 1024;

/** All targets run side by side and are measured over the same intervals. They receive no request after they have elected a leader. */
export const idleSuite: Suite = {
  summary: 'CPU time and resident memory of fresh clusters without clients (requires Linux)',
  targets: TARGET_NAMES,
  async run(context) {
    const { log, signal } = context;
    const figures = new Figures('idle', log);
    const roundMs = (context.seconds ?? (context.quick ? QUICK_ROUND_SECONDS : ROUND_SECONDS)) * 1_000;
    await withClusters({ ...context, start: { uninstrumented: true } }, async (targets) => {
      for (const target of targets) await target.leader();
      const startMs = performance.now();
      for (const minutes of context.quick ? QUICK_AGES_MINUTES : AGES_MINUTES) {
        log(`waiting until the clusters are ${minutes} min old`);
        await pause(Math.max(0, startMs + minutes * 60_000 - performance.now()), undefined, { signal });
        for (figures.round = 0; figures.round < (context.rounds ?? ROUNDS); figures.round += 1) {
          await Promise.all(targets.map((target) => measureRound(`after ${minutes} min`, target, roundMs, figures, signal)));
        }
      }
    });
    return figures.rows(['cpu of all servers', 'memory per server'], context.targets.includes('etcd') ? 'etcd' : 'baseline');
  },
};

async function measureRound(
  workload: string,
  target: RunningTarget,
  roundMs: number,
  figures: Figures,
  signal: AbortSignal,
): Promise<void> {
  const servers = await Promise.all(
    target.endpoints.map(async (_, server) => {
      const before = treeUsage(target.pidOf(server));
      const startMs = performance.now();
      await pause(roundMs, undefined, { signal });
      const after = treeUsage(target.pidOf(server));
      return { cores: cpuMsBetween(before, after) / (performance.now() - startMs), mebibytes: after.residentBytes / MIB };
    }),
  );
  const sum = (field: 'cores' | 'mebibytes'): number => servers.reduce((total, server) => total + server[field], 0);
  figures.record(workload, target.name, 'cpu of all servers', 's/min', sum('cores') * 60);
  figures.record(workload, target.name, 'memory per server', 'MiB', sum('mebibytes') / servers.length);
}
