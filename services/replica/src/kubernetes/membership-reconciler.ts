import { setTimeout as pause } from 'node:timers/promises';
import type { EngineApi, EngineOptions, SessionResult } from '@grove/engine';
import type { Logger } from '../telemetry';
import type { Membership, MembershipChange } from '@grove/wire';
import { isPodAddress, podsAsMembers, type StatefulSet } from '../configuration/stateful-set';
import { OWN_CALL } from '../peers/member-addresses';
import type { ClientAddresses } from './client-address';
import { Initializer } from './initializer';
import { isReconciled, nextStep, type ObservedState, type ObservedMember } from './next-step';
import type { PodVolume } from './pod-volume';
import { ReplicaCounter } from './replica-count';

export interface ReconcilerDeps {
  readonly statefulSet: StatefulSet;
  readonly volume: PodVolume;
  readonly clientAddresses: ClientAddresses;
  readonly logger: Logger;
  /** Returns true if the given replica responds at the address. */
  isReachable(replica: number, peerAddress: string): Promise<boolean>;
  readonly nowMs: () => number;
}

/**
 * Number of consecutive Kubernetes API failures before a warning is logged, so that a restart of the API server does not cause a warning.
 */
const FAILURES_BEFORE_WARNING = 3;
/** Number of consecutive checks that find no leader before the reconciler tests whether enough pods exist for a quorum. */
const LEADERLESS_CHECKS = 5;
const LEAVE_RETRY_MS = 100;
const SHUTDOWN_LOOKUP_MS = 3_000;

const NO_CHANGE: MembershipChange = { version: null, joining: [], leaving: [], members: null };

/**
 * Reconciles cluster membership with the StatefulSet's replica count. The count is read at bootstrap, periodically by the leader, and by a
 * pod that is shutting down. If the Kubernetes API is unavailable, membership does not change.
 */
export class MembershipReconciler {
  private readonly counter: ReplicaCounter;
  private readonly initializer: Initializer;
  private readonly replica: number;
  private engine: EngineApi | null = null;
  private timer: NodeJS.Timeout | null = null;
  private isReconciling = false;
  private failures = 0;
  private leaderlessChecks = 0;
  private refusal = '';

  constructor(private readonly deps: ReconcilerDeps) {
    this.counter = new ReplicaCounter(deps.statefulSet);
    this.initializer = new Initializer(deps.statefulSet, deps.logger, deps.nowMs);
    this.replica = deps.statefulSet.ordinal + 1;
  }

  bootstrapOptions(configured: EngineOptions): EngineOptions {
    return { ...configured, isPod: true, initialMembers: this.advertised(configured.initialMembers) };
  }

  private advertised(pods: EngineOptions['initialMembers']): EngineOptions['initialMembers'] {
    return pods.map((pod) => ({ ...pod, clientAddress: this.deps.clientAddresses.of(pod.id) }));
  }

  start(engine: EngineApi): void {
    this.engine = engine;
    this.timer = setInterval(() => void this.reconcile(), this.deps.statefulSet.intervalMs);
    void this.reconcile();
  }

  stop(): void {
    if (this.timer !== null) clearInterval(this.timer);
  }

  /** Removes this replica from the cluster if a scale-down is deleting its pod. Called during shutdown, after clients have been drained. */
  async leave(untilMs: number): Promise<void> {
    const { engine, replica } = this;
    const { logger, nowMs } = this.deps;
    if (engine === null || engine.lineage === null) return;
    const desiredCount = await this.desiredCountAtShutdown(Math.min(untilMs, nowMs() + SHUTDOWN_LOOKUP_MS));
    if (desiredCount === null || replica <= desiredCount) return;
    logger.log('info', 'leaving the cluster because the StatefulSet was scaled down', { replicas: desiredCount });
    while (nowMs() < untilMs) {
      const membership = await this.members(engine);
      if (membership !== null && !membership.members.some((member) => member.replica === replica)) {
        this.hasLeft();
        return;
      }
      const members = membership?.members.map((member) => this.observed(member)) ?? [];
      const reachable = await this.reachableReplicas(membership, []);
      if (nextStep({ desiredCount, members, reachable, leaving: replica }) !== null) {
        const left = this.change(engine, { ...NO_CHANGE, leaving: [replica] }).then(({ ok }) => ok);
        if (await Promise.race([left, pause(Math.max(0, untilMs - nowMs()), false)])) {
          this.hasLeft();
          return;
        }
      }
      await pause(LEAVE_RETRY_MS);
    }
    logger.log('warn', 'timed out while leaving the cluster; the leader will remove this replica after its pod is gone');
  }

  private hasLeft(): void {
    this.deps.volume.markLeft();
    this.deps.logger.log('info', 'left the cluster');
  }

  /**
   * Reads the replica count during shutdown, retrying until `untilMs`. The retries can delay an ordinary restart, but they keep a
   * scale-down from leaving a deleted pod in the cluster as a voter.
   */
  private async desiredCountAtShutdown(untilMs: number): Promise<number | null> {
    const { logger, nowMs } = this.deps;
    for (;;) {
      const count = await this.counter.fetch();
      if (count.type === 'wanted' && count.replicas > 0) return count.replicas;
      if (count.type !== 'unknown') return null;
      if (nowMs() >= untilMs) {
        logger.log('warn', `this replica is staying in the cluster because the StatefulSet's replica count is unknown: ${count.problem}`);
        return null;
      }
      await pause(LEAVE_RETRY_MS);
    }
  }

  private async reconcile(): Promise<void> {
    const { engine } = this;
    if (this.isReconciling || engine === null) return;
    this.isReconciling = true;
    try {
      await this.initializer.check(engine, () => this.desiredPods());
      if (engine.lineage !== null) {
        const { role, leader } = engine.status();
        this.leaderlessChecks = leader === 0 ? this.leaderlessChecks + 1 : 0;
        if (role === 'leader') while (await this.reconcileAsLeader(engine));
        else if (this.leaderlessChecks === LEADERLESS_CHECKS) await this.logMissingQuorum(engine);
        await this.updateClientAddress(engine);
      }
    } catch (error) {
      this.deps.logger.failure(
        'failed to reconcile membership with the StatefulSet',
        error instanceof Error ? error : new Error(String(error)),
      );
    } finally {
      this.isReconciling = false;
    }
  }

  private async desiredPods(): Promise<EngineOptions['initialMembers'] | null> {
    const count = await this.readDesiredCount();
    return count === null ? null : this.advertised(podsAsMembers(this.deps.statefulSet, count));
  }

  /** Makes one membership change as the leader. Returns true if the change succeeded, in which case a further change may be needed. */
  private async reconcileAsLeader(engine: EngineApi): Promise<boolean> {
    const { logger, statefulSet } = this.deps;
    const desiredCount = await this.readDesiredCount();
    const membership = desiredCount === null ? null : await this.members(engine);
    if (desiredCount === null || membership === null) return false;
    const members = membership.members.map((member) => this.observed(member));
    if (isReconciled({ desiredCount, members })) return false;
    const pods = podsAsMembers(statefulSet, desiredCount).filter(({ id }) => !members.some(({ replica }) => replica === id));
    const observed: ObservedState = {
      desiredCount,
      members,
      reachable: await this.reachableReplicas(membership, pods),
      leaving: null,
    };
    const step = nextStep(observed);
    if (step === null) return false;
    const { version } = membership;
    const joining = this.advertised(pods.filter(({ id }) => id === step.replica)).map(({ id, ...addresses }) => ({
      replica: id,
      ...addresses,
    }));
    const change = step.type === 'add' ? { ...NO_CHANGE, version, joining } : { ...NO_CHANGE, version, leaving: [step.replica] };
    const result = await this.change(engine, change);
    const fields = { member: step.replica, replicas: desiredCount };
    if (result.ok) {
      this.refusal = '';
      logger.log('info', step.type === 'add' ? 'added a StatefulSet pod as a member' : 'removed a member whose pod was deleted', fields);
    } else if (result.message !== this.refusal) {
      this.refusal = result.message;
      logger.log('warn', `cannot reconcile membership with the StatefulSet yet: ${result.message}`, fields);
    }
    return result.ok;
  }

  /**
   * Updates this pod's stored client address. Only the pod itself does so, because only it knows its certificate, and because leaders with
   * different certificates would undo each other's changes. A rejected change is tried again at the next check.
   */
  private async updateClientAddress(engine: EngineApi): Promise<void> {
    const { replica } = this;
    const { clientAddresses, statefulSet, logger } = this.deps;
    const { ready, config } = engine.status();
    const own = config.members.find(({ id }) => id === replica);
    if (!ready || own === undefined || !isPodAddress(statefulSet, replica, own.peerAddress)) return;
    const clientAddress = clientAddresses.replacementOf(replica, own.clientAddress);
    if (clientAddress === null) return;
    // The version makes the change conditional on this entry, so it can neither undo a move nor add a removed member again.
    const membership = await this.members(engine);
    const listed = membership?.members.find((member) => member.replica === replica);
    if (membership === null || listed?.peerAddress !== own.peerAddress || listed.clientAddress !== own.clientAddress) return;
    const joining = [{ replica, peerAddress: own.peerAddress, clientAddress }];
    const { ok } = await this.change(engine, { ...NO_CHANGE, version: membership.version, joining });
    if (ok) logger.log('info', "updated this replica's client address", { from: own.clientAddress, to: clientAddress });
  }

  private async logMissingQuorum(engine: EngineApi): Promise<void> {
    const { logger, statefulSet } = this.deps;
    const voters = engine
      .status()
      .config.members.filter(({ voter }) => voter)
      .map(({ id }) => id);
    const needed = Math.floor(voters.length / 2) + 1;
    const desiredCount = await this.readDesiredCount();
    if (desiredCount === null) return;
    const remainingVoters = voters.filter((id) => id <= desiredCount).length;
    if (remainingVoters >= needed) return;
    logger.log(
      'error',
      `no leader: a quorum requires ${needed} of the ${voters.length} voters, but the StatefulSet has pods for only ${remainingVoters}. Restore the missing pods with the following command, then scale down again: kubectl scale statefulset ${statefulSet.name} --replicas=${Math.max(...voters)}`,
    );
  }

  /** Returns the desired replica count, or null if it is unknown or 0. Scaling to 0 stops the cluster without changing its membership. */
  private async readDesiredCount(): Promise<number | null> {
    const { logger } = this.deps;
    const count = await this.counter.fetch();
    if (count.type !== 'unknown') {
      if (this.failures >= FAILURES_BEFORE_WARNING) logger.log('info', 'the Kubernetes API is reachable again');
      this.failures = 0;
      return count.type === 'wanted' && count.replicas > 0 ? count.replicas : null;
    }
    this.failures += 1;
    if (this.failures === FAILURES_BEFORE_WARNING) {
      const effect =
        this.engine?.lineage !== null
          ? 'The cluster keeps its current members and ignores kubectl scale until this is fixed'
          : 'The cluster cannot bootstrap until this is fixed';
      logger.log('warn', `${count.problem}. ${effect}`);
    }
    return null;
  }

  private observed({ replica, voter, peerAddress }: Membership['members'][number]): ObservedMember {
    return { replica, votes: voter, isPod: isPodAddress(this.deps.statefulSet, replica, peerAddress) };
  }

  private async reachableReplicas(membership: Membership | null, pods: EngineOptions['initialMembers']): Promise<ReadonlySet<number>> {
    const candidates = [...(membership?.members ?? []), ...pods.map(({ id, peerAddress }) => ({ replica: id, peerAddress }))];
    const results = await Promise.all(
      candidates.map(async ({ replica, peerAddress }) => replica === this.replica || (await this.deps.isReachable(replica, peerAddress))),
    );
    return new Set(candidates.filter((_, at) => results[at]).map(({ replica }) => replica));
  }

  private members(engine: EngineApi): Promise<Membership | null> {
    return new Promise((resolve) => engine.listMembers(OWN_CALL, (result) => resolve(result.ok ? result.value : null)));
  }

  private change(engine: EngineApi, change: MembershipChange): Promise<SessionResult<Membership>> {
    return new Promise((resolve) => engine.changeMembers(OWN_CALL, change, resolve));
  }
}
