import { setTimeout as pause } from 'node:timers/promises';

/** R2 and Google Cloud Storage refuse more than one write per second to a key. */
export const KEY_WRITE_INTERVAL_MS = 1_000;
const KEYS_MAX = 4_096;

/** Spaces the writes to each key. Writes to different keys do not wait for each other. */
export class WritePacer {
  /** When the last write to each recent key ended, in monotonic time. The least recently written key comes first. */
  private readonly endsMs = new Map<string, Promise<number>>();

  hasWritten(key: string): boolean {
    return this.endsMs.has(key);
  }

  pace<T>(key: string, write: () => Promise<T>): Promise<T> {
    const { endsMs } = this;
    const result = endsMs.get(key)?.then(waitOneInterval).then(write) ?? write();
    const nowMs = (): number => performance.now();
    endsMs.delete(key);
    endsMs.set(key, result.then(nowMs, nowMs));
    const [oldest = ''] = endsMs.keys();
    if (endsMs.size > KEYS_MAX) endsMs.delete(oldest);
    return result;
  }
}

async function waitOneInterval(fromMs: number): Promise<void> {
  const dueMs = fromMs + KEY_WRITE_INTERVAL_MS;
  // A timer can fire slightly early.
  while (performance.now() < dueMs) await pause(dueMs - performance.now());
}
