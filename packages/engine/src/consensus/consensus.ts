import type { Effect, Input, Message, ReplicaId } from '@grove/raft';
import type { PeerProgress } from '@grove/wire';
import type { Context } from '../context';
import type { TimerHandle } from '../ports';
import { isCommitNotice } from './commit-notices';
import { encodeRaftMessage } from './peer-codec';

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
  private readonly inputs: Input[] = [];
  private running = false;
  /** True after `stop`, which is also called after a fatal error. Nothing may be sent then. */
  stopped = false;
  private durableToken = 0;
  private held: HeldMessage[] = [];
  /** Caches the last encoded append, because all followers usually receive the same message. */
  private newestAppend: { readonly message: Append; readonly bytes: Uint8Array } | null = null;
  /** Timer for the next delayed commit notice, or null if none is pending. */
  private noticeTimer: TimerHandle | null = null;
  private timer: TimerHandle | null = null;
  private timerDueMs = Infinity;

  constructor(private readonly context: Context) {}

  /** Feeds one input to Raft. A re-entrant call is queued until the current effects have been executed. */
  step(input: Input): void {
    if (this.stopped) return;
    if (input.type === 'message') this.context.spares.onMessage(input.from, input.message);
    this.inputs.push(input);
    if (this.running) return;
    this.running = true;
    try {
      for (let next = this.inputs.shift(); next !== undefined; next = this.inputs.shift()) {
        this.performAll(this.context.raft.step(this.context.nowMs(), next));
      }
    } catch (error) {
      // Stop processing inputs, because the in-memory state cannot be trusted after an invariant violation.
      this.stop();
      this.context.host.fatal('consensus invariant violated', error instanceof Error ? error : new Error(String(error)));
    } finally {
      this.running = false;
    }
    if (this.context.notices.isWaiting) this.context.writes.onCommitNotices();
    this.schedule();
  }

  stop(): void {
    this.stopped = true;
    this.context.spares.stop();
    if (this.timer !== null) this.context.clock.clearTimer(this.timer);
    if (this.noticeTimer !== null) this.context.clock.clearTimer(this.noticeTimer);
    this.timer = null;
    this.noticeTimer = null;
  }

  /**
   * Executes effects in order, with one exception: `send` effects that directly follow a `persist` effect run before the `persist`, because
   * replication takes longer than the local write. Messages that depend on the write are still queued in `held` until it is durable.
   */
  private performAll(effects: readonly Effect[]): void {
    if (effects[0]?.type === 'commit' && effects.length > 1 && this.context.writes.hasOnlyRemoteWaiters() && this.noticesFirst(effects))
      return;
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
        else if (isCommitNotice(effect.message)) this.context.notices.add(effect.to, effect.message, this.context.nowMs());
        else this.send(effect.to, effect.message);
        return;
      case 'commit':
        this.context.writes.onCommit(effect.index);
        return;
      case 'truncated':
        return;
      case 'roleChanged':
        // Drop pending commit notices, because they belong to the previous term. Followers learn the commit index from the next leader's
        // heartbeat.
        this.context.notices.clear();
        if (effect.role !== 'leader') this.context.progress.endLeading();
        this.context.live.onRoleChanged(effect.role, effect.term, effect.leader, effect.ready);
        return;
      case 'readReady':
        this.context.barrier.onReady(effect.token, effect.index);
        return;
      case 'configChanged':
        this.context.live.onConfigChanged(effect.config);
        return;
      case 'loadBlocks': {
        const { peer, fromIndex, maxBytes } = effect;
        this.context.logStore.loadBlocks(fromIndex, maxBytes, (error, blocks) => {
          if (error !== null) this.context.host.fatal('failed to read the Raft log', error);
          else this.step({ type: 'blocksLoaded', peer, blocks });
        });
        return;
      }
      case 'loadChunk':
        this.context.transfers.loadChunk(effect.peer, effect.lastIndex, effect.chunk);
        return;
      case 'storeChunk':
        this.context.live.onStoreChunk(effect.from, effect.meta, effect.chunk, effect.chunks, effect.data);
        return;
      case 'installSnapshot':
        this.context.transfers.install(effect.from, effect.meta);
        return;
      case 'redial':
        this.context.transport.redial(effect.peer);
        return;
      case 'note':
        this.context.host.log('info', effect.text);
        return;
    }
  }

  private persist(token: number, effect: Extract<Effect, { type: 'persist' }>): void {
    const startMs = this.context.nowMs();
    let bytes = 0;
    for (const block of effect.blocks) bytes += block.bytes.length;
    if (effect.blocks.length > 0 || effect.truncateFrom !== null) this.context.writes.onBlocksAppended(effect.truncateFrom, effect.blocks);
    this.context.busy.onStep(bytes);
    this.context.logStore.persist(effect.hardState, effect.truncateFrom, effect.blocks, (error) => {
      if (error !== null) {
        this.stop();
        this.context.host.fatal('failed to write the Raft log', error);
        return;
      }
      if (this.stopped) return;
      const nowMs = this.context.nowMs();
      this.context.host.observe.fsync(nowMs - startMs, bytes);
      this.context.successorCheck.onDiskWrite(nowMs - startMs, nowMs);
      this.durableToken = token;
      this.releaseHeld();
      this.step({ type: 'persisted', token });
      this.context.writes.onPersisted();
    });
    this.context.busy.onStep(bytes);
  }

  /** Sends the commit notices that are due, and schedules a timer for the remaining notices. Called at the end of a tick. */
  sendCommitNotices(): void {
    if (this.stopped) return;
    const nowMs = this.context.nowMs();
    const dueMs = this.context.notices.takeDue(nowMs, (to, notice) => {
      this.send(to, notice);
    });
    if (dueMs === null || this.noticeTimer !== null) return;
    this.noticeTimer = this.context.clock.setTimer(Math.max(0, dueMs - nowMs), () => {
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
    if (message.type === 'heartbeat') this.context.notices.carriedBy(to, message);
    // The follower must apply the log up to the read index before it can serve the read, so send it the commit index now.
    if (message.type === 'readIndexReply') this.sendNoticeNow(to);
    if (message.type === 'append') {
      this.context.spares.take(to, message);
      return;
    }
    if (message.type === 'heartbeat' || message.type === 'vote') this.context.voterClocks.onRequest(message);
    // A commit notice is sent for every write, so it carries no digests.
    const beats = message.type === 'heartbeatReply' || (message.type === 'heartbeat' && message.round !== 0);
    if (beats) this.context.busy.onSent(to, message);
    if (beats) this.context.sessions.leadership?.replyWithHeartbeat(to);
    const wallMs = message.type === 'heartbeatReply' || message.type === 'voteReply' ? Math.floor(this.context.clock.wallMs()) : 0;
    const provenance = message.type === 'snapshotChunk' ? this.context.snapshots.provenanceOf(message.meta.index) : undefined;
    const progress = beats ? this.progressFor(to, message) : undefined;
    const { channel, bytes } = encodeRaftMessage(
      message,
      beats ? this.context.digestSampler.samplesFor(to) : undefined,
      wallMs,
      provenance,
      progress,
    );
    this.context.transport.send(to, channel, bytes);
  }

  private progressFor(to: ReplicaId, { type }: Message): PeerProgress {
    const { apply, progress, raft } = this.context;
    return type === 'heartbeat' ? progress.forHeartbeat(to, raft, apply.appliedIndex) : progress.forReply(to, raft);
  }

  private sendNoticeNow(to: ReplicaId): void {
    const notice = this.context.notices.takeFor(to);
    if (notice !== undefined) this.send(to, notice);
  }

  sendAppend(to: ReplicaId, message: Append): void {
    this.context.busy.poll();
    let newest = this.newestAppend;
    if (newest === null || !isSameAppend(newest.message, message)) {
      newest = { message, bytes: encodeRaftMessage(message).bytes };
      this.newestAppend = newest;
    }
    this.context.transport.send(to, 'append', newest.bytes);
    if (message.blocks.length > 0) this.context.notices.carriedBy(to, message);
  }

  /** Sets the replica's timer, for the next deadline of Raft or of the periodic tasks. */
  schedule(): void {
    if (this.stopped) return;
    const dueMs = Math.min(this.context.raft.nextDeadlineMs, this.context.periodicTasks.deadlineMs);
    if (this.timer !== null) {
      // If the deadline moved later, keep the current timer; it fires early and is then rescheduled. That is cheaper than resetting the
      // timer for every message.
      if (dueMs >= this.timerDueMs) return;
      this.context.clock.clearTimer(this.timer);
    }
    this.timerDueMs = dueMs;
    this.timer = this.context.clock.setTimer(Math.max(0, dueMs - this.context.nowMs()), () => {
      // The timer is set again only after the tick, which has several steps.
      this.timerDueMs = -Infinity;
      // After the event loop was blocked, read the sockets before checking timeouts. Otherwise a pause of this process would look like a
      // failure of its peers.
      if (this.context.nowMs() - dueMs > LATE_TIMER_MS) this.context.clock.defer(() => this.tick(true));
      else this.tick(false);
    });
  }

  private tick(late: boolean): void {
    if (this.stopped) return;
    const { periodicTasks, raft } = this.context;
    const stepIfDue = (): void => {
      if (this.context.nowMs() >= raft.nextDeadlineMs) this.step({ type: 'tick' });
    };
    // Raft recognizes a pause by the first input after it.
    if (late) stepIfDue();
    periodicTasks.run(raft.role === 'leader', late, stepIfDue);
    this.timer = null;
    this.schedule();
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
