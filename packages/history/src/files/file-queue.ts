import type { HistoryDisk, WritableFile } from './history-disk';

/** A file is synced after this many bytes. Syncing a large file at once would delay the syncs of the log. */
const UNSYNCED_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Performs the writer's file operations in order, in the background. Only one is in progress at a time, so a hung disk occupies one thread.
 * After a failure, the queue skips all further operations and must be replaced.
 */
export class FileQueue {
  /** Bytes that wait to be written. */
  queuedBytes = 0;
  private tail: Promise<void> = Promise.resolve();
  private failure: Error | null = null;
  private readonly files = new Map<string, { readonly handle: WritableFile; unsyncedBytes: number }>();
  private isDirectorySynced = true;

  constructor(
    private readonly disk: HistoryDisk,
    private readonly onFailure: (error: Error) => void,
  ) {}

  run(operation: () => Promise<void> | void): void {
    this.tail = this.tail.then(async () => {
      if (this.failure !== null) return;
      try {
        await operation();
      } catch (error) {
        this.failure = error as Error;
        await this.closeAll();
        this.onFailure(this.failure);
      }
    });
  }

  /** Resolves after the operations that are queued now, with the queue's failure or null. */
  async settled(): Promise<Error | null> {
    await this.tail;
    return this.failure;
  }

  /** Appends to a file. The first call after the file was closed replaces it. */
  append(name: string, ...parts: readonly Uint8Array[]): void {
    const bytes = parts.reduce((sum, part) => sum + part.length, 0);
    this.queuedBytes += bytes;
    this.run(async () => {
      let file = this.files.get(name);
      if (file === undefined) {
        file = { handle: await this.disk.create(name), unsyncedBytes: 0 };
        this.files.set(name, file);
        this.isDirectorySynced = false;
      }
      for (const part of parts) await file.handle.append(part);
      this.queuedBytes -= bytes;
      file.unsyncedBytes += bytes;
      if (file.unsyncedBytes >= UNSYNCED_BYTES_MAX) await this.syncFile(name);
    });
  }

  /** Syncs and closes a file, and then renames it if `newName` is given. */
  close(name: string, newName?: string): void {
    this.run(async () => {
      await this.syncFile(name);
      await this.closeFile(name);
      if (newName === undefined) return;
      await this.disk.rename(name, newName);
      this.isDirectorySynced = false;
    });
  }

  remove(name: string): void {
    this.run(async () => {
      await this.closeFile(name);
      await this.disk.remove(name);
      this.isDirectorySynced = false;
    });
  }

  /** Makes all earlier operations durable. */
  sync(): void {
    this.run(async () => {
      for (const name of this.files.keys()) await this.syncFile(name);
      if (this.isDirectorySynced) return;
      await this.disk.syncNames();
      this.isDirectorySynced = true;
    });
  }

  /** Closes the open files after the queued operations. */
  async end(): Promise<void> {
    this.run(() => this.closeAll());
    await this.tail;
  }

  private async syncFile(name: string): Promise<void> {
    const file = this.files.get(name);
    if (file === undefined || file.unsyncedBytes === 0) return;
    await file.handle.sync();
    file.unsyncedBytes = 0;
  }

  private async closeFile(name: string): Promise<void> {
    const file = this.files.get(name);
    this.files.delete(name);
    await file?.handle.close();
  }

  private async closeAll(): Promise<void> {
    await Promise.allSettled([...this.files.keys()].map((name) => this.closeFile(name)));
  }
}
