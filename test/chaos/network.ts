/** One direction of the path between two nodes. */
export type Link = readonly [from: number, to: number];

/** Injects faults into the network between replicas. Each method returns a function that heals the fault. */
export interface Network {
  /** Blocks all traffic on the links. Cuts may overlap. */
  cut(links: readonly Link[]): () => void;
  /**
   * Limits a replica's outgoing traffic to `kilobits` per second. Packets queued for longer than `latencyMs` are dropped, if the
   * implementation can drop packets.
   */
  slow(id: number, kilobits: number, latencyMs: number): () => void;
  /** Like `slow`, for a replica's incoming traffic. */
  slowTo(id: number, kilobits: number, latencyMs: number): () => void;
}

/** Returns the links between two groups of nodes, in both directions. */
export function linksBetween(left: readonly number[], right: readonly number[]): Link[] {
  return left.flatMap((a) =>
    right.flatMap((b): Link[] => [
      [a, b],
      [b, a],
    ]),
  );
}

export function keyOf([from, to]: Link): string {
  return `${from}>${to}`;
}
