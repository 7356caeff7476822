import { isLockName } from '@grove/recipes/lock-rules';
import { CauseMessage, ErrorCode, type OperationView } from '@grove/wire';
import { Feature } from '../feature-level';
import { readUtf8 } from '../memory/utf8';
import { Field, RowKind } from '../memory/znode-columns';
import { SubtreeFlag } from '../policy/grants';
import type { Session } from '../state/session-table';
import { LAST_RESERVED_ROW, ROOT_ROW } from '../state/tree-state';
import type { ZnodeStore } from '../state/znode-store';
import { SUBTREE_DELETIONS_MAX } from '../tree-limits';
import { Permission, type AccessCheck } from './access-check';
import type { CommandExecutor } from './command-executor';

const SLASH = 0x2f;

/** Implements delete for a single znode or an entire subtree. */
export class ZnodeDeletion {
  /** Number of znodes removed by the last successful delete. */
  deleted = 0;
  /** Number of znodes removed by subtree deletions in the current entry. */
  private deletedBySubtrees = 0;

  constructor(
    private readonly commands: CommandExecutor,
    private readonly store: ZnodeStore,
    private readonly access: AccessCheck,
  ) {}

  /** Resets the count of znodes removed by subtree deletions. Called at the start of each log entry. */
  begin(): void {
    this.deletedBySubtrees = 0;
  }

  delete(buffer: Uint8Array, operation: OperationView, session: Session | null): number {
    const { commands } = this;
    const { columns, index } = this.store;
    const { pathStart, pathEnd } = operation;
    if (!commands.isValidPath(buffer, pathStart, pathEnd, false)) {
      return commands.badArguments(CauseMessage.INVALID_PATH);
    }
    // Below the feature level, the field is unknown to some replicas, so all replicas must ignore it.
    const expectedMzxid = commands.featureLevel >= Feature.expectedMzxid ? operation.expectedMzxid : null;
    if (expectedMzxid !== null && expectedMzxid < 0) {
      return commands.badArguments('the expected mzxid of a delete must not be negative; omit it to accept any mzxid');
    }
    const row = index.find(buffer, pathStart, pathEnd, commands.scan.hash);
    const asOwner = operation.asOwner && commands.featureLevel >= Feature.deleteAsOwner;
    const refusal = asOwner ? this.checkOwner(row, session) : this.checkAccess(buffer, operation, row);
    if (refusal !== ErrorCode.OK) {
      return refusal;
    }
    if (!commands.versionMatches(operation.version, columns.get(row, Field.version))) {
      return ErrorCode.BADVERSION;
    }
    if (expectedMzxid !== null) {
      const mzxidFault = asOwner ? commands.compareMzxid(expectedMzxid, row) : commands.checkMzxid(expectedMzxid, row);
      if (mzxidFault !== ErrorCode.OK) return mzxidFault;
    }
    if (!commands.isExpected(operation, row)) {
      return ErrorCode.BADVERSION;
    }
    if (row === this.access.policyZnode.row) {
      // Deleting the access policy removes all access rules. As a safeguard, the delete must be a standalone operation with an explicit
      // version.
      if (commands.undo !== null) return commands.badArguments(CauseMessage.POLICY_IN_MULTI);
      if (operation.version < 0) return commands.badArguments('deleting the access policy requires its expected version');
      if (columns.get(row, Field.childCount) > 0) return ErrorCode.NOTEMPTY;
      this.access.policyZnode.set(0, null);
    }
    if (operation.subtree) {
      const code = this.checkSubtree(row, operation, session);
      if (code !== ErrorCode.OK) return code;
    }
    if (columns.get(row, Field.childCount) > 0) {
      return operation.subtree ? this.deleteSubtree(row) : ErrorCode.NOTEMPTY;
    }
    commands.remove(row);
    commands.endRemovals();
    this.deleted = 1;
    return ErrorCode.OK;
  }

  /** Another owner's znode is reported as missing, so that a caller without permissions cannot learn which paths exist. */
  private checkOwner(row: number, session: Session | null): number {
    const isEphemeral = row !== 0 && this.store.columns.get(row, Field.kind) === RowKind.ephemeral;
    return isEphemeral && this.store.ownerOf(row) === session ? ErrorCode.OK : ErrorCode.NONODE;
  }

  /** Checks that the caller may delete the path, and then that it exists. `row` is 0 if it does not. */
  private checkAccess(buffer: Uint8Array, { pathStart, pathEnd, subtree }: OperationView, row: number): number {
    // Deny the delete if the policy hides or protects a descendant. Otherwise NOTEMPTY or the deletion count would reveal that descendant.
    const needed = subtree ? Permission.delete | Permission.read : Permission.delete;
    if ((this.access.rules.at(buffer, pathStart, pathEnd) & (needed | SubtreeFlag.protectedBelow)) !== needed) {
      return ErrorCode.NOAUTH;
    }
    if (row !== 0 && row <= LAST_RESERVED_ROW) {
      return this.commands.badArguments(CauseMessage.RESERVED_ZNODE);
    }
    const parent = pathEnd - pathStart === 1 ? ROOT_ROW : this.commands.parentRow(buffer, pathStart);
    if (parent === 0) {
      return ErrorCode.NONODE;
    }
    if (!this.access.allows(parent, Permission.delete)) {
      return ErrorCode.NOAUTH;
    }
    return row === 0 ? ErrorCode.NONODE : ErrorCode.OK;
  }

  /** Deletes a subtree from the leaves up, like a series of single deletes. */
  private deleteSubtree(root: number): number {
    const { commands } = this;
    const { columns } = this.store;
    const count = columns.get(root, Field.descendants) + 1;
    let row = root;
    for (;;) {
      const child = columns.get(row, Field.firstChild);
      if (child !== 0) {
        row = child;
        continue;
      }
      const parent = columns.get(row, Field.parent);
      commands.remove(row);
      if (row === root) {
        break;
      }
      row = parent;
    }
    commands.endRemovals();
    this.deletedBySubtrees += count;
    this.deleted = count;
    return ErrorCode.OK;
  }

  /**
   * Checks the size of a subtree, the DELETE permission on each znode that has children, and then the locks (P12). A lock node is protected
   * even as the root, because clients delete a large subtree child by child.
   */
  private checkSubtree(root: number, { breakLocks }: OperationView, session: Session | null): number {
    const { commands } = this;
    const { columns } = this.store;
    const count = columns.get(root, Field.descendants) + 1;
    if (count > 1 && this.deletedBySubtrees + count > SUBTREE_DELETIONS_MAX) {
      return commands.badArguments(
        `${count} znodes would be deleted, but the limit per request is ${SUBTREE_DELETIONS_MAX}`,
        'delete the subtree in parts, as `grove rm -r` does',
      );
    }
    const protectsLocks = !breakLocks && commands.featureLevel >= Feature.protectedLocks;
    let hasLock = false;
    for (let row = root; ;) {
      const child = columns.get(row, Field.firstChild);
      if (child !== 0) {
        if (!this.access.allows(row, Permission.delete)) return ErrorCode.NOAUTH;
        row = child;
        continue;
      }
      hasLock ||= protectsLocks && this.isForeignLockNode(row, session);
      while (row !== root && columns.get(row, Field.nextSibling) === 0) {
        row = columns.get(row, Field.parent);
      }
      if (row === root) break;
      row = columns.get(row, Field.nextSibling);
    }
    if (hasLock) commands.reason = CauseMessage.LIVE_LOCK;
    return hasLock ? ErrorCode.NOTEMPTY : ErrorCode.OK;
  }

  /** Waiters count too, because they are the next holders. */
  private isForeignLockNode(row: number, session: Session | null): boolean {
    if (this.store.columns.get(row, Field.kind) !== RowKind.ephemeral || this.store.ownerOf(row) === session) return false;
    const path = this.store.pathOf(row);
    return isLockName(readUtf8(path, path.lastIndexOf(SLASH) + 1, path.length));
  }
}
