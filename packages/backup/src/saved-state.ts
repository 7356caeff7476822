import { SnapshotLoader, UnsupportedSnapshotFormatError, type ReadCaller, type ReadOutcome, type Tree } from '@grove/tree';
import {
  ErrorCode,
  decodeMessage,
  decodeUnaryAnswer,
  encodeOperation,
  type Acl,
  type Operation,
  type ResultOf,
  type Stat,
} from '@grove/wire';
import { BackupError } from './backup-error';
import type { BackupHeader } from './backup-header';
import type { OpenedBackup } from './open-backup';
import { whyOutdated } from './outdated-state';

/**
 * Options for the tree into which a backup is loaded. `historyMaxBytes` is large enough for a snapshot's entire change history; a lower
 * limit would make the loader repeatedly create and drop history segments. The other limits are 0 because they apply only to writes.
 */
const TREE_OPTIONS = { maxDataBytes: 0, maxMultiParts: 0, historyMaxBytes: 16 * 1024 * 1024 };
const OPERATOR: ReadCaller = { sessionId: 0, identities: ['super:backup'] };
const CHILDREN_PER_PAGE = 10_000;

export interface SavedZnode {
  readonly path: string;
  readonly stat: Stat;
}

/**
 * The znodes of a backup, loaded into memory as a replica would load them, and verified against the state checksum in the backup's header.
 */
export class SavedState {
  private readonly acls = new Map<number, readonly Acl[]>();

  constructor(
    readonly header: BackupHeader,
    private readonly tree: Tree,
  ) {}

  /** Loads a backup, or throws a BackupError. `onProgress` receives the bytes loaded so far, out of `backup.bytes`. */
  static async load(backup: OpenedBackup, onProgress?: (bytes: number) => void): Promise<SavedState> {
    const { file, header } = backup;
    const loader = new SnapshotLoader(TREE_OPTIONS);
    const loading = <T>(work: () => T): T => {
      try {
        return work();
      } catch (error) {
        if (error instanceof UnsupportedSnapshotFormatError)
          throw new BackupError(file, `was written by Grove ${header.version}: ${error.message}`);
        throw new BackupError(file, `contains an invalid snapshot: ${error instanceof Error ? error.message : String(error)}`);
      }
    };
    let bytes = 0;
    for await (const chunk of backup.chunks()) {
      loading(() => loader.add(chunk));
      bytes += chunk.length;
      onProgress?.(bytes);
    }
    return new SavedState(
      header,
      loading(() => loader.finish(header.zxid, header.digest)),
    );
  }

  /** Why this state is not what clients saw at its time, or null. */
  get whyOutdated(): string | null {
    return whyOutdated(this.tree);
  }

  /** Returns the stat of a znode, or null if the znode does not exist. */
  stat(path: string): Stat | null {
    const value = this.tree.currentValue(path);
    return value === null ? null : decodeMessage('Stat', value.stat);
  }

  /** Returns the data of a znode. Returns null if the znode does not exist or has null data, which is distinct from empty data. */
  data(path: string): Uint8Array | null {
    const value = this.tree.currentValue(path);
    return value === null || value.noData ? null : value.data;
  }

  acl(path: string): readonly Acl[] {
    const number = this.tree.lookup(path)?.acl ?? 0;
    return this.acls.getOrInsertComputed(number, () => this.read({ type: 'getAcl', path })?.acl ?? []);
  }

  /** Returns the children in creation order. */
  children(path: string): SavedZnode[] {
    const found: SavedZnode[] = [];
    const parent = path === '/' ? '' : path;
    let pageToken: Uint8Array | undefined;
    do {
      const page: ResultOf<'getChildren'> | null = this.read({
        type: 'getChildren',
        path,
        watch: false,
        pageSize: CHILDREN_PER_PAGE,
        withStat: true,
        ...(pageToken !== undefined && { pageToken }),
      });
      for (const { name, stat } of page?.entries ?? []) if (stat !== null) found.push({ path: `${parent}/${name}`, stat });
      pageToken = page?.nextPageToken;
    } while (pageToken !== undefined);
    // The tree lists the newest child first, so reverse the list to get creation order.
    return found.reverse();
  }

  /** Yields a subtree depth-first: parents before their children, and siblings in creation order. */
  *walk(path: string): Generator<SavedZnode> {
    const stat = this.stat(path);
    if (stat === null) return;
    const waiting: SavedZnode[] = [{ path, stat }];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      yield next;
      if (next.stat.numChildren === 0) continue;
      const children = this.children(next.path);
      for (let index = children.length - 1; index >= 0; index--) {
        const child = children[index];
        if (child !== undefined) waiting.push(child);
      }
    }
  }

  private read<Query extends Operation & { readonly type: 'getAcl' | 'getChildren' }>(operation: Query): ResultOf<Query['type']> | null {
    const request = encodeOperation(operation);
    const out: ReadOutcome = { code: 0, answer: request, rows: 0, watch: null };
    this.tree.read(request, 0, request.length, out, OPERATOR);
    if (out.code === ErrorCode.NONODE) return null;
    // Copy the response, because the results are views into it and the next read overwrites the buffer.
    const result = decodeUnaryAnswer<Query['type']>(operation.type, out.answer.slice())?.result ?? null;
    if (result === null) throw new Error(`${operation.type} of ${operation.path} in the backup failed with code ${out.code}`);
    return result;
  }
}
