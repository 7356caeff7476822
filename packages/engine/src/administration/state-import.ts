import type { Outcome, ReadCaller } from '@grove/tree';
import {
  CauseMessage,
  EntryKind,
  ErrorCode,
  IMPORT_SOURCE_ZXID_MAX,
  encodeMessage,
  encodeUtf8,
  type ImportBatch,
  type ImportedZnode,
} from '@grove/wire';
import type { MembershipCall, SessionResult } from '../api';
import type { Context } from '../context';
import { skipFor } from '../log/index-skip';
import { messageOf } from '../responses/empty-response';
import { failureOf } from '../unary/pending-calls';
import { LINEARIZABLE } from '../unary/unary-calls';

type ImportResult = SessionResult<{ zxid: number }>;

/**
 * A batch while it waits for its commit. No callback may retain the decoded changes meanwhile: they would move to the old generation, and
 * cause frequent major garbage collections.
 */
interface PreparedBatch extends Omit<ImportBatch, 'changes'> {
  readonly payload: Uint8Array;
  readonly limitRefusal: ImportResult | null;
  readonly addsData: boolean;
}

/** The call's name in the audit log. */
const OPERATION = 'importState';
const IMPORTED_WITHOUT_EVENTS = 'an import from ZooKeeper has changed the tree without watch events: read it again, then start a new watch';
const PHASE_MESSAGES = {
  importing: 'ZooKeeper is authoritative; writes are rejected until an import from ZooKeeper finishes',
  finished: 'the import from ZooKeeper has finished, and the cluster accepts writes',
  exporting: 'the return to ZooKeeper has begun; writes are rejected',
} as const;
const PATH_SHOWN_MAX = 100;

/**
 * Implements the ImportState RPC on any replica. A batch is forwarded like any write, so it survives leader changes. The leader skips log
 * indexes for it if necessary (`index-skip.ts`), and the tree ignores a batch that is repeated.
 */
export class StateImport {
  private phase = this.context.tree.imports.phase;

  constructor(private readonly context: Context) {}

  /** Handles the steps of a migration from or to ZooKeeper. Called after every change of the state. */
  checkPhase(): void {
    const { phase } = this.context.tree.imports;
    if (phase === this.phase) return;
    const { host, ledger, sessions, startup, tree, watchStreams } = this.context;
    // An import produces no events. The tree ends the sessions that missed them, but does not know the Watch streams. Those that
    // wait to start have missed nothing, and mirrors start again.
    if (phase === 'importing' || this.phase === 'importing' || this.phase === 'none')
      watchStreams.end(ErrorCode.COMPACTED, IMPORTED_WITHOUT_EVENTS, ({ position, mirror }) => position >= 0 && mirror === null);
    this.phase = phase;
    if (phase !== 'none')
      host.log('info', PHASE_MESSAGES[phase], { zxid: tree.appliedZxid, znodes: tree.znodeCount, sessions: tree.sessionCount });
    // A later leader must not deduct the silence from before the change.
    ledger.clear();
    sessions.leadership?.onImportPhaseChanged();
    startup.onImportPhaseChanged();
  }

  submit(call: MembershipCall, batch: ImportBatch, done: (result: ImportResult) => void): void {
    const { unary } = this.context;
    const fail = failureOf(done);
    unary.resolveCaller(call, fail, (caller) => {
      if (unary.permitsSuperuser(OPERATION, caller)) this.forward(caller, this.prepare(batch), done);
      else fail(ErrorCode.NOAUTH, CauseMessage.SUPERUSER_REQUIRED);
    });
  }

  private prepare(batch: ImportBatch): PreparedBatch {
    const { changes, ...header } = batch;
    let limitRefusal: ImportResult | null = null;
    for (const change of changes) if ('znode' in change) limitRefusal ??= this.limitRefusalOf(change.znode);
    const addsData = changes.some((change) => 'znode' in change || 'session' in change);
    // Encoding the batch again leaves out the credentials and any unknown fields.
    return { ...header, payload: encodeMessage('ImportStateRequest', { ...batch, call: null }), limitRefusal, addsData };
  }

  private forward(caller: ReadCaller, batch: PreparedBatch, done: (result: ImportResult) => void): void {
    const { unary } = this.context;
    const fail = failureOf(done);
    // A refusal is final, so it must not be based on a stale access policy.
    unary.whenFresh(LINEARIZABLE, fail, () => {
      // A run may have many thousands of batches. Its first and last are audited, and so is every denied call.
      const isAudited = batch.sequence === 1 || batch.finish || batch.exportStep !== undefined;
      const isPermitted = unary.permitsSuperuser(OPERATION, caller, isAudited);
      const refusal = isPermitted ? this.refusalOf(batch) : refused(ErrorCode.NOAUTH, CauseMessage.SUPERUSER_REQUIRED);
      if (refusal !== null) done(refusal);
      else unary.pending.submitAlone(EntryKind.import, batch.payload, (zxid, outcome) => done(resultOf(zxid, outcome)), fail);
    });
  }

  private refusalOf(batch: PreparedBatch): ImportResult | null {
    const { admission } = this.context;
    const { tree } = this.context;
    // The leader would skip indexes before the tree could refuse the step.
    if (batch.exportStep !== undefined && (tree.imports.phase === 'none' || batch.sourceZxid !== 0))
      return refused(ErrorCode.BADARGUMENTS, 'export_step requires a cluster that has imported from ZooKeeper, and no source_zxid');
    if (batch.sourceZxid > IMPORT_SOURCE_ZXID_MAX) {
      return refused(
        ErrorCode.BADARGUMENTS,
        `ZooKeeper's zxid 0x${batch.sourceZxid.toString(16)} is above 0x${IMPORT_SOURCE_ZXID_MAX.toString(16)}, which leaves too few zxids below Grove's limit of 2^53; copy the data with grove import instead`,
      );
    }
    // The tree would refuse the batch too, but only after the skip had changed the zxids of a cluster that is in use.
    const closed = skipFor(batch.sourceZxid, tree.appliedZxid) === null ? null : tree.imports.whyClosed();
    if (closed !== null) return refused(ErrorCode.BADARGUMENTS, closed);
    if (batch.limitRefusal !== null) return batch.limitRefusal;
    const message = admission.importRefusal(batch.addsData);
    return message === null ? null : { ok: false, code: ErrorCode.THROTTLEDOP, message, retryAfterMs: admission.retryAfterMs() };
  }

  private limitRefusalOf({ path, data }: ImportedZnode): ImportResult | null {
    const { maxDataBytes, maxPathBytes } = this.context.options;
    // A UTF-16 code unit takes at most three bytes in UTF-8.
    const pathBytes = path.length * 3 <= maxPathBytes ? 0 : encodeUtf8(path).length;
    if (pathBytes > maxPathBytes) {
      return refused(
        ErrorCode.BADARGUMENTS,
        `the path of znode ${shown(path)} has ${pathBytes} bytes, but the limit is ${maxPathBytes}; raise --path-max-bytes on every replica`,
      );
    }
    if (data === null || data.length <= maxDataBytes) return null;
    return refused(
      ErrorCode.DATATOOLARGE,
      `znode ${shown(path)} has ${data.length} bytes of data, but the limit is ${maxDataBytes}; raise --data-max-bytes on every replica`,
    );
  }
}

function refused(code: number, message: string): ImportResult {
  return { ok: false, code, message };
}

function resultOf(zxid: number, { code, answer }: Outcome): ImportResult {
  return code === ErrorCode.OK ? { ok: true, value: { zxid } } : refused(code, messageOf(answer));
}

/** Shortens a path, so that the remedy still fits in the error message of a gRPC status. */
function shown(path: string): string {
  return path.length <= PATH_SHOWN_MAX ? path : `${path.slice(0, PATH_SHOWN_MAX)}…`;
}
