import type { ChannelCredentials, Metadata } from '@grpc/grpc-js';
import { asBuffer, identity, methods, openChannel, reasonOf } from './grpc-channel';
import type { ClientConnection, ConnectionEvents } from './session';
import { SocketMeter } from './socket-meter';

/** Implements `ClientTransport.connectForKeepAlive`. */
export function openKeepAliveConnection(
  endpoint: string,
  credentials: ChannelCredentials | undefined,
  metadata: Metadata,
  events: ConnectionEvents,
): ClientConnection {
  const meter = new SocketMeter();
  const channel = openChannel(endpoint, credentials, meter);
  let cancelCall = (): void => undefined;
  let isClosed = false;
  const close = (): void => {
    isClosed = true;
    cancelCall();
    channel.close();
  };
  return {
    send: (request) => {
      if (isClosed) return;
      const call = channel.makeUnaryRequest(methods.keepAlive, identity, identity, asBuffer(request), metadata, {}, (error, response) => {
        if (isClosed) return;
        cancelCall = () => undefined;
        if (error === null) events.onFrame(response ?? Buffer.alloc(0));
        else {
          close();
          events.onClosed(reasonOf(error.details));
        }
      });
      cancelCall = () => call.cancel();
    },
    takeProgress: () => meter.takeProgress(),
    close,
  };
}
