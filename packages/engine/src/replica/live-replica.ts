import type { ClusterConfig, ReplicaId, Role, SnapshotMeta } from '@grove/raft';
import type { Tree } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import type { Context } from '../context';
import { versionOf } from '../membership/configuration-rules';
import { REMOVED } from './client-eviction';

/** The events that concern several components of a replica, in the order of its life. The events of a write are in `WritePath`. */
export class LiveReplica {
  /** The latest configuration reported by Raft, committed or not. */
  private latestConfig: ClusterConfig = this.context.raft.config;
  private term = this.context.raft.term;

  constructor(private readonly context: Context) {}

  start(): void {
    const { context } = this;
    context.tree.audit.auditor = context.ports.audit ?? null;
    context.sessionCounts.recount();
    context.values.start();
    context.consensus.schedule();
    context.digestGuard.onStateLoaded();
    context.snapshots.approval = context.confirmation;
    context.snapshots.beforeCompletion = (proceed): void =>
      context.writes.afterLogSync(() => (context.recorder === null ? proceed() : context.recorder.sync(proceed)));
    context.snapshots.onCorrupted = (cause): void => context.divergence.onCorrupted(cause);
    context.snapshotSchedule.start();
    this.connectPeers();
    context.recorder?.start();
    context.writes.findEpoch();
    context.purge.check();
    // Apply the entries known to be committed right away, so that they are readable even without a quorum.
    context.defer(() => context.step({ type: 'tick' }));
  }

  /** Sends everything that accumulated during this tick, in one batch per destination. */
  flush(): void {
    const { context } = this;
    const { busy, forwarder, frames } = context;
    const nowMs = context.nowMs();
    context.writes.resend(nowMs);
    context.fairness.endTick(nowMs);
    context.lease.endTick();
    context.readBudget.end();
    forwarder.flush(nowMs);
    if (forwarder.pendingCount > 0) context.periodicTasks.activate();
    if (context.reports.isDue) context.sessions.report();
    context.barrier.flush();
    context.proposer.pump();
    busy.poll();
    frames.flush();
    if (frames.isWaiting) context.requestFlush();
    // Send commit notices after the responses to local clients, so that those clients do not wait.
    context.consensus.sendCommitNotices();
    context.delivery.onFramesSent();
    busy.poll();
    context.watchStreams.flush(nowMs);
    busy.poll();
    context.traffic.report(nowMs);
  }

  /** True if the replica has a leader, has caught up with it, and is not being rebuilt. */
  get isReady(): boolean {
    const { divergence, eviction, isStopped, leader, lease, levels, membership, snapshotSchedule } = this.context;
    if (isStopped || divergence.isDiverged || !leader.isServing || snapshotSchedule.isInstalling) return false;
    if (membership.isRemoved || eviction.cause !== null || !levels.isServable) return false;
    // A replica that is only as stale as the leader stays ready, because overload would otherwise make all replicas unready.
    return lease.wasValid && !lease.isCutOff(this.context.nowMs());
  }

  // Peers.

  /** Updates the transport's list of peers. Called whenever the leader or an address may have changed. */
  connectPeers(): void {
    const { addresses, clock, committedConfig, leader, raft, transport, tree } = this.context;
    addresses.onVersionReached(versionOf(tree));
    transport.setPeers(addresses.of(raft.config, committedConfig, leader.id, clock.nowMs()));
  }

  onPeerConnected(peer: ReplicaId): void {
    if (peer === this.context.leader.id) this.context.writes.resendLater();
  }

  onPeerReset(peer: ReplicaId): void {
    this.context.digestGuard.forgetPeer(peer);
    this.context.step({ type: 'peerReset', peer });
  }

  // Raft's effects.

  onRoleChanged(role: Role, term: number, leaderId: ReplicaId | null, ready: boolean): void {
    const { context } = this;
    const { host, leader } = context;
    const nowMs = context.nowMs();
    const isLeader = role === 'leader';
    const wasLeader = leader.id === context.replica;
    const hasLeaderChanged = leaderId !== leader.id;
    leader.id = leaderId;
    if (term > this.term || (hasLeaderChanged && leaderId !== null)) context.health.onElection();
    this.term = term;
    context.periodicTasks.activate();
    if (leaderId !== null) context.startup.rollbackDetector.onLed(leaderId, term);
    if (isLeader !== wasLeader) context.proposer.reset();
    if (isLeader && !wasLeader) this.onElected();
    if (isLeader && ready && !leader.isReadyLeader) this.beginLeading();
    if (!isLeader) this.endLeading();
    leader.isReadyLeader = isLeader && ready;
    if (hasLeaderChanged) {
      context.membership.onLeaderChanged();
      leader.lastContactMs = nowMs;
      context.digestSampler.onLeaderChanged();
      this.connectPeers();
    }
    leader.evaluate(nowMs);
    if (hasLeaderChanged) {
      const message =
        leaderId === null ? 'no leader' : isLeader ? 'this replica is now the leader' : `replica ${leaderId} is now the leader`;
      host.log('info', message, { term });
      context.reports.onLeaderChanged();
      if (leaderId !== null) {
        if (leader.hasSeenLeader) host.observe.leaderChanged(term === leader.transferTerm);
        leader.hasSeenLeader = true;
        context.writes.resendLater();
      }
    }
    context.barrier.retry();
    context.requestFlush();
  }

  private onElected(): void {
    this.context.logClock.beginLeading(this.context.raft.lastIndex);
    this.context.levels.onElected();
  }

  /** Called once the leader has committed its no-op entry. */
  private beginLeading(): void {
    const { context } = this;
    context.sessions.beginLeading(context.raft.commitIndex);
    context.intake.beginLeading();
    context.pressure.beginLeading();
    context.reaper.beginLeading();
  }

  private endLeading(): void {
    const { context } = this;
    context.logClock.endLeading();
    context.startup.rollbackDetector.endLeading();
    context.sessions.endLeading();
    context.pressure.endLeading();
    context.reaper.endLeading();
    context.preference.endLeading();
  }

  onConfigChanged(config: ClusterConfig): void {
    for (const { id, incarnation } of this.latestConfig.members) {
      if (!config.members.some((member) => member.id === id && member.incarnation === incarnation)) this.context.proposer.drop(id);
    }
    this.latestConfig = config;
    this.connectPeers();
  }

  onStoreChunk(from: ReplicaId, meta: SnapshotMeta, chunk: number, chunks: number, data: Uint8Array): void {
    this.context.eviction.onSnapshotChunk();
    this.context.purge.onSnapshotChunk(meta.index);
    this.context.transfers.storeChunk(from, meta, chunk, chunks, data);
  }

  // The state.

  /** Switches to the state of an installed snapshot. Clients reattach and get the outcomes of in-flight writes from the stored responses. */
  onSnapshotInstalled(tree: Tree, meta: SnapshotMeta): void {
    const { context } = this;
    const { forwarder, writes } = context;
    context.committedConfig = meta.config;
    context.tree = tree;
    tree.audit.auditor = context.ports.audit ?? null;
    // Record the snapshot in the audit log to explain a gap in that log: in-flight writes that the snapshot already includes produce no
    // audit records.
    context.authenticator.record('snapshotInstalled', { sessionId: 0, identities: [] }, ErrorCode.OK);
    context.values.onReplaced();
    context.ledger.clear();
    context.sessionCounts.recount();
    context.delivery.restart();
    context.apply.restart(tree, { index: meta.index, term: meta.term, chain: meta.chain });
    context.eviction.endAll('the replica installed a snapshot: reconnect and resume from the last cursor');
    writes.onTimestamp(tree.lastTimeMs - tree.clockOffsetMs, meta.term);
    writes.checkEpoch();
    forwarder.skipTo(tree.lastOriginNumber(context.replica, forwarder.epoch));
    context.stateImport.checkPhase();
    context.barrier.onApplied(tree.appliedZxid);
    const { isDisputed: wasDisputed } = context.digestGuard;
    context.digestGuard.onStateLoaded();
    context.recorder?.onStateReplaced(wasDisputed);
    context.eviction.onSnapshotInstalled();
    context.membership.onSnapshot();
    context.purge.check();
    this.connectPeers();
  }

  /** Stops serving a state that is wrong. Clients never see the output that is still buffered. */
  onDiverged(): void {
    const { context } = this;
    const message = 'this replica is rebuilding its state: connect to another replica';
    context.periodicTasks.activate();
    context.sessions.discardAllOutput();
    context.eviction.endAll(message);
    context.savedSnapshots.endAll(message);
    context.unary.failAll();
    context.membership.failAll();
  }

  /** Stops serving after this replica's removal from the cluster. It applies no more entries, so its pending calls would never complete. */
  onRemoved(): void {
    this.context.eviction.endAll(REMOVED);
    this.context.unary.failAll();
    this.context.savedSnapshots.endAll(REMOVED);
  }

  // Shutdown.

  stop(): void {
    const { context } = this;
    context.isStopped = true;
    context.savedSnapshots.endAll('this replica is shutting down');
    context.values.stop();
    context.fairness.stop();
    context.unary.failAll();
    context.membership.failAll();
    context.purge.stop();
    context.snapshotSchedule.stop();
    context.recorder?.stop();
    context.consensus.stop();
  }

  /** Closes the log after pending writes finish and the tail marker (a separate record of where the log ends) is updated. */
  closeLog(done: () => void): void {
    const { apply, logStore } = this.context;
    logStore.noteCommitted(apply.appliedIndex);
    logStore.writeCommitted();
    logStore.close(() => logStore.syncTailMarker(done));
  }
}
