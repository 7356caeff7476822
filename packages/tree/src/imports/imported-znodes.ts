import { NodeKindNumber, type Acl, type ImportedZnode } from '@grove/wire';
import { PathScan } from '../memory/path-scan';
import { compareCreation } from '../memory/sibling-order';
import { utf8Bytes } from '../memory/utf8';
import { Field, NumberField, RowKind } from '../memory/znode-columns';
import { ACL_BYTES_MAX, writeAclEntry } from '../state/acl-table';
import type { Session } from '../state/session-table';
import { LAST_RESERVED_ROW, ROOT_ROW, type TreeState } from '../state/tree-state';
import { identityText, storedAcl, whyNotStorable } from './importable';

const NO_BYTES = new Uint8Array(0);

/**
 * Writes imported znodes into the store. Unlike a create or delete, a change sets every field as given, leaves the parent's Stat alone and
 * records no history. Each method returns the reason why it changed nothing, or null on success.
 */
export class ImportedZnodes {
  private readonly scan = new PathScan();
  private aclBytes: Uint8Array | null = null;

  constructor(private readonly state: TreeState) {}

  put(znode: ImportedZnode): string | null {
    const { store, sessions, quotas, options, appliedZxid } = this.state;
    const { columns, index } = store;
    const { scan } = this;
    const path = utf8Bytes(znode.path);
    if (!scan.scan(path, 0, path.length, false)) return 'its path is invalid';
    const fault = whyNotStorable(znode);
    if (fault !== null) return fault;
    if ((znode.data?.length ?? 0) > options.maxDataBytes) return `its data is larger than ${options.maxDataBytes} bytes`;
    if (Math.max(znode.czxid, znode.mzxid, znode.pzxid) >= appliedZxid) return "one of its zxids is not below the cluster's zxid";
    const session = znode.kind === 'ephemeral' ? sessions.imported(znode.owner) : null;
    if (session === undefined) return 'the session that owns it has not been imported';

    const row = index.find(path, 0, path.length, scan.hash);
    if (row !== 0) {
      if (session !== null && columns.get(row, Field.childCount) !== 0) return 'it is ephemeral but has children';
      this.replace(row, znode, session);
      return null;
    }
    const parent = scan.parentEnd === 0 ? ROOT_ROW : index.find(path, 0, scan.parentEnd, scan.parentHash);
    if (parent === 0) return 'its parent has not been imported';
    if (columns.get(parent, Field.kind) === RowKind.ephemeral) return 'its parent is ephemeral';
    const quotaFault = quotas.validateCreation(path, 0, path.length, scan.parentEnd, scan.parentEnd);
    if (quotaFault !== '') return quotaFault;
    const created = store.prepare(RowKind.persistent, path, 0, path.length, scan, NO_BYTES, 0, 0, 0, 0, 0, 0);
    this.setContent(created, znode);
    store.beginChange(parent);
    this.link(created, parent, znode, session);
    store.endChange(parent);
    return null;
  }

  /** Deletes a znode if it exists. Built-in znodes are kept. */
  delete(path: string): string | null {
    const { store } = this.state;
    const row = store.rowOf(utf8Bytes(path));
    if (row <= LAST_RESERVED_ROW) return null;
    if (store.columns.get(row, Field.childCount) !== 0) return 'it has children';
    const parent = store.columns.get(row, Field.parent);
    store.beginChange(row);
    store.beginChange(parent);
    store.detach(row);
    store.release(row);
    store.endChange(parent);
    return null;
  }

  private replace(row: number, znode: ImportedZnode, session: Session | null): void {
    const { store } = this.state;
    const { columns } = store;
    const isSameZnode =
      columns.getNumber(row, NumberField.czxid) === znode.czxid &&
      columns.get(row, Field.kind) === NodeKindNumber[znode.kind] &&
      columns.getNumber(row, NumberField.owner) === (session?.id ?? znode.ttlMs);
    store.beginChange(row);
    if (isSameZnode || row === ROOT_ROW) {
      const length = columns.get(row, Field.dataLength);
      this.setContent(row, znode);
      store.dataChanged(row, columns.get(row, Field.dataLength) - length);
      store.endChange(row);
      return;
    }
    // ZooKeeper deleted and recreated the znode. It keeps its children, but its position in the lists changes.
    store.detach(row);
    this.setContent(row, znode);
    this.link(row, columns.get(row, Field.parent), znode, session);
  }

  /** Sets the fields that do not determine which lists the znode is in. */
  private setContent(row: number, znode: ImportedZnode): void {
    const { store } = this.state;
    const { columns, arena, acls } = store;
    const data = znode.data ?? NO_BYTES;
    const oldData = columns.get(row, Field.dataRef) >>> 0;
    columns.set(row, Field.dataRef, arena.replace(oldData, columns.get(row, Field.dataLength), data, 0, data.length));
    columns.set(row, Field.dataLength, data.length);
    const oldAcl = columns.get(row, Field.acl);
    columns.set(row, Field.acl, this.intern(storedAcl(znode.acl)));
    acls.release(oldAcl);
    columns.set(row, Field.version, znode.version);
    columns.set(row, Field.creations, znode.creations);
    columns.set(row, Field.aversion, znode.aversion);
    columns.setNumber(row, NumberField.czxid, znode.czxid);
    columns.setNumber(row, NumberField.mzxid, znode.mzxid);
    columns.setNumber(row, NumberField.pzxid, znode.pzxid);
    columns.setNumber(row, NumberField.ctimeMs, znode.ctimeMs);
    columns.setNumber(row, NumberField.mtimeMs, znode.mtimeMs);
    store.hashData(row, znode.data === null);
  }

  private intern(acl: readonly Acl[]): number {
    if (acl.length === 0) return 0;
    const bytes = (this.aclBytes ??= new Uint8Array(ACL_BYTES_MAX));
    let length = 0;
    for (const entry of acl) length = writeAclEntry(bytes, length, entry.rights, identityText(entry));
    return this.state.store.acls.intern(bytes, length);
  }

  /** Links the znode into its parent's and its session's lists, at the position that its czxid gives it. */
  private link(row: number, parent: number, znode: ImportedZnode, session: Session | null): void {
    const { store, imports } = this.state;
    // ZooKeeper does not record the order of the znodes that one multi created, so they keep the order in which they arrive.
    imports.lastOrdinal = Math.max(imports.lastOrdinal, LAST_RESERVED_ROW) + 1;
    store.columns.set(row, Field.createOrdinal, imports.lastOrdinal);
    store.columns.set(row, Field.kind, NodeKindNumber[znode.kind]);
    store.columns.setNumber(row, NumberField.owner, session?.id ?? znode.ttlMs);
    store.attach(row, parent);
    this.moveBehindNewerSiblings(row, parent);
    if (session !== null) this.moveBeforeNewerEphemerals(row, session);
  }

  /** Moves a znode from the head of its parent's child list, which is ordered newest first. */
  private moveBehindNewerSiblings(row: number, parent: number): void {
    const { columns } = this.state.store;
    const second = columns.get(row, Field.nextSibling);
    let newer = 0;
    let older = second;
    for (; older !== 0 && compareCreation(columns, older, row) > 0; older = columns.get(older, Field.nextSibling)) newer = older;
    if (newer === 0) return;
    columns.set(parent, Field.firstChild, second);
    columns.set(second, Field.previousSibling, 0);
    columns.set(newer, Field.nextSibling, row);
    columns.set(row, Field.previousSibling, newer);
    columns.set(row, Field.nextSibling, older);
    if (older !== 0) columns.set(older, Field.previousSibling, row);
  }

  /** Moves a znode from the end of its session's list, which is ordered oldest first. */
  private moveBeforeNewerEphemerals(row: number, session: Session): void {
    const { columns } = this.state.store;
    const last = columns.get(row, Field.previousEphemeral);
    let newer = 0;
    let older = last;
    for (; older !== 0 && compareCreation(columns, older, row) > 0; older = columns.get(older, Field.previousEphemeral)) newer = older;
    if (newer === 0) return;
    session.lastEphemeral = last;
    columns.set(last, Field.nextEphemeral, 0);
    columns.set(newer, Field.previousEphemeral, row);
    columns.set(row, Field.nextEphemeral, newer);
    columns.set(row, Field.previousEphemeral, older);
    if (older === 0) session.firstEphemeral = row;
    else columns.set(older, Field.nextEphemeral, row);
  }
}
