/** The worker thread of `password-threads.ts`. */
import { scryptSync } from 'node:crypto';
import { parentPort } from 'node:worker_threads';
import type { ScryptParameters } from './access/passwords';
import { lowerThreadPriority } from './thread-priority';

export interface ScryptRequest extends ScryptParameters {
  readonly id: number;
  readonly password: Uint8Array;
  readonly nice: number;
}

parentPort?.on('message', ({ id, password, salt, length, cost, nice }: ScryptRequest) => {
  lowerThreadPriority(nice);
  parentPort?.postMessage({ id, key: scryptSync(password, Buffer.from(salt, 'base64'), length, cost) });
});
