import { ErrorCode, isWrite, encodeOperationInto } from '@grove/wire';
import type { Acl, Child, DeleteOperation, GetChildrenOperation, Identity, MultiPartResult, MultiReadPartResult } from '@grove/wire';
import type { Operation, OperationType } from '@grove/wire';
import type { QuotaUse, ReadPart, ResultOf, Stat, WatcherType } from '@grove/wire';
import { checkFunction, checkOptions } from './argument-checks';
import { credentialBytes } from './client-options';
import type {
  AddWatchOptions,
  Auth,
  AuthOptions,
  TokenSource,
  ChildrenOptions,
  ChildrenPage,
  ConnectOptions,
  CreateOptions,
  DeleteOptions,
  FreshnessOptions,
  QuotaLimits,
  ReadOptions,
  RemoveWatchesOptions,
  VersionOption,
  WatchHandle,
} from './client-options';
import { checkEndpoints, waitAfter } from './cluster-check';
import { dataOf, partsOf } from './data';
import type { DataInput, MultiPartInput } from './data';
import { parseEndpoints } from './endpoints';
import { GrpcTransport } from './grpc-transport';
import { TIMER_MS_MAX, nodeClock, nodeRandom } from './node-clock';
import { addWatchTypes, checkPart, checkReadOptions, checkReadParts, checkVersionedOptions } from './option-types';
import { connectTypes, createTypes, quotaTypes, removeWatchesTypes } from './option-types';
import { GroveError, SessionCore, defaultSessionOptions } from './session';
import type {
  ResponseHandler,
  PersistentListener,
  RequestCallback,
  SessionPorts,
  SessionState,
  StateListener,
  WatchListener,
} from './session';
import { PromisedRequest } from './promised-request';
import type { ResultMapper } from './promised-request';
import { channelCredentials } from './tls';
import { renewToken } from './token-renewal';
import { watchStream } from './watch-stream';
import type { WatchStream, WatchStreamOptions } from './watch-stream';

const PAGE_SIZE = 1_000;
const NO_LIMITS = { countHard: -1, countSoft: -1, bytesHard: -1, bytesSoft: -1 } as const;
const NO_DATA = new Uint8Array(0);

function versionOf(options: VersionOption): number | null {
  checkVersionedOptions(options);
  return options.version === undefined || options.version === -1 ? null : options.version;
}

function createOperation(path: string, data: DataInput | null, options: CreateOptions): Extract<Operation, { readonly type: 'create' }> {
  // Accept 0 in place of the options object. In ZooKeeper, 0 is the flag for a persistent znode, and Grove creates a persistent znode by
  // default.
  if ((options as unknown) !== 0) checkOptions(options, createTypes);
  const { ephemeral = false, container = false, ttlMs } = options;
  if (Number(ephemeral) + Number(container) + Number(ttlMs !== undefined) > 1) {
    throw new GroveError(ErrorCode.BADARGUMENTS, path, 'ephemeral, container and ttlMs are mutually exclusive; set at most one');
  }
  return {
    type: 'create',
    path,
    ...dataOf(path, data),
    kind: ephemeral ? 'ephemeral' : container ? 'container' : ttlMs !== undefined ? 'ttl' : 'persistent',
    sequential: options.sequential ?? false,
    ...(ttlMs !== undefined && { ttlMs }),
    ...(options.acl !== undefined && { acl: options.acl }),
    ...(options.parents === true && { parents: true }),
  };
}

function quotaOperation(path: string, limits: QuotaLimits): OperationOf<'setQuota'> {
  checkOptions(limits, quotaTypes);
  return { type: 'setQuota', path, quota: { ...NO_LIMITS, ...limits } };
}

function multiOperation(parts: readonly MultiPartInput[]): OperationOf<'multi'> {
  for (const part of parts) checkPart(part);
  return { type: 'multi', parts: partsOf(parts) };
}

/** Shared placeholder for operations without read options. */
const noOptions: ReadOptions = {};

// Result mappers for the most frequent operations, shared to avoid an allocation per call.
const fullResult: ResultMapper<'getChildren', { readonly result: ResultOf<'getChildren'>; readonly zxid: number }> = {
  of: (result, zxid) => ({ result, zxid }),
};
const created: ResultMapper<'create', { readonly path: string; readonly stat: Stat; readonly zxid: number }> = {
  of: ({ path, stat }, zxid) => ({ path, stat, zxid }),
};
const deleted: ResultMapper<'delete', { readonly deleted: number; readonly zxid: number }> = {
  of: (result, zxid) => ({ deleted: result.deleted ?? 1, zxid }),
};
const changed: ResultMapper<'setData' | 'setAcl', { readonly stat: Stat; readonly zxid: number }> = {
  of: ({ stat }, zxid) => ({ stat, zxid }),
};
const found: ResultMapper<'exists', Stat | null> = {
  of: ({ stat }) => stat,
  unless: { code: ErrorCode.NONODE, value: null },
};
const read: ResultMapper<'getData', { readonly data: Uint8Array; readonly stat: Stat; readonly zxid: number; readonly noData?: true }> = {
  of: ({ data, stat, noData }, zxid) => (noData === true ? { data, stat, zxid, noData } : { data, stat, zxid }),
};
const listed: ResultMapper<'getChildren', { readonly children: readonly string[]; readonly stat: Stat; readonly zxid: number }> = {
  of: ({ children, stat }, zxid) => ({ children, stat, zxid }),
};
const done: ResultMapper<OperationType, { readonly zxid: number }> = { of: (_result, zxid) => ({ zxid }) };

type OperationOf<Type extends OperationType> = Extract<Operation, { readonly type: Type }>;

/**
 * Holds `resolve` and `reject` of the most recently created promise, so that all promises can share one executor function. Allocating an
 * executor closure per promise would cost as much as all the other work for a request.
 */
const settlers = { resolve: (_value: unknown): void => undefined, reject: (_error: Error): void => undefined };
const captureSettlers = (resolve: (value: never) => void, reject: (error: Error) => void): void => {
  settlers.resolve = resolve as (value: unknown) => void;
  settlers.reject = reject;
};

/**
 * A client with one session, created by {@link connect}.
 *
 * Operations can be pipelined: they take effect in call order, and each write is applied exactly once, even across reconnects. They reject
 * with a {@link GroveError}, or with a TypeError for an argument of the wrong type. Besides the errors listed for each method, any
 * operation can fail with BADARGUMENTS, THROTTLEDOP, SESSIONEXPIRED or CONNECTIONLOSS, and a write with OUTCOMEUNKNOWN.
 */
export class GroveClient {
  private readonly closeRequest = new AbortController();
  /** A signal that is aborted as soon as `close` is called, before the cluster deletes the session's ephemeral znodes. */
  readonly closing: AbortSignal = this.closeRequest.signal;
  /**
   * The credentials that the server has accepted. They are kept for watch streams, which have no session and must authenticate separately.
   */
  private readonly acceptedAuth: Auth[] = [];
  private stopRenewal: (() => void) | null = null;
  /** The number of addWatch requests in flight, by mode and path. */
  private readonly pendingAddWatches = new Map<string, number>();

  /**
   * Applications do not call this constructor; they use {@link connect}.
   * @internal
   */
  constructor(
    private readonly core: SessionCore,
    private readonly streamOptions: Pick<WatchStreamOptions, 'endpoints' | 'credentials'>,
    private readonly transport: Pick<GrpcTransport, 'token'> = { token: null },
  ) {}

  /** The current session state, recomputed from the clock on every read. Check it before acting as a lock holder. */
  get state(): SessionState {
    return this.core.state;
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

  /**
   * The ID of the cluster, a UUID. The client uses no replica of another cluster. It is null while the cluster has no ID (below feature
   * level 4), unless the `clusterId` option is set.
   */
  get clusterId(): string | null {
    return this.core.cluster?.clusterId ?? null;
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
   * Calls `listener` whenever the session's permissions may have changed. That happens after `addAuth` and, if the session has a watch,
   * after a change to the access policy or to a watched znode's ACL. Watches do not report changes to unreadable znodes, so the listener
   * should read any cached data again.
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
    return this.call(() => createOperation(path, data, options), path, noOptions, created);
  }

  /**
   * Deletes a znode or, with `subtree`, a znode and its descendants. Returns the number of znodes deleted and the zxid.
   * @throws {@link GroveError} NONODE, NOTEMPTY, BADVERSION or NOAUTH.
   */
  delete(path: string, options: DeleteOptions = {}): Promise<{ readonly deleted: number; readonly zxid: number }> {
    const operation = (): DeleteOperation => ({
      type: 'delete',
      path,
      version: versionOf(options),
      ...(options.subtree === true && { subtree: true }),
    });
    return this.call(operation, path, noOptions, deleted);
  }

  /**
   * Replaces the znode's data and returns its new Stat and the zxid.
   * @throws {@link GroveError} NONODE, BADVERSION, NOAUTH, QUOTAEXCEEDED or DATATOOLARGE.
   */
  setData(path: string, data: DataInput | null, options: VersionOption = {}): Promise<{ readonly stat: Stat; readonly zxid: number }> {
    return this.call(() => ({ type: 'setData', path, ...dataOf(path, data), version: versionOf(options) }), path, noOptions, changed);
  }

  /**
   * Returns the znode's Stat, or null if it does not exist. A watch is set in either case.
   * @throws {@link GroveError} NOAUTH.
   */
  exists(path: string, options: ReadOptions = {}): Promise<Stat | null> {
    return this.call({ type: 'exists', path, watch: typeof options.watch === 'function' }, path, options, found);
  }

  /**
   * Returns the znode's data and Stat. If its data is null, `data` is empty and `noData` is true.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  getData(
    path: string,
    options: ReadOptions = noOptions,
  ): Promise<{ readonly data: Uint8Array; readonly stat: Stat; readonly zxid: number; readonly noData?: true }> {
    return this.call({ type: 'getData', path, watch: typeof options.watch === 'function' }, path, options, read);
  }

  /**
   * Returns the unsorted names (not paths) of the znode's children, and the znode's Stat.
   * @throws {@link GroveError} NONODE, NOAUTH, or LISTTOOLONG (use {@link GroveClient.getChildrenPages}).
   */
  getChildren(
    path: string,
    options: ReadOptions = noOptions,
  ): Promise<{ readonly children: readonly string[]; readonly stat: Stat; readonly zxid: number }> {
    return this.call({ type: 'getChildren', path, watch: typeof options.watch === 'function' }, path, options, listed);
  }

  /**
   * Iterates over a znode's children in pages. Children that exist throughout the iteration are returned exactly once, even if the session
   * moves to another replica. Children created during the iteration may be missing. A watch is set with the first page.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  async *getChildrenPages(path: string, options: ChildrenOptions = {}): AsyncGenerator<ChildrenPage, void, undefined> {
    checkReadOptions(options);
    const { watch, withData = false, ...freshness } = options;
    let pageToken: Uint8Array | undefined;
    do {
      const isFirst: boolean = pageToken === undefined;
      const { result, zxid }: { readonly result: ResultOf<'getChildren'>; readonly zxid: number } = await this.call(
        (): GetChildrenOperation => ({
          type: 'getChildren',
          path,
          watch: isFirst && typeof watch === 'function',
          pageSize: options.pageSize ?? PAGE_SIZE,
          ...(pageToken !== undefined && { pageToken }),
          // When data is requested, also request the Stat. A null Stat is the only way to distinguish an unreadable child from a child with
          // empty data.
          ...(withData && { withData }),
          ...((withData || options.withStat === true) && { withStat: true }),
        }),
        path,
        isFirst && watch !== undefined ? { ...freshness, watch } : freshness,
        fullResult,
        'generator',
      );
      // Copy the page token, because it is still needed after the response frame has been discarded.
      pageToken = result.nextPageToken === undefined ? undefined : new Uint8Array(result.nextPageToken);
      const children = result.entries ?? result.children.map((name): Child => ({ name, stat: null, data: NO_DATA }));
      yield { children, stat: result.stat, zxid };
    } while (pageToken !== undefined);
  }

  /** Iterates over a znode's children individually, with the guarantees and errors of {@link GroveClient.getChildrenPages}. */
  async *children(path: string, options: ChildrenOptions = {}): AsyncGenerator<Child, void, undefined> {
    for await (const page of this.getChildrenPages(path, options)) yield* page.children;
  }

  /**
   * Returns the number of descendants of a znode.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  getAllChildrenNumber(path: string, options: FreshnessOptions = {}): Promise<{ readonly count: number; readonly zxid: number }> {
    return this.call({ type: 'getAllChildrenNumber', path }, path, options, {
      of: ({ count }, zxid) => ({ count, zxid }),
    });
  }

  /**
   * Returns the paths of this session's ephemeral znodes, unsorted. Only paths that start with `prefix` are included (default: all paths).
   * @throws {@link GroveError} LISTTOOLONG.
   */
  getEphemerals(prefix = '', options: FreshnessOptions = {}): Promise<{ readonly paths: readonly string[]; readonly zxid: number }> {
    return this.call({ type: 'getEphemerals', prefix }, prefix, options, { of: ({ paths }, zxid) => ({ paths, zxid }) });
  }

  /**
   * Replaces the znode's ACL. The `version` option is compared with the Stat's `aversion`.
   * @throws {@link GroveError} NONODE, NOAUTH, INVALIDACL or BADVERSION.
   */
  setAcl(path: string, acl: readonly Acl[], options: VersionOption = {}): Promise<{ readonly stat: Stat; readonly zxid: number }> {
    return this.call(() => ({ type: 'setAcl', path, acl, aversion: versionOf(options) }), path, noOptions, changed);
  }

  /**
   * Returns the znode's ACL and Stat. Without ADMIN permission, the hashes in `digest` IDs are masked.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  getAcl(
    path: string,
    options: FreshnessOptions = {},
  ): Promise<{ readonly acl: readonly Acl[]; readonly stat: Stat; readonly zxid: number }> {
    return this.call({ type: 'getAcl', path }, path, options, { of: ({ acl, stat }, zxid) => ({ acl, stat, zxid }) });
  }

  /**
   * Authenticates and adds the identity to the session. The identity lasts for the session's lifetime, including after reconnects. A bearer
   * token replaces the previous token and is valid until it expires; pass a function to have it renewed automatically.
   * @throws {@link GroveError} AUTHFAILED if the credential is rejected; the server then closes the connection.
   */
  addAuth(scheme: string, credential: Auth['credential']): Promise<void> {
    if (typeof credential !== 'function') return this.sendAuth({ scheme, credential }, () => this.rememberAuth({ scheme, credential }));
    if (scheme === 'bearer') return this.startTokenRenewal({ scheme, credential });
    return Promise.reject(new GroveError(ErrorCode.BADARGUMENTS, '', 'a credential function is supported only for the bearer scheme'));
  }

  private sendAuth({ scheme, credential }: AuthOptions, onAuthenticated: () => void = () => undefined): Promise<void> {
    return this.call(() => ({ type: 'addAuth', credential: { scheme, credential: credentialBytes(credential) } }), '', noOptions, {
      of: onAuthenticated,
    });
  }

  private async startTokenRenewal(source: TokenSource): Promise<void> {
    const { scheme } = source;
    const first = await this.whileOpen(source.credential());
    await this.sendAuth({ scheme, credential: first }, () => {
      this.rememberAuth(source);
      this.stopRenewal = renewToken(source, first, (credential) => {
        this.transport.token = credential;
        return this.replaceToken(credential).finally(() => (this.transport.token = null));
      });
      this.onState((state) => {
        if (state === 'CLOSED' || state === 'EXPIRED' || state === 'AUTH_FAILED') this.stopRenewal?.();
      });
    });
  }

  /** Returns the result of `work`, or rejects if the session ends before `work` settles. */
  private whileOpen<T>(work: T | Promise<T>): Promise<T> {
    let stop = (): void => undefined;
    return new Promise<T>((resolve, reject) => {
      const check = (): void => {
        const { ending } = this.core;
        if (ending !== null) reject(new GroveError(ending.code, '', ending.message));
      };
      stop = this.core.onState(check);
      check();
      Promise.resolve(work).then(resolve, reject);
    }).finally(stop);
  }

  /**
   * Replaces the session's bearer token. Notifies the access-change listeners if the new token carries different identities, such as other
   * groups.
   */
  private async replaceToken(credential: string): Promise<void> {
    const renewal = { scheme: 'bearer', credential };
    if (this.core.accessListeners.size === 0) return this.sendAuth(renewal);
    const identities = (): Promise<string> => this.whoAmI().then(JSON.stringify, String);
    const [before, , after] = await Promise.all([identities(), this.sendAuth(renewal), identities()]);
    if (before !== after) this.core.reportAccessChange();
  }

  private rememberAuth(auth: Auth): void {
    const replaced = auth.scheme === 'bearer' ? this.acceptedAuth.findIndex(({ scheme }) => scheme === 'bearer') : -1;
    if (replaced >= 0) this.stopRenewal?.();
    this.acceptedAuth[replaced < 0 ? this.acceptedAuth.length : replaced] = auth;
    this.core.reportAccessChange();
  }

  /** Returns the identities used to authorize this session. */
  whoAmI(options: FreshnessOptions = {}): Promise<readonly Identity[]> {
    return this.call({ type: 'whoAmI' }, '', options, { of: ({ identities }) => identities });
  }

  /**
   * Sets the quota of a subtree, replacing any previous limits. The subtree's root counts toward the quota.
   * @throws {@link GroveError} NONODE, NOAUTH, or BADARGUMENTS if an ancestor or descendant has a quota.
   */
  setQuota(path: string, limits: QuotaLimits): Promise<{ readonly zxid: number }> {
    return this.call(() => quotaOperation(path, limits), path, noOptions, done);
  }

  /**
   * Removes the quota of a subtree.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  removeQuota(path: string): Promise<{ readonly zxid: number }> {
    return this.call({ type: 'removeQuota', path }, path, noOptions, done);
  }

  /**
   * Returns the quotas that are set on `path`, its ancestors and its descendants, with the current usage of each quota. The default path,
   * `/`, lists all quotas.
   * @throws {@link GroveError} NOAUTH.
   */
  listQuotas(path = '/', options: FreshnessOptions = {}): Promise<readonly QuotaUse[]> {
    return this.call({ type: 'listQuotas', path }, path, options, { of: ({ quotas }) => quotas });
  }

  /**
   * Executes several operations atomically and returns one result per operation.
   * @throws {@link MultiError} if any of the operations fails. Nothing is applied in that case.
   */
  multi(parts: readonly MultiPartInput[]): Promise<{ readonly results: readonly MultiPartResult[]; readonly zxid: number }> {
    return this.call(() => multiOperation(parts), '', noOptions, { of: ({ results }, zxid) => ({ results, zxid }) });
  }

  /** Executes several reads against the same state. A failed read does not reject the call; check the `code` of each result. */
  multiRead(
    parts: readonly ReadPart[],
    options: FreshnessOptions = {},
  ): Promise<{ readonly results: readonly MultiReadPartResult[]; readonly zxid: number }> {
    return this.call(() => ({ type: 'multiRead', parts: checkReadParts(parts) }), '', options, {
      of: ({ results }, zxid) => ({ results, zxid }),
    });
  }

  /** Resolves once the connected replica has applied every write that was acknowledged before the call. */
  sync(path = '/'): Promise<{ readonly zxid: number }> {
    return this.call({ type: 'sync', path }, path, noOptions, done);
  }

  /**
   * Adds a persistent watch. The listener receives every change once and in order, including across reconnects. If the server no longer
   * retains the events that were missed during a disconnection, the watch is removed and `onLost` is called.
   */
  async addWatch(path: string, listener: WatchListener, options: AddWatchOptions = {}): Promise<WatchHandle> {
    checkFunction(listener, 'the listener');
    checkOptions(options, addWatchTypes);
    const isRecursive = options.recursive ?? false;
    const { types = [], withData = false, withPreviousData = false } = options;
    const eventOptions = {
      ...(types.length > 0 && { types }),
      ...(withData && { withData }),
      ...(withPreviousData && { withPreviousData }),
    };
    const persistent: PersistentListener = {
      options: eventOptions,
      onEvent: listener,
      onLost: (code) =>
        options.onLost?.(new GroveError(code, path, 'the watch missed events; read the current state, then add the watch again')),
    };
    const mode = isRecursive ? 'persistentRecursive' : 'persistent';
    const watchKey = `${mode} ${path}`;
    this.pendingAddWatches.set(watchKey, (this.pendingAddWatches.get(watchKey) ?? 0) + 1);
    try {
      const added = { of: () => this.core.watches.addPersistent(path, isRecursive, persistent) };
      await this.call(() => ({ type: 'addWatch', path, mode, ...eventOptions }), path, noOptions, added, 'generator');
    } finally {
      const others = (this.pendingAddWatches.get(watchKey) ?? 1) - 1;
      if (others > 0) this.pendingAddWatches.set(watchKey, others);
      else this.pendingAddWatches.delete(watchKey);
    }
    return {
      remove: async () => {
        // The server keeps one watch per mode and path. Keep that watch if another listener uses it or an addWatch for it is in flight.
        if (!this.core.watches.removePersistent(path, isRecursive, persistent) || this.pendingAddWatches.has(watchKey)) return;
        try {
          await this.removeWatches(path, { type: mode });
        } catch (error) {
          // NOWATCHER is expected if the client reconnected in the meantime and did not restore the watch.
          if (!(error instanceof GroveError && error.code === ErrorCode.NOWATCHER)) throw error;
        }
      },
    };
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
    await this.call(() => ({ type: 'removeWatches', path, ...watcherType }), path, noOptions, removed, 'generator');
  }

  /** Returns whether the server has a watch of the given type (default: `any`) for this session on the path. */
  checkWatches(path: string, type: WatcherType = 'any'): Promise<boolean> {
    return this.call(() => ({ type: 'checkWatches', path, ...(type !== 'any' && { watcherType: type }) }), path, noOptions, {
      of: () => true,
      unless: { code: ErrorCode.NOWATCHER, value: false },
    });
  }

  /** Returns a {@link WatchStream} that uses this client's endpoints, cluster ID and credentials. The stream is independent of the session. */
  watchStream(path: string, options: Omit<WatchStreamOptions, 'endpoints' | 'credentials' | 'tls'> = {}): WatchStream {
    return watchStream(path, { ...this.streamOptions, clusterId: this.clusterId, auth: this.acceptedAuth, ...options });
  }

  /**
   * Closes the session, which deletes its ephemeral znodes. If no replica responds within `timeoutMs` (default: 5,000), the session is left
   * to expire. Never rejects.
   */
  close(timeoutMs = 5_000): Promise<void> {
    this.closeRequest.abort();
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.core.abandon(), Math.min(timeoutMs, TIMER_MS_MAX));
      this.core.close(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  /**
   * Low-overhead API for load generators: submits an operation encoded with `encodeOperation` from @grove/wire. The response is valid only
   * during the callback. Watches set this way are not restored after a reconnect.
   * @internal
   */
  submit(type: OperationType, operation: Uint8Array, callback: RequestCallback): void {
    this.core.submit(type, isWrite(type), operation, 0, 0, callback);
  }

  /**
   * Sends an operation. If `operation` is a function that throws, the returned promise rejects. Public methods should return that promise
   * directly. Chaining a second promise onto it would change the order in which callers resume (see `delivery-order.ts`), and would cost as
   * much as decoding the response.
   */
  private call<Type extends OperationType, Value>(
    operation: OperationOf<Type> | (() => OperationOf<Type>),
    path: string,
    options: ReadOptions,
    outcome: ResultMapper<Type, Value>,
    deliveryMode: ResponseHandler = 'promise',
  ): Promise<Value> {
    const promise = new Promise<Value>(captureSettlers);
    const resolve = settlers.resolve as (value: Value) => void;
    const { reject } = settlers;
    try {
      if (typeof (path as unknown) !== 'string') throw new TypeError(`the path must be a string, not ${typeof path}`);
      if (options !== noOptions) checkReadOptions(options);
      const resolvedOperation = typeof operation === 'function' ? operation() : operation;
      const { type } = resolvedOperation;
      const { watch } = options;
      const onResponseCode = typeof watch !== 'function' ? null : (code: number) => this.setOneShot(type, path, code, watch);
      const request = new PromisedRequest(type, isWrite(type), options, deliveryMode, path, outcome, resolve, reject, onResponseCode);
      encodeOperationInto(resolvedOperation, request);
      this.core.request(request);
    } catch (error) {
      reject(error as Error);
    }
    return promise;
  }

  /**
   * Registers the listener of a one-shot watch. This must happen synchronously while the response is handled, because the next item in the
   * same frame may be the watch's event.
   */
  private setOneShot(type: OperationType, path: string, code: number, listener: WatchListener): void {
    if (type === 'exists' && code === ErrorCode.NONODE) this.core.watches.addOneShot('exists', path, listener);
    else if (code !== 0) return;
    else if (type === 'getChildren') this.core.watches.addOneShot('child', path, listener);
    else this.core.watches.addOneShot('data', path, listener);
  }
}

/**
 * Connects to one of the replicas, opens a session and authenticates it.
 * @throws {@link GroveError} CONNECTIONLOSS if the session is not ready within `connectTimeoutMs`, or AUTHFAILED if a credential is
 * rejected.
 * @throws {@link ClusterMismatchError} if the endpoints belong to different clusters, or to another cluster than `clusterId`.
 * @throws TypeError if an option or endpoint is malformed.
 */
export async function connect(options: ConnectOptions): Promise<GroveClient> {
  checkOptions(options, connectTypes);
  const skipsOtherClusters = options.skipOtherClusters ?? false;
  if (skipsOtherClusters && typeof options.clusterId !== 'string') throw new TypeError('skipOtherClusters requires clusterId; set both');
  const endpoints = parseEndpoints(options.endpoints);
  const startMs = performance.now();
  const credentials = channelCredentials(options);
  const transport = new GrpcTransport(credentials, endpoints.length === 1);
  const ports: SessionPorts = { clock: nodeClock, random: nodeRandom, transport };
  const definedOptions = Object.entries(options).filter(([, value]) => value !== undefined);
  const core = new SessionCore({ ...defaultSessionOptions, ...Object.fromEntries(definedOptions), endpoints }, ports);
  const connectTimeoutMs = Math.min(options.connectTimeoutMs ?? 10_000, TIMER_MS_MAX);
  const client = new GroveClient(core, { endpoints, ...(credentials !== undefined && { credentials }) }, transport);
  const { signal } = options;
  const abort = (): void => core.abandon();
  signal?.throwIfAborted();
  signal?.addEventListener('abort', abort);
  try {
    await startSession(core, connectTimeoutMs);
    const elapsedMs = performance.now() - startMs;
    // Check the other endpoints before any credential is sent. Leave at least half of the remaining time for authentication.
    const waitMs = Math.min(waitAfter(elapsedMs), (connectTimeoutMs - elapsedMs) / 2);
    if (!skipsOtherClusters)
      await confirmCluster(client, core, checkEndpoints(endpoints, credentials, core.cluster, waitMs, core.endpoint));
    await authenticate(client, options.auth ?? [], Math.max(0, connectTimeoutMs - (performance.now() - startMs)));
    return client;
  } finally {
    signal?.removeEventListener('abort', abort);
    signal?.throwIfAborted();
  }
}

function startSession(core: SessionCore, connectTimeoutMs: number): Promise<void> {
  return new Promise<void>((resolve, reject) => {
    const timer = setTimeout(() => core.abandon(), connectTimeoutMs);
    const stop = core.onState((state) => {
      // SUSPENDED means that this process was paused while connecting. Wait for the next state.
      if (state === 'CONNECTING' || state === 'SUSPENDED') return;
      stop();
      clearTimeout(timer);
      if (state === 'CONNECTED' || state === 'CONNECTED_READ_ONLY') resolve();
      else
        reject(
          core.mismatch ??
            new GroveError(
              ErrorCode.CONNECTIONLOSS,
              '',
              `could not open a session within ${connectTimeoutMs} ms (last error: ${core.lastConnectionFailure || 'no response'})`,
            ),
        );
    });
    core.start();
  });
}

/** Waits for the check of the endpoints, and closes the session if the check fails. Rejects immediately if the session ends first. */
async function confirmCluster(client: GroveClient, core: SessionCore, check: Promise<void>): Promise<void> {
  let stop = (): void => undefined;
  const ended = new Promise<never>((_, reject) => {
    stop = core.onState(() => {
      const { ending } = core;
      if (ending !== null) reject(core.mismatch ?? new GroveError(ending.code, '', ending.message));
    });
  });
  try {
    await Promise.race([check, ended]);
  } catch (error) {
    await client.close(1_000);
    throw error;
  } finally {
    stop();
  }
}

async function authenticate(client: GroveClient, auth: readonly Auth[], timeoutMs: number): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const deadline = new Promise<never>((_, reject) => {
    const message = 'authentication timed out; check that the token function returns and that the replicas can reach the token issuer';
    timer = setTimeout(() => reject(new GroveError(ErrorCode.CONNECTIONLOSS, '', message)), timeoutMs);
  });
  try {
    await Promise.race([Promise.all(auth.map(({ scheme, credential }) => client.addAuth(scheme, credential))), deadline]);
  } catch (error) {
    // Authentication failed. Close the session so that it does not leak.
    await client.close(1_000);
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
