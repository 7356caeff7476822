import type { Acl, Identity, MultiPart, Operation, OperationResult, PastZnode, ResultOf, Stat } from '@grove/wire';
import { parentOf } from '@grove/wire/client/znode-path';
import { batchesOf, inParallel } from './batches';
import { ErrorCode } from './codes';
import { isReserved } from './paths';

export type Part = MultiPart;
type Read = 'exists' | 'getData' | 'getAcl' | 'getChildren' | 'multiRead' | 'whoAmI' | 'sync';
export type Write = Extract<Operation, { readonly type: 'multi' | 'setAcl' | 'advanceSequence' }>;
export type Request = Write | Extract<Operation, { readonly type: Read }>;

export interface Answer {
  readonly code: number;
  readonly zxid: number;
  readonly message: string;
  readonly retryAfterMs: number;
  /** A failed multi may have a result too, which identifies the operation at fault. */
  readonly result: OperationResult | null;
}

/** The fields of GetServerInfo that decide how a subtree is written. */
export interface Limits {
  readonly maxDataBytes: number;
  readonly maxFrameBytes: number;
  readonly maxMultiParts: number;
}

/** What a driver provides. */
export interface Connection {
  readonly limits: Limits;
  /** The number of requests that may be in flight. They need not take effect in order. */
  readonly concurrency: number;
  /** How long one request is retried while it is throttled. */
  readonly throttledMsMax: number;
  /** The caller's `digest` identities, whose hashes whoAmI omits. */
  readonly digests?: readonly Identity[];
  /** If given, ACLs are kept here, and are read again only if a Stat shows a change. */
  readonly aclCache?: Map<string, readonly Acl[]>;
  /** Identifies the cluster's own znodes if paths are relative to a chroot. Default: /zookeeper and its descendants. */
  readonly isReserved?: (path: string) => boolean;
  /** Executes a request as the caller. A read must reflect every earlier response. */
  execute(request: Request): Promise<Answer>;
  /** Calls HistoryService.ReadAt for a whole subtree. Only a driver that reads a source needs it. */
  readAt?(root: string, zxid: number): Promise<readonly PastZnode[]>;
  sleep(ms: number): Promise<void>;
}

/** A failure that ends the work. `code` is an ErrorCode. */
export class SubtreeError extends Error {
  constructor(
    readonly code: number,
    readonly path: string,
    readonly detail: string,
  ) {
    super([path, detail].filter((part) => part !== '').join(': '));
  }
}

/** Why a znode was not written. A conflict means that another client changed it. */
export interface Problem {
  readonly action: 'conflict' | 'failed';
  readonly code: number;
  readonly reason: string;
}

/** The zxid of a write, or its problem and the operation at fault. */
export type Outcome = number | (Problem & { readonly part: Part | Write });

/** Operations that must be in the same multi. */
export interface Unit {
  readonly parts: readonly Part[];
}

/** Limits for one batch. A replica applies a multi in one event loop iteration, so small batches keep other clients' latency low. */
const BATCH_PARTS = 500;
const BATCH_BYTES = 256 * 1024;
/** Upper bounds for the encoded size of an operation or an ACL entry excluding its strings and data, and for the rest of a message. */
const FRAMING_BYTES = 40;
const MESSAGE_MARGIN_BYTES = 4_096;
/** An upper bound for the result of one operation, excluding its path. The response must also fit in a message. */
const RESULT_BYTES = 100;
const THROTTLED_MS_MIN = 50;

const CONFLICTS: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NODEEXISTS, 'it was created in the meantime, or the caller may not read it'],
  [ErrorCode.NONODE, 'another client deleted it or its parent in the meantime'],
  [ErrorCode.BADVERSION, 'another client changed it in the meantime'],
  [ErrorCode.NOTEMPTY, 'it has children that are kept'],
  [ErrorCode.NOCHILDRENFOREPHEMERALS, 'its parent is ephemeral'],
]);
const MISSING_PARENT = 'its parent could not be created, or was deleted in the meantime';
/** Errors that concern one znode. Any other error that is not a conflict ends the work. */
const FAILURES: ReadonlySet<number> = new Set([
  ErrorCode.NOAUTH,
  ErrorCode.QUOTAEXCEEDED,
  ErrorCode.DATATOOLARGE,
  ErrorCode.BADARGUMENTS,
  ErrorCode.INVALIDACL,
]);

/** Sends requests within the server's limits, retries them while they are throttled, and classifies their errors. */
export class Cluster {
  private identities: Promise<readonly Identity[]> | null = null;

  constructor(private readonly connection: Connection) {}

  get limits(): Limits {
    return this.connection.limits;
  }

  get concurrency(): number {
    return this.connection.concurrency;
  }

  /** The number of operations in one batch. */
  get partsMax(): number {
    return Math.min(BATCH_PARTS, this.limits.maxMultiParts);
  }

  isReserved(path: string): boolean {
    return (this.connection.isReserved ?? isReserved)(path);
  }

  /** Returns the identities that the caller is known to have. */
  caller(): Promise<readonly Identity[]> {
    return (this.identities ??= this.read({ type: 'whoAmI' }).then((result) => [
      ...(result?.identities ?? []),
      ...(this.connection.digests ?? []),
    ]));
  }

  async map<Item, Result>(items: readonly Item[], work: (item: Item) => Promise<Result>): Promise<Result[]> {
    const results: Result[] = [];
    await inParallel(items.entries(), Math.min(items.length, this.concurrency), async ([index, item]) => {
      results[index] = await work(item);
    });
    return results;
  }

  /** Returns null if the znode does not exist. */
  async read<Query extends Exclude<Request, Write>>(request: Query): Promise<ResultOf<Query['type']> | null> {
    const { code, message, result } = await this.execute(request);
    if (code === ErrorCode.NONODE) return null;
    if (code !== ErrorCode.OK) throw new SubtreeError(code, 'path' in request ? request.path : '', message);
    return result as ResultOf<Query['type']>;
  }

  /** Returns the zxid of a state that no later read precedes. */
  async zxidAt(path: string): Promise<number> {
    const { code, zxid, message } = await this.execute({ type: 'exists', path, watch: false });
    if (code !== ErrorCode.OK && code !== ErrorCode.NONODE) throw new SubtreeError(code, path, message);
    return zxid;
  }

  readAt(root: string, zxid: number): Promise<readonly PastZnode[]> {
    return this.connection.readAt?.(root, zxid) ?? Promise.reject(new Error('the connection has no history'));
  }

  /** Returns null if the znode does not exist, and `changed` if its ACL is not the one that `stat` describes. */
  async aclOf(path: string, stat: Stat): Promise<readonly Acl[] | 'changed' | null> {
    const key = `${stat.czxid} ${stat.aversion} ${path}`;
    const known = this.connection.aclCache?.get(key);
    if (known !== undefined) return known;
    const found = await this.read({ type: 'getAcl', path });
    if (found === null) return null;
    if (found.stat.czxid !== stat.czxid || found.stat.aversion !== stat.aversion) return 'changed';
    this.connection.aclCache?.set(key, found.acl);
    return found.acl;
  }

  async write(request: Write): Promise<Outcome> {
    const { code, zxid, message, result } = await this.execute(request);
    if (code === ErrorCode.OK) return zxid;
    const index = result?.type === 'multi' ? result.results.findIndex((each) => each.code === code) : -1;
    // Without a result, the last operation is named, because the checks precede it.
    const part = request.type === 'multi' ? (request.parts.at(index) ?? request) : request;
    const conflict = code === ErrorCode.NONODE && part.type === 'create' ? MISSING_PARENT : CONFLICTS.get(code);
    if (conflict !== undefined) return { action: 'conflict', code, reason: conflict, part };
    if (!FAILURES.has(code)) throw new SubtreeError(code, '', message);
    return { action: 'failed', code, reason: code === ErrorCode.NOAUTH ? neededPermission(part) : message, part };
  }

  /** Writes independent units in batches, and yields each batch's outcomes. The units of a failed batch are repeated one by one. */
  async *writeAll<Item extends Unit>(units: readonly Item[]): AsyncGenerator<(readonly [Item, Outcome])[]> {
    const bytesMax = Math.min(BATCH_BYTES, this.limits.maxFrameBytes - MESSAGE_MARGIN_BYTES);
    const shareOf = ({ parts }: Unit): number => Math.max(parts.length * bytesMax, bytesOf(parts) * this.partsMax);
    for (const batch of batchesOf(units, shareOf, bytesMax * this.partsMax)) {
      const outcome = await this.write({ type: 'multi', parts: batch.flatMap(({ parts }) => parts) });
      const isFinal = typeof outcome === 'number' || batch.length === 1;
      yield await this.map(
        batch,
        async (unit) => [unit, isFinal ? outcome : await this.write({ type: 'multi', parts: unit.parts })] as const,
      );
    }
  }

  /** Returns true if the server accepts a multi of this many operations and bytes. */
  accepts(parts: number, bytes: number): boolean {
    const bytesMax = this.limits.maxFrameBytes - MESSAGE_MARGIN_BYTES;
    return parts <= Math.min(this.limits.maxMultiParts, bytesMax / (2 * RESULT_BYTES)) && bytes <= bytesMax;
  }

  private async execute(request: Request): Promise<Answer> {
    for (let remainingMs = this.connection.throttledMsMax; ;) {
      const response = await this.connection.execute(request);
      if (response.code !== ErrorCode.THROTTLEDOP || remainingMs <= 0) return response;
      const pauseMs = Math.min(remainingMs, Math.max(response.retryAfterMs, THROTTLED_MS_MIN));
      remainingMs -= pauseMs;
      await this.connection.sleep(pauseMs);
    }
  }
}

/** Returns an upper bound for the encoded size of operations. A character of a string has at most three bytes. */
export function bytesOf(parts: readonly Part[]): number {
  let bytes = 0;
  for (const part of parts) {
    bytes += FRAMING_BYTES + 3 * part.path.length + ('data' in part ? part.data.length : 0);
    if (part.type === 'create') for (const { identity } of part.acl ?? []) bytes += FRAMING_BYTES + 3 * identity.id.length;
  }
  return bytes;
}

function neededPermission(part: Part | Write): string {
  if (part.type === 'create') return `creating it requires the create permission on ${parentOf(part.path)}`;
  if (part.type === 'delete') {
    return `deleting it requires the delete permission on ${parentOf(part.path)} and that no access policy rule hides or protects it or a descendant`;
  }
  if (part.type === 'setAcl' || part.type === 'advanceSequence')
    return 'changing its ACL or sequence counter requires the admin permission';
  return part.type === 'check' ? 'checking it requires the read permission' : 'overwriting it requires the read and write permissions';
}
