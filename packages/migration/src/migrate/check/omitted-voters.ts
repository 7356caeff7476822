import type { ZooKeeperState } from '../../zookeeper-state';

/**
 * A quorum's logs have every acknowledged write only if they are intact, and a log that has lost its end looks intact. Returns the cause
 * and the remedy if a voter's files were not read, or else null.
 */
export function whyVotersOmitted({
  membership,
  servers,
  lastZxid,
}: Pick<ZooKeeperState, 'membership' | 'servers' | 'lastZxid'>): string | null {
  if (membership === null || membership.members.length === 1) return null;
  const usable = servers.filter((server) => server.failure === null && (server.hasLog || server.lastZxid >= lastZxid));
  const omitted = membership.members.filter(({ id, voter }) => voter && usable.every((server) => server.id !== id)).map(({ id }) => id);
  if (omitted.length === 0) return null;
  return `Without the log of server ${omitted.join(', ')}, the newest writes may be in only one log, and nothing shows if that log was cut short, as by an incomplete copy. List every server whose files can be read`;
}
