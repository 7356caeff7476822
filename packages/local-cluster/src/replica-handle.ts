import { host, portsOf } from './addresses';
import type { LocalReplica } from './local-cluster';
import { formatLogLine } from './log-lines';
import { configErrorExitCode, ReplicaProcess, type ClusterSetup, type ProcessExit } from './replica-process';
import { replicaProgram } from './replica-program';
import { StartError } from './start-error';

/** Number of recent log lines to include in a startup error. */
const linesKept = 12;

/** The cluster's settings and methods that each `ReplicaHandle` can use. */
export interface ClusterContext {
  readonly setup: ClusterSetup;
  readonly startTimeoutMs: number;
  readonly log: (line: string) => void;
  /** Returns true if enough replicas are running to form a quorum. */
  hasMajority(): boolean;
}

/** A replica that tests start and stop explicitly. It is never restarted automatically. */
export class ReplicaHandle implements LocalReplica {
  readonly endpoint: string;
  private process: ReplicaProcess | null = null;
  private readonly lastLines: string[] = [];

  constructor(
    readonly number: number,
    private readonly cluster: ClusterContext,
  ) {
    this.endpoint = `${host}:${portsOf(cluster.setup.shape.basePort, number).client}`;
  }

  get pid(): number | null {
    return this.process?.pid ?? null;
  }

  async kill(): Promise<void> {
    await this.process?.stop('SIGKILL');
  }

  async stop(): Promise<void> {
    await this.process?.stop('SIGTERM');
  }

  async start(): Promise<void> {
    this.launch();
    if (this.cluster.hasMajority()) await this.waitUntilReady();
  }

  /** Spawns the process without waiting for it to become ready. */
  launch(): void {
    if (this.process !== null) throw new StartError(`replica ${this.number} is already running`);
    const process = new ReplicaProcess(this.number, this.cluster.setup, (line) => this.onLine(line));
    // Do not let the replica keep the parent process alive, in case the caller forgets to call `stop`.
    process.setKeepAlive(false);
    this.process = process;
    void process.ended.then(() => (this.process = null));
  }

  /** Resolves when the replica is ready to serve clients. Rejects if the replica exits first or the start timeout expires. */
  waitUntilReady(): Promise<void> {
    const { process } = this;
    const { startTimeoutMs } = this.cluster;
    return new Promise((resolve, reject) => {
      if (process === null) throw new StartError(`replica ${this.number} is not running`);
      // Besides enforcing the start timeout, the timer keeps the parent process alive until the replica is ready.
      const timer = setTimeout(
        () => reject(this.failure(`did not become ready within ${startTimeoutMs} ms (startTimeoutMs)`)),
        startTimeoutMs,
      );
      void process.ready.then(resolve);
      void process.ended.then((end) => reject(this.failure(describeExit(end))));
      void Promise.race([process.ready, process.ended]).then(() => clearTimeout(timer));
    });
  }

  private onLine(line: string): void {
    const short = formatLogLine(this.number, line, false);
    this.lastLines.push(short);
    if (this.lastLines.length > linesKept) this.lastLines.shift();
    this.cluster.log(short);
  }

  private failure(reason: string): StartError {
    const lines = this.lastLines.length === 0 ? 'The replica logged nothing.' : `Last log lines:\n${this.lastLines.join('\n')}`;
    return new StartError(`replica ${this.number} ${reason}. ${lines}`);
  }
}

function describeExit({ code, signal, error }: ProcessExit): string {
  if (error !== null) return `could not be started: ${error.message}`;
  if (code === configErrorExitCode) return `rejected its settings; run \`node ${replicaProgram()} --help\` to list the valid settings`;
  return `exited (${signal ?? `exit code ${code}`}) before it became ready`;
}
