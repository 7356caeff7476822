import type { FeedStatus } from '@grove/engine';
import type { Cipher } from '../format/encryption';
import { timelineName } from '../format/object-names';
import { Timeline } from '../format/timeline';
import type { ObjectStorage } from '../storage/object-storage';
import { TermShipper, type ShippingDeps } from './term-shipper';

/** How often the shipper checks for a change of leadership and for a purge. */
const POLL_MS = 500;

/** Ships while the replica is the leader. Failures are reported as events. Only `stop` may be called during another method. */
export class Shipper {
  private current: TermShipper | null = null;
  private seenTerm: number | null = null;
  private isStopping = false;
  private wake = (): void => undefined;

  constructor(
    private readonly storage: ObjectStorage,
    private readonly encrypter: Cipher | null,
    private readonly deps: ShippingDeps,
  ) {}

  /** Ships once per interval until `stop` is called, and then stores the last writes. */
  async run(intervalMs: number): Promise<void> {
    const { deps } = this;
    for (let dueMs = -Infinity; !this.isStopping; await this.pause(Math.min(POLL_MS, dueMs - deps.nowMs()))) {
      const status = await deps.source.status();
      if (status !== null) await this.reporting(() => this.assistNewLeader(status));
      const { leaderTerm = 0, purgeWaitsFor = 0 } = status ?? {};
      if (deps.nowMs() < dueMs && leaderTerm === (this.current?.term ?? 0) && purgeWaitsFor === 0) continue;
      dueMs = deps.nowMs() + intervalMs;
      await this.ship();
    }
    await this.reporting(async () => {
      await this.followLeadership();
      await this.current?.flushWithSnapshot();
    });
  }

  /** Called during a graceful shutdown, after the last write. */
  stop(): void {
    this.isStopping = true;
    this.wake();
  }

  /** Does the work of one interval. */
  ship(): Promise<void> {
    return this.reporting(async () => {
      await this.followLeadership();
      await this.current?.ship();
      await this.releasePurge();
    });
  }

  /** A new leader that has caught up from a snapshot may lack the log at the end of the backup, so its followers store that log. */
  private async assistNewLeader(status: FeedStatus): Promise<void> {
    const { term, leaderTerm, clusterId } = status;
    // A deposed leader stores its log anyway.
    if (this.seenTerm === null || this.current !== null || leaderTerm !== 0 || clusterId === '') this.seenTerm = term;
    if (term === this.seenTerm || !(await this.deps.source.catchUp())) return;
    this.seenTerm = term;
    await new TermShipper(term, this.timelineOf(status), this.deps).assist();
  }

  /** Lets a purge proceed if the storage has the log that it deletes. A follower waits too, because it may become the leader. */
  private async releasePurge(): Promise<void> {
    const status = await this.deps.source.status();
    if (status === null || status.purgeWaitsFor === 0) return;
    const timeline = this.timelineOf(status);
    const stored = [...(await timeline.logsAfter(status.purgeWaitsFor - 1)), ...(await timeline.snapshots())];
    if (stored.some(({ index }) => index >= status.purgeWaitsFor)) await this.deps.source.confirmStored(status.purgeWaitsFor);
  }

  private timelineOf({ clusterId, lineageId }: Pick<FeedStatus, 'clusterId' | 'lineageId'>): Timeline {
    return new Timeline(this.storage, timelineName(clusterId, lineageId), this.encrypter);
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.wake = resolve;
      void this.deps.pause(this.isStopping ? 0 : Math.max(0, ms)).then(resolve);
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
    if (clusterId === undefined || clusterId === '' || lineageId === undefined) return;
    this.current = new TermShipper(term, this.timelineOf({ clusterId, lineageId }), deps);
  }

  private reporting(work: () => Promise<void>): Promise<void> {
    return work().catch((error: unknown) => this.deps.events.onFailure(error));
  }
}
