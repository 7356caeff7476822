import type { Raft, ReplicaId } from '@grove/raft';
import type { Context } from '../context';
import { versionOf } from '../membership/configuration-rules';

/** Maximum entries per list, because the result is built in one tick. */
export const INSPECTED_MAX = 20_000;

/** A follower counts as caught up if it is at most this many entries behind the commit index. */
const BEHIND_ENTRIES_MAX = 1_000;

/** Diagnostic view of sessions and watches. Each list has at most INSPECTED_MAX entries. */
export interface Inspection {
  /** All sessions in the cluster. */
  readonly sessions: readonly { readonly id: number; readonly timeoutMs: number; readonly ephemeralCount: number }[];
  /** Ephemeral znodes, grouped by session. */
  readonly ephemerals: readonly { readonly sessionId: number; readonly path: string }[];
  /** Watches of this replica's clients. Child-only watches are omitted, as in ZooKeeper's commands. */
  readonly watches: readonly { readonly sessionId: number; readonly path: string }[];
  /** Total number of watches, counted the way ZooKeeper does. */
  readonly watchCount: number;
  /** The zxid of the last configuration change, or 0 if there has been none. */
  readonly configZxid: number;
  /** Members that are reachable and caught up. Empty unless this replica is the leader. */
  readonly inStep: readonly ReplicaId[];
  /** Members that respond to this replica, including those that are still catching up. Empty unless this replica is the leader. */
  readonly connected: readonly ReplicaId[];
}

/** The inspection result that is returned before the replica has joined a cluster. */
export const EMPTY_INSPECTION: Inspection = {
  sessions: [],
  ephemerals: [],
  watches: [],
  watchCount: 0,
  configZxid: 0,
  inStep: [],
  connected: [],
};

/** Lists the sessions in the cluster. With `withPaths`, also lists ephemeral znodes and watches. */
export function inspect({ raft, tree, watches: table }: Context, withPaths: boolean): Inspection {
  const sessions: { id: number; timeoutMs: number; ephemeralCount: number }[] = [];
  const ephemerals: { sessionId: number; path: string }[] = [];
  const watches: { sessionId: number; path: string }[] = [];
  tree.forEachSession(({ id, timeoutMs, ephemeralCount }) => {
    if (sessions.length >= INSPECTED_MAX) return;
    sessions.push({ id, timeoutMs, ephemeralCount });
    if (ephemeralCount === 0 || !withPaths) return;
    for (const path of tree.ephemeralsOf(id, '', INSPECTED_MAX - ephemerals.length).paths) ephemerals.push({ sessionId: id, path });
  });
  if (withPaths) {
    table.forEach((path, { sessionId }, ofZnode) => (ofZnode ? watches.push({ sessionId, path }) : watches.length) < INSPECTED_MAX);
  }
  const connected = raft.config.members.flatMap(({ id }) => (raft.isPeerActive(id) ? [id] : []));
  return {
    sessions,
    ephemerals,
    watches,
    watchCount: table.sizeInZooKeeper,
    configZxid: versionOf(tree),
    inStep: caughtUpMembers(raft),
    connected,
  };
}

/** Returns the members that are reachable and caught up, or an empty list if this replica is not the leader. */
export function caughtUpMembers(raft: Raft): readonly ReplicaId[] {
  return raft.config.members.flatMap(({ id }) =>
    raft.isPeerActive(id) && raft.distances.entriesBetween(raft.matchIndexOf(id), raft.commitIndex) <= BEHIND_ENTRIES_MAX ? [id] : [],
  );
}
