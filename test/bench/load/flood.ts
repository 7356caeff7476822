import { workload } from '../workloads';
import type { ConnectionEvents } from './connection';
import type { FloodJob, JobReport } from './job';
import { connectTo } from './protocols';
import { openLoad } from './run';

/** Each session stays just below the server's limit of 10,000 outstanding requests. */
const REQUESTS = { sessions: 4, outstanding: 9_000 };
const CONCURRENT_LOGINS = 16;
const IGNORED: ConnectionEvents = { onResponses: () => undefined, onLost: () => undefined };

/** Misbehaves until `stopped` resolves, without backing off after errors. */
export async function flood(job: FloodJob, report: (message: JobReport) => void, stopped: Promise<void>): Promise<JobReport> {
  if (job.kind === 'reads' || job.kind === 'writes') {
    const load = await openLoad(job, workload('flood', 100, job.kind === 'reads' ? 1 : 0, REQUESTS), () => undefined);
    load.start();
  } else {
    let attempts = 0;
    const loop = async (): Promise<void> => {
      for (;;) {
        attempts += 1;
        const entry = job.kind === 'passwords' ? { ...job.entry, password: `user:guess-${attempts}` } : job.entry;
        await connectTo({ ...job, entry }, 0, { paths: [], data: Buffer.alloc(0) }, IGNORED).then(
          (connection) => connection.drop(),
          () => undefined,
        );
      }
    };
    for (let n = 0; n < CONCURRENT_LOGINS; n++) void loop();
  }
  report({ type: 'measuring' });
  await stopped;
  return { type: 'done' };
}
