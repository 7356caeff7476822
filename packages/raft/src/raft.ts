import { onAppend } from './append';
import { advanceCommit, followCommit, checkLogRepaired } from './commit';
import { Core } from './core';
import { checkOptions } from './defaults';
import { detectLocalPause, onPeerReset } from './detection';
import { announceDurable, awaitBlock, commitEarly } from './early-commit';
import { beginRound, onHeartbeat, onHeartbeatReply, broadcastCommit } from './heartbeat';
import { fail } from './invariant';
import { checkQuorum } from './lease';
import { checkConfigChange, completeJoint, proposeConfig, type ConfigRejection } from './membership';
import { forwardReads, requestReadIndex, onReadIndex, onReadIndexReply, serveReads } from './read-index';
import { retransmitIfDue, onAppendReply, onBlocksLoaded, releaseBlocks, replicate } from './replication';
import type { LogDistances } from './skipped-ranges';
import { onChunkStored, onSnapshotChunk, onSnapshotInstalled } from './snapshot-receive';
import { onChunkLoaded, onSnapshotChunkReply } from './snapshot-send';
import {
  checkDisk,
  diskCheckDueMs,
  diskDeadlineMs,
  driveTransfer,
  finishDiskCheck,
  handOver,
  onTimeoutNow,
  requestSuccessor,
  transferLeadership,
} from './transfer';
import type {
  BlockSealer,
  ClusterConfig,
  Effect,
  Input,
  LogPosition,
  Message,
  RaftOptions,
  RaftStart,
  ReplicaId,
  Role,
  SnapshotMeta,
} from './types';
import { campaign, onOwnVotePersisted, onVote, onVoteReply } from './vote';

/**
 * The Raft state machine of one replica. Section numbers (§) in this package refer to Ongaro, "Consensus: Bridging Theory and Practice",
 * 2014. The output is a deterministic function of the initial state, the inputs and their times.
 *
 * This class dispatches each input to its handler and then does the work that any input may trigger: committing, serving reads and
 * replicating.
 */
export class Raft {
  private readonly core: Core;
  private lastStepMs: number;

  /** Throws a RangeError if an option is out of range, or an InvariantError if the initial state is inconsistent. */
  constructor(options: RaftOptions, sealer: BlockSealer, start: RaftStart, nowMs: number) {
    checkOptions(options);
    this.core = new Core(options, sealer, start, nowMs);
    this.lastStepMs = nowMs;
  }

  /**
   * Processes one input and returns the effects to execute, in order. Throws an InvariantError if a protocol invariant is violated. The
   * caller must then exit the process without executing any effect of this step.
   */
  step(nowMs: number, input: Input): readonly Effect[] {
    const { core } = this;
    const dueMs = this.nextDeadlineMs;
    core.nowMs = Math.max(nowMs, core.nowMs);
    core.effects = [];
    if (input.type === 'tick' || core.leading !== null) detectLocalPause(core, input.type === 'tick' ? dueMs : Infinity, this.lastStepMs);
    this.lastStepMs = core.nowMs;
    this.dispatch(input);
    this.advance();
    return core.effects;
  }

  /** Time at which the caller must next send a `tick`, on the same clock as `step`. Infinity if no timer is pending. */
  get nextDeadlineMs(): number {
    const { core } = this;
    const { leading } = core;
    if (leading !== null) {
      let due = leading.heartbeatDueMs;
      if (leading.transfer !== null) due = Math.min(due, leading.transfer.deadlineMs);
      return Math.min(due, diskCheckDueMs(core, leading));
    }
    let due = core.canCampaign ? core.electionDeadlineMs : Infinity;
    if (core.followerReads.hasOutstanding) due = Math.min(due, core.followerReads.sentMs + core.options.electionTimeoutMsMin);
    return due;
  }

  get role(): Role {
    return this.core.role;
  }

  get term(): number {
    return this.core.term;
  }

  get leader(): ReplicaId | null {
    return this.core.leader;
  }

  /** Highest index known to be committed. May exceed the local durable index. */
  get commitIndex(): number {
    return this.core.commitIndex;
  }

  /**
   * The leader's commit index as last received in this term, or 0 if unknown. If the value came from a heartbeat, it is capped at the index
   * that this replica has acknowledged.
   */
  get leaderCommit(): number {
    const { core } = this;
    if (core.leading !== null) return core.ready ? core.commitIndex : 0;
    return core.following.leaderCommit;
  }

  /** Leader only: the commit index, or an index that a silent follower may have committed early without being able to report it. */
  get possibleCommitIndex(): number {
    const { commitIndex, leading, nowMs, options } = this.core;
    const silent = [...(leading?.peers.values() ?? [])].filter((peer) => nowMs - peer.lastHeartbeatReplyMs > options.electionTimeoutMsMax);
    return Math.max(commitIndex, ...silent.map(({ announcedIndex }) => announcedIndex));
  }

  /** The factor by which failure timeouts are extended, which is more than 1 after a large block. */
  get timeoutFactor(): number {
    return this.core.timeoutFactor;
  }

  /** How long the pending disk writes have made no progress, in milliseconds, or 0 if no write is pending. */
  get diskWaitingMs(): number {
    return this.core.diskWaitingMs;
  }

  get lastIndex(): number {
    return this.core.log.lastIndex;
  }

  /** Highest index that is durable on the local disk. */
  get durableIndex(): number {
    return this.core.persists.durableIndex;
  }

  /** True if this replica is the leader and the no-op entry that it appended at the start of its term is committed. */
  get ready(): boolean {
    return this.core.ready;
  }

  /** True if `propose` would be accepted: this replica is the leader and is not transferring leadership. */
  get canPropose(): boolean {
    return this.core.leading !== null && this.core.leading.transfer === null;
  }

  /**
   * True if this replica is a leader that is looking for a successor because of its disk. The caller should propose nothing meanwhile,
   * because the successor loses its election if another follower gets ahead of it.
   */
  get isDiskOverdue(): boolean {
    return this.core.leading !== null && this.core.nowMs >= diskDeadlineMs(this.core);
  }

  /** The current configuration, which may be uncommitted. */
  get config(): ClusterConfig {
    return this.core.config;
  }

  /**
   * Index of the entry that introduced the current configuration. If that entry is no longer in the log, this is the snapshot index, or 0
   * if there is no snapshot.
   */
  get configIndex(): number {
    return this.core.configs.currentIndex;
  }

  /** Returns the reason why `proposeConfig` would reject this configuration, or null if it would be accepted. */
  blockerOf(config: ClusterConfig): ConfigRejection | null {
    return checkConfigChange(this.core, config);
  }

  /** Number of disk writes that have been issued but are not yet confirmed as durable. */
  get undurableBlocks(): number {
    return this.core.persists.count;
  }

  /** True if this replica is a voter and its log is not damaged. */
  get canVote(): boolean {
    return this.core.canVote;
  }

  /** True if this replica is the only voter in the current configuration. */
  get isSoleVoter(): boolean {
    return this.core.isSoleVoter;
  }

  /** True if the log was damaged at startup and has not been repaired yet. */
  get damaged(): boolean {
    return this.core.damaged;
  }

  /** The position just before the first block that is still in the log (that is, not yet compacted). */
  get logStart(): LogPosition {
    return this.core.log.start;
  }

  get lastPosition(): LogPosition {
    return this.core.log.last;
  }

  /** Converts between indexes and numbers of entries. A difference of indexes is not an amount of work, because of `skip` blocks. */
  get distances(): LogDistances {
    return this.core.log.skips;
  }

  /** Returns the highest index that `peer` has acknowledged as durable, or 0 if unknown. Leader only. */
  matchIndexOf(peer: ReplicaId): number {
    if (peer === this.core.options.id) return this.core.persists.durableIndex;
    return this.core.leading?.peers.get(peer)?.match ?? 0;
  }

  /** Returns true if `peers` and this replica form a quorum of the current configuration. */
  isQuorumWith(peers: readonly ReplicaId[]): boolean {
    return this.core.reachedByQuorum((voter) => (voter === this.core.options.id || peers.includes(voter) ? 1 : 0)) === 1;
  }

  /** Returns true if `peer` has responded within an election timeout. Leader only. */
  isPeerActive(peer: ReplicaId): boolean {
    const { leading, nowMs, options } = this.core;
    return (leading?.peers.get(peer)?.lastContactMs ?? -Infinity) > nowMs - options.electionTimeoutMsMax;
  }

  private dispatch(input: Input): void {
    const { core } = this;
    switch (input.type) {
      case 'tick':
        this.tick();
        return;
      case 'message':
        this.dispatchMessage(input.from, input.message);
        return;
      case 'peerReset':
        onPeerReset(core, input.peer);
        return;
      case 'propose':
        this.propose(input);
        return;
      case 'skip':
        if (this.canPropose && input.to > core.log.lastIndex) core.appendAsLeader('skip', input.to - core.log.lastIndex, new Uint8Array(0));
        return;
      case 'persisted':
        // A vote is sent only once it is durable, so its election has not had any time yet.
        if (core.isVotePending) core.postponeElection();
        core.persists.confirm(core.nowMs, input.token);
        onOwnVotePersisted(core);
        finishDiskCheck(core);
        return;
      case 'readIndex':
        requestReadIndex(core, input.token, input.needsNoIndex === true, input.canWait === true);
        return;
      case 'transferLeadership':
        transferLeadership(core, input.to);
        return;
      case 'requestSuccessor':
        requestSuccessor(core, input.leaderBytesPerSecond, input.only);
        return;
      case 'proposeConfig':
        proposeConfig(core, input.config);
        return;
      case 'snapshotTaken':
        this.snapshotTaken(input.meta, input.chunks, input.compactTo);
        return;
      case 'blocksLoaded':
        onBlocksLoaded(core, input.peer, input.blocks);
        return;
      case 'chunkLoaded':
        onChunkLoaded(core, input.peer, input.lastIndex, input.chunk, input.data);
        return;
      case 'chunkStored':
        onChunkStored(core, input.from, input.lastIndex, input.chunk, input.ok);
        return;
      case 'snapshotInstalled':
        onSnapshotInstalled(core, input.meta, input.ok);
        return;
    }
  }

  private propose({ blockType = 'entries', count, body, waiting }: Extract<Input, { type: 'propose' }>): void {
    const { core } = this;
    if (core.leading === null || !this.canPropose) return;
    const { lastIndex } = core.appendAsLeader(blockType, count, body);
    if (waiting !== undefined) awaitBlock(core.leading, waiting, lastIndex);
  }

  private dispatchMessage(from: ReplicaId, message: Message): void {
    const { core } = this;
    if (from === core.options.id) fail(`received a ${message.type} message from this replica's own ID ${from}`);
    core.unreachable.delete(from);
    switch (message.type) {
      case 'vote':
        onVote(core, from, message);
        return;
      case 'voteReply':
        onVoteReply(core, from, message);
        return;
      case 'append':
        if (this.acceptLeader(from, message)) onAppend(core, from, message);
        return;
      case 'heartbeat':
        if (this.acceptLeader(from, message)) onHeartbeat(core, from, message);
        return;
      case 'durable':
        if (this.acceptLeader(from, message)) core.following.leaderDurable = Math.max(core.following.leaderDurable, message.index);
        return;
      case 'snapshotChunk':
        if (this.acceptLeader(from, message)) onSnapshotChunk(core, from, message);
        return;
      case 'timeoutNow':
        // Leadership transfer (§3.10): start an election immediately. The leader requested this election, so the other voters may vote even
        // though the leader's lease is still valid.
        if (this.acceptLeader(from, message)) onTimeoutNow(core, message.checksDisk === true);
        return;
      case 'appendReply':
        if (this.isOfThisTerm(message)) onAppendReply(core, from, message);
        return;
      case 'heartbeatReply':
        if (!this.isOfThisTerm(message)) return;
        onHeartbeatReply(core, from, message);
        retransmitIfDue(core, from, message.durableIndex ?? 0);
        return;
      case 'snapshotChunkReply':
        if (this.isOfThisTerm(message)) onSnapshotChunkReply(core, from, message);
        return;
      case 'readIndex':
        this.isOfThisTerm(message);
        onReadIndex(core, from, message);
        return;
      case 'readIndexReply':
        if (this.isOfThisTerm(message)) onReadIndexReply(core, from, message);
        return;
    }
  }

  /**
   * Returns true if the sender is the leader of the current term, in which case this replica becomes its follower. If the sender is a
   * deposed leader, this method replies with the newer term (§3.3).
   */
  private acceptLeader(
    from: ReplicaId,
    message: Extract<Message, { type: 'append' | 'heartbeat' | 'durable' | 'snapshotChunk' | 'timeoutNow' }>,
  ): boolean {
    const { core } = this;
    if (message.term < core.term) {
      core.send(from, { type: 'heartbeatReply', term: core.term, round: 0 });
      return false;
    }
    if (message.term === core.term) {
      const other = core.leading !== null ? core.options.id : core.leader;
      if (other !== null && other !== from) {
        // It is a fatal protocol violation if two members claim to be the leader of the same term. If the sender is not a member of the
        // configuration, its message is logged and ignored instead.
        if (core.config.members.some(({ id }) => id === from)) fail(`replicas ${from} and ${other} are both leaders of term ${core.term}`);
        core.note(
          `ignoring replica ${from}, which is not a member but claims to be the leader of term ${core.term}; the leader is replica ${other}`,
        );
        return false;
      }
    }
    core.becomeFollower(message.term, from);
    core.recordLeaderContact();
    return true;
  }

  /**
   * Returns true if the message is from the current term. If the message has a newer term, this replica first becomes a follower in that
   * term (§3.3).
   */
  private isOfThisTerm(message: { readonly term: number }): boolean {
    if (message.term > this.core.term) this.core.becomeFollower(message.term, null);
    return message.term === this.core.term;
  }

  private tick(): void {
    const { core } = this;
    if (core.leading === null) {
      if (core.canCampaign && core.nowMs >= core.electionDeadlineMs) campaign(core, false);
      return;
    }
    const { leading } = core;
    checkDisk(core, leading);
    checkQuorum(core);
    if (core.role === 'leader' && core.nowMs >= leading.heartbeatDueMs) beginRound(core, leading);
  }

  private snapshotTaken(meta: SnapshotMeta, chunks: number, compactTo: LogPosition): void {
    const { core } = this;
    if (meta.index > core.durableCommit)
      fail(`the snapshot at index ${meta.index} is beyond the durable commit index ${core.durableCommit}`);
    if (compactTo.index > meta.index)
      fail(`cannot compact the log to index ${compactTo.index}, which is beyond the snapshot at index ${meta.index}`);
    // Record this snapshot only if no newer snapshot was installed while it was being written.
    if (core.snapshot === null || meta.index >= core.snapshot.meta.index) core.snapshot = { meta, chunks };
    core.log.compactTo(compactTo);
  }

  /** Does the work that any input may trigger: advancing the commit index, serving reads and replicating the log. */
  private advance(): void {
    const { core } = this;
    if (core.leading === null) {
      // Report no commits while the caller is replacing its state with a snapshot.
      if (core.incoming?.installing !== true) {
        followCommit(core);
        commitEarly(core);
        core.reportCommit();
        checkLogRepaired(core);
      }
      forwardReads(core);
    } else {
      advanceCommit(core);
      core.reportCommit();
      core.reportRole();
      if (core.leading !== null) completeJoint(core, core.leading);
      // A leader that is no longer a voter remains the leader until the configuration change is committed (§4.2.2).
      if (!core.isVoter && core.configs.currentIndex <= core.commitIndex) handOver(core, 'this replica is no longer a voter');
    }
    const { leading } = core;
    if (leading !== null) {
      driveTransfer(core, leading);
      serveReads(core, leading);
      replicate(core, leading);
      announceDurable(core, leading);
      broadcastCommit(core, leading);
    }
    releaseBlocks(core);
    core.flushHardState();
  }
}
