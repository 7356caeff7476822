import { BlockLog } from './block-log';
import { ConfigHistory } from './config-history';
import { fail } from './invariant';
import { MovedMembers } from './moved-members';
import { PersistQueue } from './persist-queue';
import type { Progress } from './progress';
import { electorateOf, isQuorum, reachedByQuorum, votersOf, type Electorate } from './quorum';
import { FollowerReads, type LeaderReads } from './read-queue';
import type {
  Block,
  BlockSealer,
  BlockType,
  ClusterConfig,
  Effect,
  HardState,
  Message,
  RaftOptions,
  RaftStart,
  ReplicaId,
  Role,
  SnapshotMeta,
} from './types';

/** The default limits on requests keep blocks below this size. */
const LARGE_BLOCK_BYTES = 8 * 1024 * 1024;
/** The steps that follow from a large block, including its events and snapshots, take up to this many election timeouts. */
const LARGE_BLOCK_ELECTION_TIMEOUTS = 10;

/** An election in progress: the pre-vote (`pre`, Raft §9.6) or the actual election (`real`). */
export interface Candidacy {
  readonly phase: 'pre' | 'real';
  /** The term for which votes are requested. */
  readonly term: number;
  readonly granted: Set<ReplicaId>;
  readonly refused: Set<ReplicaId>;
  /** The token that identifies the disk write of the candidate's own vote. The vote counts only after that write is durable. */
  readonly ownVoteToken: number;
}

/** State that exists only on the leader. */
export interface LeaderState {
  /**
   * Index of the no-op entry that the leader appended at the start of its term (Raft §6.4). Reads and configuration changes wait until this
   * entry is committed.
   */
  readonly noopIndex: number;
  readonly peers: Map<ReplicaId, Progress>;
  readonly reads: LeaderReads;
  /** Highest durable index announced to any follower. That follower may already have acknowledged writes up to this index. */
  announcedIndex: number;
  /** Number of the latest heartbeat round. */
  round: number;
  heartbeatDueMs: number;
  /**
   * The leader does not check for a quorum before this time. If this process was paused, the delay allows a new heartbeat round to complete
   * before the check.
   */
  quorumCheckFromMs: number;
  /** When a local pause last postponed the quorum check. */
  postponedAtMs: number;
  transfer: { readonly to: ReplicaId; readonly deadlineMs: number; sent: boolean } | null;
  /** The followers that were recently asked to take over, and the earliest time for the next request. */
  successorRequests: { readonly asked: readonly ReplicaId[]; readonly nextMs: number };
}

/** A follower's view of its leader. Reset whenever the leader or the term changes. */
export interface FollowerState {
  /** Highest index known to match the leader's log. Committed entries always match. */
  matched: number;
  /** Highest commit index received from this leader. */
  leaderCommit: number;
  /** Highest durable index that this leader has announced. */
  leaderDurable: number;
  /**
   * The higher of the commit index and the announced index of the latest append, or 0 before the first append. Only appends supply this
   * value, because heartbeats cap the commit index at what this follower has acknowledged. Maintained only while the log is damaged.
   */
  learnedCommit: number;
  /**
   * The leader's last index at some time after it sent every block that this follower acknowledged before its restart, or 0 if unknown.
   * Maintained only while the log is damaged.
   */
  leaderEnd: number;
  /** True if an append has arrived since the last heartbeat. */
  appendReceived: boolean;
  /** The test write that precedes a requested campaign, and the time by which it must be durable. */
  diskCheck: { readonly token: number; readonly deadlineMs: number } | null;
}

/** A snapshot being received from the leader. */
export interface IncomingSnapshot {
  readonly from: ReplicaId;
  readonly meta: SnapshotMeta;
  readonly chunks: number;
  /**
   * `received` is the number of chunks that were passed to the caller for writing. `stored` is the number of chunks that are confirmed to
   * be on disk.
   */
  received: number;
  stored: number;
  /** The numbers of the chunks whose disk write was confirmed before the write of an earlier chunk. */
  readonly storedAhead: Set<number>;
  installing: boolean;
}

/**
 * The state that all Raft protocol rules share. The rules are in separate files, and must use the methods of this class to send messages,
 * persist data, and change the term or role.
 */
export class Core {
  readonly log: BlockLog;
  readonly persists: PersistQueue;
  readonly configs: ConfigHistory;
  readonly moved = new MovedMembers();
  readonly followerReads: FollowerReads;

  nowMs: number;
  effects: Effect[] = [];

  term: number;
  votedFor: ReplicaId | null;
  private hardStateDirty = false;

  role: Role;
  leader: ReplicaId | null = null;
  candidacy: Candidacy | null = null;
  /** This term's election after it has timed out. Its votes still count until the next term, because the voters' disks may be slow. */
  overdueElection: Candidacy | null = null;
  leading: LeaderState | null = null;
  following: FollowerState;
  incoming: IncomingSnapshot | null = null;

  /** Highest index known to be committed. It may exceed the local durable index, because a quorum need not include this replica. */
  commitIndex: number;
  /** The index of the last `commit` effect. */
  reportedCommit: number;
  private configReportedCommit: number;

  /** Time of the last message from the current leader, or -Infinity if this replica no longer presumes that the leader is alive. */
  leaderContactMs = -Infinity;
  electionDeadlineMs: number;
  private electionTimeoutMs: number;
  /**
   * If true, this replica starts an election after a short delay instead of a full election timeout. The flag is set in a new cluster and
   * after the connection to the leader is reset. It is cleared when a message from a leader arrives or this replica becomes the leader.
   */
  fastElection = false;
  redialled = false;
  /**
   * True if this replica has already postponed its own campaign in favor of another candidate in this term. It does so at most once per
   * term, so that a candidate that cannot win does not block the election.
   */
  hasYielded = false;
  /** Peers that have sent nothing since their connection was reset. */
  readonly unreachable = new Set<ReplicaId>();
  /**
   * Timeouts are not evaluated before this time. If a tick arrives late because the process was paused, this delay lets the replica process
   * its queued messages first.
   */
  timeoutsSuspendedUntilMs = -Infinity;
  private largeBlockMs = -Infinity;
  damaged: boolean;
  snapshot: { readonly meta: SnapshotMeta; readonly chunks: number } | null;

  private reportedRole: { role: Role; term: number; leader: ReplicaId | null; ready: boolean };
  private readonly random: () => number;
  private electorate: Electorate = [];
  private voterIds: readonly ReplicaId[] = [];
  private selfVotes = false;

  constructor(
    readonly options: RaftOptions,
    readonly sealer: BlockSealer,
    start: RaftStart,
    nowMs: number,
  ) {
    this.random = start.random;
    this.nowMs = nowMs;
    this.term = start.hardState.term;
    this.votedFor = start.hardState.votedFor;
    this.damaged = start.damaged;
    this.snapshot = start.snapshot;
    const snapshotIndex = start.snapshot?.meta.index ?? 0;
    this.log = new BlockLog(start.logStart, options.logCacheBytes);
    this.configs = new ConfigHistory(snapshotIndex, start.snapshot?.meta.config ?? start.config);
    this.moved.update(this.config, true, nowMs);
    for (const block of start.blocks) {
      this.log.append(block, block.lastIndex);
      if (block.type !== 'config' || block.lastIndex <= snapshotIndex) continue;
      this.configs.push(block.lastIndex, configOf(block));
      this.moved.update(this.config, block.lastIndex <= (start.committed ?? 0), nowMs);
    }
    if (this.log.last.term > this.term) fail(`the log ends in term ${this.log.last.term}, but the hard state has term ${this.term}`);
    if (this.log.lastIndex < snapshotIndex)
      fail(`the log ends at index ${this.log.lastIndex}, before its snapshot at index ${snapshotIndex}`);
    this.reportedCommit = Math.max(snapshotIndex, start.logStart.index);
    this.configReportedCommit = this.reportedCommit;
    this.commitIndex = Math.max(this.reportedCommit, start.committed ?? 0);
    if (this.commitIndex > this.log.lastIndex) fail(`the commit index is ${this.commitIndex}, but the log ends at ${this.log.lastIndex}`);
    this.persists = new PersistQueue(this.log.lastIndex);
    this.followerReads = new FollowerReads(Math.floor(start.random() * 2 ** 40));
    this.following = newFollowerState(this.commitIndex);
    this.electionTimeoutMs = this.drawElectionTimeout();
    this.electionDeadlineMs = nowMs + this.electionTimeoutMs;
    this.countVoters();
    this.role = this.selfVotes ? 'follower' : 'learner';
    this.reportedRole = { role: this.role, term: this.term, leader: null, ready: false };
    // A sole voter can elect itself immediately.
    if (this.isSoleVoter && this.canVote) this.electionDeadlineMs = nowMs;
    else if (start.isNewCluster === true && this.canVote) {
      this.fastElection = true;
      this.scheduleElection();
    }
  }

  // --- Cluster configuration and quorums ---

  get config(): ClusterConfig {
    return this.configs.current;
  }

  /** IDs of the current voters. In a joint configuration, this includes both the old and the new voters. */
  get voters(): readonly ReplicaId[] {
    return this.voterIds;
  }

  /**
   * True if the current configuration lists this replica as a voter. Both the ID and the incarnation (the ID of the data directory) must
   * match.
   */
  get isVoter(): boolean {
    return this.selfVotes;
  }

  get isSoleVoter(): boolean {
    return this.selfVotes && this.voterIds.length === 1;
  }

  /**
   * True if this replica may vote. A replica with a damaged log must not vote, because it may have lost entries that it acknowledged and
   * could help to elect a leader that lacks them.
   */
  get canVote(): boolean {
    return this.selfVotes && !this.damaged;
  }

  /**
   * True if this replica may campaign. A replica that is being removed as a voter may still campaign until it knows that the removal is
   * committed (§4.2.2), because it may have the longest log and be the only replica that can win. Such a replica does not count its own
   * vote.
   */
  get canCampaign(): boolean {
    const { id } = this.options;
    return !this.damaged && (this.selfVotes || (!this.voterIds.includes(id) && this.configs.mayReturnTo((config) => this.votesIn(config))));
  }

  /** Returns true if the voters that satisfy `has` form a quorum of the current configuration. */
  isQuorum(has: (voter: ReplicaId) => boolean): boolean {
    return isQuorum(this.electorate, has);
  }

  /** Returns the highest number n such that `valueOf` is at least n for a quorum of the current configuration. */
  reachedByQuorum(valueOf: (voter: ReplicaId) => number): number {
    return reachedByQuorum(this.electorate, valueOf);
  }

  isOtherVoter(id: ReplicaId): boolean {
    return id !== this.options.id && this.voterIds.includes(id);
  }

  /** Returns true if this replica and `peer` may use the early commit rule (`early-commit.ts`). Both of them check this. */
  mayCommitEarlyWith(peer: ReplicaId): boolean {
    return this.isQuorumOfThreeWith(peer) && !this.damaged && !this.isConfigPending;
  }

  private isQuorumOfThreeWith(peer: ReplicaId): boolean {
    return this.voterIds.length === 3 && this.selfVotes && this.isOtherVoter(peer);
  }

  private get isConfigPending(): boolean {
    return this.configs.currentIndex > this.commitIndex || this.config.joint !== undefined;
  }

  /** Updates the voter set and the role after the current configuration has changed. */
  configChanged(): void {
    this.countVoters();
    const index = this.configs.currentIndex;
    const committed = index <= this.configReportedCommit;
    this.moved.update(this.config, committed, this.nowMs);
    this.effects.push({ type: 'configChanged', config: this.config, index, committed });
    if (this.role === 'learner' && this.selfVotes) {
      this.role = 'follower';
      this.restartElectionTimer();
      this.reportRole();
    } else if (!this.selfVotes && (this.role === 'follower' || this.role === 'candidate')) {
      this.role = 'learner';
      this.candidacy = null;
      this.reportRole();
    }
  }

  private countVoters(): void {
    this.electorate = electorateOf(this.config);
    this.voterIds = votersOf(this.config);
    this.selfVotes = this.votesIn(this.config);
  }

  private votesIn({ joint, members }: ClusterConfig): boolean {
    const { id, incarnation } = this.options;
    const own = members.find((member) => member.id === id);
    return own?.incarnation === incarnation && (own.voter || joint?.votersBefore.includes(id) === true);
  }

  // --- Election timers and disk stall detection ---

  drawElectionTimeout(): number {
    const { electionTimeoutMsMin: min, electionTimeoutMsMax: max } = this.options;
    return min + this.random() * (max - min);
  }

  /**
   * Multiplies the timeouts after which a leader is replaced. Hashing, writing and applying a large block are long steps on every replica,
   * so for a while after one, a delay is weaker evidence of a failure.
   */
  get timeoutFactor(): number {
    return this.nowMs - this.largeBlockMs < LARGE_BLOCK_ELECTION_TIMEOUTS * this.options.electionTimeoutMsMax ? 2 : 1;
  }

  /** Restarts the election timer with a new random timeout (Raft §3.4). */
  restartElectionTimer(): void {
    this.electionTimeoutMs = this.drawElectionTimeout();
    this.electionDeadlineMs = this.nowMs + this.electionTimeoutMs;
  }

  /** Schedules the next election: after a short delay if the leader has probably crashed, otherwise after a full timeout. */
  scheduleElection(): void {
    if (this.fastElection) this.electionDeadlineMs = this.nowMs + this.random() * this.options.quickElectionDelayMsMax;
    else this.restartElectionTimer();
  }

  /**
   * Postpones this replica's campaign long enough for another candidate to win. The candidate's vote request can take a round trip and a
   * disk write to arrive, and the election timeout is the only setting that covers both. The wait does not delay that candidate.
   */
  yieldToCandidate(): void {
    this.hasYielded = true;
    this.postponeElection();
  }

  postponeElection(): void {
    this.electionDeadlineMs = Math.max(this.electionDeadlineMs, this.nowMs + this.electionTimeoutMs);
  }

  /**
   * Records a message from the leader. This renews the leader's lease (the period in which this replica rejects vote requests) and resets
   * the election timer.
   */
  recordLeaderContact(): void {
    this.leaderContactMs = this.nowMs;
    this.electionDeadlineMs = this.nowMs + this.timeoutFactor * this.electionTimeoutMs;
    this.fastElection = false;
    this.redialled = false;
    this.hasYielded = false;
  }

  /** How long the pending disk writes have made no progress, in milliseconds, or 0 if no write is pending. */
  get diskWaitingMs(): number {
    return this.persists.count > 0 ? this.nowMs - this.persists.progressMs : 0;
  }

  /** The time at which the disk counts as stalled, unless a pending write completes first. */
  get diskStallsAtMs(): number {
    return this.persists.progressMs + this.timeoutFactor * this.options.persistStallMs + this.persists.allowanceMs;
  }

  /** True if so much of the log waits for the disk that only durable blocks are applied. The rest of the log must stay in memory. */
  get isFarAheadOfDisk(): boolean {
    return this.persists.bytes > this.options.appendWindowBytes;
  }

  /** True while this replica's vote is being written. The election for which it was cast cannot have failed yet. */
  get isVotePending(): boolean {
    return this.votedFor !== null && this.persists.hardStateToken !== 0;
  }

  /** True if pending writes have made no progress for too long. */
  get diskStalled(): boolean {
    return this.persists.count > 0 && this.nowMs >= this.diskStallsAtMs;
  }

  // --- Effects (messages, disk writes and log lines) that the caller executes ---

  note(text: string): void {
    this.effects.push({ type: 'note', text });
  }

  /**
   * Sends a message once the current term and the disk write with token `after` are both durable. The term must be durable because a
   * message guarantees that its sender will never return to an earlier term. Pre-votes make no such guarantee, so they are sent without
   * waiting for the term to be durable.
   */
  send(to: ReplicaId, message: Message, after = 0): void {
    const needsDurableTerm = !((message.type === 'vote' || message.type === 'voteReply') && message.preVote);
    let token = this.persists.isDurable(after) ? 0 : after;
    if (needsDurableTerm) {
      this.flushHardState();
      token = Math.max(token, this.persists.hardStateToken);
    }
    this.effects.push({ type: 'send', to, message, after: token });
  }

  /** Requests a disk write of the blocks and any changed hard state, as one batch. Returns the token that identifies the write. */
  persist(blocks: readonly Block[], truncateFrom: number | null): number {
    const hardState: HardState | null = this.hardStateDirty ? { term: this.term, votedFor: this.votedFor } : null;
    this.hardStateDirty = false;
    const endIndex = blocks[blocks.length - 1]?.lastIndex ?? 0;
    let bytes = 0;
    for (const block of blocks) bytes += block.bytes.length;
    if (bytes > LARGE_BLOCK_BYTES && blocks.some((block) => block.bytes.length > LARGE_BLOCK_BYTES)) {
      this.largeBlockMs = this.nowMs;
      if (this.leading === null) this.recordLeaderContact();
    }
    const token = this.persists.issue(this.nowMs, endIndex, hardState !== null, bytes);
    this.effects.push({ type: 'persist', token, hardState, truncateFrom, blocks });
    return token;
  }

  /** Persists any change to the term and vote that was not already written with a batch of blocks. */
  flushHardState(): void {
    if (this.hardStateDirty) this.persist([], null);
  }

  /** Writes the unchanged term and vote again, to test the disk. Returns the token of the write. No message waits for it. */
  rewriteHardState(): number {
    this.flushHardState();
    const token = this.persists.issue(this.nowMs, 0, false);
    this.effects.push({ type: 'persist', token, hardState: { term: this.term, votedFor: this.votedFor }, truncateFrom: null, blocks: [] });
    return token;
  }

  vote(candidate: ReplicaId): void {
    this.votedFor = candidate;
    this.hardStateDirty = true;
  }

  /** Wraps `body` in a new checksummed log block, appends the block to the log and persists it. Only the leader may call this. */
  appendAsLeader(type: BlockType, count: number, body: Uint8Array, config?: ClusterConfig): Block {
    const prev = this.log.last;
    const sealed = this.sealer.seal(prev, this.term, type, count, body);
    if (sealed.firstIndex !== prev.index + 1 || sealed.lastIndex !== prev.index + count || sealed.term !== this.term) {
      fail(
        `the encoded block ${sealed.firstIndex}..${sealed.lastIndex} of term ${sealed.term} does not match the proposal, which should follow index ${prev.index} in term ${this.term}`,
      );
    }
    if (!Number.isSafeInteger(sealed.lastIndex)) fail(`index ${sealed.lastIndex} is not a safe integer`);
    const block: Block = config === undefined ? sealed : { ...sealed, config };
    this.log.append(block, this.persists.durableIndex);
    this.persist([block], null);
    return block;
  }

  reportRole(): void {
    const ready = this.ready;
    const reportedRole = this.reportedRole;
    if (
      reportedRole.role === this.role &&
      reportedRole.term === this.term &&
      reportedRole.leader === this.leader &&
      reportedRole.ready === ready
    )
      return;
    this.reportedRole = { role: this.role, term: this.term, leader: this.leader, ready };
    this.effects.push({ type: 'roleChanged', ...this.reportedRole });
  }

  /**
   * True if this replica is the leader and the no-op entry of its term is committed. Its commit index then covers every write that any
   * leader has acknowledged (Raft §6.4).
   */
  get ready(): boolean {
    return this.leading !== null && this.commitIndex >= this.leading.noopIndex;
  }

  // --- Role changes ---

  /** Becomes a follower in `term`, which must not be lower than the current term. `leader` is null if unknown. */
  becomeFollower(term: number, leader: ReplicaId | null): void {
    if (term === this.term && leader !== null && leader === this.leader && this.leading === null) return;
    const { electionTimeoutMsMax } = this.options;
    const wantedSuccessor = this.nowMs < (this.leading?.successorRequests.nextMs ?? -Infinity) + electionTimeoutMsMax;
    this.leaveRole(term, leader);
    // If the requested election fails, the other voters try first, because this replica has the longest log and would win again.
    if (wantedSuccessor) this.electionDeadlineMs += electionTimeoutMsMax;
    this.role = this.selfVotes ? 'follower' : 'learner';
    this.reportRole();
  }

  /** Becomes a candidate, in the current term for a pre-vote or in the next term for an election. */
  becomeCandidate(term: number): void {
    const election = this.candidacy?.phase === 'real' ? this.candidacy : this.overdueElection;
    this.leaveRole(term, null);
    if (election?.term === term) this.overdueElection = election;
    this.role = 'candidate';
    this.reportRole();
  }

  /** Clears the state of the current role and fails its pending reads. */
  private leaveRole(term: number, leader: ReplicaId | null): void {
    if (term < this.term) fail(`the term would decrease from ${this.term} to ${term}`);
    if (term > this.term) {
      this.term = term;
      this.votedFor = null;
      this.hardStateDirty = true;
      this.hasYielded = false;
    }
    const leaderState = this.leading;
    this.leading = null;
    this.candidacy = null;
    this.overdueElection = null;
    this.leader = leader;
    this.leaderContactMs = leader === null ? -Infinity : this.nowMs;
    this.following = newFollowerState(this.commitIndex);
    if (leaderState !== null) {
      this.restartElectionTimer();
      for (const read of leaderState.reads.takeAll()) this.respondToRead(read.origin, read.token, null);
    }
    this.failFollowerReads();
  }

  /** Gives up leadership without changing the term. */
  stepDown(reason: string): void {
    this.note(`stepped down: ${reason}`);
    this.becomeFollower(this.term, null);
  }

  /** Fails the read index requests that the previous leader will no longer answer. */
  failFollowerReads(): void {
    for (const token of this.followerReads.takeAll()) this.effects.push({ type: 'readReady', token, index: null });
  }

  /** Completes a read index request. An `origin` of 0 means a local request. */
  respondToRead(origin: ReplicaId, token: number, index: number | null): void {
    if (origin === 0) this.effects.push({ type: 'readReady', token, index });
    else this.send(origin, { type: 'readIndexReply', term: this.term, token, index: index ?? 0 });
  }

  // --- Commit index ---

  /** The highest reported commit index that is also on the local disk. */
  get durableCommit(): number {
    return Math.min(this.reportedCommit, this.persists.durableIndex);
  }

  /** Reports the commit index without waiting for the local disk: a committed block is already durable on a quorum. */
  reportCommit(): void {
    const index = this.isFarAheadOfDisk ? Math.min(this.commitIndex, this.persists.durableIndex) : this.commitIndex;
    if (index > this.reportedCommit) {
      this.reportedCommit = index;
      this.effects.push({ type: 'commit', index });
    }
    const configIndex = this.configs.currentIndex;
    if (this.commitIndex > this.configReportedCommit) {
      const fresh = configIndex > this.configReportedCommit && configIndex <= this.commitIndex;
      this.configReportedCommit = this.commitIndex;
      if (fresh) {
        this.moved.update(this.config, true, this.nowMs);
        this.effects.push({ type: 'configChanged', config: this.config, index: configIndex, committed: true });
      }
      this.configs.commitTo(this.commitIndex);
    }
  }

  /** Resets the log and the commit state to an installed snapshot. */
  restartAtSnapshot(meta: SnapshotMeta, chunks: number): void {
    if (meta.index < this.commitIndex)
      fail(`the installed snapshot at index ${meta.index} is older than the commit index ${this.commitIndex}`);
    if (meta.index <= this.following.matched) {
      fail(
        `the installed snapshot at index ${meta.index} is older than index ${this.following.matched}, up to which the log is known to match that of leader ${this.leader} (term ${this.term})`,
      );
    }
    this.log.restartAt(meta);
    this.persists.restartAt(meta.index);
    this.commitIndex = meta.index;
    this.reportedCommit = meta.index;
    this.configReportedCommit = meta.index;
    this.snapshot = { meta, chunks };
    this.following.matched = Math.max(this.following.matched, meta.index);
    this.configs.restartAt(meta.index, meta.config);
    this.configChanged();
  }
}

function newFollowerState(matched: number): FollowerState {
  return { matched, leaderCommit: 0, leaderDurable: 0, learnedCommit: 0, leaderEnd: 0, appendReceived: false, diskCheck: null };
}

export function configOf(block: Block): ClusterConfig {
  return block.config ?? fail(`the configuration block at index ${block.firstIndex} contains no configuration`);
}
