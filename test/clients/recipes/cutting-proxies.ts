import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

const CONNECTION_LIFETIME_MS = { least: 30, most: 600 };

/** Runs one proxy per replica. Each proxy drops every connection after a short time, even in the middle of a message. */
export class CuttingProxies {
  cuts = 0;
  private readonly servers: Server[] = [];
  private readonly sockets = new Set<Socket>();

  /** Starts a proxy for each endpoint and returns the proxy addresses. */
  async before(endpoints: readonly string[]): Promise<string[]> {
    const proxies: string[] = [];
    for (const endpoint of endpoints) {
      const [host = '', port = ''] = endpoint.split(':');
      const server = createServer((client) => this.join(client, connect(Number(port), host)));
      server.listen(0, '127.0.0.1');
      await once(server, 'listening');
      this.servers.push(server);
      proxies.push(`127.0.0.1:${(server.address() as AddressInfo).port}`);
    }
    return proxies;
  }

  close(): void {
    for (const server of this.servers) server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private join(client: Socket, replica: Socket): void {
    const pair = [client, replica];
    const end = (): void => pair.forEach((socket) => socket.destroy());
    const timer = setTimeout(
      () => {
        this.cuts += 1;
        end();
      },
      CONNECTION_LIFETIME_MS.least + Math.random() * (CONNECTION_LIFETIME_MS.most - CONNECTION_LIFETIME_MS.least),
    );
    for (const socket of pair) {
      this.sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        this.sockets.delete(socket);
        clearTimeout(timer);
        end();
      });
    }
    client.pipe(replica).pipe(client);
  }
}
