import type { Block, ClusterConfig } from '@grove/raft';
import type { EntryView, Origin, Outcome } from '@grove/tree';
import { encodeAppend } from '@grove/wire';
import type { Context } from '../context';
import { skipBefore } from '../log/index-skip';
import type { GroupVerdict } from '../log/proposer';
import { versionOf } from '../membership/configuration-rules';
import { epochAbove } from '../startup/startup';

/**
 * The path of a write from request to response. The methods appear in this order:
 *
 * 1. The forwarder numbers the write and batches it into a group of entries, and `send` passes the group to the leader.
 * 2. The leader's proposer adds the group to a log block, which Raft replicates to a quorum.
 * 3. `onCommit` starts the apply loop.
 * 4. `onEntry` delivers the watch events, and `respond` sends the response.
 */
export class WritePath {
  private isResendRequested = false;

  constructor(private readonly context: Context) {}

  // Forwarding.

  /** Passes a group of entries to the leader, which may be this replica. If that fails, the forwarder resends the group later. */
  send(group: Uint8Array): void {
    const { busy, health, leader, raft, replica, transport } = this.context;
    busy.onStep(group.length);
    if (leader.id === replica) this.accept(group);
    else if (leader.id !== null) {
      health.onForwarded();
      transport.send(leader.id, 'append', encodeAppend({ type: 'forward', term: raft.term, group }));
    }
  }

  /**
   * On the leader, adds a forwarded group to the next block, after the skip that it needs. If the skip is lost with this leader, so is the
   * group, and the next leader skips when the group is resent.
   */
  accept(group: Uint8Array): GroupVerdict {
    const to = skipBefore(group, this.context.raft.lastIndex);
    if (to !== null) this.context.step({ type: 'skip', to });
    return this.context.proposer.add(group);
  }

  /** Forwards a single write now, instead of at the end of this tick. */
  forwardNow(): void {
    const { clock, forwarder, proposer } = this.context;
    forwarder.flush(clock.nowMs());
    if (proposer.hasSingleWrite) proposer.pump();
  }

  /** Resends all unapplied groups at the end of this tick. */
  resendLater(): void {
    this.isResendRequested = true;
    this.context.requestFlush();
  }

  resend(nowMs: number): void {
    if (!this.isResendRequested) return;
    this.isResendRequested = false;
    this.context.forwarder.resend(nowMs);
  }

  // Replication.

  /** Called when blocks are appended to the log. If `truncateFrom` is set, they replace the log from that index on. */
  onBlocksAppended(truncateFrom: number | null, blocks: readonly Block[]): void {
    const { apply, blockTimes, clock } = this.context;
    apply.onBlocksAppended(truncateFrom, blocks);
    if (truncateFrom !== null) blockTimes.onTruncated();
    const nowMs = clock.nowMs();
    for (const { lastIndex } of blocks) blockTimes.onAppended(lastIndex, nowMs);
  }

  /** Called when new blocks are durable on this replica. */
  onPersisted(): void {
    const { blockTimes, clock, proposer, raft } = this.context;
    blockTimes.onPersisted(raft.undurableBlocks, clock.nowMs());
    proposer.pump();
  }

  /** Calls `done` once the applied blocks are on this replica's disk. Whatever is stored about them must wait for that. */
  afterLogSync(done: () => void): void {
    const { logStore, raft, tree } = this.context;
    // The log store reports its own failures.
    if (tree.appliedZxid <= raft.durableIndex) done();
    else logStore.whenDurable((error) => error === null && done());
  }

  /** Called if commit notices are waiting. They are sent now if no append in this tick will carry the commit index. */
  onCommitNotices(): void {
    const { consensus, forwarder, proposer } = this.context;
    if (proposer.bytesWaiting === 0 && !forwarder.isGathering) consensus.sendCommitNotices();
    else this.context.requestFlush();
  }

  /** Returns true if no local client has a write in flight and no write is waiting to be proposed. */
  hasOnlyRemoteWaiters(): boolean {
    return this.context.forwarder.pendingCount === 0 && this.context.proposer.bytesWaiting === 0;
  }

  onCommit(index: number): void {
    const { apply, blockTimes, clock, frames, proposer } = this.context;
    blockTimes.onCommitted(index, clock.nowMs());
    apply.commitTo(index);
    // If only a few clients are waiting, send their responses now. If the responses were written to HTTP/2 at the end of the tick, they
    // would be sent only after the next socket poll.
    if (frames.areFew) frames.flush();
    if (proposer.bytesWaiting > 0) this.context.requestFlush();
  }

  // Applying and responding. The apply loop calls these methods.

  /** Called with the leader's timestamp and the term of a block. */
  onTimestamp(timeMs: number, term: number): void {
    const { leader, logClock, raft } = this.context;
    // Ignore timestamps from earlier terms: the cluster may have been down for any length of time since then.
    if (term === raft.term && leader.id !== null) logClock.observe(timeMs);
  }

  /** Called before each entry is applied. Returns false to postpone the entry to the next tick. */
  beforeEntry(origin: Origin): boolean {
    const { busy, forwarder, ports, replica, tree } = this.context;
    busy.poll();
    const isOwn = origin.replica === replica;
    const isOfThisRun = isOwn && origin.epoch === forwarder.epoch;
    // Each write is audited once, by the replica that received it.
    if (ports.audit !== undefined) tree.audit.isEnabled = isOfThisRun || (isOwn && tree.appliedZxid >= ports.audit.recordedZxid);
    return !isOfThisRun || forwarder.beforeOwnEntry(origin.number);
  }

  /** Called after each entry is applied, to send its watch events and then its response (P6). */
  onEntry(zxid: number, origin: Origin, outcome: Outcome): void {
    const { busy, delivery } = this.context;
    busy.poll();
    delivery.onEntry(zxid, origin, outcome);
    busy.poll();
  }

  /** Delivers an entry's session changes and response, after its events have been sent. */
  respond(zxid: number, origin: Origin, outcome: Outcome): void {
    const { context } = this;
    const { forwarder, replica } = context;
    for (const change of context.tree.takeSessionChanges()) {
      context.sessionCounts.onChange(change);
      context.sessions.onChange(change, origin.replica);
    }
    context.stateImport.checkPhase();
    if (outcome.disposition === 'gap' && context.leader.id === replica) context.proposer.forget(origin.replica);
    if (origin.replica !== replica) return;
    this.checkEpoch();
    if (origin.epoch !== forwarder.epoch) return;
    if (forwarder.onOwnEntry(origin.number, outcome.disposition, zxid, outcome, context.nowMs())) this.resendLater();
  }

  /** Called before `onEntry` for a clock entry that took effect. `entry` is valid only during the call. */
  onClockEntry(entry: EntryView): void {
    this.context.ledger.onEntry(entry);
  }

  /** Called with the configuration that takes effect at this index and term. Later snapshots must include it. */
  onConfigApplied(config: ClusterConfig, index: number, term: number): void {
    const before = this.context.committedConfig;
    this.context.committedConfig = config;
    this.context.membership.onConfigApplied(before, config, index, term);
    this.context.live.connectPeers();
  }

  /** Called after a block has changed a znode without an entry (the membership, or the first policy), to send its watch events. */
  onConfigBlock(): void {
    this.context.delivery.onOwnChange();
  }

  /** Called when the feature level is raised at this index and term. */
  onLevelApplied(index: number, term: number): void {
    const { changeRequests, committedConfig, host, tree } = this.context;
    const { featureLevel, clusterId } = tree;
    this.context.ledger.clear();
    host.log('info', 'the cluster feature level was set', { featureLevel, ...(clusterId !== '' && { clusterId }) });
    changeRequests.onConfigApplied(committedConfig, index, term, versionOf(tree));
  }

  /** Called after each block, while the state corresponds exactly to its end. */
  onBlockEnd(): void {
    this.context.digestGuard.onBlockEnd();
  }

  /** Called after each pass of the apply loop that completes at least one block. The next block may already be partly applied. */
  onProgress(appliedIndex: number, entries: number, durationMs: number): void {
    const { context } = this;
    context.host.observe.applied(entries, durationMs);
    // Each entry of an import writes many znodes, and a replica that lags applies several entries in one tick.
    if (context.tree.imports.phase === 'importing') context.busy.onLargeStep();
    context.barrier.onApplied(appliedIndex);
    if (context.proposer.bytesWaiting > 0 || context.watchStreams.size > 0 || context.traffic.answered > 0) context.requestFlush();
    context.periodicTasks.activate();
    context.changeRequests.onProgress();
    context.snapshotSchedule.onApplied(durationMs);
    context.purge.check();
  }

  /** Resumes the apply loop at the end of this tick, because applying entries now would re-enter the connection that holds it. */
  releaseApply(holder: object): void {
    this.context.defer(() => this.context.apply.release(holder));
  }

  // Forwarding epochs.

  /**
   * Chooses the epoch for this process's forwarded writes. The epoch must be above every epoch that the leader's state has recorded for
   * this replica ID.
   */
  findEpoch(): void {
    this.context.barrier.linearizable({
      onBarrier: () => {
        const { forwarder, replica, startup, tree } = this.context;
        if (!forwarder.hasBegun) forwarder.begin(epochAbove(startup.recovered, tree.lastOriginEpoch(replica)));
      },
    });
  }

  /** Restarts forwarding with a new epoch if another process has forwarded writes under this replica's ID with a higher epoch. */
  checkEpoch(): void {
    const { forwarder, replica, tree } = this.context;
    if (!forwarder.hasBegun || tree.lastOriginEpoch(replica) <= forwarder.epoch) return;
    this.context.eviction.endAll("another process has sent writes using this replica's ID: reattach the session");
    forwarder.end();
    this.findEpoch();
  }
}
