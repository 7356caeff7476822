import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import type { CountRefusal } from '../telemetry';
import { secureOptions, type ListenerOptions, type Tls } from '../configuration/tls';

/** The TLS errors of a connection that hangs up or stays silent, as a TCP health check does. */
const NO_HANDSHAKE = ['ECONNRESET', 'ERR_TLS_HANDSHAKE_TIMEOUT'];

/**
 * Performs server-side TLS handshakes with the current certificates. Reloading the certificates does not affect established connections,
 * but it invalidates TLS session tickets, so reconnecting clients are verified again.
 */
export class TlsHandshakes {
  /** The TLS server that performs the handshakes. It never listens on a port; connections are passed to it through `begin`. */
  private readonly server: Server;
  private presented: Tls;

  constructor(
    private readonly options: ListenerOptions,
    succeeded: (socket: TLSSocket) => void,
    refused?: CountRefusal,
  ) {
    this.presented = { cert: options.own.cert, key: options.own.key, ca: options.own.ca };
    this.server = createServer(options, succeeded);
    this.server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
      const hasFailed = !NO_HANDSHAKE.includes(error.code ?? '') || Boolean(socket.authorizationError);
      refused?.(hasFailed ? 'tls_handshake' : 'tls_abandoned');
      socket.destroy();
    });
  }

  begin(socket: Socket): void {
    const { cert, key, ca } = this.presented;
    const { own } = this.options;
    if (own.cert !== cert || own.key !== key || own.ca !== ca) {
      this.presented = { cert: own.cert, key: own.key, ca: own.ca };
      this.server.setSecureContext(secureOptions(own));
    }
    this.server.emit('connection', socket);
  }
}
