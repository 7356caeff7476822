import type { DiffRequest, DiffResponse, Operation, UnaryAnswer, UnaryKind } from '@grove/wire';

export type RestoreOperation = Extract<Operation, { readonly type: UnaryKind }>;

export interface RestoreDeps {
  /** Runs `HistoryQueries.diffForRestore` as the caller. All calls of one restore must use the same current state. */
  diff(request: DiffRequest): AsyncIterable<DiffResponse>;
  /**
   * Executes one operation as the caller. Operations must take effect in the order of the calls. This must keep working after the caller
   * has cancelled, until the restore's iterator has returned, because the restore then replaces its temporary ACLs.
   */
  execute(operation: RestoreOperation): Promise<UnaryAnswer<UnaryKind>>;
}
