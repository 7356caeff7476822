import type { GeneratorCommand, IntervalsJob, JobReport } from './job';
import { beginMeasurement, openLoad } from './run';

/** Runs a closed-loop workload until the command `stop`. Each command `next` reports the interval since the previous one. */
export function intervals(
  job: IntervalsJob,
  report: (message: JobReport) => void,
  nextCommand: () => Promise<GeneratorCommand>,
): Promise<JobReport> {
  return new Promise((resolve, reject) => {
    const work = async (): Promise<JobReport> => {
      const { counters, start, drain, close } = await openLoad(job, job.workload, reject);
      start();
      let endMeasurement = beginMeasurement(counters);
      report({ type: 'measuring' });
      while ((await nextCommand()) === 'next') {
        report({ type: 'measured', result: endMeasurement() });
        endMeasurement = beginMeasurement(counters);
      }
      await drain();
      await close();
      return { type: 'done' };
    };
    work().then(resolve, reject);
  });
}
