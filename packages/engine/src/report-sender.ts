import type { Raft } from '@grove/raft';
import { encodeControl } from '@grove/wire';
import type { ResourceMonitors } from './admission/resource-monitors';
import type { KnownLeader } from './clients/known-leader';
import type { SessionManager } from './clients/session-lifecycle';
import { leaderPriorityOf } from './consensus/leader-preference';
import type { WatchDelivery } from './delivery/watch-delivery';
import type { EngineOptions } from './options';
import type { EnginePorts } from './ports';

/** Sends session reports, which also carry this replica's health, its resource pressure and the needs of its watches. */
export class ReportSender {
  /** True once a graceful shutdown has begun. */
  isRetiring = false;

  constructor(
    private readonly options: EngineOptions,
    private readonly transport: EnginePorts['transport'],
    private readonly leader: KnownLeader,
    private readonly sessions: SessionManager,
    private readonly resources: ResourceMonitors,
    private readonly delivery: WatchDelivery,
    private readonly state: { raft(): Raft; isDiverged(): boolean },
  ) {}

  sendReport(report: { readonly round: number; readonly sessionIds: readonly number[] }): void {
    const { leader, options } = this;
    if (leader.id === null) return;
    const { term, canVote, diskWaitingMs } = this.state.raft();
    const isHealthy = canVote && diskWaitingMs < options.persistStallMs && !this.resources.disk.isReached && !this.state.isDiverged();
    const mayLead = isHealthy && !this.isRetiring;
    const valuesWanted = this.delivery.values.isActive;
    const areCommitsDelayable = this.delivery.commits.takeIsDelayable();
    const { featureLevel } = options;
    const message = encodeControl({
      type: 'sessionReport',
      term,
      ...report,
      valuesWanted,
      commitsUnhurried: areCommitsDelayable,
      featureLevel,
      shortage: this.resources.pressure.own,
      leaderPriority: mayLead ? leaderPriorityOf(options.replica, options.preferredLeaders) : 0,
      connectedMembers: this.connectedMembers(),
    });
    this.transport.send(leader.id, 'control', message);
  }

  /** Returns 0 if the transport does not know the state of its connections. */
  private connectedMembers(): number {
    const { transport } = this;
    if (transport.isUp === undefined) return 0;
    let members = 1 << this.options.replica;
    for (const { id } of this.state.raft().config.members) if (transport.isUp(id)) members |= 1 << id;
    return members;
  }

  announceValueInterest(): void {
    if (!this.leader.isReadyLeader) {
      this.sessions.report(this.leader.id);
      return;
    }
    // The leader announces that a watch needs znode values by sending an unsolicited reply to a session report. Round 0 matches no actual
    // report, so this reply confirms no sessions.
    const { term, config } = this.state.raft();
    const { flags, shortReplicas } = this.resources.pressure.decide();
    const bytes = encodeControl({
      type: 'sessionReportReply',
      term,
      round: 0,
      refusedSessionIds: [],
      valuesWanted: true,
      shortage: flags,
      shortReplicas,
    });
    for (const { id, voter } of config.members) if (voter && id !== this.options.replica) this.transport.send(id, 'control', bytes);
  }
}
