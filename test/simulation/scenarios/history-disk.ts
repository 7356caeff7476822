import type { HistoryDisk, ReadableFile, WritableFile } from '@grove/history';
import type { SeededRandom } from '@grove/test-kit';

/** Runs a file operation at a later simulated time, or fails it. The operations of a process that has ended never settle. */
export type Schedule = <Result>(operation: () => Result) => Promise<Result>;

interface Inode {
  bytes: Buffer;
  syncedBytes: number;
}

/** A history directory in memory. A power loss cuts off unsynced content, and undoes any subset of the unsynced changes to names. */
export class SimulatedHistoryDisk {
  private names = new Map<string, Inode>();
  private syncedNames = new Map<string, Inode>();

  constructor(private readonly random: SeededRandom) {}

  /** Returns the name of a file that contains `text`, now or after a power loss. */
  find(text: string): string | undefined {
    return [...this.names, ...this.syncedNames].find(([, { bytes }]) => bytes.includes(text))?.[0];
  }

  losePower(): void {
    const { random } = this;
    const kept = new Map<string, Inode>();
    for (const name of new Set([...this.names.keys(), ...this.syncedNames.keys()])) {
      const inode = random.pick([this.names, this.syncedNames]).get(name);
      if (inode === undefined) continue;
      const length = inode.syncedBytes + random.below(inode.bytes.length - inode.syncedBytes + 1);
      // The size may have become durable before the content.
      const bytes = Buffer.alloc(random.pick([length, inode.bytes.length]));
      inode.bytes.copy(bytes, 0, 0, length);
      kept.set(name, { bytes, syncedBytes: bytes.length });
    }
    this.names = kept;
    this.syncedNames = new Map(kept);
  }

  /** Returns one process's access to the directory. */
  port(schedule: Schedule): HistoryDisk {
    const fileOf = (inode: Inode): ReadableFile & WritableFile => ({
      size: () => Promise.resolve(inode.bytes.length),
      read: (bytes, position) => schedule(() => inode.bytes.subarray(position).copy(bytes)),
      append: (bytes) => schedule(() => void (inode.bytes = Buffer.concat([inode.bytes, bytes]))),
      sync: () => schedule(() => void (inode.syncedBytes = inode.bytes.length)),
      close: () => Promise.resolve(),
    });
    return {
      list: () => schedule(() => [...this.names.keys()]),
      open: (name) =>
        schedule(() => {
          const inode = this.names.get(name);
          return inode === undefined ? null : fileOf(inode);
        }),
      create: (name) =>
        schedule(() => {
          const inode = { bytes: Buffer.alloc(0), syncedBytes: 0 };
          this.names.set(name, inode);
          return fileOf(inode);
        }),
      rename: (name, newName) =>
        schedule(() => {
          const inode = this.names.get(name);
          if (inode === undefined) throw new Error(`ENOENT: ${name}`);
          this.names.delete(name);
          this.names.set(newName, inode);
        }),
      remove: (name) => schedule(() => void this.names.delete(name)),
      syncNames: () => schedule(() => void (this.syncedNames = new Map(this.names))),
    };
  }
}
