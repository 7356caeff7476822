import { Bottleneck } from '../environment/bottleneck';
import { Phase } from '../environment/event-queue';
import { CHANNELS } from '../environment/simulated-network';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { drawDurationMs, type FaultContext } from './fault-context';

const SLOWDOWNS_CHANCE = 0.25;
const SLOWDOWN_EVERY_MS = 3_000;
const KINDS = ['slowSyncs', 'allDisksStall', 'allFreeze', 'slowPeerLinks', 'lostConnection', 'slowClientLink', 'slowLookups'] as const;
/** The range of a slow link's bandwidth. The workload needs a few kilobytes per second, so the lowest values overload a link. */
const BYTES_PER_MS = [1, 4, 16, 125];

/**
 * In some seeds, slows down disks, links and lookups until `endMs`, on top of the other faults. This exposes the safety invariants to the
 * impairments whose effect on clients the timeliness scenario checks.
 */
export function injectSlowdowns(context: FaultContext, firstAfterMs: number, endMs: number): void {
  const { queue, random } = context;
  if (!random.chance(SLOWDOWNS_CHANCE)) return;
  for (let atMs = firstAfterMs; (atMs += random.exponential(SLOWDOWN_EVERY_MS)) < endMs - 1;)
    queue.at(atMs, null, Phase.io, () => slowDown(context, Math.min(endMs, queue.nowMs + drawDurationMs(context, 500, 6_000))));
}

function slowDown(context: FaultContext, untilMs: number): void {
  const { queue, random, network, replicas, users, trace } = context;
  const kind = random.pick(KINDS);
  const replica = random.pick(replicas);
  const peer = random.pick(replicas.filter((other) => other !== replica));
  const durationMs = untilMs - queue.nowMs;
  const bytesPerMs = random.pick(BYTES_PER_MS);
  const impair = (impaired: readonly SimulatedReplica[]): readonly SimulatedReplica[] => {
    const ids = impaired.map(({ id }) => id);
    trace.add('world', `${kind} at r${ids.join(', r')} for ${durationMs.toFixed(0)} ms`);
    context.disturbed(ids, untilMs);
    return impaired;
  };
  switch (kind) {
    case 'slowSyncs': {
      const extraMs = random.between(200, 3_000);
      for (const { disk } of impair(random.chance(0.7) ? [replica] : replicas)) disk.slowSyncs = { extraMs, untilMs };
      break;
    }
    case 'allDisksStall':
      for (const { disk } of impair(replicas)) disk.hangsUntilMs = Math.max(disk.hangsUntilMs, untilMs);
      break;
    case 'allFreeze':
      for (const each of impair(replicas)) each.pause(durationMs);
      break;
    case 'slowPeerLinks': {
      const ends = impair(random.chance(0.7) ? [replica, peer] : replicas);
      for (const from of random.chance(0.5) ? [replica] : ends) {
        for (const to of ends) if (to !== from) network.limit(from.id, to.id, new Bottleneck(queue, bytesPerMs, untilMs));
      }
      break;
    }
    case 'lostConnection':
      impair([replica, peer]);
      network.loseConnection(replica.id, peer.id, random.pick(CHANNELS), durationMs);
      break;
    case 'slowClientLink': {
      const { name, routes } = random.pick(users.clients);
      const direction = random.pick(['uplink', 'downlink'] as const);
      trace.add(name, `${direction} limited to ${bytesPerMs} KB/s for ${durationMs.toFixed(0)} ms`);
      if (routes[direction]?.isOver !== false) routes[direction] = new Bottleneck(queue, bytesPerMs, untilMs);
      break;
    }
    case 'slowLookups':
      impair(replicas);
      network.slowLookups = { durationMs: random.between(500, 5_000), untilMs };
      replica.crash('crash', false);
      break;
  }
}
