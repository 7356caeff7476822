import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

/** The reply that `bystander-process.ts` sends in response to each message from its parent process. */
export interface BystanderReport {
  /** The highest write latency since the last report, including a write still in flight, in ms. */
  readonly slowestMs: number;
  readonly writes: number;
}

/**
 * A session that writes continuously at a low rate and tracks its highest latency. It runs in a separate process, so that the load
 * generator's event loop does not affect the measurement.
 */
export class Bystander {
  private readonly ended: Promise<never>;

  private constructor(private readonly child: ChildProcess) {
    this.ended = once(child, 'exit').then(() => {
      throw new Error('the bystander process exited; see its error above');
    });
    // On a normal stop, no pending report is awaiting `ended`, so handle the rejection here to avoid an unhandled rejection.
    this.ended.catch(() => undefined);
  }

  static async start(endpoint: string, path: string): Promise<Bystander> {
    const bystander = new Bystander(fork(join(__dirname, 'bystander-process.ts'), [endpoint, path]));
    await bystander.report();
    return bystander;
  }

  /** Returns the highest write latency since the last call, in ms. */
  async take(): Promise<number> {
    this.child.send('take');
    return (await this.report()).slowestMs;
  }

  /** Kills the process and leaves its session to expire. */
  stop(): void {
    this.child.kill();
  }

  private async report(): Promise<BystanderReport> {
    const [report] = (await Promise.race([once(this.child, 'message'), this.ended])) as [BystanderReport];
    return report;
  }
}
