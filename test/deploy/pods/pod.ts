import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { IContainer } from 'kubernetes-models/v1/Container';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { ServerProcess } from '../../cluster/server-process';
import { pause } from '../../cluster/until';
import type { Bridge } from './bridge';
import { Probe } from './probe';
import { Sandbox, type SandboxOptions } from './sandbox';

export interface PodOptions {
  readonly sandbox: SandboxOptions;
  readonly container: IContainer;
  readonly env: Readonly<Record<string, string>>;
  readonly graceMs: number;
  /** Revision of the pod's template. */
  readonly revision: number;
  readonly node: string;
  readonly logFile: string;
}

/** The kubelet's delay before restarting a container that has exited for the second time. The delay doubles with each further exit. */
const BACK_OFF_MS = 10_000;

/** An emulated pod. Its container restarts whenever it exits. A deleted pod is replaced by a new instance. */
export class Pod {
  readonly gone: Promise<void>;
  /** Unexpected events, such as a container that crashed or had to be killed. */
  readonly problems: string[] = [];
  private sandbox: Sandbox | null = null;
  private container: ServerProcess | null = null;
  private probes: Probe[] = [];
  private readyAtMs: number | null = null;
  private ending = false;
  private starts = 0;
  private notifyGone: () => void = () => undefined;

  constructor(
    private readonly bridge: Bridge,
    readonly options: PodOptions,
  ) {
    this.gone = new Promise((resolve) => {
      this.notifyGone = resolve;
    });
    void this.begin();
  }

  get name(): string {
    return this.options.sandbox.hostname;
  }

  /** The pod's address, or null if none is assigned yet. */
  get address(): string | null {
    return this.sandbox?.address ?? null;
  }

  get isEnding(): boolean {
    return this.ending;
  }

  get isReady(): boolean {
    return this.readyAtMs !== null && !this.ending;
  }

  /** Whether the pod has been ready for at least `minReadySeconds`. */
  isAvailable(minReadySeconds: number): boolean {
    return this.isReady && performance.now() - (this.readyAtMs ?? 0) >= minReadySeconds * 1_000;
  }

  portOf(name: string | number): number {
    const port = typeof name === 'number' ? name : this.options.container.ports?.find((each) => each.name === name)?.containerPort;
    if (port === undefined) throw new Error(`the container has no port ${name}`);
    return port;
  }

  /** Emulates `kubectl delete pod`: marks the pod not ready, sends SIGTERM, and sends SIGKILL after the grace period. */
  async delete(): Promise<void> {
    if (this.ending) return this.gone;
    this.ending = true;
    try {
      const end = await this.container?.stop('SIGTERM', this.options.graceMs);
      if (end !== undefined && end.code !== 0) this.problems.push(`${this.name} exited with ${JSON.stringify(end)}`);
    } catch (error) {
      this.problems.push(error instanceof Error ? error.message : String(error));
    }
    this.leave();
  }

  /** Emulates node loss: the pod goes silent without closing its connections. */
  async lose(): Promise<void> {
    this.ending = true;
    await this.sandbox?.cutOff();
    await this.container?.stop('SIGKILL', this.options.graceMs);
    this.leave();
  }

  logTail(): string {
    return this.container?.logTail() ?? '';
  }

  private leave(): void {
    this.stopProbes();
    this.sandbox?.close();
    this.sandbox = null;
    this.notifyGone();
  }

  private async begin(): Promise<void> {
    try {
      const sandbox = await Sandbox.make(this.bridge, this.options.sandbox);
      this.sandbox = sandbox;
      if (this.isEnding) this.leave();
      else this.run(sandbox);
    } catch (error) {
      this.problems.push(error instanceof Error ? error.message : String(error));
    }
  }

  private run(sandbox: Sandbox): void {
    const { container, env, logFile } = this.options;
    const [file = '', ...args] = [...sandbox.launcher, process.execPath, REPLICA_PROGRAM, ...(container.args ?? [])];
    mkdirSync(join(logFile, '..'), { recursive: true });
    const running = new ServerProcess({ name: this.name, file, args, env, logFile });
    this.container = running;
    this.starts += 1;
    this.startProbes(sandbox.address, running);
    void running.ended.then(async ({ code, signal }) => {
      this.stopProbes();
      this.readyAtMs = null;
      if (this.isEnding) return;
      if (code !== 0) this.problems.push(`${this.name} exited unexpectedly with ${code ?? signal}: ${running.logTail(1)}`);
      await pause(this.starts === 1 ? 0 : BACK_OFF_MS * 2 ** (this.starts - 2));
      if (!this.isEnding) this.run(sandbox);
    });
  }

  private startProbes(address: string, running: ServerProcess): void {
    const { startupProbe, livenessProbe, readinessProbe } = this.options.container;
    const probe = (spec: typeof startupProbe, onResult: (passes: boolean) => void): void => {
      if (spec !== undefined) this.probes.push(new Probe(spec, address, (name) => this.portOf(name), onResult));
    };
    const restart = (which: string): void => {
      this.problems.push(`${this.name} failed its ${which} probe`);
      void running.stop('SIGTERM', this.options.graceMs).catch(() => undefined);
    };
    // The other probes start after the startup probe passes.
    probe(startupProbe, (hasStarted) => {
      this.stopProbes();
      if (!hasStarted) return restart('startup');
      probe(livenessProbe, (isAlive) => {
        if (!isAlive) restart('liveness');
      });
      probe(readinessProbe, (isReady) => {
        this.readyAtMs = isReady ? performance.now() : null;
      });
    });
  }

  private stopProbes(): void {
    for (const probe of this.probes) probe.stop();
    this.probes = [];
  }
}
