import { connect as dial, createServer, type Server, type Socket } from 'node:net';

/** A TCP proxy in front of a replica's client port. Lets a test drop client connections without affecting the replica. */
export class FaultProxy {
  private readonly pairs = new Set<readonly [Socket, Socket]>();
  private refuses = false;

  private constructor(
    private readonly server: Server,
    private readonly port: number,
  ) {}

  /** Starts the proxy on a free port. */
  static start(target: string): Promise<FaultProxy> {
    const [host = '', port = ''] = target.split(':');
    return new Promise((resolve, reject) => {
      const server = createServer();
      server.once('error', reject);
      server.listen(0, '127.0.0.1', () => {
        const address = server.address();
        if (address === null || typeof address === 'string') {
          reject(new Error('the fault proxy started listening but has no TCP port'));
          return;
        }
        const relay = new FaultProxy(server, address.port);
        server.on('connection', (client) => relay.accept(client, host, Number(port)));
        resolve(relay);
      });
    });
  }

  /** The address that clients connect to, as host:port. */
  get endpoint(): string {
    return `127.0.0.1:${this.port}`;
  }

  get connections(): number {
    return this.pairs.size;
  }

  /** Resets all connections. New connections are still accepted. */
  disconnect(): void {
    for (const pair of this.pairs) for (const socket of pair) socket.resetAndDestroy();
    this.pairs.clear();
  }

  /** If `refuses` is true, resets all connections and rejects new ones until this method is called again with false. */
  refuse(refuses: boolean): void {
    this.refuses = refuses;
    if (refuses) this.disconnect();
  }

  async close(): Promise<void> {
    this.disconnect();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private accept(client: Socket, host: string, port: number): void {
    if (this.refuses) {
      client.resetAndDestroy();
      return;
    }
    const server = dial(port, host);
    const pair = [client, server] as const;
    this.pairs.add(pair);
    const end = (): void => {
      this.pairs.delete(pair);
      for (const socket of pair) socket.destroy();
    };
    for (const socket of pair) {
      socket.setNoDelay(true);
      socket.on('error', end);
      socket.on('close', end);
    }
    client.pipe(server);
    server.pipe(client);
  }
}
