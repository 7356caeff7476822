import { watchStream, type WatchEvent, type WatchStream } from '@grove/typescript';
import { pause } from '../cluster/until';
import { textOf } from './checker/text';
import type { Recorder } from './recorder';
import { TIMELINESS_ROOT } from './timeliness';
import { USERS } from './users';

/**
 * This znode is excluded from the history, because it is modified by membership changes rather than client writes. The quota znodes under
 * /zookeeper are recorded as usual.
 */
const CONFIG = '/zookeeper/config';

/** Watches the whole tree and records every change, including those made by writes that got no response. */
export class Observer {
  private readonly stream: WatchStream;
  private readonly done: Promise<void>;
  lastZxid = 0;
  /** The reason why the watch stream failed, or null while it is running. */
  failure: string | null = null;

  private constructor(
    endpoints: readonly string[],
    private readonly recorder: Recorder,
  ) {
    // A watch reports only readable znodes, so authenticate as every user.
    const auth = USERS.map((credential) => ({ scheme: 'digest', credential }));
    this.stream = watchStream('/', { endpoints, recursive: true, withData: true, auth });
    this.done = this.follow();
  }

  static async start(endpoints: readonly string[], recorder: Recorder): Promise<Observer> {
    const observer = new Observer(endpoints, recorder);
    await observer.stream.live();
    return observer;
  }

  async stop(): Promise<void> {
    await this.stream.return();
    await this.done;
    await pause(0);
  }

  private async follow(): Promise<void> {
    try {
      // Record from a timer. If this process stalls, the clients' overdue timers then run first, and suspend their sessions before an expiry
      // is recorded.
      for await (const event of this.stream) setTimeout(() => this.onEvent(event), 0);
    } catch (error) {
      this.failure = error instanceof Error ? error.message : String(error);
    }
  }

  private onEvent(event: WatchEvent): void {
    this.lastZxid = event.zxid;
    if (event.path === CONFIG || event.path.startsWith(TIMELINESS_ROOT)) return;
    this.recorder.add({
      type: 'change',
      zxid: event.zxid,
      event: event.type,
      path: event.path,
      data: event.type === 'deleted' || event.dataAbsent === true ? null : textOf(event.data ?? new Uint8Array(0)),
      atMs: performance.now(),
    });
  }
}
