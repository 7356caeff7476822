import { SubtreeError, type Cluster } from './cluster';
import { ErrorCode } from './codes';
import { counterOf, raisingParts } from './counters';

/**
 * The largest increase by temporary children for a parent without sequential children. A million of them take about a minute, and a
 * disaster recovery adds at least that much to every counter.
 */
const PLAIN_INCREASE_MAX = 10_000;
/** The same limit for any other parent. Higher numbers are usually timestamps in the names of imported files. */
const INCREASE_MAX = 100_000_000;

/** Raises a sequence counter. Returns false if it remains too low, because of a permission, a quota or its size. */
export async function raiseCounter(cluster: Cluster, path: string, next: number, hasSequentialChild: boolean): Promise<boolean> {
  const advanced = await cluster.write({ type: 'advanceSequence', path, next });
  if (typeof advanced === 'number' || advanced.code === ErrorCode.NONODE) return true;
  // Without the admin permission, temporary children can still raise the counter.
  const found = await cluster.read({ type: 'exists', path, watch: false }).catch((error: unknown) => {
    if (error instanceof SubtreeError && error.code === ErrorCode.NOAUTH) return 'unreadable' as const;
    throw error;
  });
  if (found === 'unreadable') return false;
  const stat = found?.stat ?? null;
  let lag = stat === null ? 0 : next - counterOf(stat);
  if (lag > (hasSequentialChild ? INCREASE_MAX : PLAIN_INCREASE_MAX)) return false;
  while (lag > 0) {
    const parts = raisingParts(path, Math.min(lag, Math.max(1, cluster.partsMax >>> 1)));
    const outcome = await cluster.write({ type: 'multi', parts });
    if (typeof outcome !== 'number') return outcome.code === ErrorCode.NONODE;
    lag -= parts.length / 2;
  }
  return true;
}
