import type { Examination, HistoryInfo, Membership, ReplicaStatus, ServerInfo, SessionDetails, Traffic } from '@grove/wire';
import { adminCall, type Destination, type MembershipOptions, type UnaryOptions } from './admin-call';
import { checkOptions } from './argument-checks';
import { initializeTypes, sessionsFilterTypes } from './option-types';

/** The administrative calls that are addressed to one replica. */

/** Selects the sessions that {@link listSessions} returns. */
export interface SessionsFilter {
  /** Return only this session. Default: all sessions. */
  readonly sessionId?: number;
  /** Return only sessions that own an ephemeral znode at or below this path. Default: all sessions. */
  readonly owningBelow?: string;
}

/** The calls that are addressed to one replica. Each has the options and errors of the function with the same name. */
export interface ReplicaCalls {
  /** Returns the replica's status. */
  status(options?: MembershipOptions): Promise<ReplicaStatus>;
  /** Runs the replica's health checks. */
  examine(options?: MembershipOptions, allowPartial?: boolean): Promise<Examination>;
  /** Lists the cluster's sessions, with connection details for the sessions that are connected to the replica. */
  listSessions(filter?: SessionsFilter, options?: MembershipOptions, onPartial?: () => void): Promise<readonly SessionDetails[]>;
  /** Lists the replica's busiest clients and paths. */
  listTraffic(limit?: number, options?: MembershipOptions): Promise<Traffic>;
  /** Reports a successful scheduled backup to the replica. */
  recordBackup(options?: MembershipOptions): Promise<void>;
  /** Returns the history that the replica retains. */
  historyInfo(options?: MembershipOptions): Promise<HistoryInfo>;
  /** Transfers leadership from the replica, which must be the leader, and returns the new leader's ID. */
  transferLeadership(to?: number, options?: MembershipOptions): Promise<number>;
}

/**
 * Returns the calls for a destination.
 * @internal
 */
export function callsTo(to: Destination): ReplicaCalls {
  return {
    status: (options) => adminCall(to, 'Status', {}, options),
    examine: (options, allowPartial = false) => adminCall(to, 'Examine', { allowPartial }, options),
    listSessions: async (filter = {}, options, onPartial) => {
      checkOptions(filter, sessionsFilterTypes);
      const found: SessionDetails[] = [];
      for (let afterSessionId = 0; ;) {
        const page = await adminCall(to, 'ListSessions', { ...filter, afterSessionId }, options);
        if (page.partial === true) onPartial?.();
        found.push(...page.sessions);
        if (page.nextAfter <= afterSessionId) return found;
        afterSessionId = page.nextAfter;
      }
    },
    listTraffic: (limit = 20, options) => adminCall(to, 'ListTraffic', { limit }, options),
    recordBackup: (options) => adminCall(to, 'RecordBackup', {}, options).then(() => undefined),
    historyInfo: (options) => adminCall(to, 'GetHistoryInfo', {}, options, { allowReadOnly: true }),
    transferLeadership: async (voter = 0, options) => (await adminCall(to, 'TransferLeadership', { to: voter }, options)).leader,
  };
}

/**
 * Returns the calls for member `replica`, relayed by the replica at `endpoint` (`host:port`). Use them if the member's own address is not
 * reachable. The calls throw a {@link RelayError} if the member does not answer.
 */
export function relayedCalls(endpoint: string, replica: number): ReplicaCalls {
  return callsTo({ endpoint, member: replica });
}

/**
 * Returns the status of the replica at `endpoint` (`host:port`).
 * @throws {@link GroveError} CONNECTIONLOSS or OPERATIONTIMEOUT.
 */
export function status(endpoint: string, options: UnaryOptions = {}): Promise<ReplicaStatus> {
  return callsTo(endpoint).status(options);
}

/**
 * Returns the version and limits of the replica at `endpoint` (`host:port`).
 * @throws {@link GroveError} CONNECTIONLOSS or OPERATIONTIMEOUT.
 */
export function serverInfo(endpoint: string, options: UnaryOptions = {}): Promise<ServerInfo> {
  return adminCall(endpoint, 'GetServerInfo', {}, options);
}

/**
 * Runs the health checks of the replica at `endpoint` (`host:port`). Default timeout: 5,000 ms.
 * @throws {@link GroveError} CONNECTIONLOSS, OPERATIONTIMEOUT, or NOAUTH if the cluster has a superuser and the caller is not a superuser.
 */
export function examine(endpoint: string, options: MembershipOptions = {}): Promise<Examination> {
  return callsTo(endpoint).examine(options);
}

/**
 * Lists the cluster's sessions, with connection details for the sessions that are connected to `endpoint`. `timeoutMs` (default: 5,000)
 * applies to each page of results. A caller that is no superuser gets only the sessions of its own identity. An anonymous one gets the
 * errors of {@link examine}.
 */
export function listSessions(
  endpoint: string,
  filter: SessionsFilter = {},
  options: MembershipOptions = {},
): Promise<readonly SessionDetails[]> {
  return callsTo(endpoint).listSessions(filter, options);
}

/**
 * Lists the busiest clients and paths on a replica over the last 30 to 60 seconds, up to `limit` (default: 20) of each.
 * Access is as for {@link listSessions}.
 */
export function listTraffic(endpoint: string, limit = 20, options: MembershipOptions = {}): Promise<Traffic> {
  return callsTo(endpoint).listTraffic(limit, options);
}

/**
 * Reports to the replica at `endpoint` (`host:port`) that a scheduled backup has just been stored and verified. Call it for every replica.
 * Throws the same errors as {@link examine}.
 */
export function recordBackup(endpoint: string, options: MembershipOptions = {}): Promise<void> {
  return callsTo(endpoint).recordBackup(options);
}

/**
 * Returns what the replica at `endpoint` (`host:port`) retains. The replica responds even if it has no leader.
 * @throws {@link GroveError} CONNECTIONLOSS, OPERATIONTIMEOUT, or AUTHFAILED if a closed cluster gets no `auth`.
 */
export function historyInfo(endpoint: string, options: MembershipOptions = {}): Promise<HistoryInfo> {
  return callsTo(endpoint).historyInfo(options);
}

/**
 * Transfers leadership to replica `to` (default: 0, which selects the most up-to-date voter) and returns the new leader's ID. `endpoint`
 * must be the current leader. Default timeout: 5,000 ms.
 * @throws {@link GroveError} BADARGUMENTS if `endpoint` is not the leader, NOAUTH if the cluster has a superuser and the caller is not a
 * superuser, or OPERATIONTIMEOUT.
 */
export function transferLeadership(endpoint: string, to = 0, options: MembershipOptions = {}): Promise<number> {
  return callsTo(endpoint).transferLeadership(to, options);
}

/**
 * Returns the members as the replica at `endpoint` (`host:port`) knows them, which may be out of date. Unlike {@link listMembers}, this
 * call does not contact the leader. Default timeout: 5,000 ms.
 * @throws {@link GroveError} CONNECTIONLOSS or OPERATIONTIMEOUT.
 */
export function localMembers(endpoint: string, options: MembershipOptions = {}): Promise<Membership> {
  return adminCall(endpoint, 'ListMembers', {}, options, { allowReadOnly: true });
}

/**
 * Bootstraps a new cluster through the replica at `endpoint`, as `grove init` does. If a cluster exists, nothing changes, and
 * `bootstrapped` is false. Default timeout: 5,000 ms.
 * @throws {@link GroveError} NEWCONFIGNOQUORUM if a member has not started, NOAUTH if a superuser is configured and the caller is not one,
 * or BADARGUMENTS if the replica's settings forbid it, if they differ from another replica's, or if its `--members` omits one of the
 * replica IDs in `replicas`.
 */
export async function initializeCluster(
  endpoint: string,
  options: MembershipOptions & { readonly replicas?: readonly number[] } = {},
): Promise<{ readonly bootstrapped: boolean }> {
  checkOptions(options, initializeTypes);
  const { replicas = [], ...callOptions } = options;
  return adminCall(endpoint, 'InitializeCluster', { replicas }, callOptions);
}
