import { ByteReader, CauseMessage, ErrorCode, KEEP_LIMIT, OperationField, QuotaView, isWithin, type OperationView } from '@grove/wire';
import { Feature } from '../feature-level';
import { RecordWriter } from '../memory/record-codec';
import { readUtf8, utf8Bytes } from '../memory/utf8';
import { Field } from '../memory/znode-columns';
import { SubtreeFlag } from '../policy/grants';
import type { QuotaEntry, QuotaTable } from '../state/quota-table';
import {
  limitsText,
  limitsZnodePath,
  mayHaveQuota,
  QUOTA_ZNODE_PATH_BYTES_MAX,
  statsText,
  statsZnodePath,
  type QuotaLimits,
} from '../state/quota-znodes';
import { LAST_RESERVED_ROW, QUOTA_ROW } from '../state/tree-state';
import type { ZnodeStore } from '../state/znode-store';
import { LIST_BYTES_MAX } from '../tree-limits';
import { Permission, type AccessCheck } from './access-check';
import type { ResponseEncoder } from './response-encoder';
import type { CommandExecutor } from './command-executor';

const TAG_QUOTAS = 0x0a;
const TAG_PATH = 0x0a;
const TAG_QUOTA = 0x12;
const TAG_COUNT = 0x18;
const TAG_BYTES = 0x20;
/** The fields of grove.v1.Quota, in the order of their numbers. */
const LIMIT_FIELDS = ['countHard', 'countSoft', 'bytesHard', 'bytesSoft'] as const;

/**
 * Implements setQuota, removeQuota and listQuotas. setQuota and removeQuota make the same changes to the quota znodes as ZooKeeper's shell
 * does, but in a single log entry. Permissions are checked against the ACL of /zookeeper/quota, and new quota znodes get a copy of that
 * ACL.
 */
export class QuotaOperations {
  private readonly out = new RecordWriter(1024);
  private readonly part = new RecordWriter(256);
  private readonly limits = new RecordWriter(64);

  constructor(
    private readonly store: ZnodeStore,
    private readonly quotas: QuotaTable,
    private readonly access: AccessCheck,
    private readonly commands: CommandExecutor,
    private readonly encoder: ResponseEncoder,
  ) {}

  /**
   * Executes setQuota, which is not allowed in a multi. Checks for these errors in order: an invalid path, invalid limits, NONODE, NOAUTH,
   * a nested quota, and conflicting znodes under /zookeeper/quota.
   */
  set(buffer: Uint8Array, operation: OperationView): number {
    const { commands } = this;
    if (!commands.isValidPath(buffer, operation.pathStart, operation.pathEnd, false)) {
      return commands.badArguments(CauseMessage.INVALID_PATH);
    }
    const path = readUtf8(buffer, operation.pathStart, operation.pathEnd);
    const limits = this.readLimits(buffer, operation, path);
    if (limits === null) {
      return commands.badArguments('each quota limit must be -1 (unlimited) or at least 0, and at least one limit must be set');
    }
    if (!mayHaveQuota(path)) {
      return commands.badArguments(CauseMessage.RESERVED_QUOTA_PATH);
    }
    if (utf8Bytes(limitsZnodePath(path)).length > QUOTA_ZNODE_PATH_BYTES_MAX) {
      return commands.badArguments('the path is too long for a quota');
    }
    if (!this.access.rules.allowsRow(QUOTA_ROW, Permission.create)) {
      return ErrorCode.NOAUTH;
    }
    if (this.store.index.find(buffer, operation.pathStart, operation.pathEnd, commands.scan.hash) === 0) {
      return ErrorCode.NONODE;
    }
    if (!this.access.allows(QUOTA_ROW, Permission.create)) {
      return ErrorCode.NOAUTH;
    }
    const fault = this.quotas.validateNewQuota(path);
    if (fault !== '') {
      return commands.badArguments(fault);
    }
    const code = this.write(limitsZnodePath(path), utf8Bytes(limitsText(limits)));
    const row = this.rowOf(path);
    // The history learns of the new kind from the change record of the ACL.
    if (code === ErrorCode.OK && this.store.isImplicitContainer(row)) commands.replaceAcl(row, this.store.columns.get(row, Field.acl));
    const entry = this.quotas.get(path);
    if (code !== ErrorCode.OK || entry === undefined || this.rowOf(statsZnodePath(path)) !== 0) {
      return code;
    }
    return this.write(statsZnodePath(path), utf8Bytes(statsText(this.quotas.countOf(entry), this.quotas.bytesOf(entry))));
  }

  /**
   * Executes removeQuota. Checks for these errors in order: an invalid path, NONODE (the path has no quota, regardless of whether a znode
   * exists at the path), NOAUTH, and a limits znode that has children.
   */
  remove(buffer: Uint8Array, operation: OperationView): number {
    if (!this.commands.isValidPath(buffer, operation.pathStart, operation.pathEnd, false)) {
      return this.commands.badArguments(CauseMessage.INVALID_PATH);
    }
    const path = readUtf8(buffer, operation.pathStart, operation.pathEnd);
    if (!this.access.rules.allowsRow(QUOTA_ROW, Permission.delete)) {
      return ErrorCode.NOAUTH;
    }
    if (this.quotas.get(path) === undefined) {
      return ErrorCode.NONODE;
    }
    if (!this.access.allows(QUOTA_ROW, Permission.delete)) {
      return ErrorCode.NOAUTH;
    }
    const { columns } = this.store;
    const limits = this.rowOf(limitsZnodePath(path));
    const stats = this.rowOf(statsZnodePath(path));
    if (columns.get(limits, Field.childCount) > 0) {
      return this.commands.badArguments(CauseMessage.QUOTA_HAS_CHILDREN);
    }
    let above = columns.get(limits, Field.parent);
    this.commands.remove(limits);
    if (stats !== 0 && columns.get(stats, Field.childCount) === 0) {
      this.commands.remove(stats);
    }
    // Like ZooKeeper's shell, also remove ancestors that have become empty.
    while (above > LAST_RESERVED_ROW && columns.get(above, Field.childCount) === 0) {
      const parent = columns.get(above, Field.parent);
      this.commands.remove(above);
      above = parent;
    }
    this.commands.endRemovals();
    return ErrorCode.OK;
  }

  /**
   * Returns true if the policy lets the caller read the quota's entire subtree. This is required because quota usage reveals information
   * about the whole subtree.
   */
  private isVisible(path: string): boolean {
    const { rules } = this.access;
    if (rules.allowsRow(QUOTA_ROW, Permission.read)) return true;
    const bytes = utf8Bytes(path);
    return (rules.at(bytes, 0, bytes.length) & (Permission.read | SubtreeFlag.hiddenBelow)) === Permission.read;
  }

  /**
   * Lists the quotas on the path, on its ancestors and on its descendants, sorted by path. Encodes the result, or returns a nonzero error
   * code.
   */
  list(buffer: Uint8Array, operation: OperationView): number {
    const { pathStart, pathEnd } = operation;
    if (pathEnd > pathStart && !this.commands.isValidPath(buffer, pathStart, pathEnd, false)) {
      return ErrorCode.BADARGUMENTS;
    }
    if (!this.access.allows(QUOTA_ROW, Permission.read)) {
      return ErrorCode.NOAUTH;
    }
    const path = pathEnd > pathStart ? readUtf8(buffer, pathStart, pathEnd) : '/';
    const { out } = this;
    out.length = 0;
    for (const entry of this.quotas.sorted()) {
      if ((isWithin(entry.path, path) || isWithin(path, entry.path)) && this.isVisible(entry.path)) {
        this.putUse(entry);
        if (out.length > LIST_BYTES_MAX) {
          return ErrorCode.LISTTOOLONG;
        }
      }
    }
    this.encoder.rawResult(OperationField.listQuotas, out.bytes, out.length);
    return ErrorCode.OK;
  }

  /** Creates the znode at `path`, or replaces its data if it already exists. */
  private write(path: string, data: Uint8Array): number {
    const row = this.rowOf(path);
    if (row !== 0) {
      this.commands.replaceData(row, data, 0, data.length);
      return ErrorCode.OK;
    }
    return this.commands.creation.createInternal(utf8Bytes(path), data, this.store.columns.get(QUOTA_ROW, Field.acl));
  }

  /** Returns the row number of the znode at `path`, or 0 if the znode does not exist. */
  private rowOf(path: string): number {
    const bytes = utf8Bytes(path);
    return this.commands.isValidPath(bytes, 0, bytes.length, false)
      ? this.store.index.find(bytes, 0, bytes.length, this.commands.scan.hash)
      : 0;
  }

  /** Decodes the limits of a setQuota request. Returns null if they are missing or invalid. */
  private readLimits(buffer: Uint8Array, operation: OperationView, path: string): QuotaLimits | null {
    const reader = new ByteReader(buffer, operation.quotaStart, operation.quotaEnd);
    const quota = new QuotaView().read(reader);
    const limits = LIMIT_FIELDS.map((name) => quota[name]);
    // A caller that may not set quotas must not learn from the error whether the path has one.
    const current = this.access.rules.allowsRow(QUOTA_ROW, Permission.create) ? this.quotas.get(path)?.limits : undefined;
    if (this.commands.featureLevel >= Feature.keptQuotaLimits)
      for (const [at, name] of LIMIT_FIELDS.entries()) if (limits[at] === KEEP_LIMIT) limits[at] = current?.[name] ?? -1;
    const [countHard = 0, countSoft = 0, bytesHard = 0, bytesSoft = 0] = limits;
    const valid = !reader.failed && operation.quotaEnd > operation.quotaStart;
    return valid && limits.every((limit) => limit >= -1) && limits.some((limit) => limit >= 0)
      ? { countHard, countSoft, bytesHard, bytesSoft }
      : null;
  }

  /** Encodes one QuotaUse message of a ListQuotasResponse. */
  private putUse(entry: QuotaEntry): void {
    const { out, part, limits } = this;
    part.length = 0;
    part.byte(TAG_PATH);
    part.blob(entry.root.bytes, 0, entry.root.bytes.length);
    limits.length = 0;
    LIMIT_FIELDS.forEach((name, i) => putNumber(limits, (i + 1) << 3, entry.limits[name]));
    part.byte(TAG_QUOTA);
    part.blob(limits.bytes, 0, limits.length);
    putNumber(part, TAG_COUNT, this.quotas.countOf(entry));
    putNumber(part, TAG_BYTES, this.quotas.bytesOf(entry));
    out.byte(TAG_QUOTAS);
    out.blob(part.bytes, 0, part.length);
  }
}

/** Writes an int64 field. The value -1 takes ten bytes. */
function putNumber(out: RecordWriter, tag: number, value: number): void {
  if (value === 0) {
    return;
  }
  out.byte(tag);
  if (value > 0) {
    out.varint(value);
    return;
  }
  for (let i = 0; i < 9; i += 1) {
    out.byte(0xff);
  }
  out.byte(1);
}
