import type { ChannelCredentials } from '@grpc/grpc-js';
import type { Acl, Credential, Quota, WatchEventType, WatcherType } from '@grove/wire';
import { bytesOf } from './data';
import type { Endpoints } from './endpoints';
import type { GroveError, SessionOptions, WatchListener } from './session';
import type { TlsOptions } from './tls';

/** Option types of the client's methods. */

/** Options for {@link connect}. */
export interface ConnectOptions extends Partial<Omit<SessionOptions, 'endpoints'>> {
  /**
   * The `host:port` addresses of one or more replicas. If omitted, the `GROVE_*` environment variables provide the endpoints (default: the
   * local cluster), and any missing `chroot`, `clusterId`, `clientName`, `tls` and `auth`. Otherwise, the variables are ignored.
   */
  readonly endpoints?: Endpoints;
  /**
   * The name that `grove sessions`, `grove holders`, `grove top` and the console show for this client. It is not an identity, and only its
   * first 128 characters are sent. Default: the host, program and process ID, such as `web-1/server.js[4711]`.
   */
  readonly clientName?: string;
  /**
   * Time limit for opening and authenticating the session, in milliseconds. A frozen replica takes up 2.5 s of it before the next endpoint is
   * tried. Default: 10,000.
   */
  readonly connectTimeoutMs?: number;
  /** Aborts `connect`, which then rejects with the signal's reason. The signal has no effect after `connect` has resolved. */
  readonly signal?: AbortSignal;
  /** TLS settings. Default: plaintext. */
  readonly tls?: TlsOptions;
  /** grpc-js channel credentials, as an alternative to `tls`. */
  readonly credentials?: ChannelCredentials;
  /**
   * Credentials to authenticate with before `connect` resolves. If any credential is rejected, `connect` fails with AUTHFAILED. Default:
   * none.
   */
  readonly auth?: readonly Auth[];
}

/** A fixed credential. */
export interface AuthOptions {
  /** The authentication scheme: `password`, `bearer` or `digest`. */
  readonly scheme: string;
  /** The credential: `user:password` for the `password` and `digest` schemes, or the token for the `bearer` scheme. */
  readonly credential: string | Uint8Array;
}

/** A source of bearer tokens that the client renews automatically. */
export interface TokenSource {
  /** The authentication scheme. It is always `bearer`. */
  readonly scheme: 'bearer';
  /** Returns the current token. Called once initially, and again before each token expires. */
  readonly credential: () => string | Promise<string>;
}

/** A source of passwords, so that a running program picks up a new one. */
export interface PasswordSource {
  /** The authentication scheme. */
  readonly scheme: 'password' | 'digest';
  /** Returns the current `user:password`. Called for each new session, and for each connection of a watch stream. */
  readonly credential: () => string | Promise<string>;
}

/** A fixed credential, or a source of bearer tokens or passwords. */
export type Auth = AuthOptions | TokenSource | PasswordSource;

/**
 * Returns true if the credential comes from a function, so that a later login can succeed after an earlier one was rejected.
 * @internal
 */
export function isRenewable(auth: Auth): auth is TokenSource | PasswordSource {
  return typeof auth.credential === 'function';
}

/** Calls the sources, and returns the credentials in wire format. */
export function credentialsOf(auth: readonly Auth[] = []): Promise<Credential[]> {
  return Promise.all(
    auth.map(async (each) => ({
      scheme: each.scheme,
      credential: credentialBytes(isRenewable(each) ? await each.credential() : each.credential),
    })),
  );
}

export function credentialBytes(credential: string | Uint8Array): Uint8Array {
  return bytesOf(credential, 'the credential');
}

/** Makes a call abortable. */
export interface AbortOptions {
  /**
   * Aborts the call, which rejects immediately with the signal's reason, has no effect and leaves no watch. The exception is a write that
   * was already sent: it may still take effect, so the call rejects with OUTCOMEUNKNOWN, and the reason is the error's `cause`. The signal
   * has no effect after the call has resolved.
   */
  readonly signal?: AbortSignal;
}

/** Options for {@link GroveClient.close}. */
export interface CloseOptions {
  /** How long to wait for the cluster, in milliseconds. Default: until the cluster has answered no write for 5 s. */
  readonly timeoutMs?: number;
  /** Stops waiting for the cluster, as the timeout does. */
  readonly signal?: AbortSignal;
}

/** Consistency options for reads. */
export interface FreshnessOptions extends AbortOptions {
  /** `local` reads the connected replica's state; `linearizable` reflects every write acknowledged before the call. Default: `local`. */
  readonly consistency?: 'local' | 'linearizable';
  /** Read from a state at least as new as this zxid. Default: 0. */
  readonly minZxid?: number;
}

/** Options for reads that can set a watch. */
export interface ReadOptions extends FreshnessOptions {
  /** Sets a one-shot watch. The listener is called once for the next change, unless the session ends first. */
  readonly watch?: WatchListener;
}

/** Options for {@link GroveClient.getChildrenPages} and {@link GroveClient.children}. */
export interface ChildrenOptions extends ReadOptions {
  /** The maximum number of children per page. A page may contain fewer. Default: 1,000. */
  readonly pageSize?: number;
  /** List only the children whose `czxid` is at most this zxid. It cannot be combined with `watch`. Default: all children. */
  readonly createdUpTo?: number;
  /** Include each child's data and Stat. The Stat is null if the caller lacks READ permission on the child. Default: false. */
  readonly withData?: boolean;
  /** Include each child's Stat. The Stat is null if the caller lacks READ permission on the child. Default: false. */
  readonly withStat?: boolean;
  /**
   * A hint to omit the sequential children whose name has this text just before the sequence number, except the first child of a page.
   * @internal
   */
  readonly skipTag?: string;
}

/** Options for {@link GroveClient.getSubtree} and {@link GroveClient.getSubtreePages}. */
export interface SubtreeOptions extends FreshnessOptions {
  /** The maximum number of znodes per page. Default: 0, which selects the server's default. */
  readonly pageSize?: number;
  /** The number of levels to return below the root. Default: 0, which returns all levels. */
  readonly maxDepth?: number;
  /** Include each znode's data. Default: true. */
  readonly withData?: boolean;
  /** Return only ephemeral znodes in `nodes`. Default: false. */
  readonly ephemeralOnly?: boolean;
}

/** Options for {@link GroveClient.update}. */
export interface UpdateOptions extends AbortOptions {
  /** The ACL of a new znode. An existing znode with another ACL causes INVALIDACL. Default: the existing ACL, or the open ACL. */
  readonly acl?: readonly Acl[];
  /** Also create missing parents, as empty persistent znodes with the same ACL. Default: false. */
  readonly parents?: boolean;
}

/** Options for {@link GroveClient.put}. */
export interface ClientPutOptions extends UpdateOptions {
  /** Fail with BADVERSION unless the znode's `stat.mzxid` has this value. −1 requires that the znode does not exist. Default: no check. */
  readonly expectedMzxid?: number;
}

/** Options for {@link GroveClient.create}. At most one of `ephemeral`, `container` and `ttlMs` may be set. */
export interface CreateOptions extends AbortOptions {
  /** Delete the znode when this session ends. Default: false. */
  readonly ephemeral?: boolean;
  /** Append a ten-digit sequence number to the name. The number comes from the parent's counter of created children. Default: false. */
  readonly sequential?: boolean;
  /** Delete the znode automatically some time after its last child is deleted. Default: false. */
  readonly container?: boolean;
  /** Delete the znode if it has no children and has not been modified for this many milliseconds (1 to 2^40 − 1). Default: no TTL. */
  readonly ttlMs?: number;
  /** The znode's ACL. If omitted or empty, `world:anyone` has all permissions. */
  readonly acl?: readonly Acl[];
  /** Also create missing parents, as empty persistent znodes with the same ACL. Default: false. */
  readonly parents?: boolean;
  /** @internal See `CreateRequest.for_recipe`. */
  readonly forRecipe?: boolean;
}

/** Makes a write conditional on the znode's version. */
export interface VersionOption extends AbortOptions {
  /** The expected version. The operation fails with BADVERSION if the znode has a different version. Default: −1 (any version). */
  readonly version?: number;
}

/** Options for {@link GroveClient.delete}. */
export interface DeleteOptions extends VersionOption {
  /**
   * Also delete all descendants, atomically. Fails with BADARGUMENTS if the subtree exceeds the server's `maxSubtreeDeletions`, and with
   * NOTEMPTY if it contains a lock node of another session. Default: false.
   */
  readonly subtree?: boolean;
  /** Delete a subtree even if it contains lock nodes of other sessions, whose holders may still be running. Default: false. */
  readonly breakLocks?: boolean;
  /** @internal See `DeleteRequest.as_owner`. */
  readonly asOwner?: boolean;
  /**
   * Fail with BADVERSION unless the znode's `stat.mzxid` has this value. Unlike `version`, this also detects a znode that was deleted and
   * created again. Default: no check.
   */
  readonly expectedMzxid?: number;
}

/** The limits of a quota. If a limit is omitted, that resource is unlimited. */
export type QuotaLimits = Partial<Quota>;

/** A handle to a persistent watch. */
export interface WatchHandle extends AsyncDisposable {
  /**
   * Removes this listener immediately. Also removes the watch on the server if no other listener uses that watch. `signal` only stops the
   * wait for the server.
   */
  remove(options?: AbortOptions): Promise<void>;
  /** Like `remove`, for `await using`, but does not wait for the server. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** Options for {@link GroveClient.addWatch}. */
export interface AddWatchOptions extends AbortOptions {
  /** Also watch all descendants. A recursive watch does not report `childrenChanged`. Default: false. */
  readonly recursive?: boolean;
  /** The event types to report. Default: all types that the watch supports. */
  readonly types?: readonly WatchEventType[];
  /**
   * Include the new data and Stat in events. An event that is replayed after a reconnect has `dataAbsent` set instead if the server no
   * longer retains its data. Default: false.
   */
  readonly withData?: boolean;
  /** Include the previous data in events. Default: false. */
  readonly withPreviousData?: boolean;
  /**
   * Called if the watch cannot continue: with COMPACTED if it missed events, or with the session's error if the session ended without
   * `close`. To recover, read the current state and add the watch again. Default: emit a process warning.
   */
  readonly onLost?: (error: GroveError) => void;
}

/** Options for {@link GroveClient.removeWatches}. */
export interface RemoveWatchesOptions extends AbortOptions {
  /** The type of watches to remove. Default: `any`. */
  readonly type?: WatcherType;
  /**
   * If the client is disconnected, remove the watches locally instead of waiting for a connection. The removed watches are not restored
   * when the client reconnects. Default: false.
   */
  readonly local?: boolean;
}
