import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { Bandwidth } from './bandwidth';
import { acceptAsEthernet, connectAsEthernet } from './ethernet-sockets';

/** One direction of the link that a proxy emulates. */
export interface Direction {
  /** Returns the start of `data`, once that much has crossed the link. */
  transmit(data: Buffer): Buffer | Promise<Buffer>;
  /** Resolves once a handshake or a close can cross the link. Default: at once. */
  open?(): Promise<void>;
}

/** A client's connection through a proxy. */
export interface ProxiedConnection {
  readonly client: Socket;
  readonly server: Socket;
  discardsRequests: boolean;
  discardsResponses: boolean;
  /** If true, the server does not learn that the client has closed the connection. */
  keepsServerOpen: boolean;
}

/**
 * The server's address (host:port), or a function that selects it from the number of earlier connections. If the function returns
 * undefined, the connection is accepted but gets no response.
 */
export type ProxyTarget = string | ((accepted: number) => string | undefined);

export interface FaultProxyOptions {
  /** The two directions of the link. Pass the same objects to several proxies if they share a link. Default: the proxy's own. */
  readonly toClient?: Direction;
  readonly toServer?: Direction;
  /** Buffers about 300 KB ahead of a bandwidth limit, like a real slow link. By default, loopback sockets buffer megabytes. */
  readonly smallBuffers?: boolean;
  /** The loopback address to listen on. Default: a free port of 127.0.0.1. */
  readonly host?: string;
  readonly port?: number;
  /** Called for each new connection. A `data` listener that it adds runs before that data is forwarded or discarded. */
  readonly onConnection?: (connection: ProxiedConnection) => void;
}

/** A TCP proxy in front of a server's port. Lets a test observe, reroute, drop or throttle connections without affecting the server. */
export class FaultProxy {
  /** The proxy's own link, unless the options name another. Each direction is unlimited until its `limit` is called. */
  readonly toClient = new Bandwidth();
  readonly toServer = new Bandwidth();
  readonly connections = new Set<ProxiedConnection>();
  /** The number of connections accepted so far. */
  accepted = 0;
  port = 0;
  /** The address that clients connect to, as host:port. */
  endpoint = '';
  private readonly listener = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (client) => void this.accept(client));
  private readonly sockets = new Set<Socket>();
  private refuses = false;

  /** @param target A change affects new connections. */
  private constructor(
    public target: ProxyTarget,
    private readonly options: FaultProxyOptions,
  ) {}

  static async start(target: ProxyTarget, options: FaultProxyOptions = {}): Promise<FaultProxy> {
    const { host = '127.0.0.1', port = 0, smallBuffers = false } = options;
    const proxy = new FaultProxy(target, options);
    await once(proxy.listener.listen(port, host), 'listening');
    if (smallBuffers) acceptAsEthernet(proxy.listener);
    proxy.port = (proxy.listener.address() as AddressInfo).port;
    proxy.endpoint = `${host}:${proxy.port}`;
    return proxy;
  }

  /** Ends all connections, with a TCP reset or with an ordinary close. New connections are still accepted. */
  disconnect(how: 'reset' | 'close' = 'reset'): void {
    for (const socket of this.sockets) {
      // libuv cannot reset a socket that is shutting down.
      if (how === 'close' || socket.writableEnded || socket.connecting) socket.destroy();
      else socket.resetAndDestroy();
    }
    this.sockets.clear();
    this.connections.clear();
  }

  /** If `refuses` is true, resets all connections and rejects new ones until this method is called again with false. */
  refuse(refuses: boolean): void {
    this.refuses = refuses;
    if (refuses) this.disconnect();
  }

  /** Discards all further traffic of the open connections without closing them, like a NAT gateway that has lost its table. */
  silence(): void {
    for (const connection of this.connections) connection.discardsRequests = connection.discardsResponses = true;
  }

  async close(): Promise<void> {
    this.disconnect();
    await new Promise((resolve) => this.listener.close(resolve));
  }

  private async accept(client: Socket): Promise<void> {
    if (this.refuses) {
      client.resetAndDestroy();
      return;
    }
    this.track(client);
    const target = typeof this.target === 'string' ? this.target : this.target(this.accepted);
    this.accepted += 1;
    const { toClient, toServer }: Record<'toClient' | 'toServer', Direction> = {
      toClient: this.options.toClient ?? this.toClient,
      toServer: this.options.toServer ?? this.toServer,
    };
    // A TCP handshake needs both directions.
    await toServer.open?.();
    await toClient.open?.();
    if (target === undefined || client.destroyed) return;
    const [host = '', port] = target.split(':');
    const server =
      this.options.smallBuffers === true
        ? connectAsEthernet(Number(port), host)
        : connect({ port: Number(port), host, allowHalfOpen: true });
    this.track(server);
    const connection = { client, server, discardsRequests: false, discardsResponses: false, keepsServerOpen: false };
    this.connections.add(connection);
    // After a graceful close, the other socket may still have data to deliver.
    for (const socket of [client, server])
      socket.once('close', () => client.destroyed && server.destroyed && this.connections.delete(connection));
    this.options.onConnection?.(connection);
    forward(connection, client, server, toServer);
    forward(connection, server, client, toClient);
  }

  private track(socket: Socket): void {
    this.sockets.add(socket);
    // `forward` handles an error when the socket closes.
    socket.setNoDelay(true).on('error', () => undefined);
    socket.once('close', () => this.sockets.delete(socket));
  }
}

/** Forwards the data of `source`, and then its close. Reads no more than the link and `sink` accept. */
function forward(connection: ProxiedConnection, source: Socket, sink: Socket, direction: Direction): void {
  const isRequest = source === connection.client;
  let sending = Promise.resolve();
  const send = async (data: Buffer): Promise<void> => {
    source.pause();
    for (let rest = data; rest.length > 0 && !sink.destroyed;) {
      // On an unlimited link, the write is synchronous, so a test that has observed the data can disconnect without losing it.
      const crossing = direction.transmit(rest);
      const segment = crossing instanceof Promise ? await crossing : crossing;
      rest = rest.subarray(segment.length);
      await new Promise((resolve) => sink.write(segment, resolve));
    }
    source.resume();
  };
  const finish = async (how: 'end' | 'destroy'): Promise<void> => {
    await sending;
    await direction.open?.();
    if (!(isRequest && connection.keepsServerOpen)) sink[how]();
  };
  source.on('data', (data: Buffer) => {
    if (!(isRequest ? connection.discardsRequests : connection.discardsResponses)) sending = send(data);
  });
  source.once('end', () => void finish('end'));
  source.once('close', (hadError) => (hadError || !source.readableEnded) && void finish('destroy'));
  source.resume();
}
