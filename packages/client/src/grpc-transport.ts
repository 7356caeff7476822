import type { HeaderField } from '@grove/http2';
import { Metadata } from '@grpc/grpc-js';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { asBuffer, identity, methods, openChannel, reasonOf } from './grpc-channel';
import type { ClientConnection, ClientTransport, ConnectionEvents } from './session';
import { SessionStream, hostAndPort } from './session-stream';
import { tlsSettingsOf } from './tls';

/**
 * Opens Session streams, each on a dedicated connection.
 * @internal
 */
export class GrpcTransport implements ClientTransport {
  /**
   * A renewed token that the server has not acknowledged yet. New streams send it, because the old token may have expired while
   * disconnected.
   */
  token: string | null = null;

  constructor(private readonly credentials: ChannelCredentials | undefined) {}

  connect(endpoint: string, events: ConnectionEvents): ClientConnection {
    const address = hostAndPort(endpoint);
    const tls = this.credentials === undefined ? undefined : tlsSettingsOf(this.credentials);
    const metadata = this.token === null ? [] : [{ name: 'authorization', value: `Bearer ${this.token.trim()}` }];
    return address === null || tls === null
      ? this.openWithGrpcJs(endpoint, events, metadata)
      : new SessionStream(endpoint, address, tls, events, metadata);
  }

  /**
   * Opens the stream with grpc-js, for credentials and endpoints that only it supports. Each attempt uses a new channel, so grpc-js backoff
   * never delays it.
   */
  private openWithGrpcJs(endpoint: string, events: ConnectionEvents, fields: readonly HeaderField[]): ClientConnection {
    const metadata = new Metadata();
    for (const { name, value } of fields) metadata.set(name, value);
    const channel = openChannel(endpoint, this.credentials);
    const call = channel.makeBidiStreamRequest<Buffer, Buffer>(methods.session, identity, identity, metadata, {});
    let isClosed = false;
    const handleClose = (reason: string): void => {
      if (isClosed) return;
      isClosed = true;
      channel.close();
      events.onClosed(reason);
    };
    call.on('data', (frame: Buffer) => {
      if (!isClosed) events.onFrame(frame);
    });
    call.on('error', (error: Error & { readonly details?: string }) => handleClose(reasonOf(error.details ?? error.message)));
    call.on('end', () => handleClose('the stream ended'));
    return {
      send: (frame) => {
        if (!isClosed) call.write(asBuffer(frame));
      },
      close: () => {
        if (isClosed) return;
        isClosed = true;
        // Earlier writes are sent first. Closing the channel also terminates a stream that does not end by itself.
        call.cancel();
        channel.close();
      },
    };
  }
}
