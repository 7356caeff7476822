import type { GroveClient } from '@grove/typescript';

/** Keeps a write that one line of a shell has given up from taking effect after a later line, which uses another session. */
export class EarlierWrites {
  private readonly clients = new Set<GroveClient>();

  /** Records a client that may have a write in flight. Its session can be open or abandoned. */
  add(client: GroveClient): void {
    this.clients.add(client);
  }

  /** Resolves once the recorded writes to `client`'s cluster have taken effect or never will, and `client` sees the result. */
  async settle(client: GroveClient, timeoutMs: number): Promise<void> {
    // Without a leader, nothing can be settled, and reads are stale anyway.
    if (client.state === 'CONNECTED_READ_ONLY') return;
    for (const earlier of [...this.clients]) {
      if (earlier === client || earlier.clusterId !== client.clusterId) continue;
      // An open session completes its writes before the sync. Give it up if it cannot reach the cluster although `client` can.
      await earlier.sync('/', { signal: AbortSignal.timeout(Math.min(timeoutMs, 2 ** 31 - 1)) }).catch(() => earlier.close(0));
      await client.supersede(earlier);
      await client.sync();
      this.clients.delete(earlier);
    }
  }
}
