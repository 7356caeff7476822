import {
  CauseMessage,
  ErrorCode,
  decodeMessage,
  type ExportStep,
  type ImportBatch,
  type ImportChange,
  type ImportedSession,
} from '@grove/wire';
import { POLICY_PATH } from '@grove/access-policy';
import { Feature } from '../feature-level';
import type { SessionExecutor } from '../operations/session-executor';
import type { PolicyZnode } from '../policy/policy-znode';
import { importedSecretHash } from '../state/imported-secret';
import { RESERVED_PATHS, type TreeState } from '../state/tree-state';
import type { EntryView } from '../types';
import { CONFIG_PATH } from './importable';
import { ImportedZnodes } from './imported-znodes';

/** Longest path that an error message quotes in full, in UTF-16 code units. */
const QUOTED_PATH_LENGTH_MAX = 500;
const NOT_IMPORTED = 'this cluster has not imported anything from ZooKeeper';

/** The phase that each step of the return to ZooKeeper enters. */
const NEXT_PHASES = { freeze: 'exporting', cancel: 'finished', handOver: 'importing' } as const;

/** Applies the log entries of an import from ZooKeeper, and of the return. See "Importing ZooKeeper's state" in DESIGN.md. */
export class ImportExecutor {
  /** The message for the error code that `apply` returned. */
  reason = '';
  private readonly znodes: ImportedZnodes;

  constructor(
    private readonly state: TreeState,
    private readonly sessionEntries: SessionExecutor,
    private readonly policyZnode: PolicyZnode,
  ) {
    this.znodes = new ImportedZnodes(state);
  }

  /** Applies one batch and returns an ErrorCode. */
  apply(entry: EntryView): number {
    this.reason = '';
    if (this.state.featureLevel < Feature.zookeeperImport) return ErrorCode.UNIMPLEMENTED;
    const batch = decodeMessage('ImportStateRequest', entry.buffer, entry.operationStart, entry.operationEnd);
    if (batch === null) return ErrorCode.MARSHALLINGERROR;
    const { runId, sequence } = this.state.imports;
    if (runId !== 0 && batch.runId === runId && batch.sequence >= 1 && batch.sequence <= sequence) return ErrorCode.OK;
    const step = this.state.featureLevel >= Feature.zookeeperExport ? batch.exportStep : undefined;
    this.reason = this.whyRefused(batch, step) ?? (step === undefined ? this.applyBatch(batch) : this.applyStep(batch, step)) ?? '';
    return this.reason === '' ? ErrorCode.OK : ErrorCode.BADARGUMENTS;
  }

  private whyRefused({ runId, sequence, sourceZxid }: ImportBatch, step: ExportStep | undefined): string | null {
    const { imports, appliedZxid } = this.state;
    if (runId < 1 || sequence < 1) return 'run_id and sequence must be positive';
    const closed = step === undefined ? whyClosed(this.state, this.policyZnode) : null;
    if (closed !== null) return closed;
    if (sequence !== 1 && runId !== imports.runId) return CauseMessage.IMPORT_TAKEN_OVER;
    if (sequence !== 1 && sequence !== imports.sequence + 1)
      return `expected batch ${imports.sequence + 1}, but received batch ${sequence}`;
    return sourceZxid < appliedZxid ? null : `the cluster's zxid ${appliedZxid} is not above ZooKeeper's zxid ${sourceZxid}`;
  }

  private applyStep({ runId, sequence, changes, finish, lastSourceZxid = 0 }: ImportBatch, step: ExportStep): string | null {
    const { imports } = this.state;
    if (imports.phase === 'none') return NOT_IMPORTED;
    if (changes.length > 0 || finish) return 'export_step cannot be combined with changes or finish';
    if (step !== 'claim') {
      if (sequence === 1) return 'the first step of a run must be a claim';
      if (imports.phase === 'importing') return CauseMessage.IMPORT_HANDED_OVER;
      if (step === 'handOver' && imports.phase !== 'exporting') return 'the cluster must be frozen before a handover';
      imports.phase = NEXT_PHASES[step];
    }
    imports.runId = runId;
    imports.sequence = sequence;
    if (step !== 'handOver') return null;
    // ZooKeeper gives their locks to others after one timeout, so these sessions must not be renewed here.
    this.endOwnSessions();
    imports.finishedZxid = 0;
    imports.lastSourceZxid = lastSourceZxid;
    return null;
  }

  private endOwnSessions(): void {
    for (const session of [...this.state.sessions.values()]) if (session.zookeeperId === null) this.sessionEntries.end(session, true);
  }

  /** Returns the reason why a change is invalid. The changes before it stay applied, so the run cannot continue. */
  private applyBatch({ runId, sequence, changes, finish, lastSourceZxid = 0 }: ImportBatch): string | null {
    const { imports, history, appliedZxid } = this.state;
    imports.phase = 'importing';
    imports.runId = 0;
    imports.sequence = 0;
    // Imported changes are not recorded, so no watch may resume from before this entry.
    history.clear(appliedZxid + 1);
    for (const change of changes) {
      const fault = this.applyChange(change);
      if (fault !== null) return fault;
    }
    imports.runId = runId;
    imports.sequence = sequence;
    if (!finish) return null;
    // The watches of the cluster's own sessions have missed the imported changes. Ending the sessions tells their clients to read again.
    this.endOwnSessions();
    imports.phase = 'finished';
    imports.finishedZxid = appliedZxid;
    if (this.state.featureLevel >= Feature.zookeeperExport) imports.lastSourceZxid = lastSourceZxid;
    return null;
  }

  private applyChange(change: ImportChange): string | null {
    if ('session' in change) return this.openSession(change.session);
    if ('closedSessionId' in change) return this.closeSession(change.closedSessionId);
    if ('znode' in change)
      return change.znode.path === CONFIG_PATH ? null : describe('import', change.znode.path, this.znodes.put(change.znode));
    return change.deletedPath === POLICY_PATH ? null : describe('delete', change.deletedPath, this.znodes.delete(change.deletedPath));
  }

  private openSession({ id, timeoutMs }: ImportedSession): string | null {
    const { imports, sessions, appliedZxid } = this.state;
    if (id === 0n || timeoutMs < 1) return `cannot import ${sessionName(id)}: its ID is 0, or its timeout is not positive`;
    const known = sessions.imported(id);
    if (known !== undefined) return known.timeoutMs === timeoutMs ? null : `${sessionName(id)} was imported with another timeout`;
    // Other sessions take the zxid that opens them as their ID, so any unused number below the current zxid stays unique.
    let ownId = imports.lastSessionId + 1;
    while (sessions.get(ownId) !== undefined) ownId += 1;
    if (ownId >= appliedZxid) return `cannot import ${sessionName(id)}: no session ID below zxid ${appliedZxid} is left`;
    imports.lastSessionId = ownId;
    this.sessionEntries.add(ownId, timeoutMs, importedSecretHash(id));
    return null;
  }

  private closeSession(id: bigint): string | null {
    const session = this.state.sessions.imported(id);
    if (session === undefined) return null;
    if (session.ephemeralCount > 0) return `cannot close ${sessionName(id)}: it still owns ephemeral znodes`;
    this.sessionEntries.end(session, false);
    return null;
  }
}

/** Returns the reason why this cluster accepts no further batch of any run, or null. */
export function whyClosed({ imports, store }: TreeState, policyZnode: PolicyZnode): string | null {
  if (imports.phase === 'finished') return CauseMessage.IMPORT_FINISHED;
  if (imports.phase === 'exporting') return CauseMessage.IMPORT_RETURNING;
  const own = imports.phase === 'none' ? store.znodeCount - RESERVED_PATHS.length - (policyZnode.row === 0 ? 0 : 1) : 0;
  return own > 0 ? `this cluster is not empty (znodes of its own: ${own}); import into a new cluster` : null;
}

function describe(action: string, path: string, fault: string | null): string | null {
  return fault === null ? null : `cannot ${action} znode ${JSON.stringify(path.slice(0, QUOTED_PATH_LENGTH_MAX))}: ${fault}`;
}

function sessionName(id: bigint): string {
  return `session 0x${BigInt.asUintN(64, id).toString(16)}`;
}
