import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../cluster/ports';
import { until } from '../../cluster/until';
import { newestZooKeeper } from '../../cluster/zookeeper-jars';
import { sendFourLetterWord } from '../../cluster/zookeeper-server';
import { ServerSet, launched } from './server-set';
import { setSyncDelay, shimOf } from './shim';
import { SERVERS, hostOf, type Target, type TlsFiles } from './target';

const START_MS = 60_000;
const ZXIDS_PER_EPOCH = 2 ** 32;

/**
 * ZooKeeper with default settings (including forceSync), except that the per-address connection limit and the admin server are disabled.
 * The heap size is the same as in zkServer.sh.
 */
export const zookeeper: Target = {
  name: 'zookeeper',

  missing() {
    const jars = newestZooKeeper();
    return 'missing' in jars ? jars.missing : null;
  },

  async start(options) {
    const jars = newestZooKeeper();
    if ('missing' in jars) throw new Error(jars.missing);
    const { tls } = options;
    const all = Array.from({ length: options.servers ?? SERVERS.length }, (_, server) => server);
    const ports = await freePorts(4 * all.length);
    const portOf = (server: number, which: 0 | 1 | 2 | 3): string => String(ports[4 * server + which]);
    const homeOf = (server: number): string => join(options.directory, String(server + 1));
    const addressOf = (server: number): string => hostOf(options, server).address;
    const route = await options.routePeers?.(all.flatMap((server) => [portOf(server, 1), portOf(server, 2)].map(Number)));
    const ensembleOf = (own: number): string[] =>
      all.map(
        (server) =>
          `server.${server + 1}=${server === own ? addressOf(own) : (route ?? addressOf(server))}:${portOf(server, 1)}:${portOf(server, 2)}`,
      );
    const commands = all.map((server) => {
      const home = homeOf(server);
      mkdirSync(home, { recursive: true });
      writeFileSync(join(home, 'myid'), String(server + 1));
      const configFile = join(home, 'zoo.cfg');
      const config = [
        'tickTime=2000',
        'initLimit=10',
        'syncLimit=5',
        `dataDir=${home}`,
        `clientPort=${portOf(server, 0)}`,
        `clientPortAddress=${addressOf(server)}`,
        'maxClientCnxns=0',
        'admin.enableServer=false',
        '4lw.commands.whitelist=srvr',
        ...ensembleOf(server),
        ...(tls === undefined ? [] : tlsConfig(tls, addressOf(server), portOf(server, 3))),
      ];
      writeFileSync(configFile, `${config.join('\n')}\n`);
      const snapshots = options.snapshotEvery === undefined ? [] : [`-Dzookeeper.snapCount=${options.snapshotEvery}`];
      const args = ['-Xmx1000m', ...snapshots, '-cp', jars.classPath, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', configFile];
      return {
        name: `ZooKeeper ${server + 1}`,
        ...launched(hostOf(options, server).launcher, 'java', args),
        env: shimOf(options.shim, home),
        logFile: join(home, 'log'),
      };
    });
    const servers = new ServerSet(commands);
    const endpoints = all.map((server) => `${addressOf(server)}:${portOf(server, tls === undefined ? 0 : 3)}`);
    const statusOf = (server: number): Promise<string> => sendFourLetterWord(`${addressOf(server)}:${portOf(server, 0)}`, 'srvr');
    const responses = async (): Promise<string[]> => Promise.all(all.map((server) => statusOf(server).catch(() => '')));
    const serves = async (server: number): Promise<boolean> => /Mode: (leader|follower)/.test(await statusOf(server));
    try {
      for (const server of all) await until(`ZooKeeper serves at ${endpoints[server]}`, START_MS, () => serves(server));
    } catch (error) {
      await servers.stop();
      throw error;
    }
    return {
      name: 'zookeeper',
      protocol: 'zookeeper',
      endpoints,
      get pids() {
        return servers.pids;
      },
      pidOf: (server) => servers.pidOf(server),
      leader: () =>
        until('ZooKeeper elects a leader', START_MS, async () => {
          const leads = (await responses()).findIndex((response) => response.includes('Mode: leader'));
          return leads < 0 ? undefined : { leads };
        }).then(({ leads }) => leads),
      // The upper 32 bits of a zxid are the leader's epoch. Use the maximum over all servers, because a follower reports only the last zxid
      // that it saw.
      term: async () =>
        Math.max(
          ...(await responses()).map((response) => Math.floor(Number(/Zxid: (0x[0-9a-f]+)/.exec(response)?.[1] ?? 0) / ZXIDS_PER_EPOCH)),
        ),
      serves,
      snapshots: () =>
        Promise.resolve(
          all.flatMap((server) => readdirSync(join(homeOf(server), 'version-2'))).filter((name) => name.startsWith('snapshot.')).length,
        ),
      loopStallMs: () => Promise.resolve(null),
      kill: (server) => servers.kill(server),
      shutDown: (server) => servers.shutDown(server),
      restart: (server) => servers.restart(server),
      signal: (server, signal) => servers.signal(server, signal),
      delaySyncs: options.shim === undefined ? null : (server, ms) => setSyncDelay(homeOf(server), ms),
      stop: () => servers.stop(),
    };
  },
};

function tlsConfig({ cert, both }: TlsFiles, address: string, port: string): string[] {
  return [
    `secureClientPort=${port}`,
    `secureClientPortAddress=${address}`,
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    'sslQuorum=true',
    'ssl.clientAuth=none',
    ...['ssl', 'ssl.quorum'].flatMap((side) => [`${side}.keyStore.location=${both}`, `${side}.trustStore.location=${cert}`]),
  ];
}
