import { setTimeout as pause } from 'node:timers/promises';
import { withClusters } from './clusters';
import { cpuMsBetween, treeUsage } from './process-tree';
import { Figures, type Suite } from './suite';
import { TARGET_NAMES, type RunningTarget } from './targets/target';

const WORKLOAD = 'idle';
const ROUNDS = 5;
const ROUND_SECONDS = 24;
const QUICK_ROUND_SECONDS = 5;
/** The servers settle for this many rounds, so that the compilation and garbage collection that follow startup are not measured. */
const SETTLING_ROUNDS = 2;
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
      log(`settling for ${(SETTLING_ROUNDS * roundMs) / 1_000} s`);
      await pause(SETTLING_ROUNDS * roundMs, undefined, { signal });
      for (; figures.round < (context.rounds ?? ROUNDS); figures.round += 1) {
        await Promise.all(targets.map((target) => measureRound(target, roundMs, figures, signal)));
      }
    });
    return figures.rows(['cpu of all servers', 'memory per server'], context.targets.includes('etcd') ? 'etcd' : 'baseline');
  },
};

async function measureRound(target: RunningTarget, roundMs: number, figures: Figures, signal: AbortSignal): Promise<void> {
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
  figures.record(WORKLOAD, target.name, 'cpu of all servers', 's/min', sum('cores') * 60);
  figures.record(WORKLOAD, target.name, 'memory per server', 'MiB', sum('mebibytes') / servers.length);
}
