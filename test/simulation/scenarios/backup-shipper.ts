import { Shipper, messageOf, type ShippingSource } from '@grove/backup/continuous';
import { StorageError } from '@grove/backup/internal/continuous/storage/object-storage';
import { FeedSource } from '@grove/replica/internal/backup/feed-source';
import { LogRetainer, RETAINER_POLL_MS } from '@grove/replica/internal/backup/log-retainer';
import type { EventOwner } from '../environment/event-queue';
import type { RunLoop } from '../environment/run-loop';
import type { ReplicaProcess } from '../environment/simulated-replica';
import { invertBits, type SimulatedBucket } from './backup-storage';

export interface ShipperPlan {
  readonly intervalMs: number;
  readonly retentionMs: number;
  readonly isEncrypted: boolean;
}

export interface ShipperListener {
  /** The shipper has reported that the backup has every write that was acknowledged before `sinceMs`. */
  onComplete(sinceMs: number): void;
  onGap(): void;
  /** Called for a failure that the storage did not cause. */
  onFailure(message: string): void;
}

/** Starts the real shipper as the child of a replica's process. It exits with that process, but keeps running while that is paused. */
export function startShipper(
  process: ReplicaProcess,
  loop: RunLoop,
  bucket: SimulatedBucket,
  { intervalMs, retentionMs, isEncrypted }: ShipperPlan,
  listener: ShipperListener,
): void {
  const child: EventOwner = {
    get alive() {
      return process.alive;
    },
    pausedUntilMs: 0,
    run: (action) => action(),
  };
  const feed = new FeedSource(
    () => process.engine?.backupFeed,
    (ms, work) =>
      new Promise((resolve) => {
        loop.after(ms, process, () => resolve(null));
        work(resolve);
      }),
  );
  const call = <T>(method: () => Promise<T>): Promise<T> => new Promise((resolve) => loop.after(0.25, process, () => resolve(method())));
  const source: ShippingSource = {
    status: () => call(() => feed.status()),
    catchUp: () => call(() => feed.catchUp()),
    confirmStored: (index) => call(() => feed.confirmStored(index)),
    readLog: (after) => call(() => feed.readLog(after)),
    openSnapshot: (indexMin) => call(() => feed.openSnapshot(indexMin)),
    readChunk: (chunk) => call(() => feed.readChunk(chunk)),
    closeSnapshot: () => call(() => feed.closeSnapshot()),
  };
  let completeMs = -Infinity;
  const shipper = new Shipper(bucket.clientOf(child), isEncrypted ? invertBits : null, {
    source,
    retentionMs,
    recipients: isEncrypted ? ['age1simulated'] : [],
    version: 'simulated',
    nowMs: () => loop.nowMs,
    pause: (ms) => loop.pause(ms, child),
    events: {
      onComplete: (ageMs) => {
        completeMs = Math.max(completeMs, loop.nowMs - ageMs);
        listener.onComplete(completeMs);
      },
      onFailure: (error) => error instanceof StorageError || listener.onFailure(messageOf(error)),
      log: (level) => level === 'warn' && listener.onGap(),
    },
  });
  void shipper.run(intervalMs);

  const retainer = new LogRetainer(intervalMs);
  const retain = (): void => {
    const backupFeed = process.engine?.backupFeed;
    retainer.poll(backupFeed, (backupFeed?.status()?.leaderTerm ?? 0) === 0 ? null : loop.nowMs - completeMs);
    loop.after(RETAINER_POLL_MS, process, retain);
  };
  loop.after(100, process, retain);
}
