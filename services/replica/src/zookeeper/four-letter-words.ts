import { join } from 'node:path';
import { logDisabledWord } from '../connections/misdirected-clients';
import { fourLetterWords } from '../configuration/zookeeper-words';
import { formatRemoteAddress } from '../connections/caller-identity';
import { zooKeeperConfig } from './config-text';
import type { ZooKeeperConnection } from './connection';
import { EMULATED_VERSION, NOT_SERVING, PATH_WORDS, environment, groupPairs, modeOf, outstanding, type ServerFacts } from './server-facts';

/** Implements the four-letter-word commands enabled by `--four-letter-words`, in ZooKeeper's output format. */
export class FourLetterWords {
  constructor(private readonly facts: ServerFacts) {}

  /** Returns a command's response, or null if the command is unknown. Commands that read the disk return a promise. */
  answer(word: string): string | Promise<string> | null {
    if (!fourLetterWords.includes(word)) return null;
    if (!this.facts.configuration.zooKeeper.words.has(word)) {
      logDisabledWord(word);
      return `${word} is not executed because it is not in the whitelist.\n`;
    }
    // If the replica is not ready, respond as a ZooKeeper server does when it has no leader.
    if (!this.facts.engine.status().ready && !ALWAYS_AVAILABLE.has(word)) return `${NOT_SERVING}\n`;
    return this.text(word);
  }

  private session(sessionId: number): string {
    return hex(this.facts.sessionId(sessionId));
  }

  private text(word: string): string | Promise<string> {
    if (this.facts.engine.policyZxid !== 0 && PATH_WORDS.includes(word)) {
      return `${word} is not executed because the cluster has an access policy; use grove sessions.\n`;
    }
    switch (word) {
      case 'ruok':
        return 'imok';
      case 'isro':
        return this.facts.engine.status().ready ? 'rw' : 'ro';
      case 'srvr':
        return `${versionLine()}${this.server()}`;
      case 'stat':
        return `${versionLine()}Clients:\n${this.clients((connection) => connectionSummary(connection))}\n${this.server()}`;
      case 'cons':
        return `${this.clients((connection) => full(connection, this.session(connection.sessionId), this.facts.state().nowMs))}\n`;
      case 'mntr':
        return lines(
          this.facts.monitor().map(([name, value]) => `zk_${name}\t${name === 'avg_latency' ? Number(value).toFixed(4) : value}`),
        );
      case 'conf':
        return this.settings();
      case 'envi':
        return lines(['Environment:', ...Object.entries(environment()).map(([name, value]) => `${name}=${value}`)]);
      case 'dump':
        return this.dump();
      case 'wchs':
        return this.watchSummary();
      case 'wchc':
        return grouped(this.facts.engine.inspect(true).watches.map(({ sessionId, path }) => [this.session(sessionId), path]));
      case 'wchp':
        return grouped(this.facts.engine.inspect(true).watches.map(({ sessionId, path }) => [path, this.session(sessionId)]));
      case 'srst':
        this.facts.statistics.reset();
        return 'Server stats reset.\n';
      case 'crst':
        for (const { statistics } of this.facts.state().connections) statistics.reset();
        return 'Connection stats reset.\n';
      default:
        return this.directories();
    }
  }

  private server(): string {
    const { latency, packetsReceived, packetsSent } = this.facts.statistics;
    const status = this.facts.engine.status();
    const { connections } = this.facts.state();
    return lines([
      `Latency min/avg/max: ${roundMs(latency.min)}/${latency.average.toFixed(4)}/${roundMs(latency.max)}`,
      `Received: ${packetsReceived}`,
      `Sent: ${packetsSent}`,
      `Connections: ${connections.size}`,
      `Outstanding: ${outstanding(connections)}`,
      `Zxid: ${hex(status.appliedIndex)}`,
      `Mode: ${modeOf(status)}`,
      `Node count: ${status.znodes}`,
    ]);
  }

  private clients(line: (connection: ZooKeeperConnection) => string): string {
    return [...this.facts.state().connections].map((connection) => ` ${line(connection)}\n`).join('');
  }

  private async directories(): Promise<string> {
    const [data, log] = await this.facts.sizes();
    return lines([`datadir_size: ${data}`, `logdir_size: ${log}`]);
  }

  private async settings(): Promise<string> {
    const [dataBytes, logBytes] = await this.facts.sizes();
    const { configuration } = this.facts;
    const { engine } = configuration;
    const { port, tlsPort, distance } = this.facts.state();
    const acceptsPlaintext = configuration.client.tls === null || configuration.zooKeeper.allowsPlaintext;
    return lines([
      `clientPort=${acceptsPlaintext ? port : -1}`,
      `secureClientPort=${tlsPort ?? (acceptsPlaintext ? -1 : port)}`,
      `dataDir=${join(configuration.dataDir, 'snapshots')}`,
      `dataDirSize=${dataBytes}`,
      `dataLogDir=${join(configuration.dataDir, 'log')}`,
      `dataLogSize=${logBytes}`,
      `tickTime=${engine.heartbeatIntervalMs}`,
      `maxClientCnxns=${configuration.zooKeeper.addressConnectionsMax}`,
      `maxCnxns=${configuration.client.connectionsMax}`,
      `minSessionTimeout=${engine.sessionTimeoutMsMin}`,
      `maxSessionTimeout=${engine.sessionTimeoutMsMax}`,
      `serverId=${engine.replica}`,
      'membership: ',
      zooKeeperConfig(this.facts.engine.status().config.members, this.facts.engine.inspect(false).configZxid, distance),
    ]);
  }

  private dump(): string {
    const { sessions, ephemerals } = this.facts.engine.inspect(true);
    const owners = new Set(ephemerals.map(({ sessionId }) => sessionId));
    return [
      `SessionTracker dump:\nSessions (${sessions.length}):\n${sessions.map(({ id, timeoutMs }) => `${this.session(id)}\t${timeoutMs}ms\n`).join('')}`,
      'ephemeral nodes dump:\n',
      `Sessions with Ephemerals (${owners.size}):\n`,
      grouped(ephemerals.map(({ sessionId, path }) => [`${this.session(sessionId)}:`, path])),
      `Connections dump:\nConnections (${this.facts.state().connections.size}):\n${this.clients((connection) => connectionSummary(connection))}`,
    ].join('');
  }

  private watchSummary(): string {
    const { sessions, paths, watches } = this.facts.watchCounts();
    return `${sessions} connections watching ${paths} paths\nTotal watches:${watches}\n`;
  }
}

/** Commands that work even if the replica is not ready. */
const ALWAYS_AVAILABLE: ReadonlySet<string> = new Set(['ruok', 'isro', 'envi', 'conf']);

function versionLine(): string {
  return `Zookeeper version: ${EMULATED_VERSION}\n`;
}

function lines(texts: readonly string[]): string {
  return texts.map((text) => `${text}\n`).join('');
}

/** Formats a 64-bit integer as ZooKeeper does, which shows a negative value in two's complement. */
function hex(number: number | bigint): string {
  return `0x${BigInt.asUintN(64, BigInt(number)).toString(16)}`;
}

function roundMs(ms: number): number {
  return Math.round(ms);
}

/** Groups pairs by key, and prints each key followed by its values on indented lines. */
function grouped(pairs: readonly (readonly [string, string])[]): string {
  return [...groupPairs(pairs)].map(([key, values]) => `${key}\n${values.map((value) => `\t${value}\n`).join('')}`).join('');
}

function connectionSummary({ socket, statistics, outstanding, sessionId }: ZooKeeperConnection): string {
  const { packetsReceived, packetsSent } = statistics;
  return `/${formatRemoteAddress(socket)}[${sessionId === 0 ? 0 : 1}](queued=${outstanding},recved=${packetsReceived},sent=${packetsSent})`;
}

function full(connection: ZooKeeperConnection, shownId: string, nowMs: number): string {
  const { statistics, sessionId, timeoutMs } = connection;
  if (sessionId === 0) return connectionSummary(connection);
  const { latency, lastXid, lastZxid, lastOperation } = statistics;
  const toWall = Date.now() - nowMs;
  const more = [
    `sid=${shownId}`,
    `lop=${lastOperation}`,
    `est=${roundMs(toWall + statistics.startedAtMs)}`,
    `to=${timeoutMs}`,
    `lcxid=0x${(lastXid >>> 0).toString(16)}`,
    `lzxid=${hex(lastZxid)}`,
    `lresp=${roundMs(toWall + statistics.lastAtMs)}`,
    `llat=${roundMs(statistics.lastLatencyMs)}`,
    `minlat=${roundMs(latency.min)}`,
    `avglat=${roundMs(latency.average)}`,
    `maxlat=${roundMs(latency.max)}`,
  ];
  return connectionSummary(connection).replace(/\)$/, `,${more.join(',')})`);
}
