import type { ForeignRecipe } from '@grove/lock-rules';
import type { Logger, Metrics } from '@grove/telemetry';
import type { Finding } from '@grove/wire';
import { RefusalLog } from '../process/refusal-log';

/** A client of the ZooKeeper port did not wait for a lock node under `path`. */
export interface IgnoredLock {
  readonly path: string;
  readonly recipe: ForeignRecipe;
  /** False if the client may instead have given up an attempt that does not wait. */
  readonly isCertain: boolean;
}

const PATHS_MAX = 10;
const KEPT_MS = 60 * 60_000;
const OWN_PATH = 'give it a path of its own';
const ADVICE: Readonly<Record<ForeignRecipe, readonly [name: string, remedy: string]>> = {
  'kazoo-lock': ["kazoo's lock or election", "use the kazoo naming in Grove's clients, or set kazoo's extra_lock_patterns"],
  'kazoo-semaphore': ["kazoo's Semaphore", OWN_PATH],
  mutex: ["Curator's or go-zookeeper's mutex", 'use only exclusive locks and elections with the default naming on this path'],
  'curator-read-write-lock': ["Curator's InterProcessReadWriteLock", 'use only read and write locks with the default naming on this path'],
  'curator-latch': ["Curator's LeaderLatch", `${OWN_PATH}, or use LeaderSelector`],
  'curator-semaphore': ["Curator's InterProcessSemaphoreMutex or InterProcessSemaphoreV2", `${OWN_PATH}, or use InterProcessMutex`],
};

/** Logs and counts ignored locks, and keeps the latest paths for `grove check`. */
export class IgnoredLocks {
  /** Uncertain reports have their own log and list, so that they never displace certain ones. */
  private readonly confirmed: Reports;
  private readonly possible: Reports;

  constructor(
    logger: Pick<Logger, 'log'>,
    private readonly counter: Metrics['ignoredLocksTotal'],
  ) {
    this.confirmed = { log: new RefusalLog(logger), byPath: new Map() };
    this.possible = { log: new RefusalLog({ log: (_, message, fields) => logger.log('info', message, fields) }), byPath: new Map() };
  }

  record(ignored: IgnoredLock, address: string): void {
    const { path, recipe, isCertain } = ignored;
    const { log, byPath } = isCertain ? this.confirmed : this.possible;
    this.counter.inc({ certainty: isCertain ? 'confirmed' : 'possible' });
    log.warn(`a ZooKeeper client ${isCertain ? 'ignored' : 'may have ignored'} a lock`, { path, address, ...explain(ignored) }, recipe);
    byPath.delete(path);
    byPath.set(path, { ...ignored, atMs: performance.now() });
    for (const oldest of byPath.keys()) if (byPath.size > PATHS_MAX) byPath.delete(oldest);
  }

  /** The severity is never `problem`, because the cluster itself is healthy. */
  findings(): Omit<Finding, 'ofCluster'>[] {
    return [...this.confirmed.byPath.values(), ...this.possible.byPath.values()]
      .filter(({ atMs }) => performance.now() - atMs < KEPT_MS)
      .map((ignored) => {
        const { cause, remedy } = explain(ignored);
        const problem = `on ${ignored.path}, within the last hour, ${cause}`;
        return ignored.isCertain
          ? { severity: 'warning', name: 'lock-ignored', problem, remedy }
          : { severity: 'note', name: 'lock-possibly-ignored', problem, remedy };
      });
  }
}

interface Reports {
  readonly log: RefusalLog;
  /** Oldest first. */
  readonly byPath: Map<string, IgnoredLock & { readonly atMs: number }>;
}

function explain({ recipe, isCertain }: IgnoredLock): { readonly cause: string; readonly remedy: string } {
  const [name, remedy] = ADVICE[recipe];
  const effect = isCertain
    ? 'so two clients can hold the lock'
    : 'so two clients held the lock, unless kazoo has extra_lock_patterns and gave up a non-blocking attempt';
  return { cause: `${name} did not wait for another recipe's lock node, ${effect}`, remedy: `${remedy}; see docs/guides/sharing-locks.md` };
}
