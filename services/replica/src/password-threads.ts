import { availableParallelism } from 'node:os';
import type { Scrypt, ScryptParameters } from './access/passwords';
import { LazyWorker, workerScriptPath } from './lazy-worker';
import type { ScryptRequest } from './password-worker';

/** Limits memory use: each running check needs 32 MiB with the default hash parameters, and at most 64 MiB. */
const THREADS_MAX = 4;
const IDLE_TIMEOUT_MS = 5_000;
const HEAP_MEGABYTES_MAX = 16;
/** The nice value of all threads but the first, so that a burst of logins does not delay the event loop if no core is spare. */
const EXTRA_THREAD_NICE = 5;

interface Thread {
  readonly worker: LazyWorker<Omit<ScryptRequest, 'id' | 'password'>, { readonly id: number; readonly key: Uint8Array }>;
  readonly nice: number;
  pending: number;
}

/**
 * Computes scrypt hashes in worker threads, one per core. Node.js's thread pool is not used, because the hashes would occupy the threads
 * that write the Raft log.
 */
export class PasswordThreads implements Scrypt {
  readonly concurrency = Math.min(THREADS_MAX, availableParallelism());
  private readonly threads = Array.from({ length: this.concurrency }, (_, n): Thread => {
    const options = { file: workerScriptPath('password-worker'), idleTimeoutMs: IDLE_TIMEOUT_MS, heapMegabytesMax: HEAP_MEGABYTES_MAX };
    return { worker: new LazyWorker(options), nice: n === 0 ? 0 : EXTRA_THREAD_NICE, pending: 0 };
  });

  async derive(password: Uint8Array, parameters: ScryptParameters): Promise<Uint8Array> {
    // The first idle thread is chosen, so occasional logins start only one.
    const thread = this.threads.reduce((best, each) => (each.pending < best.pending ? each : best));
    thread.pending += 1;
    try {
      return (await thread.worker.request({ ...parameters, nice: thread.nice }, 'password', password)).key;
    } finally {
      thread.pending -= 1;
    }
  }
}
