import { Raft } from '@grove/raft';
import type { Block, ClusterConfig, Effect, Input, Message, RaftOptions, RaftStart, ReplicaId, Role, SnapshotMeta } from '@grove/raft';
import { blockCodec } from '@grove/storage';
import type { LogStore, Provenance } from '@grove/storage';
import type { DigestSamples, PeerProgress } from '@grove/wire';
import type { Clock, Host, PeerTransport, TimerHandle } from '../ports';
import { BusyHeartbeats } from './busy-heartbeats';
import { CommitNotices, isCommitNotice } from './commit-notices';
import { encodeRaftMessage } from './peer-codec';
import type { DigestReport } from './peer-codec';
import { ProgressExchange } from './progress-exchange';
import type { RunningClock } from './running-clock';
import { SpareFollowers } from './spare-followers';
import { SuccessorCheck } from './successor-check';

/** Callbacks from consensus to the write path. A block is a batch of log entries that is replicated as a unit. */
export interface LogEvents {
  /** Called when blocks of entries are appended to the log. If `truncateFrom` is set, the blocks replace the log from that index on. */
  onBlocksAppended(truncateFrom: number | null, blocks: readonly Block[]): void;
  /** Called when new blocks are durable on this replica, so the proposer may build the next block. */
  onPersisted(): void;
  /** Called when blocks up to `index` are committed and may be applied. */
  onCommit(index: number): void;
  /** Called before a vote request or a heartbeat is sent. The reply reports the peer's clock. */
  onClockRequested(request: Message): void;
  /** Requests a call to `sendCommitNotices` at the end of this tick. */
  onCommitNotices(): void;
  /** Returns true if no local client has a write in flight and no write is waiting to be proposed. */
  hasOnlyRemoteWaiters(): boolean;
}

/** Consensus callbacks outside the write path. */
export interface ConsensusEvents {
  readonly appliedIndex: number;
  onRoleChanged(role: Role, term: number, leader: ReplicaId | null, ready: boolean): void;
  onReadReady(token: number, index: number | null): void;
  onConfigChanged(config: ClusterConfig, index: number, committed: boolean): void;
  onStoreChunk(from: ReplicaId, meta: SnapshotMeta, chunk: number, chunks: number, data: Uint8Array): void;
  onLoadChunk(peer: ReplicaId, lastIndex: number, chunk: number): void;
  onInstallSnapshot(from: ReplicaId, meta: SnapshotMeta): void;
  /** Returns the state digests (checksums used to detect divergence) to piggyback on the next heartbeat. */
  digestReport(): DigestReport;
  /** Returns the part of `digestReport` that can be computed in the middle of other work. */
  digestSamples(): DigestSamples;
  provenanceOf(snapshotIndex: number): Provenance;
}

type Append = Extract<Message, { type: 'append' }>;

interface HeldMessage {
  readonly after: number;
  readonly to: ReplicaId;
  readonly message: Message;
}

/** A timer that fires this late indicates that the event loop was blocked. */
const LATE_TIMER_MS = 20;

/**
 * Drives the Raft core and executes its effects in order: log writes, messages and timers.
 *
 * A vote or an acknowledgement is sent only after the write that it depends on is durable.
 */
export class Consensus {
  readonly raft: Raft;
  private readonly inputs: Input[] = [];
  private running = false;
  private stopped = false;
  private durableToken = 0;
  private held: HeldMessage[] = [];
  /** Caches the last encoded append, because all followers usually receive the same message. */
  private newestAppend: { readonly message: Append; readonly bytes: Uint8Array } | null = null;
  readonly notices = new CommitNotices();
  readonly progress: ProgressExchange;
  readonly successorCheck: SuccessorCheck;
  readonly busy: BusyHeartbeats;
  private readonly spares: SpareFollowers;
  /** Timer for the next delayed commit notice, or null if none is pending. */
  private noticeTimer: TimerHandle | null = null;
  private timer: TimerHandle | null = null;
  private timerDueMs = Infinity;

  constructor(
    options: RaftOptions,
    start: RaftStart,
    private readonly clock: Clock,
    runningClock: RunningClock,
    private readonly transport: PeerTransport,
    private readonly log: LogStore,
    private readonly host: Host,
    private readonly blocks: LogEvents,
    private readonly events: ConsensusEvents,
  ) {
    this.raft = new Raft(options, blockCodec, start, clock.nowMs());
    this.progress = new ProgressExchange(transport, runningClock);
    this.successorCheck = new SuccessorCheck(options.id, this.raft, clock, transport, options.electionTimeoutMsMin);
    this.busy = new BusyHeartbeats(
      this.raft,
      options.heartbeatIntervalMs,
      () => clock.nowMs(),
      (to, beat) => {
        const digests = { newest: null, agreed: null, samples: events.digestSamples() };
        if (!this.stopped) transport.send(to, 'control', encodeRaftMessage(beat, digests, Math.floor(clock.wallMs())).bytes);
      },
    );
    this.spares = new SpareFollowers(
      this.raft,
      clock,
      (to, nowMs) => this.notices.mayWait(to, nowMs),
      (to, append) => this.sendAppend(to, append),
    );
    this.schedule();
  }

  /** Feeds one input to Raft. A re-entrant call is queued until the current effects have been executed. */
  step(input: Input): void {
    if (this.stopped) return;
    if (input.type === 'message') this.spares.onMessage(input.from, input.message);
    this.inputs.push(input);
    if (this.running) return;
    this.running = true;
    try {
      for (let next = this.inputs.shift(); next !== undefined; next = this.inputs.shift()) {
        this.performAll(this.raft.step(this.clock.nowMs(), next));
      }
    } catch (error) {
      // Stop processing inputs, because the in-memory state cannot be trusted after an invariant violation.
      this.stop();
      this.host.fatal('consensus invariant violated', error instanceof Error ? error : new Error(String(error)));
    } finally {
      this.running = false;
    }
    if (this.notices.isWaiting) this.blocks.onCommitNotices();
    this.schedule();
  }

  stop(): void {
    this.stopped = true;
    this.spares.stop();
    if (this.timer !== null) this.clock.clearTimer(this.timer);
    if (this.noticeTimer !== null) this.clock.clearTimer(this.noticeTimer);
    this.timer = null;
    this.noticeTimer = null;
  }

  /**
   * Executes effects in order, with one exception: `send` effects that directly follow a `persist` effect run before the `persist`, because
   * replication takes longer than the local write. Messages that depend on the write are still queued in `held` until it is durable.
   */
  private performAll(effects: readonly Effect[]): void {
    if (effects[0]?.type === 'commit' && effects.length > 1 && this.blocks.hasOnlyRemoteWaiters() && this.noticesFirst(effects)) return;
    let persist: Effect | null = null;
    for (const effect of effects) {
      if (persist !== null && effect.type !== 'send') {
        this.perform(persist);
        persist = null;
      }
      if (effect.type === 'persist') persist = effect;
      else this.perform(effect);
    }
    if (persist !== null) this.perform(persist);
  }

  /**
   * Sends commit notices before the leader applies the committed entries, so that the followers' clients do not have to wait for that work.
   * Does nothing and returns false unless all effects after the commit are commit notices.
   */
  private noticesFirst([commit, ...laterEffects]: readonly Effect[]): boolean {
    if (commit === undefined || !laterEffects.every((effect) => effect.type === 'send' && isCommitNotice(effect.message))) return false;
    for (const notice of laterEffects) this.perform(notice);
    this.sendCommitNotices();
    this.perform(commit);
    return true;
  }

  private perform(effect: Effect): void {
    switch (effect.type) {
      case 'persist':
        this.persist(effect.token, effect);
        return;
      case 'send':
        if (effect.after > this.durableToken) this.held.push({ after: effect.after, to: effect.to, message: effect.message });
        else if (isCommitNotice(effect.message)) this.notices.add(effect.to, effect.message, this.clock.nowMs());
        else this.send(effect.to, effect.message);
        return;
      case 'commit':
        this.blocks.onCommit(effect.index);
        return;
      case 'truncated':
        return;
      case 'roleChanged':
        // Drop pending commit notices, because they belong to the previous term. Followers learn the commit index from the next leader's
        // heartbeat.
        this.notices.clear();
        if (effect.role !== 'leader') this.progress.endLeading();
        this.events.onRoleChanged(effect.role, effect.term, effect.leader, effect.ready);
        return;
      case 'readReady':
        this.events.onReadReady(effect.token, effect.index);
        return;
      case 'configChanged':
        this.events.onConfigChanged(effect.config, effect.index, effect.committed);
        return;
      case 'loadBlocks': {
        const { peer, fromIndex, maxBytes } = effect;
        this.log.loadBlocks(fromIndex, maxBytes, (error, blocks) => {
          if (error !== null) this.host.fatal('failed to read the Raft log', error);
          else this.step({ type: 'blocksLoaded', peer, blocks });
        });
        return;
      }
      case 'loadChunk':
        this.events.onLoadChunk(effect.peer, effect.lastIndex, effect.chunk);
        return;
      case 'storeChunk':
        this.events.onStoreChunk(effect.from, effect.meta, effect.chunk, effect.chunks, effect.data);
        return;
      case 'installSnapshot':
        this.events.onInstallSnapshot(effect.from, effect.meta);
        return;
      case 'redial':
        this.transport.redial(effect.peer);
        return;
      case 'note':
        this.host.log('info', effect.text);
        return;
    }
  }

  private persist(token: number, effect: Extract<Effect, { type: 'persist' }>): void {
    const startMs = this.clock.nowMs();
    let bytes = 0;
    for (const block of effect.blocks) bytes += block.bytes.length;
    if (effect.blocks.length > 0 || effect.truncateFrom !== null) this.blocks.onBlocksAppended(effect.truncateFrom, effect.blocks);
    this.busy.onStep(bytes);
    this.log.persist(effect.hardState, effect.truncateFrom, effect.blocks, (error) => {
      if (error !== null) {
        this.stop();
        this.host.fatal('failed to write the Raft log', error);
        return;
      }
      if (this.stopped) return;
      const nowMs = this.clock.nowMs();
      this.host.observe.fsync(nowMs - startMs, bytes);
      this.successorCheck.onDiskWrite(nowMs - startMs, nowMs);
      this.durableToken = token;
      this.releaseHeld();
      this.step({ type: 'persisted', token });
      this.blocks.onPersisted();
    });
    this.busy.onStep(bytes);
  }

  /** Sends the commit notices that are due, and schedules a timer for the remaining notices. Called at the end of a tick. */
  sendCommitNotices(): void {
    if (this.stopped) return;
    const nowMs = this.clock.nowMs();
    const dueMs = this.notices.takeDue(nowMs, (to, notice) => {
      this.send(to, notice);
    });
    if (dueMs === null || this.noticeTimer !== null) return;
    this.noticeTimer = this.clock.setTimer(Math.max(0, dueMs - nowMs), () => {
      this.noticeTimer = null;
      this.sendCommitNotices();
    });
  }

  private releaseHeld(): void {
    let free = 0;
    while (free < this.held.length && (this.held[free]?.after ?? Infinity) <= this.durableToken) free += 1;
    if (free === 0) return;
    for (const { to, message } of this.held.splice(0, free)) this.send(to, message);
  }

  private send(to: ReplicaId, message: Message): void {
    if (message.type === 'heartbeat') this.notices.carriedBy(to, message);
    // The follower must apply the log up to the read index before it can serve the read, so send it the commit index now.
    if (message.type === 'readIndexReply') this.sendNoticeNow(to);
    if (message.type === 'append') {
      this.spares.take(to, message);
      return;
    }
    if (message.type === 'heartbeat' || message.type === 'vote') this.blocks.onClockRequested(message);
    // A commit notice is sent for every write, so it carries no digests.
    const beats = message.type === 'heartbeatReply' || (message.type === 'heartbeat' && message.round !== 0);
    if (beats) this.busy.onSent(to, message);
    const wallMs = message.type === 'heartbeatReply' || message.type === 'voteReply' ? Math.floor(this.clock.wallMs()) : 0;
    const provenance = message.type === 'snapshotChunk' ? this.events.provenanceOf(message.meta.index) : undefined;
    const progress = beats ? this.progressFor(to, message) : undefined;
    const { channel, bytes } = encodeRaftMessage(message, beats ? this.events.digestReport() : undefined, wallMs, provenance, progress);
    this.transport.send(to, channel, bytes);
  }

  private progressFor(to: ReplicaId, { type }: Message): PeerProgress {
    const { progress } = this;
    return type === 'heartbeat' ? progress.forHeartbeat(to, this.raft, this.events.appliedIndex) : progress.forReply(to, this.raft);
  }

  private sendNoticeNow(to: ReplicaId): void {
    const notice = this.notices.takeFor(to);
    if (notice !== undefined) this.send(to, notice);
  }

  private sendAppend(to: ReplicaId, message: Append): void {
    this.busy.poll();
    let newest = this.newestAppend;
    if (newest === null || !isSameAppend(newest.message, message)) {
      newest = { message, bytes: encodeRaftMessage(message).bytes };
      this.newestAppend = newest;
    }
    this.transport.send(to, 'append', newest.bytes);
    if (message.blocks.length > 0) this.notices.carriedBy(to, message);
  }

  private schedule(): void {
    if (this.stopped) return;
    const dueMs = this.raft.nextDeadlineMs;
    if (dueMs === this.timerDueMs && this.timer !== null) return;
    if (this.timer !== null) {
      // If the deadline moved later, keep the current timer; it fires early and is then rescheduled. That is cheaper than resetting the
      // timer for every message.
      if (dueMs >= this.timerDueMs) return;
      this.clock.clearTimer(this.timer);
      this.timer = null;
    }
    if (dueMs === Infinity) return;
    this.timerDueMs = dueMs;
    this.timer = this.clock.setTimer(Math.max(0, dueMs - this.clock.nowMs()), () => {
      this.timer = null;
      const lateMs = this.clock.nowMs() - this.timerDueMs;
      // After the event loop was blocked, read the sockets before checking timeouts. Otherwise a pause of this process would look like a
      // failure of its peers.
      if (lateMs > LATE_TIMER_MS) {
        this.clock.defer(() => {
          this.tick();
        });
      } else {
        this.tick();
      }
    });
  }

  private tick(): void {
    if (this.clock.nowMs() >= this.raft.nextDeadlineMs) this.step({ type: 'tick' });
    else this.schedule();
  }
}

function isSameAppend(a: Append, b: Append): boolean {
  return (
    a.term === b.term &&
    a.prev.index === b.prev.index &&
    a.commitIndex === b.commitIndex &&
    a.announcedIndex === b.announcedIndex &&
    a.blocks.length === b.blocks.length &&
    a.blocks.every((block, n) => block === b.blocks[n])
  );
}
