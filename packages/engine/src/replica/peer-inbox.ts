import type { Message, ReplicaId } from '@grove/raft';
import { UNCONFIRMED } from '@grove/storage';
import { encodeAppend, type ControlMessage, type DigestSamples } from '@grove/wire';
import { decodeAppendMessage, decodeControlMessage, decodeSnapshotMessage } from '../consensus/peer-codec';
import type { Context } from '../context';
import type { GroupVerdict } from '../log/proposer';
import type { PeerChannel } from '../ports';

const REJECTED: GroupVerdict = { taken: false, expected: null };

/** Routes messages from peers to the responsible components. Malformed messages are logged and dropped. */
export class PeerInbox {
  /**
   * For each replica ID, the most recently seen incarnation (data directory ID) that is not in the membership. Used to log each such
   * incarnation only once.
   */
  private readonly loggedIncarnations = new Map<ReplicaId, string>();

  constructor(private readonly context: Context) {}

  /** Handles a message from a peer. `incarnation` identifies the sender's data directory, and is empty if the sender does not report it. */
  take(from: ReplicaId, channel: PeerChannel, bytes: Uint8Array, incarnation: string): void {
    const { busy, isStopped, periodicTasks } = this.context;
    if (channel !== 'control') periodicTasks.activate();
    if (isStopped) return;
    busy.onStep(bytes.length);
    this.route(from, channel, bytes, incarnation);
    busy.onStep(bytes.length);
  }

  private route(from: ReplicaId, channel: PeerChannel, bytes: Uint8Array, incarnation: string): void {
    switch (channel) {
      case 'control':
        this.takeControl(from, bytes, incarnation);
        return;
      case 'append':
        this.takeAppend(from, bytes, incarnation);
        return;
      case 'snapshot': {
        const message = decodeSnapshotMessage(bytes);
        if (message === null) this.malformed(from, channel, 'the message is not a valid SnapshotRequest');
        // Reject the first chunk if the whole snapshot does not fit. A partial snapshot would only waste space.
        else if (this.context.intake.accepts(bytes.length, chunksLeft(message) * bytes.length, 0, 0)) {
          if (this.context.transfers.admit(from, message, message.provenance ?? UNCONFIRMED)) this.toConsensus(from, message, incarnation);
        }
      }
    }
  }

  /**
   * Handles a message from a process that claims to be a peer but has not been found at that peer's registered address. Only probes and
   * probe replies are accepted. They are safe because they carry no vote, and they are needed because a lagging replica may know only an
   * old address of the leader.
   */
  takeUnverified(from: ReplicaId, bytes: Uint8Array, incarnation: string): void {
    const decoded = decodeControlMessage(bytes);
    if (this.context.isStopped || decoded?.kind !== 'other') return;
    const { type } = decoded.message;
    if (type === 'probe' || type === 'probeReply') this.onControl(from, decoded.message, incarnation);
  }

  private toConsensus(from: ReplicaId, message: Message, incarnation: string): void {
    if (!this.isFromWrongIncarnation(from, message, incarnation)) this.deliver(from, message);
  }

  private deliver(from: ReplicaId, message: Message): void {
    const { clock, consensus, leader, successorCheck } = this.context;
    if (from === leader.id) leader.lastContactMs = clock.nowMs();
    if (message.type === 'timeoutNow') leader.transferTerm = message.term + 1;
    else if (message.type === 'vote' && message.transfer) leader.transferTerm = message.term;
    const input = { type: 'message', from, message } as const;
    if (message.type !== 'timeoutNow' || message.checksDisk !== true || from !== leader.id) consensus.step(input);
    else successorCheck.start(message.leaderBytesPerSecond ?? 0, () => consensus.step(input));
  }

  /** Handles the digests in a heartbeat or in its reply. */
  private onDigests(peer: ReplicaId, samples: DigestSamples): void {
    this.context.historyGuard.samples.set(peer, samples);
    this.context.digestSampler.onSamples(peer, samples);
    this.context.confirmation.check();
  }

  /**
   * Returns true if the message is a vote or an acknowledgement from an incarnation (data directory) other than the one registered for the
   * member. Such a message must not count towards a quorum, because its sender lacks the member's state or was removed. Messages from
   * leaders are not filtered, because a lagging replica may not know the current members.
   */
  private isFromWrongIncarnation(from: ReplicaId, { type }: Message, incarnation: string): boolean {
    const isOfLog = type === 'appendReply' || type === 'heartbeatReply' || type === 'snapshotChunkReply';
    const { raft } = this.context;
    if (incarnation === '' || !(type === 'voteReply' || (isOfLog && raft.role === 'leader'))) return false;
    const member = raft.config.members.find(({ id }) => id === from);
    // A member with no registered incarnation (data directory ID) is waiting to be admitted, and is allowed to catch up in the meantime.
    if (member === undefined || member.incarnation === '' || member.incarnation === incarnation) return false;
    if (this.loggedIncarnations.get(from) !== incarnation) {
      this.loggedIncarnations.set(from, incarnation);
      this.context.host.log(
        'warn',
        'ignoring a replica whose data directory is not the one registered in the membership; restart it with --join and an empty data directory',
        {
          replica: from,
          incarnation,
        },
      );
    }
    return true;
  }

  private malformed(from: ReplicaId, channel: PeerChannel, reason: string): void {
    this.context.host.log('warn', 'dropped an invalid message from a peer', { from, channel, reason });
  }

  private takeControl(from: ReplicaId, bytes: Uint8Array, incarnation: string): void {
    const decoded = decodeControlMessage(bytes);
    const { health, periodicTasks, progress, raft } = this.context;
    if (decoded === null) this.malformed(from, 'control', 'the message is not a valid ControlRequest');
    else if (decoded.kind === 'raft') {
      if (this.isFromWrongIncarnation(from, decoded.message, incarnation)) return;
      if (decoded.wallMs !== undefined && decoded.wallMs !== 0) this.context.voterClocks.record(from, decoded.message, decoded.wallMs);
      // An announced digest can stop this replica, so only a member's counts. A lagging replica compares once it knows the leader.
      if (decoded.samples && this.isMember(from, incarnation)) this.onDigests(from, decoded.samples);
      if (decoded.progress && (from === raft.leader || this.isMember(from, incarnation))) progress.onReported(from, decoded.progress);
      const { message } = decoded;
      const deliver = (): void => {
        this.deliver(from, message);
        if (this.isLeaderHeartbeat(from, message)) health.onHeartbeat(decoded.progress ?? undefined, this.context.nowMs());
      };
      if (!this.isLeaderHeartbeat(from, message)) deliver();
      else periodicTasks.run(true, this.context.nowMs() > periodicTasks.deadlineMs, deliver);
    } else this.onControl(from, decoded.message, incarnation);
  }

  private isLeaderHeartbeat(from: ReplicaId, message: Message): boolean {
    const { raft } = this.context;
    return message.type === 'heartbeat' && message.round !== 0 && from === raft.leader && message.term === raft.term;
  }

  private takeAppend(from: ReplicaId, bytes: Uint8Array, incarnation: string): void {
    const decoded = decodeAppendMessage(bytes, this.context.options.featureLevel);
    if (decoded.kind === 'malformed') this.malformed(from, 'append', decoded.reason);
    else if (decoded.kind === 'raft') {
      if (this.hasSpaceFor(decoded.message, bytes.length)) this.toConsensus(from, decoded.message, incarnation);
    } else if (decoded.message.type === 'forward') this.onForward(from, decoded.message.group, incarnation);
    else if (decoded.message.type === 'forwardReply') {
      if (from !== this.context.leader.id) this.context.successorCheck.onRejected(from, decoded.message.diskSlow);
      else if (!decoded.message.refused) this.context.forwarder.resendFrom(decoded.message.expectedNumber, this.context.nowMs());
    }
  }

  private hasSpaceFor(message: Message, byteLength: number): boolean {
    const last = message.type === 'append' ? message.blocks[message.blocks.length - 1] : undefined;
    if (message.type !== 'append' || last === undefined) return true;
    return this.context.intake.accepts(byteLength, byteLength, last.lastIndex, message.commitIndex);
  }

  /**
   * Accepts forwarded writes only from the member's current incarnation (data directory). A new incarnation chooses an epoch above those
   * recorded in the replicated state. The replaced incarnation must not write any more, because its writes could record a higher epoch.
   */
  private onForward(from: ReplicaId, group: Uint8Array, incarnation: string): void {
    const { raft, successorCheck } = this.context;
    const member = raft.config.members.find(({ id }) => id === from);
    const isOther = incarnation !== '' && member?.incarnation !== incarnation;
    const verdict = raft.role === 'leader' && isOther ? REJECTED : this.context.writes.accept(group);
    if (verdict.taken) {
      this.context.notices.onForwarded(from, this.context.nowMs());
      if (this.context.proposer.hasSingleWrite) this.context.proposer.pump();
      if (this.context.proposer.bytesWaiting > 0) this.context.requestFlush();
      return;
    }
    const reply = {
      type: 'forwardReply' as const,
      term: this.context.raft.term,
      expectedNumber: verdict.expected ?? 0,
      refused: verdict.expected === null,
      diskSlow: raft.role !== 'leader' && successorCheck.isDiskSlow,
    };
    this.context.transport.send(from, 'append', encodeAppend(reply));
  }

  /** Returns true if the sender is a current member. A removed or replaced process may still be running. */
  private isMember(from: ReplicaId, incarnation: string): boolean {
    const member = this.context.raft.config.members.find(({ id }) => id === from);
    return member !== undefined && (incarnation === '' || member.incarnation === '' || member.incarnation === incarnation);
  }

  private onControl(from: ReplicaId, message: ControlMessage, incarnation: string): void {
    const { raft } = this.context;
    switch (message.type) {
      case 'sessionReport': {
        if (!this.context.leader.isReadyLeader || !this.isMember(from, incarnation)) return;
        this.context.levels.recordReport(from, message.featureLevel);
        this.context.changeProposer.connections.set(from, message.connectedMembers);
        this.context.preference.onReport(from, message.leaderPriority, this.context.nowMs());
        this.context.notices.onReport(from, message.commitsDelayable);
        if (message.valuesWanted) this.context.values.activate();
        this.context.pressure.recordReport(from, message.pressureFlags);
        const isMemberInTerm =
          message.term === raft.term && raft.config.members.some((one) => one.id === from && one.incarnation === incarnation);
        this.context.sessions.leadership?.takeReport(from, message, isMemberInTerm && raft.isQuorumWith([from]));
        return;
      }
      case 'sessionReportReply':
        // Only the current term's leader can confirm sessions. Ignore late replies from a deposed leader.
        if (from !== this.context.leader.id || message.term !== raft.term) return;
        if (message.valuesWanted) this.context.values.activate();
        this.context.pressure.onDecision({ flags: message.pressureFlags, shortReplicas: message.shortReplicas });
        this.context.reports.onConfirmed(message.round, message.refusedSessionIds, message.index);
        return;
      case 'probe': {
        this.context.periodicTasks.activate();
        // A leader that has not applied its latest configuration would reply with an outdated membership.
        if (raft.role === 'leader' && this.context.apply.appliedIndex < raft.configIndex) return;
        // Send only a committed configuration, because a joining replica stores it as its initial configuration.
        this.context.transport.send(from, 'control', this.context.membership.encodeAnnouncement(from));
        if (message.replica === from && (incarnation === '' || incarnation === message.incarnation))
          this.context.incarnations.take(message);
        return;
      }
      case 'membershipChange':
      case 'membershipChangeReply':
      case 'probeReply':
        this.context.periodicTasks.activate();
        this.context.membership.onMessage(from, message, this.isMember(from, incarnation));
        if (message.type === 'probeReply') this.context.successorCheck.onProbeReply(from);
        return;
      default:
        return;
    }
  }
}

function chunksLeft(message: Message): number {
  return message.type === 'snapshotChunk' ? message.chunks - message.chunk : 0;
}
