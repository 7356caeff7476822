import type { ByteCall, CallEvents, Headers, ReadScheduler } from '@grove/http2';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { FaultScope } from './fault-scope';
import { respondAfterHalfClose } from './half-close';
import { Http1Call, type Http1CallOptions } from './http1-call';

export interface Http1Options extends Http1CallOptions {
  /** Scheduler that limits request handling per event loop iteration. If absent, requests are handled immediately. */
  readonly turns?: ReadScheduler;
}

/** HTTP server timeouts, in milliseconds. */
const defaultTimes = {
  headersTimeout: 30_000,
  requestTimeout: 60_000,
  keepAliveTimeout: 75_000,
  connectionsCheckingInterval: 5_000,
};
/** Idle time before TCP keepalive probes start. */
const PROBE_MS = 30_000;
/** Maximum number of pipelined requests queued per connection. */
const PIPELINED_MAX = 64;
/** Maximum size of the request headers: 32 KiB for the largest accepted token, plus Node's default of 16 KiB for the other headers. */
const HEAD_BYTES_MAX = 48 * 1024;

/** Handles a new call. */
export type OnHttp1Call = (call: ByteCall, headers: Headers) => CallEvents;

interface Http1Connection {
  readonly onCall: OnHttp1Call;
  isBusy: boolean;
  readonly ahead: (() => void)[];
}

/** Serves HTTP/1.1 on already accepted connections, one request at a time per connection. */
export class Http1Server {
  private readonly server: Server;
  private readonly connections = new WeakMap<Socket, Http1Connection>();
  private readonly responses = new Set<ServerResponse>();
  private isKeepAliveDisabled = false;
  private isClosing = false;
  private readonly whenDrained: (() => void)[] = [];

  constructor(
    private readonly options: Http1Options,
    times = defaultTimes,
  ) {
    this.server = createServer({ ...times, maxHeaderSize: HEAD_BYTES_MAX }, (request, response) => this.onRequest(request, response));
    // Remove the limit on the number of headers. Node.js silently drops headers beyond that limit, and a dropped header could be `Origin`.
    // The limit on the total header size still applies.
    this.server.maxHeadersCount = 0;
    respondAfterHalfClose(this.server);
    // Emit 'listening' manually. This server never listens on a port, but Node.js starts to enforce the HTTP timeouts only after the
    // 'listening' event.
    this.server.emit('listening');
  }

  take(socket: Socket, onCall: OnHttp1Call): void {
    this.connections.set(socket, { onCall, isBusy: false, ahead: [] });
    // HTTP/1.1 has no pings, so use TCP keepalive to detect dead clients.
    socket.setKeepAlive(true, PROBE_MS);
    socket.allowHalfOpen = true;
    this.server.emit('connection', socket);
  }

  /** Adds `Connection: close` to all further responses. HTTP/1.1 has no other way to make clients reconnect elsewhere. */
  disableKeepAlive(): void {
    this.isKeepAliveDisabled = true;
    for (const response of this.responses) response.shouldKeepAlive = false;
  }

  /**
   * Disables keep-alive and calls `drained` once no call is active. Idle connections stay open, because a client may be about to send a
   * request on one of them.
   */
  drain(drained: () => void): void {
    this.disableKeepAlive();
    this.whenDrained.push(drained);
    this.notifyIfDrained();
  }

  /** Closes each connection as soon as it is idle. */
  close(): void {
    this.disableKeepAlive();
    this.isClosing = true;
    this.server.closeIdleConnections();
    this.server.close();
  }

  private onRequest(request: IncomingMessage, response: ServerResponse): void {
    const { socket } = request;
    const connection = this.connections.get(socket);
    if (connection === undefined || connection.ahead.length === PIPELINED_MAX) {
      socket.destroy();
      return;
    }
    const begin = (): void => this.begin(connection, request, response);
    if (connection.isBusy) connection.ahead.push(begin);
    else begin();
  }

  private begin(connection: Http1Connection, request: IncomingMessage, response: ServerResponse): void {
    const { socket } = request;
    connection.isBusy = true;
    this.responses.add(response);
    response.once('close', () => {
      this.responses.delete(response);
      connection.isBusy = false;
      // Do not process pipelined requests after a `Connection: close` response (RFC 9112, section 9.6).
      const next = socket.writable ? connection.ahead.shift() : undefined;
      if (next !== undefined) next();
      else if (this.isClosing) socket.end();
      this.notifyIfDrained();
    });
    const { turns } = this.options;
    // Give the request its own fault scope, so that an uncaught exception while handling the request closes only this connection. The
    // socket's fault scope does not cover the request, because Node's HTTP parser reads from the socket directly.
    const scope = new FaultScope(() => socket.destroy());
    scope.cover(request);
    scope.cover(response);
    const reader = { resumeReading: () => scope.run(() => this.dispatch(connection, request, response)) };
    if (turns === undefined) reader.resumeReading();
    else if (turns.isFree) turns.read(reader);
    else turns.later(reader);
  }

  private dispatch(connection: Http1Connection, request: IncomingMessage, response: ServerResponse): void {
    // The client may have disconnected while the request was queued.
    if (response.destroyed) return;
    if (this.isKeepAliveDisabled) response.shouldKeepAlive = false;
    // Node.js keeps only the first Host, and a proxy may have used another (RFC 9112, section 3.2).
    if ((request.headersDistinct['host']?.length ?? 0) > 1) {
      response.writeHead(400, { 'content-type': 'text/plain', connection: 'close' }).end('the Host header is repeated; send it once\n');
      return;
    }
    const call = new Http1Call(request, response, this.options);
    call.begin(connection.onCall(call, call.headers()));
  }

  private notifyIfDrained(): void {
    if (this.responses.size > 0) return;
    for (const drained of this.whenDrained.splice(0)) drained();
  }
}
