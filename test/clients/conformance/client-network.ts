import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { pause } from '../../cluster/until';

/** How long a replica gets to act on a delayed request, before its connection is reset. */
const DELIVERY_MS = 200;

/** One TCP proxy per replica, for one client. The proxies inject faults, and search the plaintext traffic for markers. */
export class ClientNetwork {
  /** The addresses of the proxies, in the order of their targets. */
  readonly endpoints: string[] = [];
  /** Called once per connection. Returns a listener for the bytes that the client sends on that connection. */
  tap: (() => (bytes: Buffer) => void) | null = null;
  /** The number of bytes that the replicas have sent to the client. */
  receivedBytes = 0;
  /** While true, new connections are reset. */
  private isDown = false;
  private readonly servers: Server[] = [];
  private readonly sockets = new Set<Socket>();
  private lostResponse: { readonly marker: string; readonly onSent: () => void } | null = null;
  private delayed: { readonly marker: string; deliver?: () => Promise<void> } | null = null;
  private traced: { readonly marker: string; readonly onSeen: (index: number) => void } | null = null;

  /** @param targets The replica behind each proxy. A change affects new connections. */
  private constructor(readonly targets: string[]) {}

  static async start(targets: readonly string[]): Promise<ClientNetwork> {
    const network = new ClientNetwork([...targets]);
    for (const index of targets.keys()) {
      const server = createServer({ noDelay: true }, (socket) => network.forward(socket, index)).listen(0, '127.0.0.1');
      await once(server, 'listening');
      network.servers.push(server);
      network.endpoints.push(`127.0.0.1:${(server.address() as AddressInfo).port}`);
    }
    return network;
  }

  /** Resets all connections. */
  cut(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  /** Resets all connections, and rejects new ones until `heal` is called. */
  partition(): void {
    this.isDown = true;
    this.cut();
  }

  heal(): void {
    this.isDown = false;
  }

  /**
   * Delivers the next request that contains `marker`, and then discards everything that the replica sends on that connection. Resolves when
   * the request has been delivered.
   */
  loseResponseTo(marker: string): Promise<void> {
    return new Promise((onSent) => (this.lostResponse = { marker, onSent }));
  }

  /**
   * Holds back the next request that contains `marker`, and discards all later traffic on its connection. The replica's end stays open
   * even if the client closes its own. Returns a function that delivers the request, resets the connection, and resolves to false if there
   * was no such request.
   */
  delayRequest(marker: string): () => Promise<boolean> {
    const delayed: NonNullable<typeof this.delayed> = { marker };
    this.delayed = delayed;
    return async () => {
      if (this.delayed === delayed) this.delayed = null;
      await delayed.deliver?.();
      return delayed.deliver !== undefined;
    };
  }

  /** Resolves to the index of the next target that sends `marker` to the client. */
  senderOf(marker: string): Promise<number> {
    return new Promise((onSeen) => (this.traced = { marker, onSeen }));
  }

  /** Returns true if a replica sees one of the proxied connections as coming from `address` (host:port). */
  isSourceOf(address: string): boolean {
    return [...this.sockets].some(({ localPort }) => address.endsWith(`:${localPort}`));
  }

  close(): void {
    for (const server of this.servers) server.close();
    this.partition();
  }

  private forward(client: Socket, index: number): void {
    if (this.isDown) {
      client.resetAndDestroy();
      return;
    }
    const [host = '', port = ''] = (this.targets[index] ?? '').split(':');
    const replica = connect({ host, port: Number(port), noDelay: true });
    const tap = this.tap?.();
    let [isMuted, isStalled] = [false, false];
    for (const socket of [client, replica]) {
      this.sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        this.sockets.delete(socket);
        client.destroy();
        if (!isStalled) replica.destroy();
      });
    }
    client.on('data', (bytes: Buffer) => {
      if (isStalled) return;
      tap?.(bytes);
      if (this.delayed !== null && bytes.includes(this.delayed.marker)) {
        isMuted = isStalled = true;
        this.delayed.deliver = async () => {
          replica.write(bytes);
          await pause(DELIVERY_MS);
          replica.destroy();
        };
        this.delayed = null;
        return;
      }
      replica.write(bytes);
      if (this.lostResponse === null || !bytes.includes(this.lostResponse.marker)) return;
      isMuted = true;
      this.lostResponse.onSent();
      this.lostResponse = null;
    });
    replica.on('data', (bytes) => {
      if (isMuted) return;
      this.receivedBytes += bytes.length;
      client.write(bytes);
      if (this.traced !== null && bytes.includes(this.traced.marker)) this.traced.onSeen(index);
    });
  }
}
