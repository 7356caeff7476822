import { GroveCluster, type GroveClusterOptions } from './grove-cluster';

const open = new Set<GroveCluster>();

// Jest does not stop a test that times out, so close that test's cluster before the next test starts.
afterEach(async () => {
  for (const cluster of open) await cluster.close({ keepData: true });
  open.clear();
});

/** Starts a cluster and runs `body` once the cluster is ready. If `body` fails, keeps the data and logs and prints their location. */
export async function withCluster(options: GroveClusterOptions, body: (cluster: GroveCluster) => Promise<void>): Promise<void> {
  const cluster = await GroveCluster.make(options);
  open.add(cluster);
  try {
    cluster.startAll();
    await cluster.waitReady();
    await body(cluster);
  } catch (error) {
    await cluster.close({ keepData: true, cause: error });
    throw error;
  }
  await cluster.close();
  open.delete(cluster);
}

/**
 * Returns a function like `withCluster`, whose calls share one cluster. The cluster starts at the first call and is closed after the last
 * test. The tests must inject no fault, and must use different paths.
 */
export function shareCluster(options: GroveClusterOptions): (body: (cluster: GroveCluster) => Promise<void>) => Promise<void> {
  let starting: Promise<GroveCluster> | undefined;
  let unfinished = 0;
  afterAll(async () => (await starting)?.close({ keepData: unfinished > 0 }));
  return async (body) => {
    unfinished += 1;
    await body(await (starting ??= GroveCluster.start(options)));
    unfinished -= 1;
  };
}
