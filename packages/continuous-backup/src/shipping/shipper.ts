import type { Cipher } from '../format/encryption';
import { timelineName } from '../format/object-names';
import { Timeline } from '../format/timeline';
import type { ObjectStorage } from '../storage/object-storage';
import { TermShipper } from './term-shipper';
import type { ShippingDeps } from './term-shipper';

const NO_CLUSTER_ID = 'continuous backup requires feature level 4; upgrade all replicas, then run grove member raise';

/** Ships while the replica is the leader. Failures are reported as events. Its methods must not be called concurrently. */
export class Shipper {
  private current: TermShipper | null = null;

  constructor(
    private readonly storage: ObjectStorage,
    private readonly encrypter: Cipher | null,
    private readonly deps: ShippingDeps,
  ) {}

  /** Called once per interval. Returns false if the replica is not the leader. */
  async ship(): Promise<boolean> {
    await this.reporting(async () => {
      await this.followLeadership();
      await this.current?.ship();
    });
    return this.current !== null;
  }

  /** Called during a graceful shutdown, after the last write. */
  flush(): Promise<void> {
    return this.reporting(async () => {
      await this.followLeadership();
      await this.current?.flushWithSnapshot();
    });
  }

  private async followLeadership(): Promise<void> {
    const { current, deps } = this;
    const status = await deps.source.status();
    const term = status?.leaderTerm ?? 0;
    if (term === current?.term) return;
    if (current !== null) {
      this.current = null;
      // If the whole cluster is shutting down or has lost its quorum, no later leader stores the last writes.
      await this.reporting(() => current.flush());
      await current.end();
    }
    // A leader of a new cluster has no cluster ID until it has applied the first entries.
    if (term === 0 || (status?.clusterId === '' && !(await deps.source.catchUp()))) return;
    const { clusterId, lineageId } = (await deps.source.status()) ?? {};
    if (clusterId === undefined || lineageId === undefined) return;
    if (clusterId === '') throw new Error(NO_CLUSTER_ID);
    this.current = new TermShipper(term, new Timeline(this.storage, timelineName(clusterId, lineageId), this.encrypter), deps);
  }

  private reporting(work: () => Promise<void>): Promise<void> {
    return work().catch((error: unknown) => this.deps.events.onFailure(error));
  }
}
