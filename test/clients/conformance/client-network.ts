import { FaultProxy, type ProxiedConnection } from '../../cluster/fault-proxy';
import { pause } from '../../cluster/until';

/** How long a replica gets to act on a delayed request, before its connection is reset. */
const DELIVERY_MS = 200;
const PREFACE_BYTES = 24;
const FRAME_HEADER_BYTES = 9;
const HEADERS_FRAME = 1;

/** One TCP proxy per replica, for one client. The proxies inject faults, and search the plaintext traffic for markers. */
export class ClientNetwork {
  /** The addresses of the proxies, in the order of their targets. */
  readonly endpoints: string[] = [];
  /** Called once per connection. Returns a listener for the bytes that the client sends on that connection. */
  tap: (() => (bytes: Buffer) => void) | null = null;
  /** The number of bytes that the replicas have sent to the client. */
  receivedBytes = 0;
  /** The number of calls that the client has begun, counted as HTTP/2 HEADERS frames. Requires plaintext. */
  calls = 0;
  private readonly proxies: FaultProxy[] = [];
  private lostResponse: { readonly marker: string; readonly onSent: () => void } | null = null;
  private delayed: { readonly marker: string; deliver?: () => Promise<void> } | null = null;
  private traced: { readonly marker: string; readonly onSeen: (index: number) => void } | null = null;

  /** @param targets The replica behind each proxy. A change affects new connections. */
  private constructor(readonly targets: string[]) {}

  static async start(targets: readonly string[]): Promise<ClientNetwork> {
    const network = new ClientNetwork([...targets]);
    for (const index of targets.keys()) {
      const proxy = await FaultProxy.start(() => network.targets[index], {
        onConnection: (connection) => network.inspect(connection, index),
      });
      network.proxies.push(proxy);
      network.endpoints.push(proxy.endpoint);
    }
    return network;
  }

  /** Closes all connections. */
  cut(): void {
    for (const proxy of this.proxies) proxy.disconnect('close');
  }

  /** Closes all connections, and rejects new ones until `heal` is called. */
  partition(): void {
    this.cut();
    for (const proxy of this.proxies) proxy.refuse(true);
  }

  heal(): void {
    for (const proxy of this.proxies) proxy.refuse(false);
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
    return this.proxies.some(({ connections }) => [...connections].some(({ server }) => address.endsWith(`:${server.localPort}`)));
  }

  close(): void {
    this.cut();
    for (const proxy of this.proxies) void proxy.close();
  }

  /** Returns a listener for the bytes that a client sends on one connection. */
  private callCounter(): (bytes: Buffer) => void {
    let [unread, skipped] = [Buffer.alloc(0), PREFACE_BYTES];
    return (bytes) => {
      unread = Buffer.concat([unread, bytes]);
      for (; unread.length >= skipped + FRAME_HEADER_BYTES; skipped += FRAME_HEADER_BYTES + unread.readUIntBE(skipped, 3))
        if (unread[skipped + 3] === HEADERS_FRAME) this.calls += 1;
      [unread, skipped] = [unread.subarray(skipped), Math.max(0, skipped - unread.length)];
    };
  }

  private inspect(connection: ProxiedConnection, index: number): void {
    const { client, server: replica } = connection;
    const tap = this.tap?.();
    const countCalls = this.callCounter();
    client.on('data', (bytes: Buffer) => {
      if (connection.discardsRequests) return;
      countCalls(bytes);
      tap?.(bytes);
      if (this.delayed !== null && bytes.includes(this.delayed.marker)) {
        connection.discardsRequests = connection.discardsResponses = connection.keepsServerOpen = true;
        this.delayed.deliver = async () => {
          replica.write(bytes);
          await pause(DELIVERY_MS);
          replica.destroy();
        };
        this.delayed = null;
        return;
      }
      if (this.lostResponse === null || !bytes.includes(this.lostResponse.marker)) return;
      connection.discardsResponses = true;
      this.lostResponse.onSent();
      this.lostResponse = null;
    });
    replica.on('data', (bytes) => {
      if (connection.discardsResponses) return;
      this.receivedBytes += bytes.length;
      if (this.traced !== null && bytes.includes(this.traced.marker)) this.traced.onSeen(index);
    });
  }
}
