import { CauseMessage, ErrorCode, type OperationView } from '@grove/wire';
import { POLICY_PATH } from '@grove/access-policy';
import { Feature } from '../feature-level';
import { copyBytes } from '../memory/byte-arena';
import { PathScan } from '../memory/path-scan';
import { utf8Bytes } from '../memory/utf8';
import { Field, IMPLICIT_CONTAINER, RowKind } from '../memory/znode-columns';
import { VISIBLE } from '../policy/grants';
import { ADMIN, Policy } from '../policy/policy';
import { ACL_ENTRY_HEAD_BYTES } from '../state/acl-table';
import type { QuotaTable } from '../state/quota-table';
import { nextSequence } from '../state/sequence-floor';
import type { Session } from '../state/session-table';
import { LAST_RESERVED_ROW, ROOT_ROW } from '../state/tree-state';
import type { ZnodeStore } from '../state/znode-store';
import { CREATED_PARENTS_MAX, TTL_MS_MAX } from '../tree-limits';
import { Permission, type AccessCheck } from './access-check';
import { AclRequest } from './acl-request';
import type { CommandExecutor } from './command-executor';

/** These bytes become replicated state, so they must never change. */
const CLOSED_POLICY = '{"anonymous":false,"users":[],"roles":[{"name":"admin","members":[]}],"rules":[]}';

const SEQUENCE_DIGITS = 10;
/** Maximum length of a sequential znode's suffix: ten digits, plus a minus sign after the counter wraps around. */
const SEQUENCE_CHARACTERS_MAX = 11;
const ZERO = 0x30;
const MINUS = 0x2d;
const SLASH = 0x2f;
const INITIAL_PATH_BYTES = 4096;

/** Implements create for all znode kinds, including sequential names and the creation of missing parents. */
export class ZnodeCreation {
  private readonly aclRequest: AclRequest;
  private scratch = new Uint8Array(INITIAL_PATH_BYTES);
  /** After a call to `lowestAncestor`, this scan is positioned at the end of the first missing parent's path. */
  private readonly parentScan = new PathScan();
  private missingEnd = 0;
  private missing = 0;

  constructor(
    private readonly commands: CommandExecutor,
    private readonly store: ZnodeStore,
    private readonly access: AccessCheck,
    private readonly quotas: QuotaTable,
  ) {
    this.aclRequest = new AclRequest(store.acls, access, commands);
  }

  create(buffer: Uint8Array, operation: OperationView, session: Session | null): number {
    const { commands } = this;
    const { columns, index } = this.store;
    const { scan } = commands;
    const fault = validateKind(operation);
    if (fault !== '') {
      return commands.badArguments(fault);
    }
    const ephemeral = operation.kind === RowKind.ephemeral;
    if (ephemeral && session === null) {
      return commands.badArguments(CauseMessage.SESSION_REQUIRED);
    }
    let { pathStart, pathEnd } = operation;
    if (!commands.isValidPath(buffer, pathStart, pathEnd, operation.sequential)) {
      return commands.badArguments(CauseMessage.INVALID_PATH);
    }
    const dataFault = commands.validateData(operation);
    if (dataFault !== ErrorCode.OK) {
      return dataFault;
    }
    if (!this.readAcl(buffer, operation)) {
      return ErrorCode.INVALIDACL;
    }
    // The name of a sequential znode is not known yet, so check the access policy against its parent's path first.
    if (!this.access.rules.allows(buffer, pathStart, operation.sequential ? scan.parentEnd : pathEnd, Permission.create)) {
      // If the znode exists and is visible to the caller, return NODEEXISTS instead of NOAUTH. Clients create ancestors from the top down
      // and ignore NODEEXISTS, but NOAUTH would stop them.
      const isVisible = !operation.sequential && this.access.rules.allows(buffer, pathStart, pathEnd, VISIBLE);
      return isVisible && index.find(buffer, pathStart, pathEnd, scan.hash) !== 0 ? ErrorCode.NODEEXISTS : ErrorCode.NOAUTH;
    }
    if (pathEnd - pathStart === 1 && !operation.sequential) {
      return ErrorCode.NODEEXISTS;
    }
    const parentEnd = scan.parentEnd;
    let parent = commands.parentRow(buffer, pathStart);
    this.missing = 0;
    if (parent === 0) {
      if (!operation.parents) {
        return ErrorCode.NONODE;
      }
      parent = this.lowestAncestor(buffer, pathStart, parentEnd);
      if (!this.access.rules.allows(buffer, pathStart, this.missingEnd, Permission.create)) {
        return ErrorCode.NOAUTH;
      }
      if (this.aclRequest.marksPolicy(buffer, { pathStart, pathEnd: this.missingEnd })) {
        return commands.badArguments('the access policy znode cannot be created implicitly as a parent');
      }
      if (this.missing > CREATED_PARENTS_MAX) {
        return commands.badArguments(`more than ${CREATED_PARENTS_MAX} parents are missing`, 'create the upper parents first');
      }
    }
    if (!this.access.allows(parent, Permission.create)) {
      return ErrorCode.NOAUTH;
    }
    let path = buffer;
    if (operation.sequential) {
      const creations = this.missing > 0 ? 0 : columns.get(parent, Field.creations);
      pathEnd = this.appendSequence(buffer, pathStart, pathEnd, nextSequence(creations, this.store.sequenceFloor));
      pathStart = 0;
      path = this.scratch;
      if (!this.access.rules.allows(path, pathStart, pathEnd, Permission.create)) {
        return ErrorCode.NOAUTH;
      }
    }
    if (this.missing === 0 && index.find(path, pathStart, pathEnd, scan.hash) !== 0) {
      return ErrorCode.NODEEXISTS;
    }
    if (columns.get(parent, Field.kind) === RowKind.ephemeral) {
      return ErrorCode.NOCHILDRENFOREPHEMERALS;
    }
    if (!this.quotas.admitsCreation(path, pathStart, pathEnd, this.missing + 1, operation.dataEnd - operation.dataStart)) {
      return ErrorCode.QUOTAEXCEEDED;
    }
    const quotaError = this.quotaError(path, pathStart, pathEnd, pathStart - operation.pathStart);
    if (quotaError !== '') {
      return commands.badArguments(quotaError);
    }
    const policy = this.aclRequest.marksPolicy(buffer, operation) ? this.firstPolicy(buffer, operation) : null;
    if (typeof policy === 'number') {
      return policy;
    }

    const isForRecipe = operation.forRecipe && commands.featureLevel >= Feature.recipeZnodes;
    const isImplicit = isForRecipe && operation.kind === RowKind.container;
    const acl = isForRecipe && operation.aclCount === 0 ? this.inheritAcl(parent) : this.aclRequest.take();
    if (this.missing > 0) {
      parent = this.createParents(parent, buffer, operation.pathStart, parentEnd, acl, isImplicit);
    }
    const kind = operation.kind === 0 ? RowKind.persistent : operation.kind;
    const owner = ephemeral && session !== null ? session.id : isImplicit ? IMPLICIT_CONTAINER : operation.ttlMs;
    const row = this.store.prepare(
      kind,
      path,
      pathStart,
      pathEnd,
      scan,
      buffer,
      operation.dataStart,
      operation.dataEnd,
      commands.zxid,
      commands.timeMs,
      commands.ordinal,
      owner,
    );
    if (commands.requestsNoData(operation)) {
      this.store.hashData(row, true);
    }
    columns.set(row, Field.acl, acl);
    commands.attach(row, parent);
    if (operation.nextSequence > 0 && commands.featureLevel >= Feature.restoreFields) {
      commands.advanceSequence(row, operation.nextSequence);
    }
    commands.row = row;
    if (policy !== null) {
      this.access.policyZnode.set(row, policy);
    }
    return ErrorCode.OK;
  }

  /** Returns a new reference to an ancestor's ACL. The ACL of `/zookeeper` is not inherited, because it could mark a znode as the policy. */
  private inheritAcl(ancestor: number): number {
    const acl = ancestor === ROOT_ROW || ancestor > LAST_RESERVED_ROW ? this.store.columns.get(ancestor, Field.acl) : 0;
    this.store.acls.retain(acl);
    return acl;
  }

  /** Parses the operation's ACL. If the ACL is invalid, sets the error message and returns false. */
  readAcl(buffer: Uint8Array, operation: OperationView): boolean {
    if (this.aclRequest.read(buffer, operation) === ErrorCode.OK) {
      return true;
    }
    this.commands.reason = this.aclRequest.reason;
    return false;
  }

  /** Returns true if a znode has the ACL that `readAcl` has parsed. */
  hasReadAcl(row: number): boolean {
    return this.aclRequest.equals(this.store.columns.get(row, Field.acl));
  }

  /** Parses the initial access policy, or returns an ErrorCode. The policy names superusers, so only a superuser may create it. */
  private firstPolicy(buffer: Uint8Array, operation: OperationView): Policy | number {
    if (!this.access.principal.isSuperuser) {
      return ErrorCode.NOAUTH;
    }
    const isPlain = operation.kind <= RowKind.persistent && !operation.sequential;
    const policy = isPlain
      ? this.commands.parsePolicyData(buffer, operation)
      : 'the access policy znode must be persistent and not sequential';
    return typeof policy === 'string' ? this.commands.badArguments(policy) : policy;
  }

  /** Creates the policy of a new cluster that is closed from its first entry. */
  createClosedPolicy(): void {
    const { commands, store } = this;
    const data = utf8Bytes(CLOSED_POLICY);
    const admin = utf8Bytes(ADMIN);
    const acl = store.acls.intern(Uint8Array.of(Permission.all, admin.length, 0, ...admin), ACL_ENTRY_HEAD_BYTES + admin.length);
    this.createInternal(utf8Bytes(POLICY_PATH), data, acl);
    store.acls.release(acl);
    this.access.policyZnode.set(commands.row, Policy.of(data, commands.zxid) as Policy);
  }

  /**
   * Creates an internal persistent znode and its missing parents with the given ACL, without checking permissions or quotas. Returns
   * BADARGUMENTS if the znode cannot be created.
   */
  createInternal(path: Uint8Array, data: Uint8Array, acl: number): number {
    const { commands, store } = this;
    if (!commands.isValidPath(path, 0, path.length, false)) {
      return commands.badArguments('the path is too long');
    }
    const { scan } = commands;
    const { parentEnd } = scan;
    let parent = commands.parentRow(path, 0);
    this.missing = 0;
    if (parent === 0) {
      parent = this.lowestAncestor(path, 0, parentEnd);
      if (this.missing > CREATED_PARENTS_MAX) {
        return commands.badArguments(`more than ${CREATED_PARENTS_MAX} parents are missing`, 'create the upper parents first');
      }
    }
    if (store.columns.get(parent, Field.kind) === RowKind.ephemeral) {
      return commands.badArguments(CauseMessage.EPHEMERAL_ANCESTOR);
    }
    const quotaError = this.quotaError(path, 0, path.length, 0);
    if (quotaError !== '') {
      return commands.badArguments(quotaError);
    }
    if (this.missing > 0) {
      parent = this.createParents(parent, path, 0, parentEnd, acl, false);
    }
    const { zxid, timeMs, ordinal } = commands;
    const row = store.prepare(RowKind.persistent, path, 0, path.length, scan, data, 0, data.length, zxid, timeMs, ordinal, 0);
    store.acls.retain(acl);
    store.columns.set(row, Field.acl, acl);
    commands.attach(row, parent);
    commands.row = row;
    return ErrorCode.OK;
  }

  /**
   * Checks the creation of the znode at path[start, end) against the quota rules. The parent's position may have been found by scanning a
   * different buffer; adding `shift` converts an offset in that buffer into an offset in `path`.
   */
  private quotaError(path: Uint8Array, start: number, end: number, shift: number): string {
    const { scan } = this.commands;
    const parentEnd = scan.parentEnd + shift;
    return this.quotas.validateCreation(path, start, end, parentEnd, this.missing > 0 ? this.missingEnd + shift - 1 : parentEnd);
  }

  /**
   * Returns the deepest existing ancestor of a path whose parent, buffer[start, parentEnd), does not exist. Walks down from the root and
   * extends the path hash incrementally, because a path can have half a million components.
   */
  private lowestAncestor(buffer: Uint8Array, start: number, parentEnd: number): number {
    const scan = this.parentScan;
    let row: number = ROOT_ROW;
    let end = componentEnd(buffer, start + 1, parentEnd);
    scan.scan(buffer, start, end, false);
    for (;;) {
      const found = this.store.index.find(buffer, start, end, scan.hash);
      if (found === 0) {
        break;
      }
      row = found;
      end = this.extendTo(buffer, end, parentEnd);
    }
    this.missingEnd = end;
    this.missing = 1;
    for (let i = end; i < parentEnd; i += 1) {
      if (buffer[i] === SLASH) {
        this.missing += 1;
      }
    }
    return row;
  }

  /** Creates the missing parents top-down as empty persistent znodes or implicit containers. Returns the row of the deepest parent. */
  private createParents(ancestor: number, buffer: Uint8Array, start: number, parentEnd: number, acl: number, isImplicit: boolean): number {
    const { commands, store, parentScan } = this;
    let parent = ancestor;
    for (let end = this.missingEnd; ; end = this.extendTo(buffer, end, parentEnd)) {
      const row = store.prepare(
        isImplicit ? RowKind.container : RowKind.persistent,
        buffer,
        start,
        end,
        parentScan,
        buffer,
        0,
        0,
        commands.zxid,
        commands.timeMs,
        commands.ordinal,
        isImplicit ? IMPLICIT_CONTAINER : 0,
      );
      store.acls.retain(acl);
      store.columns.set(row, Field.acl, acl);
      commands.attach(row, parent);
      parent = row;
      if (end === parentEnd) {
        return parent;
      }
    }
  }

  /** Extends the path hash in `parentScan` by one path component, and returns the end position of that component. */
  private extendTo(buffer: Uint8Array, end: number, parentEnd: number): number {
    const next = componentEnd(buffer, end + 1, parentEnd);
    this.parentScan.extend(buffer, end, next);
    return next;
  }

  /** Writes the path and the counter (formatted as `%010d`) to the scratch buffer and extends the path hash. Returns the end position. */
  private appendSequence(buffer: Uint8Array, pathStart: number, pathEnd: number, counter: number): number {
    const length = pathEnd - pathStart;
    if (length + SEQUENCE_CHARACTERS_MAX > this.scratch.length) {
      this.scratch = new Uint8Array((length + SEQUENCE_CHARACTERS_MAX) * 2);
    }
    const scratch = this.scratch;
    copyBytes(buffer, pathStart, pathEnd, scratch, 0);
    let remaining = counter < 0 ? -counter : counter;
    // A negative ten-digit number needs an eleventh character for the sign.
    const end = length + (counter <= -1_000_000_000 ? SEQUENCE_CHARACTERS_MAX : SEQUENCE_DIGITS);
    for (let at = end - 1; at >= length; at -= 1) {
      scratch[at] = ZERO + (remaining % 10);
      remaining = (remaining / 10) | 0;
    }
    if (counter < 0) {
      scratch[length] = MINUS;
    }
    this.commands.scan.extend(scratch, length, end);
    return end;
  }
}

/**
 * Returns an error message, or '' if the znode kind, sequential flag and TTL are a valid combination. The rules follow ZooKeeper's
 * CreateMode and EphemeralType.validateTTL.
 */
function validateKind(operation: OperationView): string {
  const { kind, ttlMs } = operation;
  if (kind < 0 || kind > RowKind.ttl) {
    return 'unknown kind of znode';
  }
  if (kind === RowKind.ttl ? ttlMs < 1 || ttlMs > TTL_MS_MAX : ttlMs !== 0) {
    return kind === RowKind.ttl ? `the TTL must be from 1 to ${TTL_MS_MAX} ms` : 'only a TTL znode can have a TTL';
  }
  return kind === RowKind.container && operation.sequential ? 'a container znode cannot be sequential' : '';
}

/** Returns the position of the first slash at or after `start`. Returns `end` if there is no slash. */
function componentEnd(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  while (at < end && bytes[at] !== SLASH) {
    at += 1;
  }
  return at;
}
