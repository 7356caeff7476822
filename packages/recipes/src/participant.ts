import {
  ErrorCode,
  causeOf,
  parentOf,
  type Acl,
  type CreateRequest,
  type MultiPart,
  type Operation,
  type RecipeRequest,
  type Stat,
  type UnaryResponse,
  type UnaryKind,
} from '@grove/wire';
import { confirmSession, recentMs, renewSession, renewalOf, waitMsOf, type Confirmation } from './confirmation';
import type { RecipeServiceDeps } from './deps';
import { OTHER_SESSION, deriveLockNodeKeys, idProblem, type LockNodeKeys } from './lock-node-keys';
import { createLockPath } from './lock-path';
import { UNKNOWN_OUTCOME_CODES, createOwnedNode } from './owned-node';
import { asAuthenticated, type CallerAuth, type Result, type SessionKey } from './ports';
import { awaiting, check, fail, refuse, valueOf, type Task } from './task';
import type { CallDetails } from './tree-calls';
import { chargeWait } from './wait-charge';

/** A call without an ID gets no znode. */
type Request = Pick<RecipeRequest<'TakeItem'>, 'path' | 'call'> & { readonly id?: string };
/** The options of the create of the caller's znode. */
type NodeOptions = Pick<CreateRequest, 'acl' | 'parents' | 'data'> & Pick<CallDetails, 'isForTake'>;
type WaitRequest = Pick<RecipeRequest<'TakeItem'>, 'timeoutMs' | 'token' | 'waitMs'>;

/** The errors of a conditional write whose condition no longer holds. */
export const CONFLICT_CODES: readonly number[] = [ErrorCode.NONODE, ErrorCode.NODEEXISTS, ErrorCode.BADVERSION];
export const LOST = { state: 'lost', reason: 'this ID has expired or was released, or its znode was deleted; use a new ID' } as const;

/**
 * The caller of a queue or a barrier, during one call. Between calls, its only state is one ephemeral znode, whose name, session secret
 * and request ID are derived from its ID, as for Hold. An ID therefore gets at most one znode, and any replica can serve any call.
 */
export class Participant {
  readonly znode: string;
  readonly keys: LockNodeKeys;
  private readonly arrivedMs: number;
  /** The caller's own session, if it has passed one. */
  private readonly own: SessionKey | undefined;
  private confirmation: Confirmation | null = null;
  /** See `chargeWait`. */
  readonly charge: () => () => void;

  /** `znodeOf` receives the part of the znode's name that is unique to the caller. */
  constructor(
    readonly deps: RecipeServiceDeps,
    private readonly request: Request,
    private auth: CallerAuth,
    znodeOf: (prefix: string) => string,
  ) {
    const { path, id = '', call } = request;
    this.keys = deriveLockNodeKeys(path, id);
    this.znode = znodeOf(this.keys.prefix);
    this.arrivedMs = deps.ports.clock.nowMs();
    this.charge = () => chargeWait(deps.ports, 'waiter', request, auth, this.auth.caller?.authenticated);
    this.own = call.sessionId === 0 ? undefined : { sessionId: call.sessionId, sessionSecret: call.sessionSecret };
  }

  /** Must be the first step. The credentials are verified once, because a call makes several requests. */
  *authenticate(): Task<void> {
    const { own, auth, request } = this;
    const { engine } = this.deps.ports;
    if (request.id !== undefined) refuse(idProblem(request.id));
    check(/^(\/[^/]+)+$/.test(request.path), 'the path must start with / and must not end with /, for example /queues/mail');
    const identities = yield* valueOf<readonly string[]>((done) =>
      own === undefined
        ? engine.authenticate(auth.caller, auth.credentials, done)
        : engine.authenticateInSession(own, auth.caller, auth.credentials, done),
    );
    this.auth = asAuthenticated(auth, identities);
  }

  /** The time since the call arrived. */
  get elapsedMs(): number {
    return this.deps.ports.clock.nowMs() - this.arrivedMs;
  }

  /** The caller's client name, or else its address. */
  get name(): string {
    return this.auth.caller?.name ?? this.auth.caller?.address ?? '';
  }

  /** Returns a znode's Stat on this replica, without checking permissions. */
  peek(path = this.znode): Stat | null {
    return this.deps.ports.engine.diagnosis.stat(path);
  }

  /**
   * Returns the `requested` ACL or, if that is empty, the ACL of the first of the `paths` that exists, or else that of the nearest ancestor
   * of the request's path. Unlike `forRecipe`, this works below feature level 9, and for a znode that is not the parent.
   */
  aclOr(requested: readonly Acl[], ...paths: string[]): readonly Acl[] {
    const { diagnosis } = this.deps.ports.engine;
    const ancestors: string[] = [];
    for (let path = this.request.path; path !== '/' && this.peek(path) === null;) ancestors.push((path = parentOf(path)));
    return [...paths, ...ancestors.slice(-1)].reduce(
      (acl, path) => (acl.length > 0 ? acl : (diagnosis.read({ type: 'getAcl', path })?.acl ?? [])),
      requested,
    );
  }

  /** Executes an operation with the caller's permissions. Ends the call if it fails, except with one of the `expected` codes. */
  call<Kind extends UnaryKind>(
    operation: Operation & { readonly type: Kind },
    expected: readonly number[] | 'any' = [],
    details: CallDetails = {},
  ): Task<UnaryResponse<Kind>> {
    const options = { ...(this.own && { session: this.own }), minZxid: this.deps.ports.engine.appliedZxid, ...details };
    return this.deps.calls.run<Kind>(operation, this.auth, expected, options);
  }

  /** Makes a conditional write in the session that owns the caller's znode. Returns false if a condition did not hold. */
  *tryWrite(parts: readonly MultiPart[], node: Stat, details: CallDetails = {}): Task<boolean> {
    const expected = this.own === undefined ? [...CONFLICT_CODES, ErrorCode.SESSIONEXPIRED] : CONFLICT_CODES;
    return (yield* this.call({ type: 'multi', parts }, expected, { ...details, session: this.sessionOf(node) })).code === ErrorCode.OK;
  }

  /** The options that make a write of the caller take effect at most once, and only under its locks. */
  once(requestId = this.keys.requestId): CallDetails {
    const { zxidBeforeFirstAttempt, lockSessionId } = this.request.call;
    return { requestId, zxidBeforeFirstAttempt, lockSessionId };
  }

  /** Creates the request's path and its missing parents as containers. */
  createPath(acl: readonly Acl[]): Task<void> {
    return createLockPath(this.deps.calls, this.request.path, this.auth, () => true, { acl, ...(this.own && { session: this.own }) });
  }

  /** Finds or creates the caller's znode, and renews its session. Returns when a wait must end, or null if the znode is gone. */
  *enter({ timeoutMs, token, waitMs }: WaitRequest, options: NodeOptions): Task<number | null> {
    check(timeoutMs >= 0 && waitMs >= 0, 'timeout_ms and wait_ms must not be negative');
    const isKnown = this.peek() !== null;
    if (token === 0 && !isKnown) yield* this.create(timeoutMs, options);
    else {
      // The rate limit must not cost the caller what it holds.
      const details = { linearizable: true, isExempt: isKnown && token !== 0 };
      yield* this.call({ type: 'exists', path: this.znode, watch: false }, [ErrorCode.NONODE], details);
    }
    const node = this.peek();
    if (node === null) return null;
    const session = this.sessionOf(node);
    const confirmation =
      this.confirmation ??
      this.accept(yield* awaiting<Result<Confirmation>>((done) => renewSession(this.deps.ports, session, this.auth.caller, done)));
    return confirmation && this.arrivedMs + waitMsOf(waitMs, confirmation.timeoutMs);
  }

  /** Returns the fields of a HELD response, or null if the session has ended. A first grant accepts an older confirmation, for speed. */
  *held(node: Stat, isRenewal: boolean): Task<(ReturnType<typeof renewalOf> & { state: 'held'; sessionId: number }) | null> {
    const { ports } = this.deps;
    const session = this.sessionOf(node);
    let { confirmation } = this;
    if (confirmation === null || ports.clock.nowMs() - confirmation.atMs > recentMs(confirmation.timeoutMs, !isRenewal)) {
      confirmation = this.accept(yield* confirmSession(ports, session, this.auth.caller));
    }
    return confirmation && { state: 'held', sessionId: session.sessionId, ...renewalOf(confirmation, this.arrivedMs) };
  }

  /** Uses up the ID, so that a delayed first call creates no znode. Afterwards, `peek` shows the znode if it exists. */
  *consumeId(): Task<void> {
    const parts = [{ type: 'check', path: this.znode, version: null }] as const;
    const response = yield* this.call({ type: 'multi', parts }, 'any', { requestId: this.keys.requestId });
    if ([...UNKNOWN_OUTCOME_CODES, ErrorCode.THROTTLEDOP, ErrorCode.SESSIONEXPIRED].includes(response.code)) fail(response);
  }

  /** Deletes the caller's znode and its `others`, which needs no permission. Returns false if one of them has changed meanwhile. */
  *leave(node: Stat, others: readonly string[] = []): Task<boolean> {
    const session = this.sessionOf(node);
    // This replica may not have applied a claim yet, which would end like that of a crashed worker if the session were closed.
    if (this.own !== undefined || node.version === 0) {
      const paths = [this.znode, ...others].filter((path) => this.peek(path) !== null);
      const isDeleted = yield* this.tryWrite(
        paths.map((path) => ({ type: 'delete', path, version: null, expectedMzxid: node.mzxid, asOwner: true })),
        node,
      );
      if (this.own !== undefined || (this.peek() ?? node).mzxid !== node.mzxid) return isDeleted;
    }
    const { engine, clock } = this.deps.ports;
    yield* valueOf<unknown>((done) =>
      engine.closeSession(session, (result) =>
        clock.defer(() => done(!result.ok && result.code === ErrorCode.SESSIONEXPIRED ? { ok: true, value: null } : result)),
      ),
    );
    check(this.peek() === null, OTHER_SESSION);
    return true;
  }

  /** Closes the session that was opened for the caller, if any. If that fails, the session expires. */
  closeSession(sessionId: number): void {
    if (this.own === undefined) this.deps.ports.engine.closeSession({ sessionId, sessionSecret: this.keys.secret }, () => undefined);
  }

  /** Returns null if the session has ended. */
  private accept(result: Result<Confirmation>): Confirmation | null {
    if (result.ok) return (this.confirmation = result.value);
    if (result.code !== ErrorCode.SESSIONEXPIRED) fail(result);
    check(this.peek() === null || this.own !== undefined, OTHER_SESSION);
    return null;
  }

  private sessionOf({ ownerSessionId: sessionId }: Stat): SessionKey {
    check(this.own === undefined || this.own.sessionId === sessionId, OTHER_SESSION);
    return this.own ?? { sessionId, sessionSecret: this.keys.secret };
  }

  private *create(timeoutMs: number, { isForTake = false, ...options }: NodeOptions): Task<void> {
    const { deps, keys, auth, own } = this;
    const node = { path: this.znode, sequential: false, ...options };
    const details = { ...this.once(), minZxid: deps.ports.engine.appliedZxid, isForTake };
    const { answer, sessionId, confirmation } = yield* createOwnedNode(
      deps.ports,
      deps.calls,
      { keys, auth, own, timeoutMs },
      node,
      details,
    );
    const cause = causeOf(answer.message);
    if (answer.code === ErrorCode.OK) this.confirmation = confirmation;
    else if (cause === 'REQUEST_ID_FORGOTTEN') this.closeSession(sessionId);
    else if (cause !== 'REQUEST_ID_REUSED' && !CONFLICT_CODES.includes(answer.code)) fail(answer);
  }
}
