import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

const SCRATCH_BYTES = 64 * 1024;
/** Node.js reads a socket up to 32 times in a row, so this bounds how long one connection can delay the others. */
const DIRECT_BYTES_MAX = 256 * 1024;
/** Copying fewer bytes is cheaper than reading them with a system call of their own. */
const DIRECT_BYTES_MIN = 8 * 1024;

/** Shared by all sockets, because its content is copied before the next read. */
let sharedScratch: Buffer | null = null;

/**
 * Makes the kernel write a socket's next bytes into the buffer that `destination` returns, or into a scratch buffer if it returns null. By
 * default, Node.js allocates 64 KiB for every read. The socket still emits `data` events, and must have no buffered input.
 *
 * This is the `onread` option of `net.Socket`, which Node.js does not offer for accepted sockets. The function therefore sets the fields
 * behind that option. It changes nothing if a field is missing, or if the socket uses TLS.
 */
export function readDirectly(socket: Duplex, destination: () => Buffer | null): void {
  if (Object.getPrototypeOf(socket) !== Socket.prototype) return;
  const handle = (socket as { _handle?: { useUserBuffer?(buffer: Buffer): void } | null })._handle;
  const symbols = Object.getOwnPropertySymbols(socket);
  const [current, onRead, next] = ['kBuffer', 'kBufferCb', 'kBufferGen'].map((name) => symbols.find((each) => each.description === name));
  if (handle?.useUserBuffer === undefined || current === undefined || onRead === undefined || next === undefined) return;
  const scratch = (sharedScratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES));
  Object.assign(socket, {
    [current]: scratch,
    [onRead]: (length: number, buffer: Buffer): void => {
      // The copy is not pooled, because a retained message would keep the whole pool alive.
      const chunk = buffer === scratch ? Buffer.allocUnsafeSlow(length) : buffer.subarray(0, length);
      if (buffer === scratch) scratch.copy(chunk);
      socket.emit('data', chunk);
    },
    [next]: (): Buffer => {
      const buffer = destination();
      return buffer === null || buffer.length < DIRECT_BYTES_MIN ? scratch : buffer.subarray(0, DIRECT_BYTES_MAX);
    },
  });
  handle.useUserBuffer(scratch);
}
