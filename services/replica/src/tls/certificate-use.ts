/** Checks whether a valid certificate works for the connections that a replica makes with it. */
import { duplexPair } from 'node:stream';
import { connect, createServer } from 'node:tls';
import { secureOptions, type Tls } from '../configuration/tls';

/**
 * Runs a mutual TLS handshake in memory, as between two replicas that both have these files. Returns the code of the error, or null.
 * Without `host`, the certificate's names are not checked.
 */
export function handshakeError(tls: Tls, host: string | undefined): Promise<string | null> {
  const [near, far] = duplexPair();
  return new Promise<string | null>((resolve) => {
    const onError = ({ code }: NodeJS.ErrnoException): void => resolve(code ?? 'the handshake failed');
    createServer({ ...secureOptions(tls), requestCert: true, rejectUnauthorized: false })
      .on('secureConnection', (socket) => resolve(socket.on('error', onError).authorized ? null : String(socket.authorizationError)))
      .on('tlsClientError', onError)
      .emit('connection', far);
    const identity = host === undefined ? { checkServerIdentity: () => undefined } : { host };
    connect({ ...secureOptions(tls), ...identity, socket: near }).on('error', onError);
  }).finally(() => {
    near.destroy();
    far.destroy();
  });
}
