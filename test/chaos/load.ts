import { pause } from '../cluster/until';
import type { SeededRandom } from '@grove/test-kit';
import type { Zone } from './client-zones';
import { RecordedClient, type WorkloadClient } from './recorded-client';
import type { Recorder } from './recorder';
import type { RetryWindow } from './retry-window';
import { UnaryCaller } from './unary-caller';
import type { Workload } from './workload';

/** Probability that a session runs in a replica's zone. The other clients can always reach every replica. */
const ZONE_PROBABILITY = 0.7;
/** Number of workload steps that each client runs concurrently. */
const LANES = 2;
/** Probabilities per step that the client closes its session, and that it abandons the session without closing it. */
const CLOSE_PROBABILITY = 0.004;
const CRASH_PROBABILITY = 0.002;
const DRAIN_MS = 90_000;

export interface LoadOptions {
  readonly endpoints: readonly string[];
  readonly zones: readonly Zone[];
  readonly sessionTimeoutMs: number;
  readonly retryWindow: RetryWindow;
  readonly recorder: Recorder;
  readonly random: SeededRandom;
  readonly workloads: readonly Workload[];
  readonly clientsEach: number;
  readonly thinkMs: number;
}

/** Runs the workload clients, each with one session at a time, until stopped. */
export class Load {
  private stopping = false;
  private readonly users: Promise<void>[] = [];
  /** The clients that were still waiting for responses when the load stopped. */
  readonly stuck: number[] = [];
  private readonly current = new Set<WorkloadClient>();

  constructor(private readonly options: LoadOptions) {
    for (const workload of options.workloads) {
      for (let n = 0; n < options.clientsEach; n++) this.users.push(this.use(workload, options.random.fork()));
    }
  }

  /** Stops sending requests and waits until every session has received its responses. */
  async stop(): Promise<void> {
    this.stopping = true;
    const late = setTimeout(() => {
      for (const client of this.current) {
        if (client.hasEnded) continue;
        this.stuck.push(client.number);
      }
      for (const client of this.current) client.abandon();
    }, DRAIN_MS);
    await Promise.all(this.users);
    clearTimeout(late);
  }

  /** Drops all sessions immediately without closing them. Used when a run has failed. */
  abandon(): void {
    this.stopping = true;
    for (const client of this.current) client.abandon();
  }

  private async use(workload: Workload, random: SeededRandom): Promise<void> {
    while (!this.stopping) {
      const client = this.newUser(workload, random);
      this.current.add(client);
      await client.opened();
      let over = false;
      // There is no need to await `begin`, because session ordering guarantees that the requests from `begin` run before any later requests
      // (P2).
      void workload.begin?.(client);
      const lane = async (): Promise<void> => {
        while (!this.stopping && !over && !client.hasEnded) {
          await pause(random.exponential(this.options.thinkMs));
          await workload.step(client, random);
          if (random.chance(CLOSE_PROBABILITY + CRASH_PROBABILITY)) over = true;
        }
      };
      const lanes = Array.from({ length: LANES }, lane);
      // A simulated client crash does not wait for responses.
      if (random.chance(CRASH_PROBABILITY / (CLOSE_PROBABILITY + CRASH_PROBABILITY))) {
        await Promise.race(lanes);
        if (over) client.abandon();
        await Promise.all(lanes);
      } else await Promise.all(lanes);
      await this.leave(client, over);
      this.current.delete(client);
    }
  }

  private newUser({ by }: Workload, random: SeededRandom): WorkloadClient {
    const { recorder, sessionTimeoutMs, retryWindow } = this.options;
    if (by === 'unary' || by === 'unarySession') {
      return new UnaryCaller(this.options.endpoints, by === 'unary' ? null : sessionTimeoutMs, retryWindow, recorder, random.fork());
    }
    const zone = random.chance(ZONE_PROBABILITY) ? random.pick(this.options.zones) : null;
    const { endpoints } = zone ?? this.options;
    if (by !== 'readOnly') return new RecordedClient(endpoints, sessionTimeoutMs, recorder, { shuffleEndpoints: zone === null }, zone);
    // Give the client a single endpoint, so that it stays in read-only mode. With several endpoints, the client would switch to a replica
    // that has a leader.
    return new RecordedClient([random.pick(endpoints)], sessionTimeoutMs, recorder, { allowReadOnly: true }, zone);
  }

  private async leave(client: WorkloadClient, isOver: boolean): Promise<void> {
    if (client.hasEnded) return;
    // Finish with a sync, because every pending watch event must arrive before the response to the sync.
    await client.call({ type: 'sync', path: '/' });
    if (isOver || !client.hasEnded) await client.close();
  }
}
