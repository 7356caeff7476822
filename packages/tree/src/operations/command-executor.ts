import { CauseMessage, ErrorCode, MZXID_ABSENT, OperationField, type OperationView } from '@grove/wire';
import { policyMistakes } from '@grove/access-policy/policy-mistakes';
import { Feature } from '../feature-level';
import { PathScan } from '../memory/path-scan';
import { Field, NumberField } from '../memory/znode-columns';
import { VISIBLE } from '../policy/grants';
import { Policy } from '../policy/policy';
import { FILTER_STEPS_MAX } from '../policy/rule-check';
import { ChangeNumber, type ChangeHistory } from '../state/change-history';
import type { QuotaTable } from '../state/quota-table';
import { creationsAfter } from '../state/sequence-floor';
import type { Session } from '../state/session-table';
import { ROOT_ROW, type TreeState } from '../state/tree-state';
import type { UndoLog } from '../state/undo-log';
import type { ZnodeStore } from '../state/znode-store';
import type { TreeOptions } from '../types';
import { Permission, type AccessCheck } from './access-check';
import { CHECK_FIELD, CHECK_NOT_EXISTS_FIELD } from './operation';
import type { ValueRecorder } from './value-recorder';
import { ZnodeCreation } from './znode-creation';
import { ZnodeDeletion } from './znode-deletion';

const TOO_MANY_RULE_STEPS = 'the multi requires too many access rule checks; split it into smaller requests';
const OTHER_ACL = 'the znode exists with another ACL, so nothing was written; set its ACL first, or omit the ACL to keep it';
const VERSION_ANY = -1;
/** ZooKeeper limits the length of a path only by the maximum request size, which is 1 MiB minus 1 byte. */
const PATH_BYTES_MAX = 1024 * 1024 - 1;

/**
 * Executes create, delete, setData, put, and the check and read operations of a multi. Validates each operation in the same order as
 * ZooKeeper 3.9.5. Methods return an error code. On success, `row` is the znode that was created, changed or found.
 *
 * All validation runs before any state is changed.
 */
export class CommandExecutor {
  /** Row number of the znode that the last successful operation created, changed or read. A delete does not set it. */
  row = 0;
  /** Error message that accompanies the error code. Below feature level 6, it is replicated state (see released-messages.ts). */
  reason = '';
  zxid = 0;
  timeMs = 0;
  /** Position of the next change among the changes made at the current zxid. */
  ordinal = 0;
  /**
   * The undo log of the multi that is being applied, or null outside a multi. During a multi, changes are recorded here instead of in the
   * change history.
   */
  undo: UndoLog | null = null;

  /** The recorder that saves the Stat and data of each change for watchers, or null if recording is disabled. */
  values: ValueRecorder | null = null;

  readonly scan = new PathScan();
  /** Row of the parent znode that must be rehashed at the end of the current batch of removals, or 0 if there is none. */
  private changedParent = 0;
  readonly creation: ZnodeCreation;
  readonly deletion: ZnodeDeletion;

  private readonly options: TreeOptions;
  private readonly store: ZnodeStore;
  private readonly history: ChangeHistory;
  private readonly quotas: QuotaTable;

  constructor(
    private readonly state: TreeState,
    private readonly access: AccessCheck,
  ) {
    const { options, store, history, quotas } = state;
    this.options = options;
    this.store = store;
    this.history = history;
    this.quotas = quotas;
    this.creation = new ZnodeCreation(this, store, access, quotas);
    this.deletion = new ZnodeDeletion(this, store, access);
  }

  /** The replicated feature level as of the current entry. */
  get featureLevel(): number {
    return this.state.featureLevel;
  }

  /**
   * Returns true if the create or setData stores null data. Below the feature level that supports null data, the operation stores empty
   * data instead.
   */
  requestsNoData(operation: OperationView): boolean {
    return operation.noData && this.state.featureLevel >= Feature.absentData;
  }

  /** Validates the data of a create or setData and returns an error code. */
  validateData(operation: OperationView): number {
    const length = operation.dataEnd - operation.dataStart;
    if (length > 0 && this.requestsNoData(operation)) {
      return this.badArguments('the request contains data but also sets no_data');
    }
    return length > this.options.maxDataBytes ? ErrorCode.DATATOOLARGE : ErrorCode.OK;
  }

  begin(zxid: number, timeMs: number): void {
    this.zxid = zxid;
    this.timeMs = timeMs;
    this.ordinal = 0;
    this.reason = '';
    this.values?.ring.alignTo(this.history.nextPosition);
    this.deletion.begin();
  }

  /**
   * Executes one operation of a multi, or any standalone write other than multi and close. `session` is null if the caller has no session.
   */
  execute(buffer: Uint8Array, operation: OperationView, session: Session | null): number {
    if (this.access.rules.steps > FILTER_STEPS_MAX) return this.badArguments(TOO_MANY_RULE_STEPS);
    return this.checkAclLimit(this.executeOne(buffer, operation, session));
  }

  /** Turns NOAUTH into BADARGUMENTS if it was caused by the ACL evaluation limit. */
  private checkAclLimit(code: number): number {
    return code === ErrorCode.NOAUTH && this.access.isExhausted ? this.badArguments(CauseMessage.TOO_MANY_ACLS) : code;
  }

  private executeOne(buffer: Uint8Array, operation: OperationView, session: Session | null): number {
    switch (operation.field) {
      case OperationField.setData:
        return this.setData(buffer, operation);
      case OperationField.create:
        return this.creation.create(buffer, operation, session);
      case OperationField.delete:
        return this.deletion.delete(buffer, operation, session);
      case OperationField.put:
        return this.put(buffer, operation, session);
      case CHECK_FIELD:
        return this.check(buffer, operation);
      case CHECK_NOT_EXISTS_FIELD:
        return this.checkNotExists(buffer, operation);
      case OperationField.getData:
      case OperationField.getChildren:
      case OperationField.exists:
        return this.checkRead(buffer, operation);
      default:
        return ErrorCode.UNIMPLEMENTED;
    }
  }

  /** Links a newly initialized znode under its parent and records the creation as a change. */
  attach(row: number, parent: number): void {
    const columns = this.store.columns;
    this.undo?.created(row, parent, this.ordinal);
    this.store.beginChange(parent);
    const creations = columns.get(parent, Field.creations);
    const { sequenceFloor } = this.store;
    // `pathOf` allocates, so it is called only for a counter below the floor.
    const path = creations < sequenceFloor ? this.store.pathOf(row) : null;
    columns.set(parent, Field.creations, path === null ? (creations + 1) | 0 : creationsAfter(creations, sequenceFloor, path, path.length));
    columns.setNumber(parent, NumberField.pzxid, this.zxid);
    this.store.attach(row, parent);
    this.store.endChange(parent);
    this.recordChange(ChangeNumber.created, row);
  }

  /**
   * Deletes a znode that has no children. Call `endRemovals` after a batch of removals. Rehashing is deferred so that a parent that loses
   * many consecutive children is rehashed only once.
   */
  remove(row: number): void {
    const columns = this.store.columns;
    const parent = columns.get(row, Field.parent);
    this.undo?.deleted(row, parent, this.ordinal);
    this.store.beginChange(row);
    if (row === this.changedParent) {
      // The znode that was waiting to be rehashed is itself being removed. Its old hash has been subtracted from the state checksum, so
      // cancel the rehash.
      this.changedParent = 0;
    }
    if (parent !== this.changedParent) {
      this.endRemovals();
      this.changedParent = parent;
      this.store.beginChange(parent);
      columns.setNumber(parent, NumberField.pzxid, this.zxid);
    }
    this.store.detach(row);
    this.recordChange(ChangeNumber.deleted, row);
    if (this.undo === null) {
      this.store.release(row);
    }
  }

  endRemovals(): void {
    if (this.changedParent !== 0) {
      this.store.endChange(this.changedParent);
      this.changedParent = 0;
    }
  }

  private setData(buffer: Uint8Array, operation: OperationView, checksAcl = false): number {
    const { pathStart, pathEnd, dataStart, dataEnd } = operation;
    if (!this.isValidPath(buffer, pathStart, pathEnd, false)) {
      return this.badArguments(CauseMessage.INVALID_PATH);
    }
    const validateData = this.validateData(operation);
    if (validateData !== ErrorCode.OK) {
      return validateData;
    }
    const row = this.store.index.find(buffer, pathStart, pathEnd, this.scan.hash);
    if (row === 0) {
      return this.access.rules.allows(buffer, pathStart, pathEnd, Permission.write) ? ErrorCode.NONODE : ErrorCode.NOAUTH;
    }
    if (!this.access.rules.allowsRow(row, Permission.write) || !this.access.allows(row, Permission.write)) {
      return ErrorCode.NOAUTH;
    }
    if (!this.quotas.admitsData(row, dataEnd - dataStart)) {
      return ErrorCode.QUOTAEXCEEDED;
    }
    if (!this.versionMatches(operation.version, this.store.columns.get(row, Field.version))) {
      return ErrorCode.BADVERSION;
    }
    const mzxidFault = operation.expectedMzxid === null ? ErrorCode.OK : this.checkMzxid(operation.expectedMzxid, row);
    if (mzxidFault !== ErrorCode.OK) {
      return mzxidFault;
    }
    if (checksAcl && !this.creation.hasReadAcl(row)) {
      this.reason = OTHER_ACL;
      return ErrorCode.INVALIDACL;
    }
    if (row === this.access.policyZnode.row) {
      const policy = this.parsePolicyData(buffer, operation);
      if (typeof policy === 'string') {
        return this.badArguments(policy);
      }
      this.access.policyZnode.set(row, policy);
    }
    this.replaceData(row, buffer, dataStart, dataEnd, this.requestsNoData(operation));
    return ErrorCode.OK;
  }

  /**
   * Executes a put as a create or a setData, and changes `operation.field` accordingly. The whole request is validated before that choice,
   * so that a validation error does not reveal whether the znode exists.
   */
  private put(buffer: Uint8Array, operation: OperationView, session: Session | null): number {
    const { pathStart, pathEnd, expectedMzxid } = operation;
    if (!this.isValidPath(buffer, pathStart, pathEnd, false)) {
      return this.badArguments(CauseMessage.INVALID_PATH);
    }
    if (expectedMzxid !== null && expectedMzxid < MZXID_ABSENT) {
      return this.badArguments('the expected mzxid must be at least 0, or -1 for a znode that does not exist');
    }
    const dataFault = this.validateData(operation);
    if (dataFault !== ErrorCode.OK) {
      return dataFault;
    }
    if (!this.creation.readAcl(buffer, operation)) {
      return ErrorCode.INVALIDACL;
    }
    if (expectedMzxid === null ? this.store.index.find(buffer, pathStart, pathEnd, this.scan.hash) === 0 : expectedMzxid === MZXID_ABSENT) {
      operation.field = OperationField.create;
      const code = this.creation.create(buffer, operation, session);
      return code === ErrorCode.NODEEXISTS ? this.badVersion('expected no znode, but the znode exists') : code;
    }
    operation.field = OperationField.setData;
    const code = this.setData(buffer, operation, operation.aclCount !== 0 && this.featureLevel >= Feature.putChecksAcl);
    return code === ErrorCode.NONODE ? this.badVersion(`expected mzxid ${expectedMzxid ?? 0}, but the znode does not exist`) : code;
  }

  /** Compares a znode's mzxid and returns an error code. The comparison reveals the mzxid, so it requires READ permission. */
  checkMzxid(expected: number, row: number): number {
    if (!this.access.rules.allowsRow(row, Permission.read) || !this.access.allows(row, Permission.read)) {
      return ErrorCode.NOAUTH;
    }
    return this.compareMzxid(expected, row);
  }

  /** Like `checkMzxid`, for a caller that needs no permission. */
  compareMzxid(expected: number, row: number): number {
    const found = this.store.columns.getNumber(row, NumberField.mzxid);
    return found === expected ? ErrorCode.OK : this.badVersion(`expected mzxid ${expected}, but the znode has mzxid ${found}`);
  }

  private badVersion(reason: string): number {
    this.reason = reason;
    return ErrorCode.BADVERSION;
  }

  /** Parses the data of a create or setData as an access policy. Returns the policy or an error message. */
  parsePolicyData(buffer: Uint8Array, { dataStart, dataEnd }: OperationView): Policy | string {
    if (this.undo !== null) return CauseMessage.POLICY_IN_MULTI;
    const policy = Policy.of(buffer.subarray(dataStart, dataEnd), this.zxid, this.featureLevel);
    if (typeof policy === 'string') return policy;
    const before = this.access.policyZnode.policy;
    if ((before?.hasAdmin ?? true) && !policy.hasAdmin) return 'the role admin needs a member';
    if (this.featureLevel < Feature.effectiveRules) return policy;
    return policyMistakes(policy.document, before?.document)[0]?.summary ?? policy;
  }

  /** Replaces the data of an existing znode. If `noData` is set and the range is empty, stores null data. */
  replaceData(row: number, data: Uint8Array, dataStart: number, dataEnd: number, noData = false): void {
    const { columns, arena } = this.store;
    this.undo?.dataChanged(row, this.ordinal);
    this.values?.beforeReplacement(row);
    this.store.beginChange(row);
    const words = columns.words(row);
    const base = columns.base(row);
    const oldRef = (words[base + Field.dataRef] ?? 0) >>> 0;
    words[base + Field.dataRef] =
      this.undo === null
        ? arena.replace(oldRef, words[base + Field.dataLength] ?? 0, data, dataStart, dataEnd)
        : arena.store(data, dataStart, dataEnd);
    const moreBytes = dataEnd - dataStart - (words[base + Field.dataLength] ?? 0);
    words[base + Field.dataLength] = dataEnd - dataStart;
    words[base + Field.version] = nextVersion(words[base + Field.version] ?? 0);
    const numbers = columns.numbers(row);
    const numberBase = columns.numberBase(row);
    numbers[numberBase + NumberField.mzxid] = this.zxid;
    numbers[numberBase + NumberField.mtimeMs] = this.timeMs;
    this.store.keepImplicitContainer(row);
    this.store.hashData(row, noData);
    this.store.dataChanged(row, moreBytes);
    this.store.endChange(row);
    this.recordChange(ChangeNumber.dataChanged, row);
    this.row = row;
  }

  /** Replaces the ACL of an existing znode, outside a multi. The caller owns the references to both ACLs. */
  replaceAcl(row: number, acl: number): void {
    const { store } = this;
    store.beginChange(row);
    store.columns.set(row, Field.acl, acl);
    store.columns.set(row, Field.aversion, nextVersion(store.columns.get(row, Field.aversion)));
    store.keepImplicitContainer(row);
    store.endChange(row);
    this.recordChange(ChangeNumber.aclChanged, row);
    this.row = row;
  }

  private check(buffer: Uint8Array, operation: OperationView): number {
    const { pathStart, pathEnd } = operation;
    if (!this.isValidPath(buffer, pathStart, pathEnd, false)) {
      return this.badArguments(CauseMessage.INVALID_PATH);
    }
    if (!this.access.rules.allows(buffer, pathStart, pathEnd, Permission.read)) {
      return ErrorCode.NOAUTH;
    }
    const row = this.store.index.find(buffer, pathStart, pathEnd, this.scan.hash);
    if (row === 0) {
      return ErrorCode.NONODE;
    }
    if (!this.access.allows(row, Permission.read)) {
      return ErrorCode.NOAUTH;
    }
    if (!this.versionMatches(operation.version, this.store.columns.get(row, Field.version)) || !this.isExpected(operation, row)) {
      return ErrorCode.BADVERSION;
    }
    this.row = row;
    return ErrorCode.OK;
  }

  /** Compares the czxid and the aversion. Below the feature level, the fields are unknown to some replicas, so all must ignore them. */
  isExpected({ expectedCzxid, expectedAversion }: OperationView, row: number): boolean {
    if (this.state.featureLevel < Feature.restoreFields) return true;
    const { columns } = this.store;
    if (expectedCzxid !== null && expectedCzxid !== columns.getNumber(row, NumberField.czxid)) return false;
    return this.versionMatches(expectedAversion, columns.get(row, Field.aversion));
  }

  /** Raises a sequence counter. In a multi, the znode must have been created by the same multi, whose rollback removes it. */
  advanceSequence(row: number, next: number): void {
    const { store } = this;
    // The comparison is unsigned, because a counter that has wrapped around is past every positive number.
    if (store.columns.get(row, Field.creations) >>> 0 >= next) return;
    this.undo?.sequenceAdvanced(row, this.ordinal);
    store.beginChange(row);
    store.columns.set(row, Field.creations, next);
    store.endChange(row);
    this.recordChange(ChangeNumber.sequenceAdvanced, row);
  }

  private checkNotExists(buffer: Uint8Array, operation: OperationView): number {
    const { pathStart, pathEnd } = operation;
    if (!this.isValidPath(buffer, pathStart, pathEnd, false)) {
      return this.badArguments(CauseMessage.INVALID_PATH);
    }
    if (!this.access.rules.allows(buffer, pathStart, pathEnd, VISIBLE)) {
      return ErrorCode.NOAUTH;
    }
    const parent = pathEnd - pathStart === 1 ? ROOT_ROW : this.parentRow(buffer, pathStart);
    // Checking whether a znode exists reveals its name, so the caller needs READ permission on the parent.
    if (parent !== 0 && !this.access.allows(parent, Permission.read)) {
      return ErrorCode.NOAUTH;
    }
    return this.store.index.find(buffer, pathStart, pathEnd, this.scan.hash) === 0 ? ErrorCode.OK : ErrorCode.NODEEXISTS;
  }

  /** Validates and authorizes a getData, getChildren or exists within a multi or multiRead. */
  readPart(buffer: Uint8Array, operation: OperationView): number {
    if (this.access.rules.steps > FILTER_STEPS_MAX) return this.badArguments(TOO_MANY_RULE_STEPS);
    return this.checkAclLimit(this.checkRead(buffer, operation));
  }

  private checkRead(buffer: Uint8Array, operation: OperationView): number {
    const { pathStart, pathEnd } = operation;
    if (operation.watch || operation.pageSize !== 0 || operation.pageTokenEnd > operation.pageTokenStart) {
      return this.badArguments('a read inside a multi cannot set a watch or use pagination');
    }
    if (operation.withData || operation.withStat) {
      return this.badArguments('getChildren inside a multi returns only names; do not set with_data or with_stat');
    }
    if (!this.isValidPath(buffer, pathStart, pathEnd, false)) {
      return this.badArguments(CauseMessage.INVALID_PATH);
    }
    if (!this.access.rules.allows(buffer, pathStart, pathEnd, rightToRead(operation.field))) {
      return ErrorCode.NOAUTH;
    }
    const row = this.store.index.find(buffer, pathStart, pathEnd, this.scan.hash);
    if (row === 0) {
      return ErrorCode.NONODE;
    }
    if (!this.access.allows(row, Permission.read)) {
      return ErrorCode.NOAUTH;
    }
    this.row = row;
    return ErrorCode.OK;
  }

  versionMatches(expected: number, version: number): boolean {
    return expected === VERSION_ANY || expected === version;
  }

  /** Validates a path. The results in `scan` are valid until the next call. */
  isValidPath(bytes: Uint8Array, start: number, end: number, sequential: boolean): boolean {
    return end - start <= PATH_BYTES_MAX && this.scan.scan(bytes, start, end, sequential);
  }

  /** Returns the parent row of the most recently scanned path, or 0 if it does not exist. */
  parentRow(bytes: Uint8Array, pathStart: number): number {
    const scan = this.scan;
    return scan.parentEnd === pathStart ? ROOT_ROW : this.store.index.find(bytes, pathStart, scan.parentEnd, scan.parentHash);
  }

  recordChange(change: number, row: number): void {
    this.values?.changed(change, row);
    if (this.undo === null) {
      const { columns, arena } = this.store;
      const pathRef = columns.get(row, Field.pathRef) >>> 0;
      this.history.record(
        this.zxid,
        this.ordinal,
        change,
        0,
        columns.get(row, Field.acl),
        this.store.parentAcl(row),
        arena.bytesOf(pathRef),
        arena.offsetOf(pathRef),
        columns.get(row, Field.pathLength),
      );
    }
    this.ordinal += 1;
  }

  /** `remedy` is omitted at the feature levels that store messages, because an old log must be replayed with the same bytes. */
  badArguments(reason: string, remedy?: string): number {
    this.reason = remedy === undefined || this.state.featureLevel < Feature.unstoredMessages ? reason : `${reason}; ${remedy}`;
    return ErrorCode.BADARGUMENTS;
  }
}

/**
 * Returns the access policy permission that a read requires. exists and getChildren require only that the znode is visible, so they are
 * also allowed on the ancestors of a readable path.
 */
export function rightToRead(field: number): number {
  return field === OperationField.exists || field === OperationField.getChildren ? VISIBLE : Permission.read;
}

/** Increments a version with int32 wraparound, skipping -1, which means "any version" (see ZOOKEEPER-4743). */
export function nextVersion(version: number): number {
  const next = (version + 1) | 0;
  return next === VERSION_ANY ? 0 : next;
}
