import type { GroveClient } from '../index';
import { inDoubtError, sessionOverError } from './errors';
import { isSessionEnded, isSessionValid, type Sessions } from './sessions';
import { Deadline, abortable, type WaitOptions } from './waiting';

/** Cancels the waits of one queue call when the caller's signal is aborted, the timeout elapses or `close()` is called. */
export class QueueCall {
  /** A signal that is aborted when the call is cancelled. Its reason is the error with which the call rejects. */
  readonly signal: AbortSignal;
  readonly deadline: Deadline;

  constructor(
    private readonly sessions: Sessions,
    path: string,
    options: WaitOptions,
    closing: AbortSignal,
  ) {
    this.deadline = new Deadline(path, options, closing);
    this.signal = this.deadline.signal;
  }

  client(): Promise<GroveClient> {
    return this.wait(this.sessions.client());
  }

  wait<T>(promise: Promise<T>): Promise<T> {
    return abortable(this.signal, promise);
  }

  /**
   * Waits for the writes that record whether the item at `path` was processed successfully. The wait continues after an abort or timeout,
   * as long as the session is known to be alive. This prevents a graceful shutdown from causing a finished item to be processed again.
   */
  async waitAfterWork(client: GroveClient, path: string, writes: Promise<void>): Promise<void> {
    const lost = new AbortController();
    const check = (): void => {
      const { state } = client;
      if (!this.signal.aborted || isSessionValid(state)) return;
      lost.abort(isSessionEnded(state) ? sessionOverError(path, client) : inDoubtError(path, client));
    };
    const stopListening = client.onState(check);
    this.signal.addEventListener('abort', check);
    check();
    try {
      await abortable(lost.signal, writes);
    } finally {
      stopListening();
      this.signal.removeEventListener('abort', check);
    }
  }

  end(): void {
    this.deadline.end();
  }
}
