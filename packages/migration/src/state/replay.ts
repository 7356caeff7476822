import { isAscii } from 'node:buffer';
import type { Operation, Transaction } from '../files/transaction';
import { hex } from '../zxid';
import type { DataTree } from './data-tree';
import { UndoJournal, type Undo } from './undo-journal';
import { bytesOfKey, keyOf, parentOf, pathText } from './znode-path';
import { ZnodeRecord, type RecordStat } from './znode-record';

/** A point in ZooKeeper's history, and what is known there. */
export interface Position {
  readonly zxid: number;
  /** The transaction's stamp, or null if only a snapshot vouches for the zxid. */
  readonly stamp: number | null;
  /** The first of the transactions whose digests the tree has not matched since it last matched one. */
  readonly digestMismatch: { readonly zxid: number; readonly isExplained: boolean } | null;
  /** Describes the first counter that a transaction without a digest advanced by more than 1. */
  readonly skippedCounter: string | null;
  /** The most recent reconfiguration since the snapshot, with the configuration that it replaced. */
  readonly reconfig: { readonly zxid: number; readonly previous: string } | null;
}

/**
 * Applies transactions to a snapshot's tree, and undoes them.
 *
 * A snapshot is fuzzy: each znode is from a different moment. Replay converges because a create resets its znode, whose whole history then
 * follows, and because every other operation sets absolute values. An operation on a missing znode is ignored, since a delete follows.
 */
export class Replay {
  position: Position;
  digestsVerified = 0;
  /** ZooKeeper digests a path in its JVM's default charset, so the digest of a non-ASCII path cannot be predicted. */
  hasNonAsciiPath = false;
  private readonly journal = new UndoJournal<Position>();
  private undos: Undo[] = [];
  /** For each session, the departed znodes whose delete has not been replayed. */
  private readonly departedKeys = new Map<bigint, Set<string>>();

  /**
   * @param horizon See SnapshotBuilder.
   * @param departed See findDepartedEphemerals.
   */
  constructor(
    readonly tree: DataTree,
    snapshotZxid: number,
    readonly horizon: number,
    private readonly departed: ReadonlyMap<string, bigint> = new Map(),
  ) {
    for (const [key, owner] of departed) this.departedKeys.set(owner, (this.departedKeys.get(owner) ?? new Set<string>()).add(key));
    this.position = { zxid: snapshotZxid, stamp: null, digestMismatch: null, skippedCounter: null, reconfig: null };
  }

  apply(transaction: Transaction): void {
    const before = this.position;
    const { zxid, stamp, digest } = transaction;
    this.undos = [];
    this.position = { ...before, zxid, stamp };
    for (const operation of transaction.operations) this.applyOperation(operation, transaction);
    if (zxid < this.horizon) return;
    if (digest !== null) {
      const matches = digest === this.tree.znodes.digest;
      if (matches) this.digestsVerified += 1;
      const digestMismatch = matches ? null : (before.digestMismatch ?? { zxid, isExplained: this.mayHaveWrongDigest(transaction) });
      if (digestMismatch !== before.digestMismatch) this.position = { ...this.position, digestMismatch };
    }
    if (before.zxid >= this.horizon && before.zxid < zxid) this.journal.push(before, this.undos);
  }

  /** Returns the newest position that is not after `zxid` and that `rollBackTo` can restore. */
  atOrBefore(zxid: number): Position | null {
    return this.position.zxid <= zxid ? this.position : this.journal.atOrBefore(zxid);
  }

  /** @param zxid The zxid of a position from `atOrBefore`. */
  rollBackTo(zxid: number): void {
    while (this.position.zxid > zxid) {
      const entry = this.journal.pop();
      if (entry === null) throw new RangeError(`the undo journal does not reach back to ${hex(zxid)}`);
      for (const undo of entry.undos.toReversed()) {
        if ('path' in undo) this.tree.setZnode(undo.path, undo.record);
        else this.tree.setSession(undo.session, undo.timeoutMs);
      }
      this.position = entry.position;
    }
  }

  /**
   * A leader logs the digest that it predicts, and a wrong prediction persists until no transaction is in flight. It is wrong if the root is
   * changed both directly and through a child, because it tracks "/" and "" separately, and if a creation counter overflows.
   */
  private mayHaveWrongDigest({ operations }: Transaction): boolean {
    const root = this.tree.znodes.get(new Uint8Array(0))?.stat;
    const isRootWritten = root?.version !== 0 || root.aversion !== 0;
    return operations.some((operation) => {
      if (operation.type === 'create' && operation.parentCreations === -(2 ** 31)) return true;
      return isRootWritten && 'path' in operation && parentOf(operation.path).length === 0;
    });
  }

  private applyOperation(operation: Operation, transaction: Transaction): void {
    switch (operation.type) {
      case 'create':
        this.create(operation, transaction);
        break;
      case 'delete':
        this.delete(operation.path, transaction.zxid);
        break;
      case 'reconfig':
      case 'setData':
        this.setData(operation, transaction);
        break;
      case 'setAcl': {
        const znode = this.tree.znodes.get(operation.path);
        if (znode === null) break;
        const { stat } = znode;
        this.checkStep(transaction, znode, 'aversion', stat.aversion, operation.version);
        this.write(operation.path, znode.data, this.tree.acls.numberOf(operation.acl), { ...stat, aversion: operation.version });
        break;
      }
      case 'createSession':
        this.setSession(operation.id, this.tree.timeoutOf(operation.id) ?? operation.timeoutMs);
        break;
      case 'closeSession':
        for (const key of this.departedKeys.get(operation.id) ?? []) this.updateParent(bytesOfKey(key), transaction.zxid);
        this.departedKeys.delete(operation.id);
        for (const path of this.tree.ephemeralsOf(operation.id)) this.delete(path, transaction.zxid);
        this.setSession(operation.id, null);
        break;
    }
  }

  private create({ path, data, acl, owner, isEphemeral, parentCreations }: Operation & { type: 'create' }, transaction: Transaction): void {
    const { zxid, timeMs } = transaction;
    const parent = this.tree.znodes.get(parentOf(path));
    if (parent !== null) {
      const { stat } = parent;
      this.checkStep(transaction, parent, 'cversion', stat.creations, parentCreations);
      // At 2^31 - 1, the counter wraps around in 3.5. From 3.6, which logs digests, it stays there and so does pzxid.
      const isNewer = transaction.digest === null ? ((parentCreations - stat.creations) | 0) > 0 : parentCreations > stat.creations;
      if (isNewer) this.write(parentOf(path), parent.data, parent.acl, { ...stat, creations: parentCreations, pzxid: zxid });
    }
    if (!isAscii(path)) this.hasNonAsciiPath = true;
    const stat = { czxid: zxid, mzxid: zxid, ctimeMs: timeMs, mtimeMs: timeMs, version: 0, creations: 0, aversion: 0, owner, pzxid: zxid };
    this.write(path, data, this.tree.acls.numberOf(acl), { ...stat, isEphemeral });
  }

  private delete(path: Uint8Array, zxid: number): void {
    if (this.departed.size > 0) this.departedKeys.get(this.departed.get(keyOf(path)) ?? 0n)?.delete(keyOf(path));
    // The parent may be from before the delete even if the znode is already gone.
    this.updateParent(path, zxid);
    const record = this.tree.setZnode(path, null);
    if (record !== null) this.undos.push({ path: record.path, record });
  }

  private updateParent(deleted: Uint8Array, zxid: number): void {
    const path = parentOf(deleted);
    const parent = this.tree.znodes.get(path);
    if (parent !== null && parent.stat.pzxid < zxid) this.write(path, parent.data, parent.acl, { ...parent.stat, pzxid: zxid });
  }

  private setData({ type, path, data, version }: Operation & { type: 'setData' | 'reconfig' }, transaction: Transaction): void {
    const znode = this.tree.znodes.get(path);
    if (znode === null) return;
    const { zxid, timeMs } = transaction;
    const { stat } = znode;
    if (type === 'reconfig') this.position = { ...this.position, reconfig: { zxid, previous: Buffer.from(znode.data ?? []).toString() } };
    // Servers reset the version of /zookeeper/config, whose czxid is 0, without a transaction.
    else if (stat.czxid !== 0) this.checkStep(transaction, znode, 'version', stat.version, version);
    this.write(path, data, znode.acl, { ...stat, version, mzxid: zxid, mtimeMs: timeMs });
  }

  /** If there is no digest, a counter that skips a value is the only sign of a lost transaction. A fuzzy snapshot is never behind. */
  private checkStep({ zxid, digest }: Transaction, znode: ZnodeRecord, counter: string, from: number, to: number): void {
    if (digest !== null || ((to - from) | 0) <= 1 || znode.czxid > zxid || this.position.skippedCounter !== null) return;
    const skippedCounter = `transaction ${hex(zxid)} takes the ${counter} of ${JSON.stringify(pathText(znode.path))} from ${from} to ${to}`;
    this.position = { ...this.position, skippedCounter };
  }

  private write(path: Uint8Array, data: Uint8Array | null, acl: number, stat: RecordStat): void {
    const record = this.tree.setZnode(path, ZnodeRecord.of(path, data, acl, stat, stat.isEphemeral));
    // A copy of the path, because a view would keep the whole piece of the log in memory.
    this.undos.push({ path: record?.path ?? Buffer.from(path), record });
  }

  private setSession(session: bigint, timeoutMs: number | null): void {
    this.undos.push({ session, timeoutMs: this.tree.timeoutOf(session) });
    this.tree.setSession(session, timeoutMs);
  }
}
