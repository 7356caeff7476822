import { connect, type GroveClient } from '@grove/typescript';
import type { Connect, ConnectionEvents, LoadConnection, ZnodeSet } from './connection';

const SESSION_TIMEOUT_MS = 30_000;

/** Opens a session with the client library (packages/typescript) and uses it as an application would, with one promise per request. */
export const connectGroveClient: Connect = async (endpoint, znodes, events) =>
  new ClientConnection(await connect({ endpoints: [endpoint], sessionTimeoutMs: SESSION_TIMEOUT_MS }), znodes, events);

class ClientConnection implements LoadConnection {
  private responses = 0;
  private failures = 0;
  private readonly onResponse = (): void => {
    // Report the responses as one batch, after all their promise callbacks have run.
    if (this.responses === 0) queueMicrotask(this.reportBatch);
    this.responses += 1;
  };
  private readonly failed = (): void => {
    this.failures += 1;
    this.onResponse();
  };
  private readonly reportBatch = (): void => {
    const { responses, failures } = this;
    this.responses = 0;
    this.failures = 0;
    this.events.onResponses(responses, failures);
  };

  constructor(
    private readonly client: GroveClient,
    private readonly znodes: ZnodeSet,
    private readonly events: ConnectionEvents,
  ) {}

  create(path: string, data: Buffer): void {
    this.client.create(path, data).then(this.onResponse, this.failed);
  }

  read(znode: number): void {
    this.client.getData(this.pathOf(znode)).then(this.onResponse, this.failed);
  }

  write(znode: number): void {
    this.client.setData(this.pathOf(znode), this.znodes.data).then(this.onResponse, this.failed);
  }

  list(path: string): void {
    this.client.getChildren(path).then(this.onResponse, this.failed);
  }

  /** Does nothing, because the client flushes automatically. */
  flush(): void {
    return undefined;
  }

  close(): Promise<void> {
    return this.client.close();
  }

  drop(): void {
    void this.client.close(0);
  }

  private pathOf(znode: number): string {
    const path = this.znodes.paths[znode];
    if (path === undefined) throw new RangeError('no such znode');
    return path;
  }
}
