import { ZNODES, znodePaths, type Workload } from '../workloads';
import type { LoadConnection } from './connection';
import type { JobReport, Destination, LoadResult, RunJob } from './job';
import { LoadCounters } from './load-counters';
import { LoadSession } from './load-session';
import { connectTo, lanesOf } from './protocols';

const DRAIN_MS = 10_000;

/** The sessions of one workload against one destination. */
export interface Load {
  readonly counters: LoadCounters;
  readonly start: () => void;
  /** Stops sending and waits for outstanding requests. */
  readonly drain: () => Promise<void>;
  readonly close: () => Promise<unknown>;
}

export async function openLoad(destination: Destination, workload: Workload, fail: (error: Error) => void): Promise<Load> {
  const counters = new LoadCounters();
  const lanes = lanesOf(destination.protocol, workload.sessions, workload.outstanding);
  const znodes = { paths: znodePaths(workload.dataBytes).paths, data: Buffer.alloc(workload.dataBytes, 'y') };
  const mix = { readShare: workload.readShare, outstanding: lanes.outstanding, znodes: ZNODES };
  const all: { readonly session: LoadSession; readonly connection: LoadConnection }[] = [];
  for (let n = 0; n < lanes.count; n++) {
    const session = new LoadSession(mix, counters, 0x9e3779b9 ^ (n + 1), fail);
    all.push({ session, connection: await connectTo(destination, n, znodes, session) });
  }
  return {
    counters,
    start: () => all.forEach(({ session, connection }) => session.run(connection)),
    drain: async () => {
      for (const { session } of all) session.stop();
      for (let waited = 0; waited < DRAIN_MS && !all.every(({ session }) => session.idle); waited += 2) await passed(2);
    },
    close: () => Promise.all(all.map(({ connection }) => connection.close())),
  };
}

/** Runs a closed-loop workload and measures it after the warm-up. */
export async function run(job: RunJob, report: (message: JobReport) => void): Promise<JobReport> {
  let fail: (error: Error) => void = () => undefined;
  const broken = new Promise<never>((_, reject) => (fail = reject));
  const work = async (): Promise<JobReport> => {
    const { counters, start, drain, close } = await openLoad(job, job.workload, fail);
    start();
    await passed(job.warmUpMs);
    const endMeasurement = beginMeasurement(counters);
    report({ type: 'measuring' });
    await passed(job.measureMs);
    report({ type: 'measured', result: endMeasurement() });
    await drain();
    await close();
    return { type: 'done' };
  };
  return Promise.race([work(), broken]);
}

/** Resets the counters. Returns a function that returns the result since then. */
export function beginMeasurement(counters: LoadCounters): () => LoadResult {
  const startMs = performance.now();
  counters.begin(startMs);
  const cpuBefore = process.cpuUsage();
  return () => {
    const cpu = process.cpuUsage(cpuBefore);
    const { latency } = counters;
    return {
      operations: counters.answered,
      failures: counters.failed,
      durationMs: performance.now() - startMs,
      p50Ms: latency.quantileMs(0.5),
      p99Ms: latency.quantileMs(0.99),
      p999Ms: latency.quantileMs(0.999),
      longestGapMs: counters.longestGapMs,
      steps: [...counters.steps],
      cpuMs: (cpu.user + cpu.system) / 1000,
    };
  };
}

function passed(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
