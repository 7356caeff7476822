import { setTimeout as pause } from 'node:timers/promises';
import type { EngineApi, EngineOptions, SessionResult } from '@grove/engine';
import type { Logger } from '@grove/telemetry';
import type { Membership, MembershipChange } from '@grove/wire';
import { podsAsMembers, type StatefulSet } from '../configuration/stateful-set';
import { isAsWanted, nextStep, type Observed, type ObservedMember } from './next-step';
import type { PodVolume } from './pod-volume';
import { ReplicaCounter } from './replica-count';

export interface KeeperParts {
  readonly statefulSet: StatefulSet;
  readonly volume: PodVolume;
  readonly logger: Logger;
  /** Returns true if the given replica responds at the address. */
  isThere(replica: number, peerAddress: string): Promise<boolean>;
  /** Shuts down gracefully so that the kubelet restarts the process. */
  restart(): void;
  readonly nowMs: () => number;
}

/** How long the first pod tries to read the replica count for bootstrapping. After that, it waits to join an existing cluster. */
const FOUNDING_MS = 3_000;
const FOUNDING_EVERY_MS = 250;
/** Consecutive API failures before a warning is logged, so that an API server restart does not cause one. */
const FAILURES_SAID = 3;
/** Consecutive checks without a leader before diagnosing whether a quorum is possible. */
const LEADERLESS_LOOKS = 5;
const LEAVE_AGAIN_MS = 100;
const ASK_MS = 3_000;

const CALL = {
  sessionId: 0,
  sessionSecret: new Uint8Array(0),
  linearizable: false,
  minZxid: 0,
  // An internal request that needs no authorization, because the StatefulSet defines the membership.
  isOwn: true,
} as const;
const NO_CHANGE: MembershipChange = { version: null, joining: [], leaving: [], members: null };

/**
 * Reconciles cluster membership with the StatefulSet's replica count. The count is read at bootstrap, periodically by the leader, and by a
 * pod that is shutting down. If the Kubernetes API is unavailable, membership does not change.
 */
export class MemberKeeper {
  private readonly counter: ReplicaCounter;
  private readonly replica: number;
  private engine: EngineApi | null = null;
  private timer: NodeJS.Timeout | null = null;
  private isLooking = false;
  private mayForm = true;
  private failures = 0;
  private leaderlessLooks = 0;
  private refusal = '';

  constructor(private readonly parts: KeeperParts) {
    this.counter = new ReplicaCounter(parts.statefulSet);
    this.replica = parts.statefulSet.ordinal + 1;
  }

  /** Returns this pod's engine options. The first pod bootstraps the cluster with the StatefulSet's current replica count. */
  async founding(options: EngineOptions): Promise<EngineOptions> {
    const { statefulSet, volume, nowMs } = this.parts;
    if (!statefulSet.forms) return options;
    const untilMs = nowMs() + FOUNDING_MS;
    while (volume.founders === 0 && nowMs() < untilMs) {
      volume.founders = (await this.wanted()) ?? 0;
      if (volume.founders === 0) await pause(FOUNDING_EVERY_MS);
    }
    const founders = volume.founders ?? 0;
    return founders === 0 ? options : { ...options, initialMembers: podsAsMembers(statefulSet, founders), joinsOnly: false };
  }

  start(engine: EngineApi): void {
    this.engine = engine;
    this.timer = setInterval(() => void this.look(), this.parts.statefulSet.intervalMs);
  }

  stop(): void {
    if (this.timer !== null) clearInterval(this.timer);
  }

  /** Removes this replica from the cluster if its pod was scaled away. Called during shutdown, after clients have been drained. */
  async leave(untilMs: number): Promise<void> {
    const { engine, replica } = this;
    const { logger, nowMs } = this.parts;
    if (engine === null || engine.lineage === null) return;
    const wanted = await this.wantedAtTheEnd(Math.min(untilMs, nowMs() + ASK_MS));
    if (wanted === null || replica <= wanted) return;
    logger.log('info', 'leaving the cluster because the StatefulSet was scaled down', { replicas: wanted });
    while (nowMs() < untilMs) {
      const membership = await this.members(engine);
      if (membership !== null && !membership.members.some((member) => member.replica === replica)) {
        this.hasLeft();
        return;
      }
      const members = membership?.members.map((member) => this.observed(member)) ?? [];
      const answering = await this.answering(membership, []);
      if (nextStep({ wanted, members, answering, leaving: replica }) !== null) {
        const left = this.change(engine, { ...NO_CHANGE, leaving: [replica] }).then(({ ok }) => ok);
        if (await Promise.race([left, pause(Math.max(0, untilMs - nowMs()), false)])) {
          this.hasLeft();
          return;
        }
      }
      await pause(LEAVE_AGAIN_MS);
    }
    logger.log('warn', 'timed out leaving the cluster; the leader will remove this replica after its pod is gone');
  }

  private hasLeft(): void {
    this.parts.volume.markLeft();
    this.parts.logger.log('info', 'left the cluster');
  }

  /**
   * Reads the replica count during shutdown, retrying until `untilMs`. This can delay a plain restart, but avoids leaving a dead voter
   * behind after a scale-down.
   */
  private async wantedAtTheEnd(untilMs: number): Promise<number | null> {
    const { logger, nowMs } = this.parts;
    for (;;) {
      const count = await this.counter.ask();
      if (count.type === 'wanted' && count.replicas > 0) return count.replicas;
      if (count.type !== 'unknown') return null;
      if (nowMs() >= untilMs) {
        logger.log('warn', `remaining a member because the StatefulSet's replica count is unknown: ${count.problem}`);
        return null;
      }
      await pause(LEAVE_AGAIN_MS);
    }
  }

  private async look(): Promise<void> {
    const { engine } = this;
    if (this.isLooking || engine === null) return;
    this.isLooking = true;
    try {
      if (engine.lineage !== null || engine.hasHeardCluster) this.neverForms();
      if (engine.lineage === null) await this.reconsiderFounding();
      else {
        const { role, leader } = engine.status();
        this.leaderlessLooks = leader === 0 ? this.leaderlessLooks + 1 : 0;
        if (role === 'leader') while (await this.lead(engine));
        else if (this.leaderlessLooks === LEADERLESS_LOOKS) await this.sayWhyLeaderless(engine);
      }
    } catch (error) {
      this.parts.logger.failure(
        'failed to reconcile membership with the StatefulSet',
        error instanceof Error ? error : new Error(String(error)),
      );
    } finally {
      this.isLooking = false;
    }
  }

  /** Records on disk that a cluster exists, so that this pod never bootstraps another one after a restart, even if no peer responds. */
  private neverForms(): void {
    if (!this.mayForm) return;
    this.mayForm = false;
    this.parts.volume.founders = null;
  }

  /** Makes one membership change as the leader. Returns true if it succeeded, in which case another may be needed. */
  private async lead(engine: EngineApi): Promise<boolean> {
    const { logger, statefulSet } = this.parts;
    const wanted = await this.wanted();
    const membership = wanted === null ? null : await this.members(engine);
    if (wanted === null || membership === null) return false;
    const members = membership.members.map((member) => this.observed(member));
    if (isAsWanted({ wanted, members })) return false;
    const pods = podsAsMembers(statefulSet, wanted).filter(({ id }) => !members.some(({ replica }) => replica === id));
    const observed: Observed = { wanted, members, answering: await this.answering(membership, pods), leaving: null };
    const step = nextStep(observed);
    if (step === null) return false;
    const { version } = membership;
    const joining = pods.filter(({ id }) => id === step.replica).map(({ id, ...addresses }) => ({ replica: id, ...addresses }));
    const change = step.type === 'add' ? { ...NO_CHANGE, version, joining } : { ...NO_CHANGE, version, leaving: [step.replica] };
    const result = await this.change(engine, change);
    const fields = { member: step.replica, replicas: wanted };
    if (result.ok) {
      this.refusal = '';
      logger.log(
        'info',
        step.type === 'add' ? 'added a StatefulSet pod as a member' : 'removed a member whose pod was deleted',
        fields,
      );
    } else if (result.message !== this.refusal) {
      this.refusal = result.message;
      logger.log('warn', `cannot reconcile membership with the StatefulSet yet: ${result.message}`, fields);
    }
    return result.ok;
  }

  /**
   * Before bootstrap, restarts the process if the replica count has decreased or was unknown at startup. Otherwise, bootstrap would wait
   * forever for pods that no longer exist.
   */
  private async reconsiderFounding(): Promise<void> {
    const { statefulSet, volume, logger, restart } = this.parts;
    const { founders } = volume;
    if (!this.mayForm || !statefulSet.forms || founders === null) return;
    const wanted = await this.wanted();
    if (wanted === null || this.engine?.lineage !== null || (founders !== 0 && wanted >= founders)) return;
    volume.founders = wanted;
    logger.log('info', "restarting to bootstrap the cluster with the StatefulSet's current replica count", { replicas: wanted });
    restart();
  }

  private async sayWhyLeaderless(engine: EngineApi): Promise<void> {
    const { logger, statefulSet } = this.parts;
    const voters = engine
      .status()
      .config.members.filter(({ voter }) => voter)
      .map(({ id }) => id);
    const needed = Math.floor(voters.length / 2) + 1;
    const wanted = await this.wanted();
    if (wanted === null) return;
    const there = voters.filter((id) => id <= wanted).length;
    if (there >= needed) return;
    logger.log(
      'error',
      `no leader: a quorum requires ${needed} of the ${voters.length} voters, but the StatefulSet has pods for only ${there}. Restore the others, then scale down again: kubectl scale statefulset ${statefulSet.name} --replicas=${Math.max(...voters)}`,
    );
  }

  /** Returns the desired replica count, or null if it is unknown or 0. Scaling to 0 stops the cluster without changing its membership. */
  private async wanted(): Promise<number | null> {
    const { logger } = this.parts;
    const count = await this.counter.ask();
    if (count.type !== 'unknown') {
      if (this.failures >= FAILURES_SAID) logger.log('info', 'the Kubernetes API is reachable again');
      this.failures = 0;
      return count.type === 'wanted' && count.replicas > 0 ? count.replicas : null;
    }
    this.failures += 1;
    if (this.failures === FAILURES_SAID) {
      const effect =
        !this.mayForm || this.parts.volume.founders === null
          ? 'The cluster keeps its current members and ignores kubectl scale until this is fixed'
          : 'The cluster cannot bootstrap until this is fixed';
      logger.log('warn', `${count.problem}. ${effect}`);
    }
    return null;
  }

  /** A member with a pod's ID may have been added manually at another address, so the address decides whether it is a pod. */
  private observed({ replica, voter, peerAddress }: Membership['members'][number]): ObservedMember {
    const { name, service } = this.parts.statefulSet;
    const host = `${name}-${replica - 1}.${service}`;
    return { replica, votes: voter, isPod: peerAddress.startsWith(`${host}:`) || peerAddress.startsWith(`${host}.`) };
  }

  private async answering(membership: Membership | null, pods: EngineOptions['initialMembers']): Promise<ReadonlySet<number>> {
    const asked = [...(membership?.members ?? []), ...pods.map(({ id, peerAddress }) => ({ replica: id, peerAddress }))];
    const answers = await Promise.all(
      asked.map(async ({ replica, peerAddress }) => replica === this.replica || (await this.parts.isThere(replica, peerAddress))),
    );
    return new Set(asked.filter((_, at) => answers[at]).map(({ replica }) => replica));
  }

  private members(engine: EngineApi): Promise<Membership | null> {
    return new Promise((resolve) => engine.listMembers(CALL, (result) => resolve(result.ok ? result.value : null)));
  }

  private change(engine: EngineApi, change: MembershipChange): Promise<SessionResult<Membership>> {
    return new Promise((resolve) => engine.changeMembers(CALL, change, resolve));
  }
}
