import type { GroveClient } from '@grove/client';
import { HoldLostError } from './errors';
import { isSessionEnded } from './sessions';
import type { Sessions } from './sessions';
import { Deadline, abortable } from './waiting';
import type { WaitOptions } from './waiting';

/** Bounds the waits of one call on a queue by the caller's signal, the timeout and `close()`. */
export class QueueCall {
  /** Aborted with the error that the call rejects with. */
  readonly signal: AbortSignal;
  readonly deadline: Deadline;
  private readonly controller = new AbortController();
  private readonly sources: readonly AbortSignal[];
  private readonly abort = (): void => this.controller.abort(this.sources.find(({ aborted }) => aborted)?.reason);

  constructor(
    private readonly sessions: Sessions,
    path: string,
    options: WaitOptions,
  ) {
    this.signal = this.controller.signal;
    this.deadline = new Deadline(path, options);
    this.sources = [this.deadline.signal, sessions.closed];
    for (const source of this.sources) {
      if (source.aborted) this.abort();
      else source.addEventListener('abort', this.abort);
    }
  }

  client(): Promise<GroveClient> {
    return this.wait(this.sessions.client());
  }

  wait<T>(promise: Promise<T>): Promise<T> {
    return abortable(this.signal, promise);
  }

  /**
   * Waits for the writes that follow the work on the item at `path`. A call that has been aborted or has timed out still waits while its session
   * is confirmed, so that a graceful shutdown does not repeat finished work.
   */
  async waitAfterWork(client: GroveClient, path: string, writes: Promise<void>): Promise<void> {
    const lost = new AbortController();
    const check = (): void => {
      const { state } = client;
      if (!this.signal.aborted || state === 'CONNECTED' || state === 'CONNECTING') return;
      lost.abort(new HoldLostError(path, isSessionEnded(state) ? 'session over' : 'in doubt'));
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
    for (const source of this.sources) source.removeEventListener('abort', this.abort);
    this.deadline.end();
  }
}
