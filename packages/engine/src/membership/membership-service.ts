import type { ClusterConfig, ReplicaId } from '@grove/raft';
import { decodeConfig } from '@grove/storage';
import {
  CauseMessage,
  ErrorCode,
  decodeMessage,
  encodeControl,
  membershipChangeIn,
  type ControlMessage,
  type Membership,
  type MembershipChange,
} from '@grove/wire';
import type { MembershipCall, SessionResult } from '../api';
import { probeReply } from '../consensus/bootstrap';
import { REMOVED_GRACE_MS } from '../consensus/peer-addresses';
import type { Context } from '../context';
import { failureOf, type Fail } from '../unary/pending-calls';
import { LINEARIZABLE, type ReadConsistency } from '../unary/unary-calls';
import { clusterMembers, versionOf } from './configuration-rules';

type Message = Extract<ControlMessage, { type: 'membershipChange' | 'membershipChangeReply' | 'probeReply' }>;

/** After this long without a leader, callers get an error that directs them to another replica. A normal election takes less time. */
const LEADERLESS_MS = 2_000;
/** A new leader sends removal notices only to members that were removed within this many milliseconds. */
const REMOVAL_NOTICE_MAX_AGE_MS = 15_000;

/** How often the membership is sent to an unresponsive member. */
const ANNOUNCE_INTERVAL_MS = 500;

const NO_MEMBER = 'this replica is no longer a member of the cluster; use another replica';
const NO_LEADER = 'this replica has no leader, so nothing was changed; retry on another replica';

/** The membership API. Authorizes requests and notifies replicas of membership changes. */
export class MembershipService {
  /** Challenge numbers received from peers. This replica echoes them so that the peers can verify its address. */
  private readonly challenges = new Map<ReplicaId, number>();
  /** True once this replica has been notified of its removal. */
  private wasRemoved = false;
  /** The current or most recent leader. */
  private lastLeader: ReplicaId | null = null;
  /** For each removed member, the time until which removal notices are sent to that member. Used only on the leader. */
  private readonly removalNotices = new Map<ReplicaId, number>();
  /**
   * For each removed member, the time when its removal was applied. Every replica tracks this, because the leader may fail before it
   * notifies the removed member.
   */
  private readonly removedAtMs = new Map<ReplicaId, number>();
  /** The last term in which this replica, as leader, resent removal notices. */
  private notifiedTerm = 0;
  private lastAnnouncedMs = -Infinity;
  /** Requests that wait for this replica to catch up with the leader. */
  private readonly waiting = new Set<{ readonly fail: Fail }>();

  constructor(private readonly context: Context) {}

  list(call: MembershipCall, done: (result: SessionResult<Membership>) => void): void {
    if (this.refusesAll(done)) return;
    // Allow a stale read without a leader, because an operator needs the member list to recover the cluster.
    const allowReadOnly = this.context.leader.leaderlessMs >= LEADERLESS_MS;
    this.whenFresh({ ...call, allowReadOnly }, failureOf(done), () => {
      const { featureLevel } = this.context.tree;
      const membership = { members: clusterMembers(this.context.committedConfig), version: versionOf(this.context.tree), featureLevel };
      done({ ok: true, value: membership });
    });
  }

  change(call: MembershipCall, change: MembershipChange, done: (result: SessionResult<Membership>) => void): void {
    if (this.refusesAll(done)) return;
    const fail = failureOf(done);
    this.context.unary.resolveCaller(call, fail, (caller) => {
      if (call.isOwn !== true && !this.context.unary.permitsSuperuser('changeMembers', caller)) {
        fail(ErrorCode.NOAUTH, CauseMessage.SUPERUSER_REQUIRED);
        return;
      }
      // Catch up with the leader first, so that any change observed later is known to have happened after this request arrived.
      this.whenFresh(LINEARIZABLE, fail, () => {
        if (call.isOwn !== true && !this.context.unary.permitsSuperuser('changeMembers', caller, true)) {
          fail(ErrorCode.NOAUTH, CauseMessage.SUPERUSER_REQUIRED);
          return;
        }
        this.context.changeRequests.submit(
          change.featureLevel === -1 ? { ...change, featureLevel: this.context.options.featureLevel } : change,
          (membership) => {
            done({ ok: true, value: membership });
          },
          fail,
        );
      });
    });
  }

  get isRemoved(): boolean {
    return this.wasRemoved;
  }

  /** Rejects the request and returns true if this replica was removed, because a removed replica can never catch up with the leader. */
  private refusesAll(done: (result: SessionResult<Membership>) => void): boolean {
    if (this.wasRemoved) failureOf(done)(ErrorCode.CONNECTIONLOSS, NO_MEMBER);
    return this.wasRemoved;
  }

  /**
   * Like `UnaryCalls.whenFresh`, but fails early if this replica has no leader. The caller can then try another replica, which may still be
   * in contact with a leader.
   */
  private whenFresh(consistency: ReadConsistency, fail: Fail, callback: () => void): void {
    const entry = { fail };
    this.waiting.add(entry);
    this.context.unary.whenFresh(
      consistency,
      (code, message, retryAfterMs) => {
        if (this.waiting.delete(entry)) fail(code, message, retryAfterMs);
      },
      () => {
        if (this.waiting.delete(entry)) callback();
      },
    );
    this.failIfLeaderless();
  }

  private failIfLeaderless(): void {
    if (!this.wasRemoved && this.context.leader.leaderlessMs < LEADERLESS_MS) return;
    const message = this.wasRemoved ? NO_MEMBER : NO_LEADER;
    for (const entry of [...this.waiting]) if (this.waiting.delete(entry)) entry.fail(ErrorCode.CONNECTIONLOSS, message);
    this.context.changeRequests.failUnsent(message);
  }

  /**
   * Handles a membership message from a peer. `isMember` is true if the sender's replica ID and incarnation (data directory ID) match a
   * member.
   */
  onMessage(from: ReplicaId, message: Message, isMember: boolean): void {
    switch (message.type) {
      case 'membershipChange': {
        const change = membershipChangeIn(decodeMessage('ChangeMembersRequest', message.change)) ?? undefined;
        const reply = change === undefined ? null : this.context.changeProposer.take(from, message.term, message.token, change, isMember);
        if (reply !== null) this.context.transport.send(from, 'control', encodeControl(reply));
        return;
      }
      case 'membershipChangeReply':
        this.context.changeRequests.onReply(from, message);
        return;
      case 'probeReply': {
        const config = message.formed ? decodeConfig(message.initialConfig) : null;
        if (message.challenge !== 0) this.challenges.set(from, message.challenge);
        if (config !== null && message.version > versionOf(this.context.tree)) {
          this.context.addresses.onAnnounced(message.version, config);
          this.context.live.connectPeers();
        }
        // Trust a removal notice from this replica's last leader. A notice from another peer may be stale, so trust it only if there is no
        // leader and the notice is newer than any known membership.
        const known = Math.max(this.context.startup.admittedVersion, versionOf(this.context.tree));
        const isTrusted =
          from === this.lastLeader || (this.context.leader.id === null && this.context.apply.appliedIndex > 0 && message.version > known);
        if (config !== null && isTrusted) this.onMembershipAnnounced(config, message.version);
      }
    }
  }

  /** Called when a replica with this cluster's data connects. If that replica was removed while it was down, it is notified now. */
  onKnownClusterPeer(from: ReplicaId): void {
    const { context } = this;
    const { raft } = context;
    if (!context.leader.isReadyLeader || context.apply.appliedIndex < raft.configIndex || raft.config.members.some(({ id }) => id === from))
      return;
    this.notifyOfRemoval(from);
  }

  /** Keeps a removed member connected for the grace period, in which it is sent removal notices. */
  private notifyOfRemoval(id: ReplicaId): void {
    const untilMs = this.context.nowMs() + REMOVED_GRACE_MS;
    this.removalNotices.set(id, untilMs);
    this.context.addresses.keepConnected(id, untilMs);
    this.context.live.connectPeers();
  }

  /** Handles a membership announcement that may exclude this replica. */
  private onMembershipAnnounced(config: ClusterConfig, version: number): void {
    const { host, replica } = this.context;
    // If this replica's ID is listed, even without an incarnation (data directory ID), the replica is being added again rather than
    // removed.
    if (config.members.some(({ id }) => id === replica)) return;
    // Ignore a delayed removal notice if a later membership change has undone the removal.
    if (version < versionOf(this.context.tree)) return;
    if (!this.wasRemoved) {
      this.wasRemoved = true;
      // The request for this removal must be answered before the streams end.
      this.context.defer(() => {
        if (this.wasRemoved) this.context.live.onRemoved();
      });
      host.log(
        'warn',
        'this replica was removed from the cluster and can be stopped; it can be added again with either its current data directory or an empty one',
      );
    }
    this.context.changeRequests.onRemoved(config, version);
    this.failIfLeaderless();
  }

  onLeaderChanged(): void {
    this.context.changeProposer.forget();
    this.context.incarnations.forget();
    this.challenges.clear();
    this.removalNotices.clear();
    const leader = this.context.leader.id;
    if (leader === null) return;
    this.lastLeader = leader;
    this.wasRemoved = false;
  }

  /** Called after a configuration is applied. `before` is the previous configuration. */
  onConfigApplied(before: ClusterConfig, config: ClusterConfig, index: number, term: number): void {
    this.context.changeRequests.onConfigApplied(config, index, term);
    const { replica } = this.context;
    const isMember = (id: ReplicaId): boolean => config.members.some((member) => member.id === id);
    if (isMember(replica)) this.wasRemoved = false;
    for (const { id } of before.members) if (id !== replica && !isMember(id)) this.removedAtMs.set(id, this.context.nowMs());
    for (const map of [this.removalNotices, this.removedAtMs]) for (const id of map.keys()) if (isMember(id)) map.delete(id);
    // Ignore old configurations that are replayed while catching up.
    if (index !== this.context.raft.configIndex) return;
    // Handle this replica's own removal. Only a leader gets here, because other removed members never receive the entry that removes them.
    if (!isMember(replica) && before.members.some(({ id }) => id === replica)) this.onMembershipAnnounced(config, index);
    if (!this.context.leader.isReadyLeader) return;
    for (const { id } of before.members) {
      if (id !== replica && !isMember(id)) this.removalNotices.set(id, this.context.nowMs() + REMOVED_GRACE_MS);
    }
    this.sendRemovalNotices();
  }

  /** Resends removal notices once per term, because the previous leader may have failed before sending them. */
  private resumeRemovalNotices(): void {
    const { context } = this;
    const { term, configIndex } = context.raft;
    if (this.notifiedTerm === term || !context.leader.isReadyLeader || context.apply.appliedIndex < configIndex) return;
    this.notifiedTerm = term;
    const nowMs = context.nowMs();
    for (const [id, sinceMs] of this.removedAtMs) if (nowMs - sinceMs <= REMOVAL_NOTICE_MAX_AGE_MS) this.notifyOfRemoval(id);
  }

  /**
   * Repeats removal notices during the grace period. The notices matter because a removed member has no leader, and its pending requests
   * wait until it is notified.
   */
  private sendRemovalNotices(): void {
    for (const [id, untilMs] of this.removalNotices) {
      if (untilMs <= this.context.nowMs()) this.removalNotices.delete(id);
      else this.context.transport.send(id, 'control', this.encodeAnnouncement(id));
    }
  }

  /** Sends the membership to unresponsive members, because their logs or settings may contain outdated addresses. */
  private announceToUnresponsive(): void {
    const { replica, transport } = this.context;
    const { raft } = this.context;
    const nowMs = this.context.nowMs();
    if (!this.context.leader.isReadyLeader || nowMs - this.lastAnnouncedMs < ANNOUNCE_INTERVAL_MS) return;
    this.lastAnnouncedMs = nowMs;
    for (const { id } of raft.config.members)
      if (id !== replica && !raft.isPeerActive(id)) transport.send(id, 'control', this.encodeAnnouncement(id));
  }

  /** Encodes the newest committed configuration as a probe reply for replica `to`. */
  encodeAnnouncement(to: ReplicaId): Uint8Array {
    const { committedConfig, incarnations, logStore, replica, startup, tree } = this.context;
    const challenge = incarnations.challengeOf(to);
    return probeReply(replica, startup.recovered.incarnation, committedConfig, versionOf(tree), challenge, logStore);
  }

  onSnapshot(): void {
    if (this.context.committedConfig.members.some(({ id }) => id === this.context.replica)) this.wasRemoved = false;
    this.context.changeRequests.onSnapshot();
  }

  /** Performs periodic membership work, such as resending requests and removal notices. Must be called periodically. */
  poll(): void {
    this.context.changeProposer.poll();
    this.context.changeRequests.poll();
    if (this.waiting.size > 0 || this.context.changeRequests.hasPending) this.failIfLeaderless();
    this.claim();
    this.resumeRemovalNotices();
    this.announceToUnresponsive();
    this.sendRemovalNotices();
  }

  /** If this replica was added again and has kept its data directory, sends the directory's ID (its incarnation) to the leader. */
  private claim(): void {
    const { context } = this;
    const leader = context.leader.id;
    const self = context.raft.config.members.find(({ id }) => id === context.replica);
    if (self?.incarnation !== '' || leader === null || leader === context.replica) return;
    const { peerAddress, clientAddress } = self;
    const challenge = this.challenges.get(leader) ?? 0;
    const probe = {
      type: 'probe',
      replica: context.replica,
      incarnation: context.startup.recovered.incarnation,
      peerAddress,
      clientAddress,
      proof: challenge,
      featureLevel: context.options.featureLevel,
    } as const;
    context.transport.send(leader, 'control', encodeControl(probe));
  }

  failAll(): void {
    this.context.changeRequests.failAll(
      ErrorCode.OUTCOMEUNKNOWN,
      'the replica is shutting down; the membership change may still be applied',
    );
  }
}
