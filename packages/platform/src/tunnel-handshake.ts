import { once } from 'node:events';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/**
 * Waits for the TLS handshake, if any, in a tunnel through a proxy. An HTTP agent must not return the socket earlier: if the server's first
 * handshake message has already arrived, Node.js 26.15 takes it for a stray response, and fails the request with "socket hang up".
 */
export async function afterHandshake(socket: Socket): Promise<Socket> {
  if (socket instanceof TLSSocket) await once(socket, 'secureConnect');
  return socket;
}
