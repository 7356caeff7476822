import { sha256 } from '@noble/hashes/sha2';
import { ErrorCode, encodeUtf8 } from '@grove/wire';
import { PathQueue } from './path-queue';
import type { PlaceOrder } from './place-order';
import { asAuthenticated, type HoldingPorts, type Result, type Who } from './ports';
import type { TreeCalls } from './tree-calls';

/** A queue and a snapshot of its contents. */
export interface SeenQueue {
  readonly queue: PathQueue;
  readonly order: PlaceOrder;
}

interface Reader {
  readonly key: string;
  readonly who: Who;
  /** True if the reader has all identities of each of its callers. */
  readonly isOwn?: boolean;
}

const NOBODY: Reader = { key: '', who: { credentials: [] } };

/**
 * The path queues in use, shared as widely as permissions allow. A world-readable path has one queue. Otherwise callers with the same
 * credentials share a queue, and a per-address queue is used only if access depends on the IP address.
 */
export class PathQueues {
  private readonly queues = new Map<string, PathQueue>();

  constructor(
    private readonly ports: HoldingPorts,
    private readonly calls: TreeCalls,
  ) {}

  /** The number of queues in memory, for tests. */
  get size(): number {
    return this.queues.size;
  }

  look(path: string, zxid: number, who: Who, done: (result: Result<SeenQueue>) => void): void {
    // An access policy can deny one caller a path that all others may read, so anonymous sharing is unsafe.
    if (this.ports.engine.policyZxid !== 0 || who.caller?.authorization !== undefined) {
      // The queue outlives this call, so it keeps the verified identities: the password may change meanwhile.
      this.ports.engine.authenticate(who.caller, who.credentials, (result) => {
        if (result.ok) this.lookAs(ownReader(who, result.value), path, zxid, done);
        else done(result);
      });
      return;
    }
    this.lookAs(NOBODY, path, zxid, (result) => {
      // Compute credential digests only after an anonymous read is denied, which is rare.
      if (isDenied(result)) this.lookAsAny(readersOf(who), path, zxid, result, done);
      else done(result);
    });
  }

  private lookAsAny(
    [reader, ...narrower]: readonly Reader[],
    path: string,
    zxid: number,
    denial: Result<SeenQueue>,
    done: (result: Result<SeenQueue>) => void,
  ): void {
    if (reader === undefined) {
      done(denial);
      return;
    }
    this.lookAs(reader, path, zxid, (result) => {
      if (isDenied(result)) this.lookAsAny(narrower, path, zxid, result, done);
      else done(result);
    });
  }

  private lookAs(reader: Reader, path: string, zxid: number, done: (result: Result<SeenQueue>) => void): void {
    const queue = this.queueOf(path, reader);
    queue.look(zxid, (result) => done(result.ok ? { ok: true, value: { queue, order: result.value } } : result));
  }

  private queueOf(path: string, { key, who, isOwn = false }: Reader): PathQueue {
    const name = `${path}\0${key}`;
    let queue = this.queues.get(name);
    if (queue === undefined) {
      const made = new PathQueue(path, who, !isOwn, this.ports, this.calls, () => {
        if (this.queues.get(name) === made) this.queues.delete(name);
      });
      queue = made;
      this.queues.set(name, made);
    }
    return queue;
  }
}

function isDenied(result: Result<SeenQueue>): boolean {
  return !result.ok && result.code === ErrorCode.NOAUTH;
}

/** Returns the identities under which the caller can try to read, from the most widely shared to the most specific. */
function readersOf({ caller, credentials }: Who): Reader[] {
  const identities = caller?.identities ?? [];
  const proven = identities.filter((identity) => !identity.startsWith('ip:'));
  const secrets = secretsOf(credentials);
  const readers: Reader[] = [];
  if (proven.length + secrets.length > 0)
    readers.push({ key: keyOf(proven, secrets), who: { caller: { identities: proven }, credentials } });
  if (proven.length < identities.length) {
    readers.push({ key: keyOf(identities, secrets), who: { caller: { identities }, credentials } });
  }
  return readers;
}

function ownReader(who: Who, authenticated: readonly string[]): Reader {
  return { key: `own ${keyOf(authenticated, [])}`, who: asAuthenticated(who, authenticated), isOwn: true };
}

function secretsOf(credentials: Who['credentials']): string[] {
  return credentials.map(({ scheme, credential }) => `${scheme}:${sha256(credential).join()}`);
}

/** Hashes the key so that passwords are not retained. */
function keyOf(identities: readonly string[], secrets: readonly string[]): string {
  return sha256(encodeUtf8([...identities, '', ...secrets].join('\0'))).join();
}
