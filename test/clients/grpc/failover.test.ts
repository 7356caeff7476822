/**
 * Runs the gRPC guide's examples through the same faults on a secure cluster: four gRPC libraries, each with a list of replicas and behind
 * one address. Every program prints these lines, and exits if a call fails for good:
 *
 * - `renewal`, or `lapse` if its leadership was no longer valid when the renewal arrived
 * - `write ZXID` for a fenced write with a request ID, and `event ZXID` for each change that its watch receives
 * - `read` for a read that relies on the service config and the channel settings alone
 *
 * The Ruby example also works on a queue. Set GROVE_PRINT_FAILOVER to print the times for the guide.
 */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type TlsOptions } from '@grove/typescript';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { FaultProxy } from '../../cluster/fault-proxy';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { pause, until } from '../../cluster/until';
import { withPartitionableCluster } from '../../integration/replication/partitionable-cluster';
import { buildPrograms, hasRuby, progress, RunningProgram } from './failover-programs';
import { freeze, kill } from './replica-faults';
import { addTeam, secureOptions, TEAM_PATH } from './secure-cluster';

/** How long the balancer keeps sending new connections to a faulty replica, as if its readiness probe had not noticed yet. */
const PROBE_DELAY_MS = 1_000;
/** The longest allowed pause of each activity. Reads depend on keepalive pings, which notice a silent connection after 15 s. */
const GAP_MS_MAX = { write: 5_000, event: 5_000, renewal: 5_000, read: 18_000 };
type Activity = keyof typeof GAP_MS_MAX;
const ALL = Object.keys(GAP_MS_MAX) as Activity[];
/** The renewal of a queue item must not hide a pause in the renewals of the lock. */
const ITEM_RENEWAL = /^renewal .*-jobs$/;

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

async function sync(endpoint: string, tls: TlsOptions): Promise<void> {
  await using client = await connect({ endpoints: [endpoint], tls });
  await client.sync(TEAM_PATH);
}

/** Puts the numbers 1, 2, ... into the Ruby example's queue until `signal` aborts. Returns the squares that it must store. */
async function produce(grove: Recipes, path: string, signal: AbortSignal): Promise<number[]> {
  const squares: number[] = [];
  for (let n = 1; !signal.aborted; n++) {
    await grove.queue(`${path}-jobs`).put(String(n));
    squares.push(n ** 2);
    await pause(250);
  }
  return squares;
}

/** Waits until the Ruby example's queue is empty, and returns the stored results in ascending order. */
async function resultsOf({ client }: Recipes, path: string): Promise<number[]> {
  const entries = `${path}-jobs/entries`;
  await until('the queue is empty', 30_000, async () => (await client.getChildren(entries)).children.length === 0);
  const { nodes } = await client.getSubtree(`${path}-results`);
  return nodes.flatMap(({ data }) => (data.length === 0 ? [] : Number(Buffer.from(data).toString()))).sort((a, b) => a - b);
}

let directory: string;
beforeAll(() => {
  directory = newDataDirectory('grpc-failover-tls');
});
afterAll(() => rmSync(directory, { recursive: true }));

const hasTools = ['python3', 'go', 'javac', 'mvn'].every((command) => spawnSync('sh', ['-c', `command -v ${command}`]).status === 0);

(hasTools && hasRuby ? test : test.skip)(
  'generated clients keep their leadership, write exactly once and miss no event while the leader fails (needs Python, Go, Maven and Ruby)',
  async () => {
    const launchers = Object.entries(buildPrograms());
    const certificates = join(directory, 'tls');
    await withPartitionableCluster(await secureOptions('grpc-failover', certificates), async (cluster, isolate) => {
      const { tls, environment } = await addTeam(cluster, certificates);
      const balancer = await FaultProxy.start(cluster.endpoint(await cluster.leader()));
      const grove = await connectRecipes({ endpoints: cluster.endpoints(), tls });
      const stopping = new AbortController();
      const programs: RunningProgram[] = [];
      try {
        // The list has host names, which gRPC's C core does not resolve by itself.
        const list = cluster.endpoints().map((endpoint) => endpoint.replace('127.0.0.1', 'localhost'));
        const routes = Object.entries({ list, 'one-address': [balancer.endpoint] });
        const runs = routes.flatMap(([route, endpoints]) =>
          launchers.map(([library, launch]) => ({ library, path: `${TEAM_PATH}/${library}-${route}`, endpoints, launch })),
        );
        for (const { path } of runs) await grove.client.create(path, '');
        // A watch at a lagging replica would report the creation.
        await Promise.all(cluster.endpoints().map((endpoint) => sync(endpoint, tls)));
        for (const { path, endpoints, launch } of runs)
          programs.push(new RunningProgram(path, launch(environment(endpoints), path), ITEM_RENEWAL));
        await progress(programs, ALL, 60_000);
        const workers = runs.filter(({ library }) => library === 'ruby');
        const produced = Promise.all(workers.map(({ path }) => produce(grove, path, stopping.signal)));
        // A failure is reported below, unless an earlier one ends the test.
        produced.catch(() => undefined);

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

        stopping.abort();
        const squares = await produced;
        expect(await Promise.all(workers.map(({ path }) => resultsOf(grove, path)))).toEqual(squares);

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
        stopping.abort();
        await grove.close();
        await balancer.close();
      }
    });
  },
  600_000,
);
