import type { ReplicaId } from '@grove/raft';
import { encodeControl } from '@grove/wire';
import { leaderPriorityOf } from '../consensus/leader-preference';
import type { Context } from '../context';
import type { SessionReport } from './session-reports';

/** Sends session reports and their replies, which also carry this replica's health, its resource pressure and the needs of its watches. */
export class ReportSender {
  /** True once a graceful shutdown has begun. */
  isRetiring = false;

  constructor(private readonly context: Context) {}

  send(leader: ReplicaId, report: SessionReport, isFollowed: boolean): void {
    const { commits, disk, divergence, options, pressure, raft, transport, values } = this.context;
    const isHealthy = raft.canVote && raft.diskWaitingMs < options.persistStallMs && !disk.isReached && !divergence.isDiverged;
    const message = encodeControl({
      type: 'sessionReport',
      term: raft.term,
      ...report,
      valuesWanted: values.isActive,
      commitsDelayable: commits.takeIsDelayable(),
      featureLevel: options.featureLevel,
      pressureFlags: pressure.own,
      leaderPriority: isHealthy && !this.isRetiring ? leaderPriorityOf(options.replica, options.preferredLeaders) : 0,
      connectedMembers: this.connectedMembers(),
    });
    transport.send(leader, 'control', message, isFollowed);
  }

  /** Returns 0 if the transport does not know the state of its connections. */
  private connectedMembers(): number {
    const { raft, replica, transport } = this.context;
    if (transport.isUp === undefined) return 0;
    let members = 1 << replica;
    for (const { id } of raft.config.members) if (transport.isUp(id)) members |= 1 << id;
    return members;
  }

  /** Leader only: the index that covers every write that a replica may have acknowledged. */
  get acknowledgedIndex(): number {
    return Math.max(this.context.raft.possibleCommitIndex, this.context.progress.peerCommitIndex);
  }

  /** Leader only: confirms the sessions of a report, except `refusedSessionIds`. `index` dates from the report's arrival. */
  reply(to: ReplicaId, round: number, refusedSessionIds: readonly number[], index: number, isFollowed = false): void {
    const { pressure, raft, replica, reports, transport, values } = this.context;
    if (to === replica) return reports.onConfirmed(round, refusedSessionIds, index);
    const { flags, shortReplicas } = pressure.decide();
    const reply = { term: raft.term, round, refusedSessionIds, valuesWanted: values.isActive, pressureFlags: flags, shortReplicas };
    transport.send(to, 'control', encodeControl({ type: 'sessionReportReply', ...reply, index }), isFollowed);
  }

  /** Announces that a watch needs znode values. A follower notifies the leader, and the leader notifies all voters. */
  announceValueInterest(): void {
    const { leader, raft, replica, sessions } = this.context;
    if (!leader.isReadyLeader) sessions.report();
    // Round 0 matches no actual report, so this unsolicited reply confirms no sessions.
    else for (const { id, voter } of raft.config.members) if (voter && id !== replica) this.reply(id, 0, [], 0);
  }
}
