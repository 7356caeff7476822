import { ErrorCode, OperationField } from '@grove/wire';
import type { TreeState } from '../state/tree-state';
import type { AuditedOperation, Auditor } from '../types';
import type { AccessCheck } from './access-check';
import { CHECK_FIELD, CHECK_NOT_EXISTS_FIELD, isRead, type Operation } from './operation';

const NAMES: string[] = Array.from({ length: 64 }, () => 'unknown');
for (const [name, field] of Object.entries({ ...OperationField, check: CHECK_FIELD, checkNotExists: CHECK_NOT_EXISTS_FIELD })) {
  NAMES[field] = name;
}

/** Reports writes and refused reads as the tree has decoded them, so that the audit log cannot name another path than the one that changed. */
export class OperationAudit {
  auditor: Auditor | null = null;
  /** The entry at hand is to be reported. */
  isOn = false;
  /** The paths that its sequential creates have made. */
  private readonly madePaths = new Map<Operation, Uint8Array>();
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

  /** A sequential create has made this row. */
  made(operation: Operation, row: number): void {
    if (this.isOn) this.madePaths.set(operation, this.state.store.pathOf(row).slice());
  }

  /** The writes of a multi that succeeded, or the part that made it fail. */
  multi(buffer: Uint8Array, executed: readonly Operation[], code: number, sessionId: number): void {
    const changes = (part: Operation): boolean => part.field >= OperationField.create && !isRead(part.field);
    for (const part of code === ErrorCode.OK ? executed.filter(changes) : executed.slice(-1)) this.write(buffer, part, code, sessionId);
  }

  write(buffer: Uint8Array, operation: Operation, code: number, sessionId: number): void {
    this.record(buffer, operation, code, sessionId, this.state.timeMs);
  }

  failedRead(buffer: Uint8Array, operation: Operation, code: number, sessionId: number): void {
    // Without an address the replica reads for itself.
    if (code === ErrorCode.NOAUTH && this.auditor !== null && this.access.principal.address !== '') {
      this.record(buffer, operation, code, sessionId, 0);
    }
  }

  private record(buffer: Uint8Array, operation: Operation, code: number, sessionId: number, timeMs: number): void {
    const { report } = this;
    const made = operation.sequential && code === ErrorCode.OK ? this.madePaths.get(operation) : undefined;
    if (made !== undefined) this.madePaths.delete(operation);
    report.principal = this.access.principal;
    report.sessionId = sessionId;
    report.zxid = this.state.appliedZxid;
    report.timeMs = timeMs;
    report.operation = operation.subtree ? 'deleteSubtree' : (NAMES[operation.field] ?? 'unknown');
    report.code = code;
    report.buffer = made ?? buffer;
    report.pathStart = made === undefined ? operation.pathStart : 0;
    report.pathEnd = made === undefined ? operation.pathEnd : made.length;
    this.auditor?.record(report);
  }
}
