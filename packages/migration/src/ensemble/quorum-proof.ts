import { epochOfView, isReadable, type Source } from './ensemble';
import { isQuorum, votersOf, type Membership } from './membership';

/** A membership under which ZooKeeper may have acknowledged writes. */
export interface PossibleMembership {
  readonly membership: Membership;
  /** Completes "the voters ...". */
  readonly origin: string;
  /** What else to do if the files of more voters cannot be given. */
  readonly alternative?: string;
}

export const IF_REMOVED =
  'If the other servers have been removed from the ensemble, give the current zoo.cfg and pass --allow removed-servers.';
const NO_LOG = 'has no transaction log: it has logged nothing yet, it was wiped, or its dataLogDir was not given';

/**
 * Every acknowledged write is in the most recent log of any quorum. Returns null if the servers form a quorum of every possible membership,
 * and otherwise the cause and the remedy.
 *
 * @param chosen The server whose log was read.
 * @param mayBeAlone Whether a single server without a membership is standalone even if it has been a member of an ensemble.
 */
export function whyUnproven(
  sources: readonly Source[],
  chosen: Source,
  memberships: readonly PossibleMembership[],
  mayBeAlone: boolean,
): string | null {
  const foreign = sources.find(({ historyRelation }) => historyRelation === 'foreign');
  if (foreign !== undefined) {
    const cause = `${labelOf(foreign)} and ${labelOf(chosen)} have different transactions with the same zxid`;
    return `${cause}, so they belong to different ensembles. Give the servers of one ensemble.`;
  }
  const disqualification = whyDisqualified(chosen);
  if (disqualification !== null)
    return `${labelOf(chosen)} ${disqualification}. Give the dataDir and dataLogDir of each server of one ensemble.`;
  const isStandalone = (mayBeAlone && sources.length === 1) || sources.every(({ view }) => (view?.currentEpoch ?? null) === null);
  if (isStandalone && memberships.every(({ membership }) => membership.members.length === 1)) {
    return sources.length === 1
      ? null
      : `${labelOf(chosen)} is a standalone server, but ${sources.length} servers were given. Give only one.`;
  }
  if (memberships.length === 0)
    return `${labelOf(chosen)} belongs to an ensemble, but its data does not list the members. Give its zoo.cfg.${sources.length === 1 ? ` ${IF_REMOVED}` : ''}`;

  const ids = new Set<number>();
  const excluded: string[] = [];
  for (const source of sources) {
    const id = source.view?.id ?? null;
    const reason = whyDisqualified(source) ?? whyNotCounted(id, ids, memberships);
    if (reason !== null) excluded.push(` ${labelOf(source)} ${reason}.`);
    else if (id !== null) ids.add(id);
    if (id !== null && !memberships.some(({ membership }) => membership.members.some((member) => member.id === id))) {
      const cause = `${labelOf(source)} has the ID ${id}, which is not among the known members`;
      return `${cause}. Leave it out if it was removed; otherwise give the current zoo.cfg.`;
    }
  }
  const unmet = memberships.find(({ membership }) => !isQuorum(membership, ids));
  if (unmet === undefined) return null;
  const voters = votersOf(unmet.membership);
  const suppliedIds = voters.filter((id) => ids.has(id)).join(', ') || 'none';
  const cause = `the usable servers (${suppliedIds}) are not a quorum of the voters ${unmet.origin} (${voters.join(', ')})`;
  return `${cause}, so acknowledged writes may be missing.${excluded.join('')} Give the files of more voters.${unmet.alternative === undefined ? '' : ` ${unmet.alternative}`}`;
}

/**
 * A rolling restart changes the members without a transaction, so the membership in a snapshot can be obsolete. Returns true if the files
 * show that: every configured voter has taken part in `epoch`, and one of them is unknown to the stored membership. A quorum of them would
 * not do, because halfway through a rolling restart the leader may still count the old members.
 */
export function isSuperseded(stored: Membership, configured: readonly Membership[], sources: readonly Source[], epoch: number): boolean {
  const current = sources.filter((source) => whyDisqualified(source) === null && isReadable(source) && epochOfView(source.view) >= epoch);
  const voters = configured.flatMap(votersOf);
  return (
    voters.every((id) => current.some(({ view }) => view?.id === id)) &&
    voters.some((id) => stored.members.every((member) => member.id !== id))
  );
}

/** Returns why the server's files say nothing about what the ensemble has acknowledged. */
function whyDisqualified(source: Source): string | null {
  if (!isReadable(source)) return `cannot be read (${source.failure?.message ?? 'not tried'})`;
  if (source.view.lastRecord === null) return NO_LOG;
  return source.historyRelation === 'shared' ? null : 'has no transaction in common with the other servers';
}

function whyNotCounted(id: number | null, counted: ReadonlySet<number>, memberships: readonly PossibleMembership[]): string | null {
  if (id === null) return 'has no myid file';
  if (counted.has(id)) return `repeats the ID ${id}`;
  return memberships.some(({ membership }) => votersOf(membership).includes(id)) ? null : 'is an observer';
}

function labelOf({ server }: Source): string {
  return server.files.label;
}
