import type { GroveCluster } from '../cluster/grove-cluster';
import { FatalProbeError, until } from '../cluster/until';
import type { SeededRandom } from '@grove/test-kit';

const REPAIRED_MS = 60_000;
const STARTS_MAX = 5;

/** Injects faults into the network between replicas. */
export interface Network {
  /** Blocks all traffic from `from` to `to`. */
  cut(from: number, to: number): void;
  /**
   * Limits a replica's outgoing traffic to `kilobits` per second. Packets queued for longer than `latencyMs` are dropped, if the
   * implementation can drop packets.
   */
  slow(id: number, kilobits: number, latencyMs: number): void;
  /** Removes all partitions and bandwidth limits. */
  heal(): void;
}

/** The environment that a nemesis (fault injector) acts on. */
export interface NemesisContext {
  readonly cluster: GroveCluster;
  readonly random: SeededRandom;
  readonly network: Network;
  /** Whether the shim that tracks and fails fsync calls is preloaded. */
  readonly hasShim: boolean;
  readonly hasClock: boolean;
  /** The replica whose data directory is on a small dedicated file system, or null if none could be mounted. */
  readonly smallDisk: number | null;
  /**
   * Replicas whose files were corrupted. Such a replica may exit when it detects the corruption. The harness then restarts it, as a process
   * supervisor would.
   */
  readonly damaged: Set<number>;
}

/** An injector for one kind of fault. */
export interface Nemesis {
  readonly name: string;
  /** Description shown in `--help`. */
  readonly description: string;
  /** Maximum duration of the fault. Set this only if the fault needs longer than the default of a few seconds. */
  readonly longestMs?: number;
  /** Returns the reason why this fault is unavailable, or null if it is available. */
  unavailableReason(world: NemesisContext): string | null;
  /**
   * Injects the fault. Returns a description of the fault and a `heal` function, which reverts the fault and leaves all replicas running.
   */
  inject(world: NemesisContext): Promise<{ readonly what: string; readonly heal: () => Promise<void> }>;
}

/** Returns the replica IDs in random order. */
export function shuffled({ cluster, random }: NemesisContext): number[] {
  const ids = [...cluster.ids];
  for (let left = ids.length - 1; left > 0; left--) {
    const other = random.below(left + 1);
    const [a, b] = [ids[left] ?? 0, ids[other] ?? 0];
    ids[left] = b;
    ids[other] = a;
  }
  return ids;
}

/** Picks a random minority of the replicas. Half of the time, the leader is deliberately included as the first element of the result. */
export async function minority(world: NemesisContext): Promise<number[]> {
  const { cluster, random } = world;
  const most = Math.floor((cluster.ids.length - 1) / 2);
  const ids = shuffled(world);
  const leader = random.chance(0.5) ? (await cluster.statuses().catch(() => [])).find(({ role }) => role === 'leader')?.replica : undefined;
  const first = leader === undefined ? ids : [leader, ...ids.filter((id) => id !== leader)];
  return first.slice(0, 1 + random.below(most));
}

/** Picks a random replica other than the leader. */
export async function follower(world: NemesisContext): Promise<number> {
  const leader = await world.cluster.leader();
  return shuffled(world).find((id) => id !== leader) ?? leader;
}

/** Waits until the replica is ready and is a voter again. */
export async function waitVoting(world: NemesisContext, id: number): Promise<void> {
  const { cluster } = world;
  await until(`replica ${id} is a voter again; log: ${cluster.logFile(id)}`, REPAIRED_MS, async () => {
    startDamaged(world);
    if (!cluster.isRunning(id)) throw new FatalProbeError(`replica ${id} has exited; log: ${cluster.logFile(id)}`);
    const { ready, members } = await cluster.status(id);
    return ready && members.some((member) => member.id === id && member.voter);
  });
}

/** Waits until all replicas are ready. A replica that exits because of corruption is restarted a limited number of times. */
export async function waitReady(world: NemesisContext, timeoutMs: number): Promise<void> {
  const { cluster, damaged } = world;
  for (let left = STARTS_MAX; ; left -= 1) {
    startDamaged(world);
    try {
      await cluster.waitReady(cluster.ids, timeoutMs);
      return;
    } catch (error) {
      if (left === 0 || [...damaged].every((id) => cluster.isRunning(id))) throw error;
    }
  }
}

function startDamaged({ cluster, damaged }: NemesisContext): void {
  for (const id of damaged) if (!cluster.isRunning(id)) cluster.startReplica(id);
}

/** Starts all replicas that are not running. */
export function restartStopped({ cluster }: NemesisContext): void {
  for (const id of cluster.ids) if (!cluster.isRunning(id)) cluster.startReplica(id);
}
