import { ErrorCode, isWrite, placeOperation } from '@grove/wire';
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
import { dataOf, partsOf } from './data';
import type { DataInput, MultiPartInput } from './data';
import { parseEndpoints } from './endpoints';
import { GrpcTransport } from './grpc-transport';
import { TIMER_MS_MAX, nodeClock, nodeRandom } from './node-clock';
import { addWatchTypes, checkPart, checkReadOptions, checkReadParts, checkVersionedOptions } from './option-types';
import { connectTypes, createTypes, quotaTypes, removeWatchesTypes } from './option-types';
import { GroveError, SessionCore, defaultSessionOptions } from './session';
import type { AnswerTaker, PersistentListener, RequestCallback, SessionPorts, SessionState, StateListener, WatchListener } from './session';
import { PromisedRequest } from './promised-request';
import type { Outcome } from './promised-request';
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
  // 0 is ZooKeeper's flag for a persistent znode, which is also the default.
  if ((options as unknown) !== 0) checkOptions(options, createTypes);
  const { ephemeral = false, container = false, ttlMs } = options;
  if (Number(ephemeral) + Number(container) + Number(ttlMs !== undefined) > 1) {
    throw new GroveError(ErrorCode.BADARGUMENTS, path, 'a znode is ephemeral, a container or has a time to live, not two of them');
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

function quotaOperation(path: string, limits: QuotaLimits): Made<'setQuota'> {
  checkOptions(limits, quotaTypes);
  return { type: 'setQuota', path, quota: { ...NO_LIMITS, ...limits } };
}

function multiOperation(parts: readonly MultiPartInput[]): Made<'multi'> {
  for (const part of parts) checkPart(part);
  return { type: 'multi', parts: partsOf(parts) };
}

/** Of operations that have none of them. */
const noOptions: ReadOptions = {};

// What callers get of the operations that are called most.
const whole: Outcome<'getChildren', { readonly result: ResultOf<'getChildren'>; readonly zxid: number }> = {
  of: (result, zxid) => ({ result, zxid }),
};
const created: Outcome<'create', { readonly path: string; readonly stat: Stat; readonly zxid: number }> = {
  of: ({ path, stat }, zxid) => ({ path, stat, zxid }),
};
const deleted: Outcome<'delete', { readonly deleted: number; readonly zxid: number }> = {
  of: (result, zxid) => ({ deleted: result.deleted ?? 1, zxid }),
};
const changed: Outcome<'setData' | 'setAcl', { readonly stat: Stat; readonly zxid: number }> = {
  of: ({ stat }, zxid) => ({ stat, zxid }),
};
const found: Outcome<'exists', Stat | null> = {
  of: ({ stat }) => stat,
  unless: { code: ErrorCode.NONODE, value: null },
};
const read: Outcome<'getData', { readonly data: Uint8Array; readonly stat: Stat; readonly zxid: number; readonly noData?: true }> = {
  of: ({ data, stat, noData }, zxid) => (noData === true ? { data, stat, zxid, noData } : { data, stat, zxid }),
};
const listed: Outcome<'getChildren', { readonly children: readonly string[]; readonly stat: Stat; readonly zxid: number }> = {
  of: ({ children, stat }, zxid) => ({ children, stat, zxid }),
};
const done: Outcome<OperationType, { readonly zxid: number }> = { of: (_result, zxid) => ({ zxid }) };

type Made<Type extends OperationType> = Extract<Operation, { readonly type: Type }>;

/** What settles the promise that was made last. A function for each promise to take them costs as much as the rest of a request. */
const settlers = { resolve: (_value: unknown): void => undefined, reject: (_error: Error): void => undefined };
const takeSettlers = (resolve: (value: never) => void, reject: (error: Error) => void): void => {
  settlers.resolve = resolve as (value: unknown) => void;
  settlers.reject = reject;
};

/**
 * A session. Operations may be called without waiting for one another: they take effect in the order of the calls, and
 * each is done once however often the connection is lost. They reject with a GroveError.
 */
export class GroveClient {
  private readonly closeRequest = new AbortController();
  /** Aborted as soon as `close` is called, before the cluster deletes the session's ephemeral znodes. */
  readonly closing: AbortSignal = this.closeRequest.signal;
  /** What streams outside of the session have to prove again. */
  private readonly proven: Auth[] = [];
  private stopRenewal: (() => void) | null = null;
  /** Watches that stay and were asked for, by kind and path, while the server has not answered. */
  private readonly adding = new Map<string, number>();

  constructor(
    private readonly core: SessionCore,
    private readonly streamOptions: Pick<WatchStreamOptions, 'endpoints' | 'credentials'>,
    private readonly transport: Pick<GrpcTransport, 'token'> = { token: null },
  ) {}

  get state(): SessionState {
    return this.core.state;
  }

  get sessionId(): number {
    return this.core.id;
  }

  /** The negotiated timeout. */
  get sessionTimeoutMs(): number {
    return this.core.timeoutMs;
  }

  /** The `giveUpAfterMs` option of `connect`. */
  get giveUpAfterMs(): number {
    return this.core.giveUpAfterMs;
  }

  /** The endpoint in use, or null. */
  get endpoint(): string | null {
    return this.core.endpoint;
  }

  /** The last zxid seen in any answer or event. */
  get lastZxid(): number {
    return this.core.lastZxidSeen;
  }

  /** Id and secret, for unary calls that belong to this session. */
  get credentials(): { readonly sessionId: number; readonly sessionSecret: Uint8Array } {
    return this.core.credentials;
  }

  /** Calls `listener` at every change of state; the answer takes it away. */
  onState(listener: StateListener): () => void {
    checkFunction(listener, 'the listener');
    return this.core.onState(listener);
  }

  /**
   * Calls `listener` if the session's permissions may have changed: after `addAuth`, and, while the session has a watch, after a change of
   * the access policy or of a watched znode's ACL. Watches do not report unreadable znodes, so cached data must be read again.
   * Returns a function that removes the listener.
   */
  onAccessChange(listener: () => void): () => void {
    checkFunction(listener, 'the listener');
    this.core.accessListeners.add(listener);
    return () => this.core.accessListeners.delete(listener);
  }

  /** Makes a znode. A string is stored as UTF-8; null is no data at all, which ZooKeeper's clients read as null. Answers its path (with the digits of a sequential one) and Stat. */
  create(
    path: string,
    data: DataInput | null,
    options: CreateOptions = {},
  ): Promise<{ readonly path: string; readonly stat: Stat; readonly zxid: number }> {
    return this.call(() => createOperation(path, data, options), path, noOptions, created);
  }

  /** `deleted`: how many znodes are gone. */
  delete(path: string, options: DeleteOptions = {}): Promise<{ readonly deleted: number; readonly zxid: number }> {
    const operation = (): DeleteOperation => ({
      type: 'delete',
      path,
      version: versionOf(options),
      ...(options.subtree === true && { subtree: true }),
    });
    return this.call(operation, path, noOptions, deleted);
  }

  setData(path: string, data: DataInput | null, options: VersionOption = {}): Promise<{ readonly stat: Stat; readonly zxid: number }> {
    return this.call(() => ({ type: 'setData', path, ...dataOf(path, data), version: versionOf(options) }), path, noOptions, changed);
  }

  /** The Stat, or null where the znode does not exist; the watch is set in both cases. */
  exists(path: string, options: ReadOptions = {}): Promise<Stat | null> {
    return this.call({ type: 'exists', path, watch: typeof options.watch === 'function' }, path, options, found);
  }

  /** `noData`: the znode has none at all, which is not the same as empty data; `data` is empty then. */
  getData(
    path: string,
    options: ReadOptions = noOptions,
  ): Promise<{ readonly data: Uint8Array; readonly stat: Stat; readonly zxid: number; readonly noData?: true }> {
    return this.call({ type: 'getData', path, watch: typeof options.watch === 'function' }, path, options, read);
  }

  /** Names (not paths), unsorted. */
  getChildren(
    path: string,
    options: ReadOptions = noOptions,
  ): Promise<{ readonly children: readonly string[]; readonly stat: Stat; readonly zxid: number }> {
    return this.call({ type: 'getChildren', path, watch: typeof options.watch === 'function' }, path, options, listed);
  }

  /**
   * The children page by page, for lists of any length. Children that exist from the first page to the last come exactly
   * once, also when the session moves to another replica meanwhile; those created meanwhile may be missing. A watch is
   * set with the first page.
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
          // Without its Stat a child that may not be read looks like one without data.
          ...(withData && { withData }),
          ...((withData || options.withStat === true) && { withStat: true }),
        }),
        path,
        isFirst && watch !== undefined ? { ...freshness, watch } : freshness,
        whole,
        'generator',
      );
      // A copy: the token outlives the frame that it came in.
      pageToken = result.nextPageToken === undefined ? undefined : new Uint8Array(result.nextPageToken);
      const children = result.entries ?? result.children.map((name): Child => ({ name, stat: null, data: NO_DATA }));
      yield { children, stat: result.stat, zxid };
    } while (pageToken !== undefined);
  }

  /** The children one by one; see `getChildrenPages`. */
  async *children(path: string, options: ChildrenOptions = {}): AsyncGenerator<Child, void, undefined> {
    for await (const page of this.getChildrenPages(path, options)) yield* page.children;
  }

  /** How many znodes are below the path, at any depth. */
  getAllChildrenNumber(path: string, options: FreshnessOptions = {}): Promise<{ readonly count: number; readonly zxid: number }> {
    return this.call({ type: 'getAllChildrenNumber', path }, path, options, {
      of: ({ count }, zxid) => ({ count, zxid }),
    });
  }

  /** Paths of this session's ephemerals that start with the text, unsorted. */
  getEphemerals(prefix = '', options: FreshnessOptions = {}): Promise<{ readonly paths: readonly string[]; readonly zxid: number }> {
    return this.call({ type: 'getEphemerals', prefix }, prefix, options, { of: ({ paths }, zxid) => ({ paths, zxid }) });
  }

  /** Replaces the list. `version`: the aversion that the znode must have. */
  setAcl(path: string, acl: readonly Acl[], options: VersionOption = {}): Promise<{ readonly stat: Stat; readonly zxid: number }> {
    return this.call(() => ({ type: 'setAcl', path, acl, aversion: versionOf(options) }), path, noOptions, changed);
  }

  /** Without ADMIN the hashes in ids of the scheme digest are hidden. */
  getAcl(
    path: string,
    options: FreshnessOptions = {},
  ): Promise<{ readonly acl: readonly Acl[]; readonly stat: Stat; readonly zxid: number }> {
    return this.call({ type: 'getAcl', path }, path, options, { of: ({ acl, stat }, zxid) => ({ acl, stat, zxid }) });
  }

  /**
   * Adds an identity to the session, for as long as it lives, over moves to other replicas too. A refused one rejects
   * with AUTHFAILED, and the server ends the connection. A token counts until it expires, and replaces the one before; a function is
   * asked for the next one in time.
   */
  addAuth(scheme: string, credential: Auth['credential']): Promise<void> {
    if (typeof credential !== 'function') return this.prove({ scheme, credential }, () => this.remember({ scheme, credential }));
    if (scheme === 'bearer') return this.followTokens({ scheme, credential });
    return Promise.reject(new GroveError(ErrorCode.BADARGUMENTS, '', 'only the scheme bearer takes a function'));
  }

  private prove({ scheme, credential }: AuthOptions, onProved: () => void = () => undefined): Promise<void> {
    return this.call(() => ({ type: 'addAuth', credential: { scheme, credential: credentialBytes(credential) } }), '', noOptions, {
      of: onProved,
    });
  }

  private async followTokens(source: TokenSource): Promise<void> {
    const { scheme } = source;
    const first = await this.whileOpen(source.credential());
    await this.prove({ scheme, credential: first }, () => {
      this.remember(source);
      this.stopRenewal = renewToken(source, first, (credential) => {
        this.transport.token = credential;
        return this.replaceToken(credential).finally(() => (this.transport.token = null));
      });
      this.onState((state) => {
        if (state === 'CLOSED' || state === 'EXPIRED' || state === 'AUTH_FAILED') this.stopRenewal?.();
      });
    });
  }

  /** Rejects if the session ends before `work` settles. */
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

  /** A renewed token may carry other groups. */
  private async replaceToken(credential: string): Promise<void> {
    const renewal = { scheme: 'bearer', credential };
    if (this.core.accessListeners.size === 0) return this.prove(renewal);
    const identities = (): Promise<string> => this.whoAmI().then(JSON.stringify, String);
    const [before, , after] = await Promise.all([identities(), this.prove(renewal), identities()]);
    if (before !== after) this.core.reportAccessChange();
  }

  private remember(auth: Auth): void {
    const replaced = auth.scheme === 'bearer' ? this.proven.findIndex(({ scheme }) => scheme === 'bearer') : -1;
    if (replaced >= 0) this.stopRenewal?.();
    this.proven[replaced < 0 ? this.proven.length : replaced] = auth;
    this.core.reportAccessChange();
  }

  /** The identities that this session is judged by. */
  whoAmI(options: FreshnessOptions = {}): Promise<readonly Identity[]> {
    return this.call({ type: 'whoAmI' }, '', options, { of: ({ identities }) => identities });
  }

  /** Limits a subtree, its root included; replaces the limits there are. */
  setQuota(path: string, limits: QuotaLimits): Promise<{ readonly zxid: number }> {
    return this.call(() => quotaOperation(path, limits), path, noOptions, done);
  }

  removeQuota(path: string): Promise<{ readonly zxid: number }> {
    return this.call({ type: 'removeQuota', path }, path, noOptions, done);
  }

  /** The quotas on the path, above and below it, with what is used of them; `/`: all. */
  listQuotas(path = '/', options: FreshnessOptions = {}): Promise<readonly QuotaUse[]> {
    return this.call({ type: 'listQuotas', path }, path, options, { of: ({ quotas }) => quotas });
  }

  /** All or nothing. Where it fails it rejects with a MultiError, which has the result of each part. */
  multi(parts: readonly MultiPartInput[]): Promise<{ readonly results: readonly MultiPartResult[]; readonly zxid: number }> {
    return this.call(() => multiOperation(parts), '', noOptions, { of: ({ results }, zxid) => ({ results, zxid }) });
  }

  /** Several reads of one state. It does not fail where a part does: each has its own code. */
  multiRead(
    parts: readonly ReadPart[],
    options: FreshnessOptions = {},
  ): Promise<{ readonly results: readonly MultiReadPartResult[]; readonly zxid: number }> {
    return this.call(() => ({ type: 'multiRead', parts: checkReadParts(parts) }), '', options, {
      of: ({ results }, zxid) => ({ results, zxid }),
    });
  }

  /** Resolves when the replica has caught up with everything that had been acknowledged anywhere before the call. */
  sync(path = '/'): Promise<{ readonly zxid: number }> {
    return this.call({ type: 'sync', path }, path, noOptions, done);
  }

  /** Sets a watch that stays, over moves to other replicas too: every change is told once, in order. */
  async addWatch(path: string, listener: WatchListener, options: AddWatchOptions = {}): Promise<WatchHandle> {
    checkFunction(listener, 'the listener');
    checkOptions(options, addWatchTypes);
    const isRecursive = options.recursive ?? false;
    const { types = [], withData = false, withPreviousData = false } = options;
    const asked = { ...(types.length > 0 && { types }), ...(withData && { withData }), ...(withPreviousData && { withPreviousData }) };
    const persistent: PersistentListener = {
      options: asked,
      onEvent: listener,
      onLost: (code) => options.onLost?.(new GroveError(code, path, 'changes were missed; read the state anew and watch again')),
    };
    const mode = isRecursive ? 'persistentRecursive' : 'persistent';
    const place = `${mode} ${path}`;
    this.adding.set(place, (this.adding.get(place) ?? 0) + 1);
    try {
      const added = { of: () => this.core.watches.addPersistent(path, isRecursive, persistent) };
      await this.call(() => ({ type: 'addWatch', path, mode, ...asked }), path, noOptions, added, 'generator');
    } finally {
      const others = (this.adding.get(place) ?? 1) - 1;
      if (others > 0) this.adding.set(place, others);
      else this.adding.delete(place);
    }
    return {
      remove: async () => {
        // The server has one of a kind on a path: it stays for another one, which may be on its way.
        if (!this.core.watches.removePersistent(path, isRecursive, persistent) || this.adding.has(place)) return;
        try {
          await this.removeWatches(path, { type: mode });
        } catch (error) {
          // The connection was lost meanwhile, and the watch was not set again.
          if (!(error instanceof GroveError && error.code === ErrorCode.NOWATCHER)) throw error;
        }
      },
    };
  }

  /** Removes this session's watches on the path, all or those of a type. NOWATCHER where there is none. */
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

  /** Whether the server has a watch of this session on the path. */
  checkWatches(path: string, type: WatcherType = 'any'): Promise<boolean> {
    return this.call(() => ({ type: 'checkWatches', path, ...(type !== 'any' && { watcherType: type }) }), path, noOptions, {
      of: () => true,
      unless: { code: ErrorCode.NOWATCHER, value: false },
    });
  }

  /** The changes of a znode as an async iterable that goes on by its cursor when a replica is lost; not bound to the session. */
  watchStream(path: string, options: Omit<WatchStreamOptions, 'endpoints' | 'credentials' | 'tls'> = {}): WatchStream {
    return watchStream(path, { ...this.streamOptions, auth: this.proven, ...options });
  }

  /** Ends the session: its ephemerals are deleted. Where no replica answers in `timeoutMs` the session is left to expire. */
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
   * The fast way, for load generators: an encoded operation (`encodeOperation` of @grove/wire) and a callback, without a
   * promise. The answer is valid within the callback alone. Watches asked for this way are not set again after a move.
   */
  submit(type: OperationType, operation: Uint8Array, callback: RequestCallback): void {
    this.core.submit(type, isWrite(type), operation, 0, 0, callback);
  }

  /**
   * Sends an operation, made by `operation` (what that throws rejects). The promise is settled by the answer itself: with another promise behind
   * it, a method's caller would go on later than those of the others (`received-order.ts`), and each costs as much as the answer's decoding.
   */
  private call<Type extends OperationType, Value>(
    operation: Made<Type> | (() => Made<Type>),
    path: string,
    options: ReadOptions,
    outcome: Outcome<Type, Value>,
    taker: AnswerTaker = 'promise',
  ): Promise<Value> {
    const promise = new Promise<Value>(takeSettlers);
    const resolve = settlers.resolve as (value: Value) => void;
    const { reject } = settlers;
    try {
      if (typeof (path as unknown) !== 'string') throw new TypeError(`the path must be a string, not ${typeof path}`);
      if (options !== noOptions) checkReadOptions(options);
      const made = typeof operation === 'function' ? operation() : operation;
      const { type } = made;
      const { watch } = options;
      const whenAnswered = typeof watch !== 'function' ? null : (code: number) => this.setOneShot(type, path, code, watch);
      const request = new PromisedRequest(type, isWrite(type), options, taker, path, outcome, resolve, reject, whenAnswered);
      placeOperation(made, request);
      this.core.request(request);
    } catch (error) {
      reject(error as Error);
    }
    return promise;
  }

  /** The server has set the watch now: the listener is there before the next item of the frame is read. */
  private setOneShot(type: OperationType, path: string, code: number, listener: WatchListener): void {
    if (type === 'exists' && code === ErrorCode.NONODE) this.core.watches.addOneShot('exists', path, listener);
    else if (code !== 0) return;
    else if (type === 'getChildren') this.core.watches.addOneShot('child', path, listener);
    else this.core.watches.addOneShot('data', path, listener);
  }
}

/** Opens a session at one of the replicas. Rejects with a GroveError (CONNECTIONLOSS) that says what each attempt met. */
export async function connect(options: ConnectOptions): Promise<GroveClient> {
  checkOptions(options, connectTypes);
  const endpoints = parseEndpoints(options.endpoints);
  const startMs = performance.now();
  const credentials = channelCredentials(options);
  const transport = new GrpcTransport(credentials);
  const ports: SessionPorts = { clock: nodeClock, random: nodeRandom, transport };
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  const core = new SessionCore({ ...defaultSessionOptions, ...Object.fromEntries(given), endpoints }, ports);
  const connectTimeoutMs = Math.min(options.connectTimeoutMs ?? 10_000, TIMER_MS_MAX);
  const client = new GroveClient(core, { endpoints, ...(credentials !== undefined && { credentials }) }, transport);
  const { signal } = options;
  const abort = (): void => core.abandon();
  signal?.throwIfAborted();
  signal?.addEventListener('abort', abort);
  try {
    await startSession(core, connectTimeoutMs);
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
      // SUSPENDED: this process was held up while it connected; the session is about to be confirmed, or not.
      if (state === 'CONNECTING' || state === 'SUSPENDED') return;
      stop();
      clearTimeout(timer);
      if (state === 'CONNECTED' || state === 'CONNECTED_READ_ONLY') resolve();
      else
        reject(
          new GroveError(
            ErrorCode.CONNECTIONLOSS,
            '',
            `no session within ${connectTimeoutMs} ms (last: ${core.lastConnectionFailure || 'no answer'})`,
          ),
        );
    });
    core.start();
  });
}

async function authenticate(client: GroveClient, auth: readonly Auth[], timeoutMs: number): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const deadline = new Promise<never>((_, reject) => {
    const message = 'authentication timed out; check the token source, and that the replicas can reach the token issuer';
    timer = setTimeout(() => reject(new GroveError(ErrorCode.CONNECTIONLOSS, '', message)), timeoutMs);
  });
  try {
    await Promise.race([Promise.all(auth.map(({ scheme, credential }) => client.addAuth(scheme, credential))), deadline]);
  } catch (error) {
    // A session without what it was to have is of no use, and must not stay behind.
    await client.close(1_000);
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
