import { randomBytes } from 'node:crypto';
import { digestIdentity } from '@grove/client';
import type { Acl, Identity, NodeKind } from '@grove/client';
import { CliError } from '../errors/cli-error';

/** The properties of a znode that are copied. */
export interface Znode {
  readonly kind: NodeKind;
  /** The znode's time to live, in milliseconds. Used only if `kind` is `ttl`. */
  readonly ttlMs: number;
  /** The znode's data. Null is distinct from empty data. */
  readonly data: Uint8Array | null;
  readonly acl: readonly Acl[];
  /** An opaque value that changes whenever the data or the ACL changes. */
  readonly fingerprint: string;
  /** The znode's sequence counter: the number of children ever created (see `MirrorSide.count`). */
  readonly count: number;
  /** Child names. */
  readonly children: readonly string[];
}

/**
 * The result of a write. Any value but `done` and `denied` indicates a concurrent change, so the caller must read again.
 * - `denied`: the caller lacks permission.
 * - `missing`: the znode or its parent does not exist.
 * - `exists`: the znode already exists, or the data was written to an ephemeral znode.
 * - `hasChildren`: the znode to delete is not empty.
 */
export type WriteOutcome = 'done' | 'denied' | 'missing' | 'exists' | 'hasChildren';

/**
 * Thrown if the session with the source or target is lost. Writes in flight may have been applied and events may have been missed, so a new
 * session must compare the whole subtree again.
 */
export class SessionLostError extends Error {}

/** Thrown if an ACL or the access policy does not let the caller read a znode. */
export class ReadDeniedError extends CliError {}

/** Reads a znode. If that is denied, the error says which side of the copy denied it. */
export async function readFrom(role: 'source' | 'target', side: MirrorSide, path: string): Promise<Znode | null> {
  try {
    return await side.read(path);
  } catch (error) {
    throw error instanceof ReadDeniedError ? new ReadDeniedError(`the ${role} denied access: ${error.message}`) : error;
  }
}

/**
 * The source or target of a copy: a subtree in ZooKeeper or Grove. Paths are relative to the subtree's root, whose path is the empty
 * string. Operations may run concurrently. An operation rejects either with SessionLostError or with an error that is meant to be shown to
 * the user.
 */
export interface MirrorSide {
  /** The name of the system (ZooKeeper or Grove), for use in messages. */
  readonly name: string;
  /** The command-line option that supplies credentials for this system, for use in error messages. */
  readonly authOption: string;
  /** The absolute path of the subtree. */
  readonly root: string;
  /** Identifies the system and the subtree, in the same way in every run. */
  readonly location: string;
  /** Returns the identities that the session is known to have. It may have others. */
  identities(): Promise<readonly Identity[]>;
  /** Returns true if an access policy is known to apply to the session. It may hide znodes, and deny what an ACL grants. */
  isRestricted(): Promise<boolean>;
  /** Adds a `digest` credential, `USER:PASSWORD`, to the session. */
  addDigest(credential: string): Promise<void>;
  /** Reads a znode. Returns null if the znode does not exist, and rejects with ReadDeniedError if the caller may not read it. */
  read(path: string): Promise<Znode | null>;
  create(path: string, znode: Znode): Promise<WriteOutcome>;
  setData(path: string, data: Uint8Array | null): Promise<WriteOutcome>;
  setAcl(path: string, acl: readonly Acl[]): Promise<WriteOutcome>;
  /** Deletes a znode that has no children. */
  delete(path: string): Promise<WriteOutcome>;
  /**
   * Returns the sequence counter: the number of children ever created, modulo `COUNTER_MODULUS`. Returns null if the znode is missing or
   * ephemeral.
   */
  count(path: string): Promise<number | null>;
  /**
   * Raises the sequence counter by creating and deleting children in one multi. Returns the increase, which is at most `by`, or `refused`
   * if the caller lacks permission.
   */
  raise(path: string, by: number): Promise<number | 'missing' | 'refused'>;
  /** Raises the sequence counter to `next` in one write. Returns false if the server cannot do that, or the caller may not. */
  advance?(path: string, next: number): Promise<boolean>;
  /** Creates the missing ancestors of the root. Returns false if the creation of one was denied, although that ancestor may exist. */
  makeParents(): Promise<boolean>;
  /**
   * Calls `onChange` whenever a znode is created, is deleted or has its data set. Returns false if the server does not support recursive
   * watches.
   */
  watch(onChange: (path: string) => void, onLost: (lost: SessionLostError) => void): Promise<boolean>;
  /** Syncs with the server and returns a zxid. All changes up to that zxid have been delivered to the watch and are visible to reads. */
  sync(): Promise<string>;
  /** Returns true for a path that the server reserves for itself. */
  isReserved(path: string): boolean;
  close(): Promise<void>;
}

/**
 * Sequence counters are compared modulo 2^31. The server's counter wraps at 2^32, but the CLI derives the counter from a Stat as (cversion
 * + numChildren) / 2. That sum wraps at 2^32, so the derived value wraps at 2^31.
 */
export const COUNTER_MODULUS = 2 ** 31;

export function sequenceCounterOf(stat: { readonly cversion: number; readonly numChildren: number }): number {
  return ((stat.cversion + stat.numChildren) >>> 0) / 2;
}

/**
 * Limits for a multi that raises a sequence counter. They keep the multi below half of ZooKeeper's 1 MB request limit and below Grove's
 * limit of 10,000 operations.
 */
const CHILDREN_MAX = 4_000;
const MESSAGE_BYTES_MAX = 500_000;
/** Encoded size of one create operation plus one delete operation, in bytes, excluding their paths. */
const PAIR_BYTES = 80;

/** Returns unique paths for the temporary children that `raise` creates and deletes to advance a sequence counter. */
export function temporaryChildren(parent: string, by: number): string[] {
  const prefix = `${parent === '/' ? '' : parent}/passing-${randomBytes(6).toString('hex')}-`;
  const most = Math.floor(MESSAGE_BYTES_MAX / (PAIR_BYTES + 2 * (Buffer.byteLength(prefix) + 4)));
  return Array.from({ length: Math.max(1, Math.min(by, CHILDREN_MAX, most)) }, (_, number) => `${prefix}${number}`);
}

/** Opens a new session with the source or target of a copy. */
export type OpenSide = () => Promise<MirrorSide>;

export function absolutePath(root: string, path: string): string {
  if (root !== '/') return root + path;
  return path === '' ? '/' : path;
}

/** Converts an absolute path to a path relative to `root`. Returns null if the path is outside the root. */
export function relativePath(root: string, absolute: string): string | null {
  if (absolute === root) return '';
  if (root === '/') return absolute;
  return absolute.startsWith(`${root}/`) ? absolute.slice(root.length) : null;
}

export function isSameData(one: Uint8Array | null, other: Uint8Array | null): boolean {
  return one === null || other === null ? one === other : Buffer.compare(one, other) === 0;
}

export function isSameIdentity(one: Identity, other: Identity): boolean {
  return one.scheme === other.scheme && one.id === other.id;
}

/** Returns the identities of the `digest` credentials, whose hashes servers do not report. */
export function digestIdentitiesOf(auth: readonly { readonly scheme: string; readonly credential: unknown }[]): Identity[] {
  return auth.flatMap(({ scheme, credential }) => {
    if (scheme !== 'digest' || typeof credential !== 'string') return [];
    const colon = credential.indexOf(':');
    return [digestIdentity(credential.slice(0, colon), credential.slice(colon + 1))];
  });
}

/** `action` is a verb phrase, such as `set the ACL of`. */
export function deniedError(target: MirrorSide, action: string, path: string): CliError {
  return new CliError(deniedMessage(target, action, path));
}

export function readDeniedError(side: MirrorSide, path: string): ReadDeniedError {
  return new ReadDeniedError(deniedMessage(side, 'read', path));
}

function deniedMessage({ root, name, authOption }: MirrorSide, action: string, path: string): string {
  return (
    `cannot ${action} ${absolutePath(root, path)} in ${name}: NOAUTH (permission denied by an ACL or the access policy). ` +
    `Authenticate to ${name} as a superuser with ${authOption}, and run the command again`
  );
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** Matches a digest identity whose password hash is masked. Servers replace the hash with `x` for callers without the admin permission. */
const HIDDEN = /:x$/;

export function isHidden({ identity }: Acl): boolean {
  return identity.scheme === 'digest' && HIDDEN.test(identity.id);
}

/** Compares two ACLs, ignoring order and duplicates. If `other` has masked hashes, digest entries are compared by user name only. */
export function isSameAcl(one: readonly Acl[], other: readonly Acl[]): boolean {
  const hides = other.some(isHidden);
  const text = (list: readonly Acl[]): string =>
    [
      ...new Set(
        list.map(
          ({ rights, identity: { scheme, id } }) => `${scheme}:${hides && scheme === 'digest' ? id.replace(/:[^:]*$/, '') : id}:${rights}`,
        ),
      ),
    ]
      .sort()
      .join(' ');
  return text(one) === text(other);
}
