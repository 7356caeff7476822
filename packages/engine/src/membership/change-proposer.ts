import {
  completed,
  electorateOf,
  isQuorum,
  stepTowards,
  type ClusterConfig,
  type ConfigRejection,
  type Raft,
  type ReplicaId,
} from '@grove/raft';
import { ErrorCode, encodeMessage, type ControlMessage, type DryRun, type MembershipChange } from '@grove/wire';
import type { Context } from '../context';
import { applyChange, clusterMembers, isIncremental, versionOf } from './configuration-rules';

export type MembershipReply = Extract<ControlMessage, { type: 'membershipChangeReply' }>;

type ReplyBuilder = (code: number, message: string, index?: number, entryTerm?: number) => MembershipReply;

interface Verdict {
  /** Null if the change is expected to succeed. */
  readonly refusal: ConfigRejection | null;
  readonly successors: readonly ReplicaId[];
}

/** Maximum number of replies that are remembered in one term. It far exceeds the requests that arrive while one is being resent. */
const REMEMBERED_MAX = 1_000;
/**
 * A membership change is rejected only after a quorum has been unreachable for this many polls (100 ms apart). The delay is needed because
 * peers can briefly appear unreachable after this replica was paused.
 */
const NO_QUORUM_POLLS = 3;
/**
 * Number of polls to wait for a member's first report of its supported feature level, if the member has just started or just found this
 * leader.
 */
const NO_REPORT_POLLS = 10;

const NO_SUCCESSOR =
  'the change affects the leader and requires a leadership transfer, but no other voter can take over; run `grove check`, or change the other members first';

/** The leader's side of a membership change: validates each request and proposes it at most once. */
export class ChangeProposer {
  /**
   * Replies sent in this term, keyed by requester and request token. A request is resent until its reply arrives, and every copy must get
   * the same reply. Otherwise a copy could be applied after the request was reported as rejected.
   */
  private readonly replies = new Map<string, MembershipReply>();
  /** Voters that were already tried as successors for a leader that is being removed. */
  private readonly declined = new Set<ReplicaId>();

  /** Requests that currently lack a reachable quorum, each with the number of the poll at which it was first blocked. */
  private readonly blockedSince = new Map<string, number>();
  private polls = 0;
  /** The `connectedMembers` of each member's latest session report in this term. */
  readonly connections = new Map<ReplicaId, number>();

  constructor(private readonly context: Context) {}

  /** Clears the per-term state after a leader change. */
  forget(): void {
    this.replies.clear();
    this.declined.clear();
    this.blockedSince.clear();
    this.connections.clear();
  }

  /**
   * Handles a request and returns the reply, or null if the requester should retry with the current leader. Requests from other terms are
   * ignored, and the requester must find out their outcome itself. Must not be called from within a Raft step.
   */
  take(from: ReplicaId, term: number, token: number, change: MembershipChange, isMember: boolean): MembershipReply | null {
    if (term !== this.context.raft.term || !this.context.leader.isReadyLeader) return null;
    const key = `${from} ${token}`;
    const before = this.replies.get(key);
    if (before !== undefined) return before;
    // Ignore requests from non-members, including a process that has a member's ID but a different data directory.
    if (!isMember) return null;
    const buildReply: ReplyBuilder = (code, message, index = 0, entryTerm = 0) => ({
      type: 'membershipChangeReply',
      dryRun: new Uint8Array(0),
      term,
      token,
      code,
      message,
      index,
      entryTerm,
    });
    const reply = this.decide(change, key, buildReply);
    if (reply !== null && change.dryRun !== true) this.remember(key, reply);
    return reply;
  }

  private decide(change: MembershipChange, key: string, buildReply: ReplyBuilder): MembershipReply | null {
    const { context } = this;
    const { raft } = context;
    // The latest configuration must be applied before its version can be read from the tree.
    const current = raft.blockerOf(raft.config);
    if (current?.kind === 'inProgress')
      return buildReply(ErrorCode.RECONFIGINPROGRESS, 'another membership change is in progress; retry after it has finished');
    if (current?.kind === 'handingOver' || context.apply.appliedIndex < raft.configIndex) return null;
    const version = versionOf(context.tree);
    if (change.version !== null && change.version !== version) {
      return buildReply(ErrorCode.BADVERSION, `version mismatch: the current membership version is ${version}; check the members again`);
    }
    if (change.featureLevel !== undefined) return this.raise(change, key, buildReply);
    const requested = applyChange(raft.config, change);
    if (typeof requested === 'string') return buildReply(ErrorCode.BADARGUMENTS, requested);
    if (requested === raft.config && change.dryRun !== true) return buildReply(0, '', version);
    const config = stepTowards(raft.config, requested);
    const rejection = raft.blockerOf(config);
    if (rejection?.kind === 'notLeading' || rejection?.kind === 'settling') return null;
    if (rejection?.kind === 'noQuorum' && !this.hasPersisted(key)) return null;
    const { refusal, successors } = this.evaluate(requested, config, rejection);
    if (change.dryRun === true) return { ...buildReply(0, ''), dryRun: this.encodeDryRun(requested, refusal) };
    if (rejection === null) this.blockedSince.delete(key);
    if (successors.length > 0) {
      // A leader does not remove itself. It transfers leadership and the next leader handles the request, so the cluster has a leader
      // throughout.
      const to = this.successor(raft, successors);
      if (to === null) return buildReply(ErrorCode.NEWCONFIGNOQUORUM, refusal?.text ?? NO_SUCCESSOR);
      context.step({ type: 'transferLeadership', to });
      return null;
    }
    if (refusal !== null) return buildReply(codeOf(refusal), refusal.text);
    context.step({ type: 'proposeConfig', config });
    // Raft validates the change again when it is proposed, and may reject it if this process was paused since the first validation. The
    // requester then retries.
    if (raft.config !== config) return null;
    return buildReply(0, '', raft.configIndex, raft.term);
  }

  /**
   * Decides a change, for a dry run and for the real request alike. `config` is the first step towards `requested`, and `rejection` is
   * Raft's verdict on it. If the change displaces this leader, `successors` are the voters that may take over and handle it.
   */
  private evaluate(requested: ClusterConfig, config: ClusterConfig, rejection: ConfigRejection | null): Verdict {
    const { replica } = this.context;
    const { raft } = this.context;
    const isOwnDecision = !isDisplaced(replica, raft.config, requested) || (rejection !== null && rejection.kind !== 'noQuorum');
    if (isOwnDecision) return { refusal: withRemedy(rejection), successors: [] };
    const others = raft.config.members.filter(({ id, voter }) => voter && id !== replica).map(({ id }) => id);
    if (rejection === null) {
      const successors = others.filter((id) => requested.members.some((member) => member.id === id && member.voter));
      return { refusal: successors.length > 0 ? null : { kind: 'noQuorum', text: NO_SUCCESSOR }, successors };
    }
    // The missing quorum may be due to this leader's own links, so a successor decides. It must be one that will not hand the request on.
    const able = others.filter((id) => raft.isPeerActive(id) && !isDisplaced(id, raft.config, requested));
    const connectionsOf = (id: ReplicaId): number => this.connections.get(id) ?? 0;
    const connected = able.filter((id) =>
      isQuorum(electorateOf(config), (peer) => (connectionsOf(id) & (1 << peer)) !== 0 && !isMoved(peer, raft.config, config)),
    );
    if (connected.length > 0) return { refusal: null, successors: connected };
    // If a voter has not reported its connections yet, only a transfer shows whether it can reach the quorum.
    return { refusal: withRemedy(rejection), successors: able.filter((id) => connectionsOf(id) === 0) };
  }

  /** Encodes the result of a dry run: the membership that the change would produce, and each member's replication lag. */
  private encodeDryRun(
    requested: ClusterConfig,
    rejection: ConfigRejection | null,
    featureLevel = this.context.tree.featureLevel,
  ): Uint8Array {
    const { context } = this;
    const { raft } = context;
    const members = clusterMembers(completed(requested));
    const isSelf = (id: ReplicaId): boolean => id === context.replica;
    const dryRun: DryRun = {
      code: rejection === null ? 0 : codeOf(rejection),
      message: rejection?.text ?? '',
      members: members.map(({ replica }) => ({
        replica,
        heard: isSelf(replica) || raft.isPeerActive(replica),
        behind: isSelf(replica) ? 0 : raft.distances.entriesBetween(raft.matchIndexOf(replica), raft.commitIndex),
      })),
    };
    return encodeMessage('ChangeMembersResponse', { members, version: versionOf(context.tree), featureLevel, dryRun });
  }

  private raise(change: MembershipChange, key: string, buildReply: ReplyBuilder): MembershipReply | null {
    const { context } = this;
    const { raft } = context;
    const { featureLevel = 0, members } = change;
    if (members !== null || isIncremental(change)) {
      return buildReply(ErrorCode.BADARGUMENTS, 'a request can change either the feature level or the members, not both');
    }
    const isRaised = context.tree.featureLevel >= featureLevel;
    if (isRaised && change.dryRun !== true) return buildReply(0, '', versionOf(context.tree));
    const rejection = isRaised ? null : context.levels.blockerOf(featureLevel);
    if (rejection?.mayPass === true && !this.hasPersisted(key, NO_REPORT_POLLS)) return null;
    if (change.dryRun === true) {
      const refusal = rejection === null ? null : ({ kind: 'notAllowed', text: rejection.text } as const);
      return { ...buildReply(0, ''), dryRun: this.encodeDryRun(raft.config, refusal, Math.max(featureLevel, context.tree.featureLevel)) };
    }
    if (rejection !== null) return buildReply(ErrorCode.BADARGUMENTS, rejection.text);
    const before = raft.lastIndex;
    context.levels.propose(featureLevel);
    return raft.lastIndex === before ? null : buildReply(0, '', raft.lastIndex, raft.term);
  }

  private remember(key: string, reply: MembershipReply): void {
    const [oldest] = this.replies.keys();
    if (this.replies.size >= REMEMBERED_MAX && oldest !== undefined) this.replies.delete(oldest);
    this.replies.set(key, reply);
  }

  /**
   * Returns true if the request has been blocked for at least `polls` polls. A single poll is not enough, because after a pause this
   * process needs a few polls to read the peers' messages.
   */
  private hasPersisted(key: string, polls = NO_QUORUM_POLLS): boolean {
    const since = this.blockedSince.get(key) ?? this.polls;
    if (this.blockedSince.size >= REMEMBERED_MAX) this.blockedSince.clear();
    this.blockedSince.set(key, since);
    return this.polls - since >= polls;
  }

  /** Increments the poll counter, which measures how long requests have been waiting. Must be called periodically. */
  poll(): void {
    this.polls += 1;
  }

  /**
   * Returns the next voter to try as the new leader. Of the eligible voters, the one with the longest log is preferred. Each voter is
   * tried once, because writes stall during a transfer. After all voters have been tried, returns null, and the next call starts over.
   */
  private successor(raft: Raft, eligible: readonly ReplicaId[]): ReplicaId | null {
    const [next] = eligible.filter((id) => !this.declined.has(id)).sort((a, b) => raft.matchIndexOf(b) - raft.matchIndexOf(a));
    if (next === undefined) this.declined.clear();
    else this.declined.add(next);
    return next ?? null;
  }
}

/**
 * Returns true if the change removes or demotes the replica or changes its address, so it cannot lead the change. Returns false if the
 * replica is the only voter.
 */
function isDisplaced(replica: ReplicaId, before: ClusterConfig, after: ClusterConfig): boolean {
  const present = before.members.find(({ id }) => id === replica);
  const next = after.members.find(({ id }) => id === replica);
  if (present === undefined || before.members.every(({ id, voter }) => id === replica || !voter)) return false;
  return next?.peerAddress !== present.peerAddress || (present.voter && !next.voter);
}

function isMoved(replica: ReplicaId, before: ClusterConfig, after: ClusterConfig): boolean {
  const addressIn = ({ members }: ClusterConfig): string | undefined => members.find(({ id }) => id === replica)?.peerAddress;
  return addressIn(before) !== addressIn(after);
}

function withRemedy(rejection: ConfigRejection | null): ConfigRejection | null {
  if (rejection?.kind !== 'noQuorum') return rejection;
  return { ...rejection, text: `${rejection.text}; start or reconnect the other voters, or remove the unreachable ones first` };
}

function codeOf(rejection: ConfigRejection): number {
  return rejection.kind === 'noQuorum' ? ErrorCode.NEWCONFIGNOQUORUM : ErrorCode.BADARGUMENTS;
}
