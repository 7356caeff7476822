import { createServer, type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { CountRefusal } from '../telemetry';
import type { ListenerOptions } from '../configuration/tls';
import { socketScope } from './fault-scope';
import { listenOn } from './listen-on';
import { checkFirstBytes, logConnectionLimit } from './misdirected-clients';
import { openFiles } from './open-files';
import { announceClientPort, noticeResponse, portNotice, type PortName } from './port-notice';
import { normalizeAddress } from './caller-identity';
import type { PlaintextObserver } from './plaintext-connections';
import { isHttp1 } from './protocol-detection';
import { TlsHandshakes } from './tls-handshakes';
import { TLS_HANDSHAKE } from './tls-record';

/** Maximum number of connections set up per event loop iteration. Each costs about 0.15 ms, plus a TLS handshake if enabled. */
export const CONNECTIONS_PER_TICK = 64;
/** Time budget for connection setup per event loop iteration. */
const TICK_BUDGET_MS = 8;
/** Node's default time limit for a TLS handshake. */
const HANDSHAKE_MS_DEFAULT = 120_000;

export interface AcceptorOptions {
  /** The name by which the port identifies itself to a misdirected HTTP client. Default: `client`. */
  readonly name?: PortName;
  readonly connectionsMax: number;
  /**
   * The process's open-file limit is split between client and peer connections. This field selects the share that these connections count
   * against. Default: `client`.
   */
  readonly fileShare?: 'client' | 'peer';
  /** TLS options, or null if connections are plaintext. */
  readonly tls: ListenerOptions | null;
  /** If true, a TLS listener also accepts plaintext connections. Default: false. */
  readonly allowsPlaintext?: boolean;
  /** Receives the plaintext connections that `allowsPlaintext` admits. */
  readonly plaintextObserver?: PlaintextObserver | undefined;
  /** Called before a connection is set up. Returns false if the connection's address is at its limit. */
  readonly admits?: (socket: Socket) => boolean;
  readonly refused?: CountRefusal | undefined;
}

/**
 * Accepts connections, performs the TLS handshake if configured, and hands the connections over to the server. Only a small batch is set up
 * per event loop iteration: Node.js accepts all pending connections at once, so a reconnect storm would otherwise stall the event loop.
 * Connections above the connection limit are closed before any setup.
 * Accepted sockets stay paused until they are set up, so incoming data waits in the kernel.
 */
export class ConnectionAcceptor {
  private readonly server: Server;
  /** Performs the TLS handshakes. Null if connections are plaintext. */
  private readonly tls: TlsHandshakes | null;
  /** All admitted sockets, including those still in the TLS handshake. */
  private readonly sockets = new Set<Socket>();
  private waiting: Socket[] = [];
  private isScheduled = false;
  private isHeld = false;

  constructor(
    private readonly options: AcceptorOptions,
    private readonly onConnection: (socket: Socket) => void,
  ) {
    this.server = createServer({ pauseOnConnect: true }, (socket) => {
      if (openFiles.admit(options.fileShare ?? 'client', socket)) this.take(socket);
      else options.refused?.('open_files');
    });
    this.server.maxConnections = options.connectionsMax;
    this.server.on('drop', () => {
      options.refused?.('too_many');
      if (options.fileShare !== 'peer') logConnectionLimit(this.name, options.connectionsMax);
    });
    const secured = (socket: TLSSocket): void => socketScope(socket).run(() => onConnection(socket));
    this.tls = options.tls === null ? null : new TlsHandshakes(options.tls, secured, options.refused);
  }

  private get name(): PortName {
    return this.options.name ?? 'client';
  }

  /** Starts listening and returns the bound port. */
  async listen(host: string, port: number): Promise<number> {
    const bound = await listenOn(this.server, host, port);
    if (this.name === 'client') announceClientPort(bound);
    return bound;
  }

  /** Queues a socket for setup. The socket must be paused. */
  take(socket: Socket): void {
    // Ignore errors on the queued socket, which has no other error listener yet. A socket that has failed is skipped when it is dequeued.
    socket.on('error', () => undefined);
    this.waiting.push(socket);
    this.schedule();
  }

  /** Accepts connections but does not serve them until `open` is called. */
  hold(): void {
    this.isHeld = true;
  }

  open(): void {
    this.isHeld = false;
    if (this.waiting.length > 0) this.schedule();
  }

  /** Stops accepting connections and closes queued ones. Established connections stay open. */
  stopListening(): void {
    for (const socket of this.waiting) socket.destroy();
    this.waiting = [];
    this.server.close();
  }

  /** Stops accepting connections and calls `done` after all existing connections have closed. */
  close(done: () => void): void {
    this.stopListening();
    void Promise.all([...this.sockets].map((socket) => new Promise((resolve) => socket.once('close', resolve)))).then(() => done());
  }

  /** Destroys all connections immediately. */
  destroyAll(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  private schedule(): void {
    if (this.isScheduled || this.isHeld) return;
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      this.processBatch();
    });
  }

  private processBatch(): void {
    const startMs = performance.now();
    let taken = 0;
    while (taken < this.waiting.length && taken < CONNECTIONS_PER_TICK && performance.now() - startMs < TICK_BUDGET_MS) {
      const socket = this.waiting[taken];
      taken += 1;
      if (socket === undefined || socket.destroyed) continue;
      socketScope(socket).run(() => this.begin(socket));
      socket.resume();
    }
    this.waiting = this.waiting.slice(taken);
    if (this.waiting.length > 0) this.schedule();
  }

  private begin(socket: Socket): void {
    if (this.options.admits?.(socket) === false) {
      this.options.refused?.('too_many_of_address');
      socket.destroy();
      return;
    }
    socket.setNoDelay(true);
    this.sockets.add(socket);
    socket.on('close', () => this.sockets.delete(socket));
    const { tls, options } = this;
    const transport = tls === null ? 'plaintext' : options.allowsPlaintext === true ? 'either' : 'tls';
    socket.once('data', (first: Buffer) => checkFirstBytes(this.name, transport, first, socket.remoteAddress));
    if (tls === null) {
      this.onConnection(socket);
      return;
    }
    const abandoned = (): void => options.refused?.('tls_abandoned');
    if (options.allowsPlaintext !== true) socket.once('close', abandoned);
    detectTls(socket, options.tls?.handshakeTimeout ?? HANDSHAKE_MS_DEFAULT, (isTls, first) => {
      socket.off('close', abandoned);
      if (isTls) tls.begin(socket);
      else if (options.allowsPlaintext === true) this.beginPlaintext(socket);
      else if (isHttp1(first) !== true) tls.begin(socket);
      else {
        options.refused?.('tls_handshake');
        this.identify(socket, options.tls?.rejectUnauthorized === true ? 'mutual' : 'tls');
      }
    });
  }

  /** Answers a misdirected HTTP/1.1 request with the name of this port, and closes the connection. */
  identify(socket: Socket, tls?: 'tls' | 'mutual'): void {
    // The request is read and discarded, because closing a socket with unread input resets the connection.
    socket.resume().end(noticeResponse(portNotice(this.name, tls)), () => socket.destroy());
  }

  private beginPlaintext(socket: Socket): void {
    const { plaintextObserver } = this.options;
    plaintextObserver?.opened(normalizeAddress(socket.remoteAddress ?? '') ?? '');
    socket.once('close', () => plaintextObserver?.closed());
    this.onConnection(socket);
    socket.resume();
  }
}

/**
 * Waits for a connection's first bytes and passes them to `known`, with whether they start a TLS handshake. The socket is then paused, and the bytes
 * are still unread. A connection that sends nothing for `silentMsMax` is closed.
 */
function detectTls(socket: Socket, silentMsMax: number, known: (isTls: boolean, first: Buffer) => void): void {
  const timer = setTimeout(() => socket.destroy(), silentMsMax);
  socket.once('close', () => clearTimeout(timer));
  socket.once('data', (first: Buffer) => {
    clearTimeout(timer);
    socket.pause().unshift(first);
    known(first[0] === TLS_HANDSHAKE, first);
  });
}
