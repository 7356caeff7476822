import type { ClusterConfig, Member, ReplicaId } from '@grove/raft';
import { decodeConfig, encodeConfig, type BootstrapDecision, type LogStore } from '@grove/storage';
import { BOOTSTRAP_LINEAGE, encodeControl, type ControlMessage, type Lineage } from '@grove/wire';
import type { EngineOptions } from '../options';
import type { Clock, Host, PeerTransport, TimerHandle } from '../ports';
import { bootstrapSettingsOf, differenceFrom, type Probe } from './bootstrap-settings';

type ProbeReply = Extract<ControlMessage, { type: 'probeReply' }>;

/** Interval at which a replica without a cluster probes its peers. */
const PROBE_INTERVAL_MS = 50;
/** A peer is forgotten after this many intervals without a probe, because it has stopped or no longer lists this replica. */
const SILENT_ROUNDS_MAX = 40;
/** A replica without a cluster logs the peers that it is waiting for. The interval doubles, so that the cause does not scroll away. */
const LOG_INTERVAL_MS_MIN = 5_000;
const LOG_INTERVAL_MS_MAX = 5 * 60_000;
const NEEDS_INIT =
  'for a new cluster, start every replica in --members with that same list, and run `grove init`. If the cluster existed and its data is lost, recover it instead: see `grove-replica recover --help`';

/**
 * Bootstraps or joins a cluster for a replica with an empty data directory.
 *
 * Empty directories may mean lost data, so a replica bootstraps only if `initialize` or `--form` permits it, and only after ALL initial
 * members have reported empty data directories. It then knows the incarnation (data directory ID) of every member, and no existing data can
 * be overlooked. Its settings must also agree with those of every replica that would be a member by either one's list. The other members
 * join when they find their incarnations in its reply to a probe, and store its decision.
 *
 * If a cluster already exists, the replica waits until a configuration entry admits its new incarnation as a learner. The replica must not
 * resume as a voter, because it has lost the votes and acknowledgements that were stored in its old data directory.
 */
export class Bootstrap {
  /** The latest probe of each running replica, including this one, and the round in which it arrived. */
  private readonly probes = new Map<ReplicaId, Probe & { readonly round: number }>();
  private round = 0;
  private timer: TimerHandle | null = null;
  private finished = false;
  /** The replicas that have replied as members of an existing cluster. */
  private readonly membersWithData = new Set<ReplicaId>();
  /** Addresses to probe, by replica ID: the initial members, plus members learned from replies. */
  private readonly probeTargets = new Map<ReplicaId, string>();
  /** The challenge number received from each leader. This replica echoes it so that the leader can verify this replica's address. */
  private readonly challenges = new Map<ReplicaId, number>();
  /** Version of the newest membership received. */
  private version = 0;
  /** The voters of that membership. */
  private voters: readonly Member[] = [];
  private initialMembers = this.options.initialMembers;
  private isPermitted = this.options.form && !this.options.joinsOnly;
  private lastLoggedMs = 0;
  private logIntervalMs = LOG_INTERVAL_MS_MIN;
  /** The last difference between the replicas' settings that was logged. */
  private loggedDifference: string | null = null;

  constructor(
    private readonly options: EngineOptions,
    private readonly incarnation: string,
    /** False if this replica was a member before, or knows that a cluster exists. */
    private mayBootstrap: boolean,
    private readonly clock: Clock,
    private readonly transport: PeerTransport,
    private readonly host: Host,
    /** `version` is the membership version that admitted this replica, or 0 for a bootstrap. Only initial members get a `decision`. */
    private readonly onFormed: (config: ClusterConfig, version: number, decision: BootstrapDecision | null, lineage: Lineage) => void,
  ) {}

  begin(): void {
    this.lastLoggedMs = this.clock.nowMs();
    for (const { id, peerAddress } of this.options.initialMembers) if (id !== this.options.replica) this.probeTargets.set(id, peerAddress);
    if (this.isNewCluster && !this.isPermitted)
      this.host.log('info', `the data directory is empty, so this replica waits to join a cluster; ${NEEDS_INIT}`);
    this.connect();
    this.sendProbes();
  }

  /** See `EngineApi.initialize`. */
  initialize(members?: EngineOptions['initialMembers'], expected: readonly ReplicaId[] = []): string | null {
    const { isPod = false, joinsOnly, startsClosed, superuserDigest, superuserX509 } = this.options;
    if (this.finished || !this.mayBootstrap)
      return 'this replica has been a member of a cluster, or has found one; to start a new cluster, restart all replicas with empty data directories';
    if (members === undefined && isPod)
      return 'a StatefulSet initializes itself, and only once; see docs/operations/kubernetes.md#initialization';
    const joiner = members === undefined && joinsOnly ? this.options.replica : this.joiner;
    if (joiner !== undefined)
      return `replica ${joiner} has --join (GROVE_JOIN), so it only joins an existing cluster; for a new cluster, restart it without that setting`;
    const difference = this.differenceAmong(members ?? this.initialMembers);
    if (difference !== null) return difference;
    const omitted = expected.find((id) => !isListed(members ?? this.initialMembers, id));
    if (omitted !== undefined)
      return `replica ${omitted} is running, but --members of replica ${this.options.replica} omits it; restart the replicas with the same list, or remove replica ${omitted} from the endpoints`;
    if (startsClosed && superuserDigest === '' && superuserX509 === '')
      return 'a cluster with TLS starts closed, so it needs a superuser; restart the replicas with --superuser-x509 or --superuser-digest';
    this.isPermitted = true;
    this.initialMembers = members ?? this.initialMembers;
    for (const { id, peerAddress } of this.initialMembers) if (id !== this.options.replica) this.probeTargets.set(id, peerAddress);
    this.connect();
    this.bootstrapIfAllSeen();
    return null;
  }

  private get joiner(): ReplicaId | undefined {
    return this.initialMembers.find(({ id }) => this.probes.get(id)?.joinsOnly === true)?.id;
  }

  /** A peer that is not among `members` counts too, because its probes show that it lists this replica. It may be waiting to join, though. */
  private differenceAmong(members: EngineOptions['initialMembers']): string | null {
    for (const probe of [...this.probes.values()].sort((a, b) => a.replica - b.replica)) {
      const isInitial = isListed(members, probe.replica) || (!probe.joinsOnly && this.options.isPod !== true);
      const difference = isInitial ? differenceFrom(this.options, probe) : null;
      if (difference !== null) return difference;
    }
    return null;
  }

  /** True if this replica may be about to become an initial member of a new cluster. */
  private get isNewCluster(): boolean {
    return this.mayBootstrap && (this.isPermitted || !this.options.joinsOnly);
  }

  /** True once a cluster exists: it has replied, or this replica has just bootstrapped it. */
  get hasFoundCluster(): boolean {
    return this.membersWithData.size > 0 || this.finished;
  }

  /** The initial members that must still start before a new cluster is bootstrapped. Empty if this replica can only join a cluster. */
  get missingInitialMembers(): EngineOptions['initialMembers'] {
    return this.isNewCluster ? this.unseenMembers() : [];
  }

  private unseenMembers(): EngineOptions['initialMembers'] {
    return this.initialMembers.filter((member) => !this.probes.has(member.id));
  }

  stop(): void {
    this.finished = true;
    if (this.timer !== null) this.clock.clearTimer(this.timer);
  }

  private get ownProbe(): Probe {
    const { options, incarnation } = this;
    const { replica, featureLevel } = options;
    const { peerAddress = '', clientAddress = '' } = options.initialMembers.find(({ id }) => id === replica) ?? {};
    // Pods do not bootstrap by themselves, but their first pod includes them.
    const joinsOnly = options.joinsOnly && options.isPod !== true;
    const settings = bootstrapSettingsOf(options);
    return { type: 'probe', replica, incarnation, peerAddress, clientAddress, proof: 0, featureLevel, joinsOnly, settings };
  }

  private sendProbes(): void {
    this.round += 1;
    for (const [id, { round }] of this.probes) if (this.round - round > SILENT_ROUNDS_MAX) this.probes.delete(id);
    const probe = this.ownProbe;
    this.onProbe(probe.replica, probe);
    if (this.finished) return;
    for (const id of this.probeTargets.keys())
      this.transport.send(id, 'control', encodeControl({ ...probe, proof: this.challenges.get(id) ?? 0 }));
    const nowMs = this.clock.nowMs();
    if (nowMs - this.lastLoggedMs >= this.logIntervalMs) {
      this.logIntervalMs = Math.min(2 * this.logIntervalMs, LOG_INTERVAL_MS_MAX);
      this.lastLoggedMs = nowMs;
      this.logWait();
    }
    this.timer = this.clock.setTimer(PROBE_INTERVAL_MS, () => {
      this.sendProbes();
    });
  }

  private logWait(): void {
    const missing = this.unseenMembers()
      .filter(({ id }) => !this.membersWithData.has(id))
      .map(({ id, peerAddress }) => `${id} (${peerAddress})`);
    const empty = this.voters.filter(
      ({ id, incarnation }) => !this.membersWithData.has(id) && (this.probes.get(id)?.incarnation ?? incarnation) !== incarnation,
    );
    if (empty.length > 0 && 2 * empty.length >= this.voters.length) {
      this.host.log('warn', 'a peer has the data of an existing cluster, but too many of its voters have none to elect a leader', {
        withData: [...this.membersWithData].sort().join(', '),
        empty: empty.map(({ id }) => id).join(', '),
        remedy:
          'if the empty replicas have the wrong --data-dir, correct it. If their data is lost, see `grove-replica recover --help`. If you want a new cluster, move the leftover data away and restart all replicas',
      });
      return;
    }
    const peers = missing.join(', ') || 'none';
    this.host.log('info', `waiting to bootstrap or join a cluster; peers not seen yet: ${peers} (${this.advice()})`);
  }

  advice(): string {
    if (this.options.isPod === true)
      return 'a new cluster needs all of its pods, and an existing cluster needs a leader to admit this pod. If all volumes were lost, no new cluster starts by itself; see docs/operations/kubernetes.md#initialization';
    const joining =
      'to join an existing cluster, this replica must be a member and run at its registered address; see `grove member add` and `grove member move`';
    if (this.isNewCluster)
      return `${this.isPermitted ? 'a new cluster needs every replica in --members to run with that same list, and without --join' : NEEDS_INIT}; ${joining}`;
    return this.hasFoundCluster ? joining : `${joining}. If no replica has the cluster's data, see \`grove-replica recover --help\``;
  }

  onProbe(from: ReplicaId, probe: Probe): void {
    if (probe.replica !== from) return;
    this.probes.set(from, { ...probe, round: this.round });
    this.bootstrapIfAllSeen();
  }

  onProbeReply(reply: ProbeReply): void {
    if (this.finished || !reply.formed) return;
    this.mayBootstrap = false;
    this.membersWithData.add(reply.replica);
    if (reply.challenge !== 0) this.challenges.set(reply.replica, reply.challenge);
    const config = decodeConfig(reply.initialConfig);
    // Check whether the configuration lists this replica with its current incarnation (data directory ID). It is listed as a voter after a
    // bootstrap, and as a learner otherwise.
    if (config?.members.some((member) => member.id === this.options.replica && member.incarnation === this.incarnation) === true) {
      // The replies of 0.6.0 have only the level.
      const decision = { featureLevel: reply.featureLevel, isClosed: reply.closed ?? this.options.startsClosed };
      this.finish(config, reply.version, reply.version === 0 && reply.featureLevel > 0 ? decision : null, {
        id: reply.lineageId,
        earlierIds: reply.earlierLineageIds,
      });
    } else if (config !== null) this.addProbeTargets(config, reply.version);
  }

  /**
   * Adds the reported members to the probe list, because the configured initial members may be outdated. Membership versions older than the
   * newest one received are ignored.
   */
  private addProbeTargets(config: ClusterConfig, version: number): void {
    if (version < this.version) return;
    this.version = version;
    this.voters = config.members.filter(({ voter }) => voter);
    let isNew = false;
    for (const { id, peerAddress } of config.members) {
      if (id === this.options.replica || this.probeTargets.get(id) === peerAddress) continue;
      this.probeTargets.set(id, peerAddress);
      isNew = true;
    }
    if (!isNew) return;
    this.warnIfReaddressed(config);
    this.connect();
  }

  /** Explains in advance why this replica dials other addresses than those in its settings. */
  private warnIfReaddressed({ members }: ClusterConfig): void {
    const { replica, initialMembers, moves = [] } = this.options;
    const differing = members.filter(
      ({ id, peerAddress }) => id !== replica && initialMembers.some((each) => each.id === id && each.peerAddress !== peerAddress),
    );
    const isCovered = differing.every(({ id, peerAddress }) => moves.some((move) => move.id === id && move.from === peerAddress));
    if (isCovered || this.options.isPod === true) return;
    const stored = differing.map(({ id, peerAddress, clientAddress }) => `${id}=${peerAddress}/${clientAddress}`).join(',');
    this.host.log('warn', 'the cluster has stored other addresses than those in --members', {
      stored,
      remedy: `if the other replicas run with --previous-members, this replica needs it too: --previous-members ${stored}. Otherwise, update --members`,
    });
  }

  private connect(): void {
    this.transport.setPeers([...this.probeTargets].map(([id, address]) => ({ id, address })));
  }

  private bootstrapIfAllSeen(): void {
    if (this.finished || !this.isNewCluster) return;
    const difference = this.differenceAmong(this.initialMembers);
    if (difference !== null && difference !== this.loggedDifference) this.host.log('warn', `cannot bootstrap a cluster: ${difference}`);
    this.loggedDifference = difference;
    if (this.unseenMembers().length > 0) return;
    const probes = this.initialMembers.flatMap(({ id }) => this.probes.get(id) ?? []).sort((a, b) => a.replica - b.replica);
    const members = probes.map(({ replica: id, incarnation, peerAddress, clientAddress }) => ({
      id,
      incarnation,
      voter: true,
      peerAddress,
      clientAddress,
    }));
    const unreachable = members.filter((member) => isUnreachable(member, members));
    if (unreachable.length === 0 && difference === null && this.isPermitted && this.joiner === undefined) {
      const featureLevel = Math.min(...probes.map((probe) => probe.featureLevel));
      this.finish({ members }, 0, { featureLevel, isClosed: this.options.startsClosed });
    }
    for (const member of unreachable) this.failIfListed(member);
  }

  /** Exits if this replica's own settings have the unusable address. Otherwise, it waits for the peer to restart with a corrected one. */
  private failIfListed({ id, peerAddress }: Member): void {
    if (this.finished || !this.initialMembers.some((listed) => listed.id === id && listed.peerAddress === peerAddress)) return;
    this.stop();
    this.host.fatal(
      `cannot bootstrap a cluster: --members lists replica ${id} at ${peerAddress}, where the others cannot reach it. List it at the address that they use, so that all replicas have the same --members. To listen on all interfaces, use --listen-host.`,
      null,
    );
  }

  private finish(config: ClusterConfig, version: number, decision: BootstrapDecision | null, lineage = BOOTSTRAP_LINEAGE): void {
    this.stop();
    this.onFormed(config, version, decision, lineage);
  }
}

function isListed(members: EngineOptions['initialMembers'], replica: ReplicaId): boolean {
  return members.some(({ id }) => id === replica);
}

/**
 * Returns true if the member has a wildcard address, at which a peer on the same port would reach only itself. A new cluster must not store
 * such an address. It is harmless in a replica that joins, because the cluster keeps the address that it has stored.
 */
function isUnreachable(member: Member, members: readonly Member[]): boolean {
  const port = /^(?:0\.0\.0\.0|\[::\])(:\d+)$/.exec(member.peerAddress)?.[1];
  return port !== undefined && members.some((other) => other !== member && other.peerAddress.endsWith(port));
}

/** Encodes a cluster member's reply to a probe, with a committed configuration and its version (log position). */
export function probeReply(
  replica: ReplicaId,
  incarnation: string,
  config: ClusterConfig,
  version: number,
  challenge: number,
  { bootstrapDecision: decision, lineage }: Pick<LogStore, 'bootstrapDecision' | 'lineage'>,
): Uint8Array {
  const initialConfig = encodeConfig(config);
  return encodeControl({
    type: 'probeReply',
    replica,
    incarnation,
    formed: true,
    initialConfig,
    version,
    challenge,
    featureLevel: decision?.featureLevel ?? 0,
    ...(decision !== null && { closed: decision.isClosed }),
    lineageId: lineage.id,
    earlierLineageIds: lineage.earlierIds,
  });
}
