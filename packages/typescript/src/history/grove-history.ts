import { ErrorCode, type HistoryInfo, type HistoryRange, type RestoreStep, type Stat } from '@grove/wire';
import { checkOptions } from '../argument-checks';
import type { AbortOptions } from '../client-options';
import { GroveError } from '../session';
import { abortTypes } from '../option-types';
import { FailoverChangeList } from './change-list';
import type { HistoryCalls } from './history-calls';
import {
  changesTypes,
  checkPathType,
  checkRestoreOptions,
  diffTypes,
  momentOf,
  optionalMomentOf,
  pastChildrenTypes,
  pastSubtreeTypes,
  type ChangesOptions,
  type DiffOptions,
  type HistoryMoment,
  type PastChildrenOptions,
  type PastSubtreeOptions,
  type RestoreOptions,
} from './history-options';
import {
  historicalZnode,
  withHistoricalZnodes,
  type ChangeList,
  type DiffResult,
  type HistoricalZnode,
  type PastChildren,
  type PastData,
  type PastSubtree,
  type RestoreResult,
} from './history-results';

/**
 * Queries about the past, and undo; see {@link GroveClient.history}.
 *
 * The calls use the session's identities. They see every write that was acknowledged before the call, but are not ordered with operations
 * that are still pending. Each replica has its own history, so a call tries all endpoints. While none is available, it retries for
 * `giveUpAfterMs`, or 30 s if that is not set. Besides the errors listed for each method, a call can fail with COMPACTED (no reachable
 * replica retains the moment), UNIMPLEMENTED (history is disabled), BADARGUMENTS (the moment is in the future), LISTTOOLONG (the subtree
 * is too large for one query), THROTTLEDOP or CONNECTIONLOSS.
 */
export class GroveHistory {
  /** @internal */
  constructor(private readonly calls: HistoryCalls) {}

  /**
   * Returns what the connected replica retains. Use {@link historyInfo} to ask a specific replica. `path` selects the subtree for
   * `mayHideZnodes`, and `destination` its copy for `liftedDenials`.
   */
  async info(options: AbortOptions = {}, path?: string, destination?: string): Promise<HistoryInfo> {
    checkOptions(options, abortTypes);
    for (const each of [path, destination]) if (each !== undefined) checkPathType(each);
    const toServer = (each?: string): string => (each === undefined ? '' : this.calls.toServer(each));
    const [info] = await this.calls.all({
      method: 'GetHistoryInfo',
      path: '',
      fields: () => ({ path: toServer(path), destination: toServer(destination) }),
      signal: options.signal,
    });
    return info;
  }

  /**
   * Iterates over the changes to a znode or subtree, newest first. Each change is returned once, even if a replica fails. The path need
   * not exist. Changes that the caller may not read are omitted.
   * @throws {@link GroveError} COMPACTED, after the last retained change, if `since` is older than the history.
   */
  changes(path: string, options: ChangesOptions = {}): ChangeList {
    checkPathType(path);
    checkOptions(options, changesTypes);
    const request = {
      path,
      recursive: options.recursive ?? false,
      since: optionalMomentOf(options.since),
      until: optionalMomentOf(options.until),
      limit: options.limit ?? 0,
      withoutData: options.withData === false,
      beforeCursor: options.beforeCursor ?? new Uint8Array(0),
      writer: options.writer ?? '',
    };
    return new FailoverChangeList(this.calls, request, options.signal);
  }

  /**
   * Returns the data, Stat and ACL that a znode had at a moment.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  async getData(path: string, at: HistoryMoment, options: AbortOptions = {}): Promise<PastData> {
    checkOptions(options, abortTypes);
    const subtree = await this.readAt(path, at, 0, options);
    return Object.assign(this.rootOf(path, subtree), { at: subtree.at });
  }

  /**
   * Returns the children that a znode had at a moment.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  async getChildren(path: string, at: HistoryMoment, options: PastChildrenOptions = {}): Promise<PastChildren> {
    checkOptions(options, pastChildrenTypes);
    const subtree = await this.readAt(path, at, 1, { ...options, withData: options.withData ?? false });
    const nodes = subtree.nodes.slice(1);
    const children = nodes.map((child) => child.path.slice(child.path.lastIndexOf('/') + 1));
    return { children, nodes, stat: this.rootOf(path, subtree).stat, at: subtree.at };
  }

  /**
   * Returns a znode and its descendants as they were at a moment. The result is a consistent snapshot.
   * @throws {@link GroveError} NONODE or NOAUTH.
   */
  async subtree(path: string, at: HistoryMoment, options: PastSubtreeOptions = {}): Promise<PastSubtree> {
    checkOptions(options, pastSubtreeTypes);
    const depth = options.maxDepth ?? 0;
    return this.readAt(path, at, depth === 0 ? -1 : depth, options);
  }

  /** Returns the znodes of a subtree that differ between the moment `from` and now, or `to`. The path need not exist at either. */
  async diff(path: string, from: HistoryMoment, options: DiffOptions = {}): Promise<DiffResult> {
    checkPathType(path);
    checkOptions(options, diffTypes);
    const withData = options.withData ?? true;
    const to = optionalMomentOf(options.to);
    const request = {
      path: this.calls.toServer(path),
      recursive: options.recursive ?? true,
      from: momentOf(from),
      to,
      withoutData: !withData,
    };
    const responses = await this.calls.all({
      method: 'Diff',
      path,
      fields: () => request,
      signal: options.signal,
    });
    const differences = responses.flatMap((response) =>
      this.calls.pairsToClient(response.differences).map((each) => withHistoricalZnodes(each, withData)),
    );
    return { differences, range: responses[0].range };
  }

  /**
   * Returns a subtree to its state at a moment, with new writes. By default, it recreates deleted znodes with their data, ACLs and sequence
   * counters, and neither overwrites nor deletes anything.
   *
   * A restore is not atomic. If the call rejects, the completed writes remain, and repeating the call continues the work. If a replica
   * fails, another continues, and the last steps of the failed replica may be missing from the result.
   * @throws {@link GroveError} INCOMPLETE if a znode has changed since the moment or cannot be written, after restoring the others, or before
   * any write if the access policy can hide a part of the subtree, or if the restore would remove the only copy of a moved znode. NOAUTH, NONODE if the path exists neither at the moment nor now, or OUTCOMEUNKNOWN if the call is
   * interrupted after it was sent. The `cause` of OUTCOMEUNKNOWN is the reason for the interruption.
   */
  async restore(path: string, at: HistoryMoment, options: RestoreOptions = {}): Promise<RestoreResult> {
    checkPathType(path);
    checkRestoreOptions(options);
    let request = {
      path: this.calls.toServer(path),
      at: momentOf(at),
      dryRun: options.dryRun ?? false,
      overwrite: options.overwrite ?? false,
      deleteNewer: options.deleteNewer ?? false,
      previewedZxid: options.previewedZxid ?? 0,
      withoutDescendants: options.recursive === false,
      allowPartial: options.allowPartial ?? false,
    };
    const responses = this.calls.responses({
      method: 'Restore',
      path,
      fields: () => request,
      signal: options.signal,
      isWrite: !request.dryRun,
    });
    const steps = new Map<string, RestoreStep>();
    const reported = new Set<string>();
    let range: HistoryRange | undefined;
    for await (const { response, isFirst } of responses) {
      // A dry run starts again on another replica, so that its steps describe one state.
      if (range === undefined || (isFirst && request.dryRun)) {
        ({ range } = response);
        steps.clear();
        // A later attempt must not overwrite what has changed since the first one started.
        const previewedZxid = request.previewedZxid || (request.dryRun ? 0 : range.last.zxid);
        request = { ...request, at: { zxid: range.first.zxid }, previewedZxid };
      }
      const received = this.calls.toClient(response.steps);
      const unreported = received.filter((step) => !reported.has(step.path));
      for (const step of received) {
        steps.set(step.path, step);
        reported.add(step.path);
      }
      if (unreported.length > 0) await options.onProgress?.(unreported);
    }
    if (range === undefined) throw new GroveError(ErrorCode.MARSHALLINGERROR, path, 'the replica sent no response');
    const counts = { create: 0, overwrite: 0, delete: 0, keepChanged: 0, keepNewer: 0, skipEphemeral: 0, conflict: 0, failed: 0 };
    for (const { action } of steps.values()) counts[action] += 1;
    return { steps: [...steps.values()], counts, range };
  }

  /**
   * Irreversibly deletes the history on every replica, and returns the zxid of the purge after one replica has done so. Another replica has
   * completed the purge once its `purgedZxid` is at least that zxid. Backups are not affected.
   * @throws {@link GroveError} NOAUTH if the cluster has a superuser or an access policy, and the caller is not a superuser,
   * OUTCOMEUNKNOWN if the call is interrupted after it was sent, or NOTEMPTY, with the zxid, if the replica still has `dataCopies`.
   * A client with a chroot is refused with BADARGUMENTS.
   */
  async purge(options: AbortOptions = {}): Promise<{ readonly zxid: number }> {
    checkOptions(options, abortTypes);
    if (this.calls.chroot !== null)
      throw new GroveError(ErrorCode.BADARGUMENTS, '', 'a purge deletes the history of the whole tree; use a client without a chroot');
    const [response] = await this.calls.all({
      method: 'PurgeHistory',
      path: '',
      fields: () => ({}),
      signal: options.signal,
      isWrite: true,
    });
    return response;
  }

  private async readAt(path: string, at: HistoryMoment, depth: number, options: PastChildrenOptions): Promise<PastSubtree> {
    checkPathType(path);
    const withData = options.withData ?? true;
    const request = { path: this.calls.toServer(path), at: momentOf(at), depth, withoutData: !withData };
    const responses = await this.calls.all({
      method: 'ReadAt',
      path,
      fields: () => request,
      signal: options.signal,
    });
    return {
      nodes: responses.flatMap(({ znodes }) => this.calls.toClient(znodes).map((znode) => historicalZnode(znode, withData))),
      at: responses[0].at,
    };
  }

  private rootOf(path: string, { nodes: [root] }: PastSubtree): HistoricalZnode & { readonly stat: Stat } {
    if (root === undefined) throw new GroveError(ErrorCode.NONODE, path, this.calls.chroot?.explain(ErrorCode.NONODE, path));
    if (root.stat === null) throw new GroveError(ErrorCode.NOAUTH, path);
    return root as HistoricalZnode & { readonly stat: Stat };
  }
}
