import type { Socket } from 'node:net';

/** Counts connections per client address. */
export class AddressCounts {
  private readonly counts = new Map<string, number>();

  /**
   * Counts a connection against its client address until the connection closes. Returns false if the address already has `max` connections.
   * A `max` of 0 means no limit.
   */
  take(socket: Socket, max: number): boolean {
    const release = this.tryAcquire(socket, max);
    if (release !== null) socket.once('close', release);
    return release !== null;
  }

  /** Like `take`, but counts the connection until the returned function is called. Returns null at the limit. */
  tryAcquire(socket: Socket, max: number): (() => void) | null {
    const address = socket.remoteAddress;
    // A socket that is already closed has no address.
    if (max === 0 || address === undefined) return () => undefined;
    const count = this.counts.get(address) ?? 0;
    if (count >= max) return null;
    this.counts.set(address, count + 1);
    return () => this.release(address);
  }

  private release(address: string): void {
    const left = (this.counts.get(address) ?? 1) - 1;
    if (left === 0) this.counts.delete(address);
    else this.counts.set(address, left);
  }
}
