import type { GeneratorOptions } from './load/start-generator';
import { measure } from './measure';
import type { RunningTarget } from './targets/target';
import { workload } from './workloads';

export const BACKGROUND_LOAD = workload('write', 100, 0, { sessions: 30, outstanding: 10 });

interface ClientImpact {
  readonly seconds: number;
  readonly throughput: number;
  readonly p99Ms: number;
  readonly longestGapMs: number;
}

/** Runs a write load while `work` runs, to measure the impact of `work` on clients. */
export async function measureClientImpact(
  target: RunningTarget,
  generator: GeneratorOptions,
  windowMs: number,
  work: () => Promise<void>,
): Promise<ClientImpact> {
  let isDone = false;
  const startMs = performance.now();
  let endMs = startMs;
  const working = work().finally(() => {
    isDone = true;
    endMs = performance.now();
  });
  let [operations, durationMs, p99Ms, longestGapMs] = [0, 0, 0, 0];
  do {
    const { load } = await measure(BACKGROUND_LOAD, target, { warmUpMs: 0, measureMs: windowMs }, generator);
    operations += load.operations;
    durationMs += load.durationMs;
    p99Ms = Math.max(p99Ms, load.p99Ms);
    longestGapMs = Math.max(longestGapMs, load.longestGapMs);
  } while (!isDone);
  await working;
  return { seconds: (endMs - startMs) / 1_000, throughput: (operations * 1_000) / durationMs, p99Ms, longestGapMs };
}
