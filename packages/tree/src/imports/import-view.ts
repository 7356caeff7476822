import { NodeKindNames, type Acl, type ImportPhase, type ImportedSession, type ImportedZnode } from '@grove/wire';
import { readUtf8, utf8Bytes } from '../memory/utf8';
import { Field, NumberField } from '../memory/znode-columns';
import type { PolicyZnode } from '../policy/policy-znode';
import { CONFIG_ROW, ROOT_ROW, type TreeState } from '../state/tree-state';
import type { SessionView } from '../types';
import { whyClosed } from './import-executor';

const NO_BYTES = new Uint8Array(0);
const OPEN_ACL: readonly Acl[] = [];

/** Presents the state in the form in which it is imported, so that it can be compared with ZooKeeper's. */
export class ImportView {
  constructor(
    private readonly state: TreeState,
    private readonly policyZnode: PolicyZnode,
  ) {}

  get phase(): ImportPhase {
    return this.state.imports.phase;
  }

  /** The zxid at which the import finished, or 0. Every imported zxid is lower. */
  get finishedZxid(): number {
    return this.state.imports.finishedZxid;
  }

  /** ZooKeeper's last zxid at the finish, or after a handover the zxid of the snapshot that it got. It is 0 below feature level 5. */
  get lastSourceZxid(): number {
    return this.state.imports.lastSourceZxid;
  }

  /** Returns the reason why this cluster accepts no further batch of any run, or null. */
  whyClosed(): string | null {
    return whyClosed(this.state, this.policyZnode);
  }

  sessionOf(zookeeperId: bigint): SessionView | undefined {
    return this.state.sessions.imported(zookeeperId);
  }

  /** Returns the imported sessions that have not ended. */
  sessions(): ImportedSession[] {
    const found: ImportedSession[] = [];
    for (const { zookeeperId, timeoutMs } of this.state.sessions.values()) {
      if (zookeeperId !== null) found.push({ id: zookeeperId, timeoutMs });
    }
    return found;
  }

  /**
   * Returns a znode's stored fields, or null if it does not exist or is Grove's own (/zookeeper/config and the access policy). The data is
   * a view that is valid until the next change to the tree.
   */
  znode(path: string): ImportedZnode | null {
    const row = this.state.store.rowOf(utf8Bytes(path));
    return row === 0 || this.isOwn(row) ? null : this.znodeAt(row);
  }

  /** Yields every znode that `znode` returns, parents first. The tree must not change meanwhile. */
  *znodes(): Iterable<ImportedZnode> {
    const { columns } = this.state.store;
    for (let row = ROOT_ROW; row !== 0;) {
      if (!this.isOwn(row)) yield this.znodeAt(row);
      let next = columns.get(row, Field.firstChild);
      for (; next === 0 && row !== ROOT_ROW; row = columns.get(row, Field.parent)) next = columns.get(row, Field.nextSibling);
      row = next;
    }
  }

  private isOwn(row: number): boolean {
    return row === CONFIG_ROW || row === this.policyZnode.row;
  }

  private znodeAt(row: number): ImportedZnode {
    const { store } = this.state;
    const { columns } = store;
    const path = store.pathOf(row);
    const kind = NodeKindNames[columns.get(row, Field.kind)] ?? 'persistent';
    const ownerOrTtl = columns.getNumber(row, NumberField.owner);
    return {
      path: readUtf8(path, 0, path.length),
      data: this.dataAt(row),
      acl: this.aclAt(row),
      kind,
      owner: kind === 'ephemeral' ? (store.ownerOf(row)?.zookeeperId ?? BigInt(ownerOrTtl)) : 0n,
      ttlMs: kind === 'ttl' ? ownerOrTtl : 0,
      czxid: columns.getNumber(row, NumberField.czxid),
      mzxid: columns.getNumber(row, NumberField.mzxid),
      pzxid: columns.getNumber(row, NumberField.pzxid),
      ctimeMs: columns.getNumber(row, NumberField.ctimeMs),
      mtimeMs: columns.getNumber(row, NumberField.mtimeMs),
      version: columns.get(row, Field.version),
      creations: columns.get(row, Field.creations),
      aversion: columns.get(row, Field.aversion),
    };
  }

  private dataAt(row: number): Uint8Array | null {
    const { columns, arena } = this.state.store;
    const length = columns.get(row, Field.dataLength);
    if (length === 0) return columns.hasNoData(row) ? null : NO_BYTES;
    const reference = columns.get(row, Field.dataRef) >>> 0;
    const start = arena.offsetOf(reference);
    return arena.bytesOf(reference).subarray(start, start + length);
  }

  private aclAt(row: number): readonly Acl[] {
    const { columns, acls } = this.state.store;
    const acl = columns.get(row, Field.acl);
    if (acl === 0) return OPEN_ACL;
    return acls.entries(acl).map(({ rights, identity }) => {
      const colon = identity.indexOf(':');
      return { rights, identity: { scheme: identity.slice(0, colon), id: identity.slice(colon + 1) } };
    });
  }
}
