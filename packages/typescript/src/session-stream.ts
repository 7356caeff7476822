import { connect as connectTcp, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Connection, type ByteCall, type CallEvents, type HeaderField, type Headers } from '@grove/http2';
import { addressDemoter, dialOptions } from '@grove/platform/name-cache';
import { decodeStatusDetails } from '@grove/wire';
import { KEEPALIVE_MS, KEEPALIVE_TIMEOUT_MS, RECEIVE_BYTES_MAX, RECEIVE_WINDOW_BYTES, methods } from './grpc-channel';
import type { ClientConnection, ConnectionEvents } from './session';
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
 * A Session stream on a dedicated connection. It uses the standard gRPC wire format but bypasses grpc-js, because the overhead of grpc-js
 * for one frame exceeds the cost of processing all responses in that frame.
 */
export class SessionStream implements ClientConnection {
  /** Makes later dials of the same name try this connection's address last. */
  readonly demoteAddress: () => void;
  private readonly socket: Socket;
  private readonly http2: Connection;
  private readonly call: ByteCall;
  private isClosed = false;
  private hasPartialInput = false;

  constructor(
    endpoint: string,
    address: DialTarget,
    tls: TlsSettings | undefined,
    private readonly events: ConnectionEvents,
    metadata: readonly HeaderField[] = [],
    method: string = methods.session,
  ) {
    const target = { ...dialOptions(), ...address };
    this.socket = tls === undefined ? connectTcp({ ...target, noDelay: true }) : openTlsSocket(target, tls);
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
    this.http2 = new Connection(
      this.socket,
      'client',
      {
        receiveWindowBytes: RECEIVE_WINDOW_BYTES,
        messageBytesMax: RECEIVE_BYTES_MAX,
        preallocatedBytesMax: PREALLOCATED_BYTES_MAX,
        callsMax: 0,
        keepaliveMs: KEEPALIVE_MS,
        keepaliveTimeoutMs: KEEPALIVE_TIMEOUT_MS,
      },
      { onCall: () => ignoredCall, onClosed: (reason) => this.handleClose(reason) },
    );
    this.call = this.http2.call(
      method,
      endpoint,
      tls === undefined ? 'http' : 'https',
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
    if (!this.isClosed) this.call.sendMessage(frame);
  }

  takeProgress(): boolean {
    const { hasPartialInput } = this;
    this.hasPartialInput = false;
    return hasPartialInput;
  }

  /** Half-closes the stream, which a unary method requires before it responds. */
  endRequests(): void {
    this.call.end();
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    // Flush earlier writes before destroying the connection.
    this.call.cancel();
    this.http2.flush();
    this.http2.destroy();
  }

  /** Handles response headers and trailers, which carry the status of a failed stream. */
  private onHeaders(headers: Headers): void {
    const httpStatus = headers.get(':status') ?? '200';
    const status = headers.get('grpc-status') ?? '0';
    if (status !== '0')
      this.handleClose(decodeGrpcMessage(headers.get('grpc-message')) ?? `gRPC status ${status}`, foreignClusterIdOf(headers));
    else if (httpStatus !== '200') this.handleClose(`HTTP status ${httpStatus}`);
  }

  private handleClose(reason: string, foreignClusterId?: string): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.http2.destroy();
    this.events.onClosed(reason, foreignClusterId);
  }
}

/** Returns the replica's cluster ID from the trailers of a call that failed with WRONGCLUSTER. */
function foreignClusterIdOf(trailers: Headers): string | undefined {
  return decodeStatusDetails(Buffer.from(trailers.get('grpc-status-details-bin') ?? '', 'base64'))?.clusterId;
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

function openTlsSocket(address: DialTarget, tls: TlsSettings): Socket {
  const socket = connectTls({ ...tls, ...address, ALPNProtocols: ['h2'], ...(isIP(address.host) === 0 && { servername: address.host }) });
  socket.setNoDelay(true);
  return socket;
}
