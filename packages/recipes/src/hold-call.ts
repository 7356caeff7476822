import { parseLockNode } from './lock-rules';
import { ErrorCode, type ResultOf } from '@grove/wire';
import type { HoldRequest, HoldResponse } from './hold-messages';
import { CONFIRMATION_TIMEOUT_MS, confirmSession, renewalOf, waitMsOf, type Confirmation } from './confirmation';
import type { RecipeServiceDeps } from './deps';
import type { LockNodeRef } from './lock-node-cache';
import type { CreatedLockNode, IdAlreadyUsed } from './lock-node-creator';
import { OTHER_SESSION, deriveLockNodeKeys, idProblem, type LockNodeKeys } from './lock-node-keys';
import { accessVersionOf, childOf, type PathQueue, type QueueListener } from './path-queue';
import { asAuthenticated, type CallerAuth, type Failure, type Result } from './ports';
import { QueueSnapshot } from './queue-snapshot';
import { checkForeignSemaphores } from './semaphore-check';
import { releaseInSession } from './session-release';
import { TaskFailure, awaiting, check, fail, refuse, valueOf, within, type Task } from './task';
import { chargeWait } from './wait-charge';

/** One call per lock node in this interval is exempt from the rate limit, so that the caller's other requests cannot cost it the lock. */
const EXEMPT_INTERVAL_MS = 100;
const RELEASED = 'released';
const NODE_GONE = 'the lock node is gone: either its session expired or the node was deleted';
const ID_ALREADY_USED = 'this ID has already been used, and its lock node no longer exists; retry with a new ID';
const NO_LEADER = { code: ErrorCode.CONNECTIONLOSS, message: 'this replica cannot reach the leader; retry on another replica' };

const UNREAD = QueueSnapshot.of([], 0, false, 0);

type Found = CreatedLockNode & { readonly isCreated?: true };

/** Ends a call with the state LOST. */
class Lost extends Error {}

/**
 * Serves one call of the Hold RPC, which acquires or renews a lock. The steps run strictly in order: find or create the lock node, verify
 * the node and the caller's permission, store changed data, renew the session, and wait for the lock. A call that fails before the renewal
 * step therefore does not renew the session.
 *
 * `validMs` in the response is the length of a period that starts when the call arrives, and ends two thirds of the session timeout after
 * the leader confirmed the session. The caller counts `validMs` from the earlier moment at which it sent the request, so network delay can
 * only make the caller consider the lock expired sooner.
 */
export class HoldCall {
  private readonly keys: LockNodeKeys;
  private readonly arrivedMs: number;
  /** The queue as last read. It is no local variable, because each suspended waiter would then keep its own outdated copy in memory. */
  private order = UNREAD;
  private isDone = false;
  private holds = false;
  private isExempt = false;
  /** The caller's permissions were checked at this version or a later one. */
  private readonly accessVersion: number;
  private readonly charge: () => () => void;

  constructor(
    private readonly deps: RecipeServiceDeps,
    private readonly request: HoldRequest,
    private auth: CallerAuth,
  ) {
    this.keys = deriveLockNodeKeys(request.path, request.id);
    this.arrivedMs = deps.ports.clock.nowMs();
    this.charge = () => chargeWait(deps.ports, 'waiter', request, auth, this.auth.caller?.authenticated);
    this.accessVersion = accessVersionOf(deps.ports, deps.ports.engine.diagnosis.stat(request.path));
  }

  *run(): Task<HoldResponse> {
    const { deps, request, keys } = this;
    let reason = RELEASED;
    try {
      validate(request);
      if (!request.release) return yield* this.acquire();
      yield* request.session === undefined ? this.release() : releaseInSession(deps, request, request.session, keys, this.auth);
    } catch (error) {
      if (!(error instanceof Lost)) throw error;
      reason = error.message;
    } finally {
      this.isDone = true;
    }
    deps.nodeCache.forget(keys.prefix);
    return { state: 'lost', reason };
  }

  private *acquire(): Task<HoldResponse> {
    const { session, keepsSessionAlive, token, waitMs } = this.request;
    const { clock, engine } = this.deps.ports;
    const { caller, credentials } = this.auth;
    if (session !== undefined) {
      const identities = yield* valueOf<readonly string[]>((done) => engine.authenticateInSession(session, caller, credentials, done));
      this.auth = asAuthenticated({ ...this.auth, session }, identities);
    }
    const zxidBefore = engine.appliedZxid;
    const found = yield* this.find();
    const { lockNode } = found;
    // A create that was logged during this call has verified everything. A retry can return an earlier one, whose node may be gone.
    if (!found.isCreated || lockNode.token <= zxidBefore) yield* this.verify(lockNode);
    // A renewal during a long wait would prolong the session of a caller that has frozen meanwhile.
    let confirmation = keepsSessionAlive === true ? null : (found.confirmation ?? (yield* this.confirm(lockNode, token === 0)));
    const isGranted = this.holds || parseLockNode(lockNode.znode)?.kind === 'instance';
    const queued = isGranted ? null : yield* this.waitForLock(lockNode, waitMsOf(waitMs, confirmation?.timeoutMs));
    if (queued !== null) return { state: 'queued', ...lockNode, ...queued, zxid: engine.appliedZxid };
    const known = this.deps.nodeCache.get(this.keys.prefix);
    if (known !== undefined) known.holds = true;
    if (confirmation === null) return { state: 'held', ...lockNode, validMs: 0, nextCallMs: 0, zxid: engine.appliedZxid };
    // The lock must stay valid long enough for the caller to renew it.
    while (clock.nowMs() - confirmation.atMs > confirmation.timeoutMs / 3) confirmation = yield* this.confirm(lockNode);
    return { state: 'held', ...lockNode, ...renewalOf(confirmation, this.arrivedMs), zxid: engine.appliedZxid };
  }

  private *release(): Task<void> {
    const { engine } = this.deps.ports;
    const { secret } = this.keys;
    let sessionId: number;
    try {
      ({ sessionId } = (yield* this.find()).lockNode);
    } catch (error) {
      // A caller that has lost its access cannot look up its lock node, but its ID still authorizes closing the node's session.
      const code = error instanceof TaskFailure ? error.failure.code : ErrorCode.OK;
      sessionId = code === ErrorCode.AUTHFAILED || code === ErrorCode.NOAUTH ? engine.findSession(secret, this.request.token) : 0;
      if (sessionId === 0) throw error;
    }
    yield* this.inSession(
      sessionId,
      RELEASED,
      awaiting<Result<unknown>>((done) => engine.closeSession({ sessionId, sessionSecret: secret }, done)),
    );
  }

  /** Finds the caller's lock node, or creates it in a first call. */
  private *find(): Task<Found> {
    const { token, session } = this.request;
    const known = this.deps.nodeCache.get(this.keys.prefix);
    if (known !== undefined) {
      this.holds = known.holds;
      this.isExempt = this.arrivedMs - known.exemptMs >= EXEMPT_INTERVAL_MS;
      if (this.isExempt) known.exemptMs = this.arrivedMs;
    }
    const found: Found = known === undefined ? yield* this.search() : { lockNode: known.lockNode, confirmation: null };
    const { lockNode } = found;
    if (known === undefined) this.deps.nodeCache.add(this.keys.prefix, lockNode);
    check(token === 0 || token === lockNode.token, `the lock node for this ID has fencing token ${lockNode.token}, not ${token}`);
    check(session === undefined || session.sessionId === lockNode.sessionId, OTHER_SESSION);
    return found;
  }

  private *search(): Task<Found> {
    const { request, keys, auth } = this;
    const { calls, ports, nodeCreator } = this.deps;
    const { token, path, session } = request;
    const prefix = childOf(path, keys.prefix);
    this.isExempt =
      token !== 0 &&
      (session === undefined
        ? ports.engine.findSession(keys.secret, token) !== 0
        : ports.engine.ephemeralsOf(session.sessionId, path).some((each) => each.startsWith(prefix)));
    yield* calls.waitForZxid(token, path, auth, { isExempt: this.isExempt });
    yield* this.checkAccess();
    yield* this.readQueue(token);
    let name = this.order.find(keys.prefix);
    if (name === null && token === 0) {
      const outcome = yield* request.release ? nodeCreator.consumeId(request, keys, auth) : this.create();
      if (outcome !== null && 'lockNode' in outcome) return { ...outcome, isCreated: true };
      // The ID was used before, possibly in a call to another replica.
      if (outcome !== null) {
        yield* this.readQueue(outcome.takenZxid);
        name = this.order.find(keys.prefix);
      }
    }
    if (name === null) throw new Lost(token !== 0 ? NODE_GONE : request.release ? RELEASED : ID_ALREADY_USED);
    const znode = childOf(path, name);
    const { stat } = yield* this.read(znode, auth);
    return { lockNode: { znode, token: stat.czxid, sessionId: stat.ownerSessionId }, confirmation: null };
  }

  private *create(): Task<CreatedLockNode | IdAlreadyUsed> {
    const { request, keys, auth, deps } = this;
    const kind = request.kind ?? 'exclusive';
    refuse(this.order.refusal(kind));
    if (kind !== 'instance' && this.order.hasForeignPermits) yield* checkForeignSemaphores(deps.calls, request.path, this.order.zxid, auth);
    return yield* valueOf((done) =>
      deps.nodeCreator.make({ request, keys, auth, exists: this.order.exists, isNeeded: () => !this.isDone, done }),
    );
  }

  /**
   * Verifies that the lock node still exists and is accessible, and stores changed data. The first read is linearizable, so that a lagging
   * replica does not miss a deletion or a revoked permission that was acknowledged before this call.
   */
  private *verify({ znode, token }: LockNodeRef): Task<void> {
    const { path, data } = this.request;
    const { calls, ports } = this.deps;
    const { caller, credentials, session } = this.auth;
    // Password verification can be slow, and must not count against the time limit for reaching the leader. A call in the caller's own
    // session is already authenticated, and may be anonymous without that session.
    const auth =
      session === undefined
        ? asAuthenticated(this.auth, yield* valueOf((done) => ports.engine.authenticate(caller, credentials, done)))
        : this.auth;
    const details = { linearizable: true, isExempt: this.isExempt };
    const read = yield* within<Omit<Failure, 'ok'>>(ports.clock, CONFIRMATION_TIMEOUT_MS, (done) =>
      calls.do({ type: 'exists', path, watch: false }, auth, done, details),
    );
    if (read?.code === ErrorCode.NONODE) throw new Lost(NODE_GONE);
    if (read?.code !== ErrorCode.OK) fail(read ?? NO_LEADER);
    const stored = yield* this.read(znode, auth);
    // A znode that was deleted and recreated under the same name does not belong to this caller.
    if (stored.stat.czxid !== token) throw new Lost(NODE_GONE);
    if (data === null || (data.length === stored.data.length && data.every((byte, at) => byte === stored.data[at]))) return;
    const { result } = yield* calls.run({ type: 'setData', path: znode, data, version: null }, this.auth, [ErrorCode.NONODE]);
    if (result === null) throw new Lost(NODE_GONE);
  }

  private confirm({ sessionId }: LockNodeRef, isFirst = false): Task<Confirmation> {
    const session = this.request.session ?? { sessionId, sessionSecret: this.keys.secret };
    return this.inSession(sessionId, NODE_GONE, confirmSession(this.deps.ports, session, this.auth.caller, isFirst));
  }

  /** Returns null once the lock is granted, and the caller's position after `waitMs`. Responding sooner would cost a response per release. */
  private *waitForLock({ token }: LockNodeRef, waitMs: number): Task<{ readonly ahead: number; readonly holder: Uint8Array } | null> {
    const { request, keys, auth, deps } = this;
    let queue = yield* this.readQueue(token);
    if (request.token === 0 && this.order.hasForeignPermits) {
      // A permit may have been created between the first check and the lock node.
      yield* checkForeignSemaphores(deps.calls, request.path, token, auth);
      queue = yield* this.readQueue(token);
    }
    // Only the first call is refused. A node that another library creates later must not cost the caller its lock.
    const refusal = (): string | null => (request.token === 0 ? this.order.refusalOf(keys.prefix) : null);
    const isWaiting = (): boolean =>
      (this.order.aheadOf(keys.prefix) ?? 0) > 0 && refusal() === null && this.order.accessVersion <= this.accessVersion;
    let listener: QueueListener | undefined;
    const release = isWaiting() ? this.charge() : null;
    try {
      const remainingMs = this.arrivedMs + waitMs - deps.ports.clock.nowMs();
      const subscribe = (done: (failure: Failure | null) => void): void => {
        const onOrder = (next: QueueSnapshot): void => {
          // Ignore a snapshot that was read before this caller's lock node was created.
          if (next.zxid >= token) this.order = next;
          if (!isWaiting()) done(null);
        };
        queue.subscribe((listener = { onOrder, onFailure: done }), auth);
      };
      const failure = isWaiting() ? yield* within(deps.ports.clock, remainingMs, subscribe) : null;
      if (failure !== null) fail(failure);
    } finally {
      release?.();
      if (listener !== undefined) queue.unsubscribe(listener);
    }
    if (this.order.accessVersion > this.accessVersion) yield* this.checkAccess();
    const ahead = this.order.aheadOf(keys.prefix);
    if (ahead === null) throw new Lost(NODE_GONE);
    refuse(refusal());
    if (ahead === 0) return null;
    const first = { type: 'getData', path: childOf(request.path, this.order.at(0)?.name ?? ''), watch: false } as const;
    // The read omits the caller's session, which it would renew.
    const { result } = yield* deps.calls.run(first, { ...auth, session: undefined }, 'any');
    return { ahead, holder: result?.data ?? new Uint8Array(0) };
  }

  /** Requires READ on the path. The waiters of a path share one list, so that its cost does not depend on how many identities they have. */
  private *checkAccess(): Task<void> {
    yield* this.deps.calls.run({ type: 'exists', path: this.request.path, watch: false }, this.auth, [ErrorCode.NONODE], {
      isExempt: true,
    });
  }

  private readQueue(zxid: number): Task<PathQueue> {
    return valueOf((done) =>
      this.deps.queues.readUnchecked(this.request.path, zxid, (result) => {
        if (result.ok) this.order = result.value.order;
        done(result.ok ? { ok: true, value: result.value.queue } : result);
      }),
    );
  }

  private *read(path: string, auth: CallerAuth): Task<ResultOf<'getData'>> {
    const { result } = yield* this.deps.calls.run({ type: 'getData', path, watch: false }, auth, [ErrorCode.NONODE], {
      isExempt: this.isExempt,
    });
    if (result === null) throw new Lost(NODE_GONE);
    return result;
  }

  /** Runs an operation on the lock node's session. If that has ended, the call ends as LOST with `reason`. */
  private *inSession<T>(sessionId: number, reason: string, operation: Task<Result<T>>): Task<T> {
    const result = yield* operation;
    if (result.ok) return result.value;
    if (result.code !== ErrorCode.SESSIONEXPIRED) fail(result);
    // If the session is a caller's own and this call has omitted it, LOST would hide a node that blocks the queue.
    const { path, session } = this.request;
    check(session !== undefined || this.deps.ports.engine.ephemeralsOf(sessionId, path).length === 0, OTHER_SESSION);
    throw new Lost(reason);
  }
}

function validate({ id, kind, permits, timeoutMs, waitMs, kazooNaming, keepsSessionAlive, session }: HoldRequest): void {
  check(kind !== null, 'this server does not support the requested kind of lock');
  check(kind !== 'semaphore' || permits >= 1, `permits must be at least 1 for a semaphore, not ${permits}`);
  check(
    kazooNaming !== true || (kind !== 'semaphore' && kind !== 'instance'),
    `kazoo naming is for locks and elections, not for the kind ${kind}`,
  );
  check(keepsSessionAlive !== true || session !== undefined, 'keeps_session_alive requires call.session_id');
  check(timeoutMs >= 0 && waitMs >= 0, 'timeout_ms and wait_ms must not be negative');
  refuse(idProblem(id));
}
