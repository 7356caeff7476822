import { SeededRandom } from '@grove/test-kit';
import { internalsOf } from '../environment/engine-internals';
import { Phase } from '../environment/event-queue';
import { RunLoop } from '../environment/run-loop';
import type { SimulatedReplica } from '../environment/simulated-replica';
import type { Violation } from '../violation';
import { countCrowdPaths, type CrowdCounts } from './crowd-coverage';
import { expectationsOf, RECOVERY_MS_MAX, zookeeperExpectationsOf } from './expectations';
import { IMPAIR } from './impairments';
import { ProbeWorkload, ROLES, UNWATCHED_PATH, WATCHED_PATH, type Probe } from './probe-workload';
import { TimelinessCluster } from './timeliness-cluster';
import { timelinessPlanOf, type TimelinessPlan } from './timeliness-plan';

const POLL_EVERY_MS = 100;
const START_MS_MAX = 5_000;
/** Sessions are still checked for this long after the recovery, because a replica that resumes may expire them. */
const AFTERMATH_MS = 1_500;
/** A dead client's session may outlast its timeout by this much. */
const EXPIRY_SLACK_MS = 1_500;
/** A healthy follower reports a heartbeat to the leader, and receives the reply, within this time. */
const REPORTED_WITHIN_MS = 150;

export interface TimelinessResult extends Readonly<CrowdCounts> {
  readonly violation: Violation | null;
  /** Number of clients that were served elsewhere after their replica was impaired. */
  readonly clientsRescued: number;
  readonly trace: readonly string[];
}

/** Runs a seed's timeliness scenario: one impairment of a new cluster, with clients that start at the impaired replica. */
export function runTimeliness(seed: number, isTraced = false): TimelinessResult {
  // The patch outlasts a main run, so a scenario that runs alone needs it too.
  const loop = new RunLoop(isTraced);
  const run = new TimelinessRun(timelinessPlanOf(seed), new SeededRandom(seed, 31), loop);
  const counts = countCrowdPaths(() => run.run());
  return { ...counts, violation: loop.violations[0] ?? null, clientsRescued: run.clientsRescued, trace: loop.trace.lines };
}

class TimelinessRun {
  clientsRescued = 0;
  private readonly cluster: TimelinessCluster;
  private readonly workload: ProbeWorkload;
  private situation = 'before the impairment';

  constructor(
    private readonly plan: TimelinessPlan,
    private readonly random: SeededRandom,
    private readonly loop: RunLoop,
  ) {
    this.cluster = new TimelinessCluster(loop, random.fork(), plan, () => {
      for (const { client } of this.workload.probes) client.onReplicaEnded();
    });
    this.workload = new ProbeWorkload(plan, loop.queue, random.fork(), this.cluster, loop.trace, loop.report);
    loop.describeState = () => `${this.situation}; ${this.cluster.describe()}`;
  }

  run(): void {
    const { plan, random, cluster, workload } = this;
    const { queue } = this.loop;
    const leader = this.startCluster();
    if (leader === undefined) return;
    const followers = this.shuffled(cluster.replicas.filter((replica) => replica !== leader));
    const impaired = (plan.impairsLeader ? [leader, ...followers] : followers).slice(0, plan.impairedReplicas);
    const healthy = cluster.replicas.filter((replica) => plan.scope !== 'minority' || !impaired.includes(replica));
    const victim = this.startClients(impaired, healthy);
    this.advance(random.between(300, 2_000));

    const { term } = cluster;
    const startMs = queue.nowMs;
    const untilMs = startMs + plan.durationMs;
    const context = { plan, queue, random, cluster, workload, impaired, healthy, leader, untilMs };
    const variant = [IMPAIR[plan.impairment](context), ...plan.overlapping.map((kind) => `${kind}: ${IMPAIR[kind](context)}`)].join('; ');
    const where = plan.scope === 'minority' ? ` of r${impaired.map(({ id }) => id).join(', r')}` : '';
    this.situation = `${plan.impairment}${where} from ${startMs} to ${Math.round(untilMs)} ms under leader r${leader.id}: ${variant}`;
    const { freezeAfterMs } = plan;
    if (freezeAfterMs !== null) {
      this.situation += `; freeze after ${Math.round(freezeAfterMs)} ms`;
      queue.after(freezeAfterMs, null, Phase.io, () => impaired.forEach((replica) => replica.pause(untilMs - queue.nowMs)));
    }
    this.loop.trace.add('world', this.situation);
    if (victim !== null) this.awaitExpiry(victim, healthy, term, untilMs);
    this.advance(untilMs - queue.nowMs);

    this.clientsRescued = workload.probes.filter(({ home, client }) => !healthy.includes(home) && client.dials > 1).length;
    workload.stop();
    const waitMs = Math.max(...workload.probes.map(({ timeliness }) => startMs + timeliness.expected.servedWithinMs - queue.nowMs));
    this.await('recovery', Math.max(0, waitMs) + RECOVERY_MS_MAX, () => cluster.isReady && workload.isSettled);
    this.advance(AFTERMATH_MS);
    if (plan.impairment === 'largeWrite' && cluster.term !== term)
      this.loop.report('needless election', `the term went from ${term} to ${cluster.term} although the write made progress`);
  }

  /** Returns the leader. */
  private startCluster(): SimulatedReplica | undefined {
    const { cluster } = this;
    cluster.start();
    this.await('bootstrap', START_MS_MAX, () => cluster.isReady);
    const { leader } = cluster;
    if (leader === undefined) return undefined;
    for (const path of [WATCHED_PATH, UNWATCHED_PATH])
      cluster.call(leader, { type: 'create', path, data: new Uint8Array(0), kind: 'persistent', sequential: false });
    this.advance(POLL_EVERY_MS);
    return leader;
  }

  /** Returns the client that dies when the impairment begins, if any. */
  private startClients(impaired: readonly SimulatedReplica[], healthy: readonly SimulatedReplica[]): Probe | null {
    const { plan, random, cluster, workload } = this;
    const expected = expectationsOf(plan);
    const startingAt = (home: SimulatedReplica): SimulatedReplica[] => [
      home,
      ...this.shuffled(cluster.replicas.filter((each) => each !== home)),
    ];
    for (const replica of cluster.replicas) {
      for (const role of impaired.includes(replica) ? ROLES : [random.pick(ROLES)]) workload.add(role, startingAt(replica), expected);
      workload.add(random.pick(['reader', 'writer']), startingAt(replica), zookeeperExpectationsOf(plan), true);
    }
    const crowdOrder = startingAt(random.pick(impaired));
    for (let n = 0; n < plan.crowd; n++) workload.add(n % 16 === 0 ? 'observer' : 'watcher', crowdOrder, expected);
    const hasVictim = plan.scope === 'minority' && !plan.impairsLeader && random.chance(0.5);
    const victim = hasVictim ? workload.add(random.pick(ROLES), startingAt(random.pick(impaired)), expected) : null;
    this.await('bootstrap', START_MS_MAX, () => workload.isSettled);
    workload.start(healthy, expected.stalenessMsMax);
    return victim;
  }

  /**
   * Kills a client, and checks that its session ends about one timeout later, unless the leader changes. If its follower had not yet
   * reported the last heartbeat and returns in time to do so, the timeout starts again.
   */
  private awaitExpiry({ client, home }: Probe, healthy: readonly SimulatedReplica[], term: number, untilMs: number): void {
    const { loop, cluster } = this;
    client.die();
    const diedMs = loop.nowMs;
    const limitMs = this.plan.sessionTimeoutMs + EXPIRY_SLACK_MS;
    const hasCrashed = !home.alive;
    const hasExpired = (): boolean => healthy.some((replica) => internalsOf(replica)?.tree.session(client.core.id) === undefined);
    while (this.loop.violations.length === 0 && cluster.term === term && !hasExpired()) {
      const holdsHeartbeat = !hasCrashed && client.lastHeardMs > diedMs - REPORTED_WITHIN_MS;
      if (loop.nowMs > (holdsHeartbeat ? Math.min(untilMs, diedMs + limitMs) : diedMs) + limitMs)
        this.loop.report('expiry liveness', `the session of ${client.name} still exists ${loop.nowMs - diedMs} ms after its client died`);
      this.advance(POLL_EVERY_MS);
    }
  }

  private await(description: string, withinMs: number, isReached: () => boolean): void {
    const deadlineMs = this.loop.nowMs + withinMs;
    while (this.loop.violations.length === 0 && !isReached()) {
      if (this.loop.nowMs >= deadlineMs) this.loop.report('liveness', `no ${description} within ${Math.round(withinMs)} ms`);
      this.advance(POLL_EVERY_MS);
    }
  }

  /** Runs for this long, or until the first violation. */
  private advance(durationMs: number): void {
    const { loop } = this;
    const endMs = Math.ceil(loop.nowMs + durationMs);
    while (loop.violations.length === 0 && loop.nowMs < endMs) {
      loop.advanceTo(Math.min(endMs, loop.nowMs + POLL_EVERY_MS));
      this.workload.poll();
    }
  }

  private shuffled<T>(items: readonly T[]): T[] {
    const left = [...items];
    return items.flatMap(() => left.splice(this.random.below(left.length), 1));
  }
}
