import { join } from 'node:path';
import { Worker } from 'node:worker_threads';

/** Returns the path of a worker's bundle, which is in `dist/` even if this module runs from source. */
export function workerScriptPath(name: string): string {
  return join(__dirname, '..', 'dist', `${name}.js`);
}

export interface LazyWorkerOptions {
  readonly file: string;
  /** How long an idle worker is kept before it is terminated to free its memory. */
  readonly idleTimeoutMs: number;
  readonly heapMegabytesMax: number;
  /** Called with the reason if the worker exits unexpectedly. */
  readonly lost?: (reason: string) => void;
}

/** The worker ran out of memory while handling this request. */
export class RequestTooLargeError extends Error {}

interface PendingRequest<Question, Answer> {
  readonly question: Question;
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly resolve: (response: Answer) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * A worker thread for requests that would block the event loop. The worker starts on the first request, stops when idle, and never keeps
 * the process alive.
 * If the worker fails to start or crashes, its pending requests fail and the next request starts a new worker. If the worker runs out of
 * memory, only the request being handled fails.
 */
export class LazyWorker<Question extends object, Answer extends { readonly id: number }> {
  private worker: Worker | null = null;
  private lastId = 0;
  /** Pending requests, in the order in which the worker handles them. */
  private readonly waiting = new Map<number, PendingRequest<Question, Answer>>();
  private idleTimer: NodeJS.Timeout | null = null;

  constructor(private readonly options: LazyWorkerOptions) {}

  /**
   * Sends a request to the worker. A copy of `bytes` is added to the request, in the field that `name` specifies. The caller must not
   * modify `bytes` until the response arrives. Requests are handled in order.
   */
  request(question: Question, name: string, bytes: Uint8Array): Promise<Answer> {
    return new Promise((resolve, reject) => this.post({ question, name, bytes, resolve, reject }));
  }

  /** Terminates the worker and fails all pending requests. */
  close(): void {
    const { worker } = this;
    if (worker === null) return;
    for (const { reject } of this.detach()) reject(new Error('the worker thread was stopped'));
    void worker.terminate();
  }

  private post(pending: PendingRequest<Question, Answer>): void {
    try {
      this.worker ??= this.start();
    } catch (error) {
      // The operating system could not create a thread.
      pending.reject(error);
      return;
    }
    if (this.idleTimer !== null) clearTimeout(this.idleTimer);
    this.lastId += 1;
    this.waiting.set(this.lastId, pending);
    // Copy the bytes, because posting a view would clone its entire underlying buffer.
    const copy = new Uint8Array(pending.bytes);
    this.worker.postMessage({ ...pending.question, id: this.lastId, [pending.name]: copy }, [copy.buffer]);
  }

  private start(): Worker {
    const { file, heapMegabytesMax } = this.options;
    // The worker must not inherit the process's command-line options.
    const worker = new Worker(file, { execArgv: [], resourceLimits: { maxOldGenerationSizeMb: heapMegabytesMax } });
    worker.on('message', (response: Answer) => this.onResponse(response));
    worker.on('error', (error: unknown) => {
      const isOutOfMemory = (error as { code?: unknown } | null)?.code === 'ERR_WORKER_OUT_OF_MEMORY';
      this.onWorkerLost(worker, error instanceof Error ? error : new Error(String(error)), isOutOfMemory);
    });
    worker.on('exit', (code) => this.onWorkerLost(worker, new Error(`the worker thread exited with code ${code}`), false));
    // Call unref() last, because adding a message listener makes the worker keep the process alive again.
    worker.unref();
    return worker;
  }

  private onResponse(response: Answer): void {
    this.waiting.get(response.id)?.resolve(response);
    this.waiting.delete(response.id);
    if (this.waiting.size > 0) return;
    this.idleTimer = setTimeout(() => this.close(), this.options.idleTimeoutMs);
    this.idleTimer.unref();
  }

  /**
   * Handles a worker's failure, at most once per worker. A failed worker emits 'error' and then 'exit', and a new worker may have started
   * between the two events.
   */
  private onWorkerLost(worker: Worker, error: Error, isOutOfMemory: boolean): void {
    if (this.worker !== worker) return;
    const waiting = this.detach();
    this.options.lost?.(error.message);
    if (!isOutOfMemory) {
      for (const { reject } of waiting) reject(error);
      return;
    }
    // The worker handles requests in order and all earlier responses have been delivered, so the first pending request is the one that
    // exhausted the memory. Fail that request and retry the remaining requests.
    waiting.shift()?.reject(new RequestTooLargeError(error.message));
    for (const pending of waiting) this.post(pending);
  }

  /** Drops the worker and returns its pending requests. */
  private detach(): PendingRequest<Question, Answer>[] {
    this.worker = null;
    if (this.idleTimer !== null) clearTimeout(this.idleTimer);
    const waiting = [...this.waiting.values()];
    this.waiting.clear();
    return waiting;
  }
}
