import { parseArgs } from 'node:util';
import { GroveCluster } from '../../cluster/grove-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { fetchedZooKeeper } from '../../cluster/zookeeper-jars';
import { ZooKeeperServer } from '../../cluster/zookeeper-server';
import { grpcClients } from '../grpc/grpc-clients';
import { foreignClients } from './foreign-clients';

const clients = [...foreignClients, ...grpcClients];

const HELP = `npm run clients -- [options]

Tests Grove with third-party clients: ZooKeeper clients and their recipes, and the official gRPC clients.

  --only NAME        run one client: ${clients.map(({ name }) => `'${name}'`).join(', ')}
  --endpoint H:P,…   use these servers instead of starting replicas
  --zookeeper        use a local ZooKeeper, to validate the test programs
  --help             show this help

Dependencies are downloaded once and cached under .grove/. Unavailable clients are reported and skipped.
Exit codes: 0 all clients that ran passed, 1 failure, 2 usage error.`;

interface Servers {
  readonly endpoints: readonly string[];
  /** Set if the servers are Grove replicas started by this run. */
  readonly cluster?: GroveCluster;
  stop(failed: boolean): Promise<void>;
}

const noServers: Servers = { endpoints: [], stop: async () => undefined };

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      only: { type: 'string' },
      endpoint: { type: 'string' },
      zookeeper: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    console.log(HELP);
    return 0;
  }
  // Some client tests start their own servers, so they cannot be run against external servers.
  const isElsewhere = values.zookeeper || values.endpoint !== undefined;
  const fitting = clients.filter(({ startsServers }) => !isElsewhere || startsServers !== true);
  const chosen = fitting.filter(({ name }) => values.only === undefined || values.only === name);
  if (chosen.length === 0) throw new Error(`unknown client '${values.only}'`);
  const servers = chosen.every(({ startsServers }) => startsServers === true) ? noServers : await serversOf(values);
  let [held, failed, leftOut] = [0, 0, 0];
  for (const client of chosen) {
    const ready = client.prepare();
    if ('missing' in ready) {
      leftOut += 1;
      console.log(`── ${client.name}: skipped: ${ready.missing}`);
      continue;
    }
    const startedAt = performance.now();
    try {
      const oks = await ready.run(servers.endpoints, servers.cluster);
      held += 1;
      console.log(`── ${client.name}: ${((performance.now() - startedAt) / 1000).toFixed(1)} s\n   ${oks.join('\n   ')}`);
    } catch (error) {
      failed += 1;
      console.log(`── ${client.name}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  await servers.stop(failed > 0);
  console.log(`${held} clients passed, ${failed} failed, ${leftOut} skipped`);
  return failed === 0 ? 0 : 1;
}

async function serversOf({ endpoint, zookeeper }: { readonly endpoint?: string; readonly zookeeper: boolean }): Promise<Servers> {
  if (endpoint !== undefined) return { endpoints: endpoint.split(','), stop: async () => undefined };
  if (zookeeper) {
    const found = fetchedZooKeeper();
    if ('missing' in found) throw new Error(found.missing);
    const server = await ZooKeeperServer.start(newDataDirectory('clients'), found.classPath);
    return { endpoints: [server.endpoint], stop: () => server.stop() };
  }
  const cluster = await GroveCluster.start({ name: 'clients', zooKeeper: true, flags: { 'four-letter-words': '*' } });
  return { endpoints: cluster.zooKeeperEndpoints(), cluster, stop: (failed) => cluster.close({ keepData: failed }) };
}

main().then(
  (code) => process.exit(code),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exit(2);
  },
);
