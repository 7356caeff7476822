import { votersOf } from '@grove/raft';
import type { ClusterConfig, ReplicaId, Role, SnapshotMeta } from '@grove/raft';
import type { Provenance } from '@grove/storage';
import type { TreeApi } from '@grove/tree';
import type { DigestSamples } from '@grove/wire';
import { ClientEviction, REMOVED } from './client-eviction';
import { ClientServices } from './client-services';
import { KnownLeader } from './clients/known-leader';
import type { Consensus, ConsensusEvents } from './consensus/consensus';
import { LeaderPreference, leaderPriorityOf } from './consensus/leader-preference';
import { PeerAddresses } from './consensus/peer-addresses';
import type { DigestCheckpoint, DigestReport } from './consensus/peer-codec';
import type { RollbackDetector } from './consensus/rollback-detector';
import { HistoryRecorder } from './history/history-recorder';
import { BlockTimes } from './log/block-times';
import { Forwarder } from './log/forwarder';
import { SlowRequests } from './log/slow-requests';
import { versionOf } from './membership/configuration-rules';
import { levelBlockBody } from './state/cluster-id';
import { FeatureLevels } from './membership/feature-levels';
import { MembershipService } from './membership/membership-service';
import { PeerInbox } from './peer-inbox';
import { PeriodicTasks } from './periodic-tasks';
import type { EngineOptions } from './options';
import type { EnginePorts, PeerChannel } from './ports';
import { ReadBarrier } from './reads/read-barrier';
import { StateIntegrity } from './state-integrity';
import { LocalPurge } from './state/local-purge';
import { SavedSnapshots } from './saved-snapshots';
import { SnapshotSchedule } from './state/snapshot-schedule';
import { SnapshotTransfers } from './state/snapshot-transfers';
import type { Snapshots } from './state/snapshots';
import { treeOptions } from './state/startup';
import type { Recovered } from './state/startup';
import { FlushScheduler } from './flush-scheduler';
import { WritePath } from './write-path';
import type { BlockEvents } from './write-path';

/**
 * A replica that is a member of a cluster. Routine work is done by the write path, the client services and the periodic tasks. This class
 * wires these three components together and handles the events that affect all of them: a leader change, a membership change, or a
 * replacement of the entire state.
 */
export class LiveReplica implements ConsensusEvents, BlockEvents {
  readonly replica: ReplicaId;
  readonly clients: ClientServices;
  readonly writes: WritePath;
  readonly consensus: Consensus;
  readonly membership: MembershipService;
  readonly savedSnapshots: SavedSnapshots;
  readonly purge: LocalPurge;
  readonly eviction: ClientEviction;
  readonly periodicTasks: PeriodicTasks;
  private readonly turn: FlushScheduler;
  private readonly leader: KnownLeader;
  private readonly barrier: ReadBarrier;
  private readonly levels: FeatureLevels;
  private readonly inbox: PeerInbox;
  readonly preference: LeaderPreference;
  private readonly addresses: PeerAddresses;
  private readonly integrity: StateIntegrity;
  private readonly transfers: SnapshotTransfers;
  readonly snapshots: SnapshotSchedule;
  private readonly recorder: HistoryRecorder | null;
  private stopped = false;
  /**
   * The configuration as of the applied index. It is tracked here because Raft first reports the new commit index, and only then reports
   * that the configuration is committed. A snapshot taken between the two reports would omit the configuration change, and log compaction
   * would then lose the change.
   */
  private committedConfig: ClusterConfig;
  /** The latest configuration reported by Raft, committed or not. */
  private latestConfig: ClusterConfig;

  constructor(
    options: EngineOptions,
    private readonly ports: EnginePorts,
    private readonly recovered: Recovered,
    config: ClusterConfig,
    private readonly stored: Snapshots,
    private readonly rollbackDetector: RollbackDetector,
    /** Called after the state reaches the end of an import from ZooKeeper. */
    private readonly onImportPhaseChanged: () => void,
    /** The membership version that admitted this replica, or 0 if it was admitted before this process started. */
    admittedVersion = 0,
    /** The highest feature level that all initial members support, or 0 if this process did not take part in the bootstrap. */
    bootstrapLevel = 0,
  ) {
    const { clock } = ports;
    const snapshots = stored;
    this.replica = options.replica;
    this.committedConfig = recovered.snapshot?.meta.config ?? config;
    this.addresses = new PeerAddresses(options.replica, options.initialMembers);
    this.leader = new KnownLeader(options.replica, options.electionTimeoutMsMax, clock.nowMs());
    this.turn = new FlushScheduler(clock, () => {
      this.flush();
    });
    this.barrier = this.createReadBarrier();
    const times = new BlockTimes();
    this.clients = this.createClientServices(options, times);
    this.writes = new WritePath(options, ports, recovered, config, bootstrapLevel > 0, this.clients, this.leader, this.turn, times, this);
    this.consensus = this.writes.consensus;
    this.latestConfig = this.consensus.raft.config;
    this.integrity = this.createIntegrity(options, snapshots);
    this.levels = this.createFeatureLevels(options, bootstrapLevel);
    this.membership = this.createMembership(options, bootstrapLevel, admittedVersion);
    this.snapshots = this.createSnapshotSchedule(options, snapshots);
    this.transfers = this.createTransfers(snapshots);
    this.savedSnapshots = this.createSavedSnapshots(options, snapshots);
    this.recorder = this.createRecorder(options, snapshots);
    this.purge = this.createPurge(snapshots);
    this.eviction = new ClientEviction(this.clients, ports.host, this.snapshots);
    this.preference = new LeaderPreference(
      leaderPriorityOf(options.replica, options.preferredLeaders),
      options.electionTimeoutMsMin,
      this.consensus.raft,
    );
    this.inbox = this.createPeerInbox(options);
    this.periodicTasks = this.createPeriodicTasks(options);
    this.start();
  }

  private start(): void {
    this.connectPeers();
    this.recorder?.start();
    this.writes.findEpoch();
    this.periodicTasks.start();
    this.purge.check();
    // Apply the entries known to be committed right away, so that they are readable even without a quorum.
    this.ports.clock.defer(() => {
      if (!this.stopped) this.step({ type: 'tick' });
    });
  }

  /**
   * Passes an input to `consensus`. The field is looked up on each call, so that components constructed before `consensus` can be given
   * this function.
   */
  private readonly step: Consensus['step'] = (input) => {
    this.consensus.step(input);
  };

  private createReadBarrier(): ReadBarrier {
    return new ReadBarrier(
      (token, needsNoIndex) => {
        this.step({ type: 'readIndex', token, needsNoIndex });
      },
      () => this.tree().appliedZxid,
      this.turn.requestFlush,
    );
  }

  private createClientServices(options: EngineOptions, times: BlockTimes): ClientServices {
    const { clock, host } = this.ports;
    const nowMs = (): number => clock.nowMs();
    const slow = new SlowRequests(options.slowRequestMs === 0 ? Infinity : options.slowRequestMs, nowMs, times, (request) => {
      host.observe.slowRequest(request);
    });
    const forwarder = new Forwarder(options.replica, (group) => this.writes.send(group), this.turn.requestFlush, nowMs, slow);
    return new ClientServices(options, this.ports, this.recovered.tree, forwarder, slow, this.barrier, this.leader, this.turn, {
      raft: () => this.consensus.raft,
      step: this.step,
      apply: () => this.writes.apply,
      forwardNow: () => this.writes.forwardNow(),
      isDiverged: () => this.isDiverged,
      onImportPhaseChanged: this.onImportPhaseChanged,
    });
  }

  private createIntegrity(options: EngineOptions, snapshots: Snapshots): StateIntegrity {
    const integrity = new StateIntegrity(this.ports, snapshots, {
      replica: this.replica,
      log: this.recovered.log,
      treeOptions: treeOptions(options),
      tree: () => this.tree(),
      leader: () => this.leader.id,
      voters: () => this.voters(),
      members: () => this.membersWithData(),
      schedule: () => this.snapshots,
      requestRound: (done) => this.barrier.linearizable({ onBarrier: done }),
      step: this.step,
      endClients: (message) => {
        this.periodicTasks.activate();
        this.clients.sessions.discardAllOutput();
        this.clients.endAll(message);
        this.savedSnapshots.endAll(message);
        this.clients.unary.failAll();
        this.membership.failAll();
      },
      discardHistory: (done) => {
        if (this.recorder === null) done();
        else this.recorder.discard(done);
      },
    });
    integrity.onStateLoaded();
    this.writes.apply.onBlockEnd = (): void => integrity.guard.onBlockEnd();
    return integrity;
  }

  private createTransfers(snapshots: Snapshots): SnapshotTransfers {
    const { clock, host } = this.ports;
    const { witnesses } = this.integrity.guard;
    return new SnapshotTransfers({
      tree: () => this.tree(),
      replica: this.replica,
      snapshots,
      schedule: this.snapshots,
      witnesses,
      clock,
      host,
      appliedIndex: () => this.appliedIndex,
      step: this.step,
    });
  }

  private createFeatureLevels(options: EngineOptions, bootstrapLevel: number): FeatureLevels {
    const { clock, host } = this.ports;
    return new FeatureLevels(
      {
        replica: options.replica,
        supported: options.featureLevel,
        tree: () => this.tree(),
        config: () => this.consensus.raft.config,
        hasUnapplied: () => this.writes.apply.hasUnapplied,
        nowMs: () => clock.nowMs(),
        propose: (level) => {
          this.proposeLevel(level);
        },
        warn: (message, fields) => {
          host.log('warn', message, fields);
        },
      },
      bootstrapLevel,
    );
  }

  private proposeLevel(level: number): void {
    this.step({ type: 'propose', count: 1, body: levelBlockBody(level, this.ports.random), blockType: 'level' });
  }

  private createSnapshotSchedule(options: EngineOptions, snapshots: Snapshots): SnapshotSchedule {
    const { clock, host } = this.ports;
    return new SnapshotSchedule(options, snapshots, this.recovered, clock, host, {
      tree: () => this.tree(),
      position: () => this.writes.apply.position,
      isAtBlockEnd: () => this.writes.apply.isAtBlockEnd,
      distances: () => this.consensus.raft.distances,
      appliedBytes: () => this.writes.apply.appliedBytes,
      config: () => this.committedConfig,
      step: this.step,
      diskPressure: () => (this.clients.resources.disk.isReached ? { freeBytes: this.clients.resources.disk.freeBytes ?? 0 } : null),
      isDisputed: () => this.integrity.guard.isDisputed,
      hasOlderVoter: () => this.integrity.sampler.hasOlderVoter,
      setApplyPaused: (paused) => {
        this.writes.apply.setPaused(paused);
      },
      replaceState: (replaced, meta) => {
        this.replaceState(replaced, meta);
      },
    });
  }

  private createSavedSnapshots(options: EngineOptions, snapshots: Snapshots): SavedSnapshots {
    const { clock, host } = this.ports;
    return new SavedSnapshots({
      clusterName: options.clusterName,
      lineage: this.recovered.log.lineage,
      unary: this.clients.unary,
      schedule: this.snapshots,
      snapshots,
      clock,
      host,
      tree: () => this.tree(),
      leaderlessMs: () => this.leader.leaderlessMs(clock.nowMs()),
      unconfirmedMs: () => this.integrity.confirmation.waitingMs,
    });
  }

  private createRecorder(options: EngineOptions, snapshots: Snapshots): HistoryRecorder | null {
    const { clock, diskSpace, history: store, host } = this.ports;
    if (store === undefined) return null;
    const recorder = new HistoryRecorder({
      store,
      incarnation: this.recovered.incarnation,
      logStore: this.recovered.log,
      apply: this.writes.apply,
      snapshots,
      schedule: this.snapshots,
      clock,
      log: (level, message, fields) => {
        host.log(level, message, fields);
      },
      diskSpace,
      diskReserveBytes: options.diskReserveBytes,
      tree: () => this.tree(),
      snapshotBytes: () => this.clients.resources.memory.liveBytes,
      isDisputed: () => this.integrity.guard.isDisputed,
    });
    snapshots.beforeCompletion = (proceed): void => {
      recorder.sync(proceed);
    };
    this.clients.resources.disk.reclaimableBytes = (): number => store.reclaimableBytes;
    return recorder;
  }

  private createPurge(snapshots: Snapshots): LocalPurge {
    const { clock, history, host } = this.ports;
    return new LocalPurge({
      history,
      log: this.recovered.log,
      snapshots,
      schedule: this.snapshots,
      clock,
      host,
      tree: () => this.tree(),
      isDiverged: () => this.isDiverged,
    });
  }

  private createPeriodicTasks(options: EngineOptions): PeriodicTasks {
    return new PeriodicTasks(options, this.ports, this.recovered, {
      clients: this.clients,
      writes: this.writes,
      membership: this.membership,
      leader: this.leader,
      checkLag: (nowMs) => this.checkLag(nowMs),
      rollbackDetector: this.rollbackDetector,
      recorder: this.recorder,
      integrity: this.integrity,
      preference: this.preference,
      checkPeers: (nowMs) => {
        if (this.addresses.hasExpiredGrace(nowMs)) this.connectPeers();
      },
      requestFlush: this.turn.requestFlush,
    });
  }

  private createMembership(options: EngineOptions, bootstrapLevel: number, admittedVersion: number): MembershipService {
    const { clock, host, random, transport } = this.ports;
    return new MembershipService(
      {
        replica: options.replica,
        incarnation: this.recovered.incarnation,
        lineage: this.recovered.log.lineage,
        levelSupported: options.featureLevel,
        bootstrapLevel,
        blockerOfLevel: (level) => this.levels.blockerOf(level),
        proposeLevel: (level) => {
          this.proposeLevel(level);
        },
        barrier: this.barrier,
        transport,
        unary: this.clients.unary,
        log: (level, message, fields) => {
          host.log(level, message, fields);
        },
        raft: () => this.consensus.raft,
        step: this.step,
        leaderId: () => this.leader.id,
        isReadyLeader: () => this.leader.isReadyLeader,
        tree: () => this.tree(),
        appliedIndex: () => this.appliedIndex,
        committedConfig: () => this.committedConfig,
        leaderlessMs: () => this.leader.leaderlessMs(clock.nowMs()),
        onAddressesAnnounced: (version, config) => {
          this.addresses.onAnnounced(version, config);
          this.connectPeers();
        },
        keepConnected: (peer, untilMs) => {
          this.addresses.keepConnected(peer, untilMs);
          this.connectPeers();
        },
        addressOf: (peer) => this.addresses.currentAddressOf(peer),
        onRemoved: () => {
          this.eviction.onRemoved();
          this.savedSnapshots.endAll(REMOVED);
        },
        random: () => random.next(),
        nowMs: () => clock.nowMs(),
        defer: (run) => {
          this.turn.defer(run);
        },
      },
      this.recovered.epoch,
      admittedVersion,
    );
  }

  private createPeerInbox(options: EngineOptions): PeerInbox {
    const { clock, host, transport } = this.ports;
    return new PeerInbox({
      consensus: this.consensus,
      forwarder: this.clients.forwarder,
      proposer: this.writes.proposer,
      clocks: this.writes.voterClocks,
      sessions: this.clients.sessions,
      pressure: this.clients.pressure,
      integrity: this.integrity,
      transfers: this.transfers,
      membership: this.membership,
      values: this.clients.delivery.values,
      levels: this.levels,
      preference: this.preference,
      levelSupported: options.featureLevel,
      transport,
      log: (level, message, fields) => {
        host.log(level, message, fields);
      },
      onMembershipMessage: () => this.periodicTasks.activate(),
      accept: (group) => this.writes.accept(group),
      leader: () => this.leader.id,
      appliedIndex: () => this.appliedIndex,
      isReadyLeader: () => this.leader.isReadyLeader,
      onTransfer: (term) => {
        this.clients.lag.onTransfer();
        this.leader.transferTerm = term;
      },
      onHeartbeat: (commitIndex, progress) => {
        const nowMs = clock.nowMs();
        this.clients.freshness.touch(nowMs);
        this.clients.lag.onHeartbeat(commitIndex, progress);
        this.checkLag(nowMs);
      },
      onLeaderContact: () => {
        this.leader.lastContactMs = clock.nowMs();
      },
      nowMs: () => clock.nowMs(),
      requestFlush: this.turn.requestFlush,
    });
  }

  /** Sends everything that accumulated during this tick, in one batch per destination. */
  private flush(): void {
    const { barrier, clients, writes } = this;
    const nowMs = this.ports.clock.nowMs();
    writes.resend(nowMs);
    clients.fairness.endTick(nowMs);
    clients.endTurn();
    clients.forwarder.flush(nowMs);
    if (clients.forwarder.pendingCount > 0) this.periodicTasks.activate();
    barrier.flush();
    writes.proposer.pump();
    this.consensus.busy.poll();
    clients.frames.flush(clients.nowMsOfClock);
    if (clients.frames.isWaiting) this.turn.requestFlush();
    // Send commit notices after the responses to local clients, so that those clients do not wait.
    this.consensus.sendCommitNotices();
    writes.delivery.onFramesSent();
    this.consensus.busy.poll();
    clients.watchStreams.flush(nowMs);
    this.consensus.busy.poll();
    clients.traffic.report(this.ports.host.observe, nowMs, clients.forwarder.pendingCount > 0);
  }

  /** Sends clients away if this replica has stopped keeping up, and accepts them again once it has caught up. */
  private checkLag(nowMs: number): void {
    const { forwarder, lag, sessions } = this.clients;
    const { role, commitIndex, leaderCommit } = this.consensus.raft;
    if (forwarder.pendingCount === 0) lag.onForwardsSettled();
    if (role === 'leader') lag.onLeading(this.consensus.progress.pendingMs);
    const highestCommit = Math.max(commitIndex, leaderCommit, this.consensus.progress.peerCommitIndex);
    lag.evaluate(role === 'leader', highestCommit, this.appliedIndex, forwarder.queueDelayMs, sessions.hostedCount);
    this.consensus.progress.forwardDelayMs = Math.max(0, forwarder.oldestSentMsAgo(nowMs) - lag.explainedMs);
    this.eviction.check(nowMs, this.leader.isServing);
  }

  // Peer events.

  onPeerMessage(from: ReplicaId, channel: PeerChannel, bytes: Uint8Array, incarnation: string): void {
    if (channel !== 'control') this.periodicTasks.activate();
    if (!this.stopped) this.inbox.take(from, channel, bytes, incarnation);
  }

  /** Handles a message from a process that uses a peer's ID but has not been accepted as that peer. */
  onUnverifiedMessage(from: ReplicaId, bytes: Uint8Array, incarnation: string): void {
    if (!this.stopped) this.inbox.takeUnverified(from, bytes, incarnation);
  }

  onPeerConnected(peer: ReplicaId): void {
    if (peer === this.leader.id) this.writes.resendLater();
  }

  onPeerReset(peer: ReplicaId): void {
    this.integrity.guard.forgetPeer(peer);
    if (!this.stopped) this.consensus.step({ type: 'peerReset', peer });
  }

  reconnectPeers(): void {
    this.ports.transport.setPeers([]);
    this.connectPeers();
  }

  private connectPeers(): void {
    const { raft } = this.consensus;
    this.addresses.onVersionReached(versionOf(this.tree()));
    this.ports.transport.setPeers(this.addresses.of(raft.config, this.committedConfig, this.leader.id, this.ports.clock.nowMs()));
  }

  private voters(): readonly ReplicaId[] {
    return votersOf(this.consensus.raft.config);
  }

  private membersWithData(): readonly ReplicaId[] {
    return this.consensus.raft.config.members.filter(({ voter, incarnation }) => voter || incarnation !== '').map(({ id }) => id);
  }

  // Leader changes.

  onRoleChanged(role: Role, term: number, leader: ReplicaId | null, ready: boolean): void {
    const { clients, ports, writes } = this;
    const nowMs = ports.clock.nowMs();
    const isLeader = role === 'leader';
    const wasLeader = this.leader.id === this.replica;
    const leaderChanged = leader !== this.leader.id;
    this.leader.id = leader;
    clients.lag.onRoleChanged(term, leaderChanged);
    this.periodicTasks.activate();
    if (leader !== null) this.rollbackDetector.onLed(leader, term);
    if (isLeader !== wasLeader) writes.proposer.reset();
    if (isLeader && !wasLeader) writes.logClock.beginLeading(this.consensus.raft.lastIndex);
    if (!isLeader) writes.logClock.endLeading();
    // Set the feature level of a new cluster. This must happen before any client write can enter the log.
    if (isLeader && !wasLeader) this.levels.beginNewCluster();
    if (isLeader && ready && !this.leader.isReadyLeader) {
      clients.sessions.beginLeading(this.consensus.raft.commitIndex);
      this.periodicTasks.beginLeading();
    }
    if (!isLeader) {
      this.rollbackDetector.endLeading();
      clients.sessions.endLeading();
      this.periodicTasks.endLeading();
    }
    this.leader.isReadyLeader = isLeader && ready;
    if (leaderChanged) {
      this.membership.onLeaderChanged();
      this.leader.lastContactMs = nowMs;
      this.integrity.sampler.onLeaderChanged();
      this.connectPeers();
    }
    this.leader.evaluate(nowMs, clients.sessions);
    if (isLeader ? ready : leader !== null) clients.freshness.touch(nowMs);
    if (leaderChanged) {
      ports.host.log(
        'info',
        leader === null ? 'no leader' : isLeader ? 'this replica is now the leader' : `replica ${leader} is now the leader`,
        { term },
      );
      clients.reports.onLeaderChanged();
      if (leader !== null) {
        if (this.leader.hasSeenLeader) ports.host.observe.leaderChanged(term === this.leader.transferTerm);
        this.leader.hasSeenLeader = true;
        writes.resendLater();
      }
    }
    this.barrier.retry();
    this.turn.requestFlush();
  }

  onReadReady(token: number, index: number | null): void {
    this.barrier.onReady(token, index);
  }

  // Membership and feature level changes.

  onConfigChanged(config: ClusterConfig): void {
    for (const { id, incarnation } of this.latestConfig.members) {
      if (!config.members.some((member) => member.id === id && member.incarnation === incarnation)) this.writes.proposer.drop(id);
    }
    this.latestConfig = config;
    this.connectPeers();
  }

  onConfigApplied(config: ClusterConfig, index: number, term: number): void {
    const before = this.committedConfig;
    this.committedConfig = config;
    this.membership.onConfigApplied(before, config, index, term);
    this.connectPeers();
  }

  onLevelApplied(index: number, term: number): void {
    const { featureLevel, clusterId } = this.tree();
    this.ports.host.log('info', 'the cluster feature level was set', { featureLevel, ...(clusterId !== '' && { clusterId }) });
    this.membership.onLevelApplied(this.committedConfig, index, term);
  }

  // State and snapshots.

  tree(): TreeApi {
    return this.clients.tree();
  }

  onBlocksApplied(durationMs: number): void {
    this.periodicTasks.activate();
    this.membership.onProgress();
    this.snapshots.onApplied(durationMs);
    this.purge.check();
  }

  onStoreChunk(from: ReplicaId, meta: SnapshotMeta, chunk: number, chunks: number, data: Uint8Array): void {
    this.eviction.onSnapshotChunk(this.ports.clock.nowMs());
    this.purge.onSnapshotChunk(meta.index);
    this.transfers.storeChunk(from, meta, chunk, chunks, data);
  }

  onLoadChunk(peer: ReplicaId, lastIndex: number, chunk: number): void {
    this.transfers.loadChunk(peer, lastIndex, chunk);
  }

  onInstallSnapshot(from: ReplicaId, meta: SnapshotMeta): void {
    this.transfers.install(from, meta);
  }

  private replaceState(tree: TreeApi, meta: SnapshotMeta): void {
    this.committedConfig = meta.config;
    this.writes.replaceState(tree, meta);
    this.integrity.onStateLoaded();
    this.recorder?.onStateReplaced();
    this.eviction.onSnapshotInstalled();
    this.membership.onSnapshot();
    this.purge.check();
    this.connectPeers();
  }

  digestReport(): DigestReport {
    return this.integrity.sampler.report();
  }

  digestSamples(): DigestSamples {
    return this.integrity.sampler.samples();
  }

  provenanceOf(snapshotIndex: number): Provenance {
    return this.stored.provenanceOf(snapshotIndex);
  }

  // Status.

  /** True if the state is known to have diverged. A diverged replica serves no clients. */
  get isDiverged(): boolean {
    return this.integrity.divergence.isDiverged;
  }

  /** True if the replica has a leader, has caught up with it, and is not being rebuilt. */
  get isReady(): boolean {
    if (this.stopped || this.isDiverged || !this.leader.isServing || this.snapshots.isInstalling) return false;
    if (this.membership.isRemoved || this.eviction.cause !== null) return false;
    // A new cluster's ID commits just after the first leader's no-op entry. Wait for it, so that the first client sees the ID.
    if (this.tree().lastTimeMs === 0 && this.writes.apply.hasUnappliedClusterId) return false;
    // A replica that is only as stale as the leader stays ready, because overload would otherwise make all replicas unready.
    return this.clients.freshness.isFresh(this.ports.clock.nowMs());
  }

  get config(): ClusterConfig {
    return this.committedConfig;
  }

  get appliedIndex(): number {
    return this.writes.apply.appliedIndex;
  }

  get digest(): DigestCheckpoint {
    return { zxid: this.tree().appliedZxid, digest: this.tree().digest() };
  }

  get waitingBytes(): number {
    return this.writes.proposer.bytesWaiting + this.writes.apply.heldBytes;
  }

  get leaderKnown(): ReplicaId | null {
    return this.leader.id;
  }

  /** The current term if this replica is the leader, otherwise 0. */
  get ledTerm(): number {
    const { raft } = this.consensus;
    return raft.role === 'leader' ? raft.term : 0;
  }

  /**
   * Closes the log during graceful shutdown, after pending writes finish and the tail marker (a separate record of where the log ends) is
   * updated.
   */
  closeLog(done: () => void): void {
    const { log } = this.recovered;
    log.noteCommitted(this.appliedIndex);
    log.writeCommitted();
    log.close(() => log.syncTailMarker(done));
  }

  stop(): void {
    this.stopped = true;
    this.turn.stop();
    this.savedSnapshots.endAll('this replica is shutting down');
    this.clients.stop();
    this.membership.failAll();
    this.purge.stop();
    this.snapshots.stop();
    this.recorder?.stop();
    this.consensus.stop();
    this.periodicTasks.stop();
  }
}
