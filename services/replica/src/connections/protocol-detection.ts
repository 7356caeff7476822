import type { ReadScheduler } from '@grove/http2';
import { METHODS } from 'node:http';
import type { Socket } from 'node:net';
import { inActiveScope } from './fault-scope';

/** `PRI` starts the preface of HTTP/2. */
const methods = METHODS.filter((name) => name !== 'PRI').map((name) => `${name} `);
const METHOD_LETTERS_MAX = Math.max(...methods.map((method) => method.length));

/** Returns whether a connection's first bytes are HTTP/1.1, or null if more bytes are needed. */
export function isHttp1(first: Buffer): boolean | null {
  const text = first.toString('latin1', 0, METHOD_LETTERS_MAX);
  if (methods.some((method) => text.startsWith(method))) return true;
  return methods.some((method) => method.startsWith(text)) ? null : false;
}

/**
 * Reads a connection's first bytes to detect whether it uses HTTP/1.1, and passes the result to the `known` callback. The bytes are then
 * replayed to the listeners that the callback has added to the socket. A connection that sends nothing for `silentMsMax` is closed.
 * Connection setup runs on the `turns` scheduler, which limits the work per event loop iteration.
 */
export function detectProtocol(socket: Socket, silentMsMax: number, turns: ReadScheduler, known: (isHttp1: boolean) => void): void {
  let first: Buffer = Buffer.alloc(0);
  const cut = (): void => void socket.destroy();
  const take = (chunk: Buffer): void => {
    first = first.length === 0 ? chunk : Buffer.concat([first, chunk]);
    const speaksHttp1 = isHttp1(first);
    if (speaksHttp1 === null) return;
    socket.off('data', take);
    socket.off('timeout', cut);
    socket.setTimeout(0);
    // Unread bytes hold back the 'end' event of a client that has already half-closed the connection.
    socket.pause().unshift(first);
    const reader = { resumeReading: inActiveScope(() => begin(speaksHttp1)) };
    if (turns.isFree) turns.read(reader);
    else turns.later(reader);
  };
  const begin = (speaksHttp1: boolean): void => {
    if (socket.destroyed) return;
    known(speaksHttp1);
    process.nextTick(() => {
      // This emits the unread bytes as a 'data' event.
      socket.read();
      socket.resume();
    });
  };
  // Ignore socket errors, which would otherwise crash the process: the socket has no other error listener until its protocol is known.
  socket.on('error', () => undefined);
  socket.setTimeout(silentMsMax);
  socket.on('timeout', cut);
  socket.on('data', take);
}
