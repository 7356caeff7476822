import { pause } from '../../cluster/until';
import { mainThreadCpuMs, processCpuMs } from '../process-tree';
import { spread } from '../statistics';
import type { Stage } from './stage';
import type { Sample } from './verdict';

/** The unit of each metric, and the smallest total that differs from noise, such as a keep-alive or a garbage collection. */
export const METRICS = {
  entries: { unit: 'count', resolution: 4 },
  requests: { unit: 'count', resolution: 4 },
  bytes: { unit: 'B', resolution: 1_000 },
  'server cpu': { unit: 'µs', resolution: 12_000 },
  'client cpu': { unit: 'µs', resolution: 10_000 },
  'unrelated write': { unit: 'µs', resolution: 0 },
} as const;
export type Metric = keyof typeof METRICS;
export type Samples = Partial<Record<Metric, Sample>>;
export const entriesOf = (samples: Samples) => Object.entries(samples) as [Metric, Sample][];

const IDLE_MS = 3_000;
/** The share of the subtracted idle CPU time that counts as noise. */
const IDLE_NOISE = 0.3;
const UNRELATED = { path: '/app/unrelated', batches: 6, writes: 8 };

/** Measures work on a stage. No result depends on elapsed time, apart from the subtraction of the replica's idle CPU time. */
export class Meter {
  private sentBytes = 0;
  private idleShare = 0;
  /** The typical cost of a batch of unrelated writes without any case. A batch that is cheaper was only lucky. */
  private usualBatch = 0;

  private constructor(private readonly stage: Stage) {
    stage.network.tap = () => (bytes) => (this.sentBytes += bytes.length);
  }

  /** Warms up the replica, and measures its idle cost. */
  static async start(stage: Stage): Promise<Meter> {
    const meter = new Meter(stage);
    const batches: number[] = [];
    while (batches.length < 60) batches.push((await meter.unrelatedWrite()).total);
    meter.usualBatch = spread(batches.slice(30)).median;
    await pause(IDLE_MS);
    meter.idleShare = (await meter.serverCpu(() => pause(IDLE_MS))).total / (IDLE_MS * 1_000);
    return meter;
  }

  /** Returns the totals of `work`, as one unit. Bytes are those between the measured clients and the replica, in both directions. */
  async measure(work: () => Promise<unknown>, clientCpuMs?: () => number): Promise<Samples> {
    const before = await this.counts();
    const clientStartMs = clientCpuMs?.() ?? 0;
    const samples: Samples = { 'server cpu': await this.serverCpu(work) };
    if (clientCpuMs !== undefined) samples['client cpu'] = sample('client cpu', (clientCpuMs() - clientStartMs) * 1_000);
    const after = await this.counts();
    for (const metric of ['entries', 'requests', 'bytes'] as const) samples[metric] = sample(metric, after[metric] - before[metric]);
    return samples;
  }

  /** Like `measure`, but subtracts the cost of an equally long pause, with a margin for its noise. */
  async measureAboveUpkeep(work: () => Promise<unknown>, clientCpuMs?: () => number): Promise<Samples> {
    const startMs = performance.now();
    const samples = await this.measure(work, clientCpuMs);
    const elapsedMs = performance.now() - startMs;
    const upkeep = await this.measure(() => pause(elapsedMs), clientCpuMs);
    for (const [metric, each] of entriesOf(samples)) {
      const subtracted = (1 + IDLE_NOISE) * (upkeep[metric]?.total ?? 0);
      samples[metric] = { ...each, total: Math.max(0, each.total - subtracted), resolution: each.resolution + subtracted };
    }
    return samples;
  }

  /** Returns the CPU time of the replica's main thread for single writes to a path that no case uses. */
  async unrelatedWrite(): Promise<Sample> {
    let total = Infinity;
    for (let batch = 0; batch < UNRELATED.batches; batch++) {
      const startMs = mainThreadCpuMs(this.stage.replicaPid);
      for (let write = 0; write < UNRELATED.writes; write++) await this.stage.fixture.put(UNRELATED.path, 'x');
      total = Math.min(total, (mainThreadCpuMs(this.stage.replicaPid) - startMs) * 1_000);
    }
    return { ...sample('unrelated write', total, this.usualBatch), units: UNRELATED.writes };
  }

  private async serverCpu(work: () => Promise<unknown>): Promise<Sample> {
    const [startMs, cpuStartMs] = [performance.now(), processCpuMs(this.stage.replicaPid)];
    await work();
    const idleMs = (performance.now() - startMs) * this.idleShare;
    const cpuMs = Math.max(0, processCpuMs(this.stage.replicaPid) - cpuStartMs - idleMs);
    return sample('server cpu', cpuMs * 1_000, IDLE_NOISE * idleMs * 1_000);
  }

  private async counts(): Promise<Record<'entries' | 'requests' | 'bytes', number>> {
    const lines = (await (await fetch(this.stage.metricsUrl)).text()).split('\n');
    const sum = (name: string): number =>
      lines.filter((line) => line.startsWith(name)).reduce((total, line) => total + Number(line.split(' ').at(-1)), 0);
    const bytes = this.sentBytes + this.stage.network.receivedBytes;
    return { entries: sum('grove_applied_entries_total'), requests: sum('grove_requests_total'), bytes };
  }
}

function sample(metric: Metric, total: number, noise = 0): Sample {
  return { total, units: 1, resolution: METRICS[metric].resolution + noise };
}
