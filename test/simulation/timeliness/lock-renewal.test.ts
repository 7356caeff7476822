import { defaultSessionOptions } from '@grove/typescript/session';
import { SeededRandom } from '@grove/test-kit';
import { RunLoop } from '../environment/run-loop';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { ProbeClient } from './probe-client';
import { TimelinessCluster } from './timeliness-cluster';
import { timelinessPlanOf } from './timeliness-plan';

const SEEDS = Array.from({ length: 20 }, (_, at) => at + 1);
const AFTERMATH_MS = 15_000;

type Fault = (cluster: TimelinessCluster, leader: SimulatedReplica, random: SeededRandom, startMs: number) => void;

/** Injects a fault into three replicas with one lock holder each. A lock is lost if its holder is suspended. */
function lostLocks(seed: number, hasWatch: boolean, fault: Fault): number {
  const loop = new RunLoop(false);
  const { queue, trace } = loop;
  const random = new SeededRandom(seed, 34);
  const plan = { ...timelinessPlanOf(seed), replicas: 3 };
  const holders: ProbeClient[] = [];
  const cluster = new TimelinessCluster(loop, random.fork(), plan, () => holders.forEach((each) => each.onReplicaEnded()));
  const advance = (durationMs: number): void => loop.advanceTo(Math.ceil(loop.nowMs + durationMs));
  const { replicas } = cluster;
  cluster.start();
  advance(3_000);
  const lost = new Set<ProbeClient>();
  for (const home of replicas) {
    const others = replicas.filter((each) => each !== home);
    const order = [home, ...(random.chance(0.5) ? others : others.reverse())];
    const environment = { queue, trace, delayMsMax: plan.network.delayMsMax };
    const holder = new ProbeClient(`c${home.id}`, order, defaultSessionOptions.sessionTimeoutMs, random.fork(), environment);
    const path = `/lock-${home.id}`;
    holder.submit({ type: 'create', path, data: new Uint8Array(0), kind: 'ephemeral', sequential: false }, ({ code }) => {
      expect(code).toBe(0);
    });
    if (hasWatch) holder.watch(path, jest.fn(), jest.fn());
    holder.core.onState((state) => {
      if (state !== 'CONNECTED' && state !== 'CONNECTING') lost.add(holder);
    });
    holders.push(holder);
    advance(random.between(0, 1_700));
  }
  advance(random.between(4_000, 6_000));
  const { leader } = cluster;
  if (leader === undefined) throw new Error(`seed ${seed}: no leader: ${cluster.describe()}`);
  fault(cluster, leader, random, queue.nowMs);
  advance(AFTERMATH_MS);
  expect(loop.violations).toEqual([]);
  return lost.size;
}

const crashWithSlowSyncs: Fault = ({ replicas }, leader) => {
  for (const { disk } of replicas) disk.slowSyncs = { extraMs: 1_000, untilMs: Infinity };
  leader.crash('crash', true);
};

const outageWithFrozenReplica: Fault = ({ replicas }, _, random) => {
  const frozen = random.pick(replicas);
  for (const replica of replicas) replica.pause(replica === frozen ? AFTERMATH_MS : 4_500);
};

/** No replica would do better than the leader, and no election could succeed. */
const growingDelayOfAllLinks: Fault = ({ replicas, network }, _, random, startMs) => {
  const delayMsMax = random.between(400, 1_000);
  const delayAt = (nowMs: number): number => Math.min(0.3 * (nowMs - startMs), delayMsMax);
  for (const from of replicas) for (const to of replicas) if (from !== to) network.addDelay(from.id, to.id, delayAt);
};

describe.each([
  ['with a watch', true],
  ['without a watch', false],
])('lock holders %s', (_, hasWatch) => {
  test.each([
    ['a leader crash with syncs of 1 s', crashWithSlowSyncs],
    ['an outage of 4.5 s after which one replica stays frozen', outageWithFrozenReplica],
    ['round trips between all replicas that grow to between 0.8 and 2 s', growingDelayOfAllLinks],
  ])('keep their locks through %s', (_name, fault) => {
    expect(SEEDS.filter((seed) => lostLocks(seed, hasWatch, fault) > 0)).toEqual([]);
  });
});
