import { join } from 'node:path';
import { repositoryRoot } from '../cluster/repository';
import { LinkProxies } from './link-proxies';
import type { Link } from './network';

/** Script that is preloaded into each replica to redirect its peer connections to the proxies. */
export const PEER_ROUTE = join(repositoryRoot, 'test', 'chaos', 'peer-route.cjs');

/** Injects faults into the network between replicas without network namespaces, by routing their connections through proxies. */
export class ProxiedNetwork extends LinkProxies {
  private readonly routes = new Map<number, Record<string, number>>();

  /** Starts the proxies for the replicas' peer addresses. Must be called before any replica starts. */
  async start(cluster: { readonly ids: readonly number[]; peerAddress(id: number): string }): Promise<void> {
    for (const from of cluster.ids) {
      const routes: Record<string, number> = {};
      for (const to of cluster.ids) if (to !== from) routes[cluster.peerAddress(to)] = await this.listen(from, to, cluster.peerAddress(to));
      this.routes.set(from, routes);
    }
  }

  /** Returns the environment variables that `PEER_ROUTE` needs in a replica. */
  environment(id: number): Record<string, string> {
    return { GROVE_TEST_ROUTES: JSON.stringify(this.routes.get(id) ?? {}) };
  }

  override cut(links: readonly Link[]): () => void {
    this.expectUsed();
    return super.cut(links);
  }

  override slow(id: number, kilobits: number): () => void {
    this.expectUsed();
    return super.slow(id, kilobits);
  }

  /**
   * Throws if the replicas bypass the proxies. Without this check, a fault that had no effect would look like a fault that the cluster
   * tolerated.
   */
  private expectUsed(): void {
    if (this.proxies.every(({ accepted }) => accepted === 0)) throw new Error('no replica has connected through the proxies');
  }
}
