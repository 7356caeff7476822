import type { DiagnosisApi } from '@grove/engine';
import { CURATOR_LEASES, KAZOO_MUTEX_SUFFIX, LockQueue, parseLockNode, recipeOfName, recognizes } from '@grove/lock-rules';
import { CreateFlag, OpCode } from '@grove/zookeeper-wire';
import type { IgnoredLock } from './ignored-locks';
import { inActiveScope } from '../process/fault-scope';
import type { RequestTranslation } from './request-translation';

/** The number of predecessors that are examined, and the number of attempts that one connection can have under observation. */
const NEARBY_NODES = 32;
const ATTEMPTS_MAX = 16;
/** A waiter watches its predecessor one round trip after it has listed the path. A client that has not done so by now holds the lock. */
const WATCH_DEADLINE_MS = 2_000;
const CREATES: readonly number[] = [OpCode.create, OpCode.create2];
const LISTINGS: readonly number[] = [OpCode.getChildren, OpCode.getChildren2];

interface Attempt {
  readonly path: string;
  /** The node's name without its sequence number. */
  readonly prefix: string;
  readonly recipe: IgnoredLock['recipe'];
  /** 0 until the node has been created. */
  czxid: number;
  /**
   * The sequence numbers of the nearest conflicting node whose name the recipe does not recognize by default, and of the node itself. A
   * correct client watches a node from the first up to, but excluding, the second. Other watches belong to its other threads.
   */
  awaited?: readonly [from: number, to: number];
  timer?: NodeJS.Timeout;
}

/**
 * Detects that one connection's client ignores a lock node. Names alone cannot show that, because kazoo can be configured to recognize
 * other names. But every library lists the path after creating its node, and then watches the node that it waits for.
 */
export class LockObserver {
  /** Keyed by the xid of the create. */
  private readonly attempts = new Map<number, Attempt>();

  constructor(
    private readonly diagnosis: Pick<DiagnosisApi, 'newestChildren'>,
    private readonly report: (ignored: IgnoredLock) => void,
  ) {}

  onRequest(requests: Pick<RequestTranslation, 'view' | 'pathText'>): void {
    const { type, flags, watch, xid } = requests.view;
    if (CREATES.includes(type)) {
      const isEphemeral = flags === CreateFlag.ephemeral || flags === CreateFlag.ephemeralSequential;
      if (!isEphemeral || this.attempts.size >= ATTEMPTS_MAX) return;
      const [path, prefix] = split(requests.pathText());
      const recipe = recipeOfName(flags === CreateFlag.ephemeral ? prefix : `${prefix}0000000000`);
      if (recipe !== null && !this.attempts.has(xid)) this.attempts.set(xid, { path, prefix, recipe, czxid: 0 });
    } else if (this.attempts.size > 0 && (type === OpCode.delete || (watch && (type === OpCode.getData || type === OpCode.exists)))) {
      const [parent, name] = split(requests.pathText());
      const sequence = parseLockNode(name)?.sequence;
      for (const [id, { path, prefix, recipe, awaited }] of this.attempts) {
        if (path !== parent || awaited === undefined || sequence === undefined) continue;
        const [from, to] = awaited;
        if (type !== OpCode.delete && (sequence - from) >>> 0 < (to - from) >>> 0) this.end(id);
        // kazoo's failed `acquire(blocking=False)` sends the same requests as a short critical section.
        else if (type === OpCode.delete && name.startsWith(prefix)) this.end(id, { path, recipe, isCertain: recipe !== 'kazoo-lock' });
      }
    }
  }

  /** The engine is on the call stack, so the tree is read in a microtask, which still precedes the client's next request. */
  onAnswer(xid: number, type: number, code: number, zxid: number): void {
    if (this.attempts.size === 0) return;
    const created = this.attempts.get(xid);
    if (created?.czxid === 0) {
      created.czxid = zxid;
      if (code !== 0) this.end(xid);
      else if (created.recipe.endsWith('semaphore')) queueMicrotask(inActiveScope(() => this.examinePermit(xid, created)));
    } else if (LISTINGS.includes(type)) {
      // Another thread of the client may have sent this listing, so every listing replaces the result of the previous one.
      queueMicrotask(inActiveScope(() => this.attempts.forEach((attempt, id) => this.examineLock(id, attempt))));
    }
  }

  close(): void {
    for (const id of this.attempts.keys()) this.end(id);
  }

  private examineLock(id: number, attempt: Attempt): void {
    const { path, prefix, recipe, czxid } = attempt;
    if (czxid === 0 || recipe.endsWith('semaphore')) return;
    const { nodes } = new LockQueue(this.diagnosis.newestChildren(path, czxid, NEARBY_NODES) ?? []);
    const own = nodes.find(({ name }) => name.startsWith(prefix));
    const unknown = new LockQueue(nodes.filter((node) => own && (node === own || !recognizes(own, node))).map(({ name }) => name));
    const blocker = own && unknown.blocker(unknown.indexOf(own.name));
    if (!blocker) this.end(id);
    else {
      attempt.awaited = [blocker.sequence, own.sequence];
      // If this process has stalled, the watch is waiting in the socket, which is read between the timer and the immediate.
      const expire = (): unknown => setImmediate(() => this.end(id, { path, recipe, isCertain: true }));
      attempt.timer ??= setTimeout(expire, WATCH_DEADLINE_MS).unref();
    }
  }

  /** These semaphores never wait for a lock node. */
  private examinePermit(id: number, { path: parent, recipe, czxid }: Attempt): void {
    const [above, name] = split(parent);
    const path = recipe === 'curator-semaphore' ? above : parent;
    const { nodes } = new LockQueue(this.diagnosis.newestChildren(path, czxid, NEARBY_NODES) ?? []);
    const isIgnored =
      nodes.some(({ kind }) => kind !== 'instance') &&
      (recipe === 'curator-semaphore'
        ? name === CURATOR_LEASES
        : this.diagnosis.newestChildren(path + KAZOO_MUTEX_SUFFIX, czxid, 1) !== null);
    this.end(id, isIgnored ? { path, recipe, isCertain: true } : undefined);
  }

  private end(id: number, ignored?: IgnoredLock): void {
    clearTimeout(this.attempts.get(id)?.timer);
    if (this.attempts.delete(id) && ignored !== undefined) this.report(ignored);
  }
}

function split(path: string): [parent: string, name: string] {
  const at = path.lastIndexOf('/');
  return [path.slice(0, Math.max(1, at)), path.slice(at + 1)];
}
