import type { Socket } from 'node:net';
import type { Logger } from '../telemetry';
import { RefusalLog } from './refusal-log';
import { normalizeAddress } from './caller-identity';

/** Limits the connections per client address. A `max` of 0 means no limit. */
export class AddressLimit {
  private readonly counts = new Map<string, number>();
  private readonly log: RefusalLog;

  constructor(
    private readonly max: number,
    /** The flag that sets `max`, for the log. */
    private readonly flag: string,
    logger: Pick<Logger, 'log'>,
  ) {
    this.log = new RefusalLog(logger);
  }

  /** Counts a connection. Returns the function to call once it has closed, or null if it must be refused. */
  tryAcquire(socket: Socket): (() => void) | null {
    const { counts, max } = this;
    // A socket that is already closed has no address.
    if (max === 0 || socket.remoteAddress === undefined) return () => undefined;
    const address = socket.remoteAddress;
    const count = counts.get(address) ?? 0;
    if (count >= max) {
      const from = normalizeAddress(address) ?? '';
      this.log.warn(`refusing connections from ${from}, which already has ${max} (${this.flag}); close some, or raise the limit`);
      return null;
    }
    counts.set(address, count + 1);
    return () => {
      const left = (counts.get(address) ?? 1) - 1;
      if (left === 0) counts.delete(address);
      else counts.set(address, left);
    };
  }

  /** Like `tryAcquire`, for a connection that this process serves itself. */
  admits(socket: Socket): boolean {
    const release = this.tryAcquire(socket);
    if (release !== null) socket.once('close', release);
    return release !== null;
  }
}
