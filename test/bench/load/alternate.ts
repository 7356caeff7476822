import { setTimeout as passed } from 'node:timers/promises';
import type { AlternateJob, JobReport } from './job';
import { openLoad, type Load } from './run';

/** Warm-up time for each destination. A warm-up is needed because V8 recompiles hot code when the workload changes. */
const WARM_UP_MS = 2_000;

/** Sends load to one destination at a time, in the order A B B A, so that changes in machine speed affect all destinations equally. */
export function alternate(job: AlternateJob, report: (message: JobReport) => void): Promise<JobReport> {
  return new Promise((resolve, reject) => {
    const work = async (): Promise<JobReport> => {
      const loads: Load[] = [];
      for (const destination of [job, ...job.others]) loads.push(await openLoad(destination, job.workload, reject));
      const rounds = [];
      for (let round = -Math.ceil(WARM_UP_MS / (2 * job.turnMs)); round < job.rounds; round++) {
        if (round === 0) report({ type: 'measuring' });
        const sums = loads.map((load) => ({ load, operations: 0, ms: 0 }));
        for (const sum of [...sums, ...sums.toReversed()]) {
          const { counters, start, drain } = sum.load;
          counters.begin(performance.now());
          start();
          await passed(job.turnMs);
          await drain();
          if (counters.failed > 0) throw new Error(`${counters.failed} of ${counters.answered} requests failed`);
          sum.operations += counters.answered;
          sum.ms += counters.lastMs - counters.beganMs;
        }
        if (round >= 0) rounds.push(sums.map(({ operations, ms }) => ({ operations, ms })));
      }
      report({ type: 'alternated', rounds });
      await Promise.all(loads.map((load) => load.close()));
      return { type: 'done' };
    };
    work().then(resolve, reject);
  });
}
