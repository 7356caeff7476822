import { connect as connectTcp, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Connection, type ByteCall, type CallEvents, type HeaderField, type Headers } from '@grove/http2';
import { addressDemoter, dialOptions } from '@grove/platform/name-cache';
import { CLIENT_NAME_METADATA, CLUSTER_ID_METADATA, GrpcStatus, decodeStatusDetails, type MethodName } from '@grove/wire';
import {
  KEEPALIVE_MS,
  KEEPALIVE_TIMEOUT_MS,
  RECEIVE_BYTES_MAX,
  RECEIVE_WINDOW_BYTES,
  errorOfStatus,
  methods,
  type CallStatus,
} from './grpc-channel';
import type { CallCallback, ClientConnection, ConnectionEvents } from './session';
import { pathOf } from './stubs';
import type { TlsSettings } from './tls';

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** The address to connect to. By default, the dial waits for the lookup of the host. */
export interface DialTarget extends HostAndPort {
  readonly lookup?: LookupFunction;
}

/** Parses `host:port`. Returns null for other gRPC target forms (`dns:`, `unix:`, no port). */
export function hostAndPort(endpoint: string): HostAndPort | null {
  const [, inBrackets, name, port] = /^(?:\[([0-9a-fA-F:.]+)\]|([^:/[\]]+)):(\d{1,5})$/.exec(endpoint) ?? [];
  const host = inBrackets ?? name;
  return host === undefined || Number(port) > 65_535 ? null : { host, port: Number(port) };
}

/** Maximum memory allocated for a message before its bytes arrive. */
const PREALLOCATED_BYTES_MAX = 16 * 1024 * 1024;

const HTTP1 = 'HTTP/1.';

/** Handler for calls initiated by the server, which the client ignores. */
const ignoredCall: CallEvents = { onMessage: () => undefined, onEnd: () => undefined, onLost: () => undefined };

/**
 * A Session stream and the session's unary calls, on a dedicated connection. It uses the standard gRPC wire format but bypasses grpc-js, because the overhead of grpc-js
 * for one frame exceeds the cost of processing all responses in that frame.
 */
export class SessionStream implements ClientConnection {
  /** Makes later dials of the same name try this connection's address last. */
  readonly demoteAddress: () => void;
  private readonly socket: Socket;
  private readonly http2: Connection;
  private readonly stream: ByteCall;
  /** The connections for the calls that `http2` cannot take. A proxy may allow only a hundred calls at a time, or a thousand in total. */
  private readonly spares = new Set<Connection>();
  private readonly scheme: 'http' | 'https';
  private readonly callMetadata: readonly HeaderField[];
  private isClosed = false;
  private hasPartialInput = false;

  constructor(
    private readonly endpoint: string,
    private readonly address: DialTarget,
    private readonly tls: TlsSettings | undefined,
    private readonly events: ConnectionEvents,
    metadata: readonly HeaderField[] = [],
    method: string = methods.session,
  ) {
    this.scheme = tls === undefined ? 'http' : 'https';
    this.callMetadata = callMetadataOf(metadata);
    this.socket = openSocket(address, tls);
    this.demoteAddress = addressDemoter(address.host, this.socket);
    // A TLS socket reports its handshake separately from the data.
    for (const event of ['secureConnect', 'data']) {
      this.socket.on(event, () => {
        this.hasPartialInput = true;
      });
    }
    this.socket.once('data', (first: Buffer) => {
      if (first.toString('latin1', 0, HTTP1.length) === HTTP1)
        this.handleClose(
          'the server responded with HTTP/1.1 instead of gRPC; use the client port, and let any proxy forward HTTP/2 or pass TCP through',
        );
    });
    this.http2 = clientConnection(this.socket, (reason) => this.handleClose(reason));
    this.stream = this.http2.call(
      method,
      endpoint,
      this.scheme,
      {
        onHeaders: (headers) => this.onHeaders(headers),
        onMessage: (frame) => {
          this.hasPartialInput = false;
          if (!this.isClosed) events.onFrame(frame);
        },
        onFault: (fault, bytes) => this.handleClose(`rejected a message of ${bytes} bytes: ${fault}`),
        onEnd: () => this.handleClose('the stream ended'),
        // Report the reset in a microtask. If the whole connection was lost, `onClosed` then runs first and reports the actual cause.
        onLost: () => queueMicrotask(() => this.handleClose('the stream was reset')),
      },
      metadata,
    );
  }

  onceConnected(listener: () => void): void {
    this.socket.once('connect', listener);
  }

  send(frame: Uint8Array): void {
    if (!this.isClosed) this.stream.sendMessage(frame);
  }

  call(method: MethodName, request: Uint8Array, done: CallCallback): () => void {
    let outcome: Parameters<CallCallback>[0] = null;
    const events: CallEvents = {
      onHeaders: (headers) => {
        if ((headers.get('grpc-status') ?? '0') !== '0') outcome = errorOfStatus(statusOf(headers), '');
      },
      onMessage: (response) => (outcome = response),
      onEnd: () => {
        this.hasPartialInput = false;
        done(outcome);
      },
      onLost: () => done(null),
    };
    const call = this.freeConnection().call(pathOf(method), this.endpoint, this.scheme, events, this.callMetadata);
    call.sendMessage(request);
    call.end();
    return () => call.cancel();
  }

  private freeConnection(): Connection {
    const free = this.http2.canCall ? this.http2 : this.spares.values().find(({ canCall }) => canCall);
    if (free !== undefined) return free;
    const spare: Connection = clientConnection(openSocket(this.address, this.tls), () => this.spares.delete(spare));
    this.spares.add(spare);
    return spare;
  }

  takeProgress(): boolean {
    const { hasPartialInput } = this;
    this.hasPartialInput = false;
    return hasPartialInput;
  }

  /** Half-closes the stream, which a unary method requires before it responds. */
  endRequests(): void {
    this.stream.end();
  }

  close(): void {
    for (const spare of this.spares) spare.destroy();
    if (this.isClosed) return;
    this.isClosed = true;
    // Flush earlier writes before destroying the connection.
    this.stream.cancel();
    this.http2.flush();
    this.http2.destroy();
  }

  /** Handles response headers and trailers, which carry the status of a failed stream. */
  private onHeaders(headers: Headers): void {
    const httpStatus = headers.get(':status') ?? '200';
    const { code, message, details } = statusOf(headers);
    if (code !== GrpcStatus.OK) this.handleClose(message, details?.clusterId);
    else if (httpStatus !== '200') this.handleClose(`HTTP status ${httpStatus}`);
  }

  private handleClose(reason: string, foreignClusterId?: string): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.http2.destroy();
    this.events.onClosed(reason, foreignClusterId);
  }
}

/** Returns the part of a stream's metadata that its calls repeat. They authenticate as the session, whose token may be renewed. */
export function callMetadataOf(metadata: readonly HeaderField[]): readonly HeaderField[] {
  return metadata.filter(({ name }) => name === CLIENT_NAME_METADATA || name === CLUSTER_ID_METADATA);
}

function clientConnection(socket: Socket, onClosed: (reason: string) => void): Connection {
  const options = {
    receiveWindowBytes: RECEIVE_WINDOW_BYTES,
    messageBytesMax: RECEIVE_BYTES_MAX,
    preallocatedBytesMax: PREALLOCATED_BYTES_MAX,
    callsMax: 0,
    keepaliveMs: KEEPALIVE_MS,
    keepaliveTimeoutMs: KEEPALIVE_TIMEOUT_MS,
  };
  return new Connection(socket, 'client', options, { onCall: () => ignoredCall, onClosed });
}

function statusOf(trailers: Headers): CallStatus {
  const trailer = (name: string): string => trailers.get(name) ?? '';
  const code = Number(trailer('grpc-status'));
  const details = decodeStatusDetails(Buffer.from(trailer('grpc-status-details-bin'), 'base64'));
  return { code, message: decodeGrpcMessage(trailers.get('grpc-message')) ?? `gRPC status ${code}`, details, trailer };
}

/** Decodes the percent-encoded `grpc-message` (gRPC over HTTP/2, "Status-Message"). */
function decodeGrpcMessage(message: string | undefined): string | undefined {
  if (message === undefined || message === '') return undefined;
  try {
    return decodeURIComponent(message);
  } catch {
    return message;
  }
}

function openSocket(target: DialTarget, tls: TlsSettings | undefined): Socket {
  const address = { ...dialOptions(), ...target };
  if (tls === undefined) return connectTcp({ ...address, noDelay: true });
  const socket = connectTls({ ...tls, ...address, ALPNProtocols: ['h2'], ...(isIP(address.host) === 0 && { servername: address.host }) });
  socket.setNoDelay(true);
  return socket;
}
