import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { WriteLoad } from '../cluster/acknowledged-writes';
import type { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { UnaryClient } from '../cluster/unary-client';
import { until } from '../cluster/until';
import { withCluster } from '../cluster/with-cluster';
import { RecordedSeries } from './recorded-series';

/** promtool is in Debian's `prometheus` package. */
const withPromtool = spawnSync('promtool', ['--version']).status === 0 ? test : test.skip;
const RULES = join(repositoryRoot, 'deploy', 'prometheus', 'rules.yaml');
/** Alerts that the test ignores, because whether they fire depends on the load of the test machine. */
const HOST_DEPENDENT_ALERTS = 'GroveSlowDisk|GroveEventLoopLate|GroveDiskFilling|GroveDiskLow|GroveMemoryFilling';
const WAIT_MS = 30_000;
const MINUTE = 60;

/** `firing` maps a time in the recording, in seconds, to the alerts that must be firing at that time. */
function expectAlerts(cluster: GroveCluster, recorded: RecordedSeries, firing: ReadonlyMap<number, readonly string[]>): void {
  const file = recorded.writeTest(join(cluster.directory, 'alerts'), firing, HOST_DEPENDENT_ALERTS);
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
  expect({ status, output: `${stdout}${stderr}` }).toEqual({ status: 0, output: expect.stringContaining('SUCCESS') as string });
}

async function loaded(cluster: GroveCluster): Promise<WriteLoad> {
  const client = new UnaryClient(cluster.endpoint(1));
  await client.create('/load');
  client.close();
  const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 4, dataBytes: 100 });
  await until('there are writes', WAIT_MS, () => load.acknowledged.size > 50);
  return load;
}

withPromtool(
  'a hung leader fires an alert after one minute, and a missing-replica alert after five (needs promtool)',
  async () => {
    await withCluster({ name: 'alerts-hang' }, async (cluster) => {
      const load = await loaded(cluster);
      const recorded = new RecordedSeries(cluster, RULES);
      await recorded.scrape(8);
      const hangs = recorded.seconds;
      const leader = await cluster.leader();
      cluster.pause(leader);
      await recorded.scrape(1);
      await until('another one leads', WAIT_MS, async () =>
        (await cluster.statuses()).some(({ replica, role }) => replica !== leader && role === 'leader'),
      );
      await recorded.scrape(30);
      cluster.resume(leader);
      await cluster.waitReady();
      await recorded.scrape(4);
      await load.stop();
      expectAlerts(
        cluster,
        recorded,
        new Map([
          [hangs, []],
          [hangs + MINUTE - 15, []],
          [hangs + MINUTE, ['GroveReplicaDown']],
          [hangs + 5 * MINUTE, ['GroveReplicaDown', 'GroveReplicaMissing']],
          [recorded.seconds - 15, []],
        ]),
      );
    });
  },
  60_000,
);

withPromtool(
  'a rolling restart fires no alert if each replica is back within a minute (needs promtool)',
  async () => {
    await withCluster({ name: 'alerts-restart' }, async (cluster) => {
      const load = await loaded(cluster);
      const recorded = new RecordedSeries(cluster, RULES);
      await recorded.scrape(4);
      // Restart in StatefulSet order: highest ordinal first, each after the previous pod is ready.
      for (const id of cluster.ids.toReversed()) {
        await cluster.stopReplica(id);
        await recorded.scrape(2);
        cluster.startReplica(id);
        await until('it tells its metrics', WAIT_MS, async () => (await fetch(cluster.httpUrl(id, '/metrics'))).ok);
        await recorded.scrape(2);
        await cluster.waitReady();
        await recorded.scrape(1);
      }
      // Advance past the rules' 15-minute windows.
      await recorded.scrape(60);
      await load.stop();
      const minutes = Array.from({ length: Math.floor(recorded.seconds / 15) }, (_, scrape) => scrape * 15);
      expectAlerts(cluster, recorded, new Map(minutes.map((second) => [second, []])));
    });
  },
  60_000,
);
