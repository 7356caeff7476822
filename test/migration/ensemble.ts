import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../cluster/ports';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { ServerProcess } from '../cluster/server-process';
import { FatalProbeError, until } from '../cluster/until';
import { fetchedJars, installedZooKeeper, type ClassPath } from '../cluster/zookeeper-jars';
import { sendFourLetterWord } from '../cluster/zookeeper-server';

const START_MS = 120_000;
const STOP_MS = 15_000;
const SUPERVISOR_MS = 500;
const SAMPLE_CONFIG = ['tickTime=2000', 'initLimit=10', 'syncLimit=5'];
/** Raises the time after which the servers give up on each other from 10 s to at least 2 minutes. */
const STABLE_LEADER_CONFIG = ['syncLimit=240'];
const TEST_CONFIG = [
  ...['tickTime=500', 'initLimit=40', 'syncLimit=20', 'maxSessionTimeout=600000'],
  ...['forceSync=no', 'maxClientCnxns=0', '4lw.commands.whitelist=*'],
];

export const ZOOKEEPER_VERSIONS = ['3.10', '3.9', '3.8', '3.6', '3.5', '3.4'] as const;
export type ZooKeeperVersion = (typeof ZOOKEEPER_VERSIONS)[number];

/** 3.8 is Debian's package, and the others come from Maven Central. */
export function zooKeeperOf(version: ZooKeeperVersion): ClassPath {
  if (version === '3.8') return installedZooKeeper();
  if (version === '3.9') return fetchedJars('zookeeper', join(repositoryRoot, 'test', 'bench', 'targets', 'pom.xml'));
  return fetchedJars('zookeeper', join(repositoryRoot, 'test', 'migration', `versions-${version}.pom.xml`));
}

export interface EnsembleOptions {
  readonly classPath: string;
  /** The number of voters. One server is standalone. Default: 3. */
  readonly size?: number;
  /** Whether to set nothing but the addresses, the directories and what ZooKeeper's sample zoo.cfg has. Default: no. */
  readonly hasDefaults?: boolean;
  /**
   * Set this if the test does not need a hung server to be replaced. A server that stalls on a busy machine then causes no election, which
   * would close every client connection. Default: no.
   */
  readonly stableLeader?: boolean;
  /** Additional lines of zoo.cfg, which override the defaults. */
  readonly config?: readonly string[];
  /** Returns a server's additional JVM options. */
  readonly jvmOptions?: (id: number) => readonly string[];
  /** Returns whether a server keeps its logs in a separate dataLogDir. Default: no. */
  readonly separatesLogs?: (id: number) => boolean;
}

export interface EnsembleMember {
  readonly id: number;
  /** The client address. */
  readonly endpoint: string;
  readonly configFile: string;
  readonly dataDir: string;
  /** The same as `dataDir` unless the logs are separate. */
  readonly dataLogDir: string;
}

/** Real ZooKeeper servers on loopback. Unless they have the defaults, TTL znodes are enabled and fsync is disabled. */
export class ZooKeeperEnsemble {
  private readonly processes = new Map<EnsembleMember, ServerProcess>();
  private supervisor: NodeJS.Timeout | undefined;

  private constructor(
    readonly directory: string,
    readonly members: readonly EnsembleMember[],
    private readonly options: EnsembleOptions,
  ) {}

  /** Resolves when all servers are serving. */
  static async start(options: EnsembleOptions): Promise<ZooKeeperEnsemble> {
    const { size = 3 } = options;
    const directory = newDataDirectory('ensemble');
    const ports = await freePorts(3 * size);
    const ids = Array.from({ length: size }, (_, index) => index + 1);
    const address = (id: number, use: number): string => String(ports[3 * (id - 1) + use]);
    const members = ids.map((id): EnsembleMember => {
      const dataDir = join(directory, `zk${id}`, 'data');
      const dataLogDir = options.separatesLogs?.(id) === true ? join(directory, `zk${id}`, 'logs') : dataDir;
      const configFile = join(directory, `zk${id}`, 'zoo.cfg');
      const config = [
        ...(options.hasDefaults === true ? SAMPLE_CONFIG : TEST_CONFIG),
        ...['admin.enableServer=false', 'clientPortAddress=127.0.0.1', `clientPort=${address(id, 0)}`],
        `dataDir=${dataDir}`,
        ...(dataLogDir === dataDir ? [] : [`dataLogDir=${dataLogDir}`]),
        ...(size === 1 ? [] : ids.map((peer) => `server.${peer}=127.0.0.1:${address(peer, 1)}:${address(peer, 2)}`)),
        ...(options.stableLeader === true ? STABLE_LEADER_CONFIG : []),
        ...(options.config ?? []),
      ];
      mkdirSync(dataDir, { recursive: true });
      writeFileSync(configFile, `${config.join('\n')}\n`);
      if (size > 1) writeFileSync(join(dataDir, 'myid'), `${id}\n`);
      return { id, endpoint: `127.0.0.1:${address(id, 0)}`, configFile, dataDir, dataLogDir };
    });
    const ensemble = new ZooKeeperEnsemble(directory, members, options);
    try {
      for (const member of members) ensemble.launch(member);
      await ensemble.untilServing();
    } catch (error) {
      await ensemble.stopAll('SIGKILL');
      throw error;
    }
    return ensemble;
  }

  get running(): EnsembleMember[] {
    return this.members.filter((member) => this.processes.has(member));
  }

  /** Starts a server unless it is running, and returns without waiting for it. */
  launch(member: EnsembleMember): void {
    if (this.processes.has(member)) return;
    const args = [
      ...['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xshare:auto', '-Dfile.encoding=UTF-8'],
      ...(this.options.hasDefaults === true ? [] : ['-Dzookeeper.extendedTypesEnabled=true']),
      '-Dzookeeper.jmx.log4j.disable=true',
      // Only Debian's own JDK finds the native library of Debian's Snappy.
      '-Djava.library.path=/usr/lib/x86_64-linux-gnu/jni:/usr/lib/aarch64-linux-gnu/jni',
      ...(this.options.jvmOptions?.(member.id) ?? []),
      ...['-cp', this.options.classPath, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', member.configFile],
    ];
    const logFile = join(this.directory, `zk${member.id}`, 'output');
    const server = new ServerProcess({ name: `ZooKeeper ${member.id}`, file: 'java', args, logFile });
    this.processes.set(member, server);
    const pidFile = join(this.directory, `zk${member.id}`, `${server.pid}.pid`);
    writeFileSync(pidFile, `${server.pid}\n`);
    void server.ended.then(() => rmSync(pidFile, { force: true }));
  }

  /** A shell command that kills the servers that are running then. */
  get killCommand(): string {
    return `kill -9 $(cat '${this.directory}'/zk*/*.pid 2>/dev/null) 2>/dev/null; true`;
  }

  /** From now on, restarts every server that exits or is stopped. */
  supervise(): void {
    this.supervisor = setInterval(() => {
      for (const member of this.members) {
        if (this.processes.get(member)?.exitStatus !== null) this.processes.delete(member);
        this.launch(member);
      }
    }, SUPERVISOR_MS);
  }

  /** Waits until every running server serves clients, and returns the leader or the standalone server. */
  untilServing(): Promise<EnsembleMember> {
    return until('the ZooKeeper servers are serving', START_MS, async () => {
      let leader: EnsembleMember | null = null;
      for (const [member, server] of this.processes) {
        if (server.exitStatus !== null)
          throw new FatalProbeError(`ZooKeeper ${member.id} exited with ${JSON.stringify(server.exitStatus)}:\n${server.logTail()}`);
        const mode = /Mode: (\w+)/.exec(await sendFourLetterWord(member.endpoint, 'srvr'))?.[1];
        if (mode === undefined) return null;
        if (mode === 'leader' || mode === 'standalone') leader = member;
      }
      return leader;
    });
  }

  /** Freezes a running server, which keeps its connections open. Only SIGKILL stops it afterwards. */
  async suspend(member: EnsembleMember): Promise<void> {
    const server = this.processes.get(member);
    if (server === undefined) throw new Error(`ZooKeeper ${member.id} is not running`);
    server.signal('SIGSTOP');
    // The server's other threads run until one of them has received the signal.
    const stateOf = (): string => execFileSync('ps', ['-o', 'state=', '-p', String(server.pid)], { encoding: 'utf8' });
    await until(`ZooKeeper ${member.id} is suspended`, STOP_MS, () => stateOf().startsWith('T'));
  }

  async stop(member: EnsembleMember, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const server = this.processes.get(member);
    this.processes.delete(member);
    await server?.stop(signal, STOP_MS);
  }

  async stopAll(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await Promise.all(this.members.map((member) => this.stop(member, signal)));
  }

  async close({ keepData = false } = {}): Promise<void> {
    clearInterval(this.supervisor);
    await this.stopAll();
    if (!keepData) rmSync(this.directory, { recursive: true, force: true });
  }
}
