import { setMaxListeners } from 'node:events';
import type { GroveClient } from '@grove/client';
import { HoldLostError } from './errors';
import type { LossReason } from './errors';
import { isOver } from './sessions';
import type { Sessions } from './sessions';
import { readAndWatch } from './waiting';
import { remove } from './znodes';

/**
 * Something that is held: a lock, a permit, leadership. It ends by `release`, at the end of an `await using` block, or by a loss, which `signal`
 * tells before anybody else can hold it.
 */
export class Hold implements AsyncDisposable {
  /**
   * Fires when the hold is lost or released. Whoever looks at `aborted` gets the truth of that moment, by the clock, also in a process that was
   * stopped and whose timers have not run yet.
   */
  readonly signal: AbortSignal;
  private readonly controller = new AbortController();
  private readonly stopListening: () => void;
  private removal: Promise<void> | null = null;
  private isLost = false;

  constructor(
    private readonly sessions: Sessions,
    private readonly client: GroveClient,
    /** What is held. */
    readonly path: string,
    /** The znode that stands for it. */
    readonly znode: string,
    /** The zxid of the znode: who holds later has a greater one. Whatever the holder changes should refuse a token below one that it has seen. */
    readonly token: number,
  ) {
    this.signal = this.lookedAt(this.controller.signal);
    // A program may pass it to many things at once.
    setMaxListeners(0, this.signal, client.closing);
    const check = (): void => this.look();
    const removeStateListener = client.onState(check);
    client.closing.addEventListener('abort', check);
    this.stopListening = () => {
      removeStateListener();
      client.closing.removeEventListener('abort', check);
    };
    this.look();
    void this.watchDeletion();
  }

  get isHeld(): boolean {
    return !this.signal.aborted;
  }

  /** Lets the next one in. Resolves when the cluster has done so, or the session is SUSPENDED or over. */
  release(): Promise<void> {
    this.lose('released');
    this.removal ??= remove(this.sessions, this.client, this.znode);
    return this.removal;
  }

  /** Fires the signal and keeps everybody else out until `release`: whoever works on has time to stop. */
  recall(): void {
    this.lose('released');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  private lookedAt(signal: AbortSignal): AbortSignal {
    const isAborted = (): boolean => {
      this.look();
      return this.isLost;
    };
    return Object.defineProperties(signal, {
      aborted: { get: isAborted },
      throwIfAborted: {
        value: () => {
          if (isAborted()) throw signal.reason;
        },
      },
    });
  }

  private look(): void {
    if (this.isLost) return;
    const { state } = this.client;
    // The cluster admits the next holder before it responds to a close.
    if (isOver(state) || this.client.closing.aborted) this.lose('session over');
    else if (state !== 'CONNECTED' && state !== 'CONNECTING') this.lose('in doubt');
  }

  private lose(reason: LossReason): void {
    if (this.isLost) return;
    this.isLost = true;
    this.stopListening();
    this.controller.abort(new HoldLostError(this.path, reason));
  }

  /** An operator, or a program that errs, may delete the znode while the session lives. */
  private async watchDeletion(): Promise<void> {
    try {
      while (!this.isLost) {
        const { changed } = await readAndWatch(this.client, this.znode, () => this.lose('access revoked'));
        if ((await changed) === 'deleted') this.lose('deleted');
      }
    } catch {
      // Without READ on its own znode, or at the end of the session: the clock still counts.
    }
  }
}

/** Runs `work` with what is acquired, and releases it. Rejects if it was lost before the work was done. */
export async function holding<T>(acquired: Promise<Hold>, work: (hold: Hold) => Promise<T> | T): Promise<T> {
  const hold = await acquired;
  try {
    const result = await work(hold);
    hold.signal.throwIfAborted();
    return result;
  } finally {
    await hold.release();
  }
}
