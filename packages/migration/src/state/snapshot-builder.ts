import { isSessionOwner } from '../files/ephemeral-owner';
import { OPEN_ACL_NUMBER, type SnapshotSink, type StoredStat } from '../files/snapshot-file';
import { counterOf } from '../zxid';
import { OPEN_ACL, UNKNOWN_ACL } from './acl-table';
import { DataTree } from './data-tree';
import { ZnodeRecord } from './znode-record';

const SCRATCH_BYTES = 64 * 1024;

/** Builds a tree from a snapshot. */
export class SnapshotBuilder implements SnapshotSink {
  readonly tree = new DataTree();
  /** The newest transaction whose effect is known to be in the snapshot. The tree is consistent only after a replay up to here. */
  horizon = 0;
  hasTrailer = false;
  private readonly acls = new Map<number, number>([[OPEN_ACL_NUMBER, OPEN_ACL]]);
  private readonly isOpen = (id: bigint): boolean => this.tree.timeoutOf(id) !== null;
  private readonly scratch = new Uint8Array(SCRATCH_BYTES);

  session(id: bigint, timeoutMs: number): void {
    this.tree.setSession(id, timeoutMs);
  }

  acl(number: number, encoded: Uint8Array): void {
    this.acls.set(number, this.tree.acls.numberOf(encoded));
  }

  znode(path: Uint8Array, data: Uint8Array | null, aclNumber: number, stat: StoredStat): void {
    const acl = this.acls.get(aclNumber) ?? UNKNOWN_ACL;
    this.tree.addZnode(ZnodeRecord.of(path, data, acl, stat, isSessionOwner(stat.owner, this.isOpen), this.scratch));
    this.applied(stat.pzxid);
    // Among the built-in znodes, whose czxid is 0, is /zookeeper/config. Its mzxid comes from the server's configuration file.
    if (stat.czxid !== 0) this.applied(stat.mzxid);
  }

  trailer(zxid: number): void {
    this.hasTrailer = true;
    this.applied(zxid);
  }

  private applied(zxid: number): void {
    // The start of an epoch is not a transaction.
    if (zxid > this.horizon && counterOf(zxid) !== 0) this.horizon = zxid;
  }
}
