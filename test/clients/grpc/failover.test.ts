/**
 * Runs generated clients that follow the gRPC guide through the same faults: three gRPC libraries, each with a list of replicas and behind
 * one address. Every program prints these lines, and exits if a call fails for good:
 *
 * - `renewal`, or `lapse` if its leadership was no longer valid when the renewal arrived
 * - `write ZXID` for a fenced write with a request ID, and `event ZXID` for each change that its watch receives
 * - `read` for a read that relies on the service config and the channel settings alone
 *
 * Set GROVE_PRINT_FAILOVER to print the times for the guide.
 */
import { spawnSync } from 'node:child_process';
import { FaultProxy } from '../../cluster/fault-proxy';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { UnaryClient } from '../../cluster/unary-client';
import { pause, until } from '../../cluster/until';
import { withPartitionableCluster } from '../../integration/replication/partitionable-cluster';
import { buildPrograms, progress, RunningProgram } from './failover-programs';
import { freeze, kill } from './replica-faults';

/** How long the balancer keeps sending new connections to a faulty replica, as if its readiness probe had not noticed yet. */
const PROBE_DELAY_MS = 1_000;
/** The longest allowed pause of each activity. Reads depend on keepalive pings, which notice a silent connection after 15 s. */
const GAP_MS_MAX = { write: 5_000, event: 5_000, renewal: 5_000, read: 18_000 };
type Activity = keyof typeof GAP_MS_MAX;
const ALL = Object.keys(GAP_MS_MAX) as Activity[];

interface Fault {
  readonly name: string;
  readonly activities: readonly Activity[];
  /** Starts the fault at the replica that has the balancer's connections. Returns a function that ends it. */
  readonly start: (id: number) => (() => void) | Promise<() => void>;
}

function faultsOf(cluster: GroveCluster, isolate: (id: number) => () => void, balancer: FaultProxy): Fault[] {
  const silence = (): (() => void) => {
    balancer.silence();
    return () => undefined;
  };
  return [
    { name: 'killed', activities: ALL, start: (id) => kill(cluster, id) },
    { name: 'cut off', activities: ALL, start: isolate },
    { name: 'frozen', activities: ALL, start: (id) => freeze(cluster, id) },
    // Reads would wait for the keepalive timeout again, as at a frozen replica.
    { name: 'silent', activities: ['write', 'event', 'renewal'], start: silence },
  ];
}

async function sync(endpoint: string): Promise<void> {
  const client = new UnaryClient(endpoint);
  await client.sync().finally(() => client.close());
}

const hasTools = ['python3', 'go', 'javac', 'mvn'].every((command) => spawnSync('sh', ['-c', `command -v ${command}`]).status === 0);

(hasTools ? test : test.skip)(
  'generated clients keep their leadership, write exactly once and miss no event while the leader fails (needs Python, Go and Maven)',
  async () => {
    const launchers = Object.entries(buildPrograms());
    await withPartitionableCluster({ name: 'grpc-failover' }, async (cluster, isolate) => {
      const balancer = await FaultProxy.start(cluster.endpoint(await cluster.leader()));
      const admin = new UnaryClient(cluster.endpoint(1));
      const programs: RunningProgram[] = [];
      try {
        const routes = Object.entries({ list: cluster.endpoints().join(','), 'one-address': balancer.endpoint });
        const runs = routes.flatMap(([route, endpoints]) =>
          launchers.map(([library, launch]) => ({ path: `/${library}-${route}`, endpoints, launch })),
        );
        for (const { path } of runs) await admin.create(path);
        // A watch at a lagging replica would report the creation.
        await Promise.all(cluster.endpoints().map(sync));
        for (const { path, endpoints, launch } of runs) programs.push(new RunningProgram(path, launch(endpoints, path)));
        await progress(programs, ALL, 60_000);

        const tooSlow: string[] = [];
        for (const { name, activities, start } of faultsOf(cluster, isolate, balancer)) {
          const leader = await cluster.leader();
          if (balancer.target !== cluster.endpoint(leader)) {
            balancer.target = cluster.endpoint(leader);
            balancer.disconnect('close');
          }
          await progress(programs, ALL, 30_000);

          const startMs = performance.now();
          const end = await start(leader);
          await pause(PROBE_DELAY_MS);
          balancer.target = cluster.endpoint((leader % cluster.ids.length) + 1);
          await pause(PROBE_DELAY_MS);
          await progress(programs, activities, 30_000);
          for (const program of programs) {
            const gaps = activities.map((activity) => ({ activity, ms: Math.round(program.longestGapMs(activity, startMs)) }));
            const summary = `${name}: ${program.name}: ${gaps.map(({ activity, ms }) => `${activity} ${ms} ms`).join(', ')}`;
            if (process.env['GROVE_PRINT_FAILOVER'] !== undefined) process.stderr.write(`${summary}\n`);
            if (gaps.some(({ activity, ms }) => ms > GAP_MS_MAX[activity])) tooSlow.push(summary);
          }
          end();
          await cluster.waitReady();
        }
        expect(tooSlow).toEqual([]);

        for (const program of programs) {
          const writes = program.zxidsOf('write');
          await until('the last event arrives', 10_000, () => program.zxidsOf('event').length >= writes.length);
          // A duplicated write would add an event, and so would an event that is delivered twice.
          const events = program.zxidsOf('event').slice(0, writes.length);
          expect({ name: program.name, lapses: program.timesOf('lapse').length, events }).toEqual({
            name: program.name,
            lapses: 0,
            events: writes,
          });
        }
      } finally {
        for (const program of programs) program.kill();
        admin.close();
        await balancer.close();
      }
    });
  },
  600_000,
);
