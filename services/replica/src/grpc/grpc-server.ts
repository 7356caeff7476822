import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Caller } from '@grove/engine';
import { Connection, ReadingTurns, type ByteCall, type CallEvents, type ConnectionOptions, type Headers } from '@grove/http2';
import { GrpcStatus } from '@grove/wire';
import { listenerOptions, type ClientCertificate, type Tls } from '../configuration/tls';
import { callerOf, withAuthorization } from '../connections/caller-identity';
import { ConnectionAcceptor } from '../connections/connection-acceptor';
import { awaitFirstBytes } from '../connections/first-bytes';
import { Http1Server } from '../connections/http1-server';
import { Deadlines } from './deadlines';
import { Decompression } from './decompression';
import { GrpcCall, type CallSurroundings, type Method } from './grpc-call';

const HANDSHAKE_MS_MAX = 30_000;
/** Clients send frames of 16 KiB whatever they may; what is put together before it is looked at stays small. */
const FRAME_BYTES_MAX = 65_536;
const isGrpc = /^application\/grpc($|[+;])/;

/** A request that is no call of gRPC, by HTTP/2 or HTTP/1.1. */
export interface OtherRequest {
  readonly call: ByteCall;
  readonly headers: Headers;
  /** It had more header fields than are taken. */
  readonly isCut: boolean;
  /** Its client sends all, then reads. */
  readonly isHttp1: boolean;
  readonly caller: Caller;
  /** The largest message that is taken. */
  readonly messageBytesMax: number;
  /** By its path; undefined: there is none. */
  readonly methodOf: (path: string) => Method | undefined;
}

/** A gRPC server on one address, by an HTTP/2 of our own. Its methods are known by their paths, and their messages stay bytes. */
export class GrpcServer {
  private readonly methods = new Map<string, Method>();
  private readonly acceptor: ConnectionAcceptor;
  private readonly connections = new Set<Connection>();
  /** Those that have not said yet what they speak. */
  private readonly silent = new Set<Socket>();
  /** Made for the first client that speaks it. */
  private http1: Http1Server | null = null;
  private readonly options: ConnectionOptions;
  private readonly turns = new ReadingTurns();
  private readonly surroundings: CallSurroundings;
  private isLeaving = false;
  private isClosing = false;
  private takeOther = ({ call, isCut }: OtherRequest): CallEvents => new OtherCall(call, isCut ? '431' : '415');

  constructor(options: ConnectionOptions, tls: Tls | null, clientCertificate: ClientCertificate, connectionsMax: number) {
    this.options = { ...options, turns: this.turns, frameBytesMax: FRAME_BYTES_MAX };
    this.surroundings = { messageBytesMax: options.messageBytesMax, decompression: new Decompression(), deadlines: new Deadlines() };
    const tlsOptions =
      tls === null
        ? null
        : { ...listenerOptions(tls, clientCertificate), ALPNProtocols: ['h2', 'http/1.1'], handshakeTimeout: HANDSHAKE_MS_MAX };
    this.acceptor = new ConnectionAcceptor({ connectionsMax, tls: tlsOptions }, (socket) => this.take(socket));
  }

  /** `path`: `/package.Service/Method`. */
  add(path: string, method: Method): void {
    this.methods.set(path, method);
  }

  /** What is no call of gRPC is refused until somebody takes it. */
  serveOthers(take: (request: OtherRequest) => CallEvents): void {
    this.takeOther = take;
  }

  /** Answers the port. An IPv6 host may come with or without brackets. */
  listen(host: string, port: number): Promise<number> {
    return this.acceptor.listen(host, port);
  }

  /** Serves a connection that another process has accepted. */
  adopt(socket: Socket): void {
    this.acceptor.take(socket.pause());
  }

  /** Connections that come before `open` wait, unanswered: a client counts them as not yet made. */
  hold(): void {
    this.acceptor.hold();
  }

  open(): void {
    this.acceptor.open();
  }

  /** Serves on, and has clients by HTTP/1.1 connect anew for each request: nothing else tells them to go elsewhere. */
  leave(): void {
    this.isLeaving = true;
    this.http1?.leave();
  }

  /**
   * Takes no new connections and tells every client to call elsewhere. What they send before they have heard it is answered. Resolves when no call is left, at the
   * latest after so long.
   */
  async drain(msMax: number): Promise<void> {
    this.acceptor.stopListening();
    this.leave();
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

  /** Takes no new calls, waits for those under way, at most so long, then cuts what is left. */
  close(graceMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.acceptor.cut(), graceMs);
      this.acceptor.close(() => {
        clearTimeout(timer);
        resolve();
      });
      this.leave();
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
    awaitFirstBytes(socket, this.options.keepaliveMs + this.options.keepaliveTimeoutMs, this.turns, (isHttp1) => {
      this.silent.delete(socket);
      if (isHttp1) this.takeHttp1(socket);
      else this.takeHttp2(socket);
    });
  }

  private takeHttp1(socket: Socket): void {
    const caller = callerOf(socket);
    this.http1 ??= new Http1Server(this.options);
    this.http1.take(socket, (call, headers) => this.other({ call, headers, isCut: false, isHttp1: true, caller }));
    if (this.isLeaving) this.http1.leave();
  }

  private other(request: Omit<OtherRequest, 'messageBytesMax' | 'methodOf'>): CallEvents {
    const { messageBytesMax } = this.options;
    const caller = withAuthorization(request.caller, request.headers.get('authorization'));
    return this.takeOther({ ...request, caller, messageBytesMax, methodOf: (path) => this.methods.get(path) });
  }

  private takeHttp2(socket: Socket): void {
    const caller = callerOf(socket);
    const connection: Connection = new Connection(socket, 'server', this.options, {
      onCall: (byteCall, headers, isCut) => {
        if (!isGrpc.test(headers.get('content-type') ?? '')) return this.other({ call: byteCall, headers, isCut, isHttp1: false, caller });
        const call = new GrpcCall(byteCall, withAuthorization(caller, headers.get('authorization')), this.surroundings);
        const path = headers.get(':path') ?? '';
        if (isCut) call.fail({ code: GrpcStatus.RESOURCE_EXHAUSTED, details: 'more metadata than is taken' });
        else call.begin(this.methods.get(path), path, headers);
        return call;
      },
      onClosed: () => this.connections.delete(connection),
    });
    this.connections.add(connection);
    // Its handshake was under way when the others were told.
    if (this.isClosing) connection.drain();
  }
}

/** A request that is none of gRPC: it gets a status of HTTP when it has come whole. */
class OtherCall implements CallEvents {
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
    // Nothing is kept of it.
  }
}
