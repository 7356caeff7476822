import { LazyWorker, workerScriptPath } from './lazy-worker';
import type { ReflectionWorkerResponse, ReflectionWorkerRequest } from './reflection-worker';

/** Idle time after which the worker exits. The worker stays running between requests because tools send many requests in a row. */
const IDLE_TIMEOUT_MS = 30_000;

const HEAP_MEGABYTES_MAX = 128;

/** Client for the worker thread that serves reflection (`reflection-worker.ts`). */
export class ReflectionThread {
  private readonly thread: LazyWorker<Pick<ReflectionWorkerRequest, 'service'>, ReflectionWorkerResponse>;

  constructor(file = workerScriptPath('reflection-worker'), lingerMs = IDLE_TIMEOUT_MS) {
    this.thread = new LazyWorker({ file, idleTimeoutMs: lingerMs, heapMegabytesMax: HEAP_MEGABYTES_MAX });
  }

  /**
   * Handles an encoded ServerReflectionRequest. `service` names the version of the reflection service. Resolves to an encoded
   * ServerReflectionResponse, or to null if the request is malformed. Requests are handled in order.
   */
  async handle(service: string, request: Uint8Array): Promise<Uint8Array | null> {
    return (await this.thread.request({ service }, 'request', request)).response;
  }

  /** Terminates the worker. Pending requests fail. */
  close(): void {
    this.thread.close();
  }
}
