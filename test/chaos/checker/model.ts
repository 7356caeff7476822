import { ErrorCode } from '@grove/wire';
import { ReferenceTree, type ReferenceResponse, type ReferenceChange } from '@grove/tree/testing/reference-tree';
import { digestOf, isValidCredential } from './credentials';
import type { Call, Operation, OperationOf, Outcome, Read, Write } from './history';
import { asBytes, asText } from './text';

export interface ModelResponse {
  readonly code: number;
  readonly outcome: Outcome;
}

export interface ModelChange {
  readonly zxid: number;
  readonly kind: 'created' | 'deleted' | 'dataChanged';
  readonly path: string;
  /** The znode's data after the change, or an empty string if the znode was deleted. */
  readonly data: string;
}

/** The caller: its session ID (0 for none) and any additional identities that the call authenticates as. */
export type Caller = Pick<Call, 'identities'> & { readonly session: number };

const MAX_DATA_BYTES = 1024 * 1024 - 1;
/**
 * How far the model advances its clock before it deletes expired znodes. The value is larger than every TTL in the workloads, and larger
 * than the lifetime of an unused container znode.
 */
const REAPED_AFTER_MS = 3_600_000;

/**
 * The model that a history is compared with. Wraps the tree package's reference implementation and treats all sessions as open from the
 * start.
 */
export class Model {
  /** All changes so far that a watch can report, in order. */
  readonly changes: ModelChange[] = [];
  private readonly tree = new ReferenceTree(MAX_DATA_BYTES);
  private readonly opened = new Set<number>();
  private processedChanges = 0;
  private timeMs = 0;

  /** @param address The IP address shared by all clients. */
  constructor(private readonly address = '127.0.0.1') {}

  /** Returns a session's ephemeral znodes in creation order. */
  ephemeralsOf(session: number): readonly string[] {
    return this.tree.ephemerals(session);
  }

  ownerOf(path: string): number {
    return this.tree.stat(path)?.ownerSessionId ?? 0;
  }

  children(path: string): readonly string[] {
    return this.tree.children(path);
  }

  apply(operation: Exclude<Write, { readonly type: 'close' }>, zxid: number, { session, identities = [] }: Caller): ModelResponse {
    this.open(session);
    if (operation.type === 'addAuth' && !isValidCredential(operation)) return { code: ErrorCode.AUTHFAILED, outcome: {} };
    const response = this.tree.write(zxid, this.timeMs, {
      sessionId: session,
      generation: 0,
      sequence: 0,
      acknowledgedSequence: 0,
      operation: asBytes(operation),
      caller: [`ip:${this.address}`, ...identities],
      ...(operation.type === 'addAuth' && { authenticated: [`digest:${digestOf(operation.credential.credential)}`] }),
    });
    this.follow();
    return toModelResponse(response);
  }

  endSession(session: number, zxid: number): void {
    this.open(session);
    this.tree.expire(zxid, this.timeMs, [session], [this.tree.sessions.get(session)?.generation ?? 0]);
    this.follow();
  }

  /**
   * Deletes the container and TTL znodes that the server removed automatically. Checks that the znodes were eligible for removal, but does
   * not check when they were removed.
   */
  reap(paths: readonly string[], zxid: number): void {
    const named = paths.flatMap((path) => {
      const stat = this.tree.stat(path);
      return stat === null ? [] : [{ path, czxid: stat.czxid, mzxid: stat.mzxid }];
    });
    this.timeMs += REAPED_AFTER_MS;
    this.tree.reap(zxid, this.timeMs, named);
    this.follow();
  }

  /** Executes a read against the current state. Pagination is ignored: a request for one page of children returns all children. */
  read(operation: Read, { session, identities = [] }: Caller): ModelResponse {
    this.open(session);
    return toModelResponse(this.tree.read(asBytes<Operation>(operation), session, [`ip:${this.address}`, ...identities]));
  }

  /**
   * Returns a child's entry as it appears in a listing that includes data or Stat. If the caller lacks the READ permission, the entry has
   * only the name.
   */
  child(path: string, { withData = false, withStat = false }: OperationOf<'getChildren'>, caller: Caller): Outcome {
    const { code, outcome } = this.read({ type: 'getData', path, watch: false }, caller);
    return { stat: withStat && code === 0 ? (outcome.stat ?? null) : null, data: withData && code === 0 ? (outcome.data ?? '') : '' };
  }

  private open(session: number): void {
    if (session === 0 || this.opened.has(session)) return;
    this.opened.add(session);
    this.tree.open(session, this.timeMs, [`ip:${this.address}`]);
  }

  private follow(): void {
    for (; this.processedChanges < this.tree.changes.length; this.processedChanges++) {
      const change = this.tree.changes[this.processedChanges];
      if (change !== undefined && triggersWatches(change)) this.changes.push(change);
    }
  }
}

/** ACL changes do not trigger watches. */
function triggersWatches(change: ReferenceChange): change is ReferenceChange & ModelChange {
  return change.kind !== 'aclChanged' && change.kind !== 'sequenceAdvanced';
}

function toModelResponse(response: ReferenceResponse | null): ModelResponse {
  // The reference tree returns null only for a duplicate request. Duplicates cannot occur here, because the model uses no request sequence
  // numbers.
  if (response === null) return { code: ErrorCode.OUTCOMEUNKNOWN, outcome: {} };
  return { code: response.code, outcome: response.result === null ? {} : asText(response.result) };
}
