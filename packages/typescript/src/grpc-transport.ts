import { dialOptions, resolveHost } from '@grove/platform/name-cache';
import { type HeaderField } from '@grove/http2';
import { Metadata, type ChannelCredentials, type ServiceError } from '@grpc/grpc-js';
import { CLIENT_NAME_METADATA, CLUSTER_ID_METADATA } from '@grove/wire';
import { clientNameHeader } from './client-name';
import { asBuffer, identity, methods, openChannel, reasonOf, statusOf, toGroveError } from './grpc-channel';
import { HedgedConnection } from './hedged-connection';
import { openKeepAliveConnection } from './keep-alive-connection';
import type { ClientConnection, ClientTransport, ConnectionEvents } from './session';
import { SessionStream, callMetadataOf, hostAndPort } from './session-stream';
import { SocketMeter } from './socket-meter';
import { pathOf } from './stubs';
import { tlsSettingsOf } from './tls';

/** An attempt does not wait for a slow lookup, because another endpoint may have an address. A later attempt uses the lookup's result. */
const promptDial = dialOptions((host) => resolveHost(host, { failsIfSlow: true }));

/**
 * Opens Session streams, each on a dedicated connection.
 * @internal
 */
export class GrpcTransport implements ClientTransport {
  /**
   * A renewed bearer token that the server has not acknowledged yet, or null. New streams send this token, because the old token may have
   * expired while the client was disconnected.
   */
  token: string | null = null;
  /** Demotes the address of the last connection. The session dials again only after that connection has failed. */
  private demoteLast = (): void => undefined;

  /** @param isHedged Dial again while a dial gets no response. For a single endpoint, which may be a load balancer. */
  constructor(
    private readonly credentials: ChannelCredentials | undefined,
    private readonly isHedged = false,
    private readonly clientName = '',
  ) {}

  connect(endpoint: string, events: ConnectionEvents, clusterId?: string): ClientConnection {
    this.demoteLast();
    this.demoteLast = () => undefined;
    const address = hostAndPort(endpoint);
    const tls = this.credentials === undefined ? undefined : tlsSettingsOf(this.credentials);
    const metadata = this.token === null ? [] : [{ name: 'authorization', value: `Bearer ${this.token.trim()}` }];
    metadata.push({ name: CLIENT_NAME_METADATA, value: clientNameHeader(this.clientName) });
    if (clusterId !== undefined) metadata.push({ name: CLUSTER_ID_METADATA, value: clusterId });
    if (address === null || tls === null) return this.openWithGrpcJs(endpoint, events, metadata);
    const open = (streamEvents: ConnectionEvents): SessionStream => {
      const stream = new SessionStream(endpoint, { ...address, ...promptDial }, tls, streamEvents, metadata);
      stream.onceConnected(() => (this.demoteLast = stream.demoteAddress));
      return stream;
    };
    return this.isHedged ? new HedgedConnection(open, events) : open(events);
  }

  connectForKeepAlive(endpoint: string, events: ConnectionEvents, clusterId?: string): ClientConnection {
    const metadata = new Metadata();
    metadata.set(CLIENT_NAME_METADATA, clientNameHeader(this.clientName));
    if (clusterId !== undefined) metadata.set(CLUSTER_ID_METADATA, clusterId);
    return openKeepAliveConnection(endpoint, this.credentials, metadata, events);
  }

  /**
   * Opens the stream with grpc-js. This method is used for the kinds of credentials and endpoints that only grpc-js supports. Each attempt
   * uses a new channel, so that grpc-js's reconnect backoff never delays an attempt.
   */
  private openWithGrpcJs(endpoint: string, events: ConnectionEvents, fields: readonly HeaderField[]): ClientConnection {
    const meter = new SocketMeter();
    const channel = openChannel(endpoint, this.credentials, meter);
    const call = channel.makeBidiStreamRequest<Buffer, Buffer>(methods.session, identity, identity, metadataOf(fields), {});
    let isClosed = false;
    const handleClose = (reason: string, foreignClusterId?: string): void => {
      if (isClosed) return;
      isClosed = true;
      channel.close();
      events.onClosed(reason, foreignClusterId);
    };
    call.on('data', (frame: Buffer) => {
      meter.takeProgress();
      if (!isClosed) events.onFrame(frame);
    });
    call.on('error', (error: Error & Partial<ServiceError>) =>
      handleClose(reasonOf(error.details ?? error.message), statusOf(error as ServiceError).details?.clusterId),
    );
    call.on('end', () => handleClose('the stream ended'));
    return {
      send: (frame) => {
        if (!isClosed) call.write(asBuffer(frame));
      },
      call: (method, request, done) => {
        const metadata = metadataOf(callMetadataOf(fields));
        const unary = channel.makeUnaryRequest(pathOf(method), identity, identity, asBuffer(request), metadata, {}, (error, response) => {
          meter.takeProgress();
          done(error === null ? (response ?? null) : toGroveError(error, ''));
        });
        return () => unary.cancel();
      },
      takeProgress: () => meter.takeProgress(),
      close: () => {
        if (isClosed) return;
        isClosed = true;
        // Cancel the call; messages that were written earlier are still sent first. Closing the channel also terminates a stream that does
        // not end by itself.
        call.cancel();
        channel.close();
      },
    };
  }
}

function metadataOf(fields: readonly HeaderField[]): Metadata {
  const metadata = new Metadata();
  for (const { name, value } of fields) metadata.set(name, value);
  return metadata;
}
