import type { ImportView } from '@grove/tree';
import { isQuorum } from '../../ensemble/membership';
import type { DirectoryListing } from '../../writing/directory-listing';
import type { Context } from '../context';
import { OperatorError, messageOf } from '../../operator-error';
import type { Assessment } from '../check/assessment';
import { holdsOtherEnsemble } from '../cluster/same-ensemble';
import { StopEvidence } from '../run/stop-evidence';
import { foreignFence, listFences, whyUnwritable } from '../source/fences';
import { listAll, loadState, type Source } from '../source/source';
import { hexZxid } from '../wording';

/** The ZooKeeper servers that get the cluster's state. */
export class Destination {
  readonly evidence: StopEvidence;

  private constructor(
    readonly source: Source,
    /** As they were before this run changed anything. */
    readonly listings: readonly DirectoryListing[],
    checksPorts: boolean,
  ) {
    const ensemble = { membership: source.membership, servers: listings, whyUnproven: () => this.whyNoQuorum() };
    this.evidence = new StopEvidence(source, ensemble, checksPorts);
  }

  static async open(source: Source, checksPorts: boolean, signal: AbortSignal): Promise<Destination> {
    if (source.servers.some(({ config }) => (config ?? source.sharedConfig) === null))
      throw new OperatorError("the ensemble's members and ports are unknown; specify each server's zoo.cfg, or pass one with --config");
    return new Destination(source, await listAll(source, signal), checksPorts);
  }

  /** Finds what would make the servers lose data, or serve anything but the cluster's state. */
  async assess(context: Context, clusterId: string, imports: ImportView, result: Assessment, signal: AbortSignal): Promise<void> {
    const { source, listings } = this;
    for (const reason of await whyUnwritable(source)) result.find('blocker', 'files', reason);
    const noQuorum = this.whyNoQuorum();
    const omitted = source.membership?.members.filter(({ id, voter }) => voter && listings.every((listing) => listing.id !== id)) ?? [];
    if (noQuorum !== null) result.find('blocker', 'completeness', noQuorum);
    else if (omitted.length > 0 && source.membership?.members.length !== 1)
      result.find(
        'blocker',
        'omitted-voters',
        `Server ${omitted.map(({ id }) => id).join(', ')} keeps its outdated files, and its fence if it has one. List every server that can be reached`,
      );
    const observed = await this.evidence.observeAfterSwitch();
    if (observed.state === 'running') result.find('blocker', 'running', `ZooKeeper is running: ${observed.reason}. Stop it`);
    if (observed.state === 'unknown')
      result.find('blocker', 'running', `Cannot confirm that ZooKeeper is stopped: ${observed.reason}. If it is, pass --skip-port-check`);

    const placed = await listFences(source);
    const foreign = foreignFence(placed, clusterId);
    if (foreign !== null) result.find('blocker', 'fenced', `${foreign}. Check --endpoints`);
    const unfenced = source.servers.filter((server, at) => {
      const { logs = [], snapshotZxid = null } = listings[at] ?? {};
      if (placed.some((each) => each.server === server)) return false;
      if (snapshotZxid !== null && logs.length === 0)
        result.find('blocker', 'other-ensemble', `${server.files.label} has no transaction log. Specify its dataLogDir if it has one`);
      return logs.length > 0;
    });
    if (unfenced.length > 0) await assessUnfenced(context, { ...source, servers: unfenced }, imports, result, signal);
  }

  /** Every quorum must include a server that has the new state, because the election then chooses that state. */
  private whyNoQuorum(): string | null {
    const { membership } = this.source;
    if (membership === null || membership.members.length === 1)
      return this.listings.length === 1 ? null : 'zoo.cfg describes a standalone server, but several were given. List only one';
    const ids = new Set(this.listings.flatMap(({ id }) => id ?? []));
    if (ids.size < this.listings.length) return 'A server has no myid file, or two have the same ID. List each server once';
    return [membership, ...this.source.otherMemberships].every((each) => isQuorum(each, ids))
      ? null
      : 'These servers are not a quorum of the voters in zoo.cfg. List all servers';
  }
}

/** Without a fence, only their content shows that the files are those that the cluster has imported. */
async function assessUnfenced(
  context: Context,
  source: Source,
  imports: ImportView,
  result: Assessment,
  signal: AbortSignal,
): Promise<void> {
  try {
    const state = await loadState(context, source, true, signal);
    if (holdsOtherEnsemble(state, imports, imports.finishedZxid))
      result.find(
        'blocker',
        'other-ensemble',
        "These servers have none of the cluster's imported znodes. Check that their data may be replaced",
      );
    else if (state.lastZxid > (imports.lastSourceZxid || imports.finishedZxid))
      result.find(
        'blocker',
        'later-writes',
        `ZooKeeper has logged transactions after the switch, up to zxid ${hexZxid(state.lastZxid)}, which the return would discard. Compare the trees with \`grove migrate verify\``,
      );
  } catch (error) {
    signal.throwIfAborted();
    result.find(
      'blocker',
      'other-ensemble',
      `${messageOf(error).replace(/\.$/, '')}. Check that the data of these servers may be replaced`,
    );
  }
}
