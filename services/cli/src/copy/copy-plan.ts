import { posix } from 'node:path';
import { ErrorCode, GroveError, MultiError } from '@grove/client';
import type { Acl, GroveClient, MultiPart, Stat } from '@grove/client';
import { retryThrottled } from '../client/retry-throttled';
import type { ListedZnode } from '../client/walk-batches';
import { CliError, hasCode } from '../errors/cli-error';
import { isHidden, isSameAcl, isSameData } from '../mirror/side';

/** Decides how each znode of a copy is written. */

export interface CopyJob {
  readonly client: GroveClient;
  readonly source: string;
  readonly destination: string;
  readonly isMove: boolean;
  /** True if the destination exists, so that any of its znodes may have to be overwritten. */
  readonly overwrites: boolean;
  /** Replaces the ACL of every copied znode. */
  readonly acl: readonly Acl[] | null;
  /** Creates the missing parents of the destination. */
  readonly parentParts: readonly MultiPart[];
  /** The server's limits for one multi, less a margin for framing. */
  readonly partsMax: number;
  readonly bytesMax: number;
  /** True if a delete can be conditional on the mzxid. */
  readonly checksMzxid: boolean;
}

interface Content {
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  readonly acl: readonly Acl[];
}

export interface PlannedZnode {
  /** The path and the stat in the source. The stat describes the data and the ACL that `part` writes. */
  readonly path: string;
  readonly stat: Stat;
  /** The stat of the znode that is already in the destination, if any. */
  readonly existing: Stat | null;
  readonly part: MultiPart;
}

/** An upper bound for the encoded size of an operation or an ACL entry, excluding its strings and data. */
export const FRAMING_BYTES = 40;

export function destinationOf({ source, destination }: CopyJob, path: string): string {
  return destination + path.slice(source.length);
}

export function sizeOfPart(part: MultiPart): number {
  const acl = part.type === 'create' ? (part.acl ?? []) : [];
  const aclBytes = acl.reduce((sum, { identity }) => sum + FRAMING_BYTES + Buffer.byteLength(identity.id), 0);
  return FRAMING_BYTES + Buffer.byteLength(part.path) + ('data' in part ? part.data.length : 0) + aclBytes;
}

/** Returns the stat of a znode to copy, or null for an ephemeral znode that the copy skips. Throws if the znode prevents the copy. */
export function copiedStat({ source, isMove }: CopyJob, { path, stat }: ListedZnode): Stat | null {
  if (stat === null) throw new GroveError(ErrorCode.NOAUTH, path, 'the znode cannot be read');
  if (stat.kind !== 'ephemeral') return stat;
  if (!isMove && path !== source) return null;
  throw new CliError(
    `${path} is ephemeral and belongs to session ${stat.ownerSessionId}, so it cannot be ${isMove ? 'moved; stop its client or delete the znode' : 'copied; use `grove get` and `grove put` to copy its data'}`,
  );
}

/** Reads znodes and returns the operations that copy them, in the same order. Znodes that were deleted since the listing are omitted. */
export async function planZnodes(job: CopyJob, znodes: readonly ListedZnode[]): Promise<PlannedZnode[]> {
  const planned = await Promise.all(znodes.map(({ path }) => planZnode(job, path)));
  return planned.filter((each) => each !== null);
}

async function planZnode(job: CopyJob, path: string): Promise<PlannedZnode | null> {
  const target = destinationOf(job, path);
  const [from, to] = await Promise.all([read(job.client, path), job.overwrites ? read(job.client, target) : null]);
  if (from === null && path === job.source) throw new GroveError(ErrorCode.NONODE, path);
  if (from === null || copiedStat(job, { path, stat: from.stat }) === null) return null;
  const { stat } = from;
  const acl = job.acl ?? from.acl;
  if (stat.kind === 'unknown') throw new CliError(`${path} has a znode kind that this version does not support; upgrade grove`);
  if (acl.some(isHidden)) {
    throw new CliError(`the password hashes in the ACL of ${path} are masked; authenticate with the admin permission, or pass --acl`);
  }
  const data = { data: from.data ?? new Uint8Array(0), ...(from.data === null && { noData: true }) };
  if (to === null) {
    const kind = { kind: stat.kind, ...(stat.kind === 'ttl' && { ttlMs: stat.ttlMs }) };
    return { path, stat, existing: null, part: { type: 'create', path: target, ...data, ...kind, acl, sequential: false } };
  }
  // In a znode of another kind the data could expire, and under another ACL it could be exposed. A multi can change neither.
  const difference = to.stat.kind !== stat.kind ? 'kind' : to.stat.ttlMs !== stat.ttlMs ? 'TTL' : isSameAcl(acl, to.acl) ? null : 'ACL';
  if (difference !== null)
    throw new CliError(`${target} exists with a different ${difference} than ${path}; delete it first with \`grove rm\``);
  const unchanged = { path: target, version: to.stat.version };
  const part: MultiPart = isSameData(from.data, to.data) ? { type: 'check', ...unchanged } : { type: 'setData', ...unchanged, ...data };
  return { path, stat, existing: to.stat, part };
}

async function read(client: GroveClient, path: string): Promise<Content | null> {
  try {
    const [{ data, noData, stat }, { acl }] = await retryThrottled(() => Promise.all([client.getData(path), client.getAcl(path)]), client);
    return { data: noData === true ? null : data, stat, acl };
  } catch (error) {
    if (hasCode(error, ErrorCode.NONODE)) return null;
    throw error;
  }
}

/** Returns an operation that deletes a source znode only if it has no children and its data still matches `stat`. */
export function deleteUnchanged({ checksMzxid }: CopyJob, path: string, { version, mzxid }: Stat): MultiPart {
  return { type: 'delete', path, version, ...(checksMzxid && { expectedMzxid: mzxid }) };
}

/** Runs a multi. If an operation fails, throws an error with that operation's path. */
export async function commit(job: CopyJob, parts: readonly MultiPart[]): Promise<void> {
  const { client } = job;
  try {
    await retryThrottled(() => client.multi(parts), client);
  } catch (error) {
    if (!(error instanceof MultiError)) throw error;
    const part = parts[error.results.findIndex(({ code }) => code === error.code)];
    const detail = part !== undefined && hasCode(error, ErrorCode.NOAUTH) ? neededPermission(job, part) : '';
    throw new GroveError(error.code, part?.path ?? '', detail);
  }
}

/** Names the permission that an operation requires, and the znode whose ACL must grant it. */
function neededPermission({ destination }: CopyJob, { type, path }: MultiPart): string {
  const parent = posix.dirname(path);
  if (type === 'delete')
    return `deleting it requires the delete permission on ${parent} and that no access policy rule hides or protects it or a descendant`;
  if (type === 'setData') return 'overwriting it requires the write permission on it';
  if (type !== 'create') return 'checking it requires the read permission on it';
  const origin = path.startsWith(`${destination}/`) ? ', which has the ACL of its source unless you pass --acl' : '';
  return `creating it requires the create permission on ${parent}${origin}`;
}

/** Returns true if a write failed because another client changed a znode after it was read. */
export function isConflict(error: unknown): boolean {
  return hasCode(error, ErrorCode.BADVERSION, ErrorCode.NOTEMPTY, ErrorCode.NONODE, ErrorCode.NODEEXISTS);
}
