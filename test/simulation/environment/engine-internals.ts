import type { Context } from '@grove/engine/internal/context';
import { contextOf } from '@grove/engine/testing/engine-context';
import type { DurableLog } from './durable-log';
import type { SimulatedReplica } from './simulated-replica';

/**
 * Returns the private state of a replica's engine, or null unless it is running as a member of a cluster. The simulation uses it to change
 * the membership directly, to check whether a corrupted log has been repaired, and to compare an imported tree with its source.
 */
export function internalsOf(replica: SimulatedReplica): Context | null {
  return contextOf(replica.process?.engine);
}

/** Returns the log of a replica that has opened its data directory, even before it has joined a cluster. */
export function logOf(replica: SimulatedReplica): Context['logStore'] | undefined {
  return (replica.process?.engine as { recovered?: { log: Context['logStore'] } | null } | null | undefined)?.recovered?.log;
}

/**
 * Returns a durable log that has the same block at `index` as the replica's log in memory, and therefore the same blocks before it. A
 * replica applies committed blocks before they reach its own disk, which may still hold the blocks that they replace.
 */
export function durableCopyOf(replica: SimulatedReplica, logs: ReadonlyMap<number, DurableLog>, index: number): DurableLog | undefined {
  const hasSameBlock = (log: DurableLog | undefined): boolean => {
    const block = log?.blockAt(index);
    return block !== undefined && logOf(replica)?.blockEndAtOrBefore(block.lastIndex).chain === block.chain;
  };
  const own = logs.get(replica.id);
  return hasSameBlock(own) ? own : [...logs.values()].find(hasSameBlock);
}
