import { ErrorCode, OperationField, type OperationReader } from '@grove/wire';
import type { Session } from '../state/session-table';
import type { TreeState } from '../state/tree-state';
import { UndoLog } from '../state/undo-log';
import { MULTI_READ_BYTES_MAX } from '../tree-limits';
import type { ResponseEncoder } from './response-encoder';
import type { CommandExecutor } from './command-executor';
import { MultiResults } from './multi-results';
import { isRead } from './operation';
import type { OperationAudit } from './operation-audit';

/** Applies a multi atomically under one zxid (P3). */
export class MultiExecutor {
  private readonly undo: UndoLog;
  private readonly results = new MultiResults();

  constructor(
    private readonly state: TreeState,
    private readonly commands: CommandExecutor,
    private readonly encoder: ResponseEncoder,
    private readonly audit: OperationAudit,
  ) {
    this.undo = new UndoLog(state.store);
  }

  /**
   * Executes the multi and leaves the response in the encoder. Its reads fail if the responses that sessions have not
   * acknowledged exceed `storedBytesMax`.
   */
  execute(
    zxid: number,
    buffer: Uint8Array,
    { parts, partCount }: OperationReader,
    session: Session | null,
    storedBytesMax: number,
  ): number {
    const { encoder, commands, undo, results, state } = this;
    if (partCount > state.options.maxMultiParts) {
      encoder.begin(zxid, ErrorCode.BADARGUMENTS, 'the multi contains too many operations');
      return ErrorCode.BADARGUMENTS;
    }
    results.reset();
    let code: number = ErrorCode.OK;
    commands.undo = undo;
    for (let i = 0; i < partCount && code === ErrorCode.OK; i += 1) {
      const part = parts[i];
      if (part === undefined) {
        break;
      }
      undo.part = i;
      if (isRead(part.field)) {
        state.quotas.flushStats(undo);
      }
      code = commands.execute(buffer, part, session);
      if (code === ErrorCode.OK && isRead(part.field)) {
        if (state.sessions.storedResponses.bytes > storedBytesMax) {
          code = ErrorCode.THROTTLEDOP;
        } else if (!results.read(part, commands.row, encoder, MULTI_READ_BYTES_MAX)) {
          code = ErrorCode.DATATOOLARGE;
        }
      } else if (code === ErrorCode.OK) {
        if (part.sequential) this.audit.recordCreatedPath(part, commands.row);
        results.succeeded(part, commands.row, commands.deletion.deleted, encoder);
      }
      if (code !== ErrorCode.OK) {
        results.failed(partCount, i, code);
      }
    }
    commands.undo = null;
    if (code === ErrorCode.OK) {
      undo.commit(zxid, state.history);
    } else {
      undo.rollBack();
    }
    if (this.audit.isEnabled)
      this.audit.multi(buffer, parts.slice(0, code === ErrorCode.OK ? partCount : undo.part + 1), code, session?.id ?? 0);
    encoder.begin(zxid, code, commands.reason);
    encoder.rawResult(OperationField.multi, results.bytes, results.length);
    return code;
  }
}
