import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { PeerChannel, PeerEvents, PeerStatus } from '@grove/engine';
import {
  Connection,
  INVALID_PREFACE,
  ReadScheduler,
  type ByteCall,
  type CallEvents,
  type ConnectionOptions,
  type HeaderField,
  type Headers,
} from '@grove/http2';
import type { CountRefusal, Logger, Metrics } from '../telemetry';
import { ErrorTrailer, GrpcStatus } from '@grove/wire';
import type { PeerSettings } from '../configuration/configuration';
import { listenerOptions } from '../configuration/tls';
import { formatRemoteAddress } from '../connections/caller-identity';
import { ConnectionAcceptor } from '../connections/connection-acceptor';
import { PlaintextConnections } from '../connections/plaintext-connections';
import { detectProtocol } from '../connections/protocol-detection';
import { encodeStatusMessage } from '../connections/status-message';
import { portNotice } from '../connections/port-notice';
import { RefusalLog } from '../connections/refusal-log';
import { MATCH_SETTINGS } from './dial-failure';
import { availabilityHeaders, type Availability } from './availability';
import {
  channelOfPath,
  connectionOptions,
  decodeHello,
  encodeHello,
  identityOf,
  identifyPath,
  notCountedField,
  processField,
  relayPath,
  replicaField,
  type PeerHello,
} from './peer-protocol';

/** The error has no name, so that a client with a list of endpoints retries on another one. */
const PEER_PORT: HeaderField = { name: ErrorTrailer.cause, value: 'PEER_PORT' };

/**
 * Maximum number of incoming peer connections. Each peer needs three connections, and may open new ones before this replica notices that
 * the old ones are closed.
 */
const CONNECTIONS_MAX = 1_000;
/** Maximum number of concurrent calls per peer connection. A peer normally uses only one. */
const CONNECTION_CALLS_MAX = 16;
const HANDSHAKE_MS_MAX = 10_000;
/**
 * A stream from a process that is not recognized as a member is closed after this long, so that the process reconnects and its membership
 * is checked again.
 */
const UNCOUNTED_MS = 1_000;
/** Maximum length of remote input quoted in an error message. */
const DETAILS_LETTERS_MAX = 64;

const responseHeaders = [
  { name: ':status', value: '200' },
  { name: 'content-type', value: 'application/grpc' },
] as const;

/** Handles a Relay request. It must call either `respond` or `reject`, once. `isTls` is true if the request arrived over mutual TLS. */
export type RelayHandler = (
  request: Buffer,
  respond: (response: Uint8Array) => void,
  reject: (reason: string) => void,
  isTls: boolean,
) => void;

/** Accepts streams from other replicas and passes their messages to the engine without decoding them. */
export class PeerServer {
  private readonly acceptor: ConnectionAcceptor;
  private readonly refused: CountRefusal;
  private readonly rejections: RefusalLog;
  private readonly options: ConnectionOptions;
  private readonly turns = new ReadScheduler();
  /**
   * The newest stream for each combination of peer, process and channel. An older stream is closed. A second process with the
   * same replica ID replaces existing streams only after the engine has recognized that process as the member.
   */
  private readonly current = new Map<string, PeerStream>();
  /** The handlers of unary calls, by path. */
  private readonly relays = new Map<string, RelayHandler>();
  /** The bytes received on append and snapshot streams, indexed by replica ID. */
  private readonly bulkBytes: number[] = [];

  constructor(
    private readonly events: PeerEvents,
    private readonly self: () => PeerHello & { readonly availability?: Availability },
    settings: PeerSettings,
    messageBytesMax: number,
    logger: Logger,
    private readonly metrics: Metrics,
    /** Called after a peer's hello was accepted. */
    private readonly onDialled: (peer: number, process: string) => void = () => undefined,
  ) {
    this.options = connectionOptions(settings, messageBytesMax, CONNECTION_CALLS_MAX);
    this.rejections = new RefusalLog(logger);
    this.refused = metrics.refusalCounter('peer');
    const tls =
      settings.tls === null
        ? null
        : { ...listenerOptions(settings.tls, 'required'), ALPNProtocols: ['h2'], handshakeTimeout: HANDSHAKE_MS_MAX };
    this.acceptor = new ConnectionAcceptor(
      {
        name: 'peer',
        connectionsMax: CONNECTIONS_MAX,
        fileShare: 'peer',
        refused: this.refused,
        tls,
        allowsPlaintext: settings.allowsPlaintext === true,
        plaintextObserver: new PlaintextConnections('peer', metrics, logger),
      },
      (socket) => this.take(socket),
    );
  }

  /** Starts listening and returns the bound port. */
  listen(host: string, port: number): Promise<number> {
    return this.acceptor.listen(host, port);
  }

  serveRelay(handler: RelayHandler, path = relayPath): void {
    this.relays.set(path, handler);
  }

  close(): void {
    this.current.clear();
    this.acceptor.close(() => undefined);
    this.acceptor.destroyAll();
  }

  private take(socket: Socket): void {
    if (socket instanceof TLSSocket) {
      this.open(socket);
      return;
    }
    detectProtocol(socket, this.options.keepaliveMs + this.options.keepaliveTimeoutMs, this.turns, (isHttp1) => {
      if (isHttp1) {
        this.refused('protocol');
        this.acceptor.identify(socket);
      } else this.open(socket);
    });
  }

  private open(socket: Socket): void {
    const address = formatRemoteAddress(socket);
    new Connection(socket, 'server', this.options, {
      onCall: (call, headers) => this.onCall(call, headers, address, socket instanceof TLSSocket),
      onClosed: (reason) => {
        if (reason === INVALID_PREFACE) this.refused('protocol');
      },
    });
  }

  private onCall(call: ByteCall, headers: Headers, address: string, isTls: boolean): CallEvents {
    const path = headers.get(':path') ?? '';
    if (path === identifyPath) return this.handleIdentify(call);
    const relay = this.relays.get(path);
    if (relay !== undefined) return handleRelay(call, relay, isTls);
    const channel = channelOfPath.get(path);
    const stream = new PeerStream(call, channel ?? 'control', address, this);
    if (channel === undefined)
      stream.refuse(GrpcStatus.UNIMPLEMENTED, `unknown method ${path.slice(0, DETAILS_LETTERS_MAX)}. ${portNotice('peer').text}`, [
        PEER_PORT,
      ]);
    return stream;
  }

  /** Handles Identify, which returns this process's identity. */
  private handleIdentify(call: ByteCall): CallEvents {
    return {
      onMessage: (message) => {
        const hello = decodeHello(message);
        const rejectionReason = this.rejectionReason(hello);
        if (rejectionReason !== null) {
          this.refused(hello === null ? 'protocol' : 'peer_identity');
          call.end([...responseHeaders, ...failure(GrpcStatus.FAILED_PRECONDITION, rejectionReason)]);
          return;
        }
        call.sendHeaders([...responseHeaders, ...availabilityHeaders(this.self().availability)]);
        call.sendMessage(encodeHello(this.self()));
        call.end([{ name: 'grpc-status', value: String(GrpcStatus.OK) }]);
      },
      onEnd: () => undefined,
      onLost: () => undefined,
    };
  }

  /** Accepts or rejects a stream based on its first message, which identifies the peer. */
  hello(stream: PeerStream, message: Buffer): void {
    const hello = decodeHello(message);
    const rejectionReason = this.rejectionReason(hello);
    if (hello === null || rejectionReason !== null) {
      this.refused(hello === null ? 'protocol' : 'peer_identity');
      const remedy = MATCH_SETTINGS;
      const kind = hello === null ? 'protocol' : hello.cluster === this.self().cluster ? 'replica' : 'cluster';
      this.rejections.warn('rejected a peer connection', { from: stream.address, reason: rejectionReason, remedy }, kind);
      stream.refuse(GrpcStatus.FAILED_PRECONDITION, rejectionReason ?? '');
      return;
    }
    stream.setIdentity(hello);
    this.onDialled(hello.replica, stream.process);
    this.events.onPeerHello(hello.replica, identityOf(hello), (status) => this.onStatusDecided(stream, status));
  }

  private onStatusDecided(stream: PeerStream, status: PeerStatus): void {
    if (stream.isOver) return;
    if (status === 'counts') {
      for (const other of this.streamsOf(stream.peer)) if (other.process !== stream.process) other.dismiss();
    }
    // The hello of an abandoned dial can arrive after that of the live stream, so the dialer must learn that its stream was replaced.
    this.current.get(stream.key)?.dismiss();
    stream.accept(status, this.self());
    this.current.set(stream.key, stream);
  }

  /**
   * Called after this replica has connected to the peer. Closes the peer's incoming streams that were accepted while this replica could not
   * reach the peer (status 'unreached'), so that the peer reconnects and its membership is checked again.
   */
  peerReached(peer: number): void {
    for (const stream of this.streamsOf(peer)) if (stream.status === 'unreached') stream.dismiss();
  }

  /** Removes a stream that this replica ended, so that its closing is not reported as a peer failure. */
  dismissed(stream: PeerStream): void {
    if (this.current.get(stream.key) === stream) this.current.delete(stream.key);
  }

  private streamsOf(peer: number): PeerStream[] {
    return [...this.current.values()].filter((stream) => stream.peer === peer);
  }

  /** See `PeerTransport.receivedBytes`. */
  receivedBytes(peer: number): number {
    return this.bulkBytes[peer] ?? 0;
  }

  countReceived(peer: number, bytes: number): void {
    this.bulkBytes[peer] = this.receivedBytes(peer) + bytes;
  }

  message(stream: PeerStream, message: Buffer): void {
    this.metrics.peerMessagesReceivedTotal.add(stream.channel);
    this.metrics.peerReceivedBytesTotal.add(stream.channel, message.length);
    if (this.current.get(stream.key) === stream) {
      this.events.onPeerMessage(stream.peer, stream.channel, message, stream.incarnation, stream.process);
    }
  }

  onStreamClosed(stream: PeerStream): void {
    if (stream.peer === 0 || this.current.get(stream.key) !== stream) return;
    this.current.delete(stream.key);
    // Notify the engine of the broken stream. A broken stream is the earliest sign that the peer process has died, because the kernel
    // closes a dead process's connections.
    this.events.onPeerReset(stream.peer, stream.process);
  }

  private rejectionReason(hello: ReturnType<typeof decodeHello>): string | null {
    if (hello === null) return 'the first message is not a valid handshake (hello) message';
    const { cluster, replica } = this.self();
    if (hello.cluster !== cluster)
      return `cluster name mismatch: the connecting peer has '${hello.cluster.slice(0, DETAILS_LETTERS_MAX)}', but this replica has '${cluster}'`;
    if (hello.replica === replica) return `the connecting peer has the same replica ID (${hello.replica}) as this replica`;
    return null;
  }
}

/** One incoming channel from a peer. */
class PeerStream implements CallEvents {
  /** The peer's replica ID, or 0 until the peer's hello message arrives. */
  peer = 0;
  incarnation = '';
  process = '';
  key = '';
  status: PeerStatus = 'counts';
  /** True once this replica has rejected or closed the stream, or the connection was lost. */
  isOver = false;
  private isAccepted = false;
  private timer: NodeJS.Timeout | null = null;

  constructor(
    private readonly call: ByteCall,
    readonly channel: PeerChannel,
    readonly address: string,
    private readonly server: PeerServer,
  ) {}

  setIdentity({ replica, incarnation, process = '' }: PeerHello): void {
    this.peer = replica;
    this.incarnation = incarnation;
    this.process = process;
    this.key = `${replica} ${this.channel} ${incarnation} ${process}`;
  }

  /** Sends the response headers, which contain the IDs of this replica and process, and state whether the dialer is recognized as a member. */
  accept(status: PeerStatus, { replica, process = '' }: PeerHello): void {
    this.isAccepted = true;
    this.status = status;
    const fields: HeaderField[] = [
      ...responseHeaders,
      { name: processField, value: process },
      { name: replicaField, value: String(replica) },
    ];
    if (status !== 'counts') {
      fields.push({ name: notCountedField, value: status });
      this.timer = setTimeout(() => this.dismiss(), UNCOUNTED_MS);
      this.timer.unref();
    }
    this.call.sendHeaders(fields);
  }

  /** Closes the stream so that the peer reconnects and its membership is checked again. */
  dismiss(): void {
    if (this.isOver) return;
    this.over();
    this.server.dismissed(this);
    this.call.end([{ name: 'grpc-status', value: String(GrpcStatus.OK) }]);
  }

  refuse(code: number, details: string, trailers: readonly HeaderField[] = []): void {
    this.over();
    this.call.end([...responseHeaders, ...failure(code, details), ...trailers]);
  }

  onProgress(bytes: number): void {
    if (this.isAccepted && this.status === 'counts' && this.channel !== 'control') this.server.countReceived(this.peer, bytes);
  }

  onMessage(message: Buffer): void {
    if (this.isOver) return;
    if (this.peer === 0) this.server.hello(this, message);
    else if (this.isAccepted) this.server.message(this, message);
  }

  onEnd(): void {
    if (this.isAccepted && !this.isOver) this.call.end([{ name: 'grpc-status', value: String(GrpcStatus.OK) }]);
    this.onLost();
  }

  onLost(): void {
    this.over();
    this.server.onStreamClosed(this);
  }

  private over(): void {
    this.isOver = true;
    if (this.timer !== null) clearTimeout(this.timer);
  }
}

/** Passes the first message of a Relay call to `handler`, and ignores any others. */
function handleRelay(call: ByteCall, handler: RelayHandler, isTls: boolean): CallEvents {
  let hasRequest = false;
  let isLost = false;
  const respond = (response: Uint8Array): void => {
    if (isLost) return;
    call.sendHeaders(responseHeaders);
    call.sendMessage(response);
    call.end([{ name: 'grpc-status', value: String(GrpcStatus.OK) }]);
  };
  const reject = (reason: string): void => {
    if (!isLost) call.end([...responseHeaders, ...failure(GrpcStatus.FAILED_PRECONDITION, reason)]);
  };
  return {
    onMessage: (message) => {
      if (hasRequest) return;
      hasRequest = true;
      // The handler keeps the request while it verifies credentials, so it gets its own copy.
      handler(Buffer.from(message), respond, reject, isTls);
    },
    onEnd: () => {
      if (!hasRequest) reject('the call has no request');
    },
    onLost: () => {
      isLost = true;
    },
  };
}

function failure(code: number, details: string): HeaderField[] {
  return [
    { name: 'grpc-status', value: String(code) },
    { name: 'grpc-message', value: encodeStatusMessage(details) },
  ];
}
