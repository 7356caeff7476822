import { defaultSessionOptions, GroveClient, GrpcTransport, nodeClock, nodeRandom, SessionCore } from '@grove/typescript';
import { until } from '../cluster/until';

const OPENED_AT_ONCE = 200;

/** A large number of sessions, each with its own connection, that all start on the same replica. */
export class Crowd {
  readonly clients: GroveClient[] = [];
  /** Number of sessions that expired, as detected by the server or the client. */
  expired = 0;

  /** All sessions connect to `endpoints[0]` first. */
  constructor(
    private readonly endpoints: readonly string[],
    private readonly timeoutMs: number,
  ) {}

  get connected(): number {
    return this.clients.reduce((count, { state }) => count + (state === 'CONNECTED' ? 1 : 0), 0);
  }

  /** Opens the sessions in batches. The test does not time this step; it times only the later reconnection. */
  async open(count: number): Promise<void> {
    while (this.clients.length < count) {
      for (let n = 0; n < OPENED_AT_ONCE && this.clients.length < count; n += 1) this.clients.push(this.begin());
      await this.allConnected(60_000);
    }
  }

  async allConnected(limitMs: number): Promise<number> {
    const beganMs = performance.now();
    await until(
      `all ${this.clients.length} sessions are connected (${this.connected} are)`,
      limitMs,
      () => this.connected === this.clients.length,
    );
    return performance.now() - beganMs;
  }

  async close(): Promise<void> {
    for (let from = 0; from < this.clients.length; from += OPENED_AT_ONCE) {
      await Promise.all(this.clients.slice(from, from + OPENED_AT_ONCE).map((client) => client.close()));
    }
  }

  private begin(): GroveClient {
    const core = new SessionCore(
      { ...defaultSessionOptions, endpoints: this.endpoints, shuffleEndpoints: false, sessionTimeoutMs: this.timeoutMs },
      { clock: nodeClock, random: nodeRandom, transport: new GrpcTransport(undefined) },
    );
    const client = new GroveClient(core, { endpoints: this.endpoints });
    client.onState((state) => {
      if (state === 'EXPIRED') this.expired += 1;
    });
    core.start();
    return client;
  }
}
