import type { Destination, GeneratorCommand, LoadResult } from './load/job';
import { runJob, type GeneratorOptions } from './load/start-generator';
import type { Workload } from './workloads';

/** Runs `work`, and returns what the background load's clients experienced meanwhile. */
export type MeasureDuring = (work: () => Promise<unknown>) => Promise<LoadResult>;

/** Keeps one generator running for the duration of `body`, so that no measurement includes a generator's startup. */
export async function withBackgroundLoad(
  { protocol, endpoints, entry }: Destination,
  workload: Workload,
  generator: GeneratorOptions,
  body: (during: MeasureDuring) => Promise<void>,
): Promise<void> {
  let onMeasured: (result: LoadResult) => void = () => undefined;
  const { promise: started, resolve: onStarted } = Promise.withResolvers<(command: GeneratorCommand) => void>();
  const running = runJob({ type: 'intervals', protocol, endpoints, entry, workload }, generator, (report, send) => {
    if (report.type === 'measuring') onStarted(send);
    if (report.type === 'measured') onMeasured(report.result);
  });
  const exited = running.then(() => Promise.reject(new Error('the generator exited early')));
  const send = await Promise.race([started, exited]);
  const endInterval = (): Promise<LoadResult> => {
    const measured = new Promise<LoadResult>((resolve) => (onMeasured = resolve));
    send('next');
    return Promise.race([measured, exited]);
  };
  try {
    await body(async (work) => {
      await endInterval();
      await work();
      const result = await endInterval();
      if (result.failures > 0) throw new Error(`${workload.name}: ${result.failures} of ${result.operations} requests failed`);
      return result;
    });
  } finally {
    send('stop');
    await running;
  }
}
