import { CallError, UnaryClient } from '../cluster/unary-client';
import { pause } from '../cluster/until';
import type { FakeStatefulSet } from './fake-stateful-set';

/** Delay before a change in pod readiness affects Service routing. */
const PROPAGATION_MS = 200;
const CALLS_EVERY_MS = 5;

/**
 * Generates load through an emulated Service, without retries. Each request goes to a recently ready pod. Each znode is written on one pod
 * and read on another.
 */
export class ServiceLoad {
  readonly acknowledged = new Map<string, string>();
  readonly failures: string[] = [];
  longestMs = 0;
  private ready: readonly number[] = [];
  private stopped = false;
  private readonly clients = new Map<number, UnaryClient>();
  private readonly work: readonly Promise<void>[];

  constructor(
    private readonly set: FakeStatefulSet,
    private readonly name: string,
    workers: number,
  ) {
    this.work = [this.followEndpoints(), ...Array.from({ length: workers }, (_, worker) => this.call(worker))];
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await Promise.all(this.work);
    for (const client of this.clients.values()) client.close();
  }

  private async followEndpoints(): Promise<void> {
    while (!this.stopped) {
      const ordinals = [...this.set.running.keys()];
      const readiness = await Promise.all(ordinals.map((ordinal) => this.set.isReady(ordinal).catch(() => false)));
      this.ready = ordinals.filter((_, at) => readiness[at]);
      // A restarted pod needs a new connection.
      for (const [ordinal, client] of this.clients) {
        if (this.ready.includes(ordinal)) continue;
        this.clients.delete(ordinal);
        // Let in-flight requests finish.
        void pause(10_000).then(() => client.close());
      }
      await pause(PROPAGATION_MS);
    }
  }

  private async call(worker: number): Promise<void> {
    for (let n = 0; !this.stopped; n++) {
      const [writer, reader] = [this.clientOf(n + worker), this.clientOf(n + worker + 1)];
      if (writer !== null && reader !== null) {
        const path = `/${this.name}-${worker}-${n}`;
        const startedMs = performance.now();
        try {
          const { zxid } = await writer.create(path, Buffer.from(path));
          this.acknowledged.set(path, path);
          await reader.getData(path, { min_zxid: zxid });
        } catch (error) {
          if (!(error instanceof CallError)) throw error;
          this.failures.push(`${path}: ${error.status} ${error.reason} ${error.message}`);
        }
        this.longestMs = Math.max(this.longestMs, performance.now() - startedMs);
      }
      await pause(CALLS_EVERY_MS);
    }
  }

  private clientOf(turn: number): UnaryClient | null {
    const ordinal = this.ready[turn % this.ready.length];
    if (ordinal === undefined) return null;
    const client = this.clients.getOrInsertComputed(ordinal, () => new UnaryClient(this.set.endpoint(ordinal)));
    return client;
  }
}
