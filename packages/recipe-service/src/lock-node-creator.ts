import { ELECTION_TAG, nameTag } from '@grove/lock-rules';
import { ErrorCode, causeOf, type HoldRequest } from '@grove/wire';
import type { Confirmation, SessionKey } from './confirmation';
import type { LockNodeRef } from './lock-node-cache';
import { childOf } from './path-queue';
import type { LockNodeKeys } from './lock-node-keys';
import { createLockPath } from './lock-path';
import type { RecipeServicePorts, Result, CallerAuth } from './ports';
import type { TreeCalls } from './tree-calls';

/**
 * Reports that the caller's ID has already been used to create a lock node. If that node still exists, any read at or after `takenZxid`
 * will find it.
 */
export interface IdAlreadyUsed {
  readonly takenZxid: number;
}

export interface CreatedLockNode {
  readonly lockNode: LockNodeRef;
  /** Null if the node belongs to the caller's own session. */
  readonly confirmation: Confirmation | null;
}

/** A request to create a lock node. */
export interface LockNodeRequest {
  readonly request: HoldRequest;
  readonly keys: LockNodeKeys;
  readonly auth: CallerAuth;
  /** Whether the lock path exists. */
  readonly exists: boolean;
  readonly isNeeded: () => boolean;
  readonly done: (result: Result<CreatedLockNode | IdAlreadyUsed>) => void;
}

/**
 * Errors after which it is unknown whether the lock node was created. The session is then left open, and it expires unless a retry of the
 * call continues to use it.
 */
export const UNKNOWN_OUTCOME_CODES: readonly number[] = [ErrorCode.OUTCOMEUNKNOWN, ErrorCode.CONNECTIONLOSS, ErrorCode.OPERATIONTIMEOUT];
/** If creating the lock node fails with one of these errors, the caller's ID cannot be used again. A retry with a new ID may succeed. */
const ID_CONSUMING_CODES: readonly number[] = [ErrorCode.SESSIONEXPIRED, ErrorCode.NONODE];
const NO_BYTES = new Uint8Array(0);

/**
 * Creates lock nodes, in the caller's session or each in a new one. If several replicas serve the same caller concurrently, they all send a create with the
 * same request ID. The first create succeeds, and the state machine then rejects that request ID if any other session uses it. A replica
 * that loses this race closes its session and uses the znode that the winner created.
 */
export class LockNodeCreator {
  /**
   * The lock nodes that are being created, by name prefix. A retry that arrives while its node is being created waits for the same result.
   */
  private readonly inProgress = new Map<string, LockNodeRequest[]>();

  constructor(
    private readonly ports: RecipeServicePorts,
    private readonly calls: TreeCalls,
  ) {}

  make(creation: LockNodeRequest): void {
    const { prefix } = creation.keys;
    const others = this.inProgress.get(prefix);
    if (others !== undefined) {
      others.push(creation);
      return;
    }
    const creations = [creation];
    this.inProgress.set(prefix, creations);
    const done = (result: Result<CreatedLockNode | IdAlreadyUsed>): void => {
      this.inProgress.delete(prefix);
      for (const each of creations) if (each.isNeeded()) each.done(result);
    };
    if (creation.exists) this.open(creation, creations, done);
    else {
      const shouldContinue = (): boolean => creations.some((each) => each.isNeeded());
      createLockPath(this.calls, creation.request.path, creation.auth, shouldContinue, (failure) =>
        failure === null ? this.open(creation, creations, done) : done(failure),
      );
    }
  }

  /**
   * Marks the caller's ID as used. If the caller's first call is still delayed in the network, that call can then no longer create a lock
   * node. The result is null if the ID had not been used before.
   */
  consumeId(
    { path, session }: HoldRequest,
    { requestId }: LockNodeKeys,
    auth: CallerAuth,
    done: (result: Result<IdAlreadyUsed | null>) => void,
  ): void {
    this.calls.do(
      // The result of this `check` operation is irrelevant. The write is sent only so that the cluster records its request ID as used.
      { type: 'multi', parts: [{ type: 'check', path, version: null }] },
      auth,
      ({ code, message, retryAfterMs, zxid }) => {
        if (UNKNOWN_OUTCOME_CODES.includes(code) || code === ErrorCode.THROTTLEDOP) done({ ok: false, code, message, retryAfterMs });
        else done({ ok: true, value: code === ErrorCode.BADARGUMENTS ? { takenZxid: zxid } : null });
      },
      { requestId, ...(session !== undefined && { session, isOwn: true }) },
    );
  }

  private open(creation: LockNodeRequest, creations: readonly LockNodeRequest[], done: LockNodeRequest['done']): void {
    const { engine, clock } = this.ports;
    const { request, keys, auth } = creation;
    if (request.session !== undefined) {
      this.create(creation, request.session, null, done);
      return;
    }
    // Use the current time as the time at which the leader confirmed the session. This is a safe lower bound, because the session is
    // created after this point.
    const atMs = clock.nowMs();
    const opened = (result: Parameters<Parameters<typeof engine.openSession>[1]>[0]): void => {
      if (!result.ok) {
        done(result);
        return;
      }
      const { sessionId, sessionSecret, timeoutMs } = result.value;
      const session = { sessionId, sessionSecret };
      if (creations.some(({ isNeeded }) => isNeeded())) this.create(creation, session, { atMs, timeoutMs }, done);
      else {
        this.close(session);
        done({ ok: false, code: ErrorCode.CONNECTIONLOSS, message: 'the caller has disconnected' });
      }
    };
    engine.openSession(request.timeoutMs, (result) => clock.defer(() => opened(result)), auth.caller, keys.secret, auth.credentials);
  }

  private create(
    { request, keys, auth }: LockNodeRequest,
    session: SessionKey,
    confirmation: Confirmation | null,
    done: LockNodeRequest['done'],
  ): void {
    const kind = request.kind ?? 'exclusive';
    const tag = kind === 'exclusive' && request.election === true ? ELECTION_TAG : nameTag(kind, request.permits);
    const path = childOf(request.path, `${keys.prefix}${tag}`);
    this.calls.do(
      { type: 'create', path, data: request.data ?? NO_BYTES, kind: 'ephemeral', sequential: true },
      auth,
      ({ code, message, retryAfterMs, zxid, result }) => {
        if (result !== null) {
          const lockNode = { znode: result.path, token: result.stat.czxid, sessionId: session.sessionId };
          done({ ok: true, value: { lockNode, confirmation } });
          return;
        }
        // Keep the session if the znode may have been created: the caller may already hold the lock through another replica.
        if (request.session === undefined && !UNKNOWN_OUTCOME_CODES.includes(code)) this.close(session);
        // A failed create also uses up the caller's ID. A create can fail, for example, if the empty lock path was deleted automatically
        // after it was read.
        if (ID_CONSUMING_CODES.includes(code) || causeOf(message) === 'REQUEST_ID_REUSED') done({ ok: true, value: { takenZxid: zxid } });
        else done({ ok: false, code, message, retryAfterMs });
      },
      { session, requestId: keys.requestId, zxidBeforeFirstAttempt: request.zxidBeforeFirstAttempt ?? 0 },
    );
  }

  /** Closes the session. Errors are ignored, because a session that is not closed eventually expires. */
  private close(session: SessionKey): void {
    this.ports.engine.closeSession(session, () => undefined);
  }
}
