import type { Socket } from 'node:net';
import type { Logger } from '@grove/telemetry';
import { AddressCounts } from './address-counts';
import { normalizeAddress } from './caller-identity';
import { RefusalLog } from './refusal-log';

/** Enforces `--client-address-connections-max`. */
export class AddressLimit {
  private readonly counts = new AddressCounts();
  private readonly log: RefusalLog;

  constructor(
    private readonly max: number,
    logger: Pick<Logger, 'log'>,
  ) {
    this.log = new RefusalLog(logger);
  }

  /** Counts a connection. Returns the function to call once it has closed, or null if it must be refused. */
  tryAcquire(socket: Socket): (() => void) | null {
    const release = this.counts.tryAcquire(socket, this.max);
    if (release !== null) return release;
    const address = normalizeAddress(socket.remoteAddress ?? '') ?? '';
    this.log.warn(
      `refusing connections from ${address}, which already has ${this.max} (--client-address-connections-max); close some, or raise the limit`,
    );
    return null;
  }

  /** Like `tryAcquire`, for a connection that this process serves itself. */
  readonly admits = (socket: Socket): boolean => {
    const release = this.tryAcquire(socket);
    if (release !== null) socket.once('close', release);
    return release !== null;
  };
}
