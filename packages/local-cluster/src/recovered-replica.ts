import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { membersOf } from './addresses';
import { replicaDataDir } from './data-directory';
import { claimFreePorts } from './free-ports';
import { eachLine } from './log-lines';
import { ReplicaHandle } from './replica-handle';
import { isolatedEnvironment, type ClusterSetup, type ReplicaSettings } from './replica-process';
import { replicaProgram } from './replica-program';
import { StartError } from './start-error';
import { TemporaryDirectory } from './temporary-directory';

/** The time to load a large tree. */
const startTimeoutMs = 600_000;
/** Number of recent lines to include in the error of a failed recovery. */
const linesKept = 12;

export interface RecoveredReplicaOptions {
  /** The options of `grove-replica recover` that select the source. */
  readonly recoverArguments: readonly string[];
  readonly settings: ReplicaSettings;
  /** Kills the recovery or the starting replica. */
  readonly signal: AbortSignal;
  /** Receives the progress messages of the recovery. */
  readonly onProgress: (line: string) => void;
}

/**
 * Recovers a single-replica cluster with a new cluster ID into a temporary directory, starts it, and runs `work` with its client address.
 * The replica and the directory are gone when the returned promise settles, or soon after this process is killed.
 */
export async function withRecoveredReplica<T>(options: RecoveredReplicaOptions, work: (endpoint: string) => Promise<T>): Promise<T> {
  const { signal } = options;
  const directory = new TemporaryDirectory();
  const ports = await claimFreePorts(1);
  const setup: ClusterSetup = {
    shape: { replicas: 1, basePort: ports.basePort },
    dataDir: directory.path,
    zooKeeper: false,
    settings: { 'disk-reserve-bytes': 0, ...options.settings },
    // The original cluster's settings must not apply. With its --backup-url, the replica would write to the backup.
    environment: isolatedEnvironment(),
    lifeline: directory.lifeline,
  };
  const replica = new ReplicaHandle(1, { setup, startTimeoutMs, log: () => undefined, hasMajority: () => true });
  const kill = (): void => void replica.kill();
  try {
    await recover(setup, options);
    signal.throwIfAborted();
    signal.addEventListener('abort', kill);
    await replica.start().finally(() => signal.removeEventListener('abort', kill));
    return await work(replica.endpoint);
  } finally {
    await replica.kill();
    await directory.remove();
    ports.release();
  }
}

async function recover(setup: ClusterSetup, { recoverArguments, signal, onProgress }: RecoveredReplicaOptions): Promise<void> {
  signal.throwIfAborted();
  const target = [
    '--new-cluster-id',
    '--replica',
    '1',
    '--members',
    membersOf(setup.shape),
    '--data-dir',
    replicaDataDir(setup.dataDir, 1),
  ];
  const child = spawn(process.execPath, [replicaProgram(), 'recover', ...recoverArguments, ...target], {
    stdio: ['ignore', 'ignore', 'pipe', ...(setup.lifeline === null ? [] : [setup.lifeline])],
    env: setup.environment,
  });
  const lines: string[] = [];
  if (child.stderr !== null)
    eachLine(child.stderr, (line) => {
      if (lines.push(line) > linesKept) lines.shift();
      onProgress(line);
    });
  const kill = (): void => void child.kill('SIGKILL');
  signal.addEventListener('abort', kill);
  await once(child, 'close').finally(() => signal.removeEventListener('abort', kill));
  if (child.exitCode === 0) return;
  throw new StartError(`the recovery exited (${child.signalCode ?? `exit code ${child.exitCode}`}):\n${lines.join('\n')}`);
}
