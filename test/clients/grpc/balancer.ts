import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

/** A TCP load balancer whose choice of replica is up to the test. */
export class Balancer {
  private readonly server = createServer({ noDelay: true }, (client) => this.forward(client));
  private readonly sockets = new Set<Socket>();

  /** @param target The replica that gets new connections, as host:port. */
  private constructor(public target: string) {}

  static async start(target: string): Promise<Balancer> {
    const balancer = new Balancer(target);
    await once(balancer.server.listen(0, '127.0.0.1'), 'listening');
    return balancer;
  }

  get endpoint(): string {
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** Closes all connections. */
  disconnect(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  /** Discards all further traffic of the open connections without closing them, like a NAT gateway that has lost its table. */
  silence(): void {
    for (const socket of this.sockets) socket.unpipe().resume();
  }

  close(): void {
    this.server.close();
    this.disconnect();
  }

  private forward(client: Socket): void {
    const [host = '', port] = this.target.split(':');
    const replica = connect({ host, port: Number(port), noDelay: true });
    client.pipe(replica).pipe(client);
    for (const socket of [client, replica]) {
      this.sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        this.sockets.delete(socket);
        client.destroy();
        replica.destroy();
      });
    }
  }
}
