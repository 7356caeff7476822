import { defaultEngineOptions } from '@grove/engine';
import type { SeededRandom } from '@grove/test-kit';
import { Bottleneck } from '../environment/bottleneck';
import { Phase, type EventQueue } from '../environment/event-queue';
import { CHANNELS } from '../environment/simulated-network';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { SERVED_WITHIN_MS } from '../invariants/timeliness';
import { UNWATCHED_PATH, writeOf, type Probe, type ProbeWorkload } from './probe-workload';
import type { TimelinessCluster } from './timeliness-cluster';
import type { Impairment, TimelinessPlan } from './timeliness-plan';

type Link = readonly [from: number, to: number];

const LOAD_EVERY_MS = 200;
/** The client's transport waits this long for a slow lookup, and then dials the addresses that it resolved when it started. */
const CLIENT_LOOKUP_WAIT_MS = 250;
/** Allowance for headers, heartbeats and other clients' traffic on a slow link. */
const TRANSFER_TIME_FACTOR = 1.3;
/** Requests and events are batched into frames of up to about this size. */
const FRAME_BYTES = 1024 * 1024;

export interface ImpairmentContext {
  readonly plan: TimelinessPlan;
  readonly queue: EventQueue;
  readonly random: SeededRandom;
  readonly cluster: TimelinessCluster;
  readonly workload: ProbeWorkload;
  readonly impaired: readonly SimulatedReplica[];
  readonly healthy: readonly SimulatedReplica[];
  readonly leader: SimulatedReplica;
  /** The time at which the impairment ends. */
  readonly untilMs: number;
}

/** Each function starts an impairment, and returns a description of the variant that it has drawn. */
export const IMPAIR: Readonly<Record<Impairment, (context: ImpairmentContext) => string>> = {
  hungDisk: (context) => {
    for (const { disk } of context.impaired) disk.hangsUntilMs = context.untilMs;
    return maybeTransferLeadership(context);
  },
  slowDisk: (context) => `${slowSyncs(context, context.impaired, context.random.between(200, 5_000))}${maybeTransferLeadership(context)}`,
  slowPeerLink: (context) => {
    const links = drawLinks(context);
    return `${limit(context, links)}, ${overload(context)}`;
  },
  growingDelay: (context) => {
    const { cluster, queue, random, untilMs } = context;
    const links = drawLinks(context);
    // Heartbeats then keep arriving within the election timeout.
    const growth = random.between(0.1, 1);
    const [startMs, delayMsMax] = [queue.nowMs, random.between(300, 5_000)];
    const delayAt = (nowMs: number): number => Math.max(0, Math.min(growth * (nowMs - startMs), delayMsMax, untilMs - nowMs));
    for (const [from, to] of links) cluster.network.addDelay(from, to, delayAt);
    return `${describe(links)} by ${Math.round(1_000 * growth)} ms per second, up to ${Math.round(delayMsMax)} ms`;
  },
  lostConnection: ({ impaired, leader, healthy, random, cluster, plan }) => {
    const channel = random.pick(CHANNELS.filter((each) => each !== 'snapshot'));
    const links = impaired.map((replica): Link => {
      const peer = replica === leader || impaired.includes(leader) ? random.pick(healthy) : leader;
      return random.chance(0.5) ? [replica.id, peer.id] : [peer.id, replica.id];
    });
    const noticedAfterMs = random.chance(0.5) ? Math.min(plan.network.keepaliveMs, plan.durationMs) : plan.durationMs;
    for (const [from, to] of links) cluster.network.loseConnection(from, to, channel, noticedAfterMs);
    return `${channel} ${describe(links)} for ${Math.round(noticedAfterMs)} ms`;
  },
  partition: (context) => block(context, drawLinks(context)),
  freeze: ({ impaired, plan }) => {
    for (const replica of impaired) replica.pause(plan.durationMs);
    return '';
  },
  starvation: ({ impaired, random, queue, untilMs }) => {
    const pauseMs = random.between(100, 1_900);
    const runMs = random.pick([1, 10, 50, 200]);
    for (let atMs = queue.nowMs; atMs < untilMs; atMs += pauseMs + runMs)
      queue.at(atMs, null, Phase.io, () => impaired.forEach((replica) => replica.pause(Math.min(pauseMs, untilMs - queue.nowMs))));
    return `runs for ${runMs} ms after each pause of ${Math.round(pauseMs)} ms`;
  },
  crash: (context) => crashUntil(context, context.untilMs),
  machineLoss: (context) => {
    // Unlike after a crash, no kernel resets or refuses connections.
    const ids = context.impaired.map(({ id }) => id);
    for (const { client } of context.workload.probes) for (const id of ids) client.routes.block(id, context.untilMs);
    block(
      context,
      allLinks(context).filter((link) => link.some((id) => ids.includes(id))),
    );
    return crashUntil(context, context.untilMs);
  },
  slowLookups: restartWithSlowLookups,
  slowDownlink: (context) => {
    const { random, workload, healthy, plan, queue } = context;
    const eventBytes = random.pick([5_000, 50_000, 300_000, defaultEngineOptions.maxDataBytes]);
    const events = Math.max(1, Math.floor((plan.bytesPerMs * plan.durationMs) / eventBytes));
    for (const probe of workload.probes) {
      // Reads of the watched znode are as large as its events, so readers would overload their link for good.
      if (probe.role !== 'watcher') continue;
      probe.client.routes.downlink = new Bottleneck(queue, plan.bytesPerMs, Infinity);
      allowTransfer(context, probe, withRepeats(plan, events * eventBytes));
    }
    const replica = random.pick(healthy);
    for (let n = 0; n < events; n++) workload.change(replica, eventBytes);
    workload.change(replica, 10);
    return `${events} events of ${eventBytes} bytes at ${plan.bytesPerMs} KB/s`;
  },
  slowUplink: (context) => {
    const { random, workload, plan, queue } = context;
    const writeBytes = random.pick([50_000, 300_000, defaultEngineOptions.maxDataBytes]);
    const writes = Math.max(1, Math.floor((plan.bytesPerMs * plan.durationMs) / writeBytes));
    const probe = random.pick(workload.probes.filter(({ role, client }) => role === 'writer' && !client.isZooKeeper));
    probe.client.routes.uplink = new Bottleneck(queue, plan.bytesPerMs, Infinity);
    allowTransfer(context, probe, withRepeats(plan, writes * writeBytes));
    for (let n = 0; n < writes; n++) workload.write(probe, writeBytes);
    return `${probe.client.name} sends ${writes} writes of ${writeBytes} bytes at ${plan.bytesPerMs} KB/s`;
  },
  allDisksSlow: (context) => slowSyncs(context, drawMajority(context), context.random.between(200, 3_000)),
  allDisksStall: (context) => {
    const replicas = drawMajority(context);
    for (const { disk } of replicas) disk.hangsUntilMs = context.untilMs;
    return `at r${replicas.map(({ id }) => id).join(', r')}`;
  },
  allFreeze: ({ cluster, plan, random, queue }) => {
    // The replicas stop and resume at almost the same time, as when their host is suspended.
    for (const replica of cluster.replicas) queue.after(random.between(0, 20), null, Phase.io, () => replica.pause(plan.durationMs - 20));
    return '';
  },
  allRestart: (context) => restartWithSlowLookups({ ...context, impaired: context.cluster.replicas }),
  allLinksSlow: (context) => `${limit(context, allLinks(context))}, ${overload(context)}`,
  allLinksDown: (context) => block(context, allLinks(context)),
  largeWrite: (context) => {
    const { workload, random, plan, leader } = context;
    const probe = random.pick(workload.probes.filter(({ role, client }) => role === 'writer' && !client.isZooKeeper));
    const bytes = Math.min(defaultEngineOptions.maxDataBytes, Math.floor(plan.bytesPerMs * plan.durationMs * 0.7));
    // A follower first forwards the write to the leader. All other writes wait behind it.
    for (const each of workload.probes) allowTransfer(context, each, probe.home === leader ? bytes : 2 * bytes);
    const description = limit({ ...context, untilMs: Infinity }, allLinks(context));
    workload.write(probe, bytes);
    return `${probe.client.name} at r${probe.home.id} writes ${bytes} bytes, ${description}`;
  },
};

function slowSyncs({ untilMs }: ImpairmentContext, replicas: readonly SimulatedReplica[], extraMs: number): string {
  for (const { disk } of replicas) disk.slowSyncs = { extraMs, untilMs };
  return `${Math.round(extraMs)} ms per sync at r${replicas.map(({ id }) => id).join(', r')}`;
}

/** Returns all replicas, or all but one. Either way, every commit needs one of them. */
function drawMajority({ cluster: { replicas }, random }: ImpairmentContext): SimulatedReplica[] {
  const spared = random.chance(0.4) ? random.pick(replicas) : null;
  return replicas.filter((replica) => replica !== spared);
}

/** An operator who notices a bad disk may move the leadership. */
function maybeTransferLeadership({ plan, random, queue, cluster, healthy }: ImpairmentContext): string {
  if (!plan.transfersLeadership) return '';
  const afterMs = random.between(0, 2_000);
  queue.after(afterMs, null, Phase.io, () => {
    const process = cluster.leader?.process ?? null;
    queue.after(0, process, Phase.io, () => process?.engine?.transferLeadership(random.pick(healthy).id, () => {}));
  });
  return ` and a leader transfer after ${Math.round(afterMs)} ms`;
}

function crashUntil({ impaired, queue }: ImpairmentContext, restartMs: number): string {
  for (const replica of impaired) {
    replica.crash('crash', true);
    queue.at(restartMs, null, Phase.io, () => replica.start());
  }
  return '';
}

/** The replicas restart early enough for their lookups to complete by the end of the impairment. */
function restartWithSlowLookups(context: ImpairmentContext): string {
  const { cluster, queue, random, plan, untilMs } = context;
  const durationMs = Math.min(plan.durationMs, random.between(1_000, 5_000));
  cluster.network.slowLookups = { durationMs, untilMs: Infinity };
  for (const { client } of context.workload.probes) client.lookupMs = CLIENT_LOOKUP_WAIT_MS;
  crashUntil(context, Math.max(queue.nowMs, untilMs - durationMs - random.between(0, 5_000)));
  return `restart with lookups of ${Math.round(durationMs)} ms`;
}

/** Draws links of the impaired replicas: to one peer or to all, in one direction or in both. */
function drawLinks({ impaired, healthy, leader, random, cluster }: ImpairmentContext): Link[] {
  const direction = random.pick(['in', 'out', 'both']);
  const onePeer = random.chance(0.5) ? [impaired.includes(leader) ? random.pick(healthy) : leader] : null;
  return impaired.flatMap(({ id }) =>
    (onePeer ?? cluster.replicas.filter((peer) => peer.id !== id)).flatMap((peer): Link[] => [
      ...(direction === 'in' ? [] : [[id, peer.id] as const]),
      ...(direction === 'out' ? [] : [[peer.id, id] as const]),
    ]),
  );
}

function allLinks({ cluster: { replicas } }: ImpairmentContext): Link[] {
  return replicas.flatMap((from) => replicas.filter((to) => to !== from).map((to): Link => [from.id, to.id]));
}

function block({ cluster: { network }, queue, untilMs }: ImpairmentContext, links: readonly Link[]): string {
  for (const [from, to] of links) network.block(from, to);
  queue.at(untilMs, null, Phase.io, () => links.forEach(([from, to]) => network.unblock(from, to)));
  return describe(links);
}

function limit({ cluster, queue, plan, untilMs }: ImpairmentContext, links: readonly Link[]): string {
  for (const [from, to] of links) cluster.network.limit(from, to, new Bottleneck(queue, plan.bytesPerMs, untilMs));
  return `${describe(links)} at ${plan.bytesPerMs} KB/s`;
}

/** Writes through the healthy replicas at a rate near or above the bandwidth of the slow links. */
function overload({ workload, cluster, healthy, random, plan, queue, untilMs }: ImpairmentContext): string {
  const bytesPerMs = plan.bytesPerMs * random.pick([0.7, 1.2, 1.6, 1.6, 3]);
  const write = writeOf(UNWATCHED_PATH, Math.floor(bytesPerMs * LOAD_EVERY_MS));
  workload.repeat(LOAD_EVERY_MS, () => queue.nowMs < untilMs && cluster.call(random.pick(healthy), write));
  return `writes of ${Math.round(bytesPerMs)} KB/s`;
}

/** Adds the bytes that are sent twice: each connection that a client has to leave may end within a frame. */
function withRepeats({ scope, impairedReplicas }: TimelinessPlan, bytes: number): number {
  return bytes + (scope === 'minority' ? impairedReplicas * Math.min(bytes, FRAME_BYTES) : 0);
}

/** Lets a client wait for as long as a slow link needs for `bytes`. */
function allowTransfer({ plan }: ImpairmentContext, { timeliness }: Probe, bytes: number): void {
  const { expected } = timeliness;
  const withoutTransferMs = plan.scope === 'all' ? SERVED_WITHIN_MS : expected.servedWithinMs;
  timeliness.expected = { ...expected, servedWithinMs: withoutTransferMs + (TRANSFER_TIME_FACTOR * bytes) / plan.bytesPerMs };
}

function describe(links: readonly Link[]): string {
  return links.map(([from, to]) => `${from}>${to}`).join(' ');
}
