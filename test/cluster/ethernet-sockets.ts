/**
 * Loopback sockets that buffer as much as sockets on a slow Ethernet link do.
 *
 * Linux sizes a send buffer by the segment size, which is 64 KB on loopback. A sender can therefore hand several megabytes to the kernel
 * before it notices that a proxy reads slowly. With Ethernet's segment size and a fixed receive window, it holds at most about 300 KB.
 * Node.js cannot set either option, so this module calls libc. On other systems than Linux, sockets keep their defaults.
 */
import { createRequire } from 'node:module';
import { Socket, type Server } from 'node:net';

export const SEGMENT_BYTES = 1_448;
const RECEIVE_BUFFER_BYTES = 6_144;

const AF_INET = 2;
const SOCK_STREAM = 1;
const SOCK_CLOEXEC = 0x80000;
const SOL_SOCKET = 1;
const SO_RCVBUF = 8;
const IPPROTO_TCP = 6;
const TCP_MAXSEG = 2;

type SystemCall = (...args: (number | Int32Array)[]) => number;

interface Koffi {
  load(library: null): { func(declaration: string): SystemCall };
}

const libc = process.platform === 'linux' ? (createRequire(__filename)('koffi') as Koffi).load(null) : undefined;
const socket = libc?.func('int socket(int, int, int)');
const setsockopt = libc?.func('int setsockopt(int, int, int, const void *, uint32_t)');

function shrinkBuffers(fd: number): void {
  for (const [level, name, value] of [
    [IPPROTO_TCP, TCP_MAXSEG, SEGMENT_BYTES],
    [SOL_SOCKET, SO_RCVBUF, RECEIVE_BUFFER_BYTES],
  ] as const)
    if (setsockopt?.(fd, level, name, Int32Array.of(value), 4) === -1) throw new Error(`setsockopt(${fd}, ${level}, ${name}) failed`);
}

/** Applies to the connections that the listening `server` accepts from now on. */
export function acceptAsEthernet(server: Server): void {
  shrinkBuffers((server as Server & { readonly _handle: { readonly fd: number } })._handle.fd);
}

/** Opens a half-open capable connection to an IPv4 address. */
export function connectAsEthernet(port: number, host: string): Socket {
  if (socket === undefined) return new Socket({ allowHalfOpen: true }).connect(port, host);
  // The segment size is negotiated in the handshake, so it must be set before Node.js connects.
  const fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  shrinkBuffers(fd);
  const options = { fd, allowHalfOpen: true, manualStart: true };
  return new Socket(options).connect({ port, host, family: 4 });
}
