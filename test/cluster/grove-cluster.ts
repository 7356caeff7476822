import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from './ports';
import { REPLICA_NODE_ARGS, REPLICA_PROGRAM, whyNotRunnable } from './replica-program';
import { newDataDirectory, RUN_SOURCES } from './repository';
import { ServerProcess, type ExitStatus } from './server-process';
import { FatalProbeError, until } from './until';

const START_MS = 30_000;
const STOP_MS = 20_000;
const LOG_TAIL_CHARS = 3_000;
const STATUS_MS = 2_000;
const STABLE_LEADER_FLAGS = { 'election-timeout-min-ms': 1_500, 'election-timeout-max-ms': 2_000 };

/** The fields of the `/status` response that tests use. */
export interface ReplicaStatus {
  readonly replica: number;
  readonly role: 'leader' | 'follower' | 'learner' | 'candidate';
  readonly term: number;
  readonly leader: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly digest: string;
  readonly digestZxid: number;
  readonly historyFirstZxid: number;
  readonly znodes: number;
  readonly watches: number;
  readonly sessions: number;
  readonly connections: number;
  readonly diskLow: boolean;
  readonly memoryBytes: number;
  readonly refusedForMemory: boolean;
  readonly refusedForDisk: boolean;
  readonly featureLevel: number;
  readonly importPhase?: string;
  readonly version: string;
  readonly pid: number;
  readonly ready: boolean;
  readonly members: readonly { readonly id: number; readonly voter: boolean; readonly clientAddress: string }[];
}

export interface GroveClusterOptions {
  /** Used in the name of the cluster's directory. */
  readonly name: string;
  /** The number of replicas. Default: 3. */
  readonly replicas?: number;
  /**
   * The number of initial members. `startAll` starts only these replicas. Each additional replica is configured with the initial members
   * plus itself. Default: all replicas.
   */
  readonly initialMemberCount?: number;
  /** Extra flags for every replica, keyed by name without the leading dashes. */
  readonly flags?: Readonly<Record<string, string | number>>;
  /** Extra environment variables for every replica. `GROVE_FORM` and `GROVE_INSECURE` are true unless they are overridden. */
  readonly env?: Readonly<Record<string, string>>;
  /** Returns environment variables for one replica, which override `env`. */
  readonly envOf?: (dataDir: string, id: number) => Readonly<Record<string, string>>;
  /** Node.js arguments for every replica. */
  readonly nodeArgs?: readonly string[];
  /** Returns extra Node.js arguments for one replica. */
  readonly nodeArgsOf?: (id: number) => readonly string[];
  /** The program to run. Default: `REPLICA_PROGRAM`. */
  readonly program?: string;
  /** An installed `grove-replica` command to run instead of Node.js with `program`. */
  readonly command?: string;
  /** Returns a replica's listen address and command prefix (for example, to enter a network namespace). Default: loopback. */
  readonly hostOf?: (id: number) => { readonly address: string; readonly launcher: readonly string[] };
  /** Called with the peer ports. Returns the host of a proxy for these ports, through which the replicas then reach each other. */
  readonly routePeers?: (ports: readonly number[]) => Promise<string>;
  /** Returns the host name by which the other replicas know a replica. See slow-resolver.cjs. Default: its address. */
  readonly peerNameOf?: (id: number) => string;
  /** Whether every replica also serves the ZooKeeper protocol, on a separate port. */
  readonly zooKeeper?: boolean;
  /** Set this if the test does not need a hung leader to be replaced quickly. A busy machine then causes no election. */
  readonly stableLeader?: boolean;
  /** An existing directory to use. It is not removed when the cluster closes. */
  readonly directory?: string;
}

interface Member {
  readonly id: number;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly httpPort: number;
  readonly zooKeeperPort: number;
  process: ServerProcess | null;
}

/** A cluster of replica processes on free loopback ports, with all data under one directory. Replicas are addressed by ID. */
export class GroveCluster {
  private readonly closing = new AbortController();
  /** Every process that was started, including those that a restart has replaced. */
  private readonly started: ServerProcess[] = [];

  private constructor(
    readonly directory: string,
    private readonly members: readonly Member[],
    private readonly options: GroveClusterOptions,
    private readonly peerHost: string | undefined,
  ) {}

  /** Creates the directory and allocates ports, but does not start any replica. */
  static async make(options: GroveClusterOptions): Promise<GroveCluster> {
    const count = options.replicas ?? 3;
    const ports = await freePorts(4 * count);
    const members = Array.from({ length: count }, (_, n) => ({
      id: n + 1,
      clientPort: ports[4 * n] ?? 0,
      peerPort: ports[4 * n + 1] ?? 0,
      httpPort: ports[4 * n + 2] ?? 0,
      zooKeeperPort: ports[4 * n + 3] ?? 0,
      process: null,
    }));
    const peerHost = await options.routePeers?.(members.map(({ peerPort }) => peerPort));
    return new GroveCluster(options.directory ?? newDataDirectory(options.name), members, options, peerHost);
  }

  /** Starts a cluster and waits until all replicas are ready. */
  static async start(options: GroveClusterOptions): Promise<GroveCluster> {
    const cluster = await GroveCluster.make(options);
    try {
      cluster.startAll();
      await cluster.waitReady();
    } catch (error) {
      await cluster.close({ keepData: true });
      throw error;
    }
    return cluster;
  }

  get ids(): readonly number[] {
    return this.members.map(({ id }) => id);
  }

  /** Returns the client endpoints (host:port) of the given replicas, by default all. */
  endpoints(ids: readonly number[] = this.ids): string[] {
    return ids.map((id) => this.endpoint(id));
  }

  /** Returns a replica's client endpoint, as host:port. */
  endpoint(id: number): string {
    return `${this.host(id).address}:${this.member(id).clientPort}`;
  }

  /** Returns the ZooKeeper endpoints (host:port) of all replicas. Requires the `zooKeeper` option. */
  zooKeeperEndpoints(): string[] {
    return this.ids.map((id) => `${this.host(id).address}:${this.member(id).zooKeeperPort}`);
  }

  /** Returns a replica's peer address, as host:port. */
  peerAddress(id: number): string {
    return `${this.options.peerNameOf?.(id) ?? this.peerHost ?? this.host(id).address}:${this.member(id).peerPort}`;
  }

  httpUrl(id: number, path: string): string {
    return `http://${this.host(id).address}:${this.member(id).httpPort}${path}`;
  }

  dataDirectory(id: number): string {
    return join(this.directory, `replica-${id}`);
  }

  logFile(id: number): string {
    return join(this.directory, `replica-${id}.log`);
  }

  isRunning(id: number): boolean {
    return this.member(id).process?.exitStatus === null;
  }

  pid(id: number): number {
    return this.process(id).pid;
  }

  get pids(): number[] {
    return this.ids.filter((id) => this.isRunning(id)).map((id) => this.pid(id));
  }

  startAll(): void {
    for (const id of this.ids) if (this.isInitialMember(id)) this.startReplica(id);
  }

  /** Starts one replica, optionally with a different program or different extra flags. Use `waitReady` to wait until it serves requests. */
  startReplica(id: number, program = this.options.program ?? REPLICA_PROGRAM, extraFlags = this.options.flags): void {
    // The body of a test that has timed out keeps running. Nothing would stop a replica that it starts.
    if (this.closed.aborted) throw new Error(`cannot start replica ${id}: the cluster is closed`);
    if (this.isRunning(id)) throw new Error(`replica ${id} is already running`);
    const reason = whyNotRunnable();
    if (reason !== null) throw new Error(reason);
    const member = this.member(id);
    mkdirSync(this.dataDirectory(id), { recursive: true });
    const loader = program.endsWith('.ts') ? RUN_SOURCES : [];
    const nodeArgs = [...loader, ...REPLICA_NODE_ARGS, ...(this.options.nodeArgs ?? []), ...(this.options.nodeArgsOf?.(id) ?? [])];
    const [file = process.execPath, ...args] = [
      ...this.host(id).launcher,
      ...(this.options.command === undefined ? [process.execPath, ...nodeArgs, program] : [this.options.command]),
      ...this.flags(member, extraFlags),
    ];
    member.process = new ServerProcess({
      name: `replica ${id}`,
      file,
      args,
      // Set MALLOC_ARENA_MAX to the same value as deploy/Dockerfile and packages/local-cluster do.
      env: {
        MALLOC_ARENA_MAX: '2',
        GROVE_FORM: 'true',
        GROVE_INSECURE: 'true',
        ...this.options.env,
        ...this.options.envOf?.(this.dataDirectory(id), id),
      },
      logFile: this.logFile(id),
    });
    this.started.push(member.process);
  }

  /** Allows the replica's current process to exit by itself, also if it already has. Any other such exit makes `close` throw. */
  allowExit(id: number): void {
    this.process(id).expectExit();
  }

  /** Describes the exit of the replica's current process, with the start of its output. Null unless that exit was unexpected. */
  unexpectedExit(id: number): string | null {
    return this.process(id).unexpectedExit;
  }

  /** Waits until the replica has exited by itself. */
  waitExit(id: number, timeoutMs = START_MS): Promise<ExitStatus> {
    this.allowExit(id);
    return until(`replica ${id} exits; log: ${this.logFile(id)}`, timeoutMs, () => this.process(id).exitStatus);
  }

  /** Kills a replica with SIGKILL. */
  async kill(id: number): Promise<void> {
    await this.process(id).stop('SIGKILL', STOP_MS);
  }

  /** Sends SIGKILL to all replicas simultaneously. */
  async killAll(): Promise<void> {
    const running = this.ids.filter((id) => this.isRunning(id));
    for (const id of running) this.process(id).signal('SIGKILL');
    await Promise.all(running.map((id) => this.process(id).ended));
  }

  /** Requests a graceful shutdown with SIGTERM and returns the exit status. */
  stopReplica(id: number): Promise<ExitStatus> {
    return this.process(id).stop('SIGTERM', STOP_MS);
  }

  /** Sends SIGSTOP, so the replica hangs with its connections open. */
  pause(id: number): void {
    this.process(id).signal('SIGSTOP');
  }

  resume(id: number): void {
    this.process(id).signal('SIGCONT');
  }

  async status(id: number): Promise<ReplicaStatus> {
    const response = await fetch(this.httpUrl(id, '/status'), { signal: AbortSignal.timeout(STATUS_MS) });
    if (!response.ok) throw new Error(`GET /status on replica ${id} failed with HTTP status ${response.status}`);
    return (await response.json()) as ReplicaStatus;
  }

  /** Waits until /readyz succeeds on the given replicas (default: all running replicas). */
  async waitReady(ids: readonly number[] = this.ids.filter((id) => this.isRunning(id)), timeoutMs = START_MS): Promise<void> {
    // Polling takes CPU time from the starting replicas, so only one is polled at a time.
    const deadline = performance.now() + timeoutMs;
    for (const [index, id] of ids.entries()) {
      await until(`replica ${id} is ready`, Math.round(deadline - performance.now()), async () => {
        for (const each of ids.slice(index)) {
          const end = this.member(each).process?.exitStatus ?? null;
          if (end !== null) throw new FatalProbeError(`replica ${each} exited: ${JSON.stringify(end)}\n${this.process(each).logTail()}`);
        }
        return (await fetch(this.httpUrl(id, '/readyz'), { signal: AbortSignal.timeout(STATUS_MS) })).ok;
      }).catch((error: unknown) => {
        if (error instanceof FatalProbeError) throw error;
        // The test's cleanup may delete the logs.
        throw new Error([String(error), ...ids.map((each) => this.readLog(each).slice(-LOG_TAIL_CHARS))].join('\n'));
      });
    }
  }

  /** Waits for a replica that reports itself as leader in the highest known term, and returns its ID. */
  leader(timeoutMs = START_MS): Promise<number> {
    return until('a leader is elected', timeoutMs, async () => {
      const statuses = await this.statuses();
      const term = Math.max(...statuses.map((status) => status.term));
      return statuses.find((status) => status.role === 'leader' && status.term === term)?.replica;
    });
  }

  /** Returns the ID of a running replica other than the leader. */
  async follower(): Promise<number> {
    const leader = await this.leader();
    const follower = this.ids.find((id) => id !== leader && this.isRunning(id));
    if (follower === undefined) throw new Error('no follower is running');
    return follower;
  }

  /** Returns the status of every running replica that responds. */
  async statuses(): Promise<ReplicaStatus[]> {
    const results = await Promise.allSettled(this.ids.filter((id) => this.isRunning(id)).map((id) => this.status(id)));
    return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  }

  /**
   * Waits until all replicas have applied the same entries and report the same state checksum at the same zxid (property P11). Returns the
   * checksum and its zxid.
   */
  waitSameDigest(timeoutMs = START_MS): Promise<{ readonly digest: string; readonly digestZxid: number }> {
    return until('all replicas report the same state checksum at the same zxid', timeoutMs, async () => {
      const statuses = await Promise.all(this.ids.map((id) => this.status(id)));
      const lastSeen = statuses.map((status) => `${status.replica}: ${status.digest}@${status.digestZxid}`).join(', ');
      const [first] = statuses;
      if (first === undefined) throw new Error('no replicas');
      const { digest, digestZxid } = first;
      if (!statuses.every((status) => status.digestZxid === digestZxid)) throw new Error(lastSeen);
      if (!statuses.every((status) => status.digest === digest)) throw new FatalProbeError(`replicas differ: ${lastSeen}`);
      return { digest, digestZxid };
    });
  }

  /** A signal that is aborted when the cluster closes, so that background work stops even if its test has failed. */
  get closed(): AbortSignal {
    return this.closing.signal;
  }

  /**
   * Stops all processes and removes the data unless `keepData` is set. If a replica has exited unexpectedly, keeps the data and throws an
   * error, whose cause is the failure that the caller passes as `cause`.
   */
  async close({ keepData = false, cause }: { readonly keepData?: boolean; readonly cause?: unknown } = {}): Promise<void> {
    if (this.closed.aborted) return;
    this.closing.abort();
    await this.killAll();
    const exits = this.started.flatMap(({ unexpectedExit }) => unexpectedExit ?? []);
    if (exits.length > 0) throw new Error(exits.join('\n\n'), { cause });
    if (keepData) process.stderr.write(`data and logs are kept in ${this.directory}\n`);
    else if (this.options.directory === undefined) rmSync(this.directory, { recursive: true, force: true });
  }

  private isInitialMember(id: number): boolean {
    return id <= (this.options.initialMemberCount ?? this.members.length);
  }

  private member(id: number): Member {
    const member = this.members[id - 1];
    if (member === undefined) throw new Error(`no replica ${id}`);
    return member;
  }

  private process(id: number): ServerProcess {
    const { process } = this.member(id);
    if (process === null) throw new Error(`replica ${id} was never started`);
    return process;
  }

  private host(id: number): { readonly address: string; readonly launcher: readonly string[] } {
    return this.options.hostOf?.(id) ?? { address: '127.0.0.1', launcher: [] };
  }

  /** Returns the flags that the replica is started with, for use with `grove-replica` subcommands. */
  settings(id: number): readonly string[] {
    return this.flags(this.member(id));
  }

  /** Returns the replica's complete log. */
  readLog(id: number): string {
    return readFileSync(this.logFile(id), 'utf8');
  }

  private flags({ id, clientPort, peerPort, httpPort, zooKeeperPort }: Member, extraFlags = this.options.flags): string[] {
    const known = this.members.filter((member) => this.isInitialMember(member.id) || member.id === id);
    const members = known.map((member) => `${member.id}=${this.peerAddress(member.id)}/${this.endpoint(member.id)}`);
    const flags = {
      replica: id,
      'data-dir': this.dataDirectory(id),
      'client-port': clientPort,
      'peer-port': peerPort,
      'http-port': httpPort,
      members: members.join(','),
      ...((this.peerHost ?? this.options.peerNameOf) !== undefined && { 'listen-host': this.host(id).address }),
      ...(this.options.stableLeader === true && STABLE_LEADER_FLAGS),
      ...extraFlags,
    };
    const served = this.options.zooKeeper === true ? ['--zookeeper', '--zookeeper-port', String(zooKeeperPort)] : [];
    return [...Object.entries(flags).flatMap(([name, value]) => [`--${name}`, String(value)]), ...served];
  }
}
