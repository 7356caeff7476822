import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { TLSSocket, checkServerIdentity, connect as connectTls, type SecureContext } from 'node:tls';
import {
  JuteReader,
  JuteWriter,
  OpCode,
  PASSWORD_BYTES,
  PacketStream,
  Xid,
  readConnectResponse,
  readEvent,
  readReplyHeader,
  readResult,
  writeConnectRequest,
  writeRequest,
  type ZooKeeperEvent,
  type ZooKeeperRequest,
  type ZooKeeperResult,
} from '@grove/zookeeper-wire';

const SESSION_TIMEOUT_MS = 30_000;
/**
 * Maximum size of a response from ZooKeeper. The limit is large because a list of children can be as large as the server's memory allows.
 */
const PACKET_BYTES_MAX = 256 * 1024 * 1024;
const CLOSE_MS = 1_000;

export interface ZooKeeperTls {
  readonly context: SecureContext;
  /** The name to verify in the server's certificate, or null to verify the host. */
  readonly serverName: string | null;
}

export interface ConnectionOptions {
  readonly host: string;
  readonly port: number;
  /** Default: plaintext. */
  readonly tls?: ZooKeeperTls | null;
  /** Timeout for connecting and creating the session. */
  readonly openTimeoutMs: number;
  /**
   * The highest zxid that the client has seen. A server that has not reached this zxid rejects the connection, so that the client never
   * reads older data than it has already seen.
   */
  readonly lastZxidSeen: number;
}

export interface ZooKeeperReply {
  readonly zxid: number;
  readonly error: number;
  /** The result of the request, or null if the request failed. */
  readonly result: ZooKeeperResult | null;
}

/** Thrown if the connection to ZooKeeper is lost. Pending requests may or may not have been applied. */
export class ConnectionLost extends Error {}

/** Thrown if the server's certificate fails verification. Nothing has been sent to that server. */
export class UntrustedServer extends ConnectionLost {}

interface PendingRequest {
  readonly xid: number;
  readonly type: ZooKeeperRequest['type'];
  readonly resolve: (reply: ZooKeeperReply) => void;
  readonly reject: (error: Error) => void;
}

/**
 * A minimal ZooKeeper client with one session on one connection. It never resumes the session after a disconnect. Resuming would not help,
 * because a persistent watch does not report changes made while the client was disconnected, so the caller has to reread everything anyway.
 */
export class ZooKeeperConnection {
  readonly server: string;
  /** The highest zxid seen in a response. */
  lastZxid: number;
  sessionId = 0n;
  onEvent: (event: ZooKeeperEvent) => void = () => undefined;
  onLost: (error: ConnectionLost) => void = () => undefined;
  private readonly packets = new PacketStream(PACKET_BYTES_MAX);
  private readonly reader = new JuteReader();
  private readonly writer = new JuteWriter(16 * 1024);
  private readonly waiting: PendingRequest[] = [];
  /** Index in `waiting` of the oldest request that has no response yet. */
  private oldestPending = 0;
  private nextXid = 1;
  private isFlushing = false;
  private lost: ConnectionLost | null = null;
  private opened: ((timeoutMs: number) => void) | null = null;
  private timer: NodeJS.Timeout | null = null;
  private lastReceivedMs = performance.now();

  private constructor(
    private readonly socket: Socket,
    options: ConnectionOptions,
  ) {
    this.server = `${options.host}:${options.port}`;
    this.lastZxid = options.lastZxidSeen;
    socket.on('data', (piece: Buffer) => this.onData(piece));
    socket.on('error', (error: Error & { readonly reason?: string }) => {
      // `authorizationError` is declared as an Error, but at run time it is a string or null.
      const isUntrusted = socket instanceof TLSSocket && typeof (socket.authorizationError as unknown) === 'string';
      if (isUntrusted) this.lose(`its certificate failed verification (${error.message})`, UntrustedServer);
      else this.lose(error.reason === undefined ? error.message : `TLS failed (${error.reason})`);
    });
    socket.on('close', () => this.lose('the server closed the connection'));
  }

  static open(options: ConnectionOptions): Promise<ZooKeeperConnection> {
    return new Promise((resolve, reject) => {
      const socket = dial(options);
      const connection = new ZooKeeperConnection(socket, options);
      const timer = setTimeout(() => connection.lose('the connection timed out'), options.openTimeoutMs);
      connection.onLost = (error) => {
        clearTimeout(timer);
        reject(error);
      };
      connection.opened = (timeoutMs) => {
        clearTimeout(timer);
        connection.onLost = () => undefined;
        connection.keepAlive(timeoutMs);
        resolve(connection);
      };
      socket.once(socket instanceof TLSSocket ? 'secureConnect' : 'connect', () => {
        writeConnectRequest(connection.writer, {
          protocolVersion: 0,
          lastZxidSeen: options.lastZxidSeen,
          timeoutMs: SESSION_TIMEOUT_MS,
          sessionId: 0n,
          password: new Uint8Array(PASSWORD_BYTES),
          readOnly: false,
        });
        connection.flush();
      });
    });
  }

  /** Sends a request. The server applies requests and responds to them in the order of the calls. Rejects only with ConnectionLost. */
  request(request: ZooKeeperRequest): Promise<ZooKeeperReply> {
    if (this.lost !== null) return Promise.reject(this.lost);
    return new Promise((resolve, reject) => {
      const xid = request.type === 'auth' ? Xid.auth : this.nextXid++;
      this.waiting.push({ xid, type: request.type, resolve, reject });
      writeRequest(this.writer, xid, request);
      if (this.isFlushing) return;
      // Batch all requests of this event loop iteration into one write.
      this.isFlushing = true;
      setImmediate(() => {
        this.isFlushing = false;
        this.flush();
      });
    });
  }

  /** Closes the session, so that the server drops its watches without waiting for the session timeout. */
  async close(): Promise<void> {
    this.onLost = () => undefined;
    if (this.lost === null) {
      const late = new Promise<void>((resolve) => setTimeout(resolve, CLOSE_MS).unref());
      await Promise.race([this.request({ type: 'closeSession' }).catch(() => null), late]);
    }
    this.lose('closed');
  }

  private flush(): void {
    if (this.lost === null && this.writer.position > 0) this.socket.write(this.writer.take());
  }

  private keepAlive(timeoutMs: number): void {
    this.timer = setInterval(() => {
      if (performance.now() - this.lastReceivedMs > (timeoutMs * 2) / 3) {
        this.lose('the server stopped responding');
        return;
      }
      writeRequest(this.writer, Xid.ping, { type: 'ping' });
      this.flush();
    }, timeoutMs / 4);
  }

  private onData(piece: Uint8Array): void {
    this.lastReceivedMs = performance.now();
    this.packets.push(piece);
    while (this.lost === null && this.packets.next()) {
      const { buffer, start, end } = this.packets;
      this.reader.reset(buffer, start, end);
      if (this.opened === null) this.handleReply();
      else this.handleConnectResponse(this.opened);
    }
    if (this.packets.failed)
      this.lose(`received an invalid packet length (${this.packets.refusedLength} bytes); check that this is ZooKeeper's client port`);
  }

  private handleConnectResponse(opened: (timeoutMs: number) => void): void {
    const response = readConnectResponse(this.reader);
    if (response === null || response.timeoutMs <= 0) {
      this.lose('the server did not create a session');
      return;
    }
    this.opened = null;
    this.sessionId = response.sessionId;
    opened(response.timeoutMs);
  }

  private handleReply(): void {
    const { reader } = this;
    const { xid, zxid, error } = readReplyHeader(reader);
    if (xid === Xid.ping) return;
    if (xid === Xid.notification) {
      const event = readEvent(reader);
      if (reader.failed) this.lose('received a malformed watch event');
      else this.onEvent(event);
      return;
    }
    const waiting = this.waiting[this.oldestPending];
    if (waiting === undefined || waiting.xid !== xid) {
      this.lose(`received a response with unexpected xid ${xid}`);
      return;
    }
    const result = error === 0 && !reader.isAtEnd ? readResult(reader, OpCode[waiting.type]) : null;
    if (reader.failed) {
      this.lose(`received a malformed ${waiting.type} response`);
      return;
    }
    this.oldestPending++;
    if (this.oldestPending > 1_000 && this.oldestPending * 2 > this.waiting.length) {
      this.waiting.splice(0, this.oldestPending);
      this.oldestPending = 0;
    }
    if (zxid > this.lastZxid) this.lastZxid = zxid;
    waiting.resolve({ zxid, error, result });
  }

  private lose(reason: string, Failure = ConnectionLost): void {
    if (this.lost !== null) return;
    const lost = new Failure(`ZooKeeper at ${this.server}: ${reason}`);
    this.lost = lost;
    if (this.timer !== null) clearInterval(this.timer);
    this.socket.destroy();
    for (const { reject } of this.waiting.splice(this.oldestPending)) reject(lost);
    this.onLost(lost);
  }
}

export function dial({ host, port, tls = null }: Pick<ConnectionOptions, 'host' | 'port' | 'tls'>): Socket {
  if (tls === null) return connectTcp({ host, port, noDelay: true });
  const name = tls.serverName ?? host;
  return connectTls({
    host,
    port,
    secureContext: tls.context,
    rejectUnauthorized: true,
    checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate),
    // SNI allows only hostnames, not IP addresses.
    ...(isIP(name) === 0 && { servername: name }),
  }).setNoDelay(true);
}
