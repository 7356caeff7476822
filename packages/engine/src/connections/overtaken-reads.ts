import { ErrorCode, OperationField, encodeResponse, type ReadAtRequest, type RequestView } from '@grove/wire';
import { QueryPermissions } from '../authentication/query-permissions';
import type { Context } from '../context';
import { identityName, withSessionIdentities } from '../fairness/identity-name';
import type { PastZnodes } from '../ports';
import { readPast, type PastResponse } from '../reads/past-read';
import { readWork, type WaitingReader } from '../reads/read-budget';
import { resultFieldOf, zxidOf } from '../responses/empty-response';
import { HeldRequests } from './held-requests';
import { wasRejected } from './request-gate';
import type { SessionConnection } from './session-connection';
import { isWatchOperation } from './watch-operations';

/** The session's later requests wait for the disk history, so a connection stops using it this long after its first query. */
const QUERIES_MS_MAX = 15_000;
/** No further response is prepared while the prepared ones have this many bytes. */
const PREPARED_BYTES_MAX = 1024 * 1024;
/** The number of change records whose scan costs as much as reading one znode. */
const RECORDS_PER_ROW = 16;

const READ_OVERTAKEN =
  'the connection was lost before this read was answered, a later write of this client was already applied, and the replica cannot read the state from before that write; read again for the current value';

/** A request that takes effect as of `zxid`. `past` is null if the request returns nothing of the tree. */
export interface OvertakenRead {
  readonly zxid: number;
  readonly past: PastResponse | null;
}

export function impossibleAt(zxid: number): PastResponse {
  const code = ErrorCode.READOVERTAKEN;
  return { code, answer: encodeResponse({ zxid, code, message: READ_OVERTAKEN }), watch: null };
}

/**
 * Prepares the responses to the reads that a client resends after a later write of its session was applied. Such a read returns the state
 * just before that write (P2). It then passes through the session's queue like any read, which takes the response from here.
 *
 * While a response is being prepared, the session's later requests are held. They are not queued, because a queued write would make the
 * apply loop wait for the disk.
 */
export class OvertakenReads implements WaitingReader {
  private readonly prepared = new Map<number, OvertakenRead>();
  private preparedBytes = 0;
  private readonly held: HeldRequests;
  /** The running query on the disk history. */
  private query: { readonly cancel: () => void; readonly finish: (znodes: PastZnodes) => void } | null = null;
  private deadlineMs = Infinity;
  /** The stored responses up to `sequence` have been searched, and the last addAuth among them has the sequence number `found`. */
  private readonly logins = { sequence: 0, found: 0 };

  constructor(
    private readonly context: Context,
    private readonly connection: SessionConnection,
  ) {
    this.held = new HeldRequests(context);
  }

  get identity(): string {
    return this.connection.identity;
  }

  /** Returns true if the request may proceed. Otherwise it is held, and is passed to the connection again later. */
  admits(frame: Uint8Array, request: RequestView): boolean {
    if (this.held.isEmpty && this.prepare(frame, request)) return true;
    if (!this.held.push(frame, request))
      this.connection.end(ErrorCode.THROTTLEDOP, 'too many requests are waiting for a read of the history');
    return false;
  }

  /** Removes and returns the prepared response to a request, if it is overtaken. */
  take(id: number): OvertakenRead | undefined {
    const read = this.prepared.get(id);
    if (read === undefined) return undefined;
    this.prepared.delete(id);
    this.count(-(read.past?.answer.length ?? 0));
    if (!this.held.isEmpty) this.context.readBudget.wait(this);
    return read;
  }

  drain(): void {
    if (this.query === null) for (const { frame, request } of this.held.take()) this.connection.takeRequest(frame, request);
  }

  /** Called periodically. */
  checkProgress(nowMs: number): void {
    if (nowMs <= this.deadlineMs) return;
    this.query?.cancel();
    this.query?.finish('unavailable');
  }

  abort(): void {
    this.query?.cancel();
    this.query = null;
    this.held.take();
    this.prepared.clear();
    this.count(-this.preparedBytes);
    this.context.readBudget.forget(this);
  }

  /** Returns false if the request has to wait. */
  private prepare(frame: Uint8Array, request: RequestView): boolean {
    const { id, nextWriteSequence, operationField: field } = request;
    if (nextWriteSequence === 0 || field < OperationField.exists || field === OperationField.setWatches || this.prepared.has(id))
      return true;
    const { tree, readBudget } = this.context;
    const zxid = this.positionBefore(nextWriteSequence);
    if (zxid === null) return true;
    if (wasRejected(frame) || field === OperationField.sync || isWatchOperation(field)) return this.keep(id, zxid, null);
    const hasNewPermissions = (tree.callers.policy?.zxid ?? 0) > zxid || this.hasLoginFrom(nextWriteSequence);
    if (zxid === 0 || request.minZxid > zxid || hasNewPermissions) return this.keep(id, zxid, impossibleAt(zxid));
    if (this.preparedBytes >= PREPARED_BYTES_MAX) return false;
    if (readBudget.isSpent) {
      readBudget.wait(this);
      return false;
    }
    const records = tree.history.nextPosition - tree.history.positionAfter(zxid, 0);
    readBudget.spend(readWork(records / RECORDS_PER_ROW, 0));
    const steps = readPast(tree, this.connection.reader, frame.subarray(request.operationStart, request.operationEnd), zxid);
    const advance = (znodes: PastZnodes): boolean => {
      const step = steps.next(znodes);
      if (step.done === true) return this.keep(id, zxid, step.value ?? impossibleAt(zxid));
      return !this.startQuery(step.value, advance) && advance('unavailable');
    };
    return advance([]);
  }

  /** Returns the zxid just before a write, 0 if that is unknown, or null if the session's queue orders the read before the write. */
  private positionBefore(sequence: number): number | null {
    const { tree } = this.context;
    const { sessionId, isLive } = this.connection;
    // Only an attach through the log stops the writes of earlier connections. Without a leader, they may be applied at any time.
    if (sequence > (tree.session(sessionId)?.lastSequence ?? Infinity)) return isLive ? null : tree.appliedZxid;
    const response = tree.storedResponse(sessionId, sequence);
    return response === null ? 0 : zxidOf(response) - 1;
  }

  /** Returns true if an applied write with this or a higher sequence number has added an identity to the session. */
  private hasLoginFrom(sequence: number): boolean {
    const { logins } = this;
    for (let next = Math.max(sequence, logins.sequence + 1); ; next += 1) {
      const response = this.context.tree.storedResponse(this.connection.sessionId, next);
      if (response === null) return logins.found >= sequence;
      logins.sequence = next;
      if (resultFieldOf(response) === OperationField.addAuth) logins.found = next;
    }
  }

  /** Returns false if the disk history cannot be used. */
  private startQuery(request: ReadAtRequest, onResult: (znodes: PastZnodes) => void): boolean {
    const { context, connection } = this;
    const port = context.ports.pastStates;
    this.deadlineMs = Math.min(this.deadlineMs, context.nowMs() + QUERIES_MS_MAX);
    if (port === undefined || context.nowMs() > this.deadlineMs) return false;
    const permissions = new QueryPermissions(context.tree, connection.reader);
    const finish = (znodes: PastZnodes): void => {
      this.query = null;
      onResult(permissions.isCurrent(context.tree) ? znodes : 'unavailable');
      context.readBudget.wait(this);
    };
    const identity = identityName(withSessionIdentities(context.tree, connection.reader));
    this.query = { finish, cancel: port.read(request, { ...permissions.view, isOvertakenRead: true }, identity, finish) };
    return true;
  }

  private keep(id: number, zxid: number, past: PastResponse | null): true {
    this.prepared.set(id, { zxid, past });
    this.count(past?.answer.length ?? 0);
    return true;
  }

  private count(bytes: number): void {
    this.preparedBytes += bytes;
    this.context.requestMemory.bytes += bytes;
  }
}
