import type { GroveClient } from '../index';
import { endsSession } from './errors';
import { REFUSED_RETRY_MS, isSessionEnded, type Sessions } from './sessions';

/** Runs a setup function, and reruns it after each session loss or `rerun` call, until stopped. */
export class SetupLoop {
  /** Resolves after the first successful setup. If the first setup fails, this promise rejects and the loop stops. */
  readonly ready: Promise<void>;
  private isStopped = false;
  private wake = (): void => undefined;
  private isRerunRequested = false;

  constructor(
    private readonly sessions: Sessions,
    private readonly path: string,
    private readonly setUp: (client: GroveClient) => Promise<void>,
  ) {
    this.ready = new Promise((resolve, reject) => void this.run(resolve, reject));
  }

  /** Runs the setup function again. Call this if the state that the setup function created has been lost. */
  rerun(): void {
    this.isRerunRequested = true;
    this.wake();
  }

  stop(): void {
    this.isStopped = true;
    this.wake();
  }

  private async run(onReady: () => void, failed: (error: unknown) => void): Promise<void> {
    let isFirst = true;
    while (!this.isStopped) {
      try {
        const client = await this.sessions.client().finally(() => (this.isRerunRequested = false));
        await this.setUp(client);
        isFirst = false;
        onReady();
        await this.untilLost(client);
      } catch (error) {
        if (endsSession(error) && !this.sessions.isClosed) continue;
        if (isFirst) this.isStopped = true;
        if (this.isStopped || this.sessions.isClosed) {
          failed(error);
          return;
        }
        this.sessions.notify({ type: 'failed', path: this.path, error });
        if (!this.isRerunRequested)
          await Promise.race([this.sessions.sleep(REFUSED_RETRY_MS), new Promise<void>((resolve) => (this.wake = resolve))]);
      }
    }
  }

  private untilLost(client: GroveClient): Promise<void> {
    return new Promise((resolve) => {
      const check = (): void => {
        if (!this.isStopped && !this.isRerunRequested && !isSessionEnded(client.state)) return;
        stopListening();
        resolve();
      };
      const stopListening = client.onState(check);
      this.wake = check;
      check();
    });
  }
}
