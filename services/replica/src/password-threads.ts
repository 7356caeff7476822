import { availableParallelism } from 'node:os';
import type { Scrypt, ScryptParameters } from './access/passwords';
import { LazyWorker, workerScriptPath } from './lazy-worker';

/** Limits memory use: each running check needs 32 MiB with the default hash parameters, and at most 64 MiB. */
const THREADS_MAX = 4;
const IDLE_TIMEOUT_MS = 5_000;
const HEAP_MEGABYTES_MAX = 16;

type ScryptWorker = LazyWorker<ScryptParameters, { readonly id: number; readonly key: Uint8Array }>;

/**
 * Computes scrypt hashes in worker threads, one per core. Node.js's thread pool is not used, because the hashes would occupy the threads
 * that write the Raft log.
 */
export class PasswordThreads implements Scrypt {
  readonly concurrency = Math.min(THREADS_MAX, availableParallelism());
  /** The most recently used worker is last and is reused first, so that occasional logins need only one thread. */
  private readonly idle: ScryptWorker[] = [];

  async derive(password: Uint8Array, parameters: ScryptParameters): Promise<Uint8Array> {
    const worker: ScryptWorker =
      this.idle.pop() ??
      new LazyWorker({ file: workerScriptPath('password-worker'), idleTimeoutMs: IDLE_TIMEOUT_MS, heapMegabytesMax: HEAP_MEGABYTES_MAX });
    try {
      return (await worker.request(parameters, 'password', password)).key;
    } finally {
      this.idle.push(worker);
    }
  }
}
