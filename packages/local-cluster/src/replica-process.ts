import { spawn, type ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { host, membersOf, portsOf, type ClusterLayout } from './addresses';
import { replicaDataDir } from './data-directory';
import { eachLine } from './log-lines';
import { replicaProgram } from './replica-program';
import { StartError } from './start-error';
import type { Lifeline } from './temporary-directory';

/** Replica settings, keyed by flag name without the leading dashes. */
export type ReplicaSettings = Readonly<Record<string, string | number | boolean>>;

/** Configuration shared by all replicas of a cluster. */
export interface ClusterSetup {
  readonly shape: ClusterLayout;
  /** Parent of the replicas' data directories. */
  readonly dataDir: string;
  /** Whether to serve the ZooKeeper protocol. */
  readonly zooKeeper: boolean;
  /** Additional replica settings, which are passed to every replica as flags. */
  readonly settings: ReplicaSettings;
  readonly environment: NodeJS.ProcessEnv;
  /**
   * A pipe that each replica keeps open until it exits. The temporary data directory is not deleted while the pipe is open (see
   * `TemporaryDirectory`).
   */
  readonly lifeline: Lifeline | null;
  /** If set, more of a replica's log is read only after the returned promise resolves. The replica bounds its own backlog. */
  readonly logDrained?: (() => Promise<void>) | undefined;
}

/** How a process ended: with an exit code, a signal or a spawn error. */
export interface ProcessExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly error: Error | null;
}

/** Exit code of a replica whose configuration is invalid. Restarting such a replica would not help. */
export const configErrorExitCode = 2;

const replicaEnvironment = {
  /** Limits the memory that glibc's allocator reserves for mostly idle threads. The Dockerfile sets the same value. */
  MALLOC_ARENA_MAX: '2',
  /** Makes the cluster raise its own feature level. */
  GROVE_LOCAL_CLUSTER: 'true',
};

/** One run of a replica process, from spawn to exit. */
export class ReplicaProcess {
  readonly ended: Promise<ProcessExit>;
  /** Resolves when the replica is ready to serve clients. The promise never settles if the replica exits before it is ready. */
  readonly ready: Promise<void>;
  private readonly child: ChildProcess;

  constructor(replica: number, setup: ClusterSetup, onLine: (line: string) => void) {
    // Start the replica in a separate process group, so that Ctrl-C does not reach it directly. The replica reports readiness on the IPC
    // channel. It exits when that channel closes, so it never outlives this process.
    const child = spawn(process.execPath, [replicaProgram(), ...argumentsOf(replica, setup)], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc', ...(setup.lifeline === null ? [] : [setup.lifeline])],
      detached: true,
      env: { ...replicaEnvironment, ...setup.environment },
    });
    this.child = child;
    for (const stream of [child.stdout, child.stderr]) {
      if (stream === null) continue;
      eachLine(stream, onLine);
      stream.on('data', () => {
        // After the exit, Node.js resumes the stream, and `ended` waits for the rest of it.
        if (setup.logDrained === undefined || child.exitCode !== null || child.signalCode !== null) return;
        stream.pause();
        void setup.logDrained().then(() => stream.resume());
      });
    }
    this.ended = new Promise((resolve) => {
      child.once('error', (error) => resolve({ code: null, signal: null, error }));
      child.once('close', (code, signal) => resolve({ code, signal, error: null }));
    });
    this.ready = new Promise((resolve) => {
      child.on('message', (message) => {
        if (message === 'ready') resolve();
      });
    });
  }

  get pid(): number | null {
    return this.child.pid ?? null;
  }

  /** Sends `signal` to the replica process, and resolves when the process has exited. */
  stop(signal: NodeJS.Signals): Promise<ProcessExit> {
    this.setKeepAlive(true);
    this.child.kill(signal);
    return this.ended;
  }

  /** Sets whether the child process keeps this process alive. */
  setKeepAlive(keeps: boolean): void {
    const { child } = this;
    for (const handle of [child, child.channel, child.stdout as Socket | null, child.stderr as Socket | null]) {
      if (keeps) handle?.ref();
      else handle?.unref();
    }
  }
}

function argumentsOf(replica: number, { shape, dataDir, zooKeeper, settings }: ClusterSetup): readonly string[] {
  const ports = portsOf(shape.basePort, replica);
  const directory = replicaDataDir(dataDir, replica);
  const own: ReplicaSettings = {
    replica,
    members: membersOf(shape),
    'data-dir': directory,
    'listen-host': host,
    'client-port': ports.client,
    'peer-port': ports.peer,
    'http-port': ports.http,
    'zookeeper-port': zooKeeper && ports.zooKeeper,
    zookeeper: zooKeeper,
    form: true,
  };
  const clash = Object.keys(settings).find((flag) => flag in own);
  if (clash !== undefined) throw new StartError(`settings: '${clash}' is managed by the local cluster and cannot be overridden`);
  return Object.entries({ ...own, ...settings }).flatMap(([flag, value]) =>
    value === true ? [`--${flag}`] : value === false ? [] : [`--${flag}`, String(value)],
  );
}

/**
 * Returns the environment without `GROVE_*` settings and the test runner's Node.js options, so that test replicas behave the same on every
 * machine.
 */
export function isolatedEnvironment(): NodeJS.ProcessEnv {
  const isForeign = (name: string): boolean => name.startsWith('GROVE_') || name === 'NODE_OPTIONS' || name === 'NODE_V8_COVERAGE';
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !isForeign(name)));
}
