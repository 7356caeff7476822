import type { Content } from '../source/selection';

/**
 * Returns true if the cluster holds another ensemble's data. ZooKeeper's files do not name their ensemble, so the evidence is that the
 * cluster has imported znodes or sessions, and that none of them is in ZooKeeper's state.
 *
 * @param finishedZxid The zxid from which the cluster's znodes are its own, or 0 if the import has not finished.
 */
export function holdsOtherEnsemble(zooKeeper: Content, cluster: Content, finishedZxid: number): boolean {
  const sessions = new Set(cluster.sessions().map(({ id }) => id));
  if (zooKeeper.sessions().some(({ id }) => sessions.has(id))) return false;
  let hasImported = sessions.size > 0;
  for (const { path, czxid, ctimeMs } of cluster.znodes()) {
    // Every ensemble has the same built-in znodes, with czxid 0.
    if (czxid === 0 || (finishedZxid !== 0 && czxid >= finishedZxid)) continue;
    const original = zooKeeper.znode(path);
    if (original?.czxid === czxid && original.ctimeMs === ctimeMs) return false;
    hasImported = true;
  }
  return hasImported;
}
