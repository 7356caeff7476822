import { connect as dial, createServer, type Server, type Socket } from 'node:net';
import { Bandwidth } from './bandwidth';
import { acceptAsEthernet, connectAsEthernet } from './ethernet-sockets';

export interface FaultProxyOptions {
  /** The two directions of the link. Pass the same objects to several proxies if they share a link. Default: a link of its own. */
  readonly toClient?: Bandwidth;
  readonly toServer?: Bandwidth;
  /** Buffers about 300 KB ahead of a bandwidth limit, like a real slow link. By default, loopback sockets buffer megabytes. */
  readonly smallBuffers?: boolean;
}

/** A TCP proxy in front of a server's port. Lets a test drop or throttle connections without affecting the server. */
export class FaultProxy {
  /** Each direction is unlimited until its `limit` is called. */
  readonly toClient: Bandwidth;
  readonly toServer: Bandwidth;
  private readonly pairs = new Set<readonly [Socket, Socket]>();
  private refuses = false;

  private constructor(
    private readonly server: Server,
    private readonly port: number,
    private readonly options: FaultProxyOptions,
  ) {
    this.toClient = options.toClient ?? new Bandwidth();
    this.toServer = options.toServer ?? new Bandwidth();
  }

  /** Starts the proxy on a free port. */
  static start(target: string, options: FaultProxyOptions = {}): Promise<FaultProxy> {
    const [host = '', port = ''] = target.split(':');
    return new Promise((resolve, reject) => {
      const server = createServer({ allowHalfOpen: true });
      server.once('error', reject);
      server.listen(0, '127.0.0.1', () => {
        const address = server.address();
        if (address === null || typeof address === 'string') {
          reject(new Error('the fault proxy started listening but has no TCP port'));
          return;
        }
        if (options.smallBuffers === true) acceptAsEthernet(server);
        const relay = new FaultProxy(server, address.port, options);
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
    for (const pair of this.pairs) for (const socket of pair) reset(socket);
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
    const server = this.options.smallBuffers === true ? connectAsEthernet(port, host) : dial({ port, host, allowHalfOpen: true });
    const pair = [client, server] as const;
    this.pairs.add(pair);
    const end = (): void => {
      this.pairs.delete(pair);
      for (const socket of pair) socket.destroy();
    };
    for (const socket of pair) {
      socket.setNoDelay(true);
      socket.on('error', end);
      // After a graceful close, the other socket may still have data to deliver.
      socket.on('close', () => pair.every(({ destroyed }) => destroyed) && end());
    }
    this.toServer.pipe(client, server);
    this.toClient.pipe(server, client);
  }
}

function reset(socket: Socket): void {
  // libuv cannot reset a socket that is shutting down.
  if (socket.writableEnded || socket.connecting) socket.destroy();
  else socket.resetAndDestroy();
}
