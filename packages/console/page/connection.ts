import { Store } from './store';

/** State of the page's connection to the cluster. */
export interface Connection {
  /** Address (host:port) of the replica that sent the most recent response. Empty before the first response. */
  readonly replica: string;
  /** The error message to show while no replica responds or a watch is disconnected. Empty if the connection is healthy. */
  readonly errorMessage: string;
  /** True if the console server itself is unreachable. */
  readonly isConsoleGone: boolean;
  /** Address of the previously connected replica. It is set for a short time after a failover, and is empty otherwise. */
  readonly lost: string;
}

/** How long the failover notice stays visible. */
const failoverNoticeMs = 15_000;

export const connection = new Store<Connection>({ replica: '', errorMessage: '', isConsoleGone: false, lost: '' });

/** True while the endpoints refuse requests because they belong to another cluster than the one that the console server has pinned. */
export const isOtherCluster = new Store(false);

let forget: ReturnType<typeof setTimeout> | undefined;
let lastResponder = '';
/** Watches that were interrupted and have not resumed. */
const brokenWatches = new Set<object>();

/**
 * Records a response from a replica. A response alone does not prove that the connection is healthy, because a replica that is partitioned
 * from the cluster also responds. The connection counts as healthy only after all watches have resumed.
 */
export function recordResponse(replica: string): void {
  lastResponder = replica;
  const before = connection.get();
  if (brokenWatches.size > 0) return;
  const isOther = before.replica !== '' && before.replica !== replica;
  if (!isOther && before.errorMessage === '') {
    if (before.replica === '') connection.set({ ...before, replica });
    return;
  }
  connection.set({ replica, errorMessage: '', isConsoleGone: false, lost: isOther ? before.replica : before.lost });
  clearTimeout(forget);
  forget = setTimeout(() => connection.set({ ...connection.get(), lost: '' }), failoverNoticeMs);
}

/** Records that the console server has responded, whatever the state of the cluster. */
export function recordConsoleResponse(): void {
  const before = connection.get();
  if (before.isConsoleGone)
    connection.set({ ...before, isConsoleGone: false, errorMessage: brokenWatches.size > 0 ? 'the watch was interrupted' : '' });
}

/** Records that a request failed because no replica was reachable, or because the console server itself was unreachable. */
export function recordFailure(reason: string, isConsoleGone = false): void {
  connection.set({ ...connection.get(), errorMessage: reason, isConsoleGone });
}

/**
 * Records that a watch was interrupted. If the console server is already known to be unreachable, the page keeps showing that error instead
 * of `reason`.
 */
export function watchInterrupted(watch: object, reason: string): void {
  brokenWatches.add(watch);
  if (!connection.get().isConsoleGone) recordFailure(reason);
}

export function watchResumed(watch: object): void {
  if (brokenWatches.delete(watch) && brokenWatches.size === 0) recordResponse(lastResponder);
}

/** Forgets a watch that was canceled. */
export function watchEnded(watch: object): void {
  brokenWatches.delete(watch);
}
