import { ErrorCode, OperationField, type OperationView } from '@grove/wire';
import type { TreeState } from '../state/tree-state';
import type { AuditedOperation, Auditor } from '../types';
import type { AccessCheck } from './access-check';
import { CHECK_FIELD, CHECK_NOT_EXISTS_FIELD, isRead } from './operation';

const NAMES: string[] = Array.from({ length: 64 }, () => 'unknown');
for (const [name, field] of Object.entries({ ...OperationField, check: CHECK_FIELD, checkNotExists: CHECK_NOT_EXISTS_FIELD })) {
  NAMES[field] = name;
}

/**
 * Reports writes and denied reads to the audit log. Uses the same decoded operation that the tree executed, so the audit log always names
 * the path that was actually affected.
 */
export class OperationAudit {
  auditor: Auditor | null = null;
  /** True if the current entry is audited. */
  isEnabled = false;
  /** The paths produced by the current entry's sequential creates. */
  private readonly createdPaths = new Map<OperationView, Uint8Array>();
  private readonly report: AuditedOperation;

  constructor(
    private readonly state: TreeState,
    private readonly access: AccessCheck,
  ) {
    const { principal } = access;
    this.report = {
      principal,
      sessionId: 0,
      zxid: 0,
      timeMs: 0,
      operation: '',
      code: 0,
      buffer: new Uint8Array(0),
      pathStart: 0,
      pathEnd: 0,
    };
  }

  /** Records the path produced by a sequential create. */
  recordCreatedPath(operation: OperationView, row: number): void {
    if (this.isEnabled) this.createdPaths.set(operation, this.state.store.pathOf(row).slice());
  }

  /** Reports each write of a successful multi. For a failed multi, reports the operation that caused the failure. */
  multi(buffer: Uint8Array, executed: readonly OperationView[], code: number, sessionId: number): void {
    const changes = (part: OperationView): boolean => part.field >= OperationField.create && !isRead(part.field);
    for (const part of code === ErrorCode.OK ? executed.filter(changes) : executed.slice(-1)) this.write(buffer, part, code, sessionId);
  }

  write(buffer: Uint8Array, operation: OperationView, code: number, sessionId: number): void {
    this.record(buffer, operation, code, sessionId, this.state.timeMs);
  }

  failedRead(buffer: Uint8Array, operation: OperationView, code: number, sessionId: number): void {
    // Internal reads by the replica itself have no caller address and are not audited.
    if (code === ErrorCode.NOAUTH && this.auditor !== null && this.access.principal.address !== '') {
      this.record(buffer, operation, code, sessionId, 0);
    }
  }

  private record(buffer: Uint8Array, operation: OperationView, code: number, sessionId: number, timeMs: number): void {
    const { report } = this;
    const recordCreatedPath = operation.sequential && code === ErrorCode.OK ? this.createdPaths.get(operation) : undefined;
    if (recordCreatedPath !== undefined) this.createdPaths.delete(operation);
    report.principal = this.access.principal;
    report.sessionId = sessionId;
    report.zxid = this.state.appliedZxid;
    report.timeMs = timeMs;
    report.operation = operation.subtree ? 'deleteSubtree' : (NAMES[operation.field] ?? 'unknown');
    report.code = code;
    report.buffer = recordCreatedPath ?? buffer;
    report.pathStart = recordCreatedPath === undefined ? operation.pathStart : 0;
    report.pathEnd = recordCreatedPath === undefined ? operation.pathEnd : recordCreatedPath.length;
    this.auditor?.record(report);
  }
}
