import { electorateOf, isQuorum, type ClusterConfig, type ReplicaId } from '@grove/raft';
import { decodeConfig } from '@grove/storage';
import { decodeMessage, encodeControl, encodeMembershipChange, type ControlMessage } from '@grove/wire';
import type { EngineOptions } from '../options';
import type { EnginePorts, TimerHandle } from '../ports';
import type { Recovered } from './startup';

/** A leader accepts a member's report of its supported feature level for 2 s. */
const POLL_MS = 500;
/** A dry run of a raise to level 1 changes nothing, and its reply has the cluster's level. */
const LEVEL_QUERY = { version: null, joining: [], leaving: [], members: null, featureLevel: 1, dryRun: true };

/** Returns the cause and the remedies for a replica that cannot serve because its cluster is at `level`. */
export function levelTooLow(level: number, featureLevelMin: number): string {
  return (
    `the data is at feature level ${Math.max(1, level)}, but this version requires level ${featureLevelMin}. ` +
    `If the other replicas run 0.6.0, run \`grove member raise ${featureLevelMin}\`; this replica then joins them. ` +
    'If they are older, or have no quorum or no superuser, stop all replicas, and start them all with this version. ' +
    'Neither can be undone, so first save a backup, or copy the data directories while all replicas are stopped'
  );
}

/** Returns the feature level that a data directory has recorded, or null if it holds no log entries. */
export function storedLevel({ log, tree }: Recovered): number | null {
  return log.logEnd.index === 0 ? null : Math.max(log.level, tree.featureLevel);
}

/**
 * Keeps a replica whose data is below the minimum feature level out of Raft, because as a leader it would raise the level irreversibly.
 * The replica neither votes nor appends, so its previous version can still open the data. The gate opens in two cases:
 *
 * - The leader reports that the cluster has reached the level. A raise needs a report from every member, so the gate sends those.
 * - The operator has upgraded the whole cluster: a quorum runs this version, and no member was last seen with an older one.
 *   The crash of an old replica therefore causes no raise.
 */
export class UpgradeGate {
  readonly problem: string;
  private config: ClusterConfig;
  /** The version of the newest membership that a leader has announced. */
  private version = 0;
  private leader: { readonly id: ReplicaId; readonly term: number } | null = null;
  private readonly olderReplicas = new Set<ReplicaId>();
  private timer: TimerHandle | null = null;
  private isIdentifying = false;
  private isStopped = false;
  private loggedState = '';

  constructor(
    private readonly options: EngineOptions,
    private readonly ports: Pick<EnginePorts, 'clock' | 'host' | 'transport'>,
    recovered: Recovered,
    startConfig: ClusterConfig,
    private readonly onOpen: () => void,
  ) {
    this.problem = levelTooLow(storedLevel(recovered) ?? 0, options.featureLevelMin);
    const { blocks, snapshot } = recovered;
    this.config = blocks.filter(({ type }) => type === 'config').at(-1)?.config ?? snapshot?.meta.config ?? startConfig;
  }

  begin(): void {
    this.connect();
    this.poll();
  }

  stop(): void {
    this.isStopped = true;
    if (this.timer !== null) this.ports.clock.clearTimer(this.timer);
  }

  onMessage(from: ReplicaId, message: ControlMessage): void {
    if (message.type === 'heartbeat') this.leader = { id: from, term: message.term };
    else if (message.type === 'membershipChangeReply' && message.dryRun.length > 0) {
      if ((decodeMessage('ChangeMembersResponse', message.dryRun)?.featureLevel ?? 0) >= this.options.featureLevelMin) this.open();
    } else if (message.type === 'probeReply' && message.version > this.version) {
      this.version = message.version;
      this.config = decodeConfig(message.initialConfig) ?? this.config;
      this.connect();
    }
  }

  private get peers(): ClusterConfig['members'] {
    return this.config.members.filter(({ id }) => id !== this.options.replica);
  }

  private connect(): void {
    this.ports.transport.setPeers(this.peers.map(({ id, peerAddress }) => ({ id, address: peerAddress })));
  }

  private poll(): void {
    this.timer = this.ports.clock.setTimer(POLL_MS, () => this.poll());
    if (this.leader !== null) {
      const { id, term } = this.leader;
      const { featureLevel } = this.options;
      const report = { term, round: 0, sessionIds: [], valuesWanted: false, commitsDelayable: true, featureLevel, pressureFlags: 0 };
      const change = encodeMembershipChange(LEVEL_QUERY, null);
      this.ports.transport.send(id, 'control', encodeControl({ type: 'sessionReport', ...report }));
      this.ports.transport.send(id, 'control', encodeControl({ type: 'membershipChange', term, token: 0, change }));
    }
    if (!this.isIdentifying) this.identifyPeers();
  }

  private identifyPeers(): void {
    const { peers } = this;
    const unreachable: ReplicaId[] = [];
    let left = peers.length;
    this.isIdentifying = left > 0;
    if (left === 0) this.open();
    for (const { id } of peers) {
      this.ports.transport.identify(id, (identity) => {
        if (identity === null) unreachable.push(id);
        else if ((identity.featureLevelMin ?? 0) < this.options.featureLevelMin) this.olderReplicas.add(id);
        else this.olderReplicas.delete(id);
        left -= 1;
        if (left > 0 || this.isStopped) return;
        this.isIdentifying = false;
        const older = peers.map((peer) => peer.id).filter((peer) => this.olderReplicas.has(peer));
        const isUpgraded = (voter: ReplicaId): boolean =>
          voter === this.options.replica || (peers.some((peer) => peer.id === voter) && !unreachable.includes(voter));
        if (older.length === 0 && isQuorum(electorateOf(this.config), isUpgraded)) this.open();
        else this.logWait(older.sort().join(', '), unreachable.sort().join(', '));
      });
    }
  }

  private logWait(olderReplicas: string, unreachableReplicas: string): void {
    const state = `${olderReplicas}/${unreachableReplicas}`;
    if (state === this.loggedState) return;
    this.loggedState = state;
    this.ports.host.log('warn', `waiting without changing the data: ${this.problem}`, { olderReplicas, unreachableReplicas });
  }

  private open(): void {
    if (this.isStopped) return;
    this.stop();
    this.onOpen();
  }
}
