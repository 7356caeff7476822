import type { Bottleneck } from './bottleneck';

/** The network paths between one client and the replicas. A partition blocks a path in both directions. */
export class ClientRoutes {
  /** Limits on the bandwidth from and to the client, which all of its connections share. */
  uplink: Bottleneck | null = null;
  downlink: Bottleneck | null = null;
  private readonly blocked = new Map<number, number>();

  block(replica: number, untilMs: number): void {
    this.blocked.set(replica, Math.max(untilMs, this.blockedUntilMs(replica)));
  }

  /** Returns the time before which nothing that is sent to or from this replica arrives. */
  blockedUntilMs(replica: number): number {
    return this.blocked.get(replica) ?? 0;
  }
}
