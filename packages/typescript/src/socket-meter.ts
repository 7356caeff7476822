import type { Socket } from 'node:net';
import type { ChannelCredentials } from '@grpc/grpc-js';

/** Reports whether a grpc-js channel is receiving bytes. grpc-js itself reports only complete messages. */
export class SocketMeter {
  private readonly sockets: Socket[] = [];
  private takenBytes = 0;

  /** Returns equivalent credentials that also record the channel's sockets. They are the only hook to which grpc-js passes a socket. */
  observe(credentials: ChannelCredentials): ChannelCredentials {
    const observed = Object.create(credentials) as ChannelCredentials;
    observed._createSecureConnector = (...settings) => {
      const connector = credentials._createSecureConnector(...settings);
      return {
        connect: (socket) => {
          this.sockets.push(socket);
          return connector.connect(socket);
        },
        waitForReady: () => connector.waitForReady(),
        getCallCredentials: () => connector.getCallCredentials(),
        destroy: () => connector.destroy(),
      };
    };
    return observed;
  }

  /** Fails the channel's calls. Closing the channel would leave them running. */
  destroySockets(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  /** Returns true if any byte has arrived since the last call. */
  takeProgress(): boolean {
    const { takenBytes } = this;
    this.takenBytes = this.sockets.reduce((sum, socket) => sum + socket.bytesRead, 0);
    return this.takenBytes > takenBytes;
  }
}
