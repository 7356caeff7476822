import type { ClusterConfig, Input, Raft, ReplicaId } from '@grove/raft';
import { decodeConfig } from '@grove/storage';
import type { TreeApi } from '@grove/tree';
import { ErrorCode, decodeMembershipChange, encodeControl } from '@grove/wire';
import type { ControlMessage, Lineage, Membership, MembershipChange } from '@grove/wire';
import { LINEARIZABLE } from '../clients/unary-calls';
import type { UnaryCalls, ReadConsistency } from '../clients/unary-calls';
import { probeReply } from '../consensus/bootstrap';
import { REMOVED_GRACE_MS } from '../consensus/peer-addresses';
import type { MembershipCall, SessionResult } from '../api';
import type { Host, PeerTransport } from '../ports';
import type { ReadBarrier } from '../reads/read-barrier';
import { ChangeProposer } from './change-proposer';
import { ChangeRequests } from './change-requests';
import { clusterMembers, versionOf } from './configuration-rules';
import type { LevelBlocker } from './feature-levels';
import { IncarnationAdmission } from './incarnation-admission';
import type { Probe } from './incarnation-admission';

type Message = Extract<ControlMessage, { type: 'membershipChange' | 'membershipChangeReply' | 'probeReply' }>;

export interface MembershipServiceDeps {
  readonly replica: ReplicaId;
  readonly incarnation: string;
  readonly barrier: ReadBarrier;
  readonly transport: PeerTransport;
  readonly unary: UnaryCalls;
  readonly log: Host['log'];
  /** The highest feature level that this replica supports. */
  readonly levelSupported: number;
  /** The highest feature level that all initial members support, or 0 if this process did not take part in the bootstrap. */
  readonly bootstrapLevel: number;
  /** The cluster's lineage (its ID, which changes on recovery or restore). It is sent to joining replicas. */
  readonly lineage: Lineage;
  /** Returns the reason why the feature level cannot be raised to `level`, or null. */
  blockerOfLevel(level: number): LevelBlocker | null;
  /** Leader only: proposes the log block that raises the feature level. */
  proposeLevel(level: number): void;
  raft(): Raft;
  step(input: Input): void;
  leaderId(): ReplicaId | null;
  /** Returns true if this replica is the leader and has committed its no-op entry. */
  isReadyLeader(): boolean;
  tree(): TreeApi;
  appliedIndex(): number;
  /** Returns the configuration as of the applied index. */
  committedConfig(): ClusterConfig;
  /** Returns how long this replica has been without a leader, or 0 if it has one. */
  leaderlessMs(): number;
  /** Records member addresses from a newer membership version than this replica has. */
  onAddressesAnnounced(version: number, config: ClusterConfig): void;
  /** Keeps a removed member connected until `untilMs`. */
  keepConnected(peer: ReplicaId, untilMs: number): void;
  /** Returns the address in use for a peer. */
  addressOf(peer: ReplicaId): string | undefined;
  /** Called after this replica has learned of its own removal and has answered the request for that removal. */
  onRemoved(): void;
  /** Returns a random number in [0, 1). */
  random(): number;
  nowMs(): number;
  /** Runs the callback at the end of this tick, unless the replica has stopped. */
  defer(run: () => void): void;
}

/** After this long without a leader, callers get an error that directs them to another replica. A normal election takes less time. */
const LEADERLESS_MS = 2_000;
/** A new leader sends removal notices only to members that were removed within this many milliseconds. */
const REMOVAL_NOTICE_MAX_AGE_MS = 15_000;

/** How often the membership is sent to an unresponsive member. */
const ANNOUNCE_INTERVAL_MS = 500;

type Fail = (code: number, message: string, retryAfterMs?: number) => void;

const NO_MEMBER = 'this replica is no longer a member of the cluster; use another replica';
const NO_LEADER = 'this replica has no leader, so nothing was changed; retry on another replica';
const SUPERUSER_REQUIRED = 'only a superuser can change the membership (see --superuser-digest and --superuser-x509)';

/** The membership API. Authorizes requests and notifies replicas of membership changes. */
export class MembershipService {
  private readonly proposer: ChangeProposer;
  private readonly requests: ChangeRequests;
  private readonly replacement: IncarnationAdmission;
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

  /**
   * `epoch` is unique to this process start. `admittedVersion` is the membership version that admitted this replica, or 0 if it was
   * admitted before this process started.
   */
  constructor(
    private readonly host: MembershipServiceDeps,
    epoch: number,
    private readonly admittedVersion: number,
  ) {
    this.replacement = new IncarnationAdmission(host);
    this.proposer = new ChangeProposer(host);
    this.requests = new ChangeRequests({ ...host, proposer: this.proposer }, epoch, host.appliedIndex());
  }

  list(call: MembershipCall, done: (result: SessionResult<Membership>) => void): void {
    if (this.refusesAll(done)) return;
    // Allow a stale read without a leader, because an operator needs the member list to recover the cluster.
    const allowReadOnly = this.host.leaderlessMs() >= LEADERLESS_MS;
    this.whenFresh({ ...call, allowReadOnly }, failing(done), () => {
      const { featureLevel } = this.host.tree();
      const membership = { members: clusterMembers(this.host.committedConfig()), version: versionOf(this.host.tree()), featureLevel };
      done({ ok: true, value: membership });
    });
  }

  change(call: MembershipCall, change: MembershipChange, done: (result: SessionResult<Membership>) => void): void {
    if (this.refusesAll(done)) return;
    const fail = failing(done);
    this.host.unary.resolveCaller(call, fail, (caller) => {
      if (call.isOwn !== true && !this.host.unary.permitsSuperuser('changeMembers', caller)) {
        fail(ErrorCode.NOAUTH, SUPERUSER_REQUIRED);
        return;
      }
      // Catch up with the leader first, so that any change observed later is known to have happened after this request arrived.
      this.whenFresh(LINEARIZABLE, fail, () => {
        if (call.isOwn !== true && !this.host.unary.permitsSuperuser('changeMembers', caller, true)) {
          fail(ErrorCode.NOAUTH, SUPERUSER_REQUIRED);
          return;
        }
        this.requests.submit(
          change.featureLevel === -1 ? { ...change, featureLevel: this.host.levelSupported } : change,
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
    if (this.wasRemoved) failing(done)(ErrorCode.CONNECTIONLOSS, NO_MEMBER);
    return this.wasRemoved;
  }

  /**
   * Like `UnaryCalls.whenFresh`, but fails early if this replica has no leader. The caller can then try another replica, which may still be
   * in contact with a leader.
   */
  private whenFresh(consistency: ReadConsistency, fail: Fail, callback: () => void): void {
    const entry = { fail };
    this.waiting.add(entry);
    this.host.unary.whenFresh(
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
    if (!this.wasRemoved && this.host.leaderlessMs() < LEADERLESS_MS) return;
    const message = this.wasRemoved ? NO_MEMBER : NO_LEADER;
    for (const entry of [...this.waiting]) if (this.waiting.delete(entry)) entry.fail(ErrorCode.CONNECTIONLOSS, message);
    this.requests.failUnsent(message);
  }

  /**
   * Handles a membership message from a peer. `isMember` is true if the sender's replica ID and incarnation (data directory ID) match a
   * member.
   */
  onMessage(from: ReplicaId, message: Message, isMember: boolean): void {
    switch (message.type) {
      case 'membershipChange': {
        const change = decodeMembershipChange(message.change)?.change;
        const reply = change === undefined ? null : this.proposer.take(from, message.term, message.token, change, isMember);
        if (reply !== null) this.host.transport.send(from, 'control', encodeControl(reply));
        return;
      }
      case 'membershipChangeReply':
        this.requests.onReply(from, message);
        return;
      case 'probeReply': {
        const config = message.formed ? decodeConfig(message.initialConfig) : null;
        if (message.challenge !== 0) this.challenges.set(from, message.challenge);
        if (config !== null && message.version > versionOf(this.host.tree())) this.host.onAddressesAnnounced(message.version, config);
        // Trust a removal notice from this replica's last leader. A notice from another peer may be stale, so trust it only if there is no
        // leader and the notice is newer than any known membership.
        const known = Math.max(this.admittedVersion, versionOf(this.host.tree()));
        const isTrusted =
          from === this.lastLeader || (this.host.leaderId() === null && this.host.appliedIndex() > 0 && message.version > known);
        if (config !== null && isTrusted) this.onMembershipAnnounced(config, message.version);
      }
    }
  }

  /** Leader only: records the `connectedMembers` of a member's session report. */
  recordConnections(from: ReplicaId, members: number): void {
    this.proposer.connections.set(from, members);
  }

  /** Handles a request to admit a member that has a new data directory. */
  onProbe(probe: Probe): void {
    this.replacement.take(probe);
  }

  /** Called when a replica with this cluster's data connects. If that replica was removed while it was down, it is notified now. */
  onKnownClusterPeer(from: ReplicaId): void {
    const { host } = this;
    const raft = host.raft();
    if (!host.isReadyLeader() || host.appliedIndex() < raft.configIndex || raft.config.members.some(({ id }) => id === from)) return;
    this.removalNotices.set(from, host.nowMs() + REMOVED_GRACE_MS);
    host.keepConnected(from, host.nowMs() + REMOVED_GRACE_MS);
  }

  /** Handles a membership announcement that may exclude this replica. */
  private onMembershipAnnounced(config: ClusterConfig, version: number): void {
    const { replica, log } = this.host;
    // If this replica's ID is listed, even without an incarnation (data directory ID), the replica is being added again rather than
    // removed.
    if (config.members.some(({ id }) => id === replica)) return;
    // Ignore a delayed removal notice if a later membership change has undone the removal.
    if (version < versionOf(this.host.tree())) return;
    if (!this.wasRemoved) {
      this.wasRemoved = true;
      this.host.defer(() => {
        if (this.wasRemoved) this.host.onRemoved();
      });
      log(
        'warn',
        'this replica was removed from the cluster and can be stopped; it can be added again with either its current data directory or an empty one',
      );
    }
    this.requests.onRemoved(config, version);
    this.failIfLeaderless();
  }

  onLeaderChanged(): void {
    this.proposer.forget();
    this.replacement.forget();
    this.challenges.clear();
    this.removalNotices.clear();
    const leader = this.host.leaderId();
    if (leader === null) return;
    this.lastLeader = leader;
    this.wasRemoved = false;
  }

  /** Called after a configuration is applied. `before` is the previous configuration. */
  onConfigApplied(before: ClusterConfig, config: ClusterConfig, index: number, term: number): void {
    this.requests.onConfigApplied(config, index, term);
    const { replica } = this.host;
    const isMember = (id: ReplicaId): boolean => config.members.some((member) => member.id === id);
    if (isMember(replica)) this.wasRemoved = false;
    for (const { id } of before.members) if (id !== replica && !isMember(id)) this.removedAtMs.set(id, this.host.nowMs());
    for (const map of [this.removalNotices, this.removedAtMs]) for (const id of map.keys()) if (isMember(id)) map.delete(id);
    // Ignore old configurations that are replayed while catching up.
    if (index !== this.host.raft().configIndex) return;
    // Handle this replica's own removal. Only a leader gets here, because other removed members never receive the entry that removes them.
    if (!isMember(replica) && before.members.some(({ id }) => id === replica)) this.onMembershipAnnounced(config, index);
    if (!this.host.isReadyLeader()) return;
    for (const { id } of before.members) {
      if (id !== replica && !isMember(id)) this.removalNotices.set(id, this.host.nowMs() + REMOVED_GRACE_MS);
    }
    this.sendRemovalNotices();
  }

  /** Resends removal notices once per term, because the previous leader may have failed before sending them. */
  private resumeRemovalNotices(): void {
    const { host } = this;
    const { term, configIndex } = host.raft();
    if (this.notifiedTerm === term || !host.isReadyLeader() || host.appliedIndex() < configIndex) return;
    this.notifiedTerm = term;
    const nowMs = host.nowMs();
    for (const [id, sinceMs] of this.removedAtMs) {
      if (nowMs - sinceMs > REMOVAL_NOTICE_MAX_AGE_MS) continue;
      this.removalNotices.set(id, nowMs + REMOVED_GRACE_MS);
      host.keepConnected(id, nowMs + REMOVED_GRACE_MS);
    }
  }

  /**
   * Repeats removal notices during the grace period. The notices matter because a removed member has no leader, and its pending requests
   * wait until it is notified.
   */
  private sendRemovalNotices(): void {
    for (const [id, untilMs] of this.removalNotices) {
      if (untilMs <= this.host.nowMs()) this.removalNotices.delete(id);
      else this.host.transport.send(id, 'control', this.encodeAnnouncement(id));
    }
  }

  /** Sends the membership to unresponsive members, because their logs or settings may contain outdated addresses. */
  private announceToUnresponsive(): void {
    const { replica, transport } = this.host;
    const raft = this.host.raft();
    const nowMs = this.host.nowMs();
    if (!this.host.isReadyLeader() || nowMs - this.lastAnnouncedMs < ANNOUNCE_INTERVAL_MS) return;
    this.lastAnnouncedMs = nowMs;
    for (const { id } of raft.config.members)
      if (id !== replica && !raft.isPeerActive(id)) transport.send(id, 'control', this.encodeAnnouncement(id));
  }

  /** Encodes the newest committed configuration as a probe reply for replica `to`. */
  encodeAnnouncement(to: ReplicaId): Uint8Array {
    const { replica, incarnation, bootstrapLevel, lineage } = this.host;
    const challenge = this.replacement.challengeOf(to);
    return probeReply(replica, incarnation, this.host.committedConfig(), versionOf(this.host.tree()), challenge, bootstrapLevel, lineage);
  }

  onLevelApplied(config: ClusterConfig, index: number, term: number): void {
    this.requests.onConfigApplied(config, index, term, versionOf(this.host.tree()));
  }

  onProgress(): void {
    this.requests.onProgress();
  }

  onSnapshot(): void {
    if (this.host.committedConfig().members.some(({ id }) => id === this.host.replica)) this.wasRemoved = false;
    this.requests.onSnapshot();
  }

  /** Performs periodic membership work, such as resending requests and removal notices. Must be called periodically. */
  poll(): void {
    this.proposer.poll();
    this.requests.poll();
    if (this.waiting.size > 0 || this.requests.hasPending) this.failIfLeaderless();
    this.claim();
    this.resumeRemovalNotices();
    this.announceToUnresponsive();
    this.sendRemovalNotices();
  }

  /** If this replica was added again and has kept its data directory, sends the directory's ID (its incarnation) to the leader. */
  private claim(): void {
    const { host } = this;
    const leader = host.leaderId();
    const self = host.raft().config.members.find(({ id }) => id === host.replica);
    if (self?.incarnation !== '' || leader === null || leader === host.replica) return;
    const { peerAddress, clientAddress } = self;
    const challenge = this.challenges.get(leader) ?? 0;
    const probe = {
      type: 'probe',
      replica: host.replica,
      incarnation: host.incarnation,
      peerAddress,
      clientAddress,
      proof: challenge,
      featureLevel: host.levelSupported,
    } as const;
    host.transport.send(leader, 'control', encodeControl(probe));
  }

  failAll(): void {
    this.requests.failAll(ErrorCode.OUTCOMEUNKNOWN, 'the replica is shutting down; the membership change may still be applied');
  }
}

function failing(done: (result: SessionResult<Membership>) => void): Fail {
  return (code, message, retryAfterMs = 0) => {
    done({ ok: false, code, message, retryAfterMs });
  };
}
