import type { Acl, Identity, NodeKind } from '@grove/typescript';
import { absolutePath } from '@grove/subtree';
import { OperatorError } from '../operator-error';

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
  /** The znode's sequence counter: the number of children ever created (see `CopySide.count`). */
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
export class ReadDeniedError extends OperatorError {}

/** Reads a znode. If that is denied, the error says which side of the copy denied it. */
export async function readFrom(role: 'source' | 'target', side: CopySide, path: string): Promise<Znode | null> {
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
export interface CopySide {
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
  /**
   * Returns true if an access policy is known to apply to the session. It may hide znodes, and deny what an ACL grants. With `'reads'`, it
   * counts only if it can hide znodes in the subtree.
   */
  isRestricted(scope?: 'reads'): Promise<boolean>;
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

/** Opens a new session with the source or target of a copy. */
export type OpenSide = () => Promise<CopySide>;

/** `action` is a verb phrase, such as `set the ACL of`. */
export function deniedError(target: CopySide, action: string, path: string): OperatorError {
  return new OperatorError(deniedMessage(target, action, path));
}

export function readDeniedError(side: CopySide, path: string): ReadDeniedError {
  return new ReadDeniedError(deniedMessage(side, 'read', path));
}

function deniedMessage({ root, name, authOption }: CopySide, action: string, path: string): string {
  return (
    `cannot ${action} ${absolutePath(root, path)} in ${name}: NOAUTH (permission denied by an ACL or the access policy). ` +
    `Authenticate to ${name} as a superuser with ${authOption}, and run the command again`
  );
}

/** Returns the parent of a path that is relative to the root of the copy. */
export function relativeParentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}
