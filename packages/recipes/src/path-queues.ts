import { sha256 } from '@noble/hashes/sha2.js';
import { SUPER_IDENTITY } from '@grove/engine';
import { ErrorCode, encodeUtf8 } from '@grove/wire';
import { PathQueue } from './path-queue';
import type { QueueSnapshot } from './queue-snapshot';
import { asAuthenticated, type RecipeServicePorts, type Result, type CallerAuth } from './ports';
import type { TreeCalls } from './tree-calls';

/** A queue and a snapshot of its contents. */
export interface QueueView {
  readonly queue: PathQueue;
  readonly order: QueueSnapshot;
}

interface Reader {
  readonly key: string;
  readonly auth: CallerAuth;
  /**
   * True if `auth` holds the caller's complete, verified identities, as an access policy requires. Otherwise `auth` may hold only some of
   * them, so that more callers can share the queue.
   */
  readonly isOwn?: boolean;
}

const ANONYMOUS: Reader = { key: '', auth: { credentials: [] } };
const UNCHECKED: Reader = { key: 'unchecked', auth: asAuthenticated(ANONYMOUS.auth, [SUPER_IDENTITY]), isOwn: true };

/**
 * The lock queues that are in use. All waiters of a path share one. Followers share queues as widely as permissions allow: a world-readable
 * path has a single queue, and for other paths, callers with the same credentials share one. If access depends on the caller's IP address,
 * each address gets a separate queue.
 */
export class PathQueues {
  private readonly queues = new Map<string, PathQueue>();

  constructor(
    private readonly ports: RecipeServicePorts,
    private readonly calls: TreeCalls,
  ) {}

  /** The number of queues in memory, for tests. */
  get size(): number {
    return this.queues.size;
  }

  /** Checks no permission, so the caller of this method must. */
  readUnchecked(path: string, zxid: number, done: (result: Result<QueueView>) => void): void {
    this.readAs(UNCHECKED, path, zxid, done);
  }

  read(path: string, zxid: number, auth: CallerAuth, done: (result: Result<QueueView>) => void): void {
    // Do not use the queue that is shared by anonymous readers if an access policy may apply, because a policy can deny one caller access
    // to a path that everyone else may read.
    if (this.ports.engine.policyZxid !== 0 || auth.caller?.authorization !== undefined) {
      // The queue outlives this call and the password may change, so store the verified identities instead of the credentials.
      this.ports.engine.authenticate(auth.caller, auth.credentials, (result) => {
        if (result.ok) this.readAs(ownReader(auth, result.value), path, zxid, done);
        else done(result);
      });
      return;
    }
    this.readAs(ANONYMOUS, path, zxid, (result) => {
      // Try the caller's own identities only after an anonymous read is denied, which is rare. This avoids hashing the credentials on every
      // call.
      if (isDenied(result)) this.readAsAny(readersOf(auth), path, zxid, result, done);
      else done(result);
    });
  }

  private readAsAny(
    [reader, ...narrower]: readonly Reader[],
    path: string,
    zxid: number,
    denial: Result<QueueView>,
    done: (result: Result<QueueView>) => void,
  ): void {
    if (reader === undefined) {
      done(denial);
      return;
    }
    this.readAs(reader, path, zxid, (result) => {
      if (isDenied(result)) this.readAsAny(narrower, path, zxid, result, done);
      else done(result);
    });
  }

  private readAs(reader: Reader, path: string, zxid: number, done: (result: Result<QueueView>) => void): void {
    const queue = this.queueOf(path, reader);
    queue.read(zxid, (result) => done(result.ok ? { ok: true, value: { queue, order: result.value } } : result));
  }

  private queueOf(path: string, { key, auth, isOwn = false }: Reader): PathQueue {
    const name = `${path}\0${key}`;
    let queue = this.queues.get(name);
    if (queue === undefined) {
      const created = new PathQueue(path, auth, !isOwn, this.ports, this.calls, () => {
        if (this.queues.get(name) === created) this.queues.delete(name);
      });
      queue = created;
      this.queues.set(name, created);
    }
    return queue;
  }
}

function isDenied(result: Result<QueueView>): boolean {
  return !result.ok && result.code === ErrorCode.NOAUTH;
}

/**
 * Returns the sets of identities with which the caller can try to read the queue. The set that the most callers can share comes first, and
 * the most specific set comes last.
 */
function readersOf(auth: CallerAuth): Reader[] {
  const { caller, credentials } = auth;
  if (caller?.authenticated !== undefined) return [ownReader(auth, caller.authenticated)];
  const identities = caller?.identities ?? [];
  const authenticatedIdentities = identities.filter((identity) => !identity.startsWith('ip:'));
  const secrets = secretsOf(credentials);
  const readers: Reader[] = [];
  if (authenticatedIdentities.length + secrets.length > 0)
    readers.push({ key: keyOf(authenticatedIdentities, secrets), auth: { caller: { identities: authenticatedIdentities }, credentials } });
  if (authenticatedIdentities.length < identities.length) {
    readers.push({ key: keyOf(identities, secrets), auth: { caller: { identities }, credentials } });
  }
  return readers;
}

function ownReader(auth: CallerAuth, authenticated: readonly string[]): Reader {
  return { key: `own ${keyOf(authenticated, [])}`, auth: asAuthenticated(auth, authenticated), isOwn: true };
}

function secretsOf(credentials: CallerAuth['credentials']): string[] {
  return credentials.map(({ scheme, credential }) => `${scheme}:${sha256(credential).join()}`);
}

/** Returns the map key for a set of identities and secrets. The key is a hash, so that passwords are not kept in memory. */
function keyOf(identities: readonly string[], secrets: readonly string[]): string {
  return sha256(encodeUtf8([...identities, '', ...secrets].join('\0'))).join();
}
