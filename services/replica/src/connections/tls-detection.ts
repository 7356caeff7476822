import type { Socket } from 'node:net';
import { TLS_HANDSHAKE } from './tls-record';

/**
 * Waits for a connection's first bytes and passes them to `known`, with whether they start a TLS handshake. The socket is then paused, and the bytes
 * are still unread. A connection that sends nothing for `silentMsMax` is closed.
 */
export function detectTls(socket: Socket, silentMsMax: number, known: (isTls: boolean, first: Buffer) => void): void {
  const timer = setTimeout(() => socket.destroy(), silentMsMax);
  socket.once('close', () => clearTimeout(timer));
  socket.once('data', (first: Buffer) => {
    clearTimeout(timer);
    socket.pause().unshift(first);
    known(first[0] === TLS_HANDSHAKE, first);
  });
}
