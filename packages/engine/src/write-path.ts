import { votersOf } from '@grove/raft';
import type { Block, ClusterConfig, Message, ReplicaId, SnapshotMeta } from '@grove/raft';
import { Feature } from '@grove/tree';
import type { EntryView, Origin, Outcome, TreeApi } from '@grove/tree';
import { encodeAppend } from '@grove/wire';
import type { ClientServices } from './client-services';
import type { KnownLeader } from './clients/known-leader';
import { Consensus } from './consensus/consensus';
import type { ConsensusEvents, LogEvents } from './consensus/consensus';
import { raftOptions } from './consensus/raft-options';
import { EntryDelivery } from './delivery/entry-delivery';
import { ApplyLoop } from './log/apply-loop';
import type { BlockTimes } from './log/block-times';
import type { ApplyEvents } from './log/apply-loop';
import { skipBefore } from './log/index-skip';
import { withoutLateWrites } from './log/late-writes';
import { LogClock } from './log/log-clock';
import { Proposer } from './log/proposer';
import type { GroupVerdict } from './log/proposer';
import { VoterClocks } from './log/voter-clocks';
import type { EngineOptions } from './options';
import type { EnginePorts } from './ports';
import { epochAbove } from './state/startup';
import type { Recovered } from './state/startup';
import type { FlushScheduler } from './flush-scheduler';

/** Callbacks that the write path makes for each block (a batch of log entries). */
export interface BlockEvents {
  onConfigApplied(config: ClusterConfig, index: number, term: number): void;
  onLevelApplied(index: number, term: number): void;
  /** Called after a batch of blocks is applied, with the time spent applying them. */
  onBlocksApplied(durationMs: number): void;
}

/**
 * The path of a write from request to response. The methods appear in this order:
 *
 * 1. The forwarder numbers the write and batches it into a group of entries, and `send` passes the group to the leader.
 * 2. The leader's proposer adds the group to a log block, which Raft replicates to a quorum.
 * 3. `onCommit` starts the apply loop.
 * 4. `onEntry` delivers the watch events, and `respond` sends the response.
 */
export class WritePath implements LogEvents, ApplyEvents {
  readonly consensus: Consensus;
  readonly proposer: Proposer;
  readonly voterClocks: VoterClocks;
  readonly logClock: LogClock;
  readonly apply: ApplyLoop;
  readonly delivery: EntryDelivery;
  private readonly forwarder;
  private tree: TreeApi;
  private voters: { readonly config: ClusterConfig; readonly ids: readonly ReplicaId[] } | null = null;
  private isResendRequested = false;

  constructor(
    private readonly options: EngineOptions,
    private readonly ports: EnginePorts,
    private readonly recovered: Recovered,
    config: ClusterConfig,
    isNewCluster: boolean,
    private readonly clients: ClientServices,
    private readonly leader: KnownLeader,
    private readonly turn: FlushScheduler,
    private readonly times: BlockTimes,
    private readonly events: ConsensusEvents & BlockEvents,
  ) {
    const { clock, host, transport } = ports;
    this.forwarder = clients.forwarder;
    this.tree = recovered.tree;
    this.consensus = new Consensus(
      raftOptions(options, recovered.incarnation),
      {
        hardState: recovered.hardState,
        snapshot: recovered.snapshot,
        blocks: recovered.blocks,
        logStart: recovered.logStart,
        config,
        damaged: recovered.damaged,
        committed: recovered.committed,
        isNewCluster,
        random: () => ports.random.next(),
      },
      clock,
      clients.runningClock,
      transport,
      recovered.log,
      host,
      this,
      events,
    );
    this.voterClocks = new VoterClocks(options.replica, clock, () => this.voterIds());
    this.logClock = new LogClock({
      nowMs: () => clock.nowMs(),
      wallMs: () => clock.wallMs(),
      evidence: (nowMs) => this.voterClocks.evidence(nowMs),
      tree: () => this.tree,
      stampIntervalMs: options.reapIntervalMs,
      onCorrected: (stepMs) => {
        host.log('warn', "adjusted cluster time to match the voters' clocks; the remaining lifetime of TTL znodes is unchanged", {
          stepMs,
        });
      },
    });
    this.proposer = new Proposer(
      {
        canPropose: () => this.consensus.raft.canPropose,
        isDiskOverdue: () => this.consensus.raft.isDiskOverdue,
        undurableBlocks: () => this.consensus.raft.undurableBlocks,
        unappliedBytes: () => this.apply.heldBytes,
        hasUncommitted: () => this.consensus.raft.commitIndex < this.consensus.raft.lastIndex,
        screen: (groups, count, timeMs) => {
          const { distances, lastIndex } = this.consensus.raft;
          return withoutLateWrites(groups, this.tree, distances.entriesBetween(this.tree.appliedZxid, lastIndex), count, timeMs);
        },
        appliedNumber: (origin, epoch) => this.tree.lastOriginNumber(origin, epoch),
        propose: (count, body, origins) => {
          this.consensus.busy.onStep(body.length);
          const waiting = this.tree.featureLevel >= Feature.earlyCommit ? origins : [];
          this.consensus.step({ type: 'propose', count, body, waiting });
        },
      },
      this.logClock,
      options.blockBytesMax,
      options.maxWaitingBytes,
      (entries, bytes) => {
        host.observe.proposed(entries, bytes);
      },
    );
    this.apply = new ApplyLoop(recovered.tree, recovered.position, recovered.blocks, clock, this);
    this.delivery = new EntryDelivery({
      events: clients.events,
      frames: clients.frames,
      apply: () => this.apply,
      afterEvents: (zxid, origin, outcome) => {
        this.respond(zxid, origin, outcome);
      },
      drainAll: () => {
        clients.sessions.drainAll();
      },
      requestFlush: turn.requestFlush,
      defer: (callback) => {
        turn.defer(() => {
          this.consensus.busy.poll();
          callback();
          this.consensus.busy.poll();
        });
      },
    });
  }

  /** Returns the voter IDs. The result is cached because it is needed for every block. */
  private voterIds(): readonly ReplicaId[] {
    const { config } = this.consensus.raft;
    if (this.voters?.config !== config) this.voters = { config, ids: votersOf(config) };
    return this.voters.ids;
  }

  // Forwarding.

  /**
   * Passes a group of entries to the leader, which may be this replica. Returns false if there is no leader or the local proposer rejects
   * the group.
   */
  send(group: Uint8Array): boolean {
    this.consensus.busy.onStep(group.length);
    if (this.leader.id === this.options.replica) return this.accept(group).taken;
    if (this.leader.id === null) return false;
    this.clients.lag.onForwarded();
    this.ports.transport.send(this.leader.id, 'append', encodeAppend({ type: 'forward', term: this.consensus.raft.term, group }));
    return true;
  }

  /**
   * On the leader, adds a forwarded group to the next block, after the skip that it needs. If the skip is lost with this leader, so is the
   * group, and the next leader skips when the group is resent.
   */
  accept(group: Uint8Array): GroupVerdict {
    const to = skipBefore(group, this.consensus.raft.lastIndex);
    if (to !== null) this.consensus.step({ type: 'skip', to });
    return this.proposer.add(group);
  }

  /** Forwards a single write now, instead of at the end of this tick. */
  forwardNow(): void {
    this.forwarder.flush(this.clients.nowMs());
    if (this.proposer.hasSingleWrite) this.proposer.pump();
  }

  /** Resends all unapplied groups at the end of this tick. */
  resendLater(): void {
    this.isResendRequested = true;
    this.turn.requestFlush();
  }

  resend(nowMs: number): void {
    if (!this.isResendRequested) return;
    this.isResendRequested = false;
    this.forwarder.resend(nowMs);
  }

  // Replication.

  onBlocksAppended(truncateFrom: number | null, blocks: readonly Block[]): void {
    this.apply.onBlocksAppended(truncateFrom, blocks);
    if (truncateFrom !== null) this.times.onTruncated();
    const nowMs = this.clients.nowMs();
    for (const { lastIndex } of blocks) this.times.onAppended(lastIndex, nowMs);
  }

  onClockRequested(request: Message): void {
    this.voterClocks.onRequest(request);
  }

  onPersisted(): void {
    this.times.onPersisted(this.consensus.raft.undurableBlocks, this.clients.nowMs());
    this.proposer.pump();
  }

  onCommitNotices(): void {
    // Send commit notices now if nothing is waiting to be proposed, because no append in this tick will carry the commit index.
    if (this.proposer.bytesWaiting === 0 && !this.forwarder.isGathering) this.consensus.sendCommitNotices();
    else this.turn.requestFlush();
  }

  hasOnlyRemoteWaiters(): boolean {
    return this.forwarder.pendingCount === 0 && this.proposer.bytesWaiting === 0;
  }

  onCommit(index: number): void {
    this.times.onCommitted(index, this.clients.nowMs());
    this.apply.commitTo(index);
    // If only a few clients are waiting, send their responses now. If the responses were written to HTTP/2 at the end of the tick, they
    // would be sent only after the next socket poll.
    if (this.clients.frames.areFew) this.clients.frames.flush(this.clients.nowMsOfClock);
    if (this.proposer.bytesWaiting > 0) this.turn.requestFlush();
  }

  // Applying and responding.

  onTimestamp(timeMs: number, term: number): void {
    // Ignore timestamps from earlier terms: the cluster may have been down for any length of time since then.
    if (term === this.consensus.raft.term && this.leader.id !== null) this.logClock.observe(timeMs);
  }

  beforeEntry(origin: Origin): boolean {
    this.consensus.busy.poll();
    const isOwn = origin.replica === this.options.replica;
    const isOfThisRun = isOwn && origin.epoch === this.forwarder.epoch;
    const { audit } = this.ports;
    // Each write is audited once, by the replica that received it.
    if (audit !== undefined) this.tree.audit.isEnabled = isOfThisRun || (isOwn && this.tree.appliedZxid >= audit.recordedZxid);
    return !isOfThisRun || this.forwarder.beforeOwnEntry(origin.number);
  }

  onEntry(zxid: number, origin: Origin, outcome: Outcome): void {
    this.consensus.busy.poll();
    this.delivery.onEntry(zxid, origin, outcome);
    this.consensus.busy.poll();
  }

  /** Delivers an entry's session changes and response, after its events have been sent. */
  private respond(zxid: number, origin: Origin, outcome: Outcome): void {
    const { replica } = this.options;
    for (const change of this.tree.takeSessionChanges()) {
      this.clients.sessionCounts.onChange(change);
      this.clients.sessions.onChange(change, origin.replica);
    }
    this.clients.checkImportPhase();
    if (outcome.disposition === 'gap' && this.leader.id === replica) this.proposer.forget(origin.replica);
    if (origin.replica !== replica) return;
    this.checkEpoch();
    if (origin.epoch !== this.forwarder.epoch) return;
    if (this.forwarder.onOwnEntry(origin.number, outcome.disposition, zxid, outcome, this.clients.nowMs())) this.resendLater();
  }

  onClockEntry(entry: EntryView): void {
    this.clients.sessions.ledger.onEntry(entry);
  }

  onNewTerm(): void {
    this.clients.sessions.ledger.onNewTerm(this.tree.featureLevel);
  }

  onConfigBlock(): void {
    this.delivery.onOwnChange();
  }

  onConfigApplied(config: ClusterConfig, index: number, term: number): void {
    this.events.onConfigApplied(config, index, term);
  }

  onLevelApplied(index: number, term: number): void {
    this.events.onLevelApplied(index, term);
  }

  onProgress(appliedIndex: number, entries: number, durationMs: number): void {
    const { barrier, traffic, watchStreams } = this.clients;
    this.ports.host.observe.applied(entries, durationMs);
    // Each entry of an import writes many znodes, and a replica that lags applies several entries in one tick.
    if (this.tree.imports.phase === 'importing') this.consensus.busy.onLargeStep();
    barrier.onApplied(appliedIndex);
    if (this.proposer.bytesWaiting > 0 || watchStreams.size > 0 || traffic.answered > 0) this.turn.requestFlush();
    this.events.onBlocksApplied(durationMs);
  }

  // Forwarding epochs.

  /**
   * Chooses the epoch for this process's forwarded writes. The epoch must be above every epoch that the leader's state has recorded for
   * this replica ID.
   */
  findEpoch(): void {
    this.clients.barrier.linearizable({
      onBarrier: () => {
        const { forwarder, recovered, tree } = this;
        if (!forwarder.hasBegun) forwarder.begin(epochAbove(recovered, tree.lastOriginEpoch(this.options.replica)));
      },
    });
  }

  /** Restarts forwarding with a new epoch if another process has forwarded writes under this replica's ID with a higher epoch. */
  private checkEpoch(): void {
    const { forwarder } = this;
    if (!forwarder.hasBegun || this.tree.lastOriginEpoch(this.options.replica) <= forwarder.epoch) return;
    this.clients.endAll("another process has sent writes using this replica's ID: reattach the session");
    forwarder.end();
    this.findEpoch();
  }

  /**
   * Switches to the state of an installed snapshot. Clients reattach and get the outcomes of in-flight writes from the stored responses.
   */
  replaceState(tree: TreeApi, meta: SnapshotMeta): void {
    this.tree = tree;
    this.clients.replaceTree(tree);
    this.delivery.restart();
    this.apply.restart(tree, { index: meta.index, term: meta.term, chain: meta.chain });
    this.clients.endAll('the replica installed a snapshot: reconnect and resume from the last cursor');
    this.onTimestamp(tree.lastTimeMs - tree.clockOffsetMs, meta.term);
    this.checkEpoch();
    this.forwarder.skipTo(tree.lastOriginNumber(this.options.replica, this.forwarder.epoch));
    this.clients.checkImportPhase();
    this.clients.barrier.onApplied(tree.appliedZxid);
  }
}
