import { PassThrough } from 'node:stream';
import { BackupError, readBackupStream, streamBackup, type BackupHeader } from '../../index';
import type { Block } from '@grove/raft';
import type { SnapshotLoader, Tree } from '@grove/tree';
import { SettingError } from '../storage/location';
import {
  MissingObjectError,
  ObjectError,
  StorageError,
  WrongIdentityError,
  messageOf,
  type ObjectStorage,
} from '../storage/object-storage';
import type { Cipher } from './encryption';
import { decodeHead, encodeHead, type Head } from './head-codec';
import { decodeLog, encodeLog } from './log-codec';
import { logPath } from './log-path';
import {
  ENCRYPTED_SUFFIX,
  HEADS,
  LOGS,
  RENAME_BACK,
  SNAPSHOTS,
  headKey,
  leadingNumber,
  padded,
  parseLogName,
  parseSnapshotName,
  timelineName,
  type LogObject,
  type SnapshotObject,
} from './object-names';

export interface LoadedSnapshot {
  readonly header: BackupHeader;
  readonly tree: Tree;
}

/** The objects of one cluster between two recoveries. It cannot reach any object outside its own directory. */
export class Timeline {
  /** `cipher` encrypts for a writer and decrypts for a reader. */
  constructor(
    private readonly storage: ObjectStorage,
    readonly name: string,
    private readonly cipher: Cipher | null,
  ) {}

  get url(): string {
    return this.storage.urlOf(this.name);
  }

  urlOf(key: string): string {
    return this.storage.urlOf(this.fullKey(key));
  }

  names(directory: string, after?: string): AsyncIterable<string> {
    return this.storage.list(this.fullKey(directory), after);
  }

  delete(key: string): Promise<void> {
    return this.storage.delete(this.fullKey(key));
  }

  /** Lists the snapshots, oldest first. */
  async snapshots(): Promise<SnapshotObject[]> {
    return (await Array.fromAsync(this.names(SNAPSHOTS))).flatMap((name) => parseSnapshotName(name) ?? []);
  }

  /**
   * Lists the log objects that end after a zxid, ordered by their first zxid. A listing can miss both a merged object and its parts, so
   * it is repeated from the first hole after `expectedAfter`.
   */
  async logsAfter(index: number, expectedAfter = index): Promise<LogObject[]> {
    const found = new Map<string, LogObject>();
    const list = async (after: number): Promise<LogObject[]> => {
      for await (const name of this.names(LOGS, padded(after + 1))) {
        const log = parseLogName(name);
        if (log !== null) found.set(name, log);
      }
      return [...found.values()].sort((one, other) => one.firstIndex - other.firstIndex);
    };
    return list(logPath(await list(index), expectedAfter).at(-1)?.index ?? expectedAfter);
  }

  /** Returns the most advanced intact head, and the heads that are not intact. */
  async head(): Promise<{ readonly head: Head | null; readonly faults: readonly ObjectError[] }> {
    const heads: Head[] = [];
    const faults: ObjectError[] = [];
    const names = new Set(await Array.fromAsync(this.names(HEADS)));
    for (const name of names) {
      const key = HEADS + name;
      if (key !== headKey(leadingNumber(name))) continue;
      try {
        heads.push(decodeHead(Buffer.concat(await Array.fromAsync(this.read(key))), this.fullKey(key), this.urlOf(key)));
      } catch (error) {
        if (!(error instanceof ObjectError)) throw error;
        // A leader deletes the heads of earlier terms after it has written its own, which the listing may have missed.
        if (error instanceof MissingObjectError) for await (const later of this.names(HEADS)) names.add(later);
        else faults.push(error);
      }
    }
    heads.sort((one, other) => one.index - other.index || one.completeMs - other.completeMs);
    return { head: heads.at(-1) ?? null, faults };
  }

  writeHead(term: number, head: Head): Promise<void> {
    const key = this.fullKey(headKey(term));
    return this.storage.put(key, encodeHead(key, head));
  }

  async writeLog(object: LogObject, blocks: readonly Uint8Array[]): Promise<void> {
    const key = this.fullKey(object.key);
    const encoded = await encodeLog(key, blocks);
    await this.storage.put(key, this.cipher === null ? encoded : Buffer.concat(await Array.fromAsync(this.cipher([encoded]))));
  }

  async readLog(object: LogObject): Promise<Block[]> {
    const { key } = object;
    return decodeLog(Buffer.concat(await Array.fromAsync(this.read(key))), this.fullKey(key), object, this.urlOf(key));
  }

  /** Returns the uncompressed size. If `chunks` throws, no object is created. */
  async writeSnapshot({ key }: SnapshotObject, header: Omit<BackupHeader, 'savedMs'>, chunks: AsyncIterable<Uint8Array>): Promise<number> {
    const pipe = new PassThrough().on('error', () => undefined);
    const write = (piece: Uint8Array): Promise<void> =>
      new Promise((resolve, reject) => {
        pipe.write(piece, (error) => (error ? reject(error) : resolve()));
      });
    try {
      const [{ bytes }] = await Promise.all([
        streamBackup({ write }, header, chunks).then((written) => {
          pipe.end();
          return written;
        }),
        this.storage.put(this.fullKey(key), this.cipher?.(pipe) ?? pipe),
      ]);
      return bytes;
    } finally {
      pipe.destroy();
    }
  }

  /** Loads a snapshot, and verifies its checksums and its state digest. `onChunk` receives the size of each chunk. */
  async loadSnapshot({ key, index }: SnapshotObject, loader: SnapshotLoader, onChunk: (bytes: number) => void): Promise<LoadedSnapshot> {
    const url = this.urlOf(key);
    const source = this.read(key);
    const loading = <T>(work: () => T): T => {
      try {
        return work();
      } catch (error) {
        throw new ObjectError(url, `contains an invalid snapshot: ${messageOf(error)}`);
      }
    };
    try {
      const { header, chunks } = await readBackupStream(url, source);
      const own = timelineName(header.clusterUuid ?? '', header.clusterId);
      const remedy = own === this.name ? '' : RENAME_BACK;
      if (own !== this.name || header.zxid !== index)
        throw new ObjectError(url, `has the content of another object, the snapshot of ${own} at zxid ${header.zxid}${remedy}`);
      for await (const chunk of chunks) {
        loading(() => loader.add(chunk));
        onChunk(chunk.length);
      }
      return { header, tree: loading(() => loader.finish(header.zxid, header.digest)) };
    } catch (error) {
      throw error instanceof BackupError ? new ObjectError(url, error.fault) : error;
    } finally {
      await source.return(undefined);
    }
  }

  private async *read(key: string): AsyncGenerator<Uint8Array> {
    const url = this.urlOf(key);
    const stored = this.storage.get(this.fullKey(key));
    if (!key.endsWith(ENCRYPTED_SUFFIX)) {
      yield* stored;
      return;
    }
    if (this.cipher === null) throw new SettingError(`${url} is encrypted; pass the age identity file with --identity`);
    try {
      yield* this.cipher(stored);
    } catch (error) {
      if (error instanceof ObjectError || error instanceof StorageError) throw error;
      if (messageOf(error).includes('no identity matched')) throw new WrongIdentityError(url);
      throw new ObjectError(url, 'is truncated or corrupted: it cannot be decrypted');
    }
  }

  private fullKey(key: string): string {
    return `${this.name}/${key}`;
  }
}
