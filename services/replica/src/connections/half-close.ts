import type { Server } from 'node:http';

/**
 * Makes a server answer the requests that precede a client's half-close, and then close the connection (RFC 9112, section 9.6). Node.js
 * has no documented option for this.
 */
export function respondAfterHalfClose(server: Server): void {
  Object.assign(server, { httpAllowHalfOpen: true });
}
