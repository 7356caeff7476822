import { mkdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { freePorts } from './ports';
import { ServerProcess } from './server-process';
import { until } from './until';

const START_MS = 60_000;
const STOP_MS = 15_000;
const COMMAND_TIMEOUT_MS = 2_000;

/** A standalone ZooKeeper server on loopback. */
export class ZooKeeperServer {
  private constructor(
    readonly endpoint: string,
    private readonly server: ServerProcess,
  ) {}

  /** @param sweepMs Interval between checks for expired TTL znodes and empty containers. Default: one minute, as in ZooKeeper. */
  static async start(directory: string, classPath: string, { sweepMs = 60_000, enforcesQuota = false } = {}): Promise<ZooKeeperServer> {
    const [port = 0] = await freePorts(1);
    mkdirSync(directory, { recursive: true });
    const configFile = join(directory, 'zoo.cfg');
    const config = [
      'tickTime=2000',
      `dataDir=${directory}`,
      `clientPort=${port}`,
      'clientPortAddress=127.0.0.1',
      'maxClientCnxns=0',
      'admin.enableServer=false',
      '4lw.commands.whitelist=*',
    ];
    writeFileSync(configFile, `${config.join('\n')}\n`);
    const server = new ServerProcess({
      name: 'ZooKeeper',
      file: 'java',
      args: [
        ...['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'],
        ...['-Dzookeeper.extendedTypesEnabled=true', `-Dzookeeper.enforceQuota=${enforcesQuota}`, '-Dzookeeper.forceSync=no'],
        `-Dznode.container.checkIntervalMs=${sweepMs}`,
        ...['-cp', classPath, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', configFile],
      ],
      logFile: join(directory, 'log'),
    });
    const endpoint = `127.0.0.1:${port}`;
    try {
      await until(`ZooKeeper is serving at ${endpoint}`, START_MS, async () =>
        (await sendFourLetterWord(endpoint, 'srvr')).includes('Mode:'),
      );
    } catch (error) {
      await server.stop('SIGKILL', STOP_MS);
      throw error;
    }
    return new ZooKeeperServer(endpoint, server);
  }

  /** Returns the version that the server reports, such as 3.8.0. */
  async version(): Promise<string> {
    return /version: ([0-9.]+)/.exec(await sendFourLetterWord(this.endpoint, 'srvr'))?.[1] ?? '';
  }

  async stop(): Promise<void> {
    await this.server.stop('SIGKILL', STOP_MS);
  }
}

/** Sends a ZooKeeper four-letter command and returns the response. */
export function sendFourLetterWord(endpoint: string, word: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const [host, port] = endpoint.split(':');
    const socket = connect({ host: host ?? '', port: Number(port), timeout: COMMAND_TIMEOUT_MS });
    let response = '';
    socket.setEncoding('utf8');
    socket.on('connect', () => socket.write(word));
    socket.on('data', (piece: string) => (response += piece));
    socket.on('end', () => resolve(response));
    socket.on('timeout', () => socket.destroy(new Error(`no response from ${endpoint}`)));
    socket.on('error', reject);
  });
}
