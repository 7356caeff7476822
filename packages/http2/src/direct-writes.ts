import { writeSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/**
 * Writes to a socket's descriptor without blocking, and returns the number of bytes written. For a small message, the request object and
 * the callbacks of `socket.write` cost more than the system call. Node.js does not document the descriptor. Nothing is written if it is
 * missing, or if the socket uses TLS or has unsent data.
 */
export function writeDirectly(socket: Duplex, bytes: Buffer): number {
  if (Object.getPrototypeOf(socket) !== Socket.prototype || socket.writableLength > 0 || !socket.writable) return 0;
  const { _handle: handle, connecting } = socket as { _handle?: { fd?: number } | null; connecting?: boolean };
  const descriptor = handle?.fd ?? -1;
  if (connecting === true || descriptor < 0) return 0;
  try {
    return writeSync(descriptor, bytes);
  } catch {
    // The caller's `socket.write` waits for a full buffer, and reports a broken connection.
    return 0;
  }
}
