import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Caller } from '@grove/engine';
import {
  Connection,
  INVALID_PREFACE,
  ReadScheduler,
  type ByteCall,
  type CallEvents,
  type ConnectionOptions,
  type Headers,
} from '@grove/http2';
import { CLIENT_NAME_METADATA, CLUSTER_ID_METADATA, GrpcStatus } from '@grove/wire';
import { listenerOptions, type ClientCertificate, type Tls } from '../configuration/tls';
import { callerOf, withAuthorization } from '../connections/caller-identity';
import { ConnectionAcceptor, type AcceptorOptions } from '../connections/connection-acceptor';
import { detectProtocol } from '../connections/protocol-detection';
import { Http1Server } from '../connections/http1-server';
import { withClientName } from './client-name';
import { withExpectedCluster } from './cluster-check';
import { Deadlines } from './deadlines';
import { GrpcCall, type CallDeps, type Method } from './grpc-call';

const HANDSHAKE_MS_MAX = 30_000;
/**
 * Maximum HTTP/2 frame size. The limit is small in order to bound the data that is buffered before parsing. In practice, clients send 16
 * KiB frames.
 */
const FRAME_BYTES_MAX = 65_536;
const isGrpc = /^application\/grpc($|[+;])/;

/** A non-gRPC request over HTTP/2 or HTTP/1.1. */
export interface NonGrpcRequest {
  readonly call: ByteCall;
  readonly headers: Headers;
  /** True if the headers exceeded the limit and were truncated. */
  readonly isCut: boolean;
  /** True if the request uses HTTP/1.1. HTTP/1.1 clients send the entire request before they read the response. */
  readonly isHttp1: boolean;
  readonly caller: Caller;
  /** Maximum accepted message size, in bytes. */
  readonly messageBytesMax: number;
  /** Looks up a method by path. Returns undefined if there is none. */
  readonly methodOf: (path: string) => Method | undefined;
}

/** A gRPC server on Grove's own HTTP/2 implementation. Methods are registered by path and receive messages as bytes. */
export class GrpcServer {
  private readonly methods = new Map<string, Method>();
  private readonly methodOf = (path: string): Method | undefined => this.methods.get(path);
  private readonly acceptor: ConnectionAcceptor;
  private readonly connections = new Set<Connection>();
  /** Connections whose protocol has not been detected yet. */
  private readonly silent = new Set<Socket>();
  /** Created when the first HTTP/1.1 client connects. */
  private http1: Http1Server | null = null;
  private readonly options: ConnectionOptions;
  private readonly turns = new ReadScheduler();
  private readonly callDeps: CallDeps;
  private isKeepAliveDisabled = false;
  private isClosing = false;
  private handleNonGrpc = ({ call, isCut }: NonGrpcRequest): CallEvents => new RejectedHttpCall(call, isCut ? '431' : '415');

  constructor(
    options: ConnectionOptions,
    tls: Tls | null,
    clientCertificate: ClientCertificate,
    connectionsMax: number,
    private readonly admission: Pick<AcceptorOptions, 'admits' | 'refused' | 'allowsPlaintext' | 'plaintextObserver'> = {},
  ) {
    this.options = { ...options, turns: this.turns, frameBytesMax: FRAME_BYTES_MAX };
    this.callDeps = { messageBytesMax: options.messageBytesMax, deadlines: new Deadlines() };
    const tlsOptions =
      tls === null
        ? null
        : { ...listenerOptions(tls, clientCertificate), ALPNProtocols: ['h2', 'http/1.1'], handshakeTimeout: HANDSHAKE_MS_MAX };
    this.acceptor = new ConnectionAcceptor({ connectionsMax, tls: tlsOptions, ...admission }, (socket) => this.take(socket));
  }

  /** Registers a method at a path of the form `/package.Service/Method`. */
  add(path: string, method: Method): void {
    this.methods.set(path, method);
  }

  /** Sets the handler for non-gRPC requests, which are rejected by default. */
  serveNonGrpc(take: (request: NonGrpcRequest) => CallEvents): void {
    this.handleNonGrpc = take;
  }

  /** Starts listening and returns the bound port. An IPv6 host may be given with or without brackets. */
  listen(host: string, port: number): Promise<number> {
    return this.acceptor.listen(host, port);
  }

  /** Serves a connection that another process has accepted. */
  adopt(socket: Socket): void {
    this.acceptor.take(socket.pause());
  }

  /** Accepts connections but does not serve them until `open` is called. Clients see them as still connecting. */
  hold(): void {
    this.acceptor.hold();
  }

  open(): void {
    this.acceptor.open();
  }

  /** Keeps serving, but closes HTTP/1.1 connections after each response so that their clients reconnect elsewhere. */
  disableKeepAlive(): void {
    this.isKeepAliveDisabled = true;
    this.http1?.disableKeepAlive();
  }

  /**
   * Stops accepting connections and sends GOAWAY to all clients. Calls that a client sent before it received the GOAWAY are still served.
   * Resolves when no call remains, or after `msMax` milliseconds.
   */
  async drain(msMax: number): Promise<void> {
    this.acceptor.stopListening();
    this.disableKeepAlive();
    this.isClosing = true;
    let timer: NodeJS.Timeout | null = null;
    const late = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, msMax);
    });
    const drained = [...this.connections, ...(this.http1 === null ? [] : [this.http1])].map(
      (each) => new Promise<void>((resolve) => each.drain(resolve)),
    );
    await Promise.race([Promise.all(drained), late]);
    if (timer !== null) clearTimeout(timer);
  }

  /** Rejects new calls, waits up to `graceMs` for active ones, and then destroys the remaining connections. */
  close(graceMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.acceptor.destroyAll(), graceMs);
      this.acceptor.close(() => {
        clearTimeout(timer);
        resolve();
      });
      this.disableKeepAlive();
      this.isClosing = true;
      for (const connection of this.connections) connection.drain();
      this.http1?.close();
      for (const socket of this.silent) socket.destroy();
    });
  }

  private take(socket: Socket): void {
    if (socket instanceof TLSSocket && socket.alpnProtocol === 'h2') {
      this.takeHttp2(socket);
      return;
    }
    this.silent.add(socket);
    socket.on('close', () => this.silent.delete(socket));
    detectProtocol(socket, this.options.keepaliveMs + this.options.keepaliveTimeoutMs, this.turns, (isHttp1) => {
      this.silent.delete(socket);
      if (isHttp1) this.takeHttp1(socket);
      else this.takeHttp2(socket);
    });
  }

  private takeHttp1(socket: Socket): void {
    const caller = callerOf(socket);
    this.http1 ??= new Http1Server(this.options);
    this.http1.take(socket, (call, headers) => this.other({ call, headers, isCut: false, isHttp1: true, caller }));
    if (this.isKeepAliveDisabled) this.http1.disableKeepAlive();
  }

  private other(request: Omit<NonGrpcRequest, 'messageBytesMax' | 'methodOf'>): CallEvents {
    const { messageBytesMax } = this.options;
    // Over HTTP/1.1, Node.js sends this interim response (RFC 9110, section 10.1.1).
    if (!request.isHttp1 && request.headers.get('expect')?.toLowerCase() === '100-continue')
      request.call.sendHeaders([{ name: ':status', value: '100' }]);
    const caller = withHeaders(request.caller, request.headers);
    return this.handleNonGrpc({ ...request, caller, messageBytesMax, methodOf: this.methodOf });
  }

  private takeHttp2(socket: Socket): void {
    const caller = callerOf(socket);
    const callerWith = headerCallers(caller);
    const connection: Connection = new Connection(socket, 'server', this.options, {
      onCall: (byteCall, headers, isCut) => {
        if (!isGrpcCall(headers)) return this.other({ call: byteCall, headers, isCut, isHttp1: false, caller });
        const call = new GrpcCall(byteCall, callerWith(headers), this.callDeps);
        const path = headers.get(':path') ?? '';
        if (isCut) call.fail({ code: GrpcStatus.RESOURCE_EXHAUSTED, details: 'the request metadata is too large' });
        else call.begin(this.methodOf, path, headers);
        return call;
      },
      onClosed: (reason) => {
        this.connections.delete(connection);
        if (reason === INVALID_PREFACE) this.admission.refused?.('protocol');
      },
    });
    this.connections.add(connection);
    // If shutdown began while this connection was still in its handshake, drain the connection now.
    if (this.isClosing) connection.drain();
  }
}

/** The plain HTTP API under /v1/ accepts a body of any content type. */
function isGrpcCall(headers: Headers): boolean {
  return isGrpc.test(headers.get('content-type') ?? '') && headers.get(':path')?.startsWith('/v1/') !== true;
}

/** Adds what a call's headers state about its caller. */
function withHeaders(caller: Caller, headers: Headers): Caller {
  const named = withClientName(caller, headers.get(CLIENT_NAME_METADATA));
  return withExpectedCluster(withAuthorization(named, headers.get('authorization')), headers.get(CLUSTER_ID_METADATA));
}

/** Like `withHeaders`, but reuses the previous result, because the calls of a connection usually carry the same headers. */
function headerCallers(caller: Caller): (headers: Headers) => Caller {
  let authorization: string | undefined;
  let clusterId: string | undefined;
  let name: string | undefined;
  let last = caller;
  return (headers) => {
    if (
      headers.get('authorization') !== authorization ||
      headers.get(CLUSTER_ID_METADATA) !== clusterId ||
      headers.get(CLIENT_NAME_METADATA) !== name
    ) {
      authorization = headers.get('authorization');
      clusterId = headers.get(CLUSTER_ID_METADATA);
      name = headers.get(CLIENT_NAME_METADATA);
      last = withHeaders(caller, headers);
    }
    return last;
  };
}

/** Rejects a non-gRPC request with an HTTP status. */
class RejectedHttpCall implements CallEvents {
  constructor(
    private readonly call: ByteCall,
    private readonly status: string,
  ) {}

  onMessage(): void {
    this.onEnd();
  }

  onFault(): void {
    this.onEnd();
  }

  onEnd(): void {
    this.call.end([{ name: ':status', value: this.status }]);
  }

  onLost(): void {
    // There is nothing to clean up.
  }
}
