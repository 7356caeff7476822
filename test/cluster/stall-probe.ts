import { connect, GroveError, type GroveClient } from '@grove/typescript';
import { LockHolder } from './lock-holder';
import type { ProbeResult, Sample } from './stalls';
import { pause, until } from './until';

/** The time between two ticks, and between a response and the next request. It is the resolution of the measurement. */
export const PROBE_INTERVAL_MS = 25;
const START_MS = 30_000;

export interface StallProbeOptions {
  /** A path that no other probe uses. Missing parents are created. */
  readonly root: string;
  /** All endpoints, starting with the replica that will be impaired. */
  readonly endpoints: readonly string[];
  /** The endpoints through which the ticks and the load are written. */
  readonly healthyEndpoints: readonly string[];
  /** Additional write load. Default: 0. */
  readonly bytesPerSecond?: number;
  /** Default: the client library's. */
  readonly sessionTimeoutMs?: number;
}

/** Records a {@link ProbeResult} with the TypeScript client library and its default settings. Each of the three clients holds a lock. */
export class StallProbe {
  private readonly ticks: Sample[] = [];
  private readonly writes: Sample[] = [];
  private readonly reads: Sample[] = [];
  private readonly events: Sample[] = [];
  private timer: NodeJS.Timeout | undefined;
  private isOver = false;

  private constructor(
    private readonly ticker: GroveClient,
    private readonly holders: readonly LockHolder[],
  ) {}

  /** Resolves once all clients are connected to the first endpoint and are running. */
  static async start({ root, endpoints, healthyEndpoints, bytesPerSecond = 0, sessionTimeoutMs }: StallProbeOptions): Promise<StallProbe> {
    const ticker = await connect({ endpoints: healthyEndpoints, shuffleEndpoints: false, sessionTimeoutMs: 40_000 });
    for (const name of ['tick', 'load', 'written']) await ticker.put(`${root}/${name}`, '', { parents: true });
    const open = (name: string): Promise<LockHolder> => LockHolder.start(`${root}/${name}`, endpoints, sessionTimeoutMs);
    const [writer, reader, watcher] = await Promise.all([open('writer'), open('reader'), open('watcher')]);
    const probe = new StallProbe(ticker, [writer, reader, watcher]);
    await watcher.client.addWatch(`${root}/tick`, ({ zxid }) => {
      const nowMs = performance.now();
      probe.events.push({ zxid, sentMs: nowMs, doneMs: nowMs });
    });
    probe.startTicks(root, bytesPerSecond);
    void probe.repeat(probe.writes, () => writer.client.setData(`${root}/written`, ''));
    void probe.repeat(probe.reads, () => reader.client.getData(`${root}/tick`));
    await until('the first tick is acknowledged', START_MS, () => probe.ticks.length > 0).catch(async (error: unknown) => {
      await probe.close();
      throw error;
    });
    return probe;
  }

  /** Returns what the clients have observed so far. */
  result(): ProbeResult {
    const { holders } = this;
    const endMs = performance.now();
    const upToNow = (samples: readonly Sample[]): Sample[] => samples.map((each) => ({ ...each, doneMs: Math.min(each.doneMs, endMs) }));
    return {
      ticks: [...this.ticks],
      writes: upToNow(this.writes),
      reads: upToNow(this.reads),
      events: [...this.events],
      endMs,
      disconnected: holders.filter(({ wasDisconnected }) => wasDisconnected).length,
      sessionsLost: holders.filter(({ hasLostSession }) => hasLostSession).length,
      locksLost: holders.flatMap(({ lockLoss }) => lockLoss ?? []),
    };
  }

  async close(): Promise<void> {
    this.isOver = true;
    clearInterval(this.timer);
    await Promise.all([this.ticker.close(), ...this.holders.map((holder) => holder.close())]);
  }

  /** Writes at a fixed rate, whether or not earlier writes have been answered. */
  private startTicks(root: string, bytesPerSecond: number): void {
    let lastMs = performance.now();
    this.timer = setInterval(() => {
      const sentMs = performance.now();
      // Size the load by the elapsed time, so that a late timer does not lower the rate.
      const load = Buffer.alloc(Math.round((bytesPerSecond * Math.min(1_000, sentMs - lastMs)) / 1000));
      lastMs = sentMs;
      if (load.length > 0) this.ticker.setData(`${root}/load`, load).catch(ignoreGroveError);
      this.ticker
        .setData(`${root}/tick`, '')
        .then(({ zxid }) => this.ticks.push({ zxid, sentMs, doneMs: performance.now() }), ignoreGroveError);
    }, PROBE_INTERVAL_MS);
  }

  /** Sends one request at a time, and retries a failed one. */
  private async repeat(samples: Sample[], request: () => Promise<{ readonly stat: { readonly mzxid: number } }>): Promise<void> {
    for (let sample = null; !this.isOver; await pause(PROBE_INTERVAL_MS)) {
      if (sample === null || sample.doneMs < Infinity) samples.push((sample = { zxid: 0, sentMs: performance.now(), doneMs: Infinity }));
      const response = await request().catch(ignoreGroveError);
      if (response !== undefined) Object.assign(sample, { zxid: response.stat.mzxid, doneMs: performance.now() });
    }
  }
}

/** A failed request needs no report of its own, because it shows as a stall. */
function ignoreGroveError(error: unknown): undefined {
  if (!(error instanceof GroveError)) throw error;
  return undefined;
}
