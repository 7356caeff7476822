import type { ShippingSource } from '@grove/backup/continuous';
import type { BackupFeedApi, FeedBlocks, FeedPosition, FeedSnapshot, FeedStatus } from '@grove/engine';

const CATCH_UP_MS = 2_000;
/** A replica postpones a snapshot only briefly, and writes even a large one within minutes. */
const SNAPSHOT_WAIT_MS = 600_000;

/** Answers the calls of one shipper process from the engine. `feed` returns undefined until the engine has started. */
export class FeedSource implements ShippingSource {
  private snapshot: FeedSnapshot | null = null;
  private release: (() => void) | null = null;

  constructor(
    private readonly feed: () => BackupFeedApi | undefined,
    private readonly waitAtMost = within,
  ) {}

  status(): Promise<FeedStatus | null> {
    return Promise.resolve(this.feed()?.status() ?? null);
  }

  async catchUp(): Promise<boolean> {
    return (await this.waitAtMost<true>(CATCH_UP_MS, (done) => this.feed()?.catchUp(() => done(true)))) ?? false;
  }

  confirmStored(index: number): Promise<void> {
    this.feed()?.confirmStored(index);
    return Promise.resolve();
  }

  readLog(after: FeedPosition): Promise<FeedBlocks> {
    return new Promise((resolve, reject) => {
      this.feed()?.readLog(after, (error, result) => (error === null ? resolve(result) : reject(error)));
    });
  }

  async openSnapshot(indexMin: number): ReturnType<ShippingSource['openSnapshot']> {
    await this.closeSnapshot();
    const feed = this.feed();
    if (feed === undefined || feed.status() === null) throw new Error('the replica is replacing its state or shutting down');
    const snapshot = await this.waitAtMost<FeedSnapshot>(SNAPSHOT_WAIT_MS, (done) => (this.release = feed.openSnapshot(indexMin, done)));
    if (snapshot === null) throw new Error(`the replica has not taken a snapshot within ${SNAPSHOT_WAIT_MS / 1_000} s`);
    this.snapshot = snapshot;
    const header = snapshot.headerOf(await this.readChunk(0));
    if (header === null) throw new Error(`the replica's snapshot at zxid ${snapshot.position.index} has no header`);
    return { position: snapshot.position, chunks: snapshot.chunks, header };
  }

  readChunk(chunk: number): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      if (this.snapshot === null) reject(new Error('the snapshot was closed'));
      else this.snapshot.readChunk(chunk, (result) => (result instanceof Error ? reject(result) : resolve(result)));
    });
  }

  closeSnapshot(): Promise<void> {
    this.release?.();
    this.release = null;
    this.snapshot = null;
    return Promise.resolve();
  }
}

/** Resolves to the value that `work` passes to its callback, or to null after `ms`. */
export function within<T>(ms: number, work: (done: (value: T) => void) => unknown): Promise<T | null> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(null), ms);
    work((value) => {
      clearTimeout(timer);
      resolve(value);
    });
  });
}
