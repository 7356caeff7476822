import { mkdtempSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { newDataDirectory } from '../cluster/repository';
import { pause } from '../cluster/until';
import { withClusters } from './clusters';
import { STEP_MS } from './load/job';
import { measure, noteMeasurement, prepare, type Measurement } from './measure';
import { Figures, type Suite } from './suite';
import { workload } from './workloads';

const MINUTES = 10;
const QUICK_MINUTES = 0.6;
const WARM_UP_MS = 5_000;
/** Number of writes between snapshots, chosen to trigger a snapshot about every 15 seconds. */
const SNAPSHOT_EVERY = 200_000;
const PROBE_EVERY_MS = 50;
const PROBE_BYTES = 4_096;
const STEPS_PER_SECOND = 1_000 / STEP_MS;
const LOAD = workload('write', 100, 0, { sessions: 30, outstanding: 100 });

/**
 * Runs at full load for several minutes and reports the one-second intervals with the lowest throughput. Also reports disk latency and
 * elections, because they may explain the slow intervals.
 */
export const steadySuite: Suite = {
  summary: 'sustained writes with snapshots: slowest seconds relative to the median, elections and raw fdatasync latency',
  targets: ['grove', 'zookeeper', 'etcd'],
  run(context) {
    const generator = context.generator();
    const measureMs = (context.minutes ?? (context.quick ? QUICK_MINUTES : MINUTES)) * 60_000;
    return withClusters({ ...context, start: { snapshotEvery: SNAPSHOT_EVERY } }, async (running) => {
      const figures = new Figures('steady', context.log);
      for (const target of running) await prepare(target, LOAD.dataBytes, generator);
      for (let round = 0; round < (context.rounds ?? 1); round++) {
        figures.round = round;
        for (const target of running) {
          context.log(`${LOAD.name}  ${target.name}: ${(measureMs / 60_000).toFixed(1)} minutes`);
          const probe = new DiskProbe();
          const termBefore = await target.term();
          const snapshotsBefore = await target.snapshots();
          let measurement: Measurement;
          try {
            measurement = await measure(LOAD, target, { warmUpMs: WARM_UP_MS, measureMs }, generator).finally(() => probe.stop());
          } catch (error) {
            context.signal.throwIfAborted();
            context.failed(`${LOAD.name}  ${target.name}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
            continue;
          }
          const seconds = sorted(secondsOf(measurement.load.steps));
          const median = quantile(seconds, 0.5);
          const record = (metric: string, unit: string, value: number): void => figures.record(LOAD.name, target.name, metric, unit, value);
          noteMeasurement(figures, LOAD.name, target.name, measurement);
          record('median second', 'op/s', median);
          record('1st percentile of the seconds / median', 'x', quantile(seconds, 0.01) / median);
          record('worst second / median', 'x', (seconds[0] ?? 0) / median);
          record('longest time without an answer', 'ms', measurement.load.longestGapMs);
          record('elections', '', (await target.term()) - termBefore);
          record('snapshots', '', (await target.snapshots()) - snapshotsBefore);
          const { durations } = probe;
          record('raw fdatasync beside it, p50', 'ms', quantile(durations, 0.5));
          record('raw fdatasync beside it, p99', 'ms', quantile(durations, 0.99));
          record('raw fdatasync beside it, worst', 'ms', quantile(durations, 1));
        }
      }
      return figures.rows(['median second', 'worst second / median']);
    });
  },
};

/** Periodically appends and syncs 4 KiB to measure raw disk latency. */
class DiskProbe {
  private readonly found: number[] = [];
  private stopped = false;
  private readonly directory = mkdtempSync(join(newDataDirectory('bench-disk'), 'probe-'));
  private readonly ended = this.work();

  /** The measured disk latencies in milliseconds, in ascending order. */
  get durations(): number[] {
    return sorted(this.found);
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.ended.finally(() => rmSync(join(this.directory, '..'), { recursive: true, force: true }));
  }

  private async work(): Promise<void> {
    const file = await open(join(this.directory, 'file'), 'a');
    const bytes = Buffer.alloc(PROBE_BYTES, 'p');
    try {
      while (!this.stopped) {
        await file.write(bytes);
        const beganMs = performance.now();
        await file.datasync();
        this.found.push(performance.now() - beganMs);
        await pause(PROBE_EVERY_MS);
      }
    } finally {
      await file.close();
    }
  }
}

/** Sums the per-step response counts into per-second counts, dropping a final partial second. */
function secondsOf(steps: readonly number[]): number[] {
  const seconds: number[] = [];
  for (let at = 0; at + STEPS_PER_SECOND <= steps.length; at += STEPS_PER_SECOND) {
    seconds.push(steps.slice(at, at + STEPS_PER_SECOND).reduce((sum, count) => sum + count, 0));
  }
  return seconds;
}

function sorted(values: readonly number[]): number[] {
  return values.toSorted((a, b) => a - b);
}

/** Returns the quantile `share` (0 to 1) of `values`, which must be sorted in ascending order. */
function quantile(values: readonly number[], share: number): number {
  return values[Math.min(values.length - 1, Math.floor(values.length * share))] ?? 0;
}
