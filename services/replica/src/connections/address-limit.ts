import type { Socket } from 'node:net';
import { AddressCounts } from './address-counts';
import { normalizeAddress } from './caller-identity';

const WARNING_INTERVAL_MS = 60_000;

/** Returns the admission check for `--client-address-connections-max`. It calls `warn` at most once a minute. */
export function addressLimit(max: number, warn: (message: string) => void): (socket: Socket) => boolean {
  const counts = new AddressCounts();
  let warnedAtMs = -Infinity;
  return (socket) => {
    if (counts.take(socket, max)) return true;
    if (performance.now() - warnedAtMs < WARNING_INTERVAL_MS) return false;
    warnedAtMs = performance.now();
    const address = normalizeAddress(socket.remoteAddress ?? '') ?? '';
    warn(
      `refusing connections from ${address}, which already has ${max} (--client-address-connections-max); close some, or raise the limit`,
    );
    return false;
  };
}
