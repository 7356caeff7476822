import { setTimeout as sleep } from 'node:timers/promises';
import { ZNODES, znodePaths } from '../workloads';
import type { FailoverJob, JobReport } from './job';
import { LoadCounters } from './load-counters';
import { LoadSession } from './load-session';
import { connectTo } from './protocols';
import { beginMeasurement } from './run';

const RECONNECT_MS = 20;

/**
 * Runs a closed-loop workload until `stopped` resolves. A session that loses its connection abandons its requests, and is replaced by one
 * at the next server. The process must exit afterwards, because the sessions are not closed.
 */
export async function failover(job: FailoverJob, report: (message: JobReport) => void, stopped: Promise<void>): Promise<JobReport> {
  const { workload } = job;
  const counters = new LoadCounters();
  const znodes = { paths: znodePaths(workload.dataBytes).paths, data: Buffer.alloc(workload.dataBytes, 'y') };
  const mix = { readShare: workload.readShare, outstanding: workload.outstanding, znodes: ZNODES };
  const runUntilLost = (lane: number, server: number): Promise<unknown> =>
    new Promise((onLost) => {
      const session = new LoadSession(mix, counters, 0x9e3779b9 ^ (lane + 1), onLost);
      connectTo(job, server, znodes, session).then((connection) => session.run(connection), onLost);
    });
  const keepRunning = async (lane: number): Promise<never> => {
    for (let server = lane; ; server++) {
      await runUntilLost(lane, server);
      await sleep(RECONNECT_MS);
    }
  };
  const endMeasurement = beginMeasurement(counters);
  report({ type: 'measuring' });
  await Promise.race([stopped, ...Array.from({ length: workload.sessions }, (_, lane) => keepRunning(lane))]);
  return { type: 'measured', result: endMeasurement() };
}
