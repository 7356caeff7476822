import type { TimerHandle } from '@grove/engine';
import { parseLockNode } from '@grove/lock-rules';
import { ErrorCode, type HoldRequest, type HoldResponse, type UnaryAnswer } from '@grove/wire';
import { CONFIRMATION_TIMEOUT_MS, confirmSession, renewalOf, waitMsOf, type Confirmation } from './confirmation';
import type { LockNodeRef } from './lock-node-cache';
import type { CreatedLockNode, IdAlreadyUsed } from './lock-node-creator';
import type { RecipeServiceDeps } from './deps';
import { childOf, type PathQueue, type QueueListener } from './path-queue';
import type { QueueView } from './path-queues';
import { OTHER_SESSION, deriveLockNodeKeys, idProblem, type LockNodeKeys } from './lock-node-keys';
import type { QueueSnapshot } from './queue-snapshot';
import { checkForeignSemaphores } from './semaphore-check';
import { releaseInSession } from './session-release';
import { asAuthenticated, type Failure, type Result, type CallerAuth } from './ports';

type CallOutcome = Pick<UnaryAnswer<'exists'>, 'code' | 'message' | 'retryAfterMs'>;

/** One call per lock node in this interval is exempt from the rate limit, so that the caller's other requests cannot cost it the lock. */
const EXEMPT_INTERVAL_MS = 100;
const RELEASED = 'released';
const NODE_GONE = 'the lock node is gone: either its session expired or the node was deleted';
const ID_ALREADY_USED = 'this ID has already been used, and its lock node no longer exists; retry with a new ID';
const NO_BYTES = new Uint8Array(0);

/**
 * Serves one call of the Hold RPC, which acquires or renews a lock. The steps run strictly in order: find or create the lock node, verify
 * the node and the caller's permission, store changed data, renew the session, and wait for the lock. A call that fails before the renewal
 * step therefore does not renew the session.
 *
 * `validMs` in the response is the length of a period that starts when the call arrives, and ends two thirds of the session timeout after
 * the leader confirmed the session. The caller counts `validMs` from the earlier moment at which it sent the request, so network delay can
 * only make the caller consider the lock expired sooner.
 */
export class HoldCall implements QueueListener {
  private readonly keys: LockNodeKeys;
  private readonly arrivedMs: number;
  private isDone = false;
  private lockNode: LockNodeRef | null = null;
  private queue: PathQueue | null = null;
  private order: QueueSnapshot | null = null;
  private confirmation: Confirmation | null = null;
  private holds = false;
  private timer: TimerHandle | null = null;
  private hasWaited = false;
  private isExempt = false;

  constructor(
    private readonly deps: RecipeServiceDeps,
    private readonly request: HoldRequest,
    private auth: CallerAuth,
    private readonly reply: (result: Result<HoldResponse>) => void,
  ) {
    this.keys = deriveLockNodeKeys(request.path, request.id);
    this.arrivedMs = deps.ports.clock.nowMs();
  }

  start(): void {
    const problem = validateRequest(this.request);
    if (problem !== null) {
      this.fail({ ok: false, code: ErrorCode.BADARGUMENTS, message: problem });
      return;
    }
    const { deps, request, keys, auth } = this;
    const { session } = request;
    if (session === undefined) this.lookUp();
    else if (request.release) {
      const released = this.onSuccess(() => this.lose(RELEASED));
      releaseInSession(deps, request, session, keys, auth, released);
    } else {
      const authenticated = this.onSuccess((identities: readonly string[]) => {
        this.auth = asAuthenticated(auth, identities);
        this.lookUp();
      });
      deps.ports.engine.authenticateInSession(session, auth.caller, auth.credentials, authenticated);
    }
  }

  private lookUp(): void {
    const known = this.deps.nodeCache.get(this.keys.prefix);
    if (known === undefined) this.find();
    else {
      this.holds = known.holds;
      this.isExempt = this.arrivedMs - known.exemptMs >= EXEMPT_INTERVAL_MS;
      if (this.isExempt) known.exemptMs = this.arrivedMs;
      this.onNodeFound(known.lockNode);
    }
  }

  /** Stops the call after the caller has disconnected. Operations already started run to completion. */
  cancel(): void {
    this.end();
  }

  private find(): void {
    const { calls, ports } = this.deps;
    const { token, path, session } = this.request;
    const prefix = childOf(path, this.keys.prefix);
    this.isExempt =
      token !== 0 &&
      (session === undefined
        ? ports.engine.findSession(this.keys.secret, token) !== 0
        : ports.engine.ephemeralsOf(session.sessionId, path).some((each) => each.startsWith(prefix)));
    calls.waitForZxid(
      token,
      path,
      this.auth,
      this.onSuccess(() => this.readQueue(token, (seen) => this.onQueueRead(seen))),
      { isExempt: this.isExempt },
    );
  }

  private readQueue(zxid: number, callback: (seen: QueueView) => void): void {
    this.deps.queues.read(this.request.path, zxid, this.auth, this.onSuccess(callback));
  }

  private onQueueRead({ order }: QueueView): void {
    const { request, keys, deps } = this;
    const name = order.find(keys.prefix);
    if (name !== null) this.readLockNode(name);
    else if (request.token !== 0) this.lose(NODE_GONE);
    else if (request.release) {
      const spent = this.onSuccess((taken: IdAlreadyUsed | null) =>
        taken === null ? this.lose(RELEASED) : this.findExistingNode(taken, RELEASED),
      );
      deps.nodeCreator.consumeId(request, keys, this.auth, spent);
    } else this.createNode(order);
  }

  private createNode(order: QueueSnapshot): void {
    const { request, keys, auth, deps } = this;
    const kind = request.kind ?? 'exclusive';
    const message = order.refusal(kind);
    if (message !== null) {
      this.fail({ ok: false, code: ErrorCode.BADARGUMENTS, message });
      return;
    }
    const done = this.onSuccess((created: CreatedLockNode | IdAlreadyUsed) =>
      'lockNode' in created ? this.onCreated(created) : this.findExistingNode(created, ID_ALREADY_USED),
    );
    const create = (): void => deps.nodeCreator.make({ request, keys, auth, exists: order.exists, isNeeded: () => !this.isDone, done });
    if (kind === 'instance' || !order.hasForeignPermits) create();
    else checkForeignSemaphores(deps.calls, request.path, order.zxid, auth, this.onSuccess(create));
  }

  private onCreated({ lockNode, confirmation }: CreatedLockNode): void {
    this.deps.nodeCache.add(this.keys.prefix, lockNode);
    this.lockNode = lockNode;
    this.confirmation = confirmation;
    // In the caller's session, the result can be that of an earlier attempt, whose node may have been deleted since.
    if (confirmation === null) this.onNodeFound(lockNode);
    else this.waitForLock(lockNode);
  }

  /** Looks for the existing lock node of a caller whose ID has already been used, possibly in a call to another replica. */
  private findExistingNode({ takenZxid }: IdAlreadyUsed, reason: string): void {
    this.readQueue(takenZxid, ({ order }) => {
      const name = order.find(this.keys.prefix);
      if (name === null) this.lose(reason);
      else this.readLockNode(name);
    });
  }

  private readLockNode(name: string): void {
    const znode = childOf(this.request.path, name);
    this.readData(znode, this.auth, ({ code, message, retryAfterMs, result }) => {
      if (this.isDone) return;
      if (result !== null) {
        const lockNode = { znode, token: result.stat.czxid, sessionId: result.stat.ownerSessionId };
        this.deps.nodeCache.add(this.keys.prefix, lockNode);
        this.onNodeFound(lockNode);
      } else if (code === ErrorCode.NONODE) this.lose(NODE_GONE);
      else this.fail({ ok: false, code, message, retryAfterMs });
    });
  }

  private onNodeFound(lockNode: LockNodeRef): void {
    const { request, deps } = this;
    if (request.token !== 0 && request.token !== lockNode.token) {
      this.fail({
        ok: false,
        code: ErrorCode.BADARGUMENTS,
        message: `the lock node for this ID has fencing token ${lockNode.token}, not ${request.token}`,
      });
      return;
    }
    if (request.session !== undefined && request.session.sessionId !== lockNode.sessionId) {
      this.fail({ ok: false, code: ErrorCode.BADARGUMENTS, message: OTHER_SESSION });
      return;
    }
    this.lockNode = lockNode;
    if (request.release) {
      this.release(lockNode.sessionId);
      return;
    }
    // Authenticate before renewing the session, because password verification can be slow and must not count against the time limit for the
    // leader's confirmation.
    const { caller, credentials } = this.auth;
    deps.ports.engine.authenticate(
      caller,
      credentials,
      this.onSuccess((authenticated) => this.verify(lockNode, asAuthenticated(this.auth, authenticated))),
    );
  }

  private release(sessionId: number): void {
    this.deps.ports.engine.closeSession({ sessionId, sessionSecret: this.keys.secret }, (result) => {
      if (this.isDone) return;
      if (result.ok) this.lose(RELEASED);
      else if (result.code === ErrorCode.SESSIONEXPIRED) this.onSessionNotFound(sessionId, RELEASED);
      else this.settle(result);
    });
  }

  /** The session has ended, unless it is a caller's own and this call has omitted it. LOST would then hide a node that blocks the queue. */
  private onSessionNotFound(sessionId: number, reason: string): void {
    const { request, deps } = this;
    const isOmitted = request.session === undefined && deps.ports.engine.ephemeralsOf(sessionId, request.path).length > 0;
    if (isOmitted) this.settle({ ok: false, code: ErrorCode.BADARGUMENTS, message: OTHER_SESSION });
    else this.lose(reason);
  }

  /**
   * Verifies that the lock node still exists and is accessible. The first read is linearizable, so that a lagging replica does not miss a
   * deletion or a revoked permission that was acknowledged before this call.
   */
  private verify(lockNode: LockNodeRef, auth: CallerAuth): void {
    const { request } = this;
    const { calls, ports } = this.deps;
    this.timer = ports.clock.setTimer(CONFIRMATION_TIMEOUT_MS, () =>
      this.fail({ ok: false, code: ErrorCode.CONNECTIONLOSS, message: 'this replica cannot reach the leader; retry on another replica' }),
    );
    const readNode = (): void => {
      this.clearTimer();
      this.readData(lockNode.znode, auth, (response) => {
        if (!this.succeeded(response) || response.result === null) return;
        // Compare the creation zxid with the caller's fencing token, because a znode that was deleted and recreated under the same name
        // does not belong to this caller.
        if (response.result.stat.czxid === lockNode.token) this.storeData(lockNode, response.result.data);
        else this.lose(NODE_GONE);
      });
    };
    const onPathRead = (response: CallOutcome): void => {
      if (this.succeeded(response)) readNode();
    };
    calls.do({ type: 'exists', path: request.path, watch: false }, auth, onPathRead, { linearizable: true, isExempt: this.isExempt });
  }

  private readData(path: string, auth: CallerAuth, done: (response: UnaryAnswer<'getData'>) => void): void {
    this.deps.calls.do({ type: 'getData', path, watch: false }, auth, done, { isExempt: this.isExempt });
  }

  private storeData(lockNode: LockNodeRef, stored: Uint8Array): void {
    const { data } = this.request;
    if (data === null || (data.length === stored.length && data.every((byte, at) => byte === stored[at]))) {
      this.renew(lockNode);
      return;
    }
    this.deps.calls.do({ type: 'setData', path: lockNode.znode, data, version: null }, this.auth, (response) => {
      if (this.succeeded(response)) this.renew(lockNode);
    });
  }

  private renew(lockNode: LockNodeRef): void {
    this.confirm();
    if (!this.isDone) this.waitForLock(lockNode);
  }

  /**
   * Returns true if the operation succeeded and the call is still active. If the operation failed, this method ends the call with that
   * error.
   */
  private succeeded({ code, message, retryAfterMs }: CallOutcome): boolean {
    if (code === ErrorCode.NONODE) this.lose(NODE_GONE);
    else if (code !== ErrorCode.OK) this.fail({ ok: false, code, message, retryAfterMs });
    return !this.isDone;
  }

  private confirm(): void {
    const { lockNode } = this;
    if (lockNode === null) return;
    this.confirmation = null;
    const session = this.request.session ?? { sessionId: lockNode.sessionId, sessionSecret: this.keys.secret };
    confirmSession(
      this.deps.ports,
      session,
      this.auth.caller,
      () => !this.isDone,
      (result) => {
        if (result.ok) {
          this.confirmation = result.value;
          this.respondIfReady();
        } else if (result.code === ErrorCode.SESSIONEXPIRED) this.onSessionNotFound(lockNode.sessionId, NODE_GONE);
        else this.fail(result);
      },
    );
  }

  private waitForLock(lockNode: LockNodeRef, isChecked = this.request.token !== 0): void {
    if (this.holds || parseLockNode(lockNode.znode)?.kind === 'instance') {
      this.holds = true;
      this.respondIfReady();
      return;
    }
    this.readQueue(lockNode.token, ({ queue, order }) => {
      if (!isChecked && order.hasForeignPermits) {
        // A permit may have been created between the first check and the lock node.
        const next = this.onSuccess(() => this.waitForLock(lockNode, true));
        checkForeignSemaphores(this.deps.calls, this.request.path, lockNode.token, this.auth, next);
        return;
      }
      this.onOrder(order);
      if (this.isDone || this.holds) return;
      this.queue = queue;
      queue.subscribe(this, this.auth);
    });
  }

  onOrder(order: QueueSnapshot): void {
    const { lockNode } = this;
    // Ignore a snapshot of the lock queue that was read before this caller's lock node was created.
    if (this.isDone || lockNode === null || order.zxid < lockNode.token) return;
    const ahead = order.aheadOf(this.keys.prefix);
    if (ahead === null) {
      this.lose(NODE_GONE);
      return;
    }
    // Only the first call is refused. A node that another library creates later must not cost the caller its lock.
    const message = this.request.token === 0 ? order.refusalOf(this.keys.prefix) : null;
    if (message !== null) {
      this.fail({ ok: false, code: ErrorCode.BADARGUMENTS, message });
      return;
    }
    this.order = order;
    this.holds = ahead === 0;
    this.respondIfReady();
  }

  onFailure(failure: Failure): void {
    this.queue = null;
    this.fail(failure);
  }

  /** Responds once the leader has confirmed the session and either the lock is granted or the wait time has elapsed. */
  private respondIfReady(): void {
    const { confirmation, lockNode, order, request } = this;
    if (this.isDone || confirmation === null || lockNode === null) return;
    const { clock, engine } = this.deps.ports;
    const node = { ...lockNode, zxid: engine.appliedZxid };
    const nowMs = clock.nowMs();
    const { atMs, timeoutMs } = confirmation;
    if (this.holds) {
      const known = this.deps.nodeCache.get(this.keys.prefix);
      if (known !== undefined) known.holds = true;
      // If the leader's last confirmation of the session is old, request a new confirmation, so that the lock stays valid long enough for
      // the caller to renew it.
      if (nowMs - atMs > timeoutMs / 3) this.confirm();
      else this.settle({ ok: true, value: { state: 'held', ...node, ...renewalOf(confirmation, this.arrivedMs) } });
      return;
    }
    if (order === null) return;
    // Respond to a queued caller only after its wait time has elapsed. Otherwise every release would send a response to every waiter.
    if (this.hasWaited) {
      const ahead = order.aheadOf(this.keys.prefix) ?? 0;
      const queue = this.queue;
      const respondQueued = (holder: Uint8Array): void => {
        this.settle({ ok: true, value: { state: 'queued', ...node, ahead, holder } });
      };
      if (queue === null) respondQueued(NO_BYTES);
      else queue.holderData(order, respondQueued);
      return;
    }
    const waitMs = waitMsOf(request.waitMs, timeoutMs);
    this.timer ??= clock.setTimer(Math.max(0, this.arrivedMs + waitMs - nowMs), () => {
      this.hasWaited = true;
      this.respondIfReady();
    });
  }

  /**
   * Wraps the callback of a step. If the step fails, the wrapper ends the call with that error. If the call has already ended, the callback
   * does not run.
   */
  private onSuccess<T>(callback: (value: T) => void): (result: Result<T>) => void {
    return (result) => {
      if (this.isDone) return;
      if (result.ok) callback(result.value);
      else this.fail(result);
    };
  }

  private lose(reason: string): void {
    this.deps.nodeCache.forget(this.keys.prefix);
    this.settle({ ok: true, value: { state: 'lost', reason } });
  }

  private fail(failure: Failure): void {
    const { release, token } = this.request;
    // A caller that has lost its access cannot look up its lock node, but its ID still authorizes closing the node's session.
    const isDenied = failure.code === ErrorCode.AUTHFAILED || failure.code === ErrorCode.NOAUTH;
    const sessionId = release && isDenied && !this.isDone ? this.deps.ports.engine.findSession(this.keys.secret, token) : 0;
    if (sessionId === 0) this.settle(failure);
    else this.release(sessionId);
  }

  private settle(result: Result<HoldResponse>): void {
    if (this.isDone) return;
    this.end();
    this.reply(result);
  }

  private clearTimer(): void {
    if (this.timer !== null) this.deps.ports.clock.clearTimer(this.timer);
    this.timer = null;
  }

  private end(): void {
    this.isDone = true;
    this.clearTimer();
    this.queue?.unsubscribe(this);
    this.queue = null;
  }
}

function validateRequest({ id, kind, permits, timeoutMs, waitMs }: HoldRequest): string | null {
  if (kind === null) return 'this server does not support the requested kind of lock';
  if (kind === 'semaphore' && permits < 1) return `permits must be at least 1 for a semaphore, not ${permits}`;
  if (timeoutMs < 0 || waitMs < 0) return 'timeout_ms and wait_ms must not be negative';
  return idProblem(id);
}
