import { formatLogLine } from './log-lines';
import { configErrorExitCode, ReplicaProcess, type ClusterSetup, type ProcessExit } from './replica-process';

/** Initial delay before restarting a replica that exited. The delay doubles each time the replica exits soon after startup. */
const restartDelayMsMin = 300;
const restartDelayMsMax = 5_000;
/** A replica that has run this long counts as stable, which resets the restart delay. */
const stableAfterMs = 10_000;

/** Runs one replica and restarts it whenever it exits, until `stop` is called. */
export class SupervisedReplica {
  /** Resolves when the replica first becomes ready to serve clients. */
  readonly ready: Promise<void>;
  private process: ReplicaProcess | null = null;
  private isStopping = false;
  private restartDelayMs = restartDelayMsMin;
  private restartTimer: NodeJS.Timeout | undefined;
  private becameReady = (): void => {};

  /** `onConfigError` is called if the replica rejects its configuration. */
  constructor(
    private readonly replica: number,
    private readonly setup: ClusterSetup,
    private readonly print: (line: string) => void,
    private readonly isColoured: boolean,
    private readonly onConfigError: () => void,
  ) {
    this.ready = new Promise((resolve) => (this.becameReady = resolve));
  }

  start(): void {
    const startedAt = performance.now();
    const process = new ReplicaProcess(this.replica, this.setup, (line) => this.print(formatLogLine(this.replica, line, this.isColoured)));
    this.process = process;
    void process.ready.then(this.becameReady);
    void process.ended.then((end) => this.onExit(end, performance.now() - startedAt));
  }

  /** Stops the replica with `signal`, without restarting it. Resolves when the process has exited. */
  async stop(signal: NodeJS.Signals): Promise<void> {
    this.isStopping = true;
    clearTimeout(this.restartTimer);
    await this.process?.stop(signal);
  }

  private onExit({ code, signal, error }: ProcessExit, ranMs: number): void {
    this.process = null;
    if (error !== null) this.print(`replica ${this.replica} could not be started: ${error.message}`);
    if (this.isStopping || error !== null) return;
    if (code === configErrorExitCode) {
      this.onConfigError();
      return;
    }
    if (ranMs > stableAfterMs) this.restartDelayMs = restartDelayMsMin;
    this.print(`replica ${this.replica} exited (${signal ?? `exit code ${code}`}); restarting in ${this.restartDelayMs} ms`);
    this.restartTimer = setTimeout(() => this.start(), this.restartDelayMs);
    this.restartDelayMs = Math.min(this.restartDelayMs * 2, restartDelayMsMax);
  }
}
