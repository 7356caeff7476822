import { connect, createServer, type Server, type Socket } from 'node:net';
import { pause } from '../../cluster/until';

/** Delay before a change in pod readiness reaches every node. */
const PROPAGATION_MS = 1_000;
const POLL_INTERVAL_MS = 100;

/** Emulates a Service's cluster IP: forwards each connection to a pod that was recently ready. */
export class ClusterIp {
  private known: readonly string[] = [];

  private constructor(
    private readonly server: Server,
    private readonly port: number,
    private readonly ready: () => readonly string[],
  ) {}

  static async start(address: string, port: number, ready: () => readonly string[]): Promise<ClusterIp> {
    const server = createServer();
    const service = new ClusterIp(server, port, ready);
    server.on('connection', (client) => service.route(client));
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(port, address, resolve);
    });
    void service.follow();
    return service;
  }

  private async follow(): Promise<void> {
    while (this.server.listening) {
      const addresses = this.ready();
      setTimeout(() => {
        this.known = addresses;
      }, PROPAGATION_MS);
      await pause(POLL_INTERVAL_MS);
    }
  }

  private route(client: Socket): void {
    const host = this.known[Math.floor(Math.random() * this.known.length)];
    if (host === undefined) {
      client.resetAndDestroy();
      return;
    }
    const pod = connect({ host, port: this.port, noDelay: true });
    client.setNoDelay();
    for (const [one, other] of [
      [client, pod],
      [pod, client],
    ] as const) {
      one.pipe(other);
      one.once('error', () => other.destroy());
      one.once('close', () => other.destroy());
    }
  }
}
