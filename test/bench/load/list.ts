import type { JobReport, ListJob } from './job';
import { connectTo } from './protocols';

/** Lists a znode's children, one request at a time. */
export async function list(job: ListJob): Promise<JobReport> {
  const callsMs: number[] = [];
  let onResponse: (failures: number) => void = () => undefined;
  let lost: (error: Error) => void = () => undefined;
  const connection = await connectTo(
    job,
    0,
    { paths: [], data: Buffer.alloc(0) },
    { onResponses: (_count, failures) => onResponse(failures), onLost: (error) => lost(error) },
  );
  for (let call = 0; call < job.calls; call++) {
    const sentMs = performance.now();
    await new Promise<void>((resolve, reject) => {
      lost = reject;
      onResponse = (failures) => {
        if (failures === 0) resolve();
        else reject(new Error(`failed to list the children of ${job.path}`));
      };
      connection.list(job.path);
      connection.flush();
    });
    callsMs.push(performance.now() - sentMs);
  }
  lost = () => undefined;
  await connection.close();
  return { type: 'listed', callsMs };
}
