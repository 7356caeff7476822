import {
  ErrorCode,
  decodeOperation,
  encodeOperation,
  isWrite,
  type Acl,
  type Identity,
  type MultiPartResult,
  type MultiReadPartResult,
  type Operation,
  type OperationResult,
  type OperationType,
  type QuotaUse,
  type ReadPart,
  type Stat,
  type WatcherType,
} from '@grove/wire';
import { closeAbandonedSession } from './abandoned-session';
import { onAbort, pause } from './abort-listeners';
import { checkFunction, checkOptions, isObjectLiteral } from './argument-checks';
import type {
  AbortOptions,
  AddWatchOptions,
  Auth,
  ChildrenOptions,
  ClientPutOptions,
  CloseOptions,
  CreateOptions,
  DeleteOptions,
  FreshnessOptions,
  QuotaLimits,
  ReadOptions,
  RemoveWatchesOptions,
  SubtreeOptions,
  UpdateOptions,
  VersionOption,
  WatchHandle,
} from './client-options';
import { dataOf, type DataInput, type MultiPartInput } from './data';
import type { GrpcTransport } from './grpc-transport';
import { GroveHistory } from './history/grove-history';
import { HistoryCalls, type HistoryConnection } from './history/history-calls';
import { TIMER_MS_MAX } from './node-clock';
import {
  advanceOperation,
  createOperation,
  deleteOperation,
  multiOperation,
  putOperation,
  quotaOperation,
  versionOf,
  type OperationOf,
} from './operations';
import { checkReadParts, closeTypes, removeWatchesTypes } from './option-types';
import { childrenPages, subtreePages, wholeSubtree } from './paged-reads';
import { addPersistentWatch } from './persistent-watch';
import { RecipeCalls } from './recipe-calls';
import { RequestSender, noOptions, signalOf } from './request-sender';
import { changed, created, deleted, done, found, listed, outcomesOf, read, stored } from './result-mappers';
import type { ChildrenPage, DataResult, ListedChild, PartOutcome, PutResult, Subtree, UpdateResult } from './results';
import {
  GroveError,
  type RequestCallback,
  type SessionCore,
  type SessionState,
  type StateListener,
  type TransactionListener,
  type WatchListener,
} from './session';
import { SessionAuth } from './session-auth';
import { RESPONSE_MS } from './admin-call';
import { update, type Updater } from './update';
import { watchStream, type WatchStream, type WatchStreamOptions } from './watch-stream';

const CLOSE_TIMEOUT_MS = 5_000;
const CLOSE_CHECKS = 10;
const SUPERSEDE_RETRY_MS = 100;
const transientErrors = new Set(['CONNECTIONLOSS', 'OPERATIONTIMEOUT', 'OUTCOMEUNKNOWN', 'THROTTLEDOP', 'NOTREADONLY', 'WRONGCLUSTER']);

/**
 * A client with one session, created by {@link connect}.
 *
 * Operations can be pipelined: they take effect in call order, and each write is applied exactly once, even across reconnects. They reject
 * with a {@link GroveError}, or with a TypeError for an argument of the wrong type. Besides the errors listed for each method, any
 * operation can fail with BADARGUMENTS, THROTTLEDOP, SESSIONEXPIRED or CONNECTIONLOSS, a write with OUTCOMEUNKNOWN, and a
 * read in rare cases with {@link ReadOvertakenError}. Every operation accepts a `signal`; see {@link AbortOptions}.
 */
export class GroveClient implements AsyncDisposable {
  private readonly closeRequest: AbortController;
  /** A signal that is aborted as soon as `close` is called, before the cluster deletes the session's ephemeral znodes. */
  readonly closing: AbortSignal;
  /** Lists past changes, reads past states and restores them. */
  readonly history: GroveHistory;
  /**
   * The same session for Grove's own readers, which do not rely on the order between a read and a later write. Its reads are simply resent
   * after a reconnect, and never fail with {@link ReadOvertakenError}.
   * @internal
   */
  readonly unordered: GroveClient;
  /** @internal */
  readonly recipeCalls: RecipeCalls;
  /** @internal */
  readonly streamCalls: HistoryCalls;
  private readonly sender: RequestSender;
  private readonly auth: SessionAuth;

  /**
   * Applications do not call this constructor; they use {@link connect}.
   * @internal
   */
  constructor(
    private readonly core: SessionCore,
    private readonly streamOptions: Pick<HistoryConnection, 'endpoints' | 'credentials' | 'clientName'>,
    transport: Pick<GrpcTransport, 'token'> = { token: null },
    ordered?: GroveClient,
  ) {
    this.closeRequest = ordered?.closeRequest ?? new AbortController();
    this.closing = this.closeRequest.signal;
    this.sender = new RequestSender(core, ordered?.sender);
    this.auth = ordered?.auth ?? new SessionAuth(core, this.sender, transport);
    const checkWrite = (path: string): void => this.sender.checkWrite(path);
    this.streamCalls =
      ordered?.streamCalls ?? new HistoryCalls({ ...streamOptions, core, auth: this.auth.accepted, closing: this.closing, checkWrite });
    this.history = ordered?.history ?? new GroveHistory(this.streamCalls);
    this.recipeCalls = ordered?.recipeCalls ?? new RecipeCalls(core, this.auth, () => this.unordered.exists('/'));
    this.unordered = ordered === undefined ? new GroveClient(core, streamOptions, transport, this) : this;
  }

  /** The current session state, recomputed from the clock on every read. Check it before acting as a lock holder. */
  get state(): SessionState {
    return this.core.state;
  }

  /**
   * True if the state is CONNECTED, and the watches have received the events that they missed.
   * @internal
   */
  get isCaughtUp(): boolean {
    return this.core.isCaughtUp;
  }

  /** The session ID. For a session that was opened in read-only mode, it is 0 until the cluster has a leader. */
  get sessionId(): number {
    return this.core.id;
  }

  /** The negotiated session timeout, in milliseconds. */
  get sessionTimeoutMs(): number {
    return this.core.timeoutMs;
  }

  /** The `giveUpAfterMs` option of `connect`. */
  get giveUpAfterMs(): number {
    return this.core.giveUpAfterMs;
  }

  /** The address of the connected replica, or null while disconnected. */
  get endpoint(): string | null {
    return this.core.endpoint;
  }

  /** The ID of the cluster, a UUID. The client uses no replica of another cluster. It is null until a replica has reported it. */
  get clusterId(): string | null {
    return this.core.cluster?.clusterId ?? null;
  }

  /** The znode that this client treats as `/`, or `/` if it has no chroot. */
  get chroot(): string {
    return this.core.chroot?.path ?? '/';
  }

  /** The highest zxid received in any response or event. */
  get lastZxid(): number {
    return this.core.lastZxidSeen;
  }

  /** The session ID and secret, for making unary calls within this session. */
  get credentials(): { readonly sessionId: number; readonly sessionSecret: Uint8Array } {
    return this.core.credentials;
  }

  /** Calls `listener` on every state change. Returns a function that removes the listener. */
  onState(listener: StateListener): () => void {
    checkFunction(listener, 'the listener');
    return this.core.onState(listener);
  }

  /**
   * Calls `listener` whenever the session's read access may have changed. That happens after `addAuth` and, if the session has a watch,
   * after a change to the access policy or to a watched znode's ACL that affects it. Watches do not report changes to unreadable znodes, so
   * the listener should read any cached data again.
   * Returns a function that removes the listener.
   */
  onAccessChange(listener: () => void): () => void {
    checkFunction(listener, 'the listener');
    this.core.accessListeners.add(listener);
    return () => this.core.accessListeners.delete(listener);
  }

  /**
   * Creates a znode and returns its path (including the suffix of a sequential znode), its Stat and the zxid. A string is stored as UTF-8.
   * `null` stores null data, which is distinct from empty data.
   * @throws {@link GroveError} NODEEXISTS, NONODE (missing parent), NOAUTH, INVALIDACL, NOCHILDRENFOREPHEMERALS, QUOTAEXCEEDED or
   * DATATOOLARGE.
   */
  create(
    path: string,
    data: DataInput | null,
    options: CreateOptions = {},
  ): Promise<{ readonly path: string; readonly stat: Stat; readonly zxid: number }> {
    return this.sender.call(() => createOperation(path, data, options), path, signalOf(options), created);
  }

  /**
   * Deletes a znode or, with `subtree`, a znode and its descendants. Returns the number of znodes deleted and the zxid.
   * @throws {@link GroveError} NONODE, NOTEMPTY, BADVERSION, or NOAUTH.
   */
  delete(path: string, options: DeleteOptions = {}): Promise<{ readonly deleted: number; readonly zxid: number }> {
    return this.sender.call(() => deleteOperation(path, options), path, signalOf(options), deleted);
  }

  /**
   * Replaces the znode's data and returns its new Stat and the zxid.
   * @throws {@link GroveError} NONODE, BADVERSION, NOAUTH, QUOTAEXCEEDED or DATATOOLARGE.
   */
  setData(path: string, data: DataInput | null, options: VersionOption = {}): Promise<{ readonly stat: Stat; readonly zxid: number }> {
    return this.sender.call(
      () => ({ type: 'setData', path, ...dataOf(path, data), version: versionOf(options) }),
      path,
      signalOf(options),
      changed,
    );
  }

  /**
   * Replaces the znode's data, or creates a persistent znode if there is none, in one write.
   * @throws {@link GroveError} NONODE (missing parent), BADVERSION, NOAUTH, INVALIDACL, NOCHILDRENFOREPHEMERALS, QUOTAEXCEEDED,
   * or DATATOOLARGE.
   */
  put(path: string, data: DataInput, options: ClientPutOptions = {}): Promise<PutResult> {
    return this.sender.call(() => putOperation(path, data, options), path, signalOf(options), stored);
  }

  /**
   * Atomically replaces the znode's data with the result of `change`, and returns what was written. If the znode does not exist, `change`
   * receives null and the znode is created. After a concurrent write, `change` is called again following a random backoff, so it must have
   * no side effects. If `change` throws, nothing is written and the call rejects with that error.
   * @throws {@link GroveError} The errors of `getData` and `put`, except BADVERSION.
   */
  update(path: string, change: Updater, options: UpdateOptions = {}): Promise<UpdateResult> {
    return update(this, this.sender, path, change, options);
  }

  /**
   * Returns the znode's Stat, or null if it does not exist. A watch is set in either case.
   * @throws {@link GroveError} NOAUTH.
   */
  exists(path: string, options: ReadOptions = {}): Promise<Stat | null> {
    return this.sender.call({ type: 'exists', path, watch: typeof options.watch === 'function' }, path, options, found);
  }

  /**
   * Returns the znode's data and Stat. If its data is null, `data` is empty and `noData` is true.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  getData(path: string, options: ReadOptions = noOptions): Promise<DataResult> {
    return this.sender.call({ type: 'getData', path, watch: typeof options.watch === 'function' }, path, options, read);
  }

  /**
   * Returns the unsorted names (not paths) of the znode's children, and the znode's Stat.
   * @throws {@link GroveError} NONODE, NOAUTH, or LISTTOOLONG (use {@link GroveClient.getChildrenPages}).
   */
  getChildren(
    path: string,
    options: ReadOptions = noOptions,
  ): Promise<{ readonly children: readonly string[]; readonly stat: Stat; readonly zxid: number }> {
    return this.sender.call({ type: 'getChildren', path, watch: typeof options.watch === 'function' }, path, options, listed);
  }

  /**
   * Iterates over a znode's children in pages, newest first. Children that exist throughout the iteration are returned exactly once, even if the session
   * moves to another replica. Children created during the iteration may be missing. A watch is set with the first page.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  getChildrenPages(path: string, options: ChildrenOptions = {}): AsyncGenerator<ChildrenPage, void, undefined> {
    return childrenPages(this.unordered.sender, path, options);
  }

  /** Iterates over a znode's children individually, with the guarantees and errors of {@link GroveClient.getChildrenPages}. */
  async *children(path: string, options: ChildrenOptions = {}): AsyncGenerator<ListedChild, void, undefined> {
    for await (const page of this.getChildrenPages(path, options)) yield* page.children;
  }

  /**
   * Returns a znode and its descendants with their data, and a cursor from which {@link GroveClient.watchStream} continues without a gap. A
   * large subtree is read in pages, so the result is not a snapshot: a znode that exists throughout is returned exactly once.
   * @throws {@link GroveError} NOAUTH if the root is unreadable.
   */
  getSubtree(path: string, options: SubtreeOptions = {}): Promise<Subtree> {
    return wholeSubtree(subtreePages(this.unordered.sender, path, options, this.sender));
  }

  /** Like {@link GroveClient.getSubtree}, but yields one page at a time. A page may be empty. Every page has the same cursor. */
  getSubtreePages(path: string, options: SubtreeOptions = {}): AsyncGenerator<Subtree, void, undefined> {
    return subtreePages(this.unordered.sender, path, options);
  }

  /**
   * Returns the number of descendants of a znode.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  getAllChildrenNumber(path: string, options: FreshnessOptions = {}): Promise<{ readonly count: number; readonly zxid: number }> {
    return this.sender.call({ type: 'getAllChildrenNumber', path }, path, options, {
      of: ({ count }, zxid) => ({ count, zxid }),
    });
  }

  /**
   * Returns the paths of this session's ephemeral znodes, unsorted. Only paths that start with `prefix` are included (default: all paths).
   * @throws {@link GroveError} LISTTOOLONG.
   */
  getEphemerals(prefix = '', options: FreshnessOptions = {}): Promise<{ readonly paths: readonly string[]; readonly zxid: number }> {
    return this.sender.call({ type: 'getEphemerals', prefix }, prefix, options, { of: ({ paths }, zxid) => ({ paths, zxid }) });
  }

  /**
   * Replaces the znode's ACL. The `version` option is compared with the Stat's `aversion`.
   * @throws {@link GroveError} NONODE, NOAUTH, INVALIDACL or BADVERSION.
   */
  setAcl(path: string, acl: readonly Acl[], options: VersionOption = {}): Promise<{ readonly stat: Stat; readonly zxid: number }> {
    return this.sender.call(() => ({ type: 'setAcl', path, acl, aversion: versionOf(options) }), path, signalOf(options), changed);
  }

  /**
   * Raises the counter from which the znode's sequential children are numbered, so that the next child gets at least the number `next`.
   * A counter is never lowered. Requires ADMIN permission, and fires no watch.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  advanceSequence(path: string, next: number, options: AbortOptions = noOptions): Promise<{ readonly stat: Stat; readonly zxid: number }> {
    return this.sender.call(() => advanceOperation(path, next), path, options, changed);
  }

  /**
   * Returns the znode's ACL and Stat. Without ADMIN permission, the hashes in `digest` IDs are masked.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  getAcl(
    path: string,
    options: FreshnessOptions = {},
  ): Promise<{ readonly acl: readonly Acl[]; readonly stat: Stat; readonly zxid: number }> {
    return this.sender.call({ type: 'getAcl', path }, path, options, { of: ({ acl, stat }, zxid) => ({ acl, stat, zxid }) });
  }

  /**
   * Authenticates and adds the identity to the session. The identity lasts for the session's lifetime, including after reconnects. A bearer
   * token replaces the previous token and is valid until it expires; pass a function to have it renewed automatically.
   * @throws {@link GroveError} AUTHFAILED if the credential is rejected; the server then closes the connection.
   */
  addAuth(scheme: string, credential: Auth['credential'], options: AbortOptions = noOptions): Promise<void> {
    return this.auth.add(scheme, credential, options);
  }

  /** Returns the identities used to authorize this session. */
  whoAmI(options: FreshnessOptions = {}): Promise<readonly Identity[]> {
    return this.sender.call({ type: 'whoAmI' }, '', options, { of: ({ identities }) => identities });
  }

  /**
   * Sets the quota of a subtree, replacing any previous limits except those that are given as -2 (from feature level 9). The subtree's root counts toward the quota.
   * @throws {@link GroveError} NONODE, NOAUTH, or BADARGUMENTS if an ancestor or descendant has a quota.
   */
  setQuota(path: string, limits: QuotaLimits, options: AbortOptions = noOptions): Promise<{ readonly zxid: number }> {
    return this.sender.call(() => quotaOperation(path, limits), path, options, done);
  }

  /**
   * Removes the quota of a subtree.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  removeQuota(path: string, options: AbortOptions = noOptions): Promise<{ readonly zxid: number }> {
    return this.sender.call({ type: 'removeQuota', path }, path, options, done);
  }

  /**
   * Returns the quotas that are set on `path`, its ancestors and its descendants, with the current usage of each quota. The default path,
   * `/`, lists all quotas.
   * @throws {@link GroveError} NOAUTH.
   */
  listQuotas(path = '/', options: FreshnessOptions = {}): Promise<readonly QuotaUse[]> {
    return this.sender.call({ type: 'listQuotas', path }, path, options, { of: ({ quotas }) => quotas });
  }

  /**
   * Executes several operations atomically and returns one result per operation.
   * @throws {@link MultiError} if any of the operations fails. Nothing is applied in that case.
   */
  multi(
    parts: readonly MultiPartInput[],
    options: AbortOptions = noOptions,
  ): Promise<{ readonly results: readonly PartOutcome<MultiPartResult>[]; readonly zxid: number }> {
    let sent: readonly { readonly path: string }[] = [];
    const operation = (): OperationOf<'multi'> => {
      const multi = multiOperation(parts);
      sent = multi.parts;
      return multi;
    };
    return this.sender.call(operation, '', options, {
      of: ({ results }, zxid) => ({ results: outcomesOf(results, sent), zxid }),
    });
  }

  /** Executes several reads against the same state. A failed read does not reject the call; check the `code` of each result. */
  multiRead(
    parts: readonly ReadPart[],
    options: FreshnessOptions = {},
  ): Promise<{ readonly results: readonly PartOutcome<MultiReadPartResult>[]; readonly zxid: number }> {
    let sent: readonly ReadPart[] = [];
    return this.sender.call(() => ({ type: 'multiRead', parts: (sent = checkReadParts(parts)) }), '', options, {
      of: ({ results }, zxid) => ({ results: outcomesOf(results, sent), zxid }),
    });
  }

  /** Resolves once the connected replica has applied every write that was acknowledged before the call. */
  sync(path = '/', options: AbortOptions = noOptions): Promise<{ readonly zxid: number }> {
    return this.sender.call({ type: 'sync', path }, path, options, done);
  }

  /**
   * Adds a persistent watch. The listener receives every change once and in order, including across reconnects. If the server no longer
   * retains the events that were missed during a disconnection, or if the session ends, the watch is removed and `onLost` is called.
   */
  addWatch(path: string, listener: WatchListener, options: AddWatchOptions = {}): Promise<WatchHandle> {
    return addPersistentWatch(this.core, this.sender, path, listener, options);
  }

  /**
   * Like `addWatch`, but delivers all events of one write together.
   * @internal
   */
  watchTransactions(path: string, listener: TransactionListener, options: AddWatchOptions): Promise<WatchHandle> {
    return addPersistentWatch(this.core, this.sender, path, listener, options);
  }

  /**
   * Removes this session's watches on a path.
   * @throws {@link GroveError} NOWATCHER if there is no matching watch.
   */
  async removeWatches(path: string, options: RemoveWatchesOptions = {}): Promise<void> {
    checkOptions(options, removeWatchesTypes);
    const { type = 'any' } = options;
    if (options.local === true && this.state !== 'CONNECTED') {
      if (!this.core.watches.removePath(path, type)) throw new GroveError(ErrorCode.NOWATCHER, path);
      return;
    }
    const watcherType = type !== 'any' && { watcherType: type };
    const removed = { of: () => void this.core.watches.removePath(path, type) };
    await this.sender.call(() => ({ type: 'removeWatches', path, ...watcherType }), path, signalOf(options), removed, 'generator');
  }

  /** Returns whether the server has a watch of the given type (default: `any`) for this session on the path. */
  checkWatches(path: string, type: WatcherType = 'any', options: AbortOptions = noOptions): Promise<boolean> {
    return this.sender.call(() => ({ type: 'checkWatches', path, ...(type !== 'any' && { watcherType: type }) }), path, options, {
      of: () => true,
      unless: { code: ErrorCode.NOWATCHER, value: false },
    });
  }

  /** Returns a {@link WatchStream} that uses this client's endpoints, chroot, cluster ID and credentials. The stream is independent of the session. */
  watchStream(path: string, options: Omit<WatchStreamOptions, 'endpoints' | 'chroot' | 'credentials' | 'tls'> = {}): WatchStream {
    return watchStream(path, {
      ...this.streamOptions,
      clusterId: this.clusterId,
      auth: this.auth.accepted,
      ...options,
      chroot: this.chroot,
    });
  }

  /**
   * Waits for the earlier operations and closes the session, which deletes its ephemeral znodes. If no replica responds in time, the
   * session is left to expire. The writes in flight then reject with OUTCOMEUNKNOWN, and those never sent with CONNECTIONLOSS; each message
   * has both numbers. A number stands for `timeoutMs`. Rejects only with a TypeError for an invalid option.
   */
  close(options: CloseOptions | number = {}): Promise<void> {
    const isObject = typeof options === 'object';
    const timeoutMs = isObject ? ((options as CloseOptions | null)?.timeoutMs ?? null) : options;
    const { signal } = signalOf(options);
    return new Promise((resolve) => {
      if (isObjectLiteral(options)) checkOptions(options, closeTypes);
      this.closeRequest.abort();
      const abandon = (): void => this.core.abandon();
      let timer: NodeJS.Timeout;
      if (signal?.aborted === true) timer = setTimeout(abandon, 0);
      else if (timeoutMs !== null) timer = setTimeout(abandon, Math.min(timeoutMs, TIMER_MS_MAX));
      else timer = this.whenStalled(abandon);
      const stopListening = signal && onAbort(signal, abandon);
      this.core.close(() => {
        clearInterval(timer);
        stopListening?.();
        resolve();
      });
    });
  }

  /** Calls `onStalled` once no write has been answered for `CLOSE_TIMEOUT_MS`. Counts checks, so that a paused process is not stalled. */
  private whenStalled(onStalled: () => void): NodeJS.Timeout {
    let sequence = this.core.acknowledgedSequence;
    let idleChecks = 0;
    return setInterval(() => {
      idleChecks = sequence === this.core.acknowledgedSequence ? idleChecks + 1 : 0;
      sequence = this.core.acknowledgedSequence;
      if (idleChecks === CLOSE_CHECKS) onStalled();
    }, CLOSE_TIMEOUT_MS / CLOSE_CHECKS);
  }

  /**
   * Calls `check` before each write, which fails if `check` throws. Writes through `unordered` are exempt.
   * @internal
   */
  guardWrites(check: (path: string) => void): void {
    this.sender.checkWrite = check;
  }

  /**
   * What the recipes need to know about the session, beyond its state.
   * @internal
   */
  get session(): Pick<SessionCore, 'ending' | 'hasPendingWrites' | 'knownCause' | 'mayHaveExpired'> {
    return this.core;
  }

  /**
   * True if the client has ended with a write in flight while its session may still be alive, so that the write can still take effect.
   * @internal
   */
  get hasAbandonedWrites(): boolean {
    const code = this.core.ending?.code;
    // The cluster refuses the writes of a connection whose session has expired or moved.
    return this.sender.writeOutcome.isUnknown && code !== undefined && code !== ErrorCode.SESSIONEXPIRED && code !== ErrorCode.SESSIONMOVED;
  }

  /**
   * Closes the session of `previous` if it has abandoned writes, so that they cannot take effect after this client's later operations.
   * Retries until this client ends.
   * @internal
   */
  async supersede(previous: GroveClient): Promise<void> {
    while (previous.hasAbandonedWrites) {
      try {
        // Wait for a connection to a replica that has a leader.
        await this.sync();
        const { endpoint } = this;
        if (endpoint === null) continue;
        await closeAbandonedSession(previous.core, endpoint, this.streamOptions.credentials, RESPONSE_MS, this.closing);
        await this.sync();
        return;
      } catch (error) {
        if (this.core.ending !== null || !(error instanceof GroveError && transientErrors.has(error.name))) throw error;
        await pause(Math.max(SUPERSEDE_RETRY_MS, error.retryAfterMs), this.closing);
      }
    }
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Sends an operation without checking its fields. It must not set a watch.
   * @internal
   */
  execute(operation: Operation, path: string): Promise<{ readonly result: OperationResult; readonly zxid: number }> {
    return this.sender.call(operation, path, noOptions, { of: (result, zxid) => ({ result, zxid }) });
  }

  /**
   * Low-overhead API for load generators: submits an operation encoded with `encodeOperation` from @grove/wire. The response is valid only
   * during the callback. Watches set this way are not restored after a reconnect.
   * @internal
   */
  submit(type: OperationType, operation: Uint8Array, callback: RequestCallback): void {
    const { chroot } = this.core;
    const decoded = chroot && decodeOperation(operation);
    if (chroot !== null && decoded === null) throw new TypeError('the operation is malformed; encode it with encodeOperation');
    this.core.submit(
      type,
      isWrite(type),
      chroot && decoded ? encodeOperation(chroot.operationToServer(decoded)) : operation,
      0,
      0,
      callback,
    );
  }
}
