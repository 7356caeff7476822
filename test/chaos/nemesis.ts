import type { SeededRandom } from '@grove/test-kit';
import type { GroveCluster } from '../cluster/grove-cluster';
import { until } from '../cluster/until';
import type { ClientZones } from './client-zones';
import type { NameServer } from './name-server';
import type { Network } from './network';
import type { Supervisor } from './supervisor';

/** Time limit for any step of recovery. It includes the time for which overlapping faults can still last. */
export const RECOVERY_MS = 180_000;

/** The parts of a round that faults act on. */
export interface World {
  readonly cluster: GroveCluster;
  readonly supervisor: Supervisor;
  readonly network: Network;
  readonly zones: ClientZones;
  /** Null if the replicas know each other by address. */
  readonly names: NameServer | null;
  /** Whether the shim that tracks and fails fsync calls is preloaded. */
  readonly hasShim: boolean;
  readonly hasClock: boolean;
  /** The replica whose data directory is on a small dedicated file system, or null if none could be mounted. */
  readonly smallDisk: number | null;
  /**
   * Replicas that have lost data and may not have recovered it. A corrupted replica stays in this set until it is wiped, because it may
   * detect the corruption at any later time.
   */
  readonly damaged: Set<number>;
}

/** The environment of a nemesis (fault injector) in one episode of overlapping faults. */
export interface NemesisContext extends World {
  readonly random: SeededRandom;
  /** The largest minority, on which the episode's faults concentrate. Its first replica is often the leader. */
  readonly targets: readonly number[];
  /** If true, faults must leave all other replicas healthy and connected to each other. */
  readonly sparesMajority: boolean;
  /** Replicas whose disk already has a fault in this episode. A disk has one fault at a time, so that its outcome can be checked. */
  readonly faultyDisks: Set<number>;
}

export interface Fault {
  readonly description: string;
  /** Reverts the fault, and waits for its expected outcome if it has one. Other faults may still be active. */
  readonly heal: () => Promise<void> | void;
}

/** An injector for one kind of fault. */
export interface Nemesis {
  readonly name: string;
  /** Description shown in `--help`. */
  readonly description: string;
  /** Maximum duration of the fault. Set this only if the fault needs longer than the default of a few seconds. */
  readonly longestMs?: number;
  /** The probability that the fault joins an episode even if it is not its turn. Default: 0. */
  readonly joins?: number;
  /** Returns the reason why this fault is unavailable, or null if it is available. */
  unavailableReason(world: World): string | null;
  /** Injects the fault. Returns null if no replica is eligible in this episode. */
  inject(world: NemesisContext): Promise<Fault | null> | Fault | null;
}

export function shuffled<T>(items: readonly T[], random: SeededRandom): T[] {
  return items
    .map((item) => ({ item, at: random.next() }))
    .sort((a, b) => a.at - b.at)
    .map(({ item }) => item);
}

/** Returns the replicas that a fault may hit, in order of preference. Usually the episode's targets come first. */
export function candidates({ cluster, random, targets, sparesMajority }: NemesisContext): readonly number[] {
  if (sparesMajority) return targets;
  return [...new Set([...(random.chance(0.6) ? targets : []), ...shuffled(cluster.ids, random)])];
}

/** Picks a minority of the replicas. The minorities of overlapping faults can add up to a majority, unless the episode spares it. */
export function minority(world: NemesisContext): number[] {
  return candidates(world).slice(0, 1 + world.random.below(world.targets.length));
}

/** Picks a minority of the replicas for a disk fault. The result may be empty. */
export function claimDisks(world: NemesisContext): number[] {
  const ids = minority(world).filter((id) => !world.faultyDisks.has(id));
  for (const id of ids) world.faultyDisks.add(id);
  return ids;
}

/** Picks a replica that may lose its data, such that a majority keeps all of theirs. Returns null if there is none. */
export function claimData(world: NemesisContext): number | null {
  const { damaged, faultyDisks, targets } = world;
  const id = candidates(world).find((each) => !faultyDisks.has(each) && (damaged.has(each) || damaged.size < targets.length));
  if (id === undefined) return null;
  faultyDisks.add(id);
  damaged.add(id);
  return id;
}

/** Waits until the replica is ready and is a voter again. */
export async function waitVoting({ cluster }: World, id: number): Promise<void> {
  await until(`replica ${id} is ready and a voter; log: ${cluster.logFile(id)}`, RECOVERY_MS, async () => {
    const { ready, members } = await cluster.status(id);
    return ready && members.some((member) => member.id === id && member.voter);
  });
}

/** Waits until every replica has applied what is committed now. A ready replica may be behind for up to `--lag-max-ms`. */
export async function waitCaughtUp({ cluster }: World): Promise<void> {
  let commitIndex: number | null = null;
  await until('all replicas have caught up', RECOVERY_MS, async () => {
    const statuses = await Promise.all(cluster.ids.map((id) => cluster.status(id)));
    const index = (commitIndex ??= Math.max(...statuses.map((status) => status.commitIndex)));
    return statuses.every(({ appliedIndex }) => appliedIndex >= index);
  });
}

/** Runs `step` repeatedly. Returns a function that ends the repetition and waits for the current step. */
export function repeat(step: () => Promise<void>): () => Promise<void> {
  let isOver = false;
  const loop = async (): Promise<void> => {
    while (!isOver) await step();
  };
  const done = loop();
  // The returned function reports a failure.
  done.catch(() => undefined);
  return () => {
    isOver = true;
    return done;
  };
}
