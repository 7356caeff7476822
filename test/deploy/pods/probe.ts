import { get } from 'node:http';
import type { IProbe } from 'kubernetes-models/v1/Probe';
import { pause } from '../../cluster/until';

/** Kubernetes' default probe settings. */
const PERIOD_S = 10;
const TIMEOUT_S = 1;
const FAILURES = 3;
const SUCCESSES = 1;

/**
 * Emulates a kubelet probe, with a new connection per attempt. Reports a result once the number of consecutive successes or failures
 * reaches the manifest's threshold.
 */
export class Probe {
  private stopped = false;
  private last: boolean | null = null;
  private alike = 0;

  constructor(
    private readonly probe: IProbe,
    /** The address to probe. */
    private readonly host: string,
    private readonly portOf: (name: string | number) => number,
    private readonly onResult: (passes: boolean) => void,
  ) {
    void this.run();
  }

  stop(): void {
    this.stopped = true;
  }

  private async run(): Promise<void> {
    const { periodSeconds = PERIOD_S, failureThreshold = FAILURES, successThreshold = SUCCESSES, initialDelaySeconds = 0 } = this.probe;
    await pause(initialDelaySeconds * 1_000);
    while (!this.stopped) {
      const passes = await this.attempt();
      // The probe may have been stopped during the request.
      if (this.isStopped()) return;
      this.alike = passes === this.last ? this.alike + 1 : 1;
      this.last = passes;
      if (this.alike === (passes ? successThreshold : failureThreshold)) this.onResult(passes);
      await pause(periodSeconds * 1_000);
    }
  }

  private isStopped(): boolean {
    return this.stopped;
  }

  private attempt(): Promise<boolean> {
    const { httpGet, timeoutSeconds = TIMEOUT_S } = this.probe;
    if (httpGet === undefined) throw new Error('only HTTP probes are supported');
    return new Promise((resolve) => {
      const signal = AbortSignal.timeout(timeoutSeconds * 1_000);
      const options = { host: this.host, port: this.portOf(httpGet.port), path: httpGet.path ?? '/', agent: false, signal };
      get(options, (response) => {
        const { statusCode = 0 } = response;
        response.resume();
        resolve(statusCode >= 200 && statusCode < 400);
      }).once('error', () => resolve(false));
    });
  }
}
