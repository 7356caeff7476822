import { randomBytes } from 'node:crypto';
import { CallError, UnaryClient } from '../../cluster/unary-client';
import { pause } from '../../cluster/until';
import { releasedLibrary } from '../release';

const SESSION_MS = 30_000;
const DATA_BYTES = 100;
const REQUEST_ID_BYTES = 16;
/**
 * Error codes that cause a call to be retried. They mean either that the replica did not accept the call, or that the outcome of a write is
 * unknown.
 */
const RETRYABLE: ReadonlySet<string> = new Set(['CONNECTIONLOSS', 'OUTCOMEUNKNOWN']);
const RETRY_DELAY_MS = 20;
const AGAIN_MAX = 100;

export interface ClientLoadOptions {
  readonly endpoints: readonly string[];
  /** Aborting this signal stops the load, in case `stop` is never called. */
  readonly closed: AbortSignal;
  /** An existing znode under which the load writes. */
  readonly root: string;
  readonly sessionClients: number;
  readonly unaryClients: number;
}

type Write = (path: string, data: Buffer) => Promise<void>;

/**
 * A realistic client load, with the released library, because replicas are upgraded first.
 * Each client knows all endpoints, relies on its library for failover, and continuously writes and reads back
 * znodes. Unary calls are retried with the same `request_id` as docs/guides/grpc.md specifies; any other error counts as a failure.
 */
export class ClientLoad {
  /** Maps each path to the data that the cluster acknowledged writing there. */
  readonly acknowledged = new Map<string, string>();
  readonly failures: string[] = [];
  /** The longest duration of one write plus its read. */
  longestMs = 0;
  private stopped = false;
  private readonly work: readonly Promise<void>[];

  constructor(private readonly options: ClientLoadOptions) {
    this.work = [
      ...Array.from({ length: options.sessionClients }, (_, turn) => this.inSession(turn)),
      ...Array.from({ length: options.unaryClients }, (_, turn) => this.bySingleCalls(turn)),
    ];
  }

  /** Stops sending and waits for in-flight calls. */
  async stop(): Promise<void> {
    this.stopped = true;
    await Promise.all(this.work);
  }

  private async inSession(turn: number): Promise<void> {
    const client = await releasedLibrary().connect({ endpoints: this.rotatedEndpoints(turn), sessionTimeoutMs: SESSION_MS });
    await this.write(`session-${turn}`, async (path, data) => {
      await client.create(path, data);
      await client.getData(path);
    });
    await client.close();
  }

  private async bySingleCalls(turn: number): Promise<void> {
    // With an address list, gRPC uses the first address that accepts the connection.
    const client = new UnaryClient(`ipv4:${this.rotatedEndpoints(turn).join(',')}`);
    await this.write(`single-${turn}`, async (path, data) => {
      const call = { request_id: randomBytes(REQUEST_ID_BYTES) };
      const { zxid } = await this.untilTaken(() => client.create(path, data, { call }));
      await this.untilTaken(() => client.getData(path, { min_zxid: zxid }));
    });
    client.close();
  }

  private async untilTaken<T>(call: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await call();
      } catch (error) {
        if (!(error instanceof CallError) || !RETRYABLE.has(error.reason) || attempt === AGAIN_MAX) throw error;
        await pause(RETRY_DELAY_MS);
      }
    }
  }

  private async write(name: string, write: Write): Promise<void> {
    for (let n = 0; !this.stopped && !this.options.closed.aborted; n++) {
      const path = `${this.options.root}/${name}-${n}`;
      const data = path.padEnd(DATA_BYTES, '.');
      const startMs = performance.now();
      try {
        await write(path, Buffer.from(data));
        this.acknowledged.set(path, data);
      } catch (error) {
        this.failures.push(`${path}: ${String(error)}`);
      }
      this.longestMs = Math.max(this.longestMs, performance.now() - startMs);
    }
  }

  /** Returns all endpoints, rotated so that each client starts with a different one. */
  private rotatedEndpoints(turn: number): string[] {
    const { endpoints } = this.options;
    const first = turn % endpoints.length;
    return [...endpoints.slice(first), ...endpoints.slice(0, first)];
  }
}
