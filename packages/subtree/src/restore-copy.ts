import { batchesOf } from './batches';
import type { Cluster } from './cluster';
import { ErrorCode } from './codes';
import { Planner, type Overwrite, type Step } from './plan';
import { Writer, type Result } from './writer';
import type { Znode } from './znode';

const BATCH_ZNODES = 2_000;
const BATCH_BYTES = 16 * 1024 * 1024;

/** Groups znodes for planning, so that a batch has a bounded size in memory. */
export function planningBatches<Item>(items: Iterable<Item>, bytesOf: (item: Item) => number): Iterable<Item[]> {
  return batchesOf(items, (item) => Math.max(BATCH_BYTES / BATCH_ZNODES, bytesOf(item)), BATCH_BYTES);
}

/** Plans znodes in batches. Parents must precede their children. */
export async function* planAll(planner: Planner, znodes: Iterable<Znode>): AsyncGenerator<Step[]> {
  for (const batch of planningBatches(znodes, ({ data }) => data?.length ?? 0)) yield await planner.plan(batch);
}

/**
 * Writes saved znodes into a cluster that is in use, and yields the results. If a client creates one of the znodes in the meantime, it is
 * compared again under the rule `onCreated`, so that at least its sequence counter is restored.
 */
export async function* writeRestored(
  cluster: Cluster,
  batches: AsyncIterable<readonly Step[]> | Iterable<readonly Step[]>,
  onCreated: Overwrite,
): AsyncGenerator<Result[]> {
  const writer = new Writer(cluster, { isLive: true });
  for await (const steps of batches) {
    const results = await writer.write(steps);
    const taken = new Set(results.filter(({ code }) => code === ErrorCode.NODEEXISTS).map(({ path }) => path));
    const repeated = steps.filter(({ path, action }) => action === 'create' && taken.has(path));
    const paths = new Set(repeated.map(({ path }) => path));
    yield results.filter(({ path }) => !paths.has(path));
    if (paths.size > 0) yield await writer.write(await new Planner(cluster, onCreated).plan(repeated.map(({ znode }) => znode)));
  }
  yield* writer.finish();
}
