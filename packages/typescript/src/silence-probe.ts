import { ErrorCode } from '@grove/wire';
import { GroveError } from './session';
import { SilenceTimer } from './silence-timer';
import type { SocketMeter } from './socket-meter';
import { callUnary, type Replica } from './stub-calls';
import { stubOf } from './stubs';

const PROBE_AFTER_MS = 500;
const SILENCE_MS = 2_500;

export interface MeteredReplica extends Replica {
  readonly meter: SocketMeter;
}

/** Makes a running replica send something. Calls `onResponse` unless the probe times out. */
export function probe(replica: MeteredReplica, timeoutMs: number, onResponse = (): void => undefined): void {
  const { channel, endpoint, cluster, clientName } = replica;
  const info = callUnary({ channel, endpoint, cluster, clientName }, stubOf('GetServerInfo'), { fields: {} }, Date.now() + timeoutMs);
  // Other errors count as responses, because a replica that shuts down gracefully refuses new calls but can finish running ones.
  info.then(onResponse, (error: unknown) => error instanceof GroveError && error.code !== ErrorCode.OPERATIONTIMEOUT && onResponse());
}

/**
 * Waits for a response that may take long, and probes the replica meanwhile. If the replica sends nothing for 2.5 s, closes the connection
 * and rejects with OPERATIONTIMEOUT.
 */
export function unlessSilent<T>(response: Promise<T>, replica: MeteredReplica, path: string): Promise<T> {
  let timer: SilenceTimer | undefined;
  let isProbing = false;
  let hasResponded = false;
  const takeProgress = (silentMs: number): boolean => {
    const hasProgress = replica.meter.takeProgress() || hasResponded;
    hasResponded = false;
    if (hasProgress) isProbing = false;
    else if (!isProbing && silentMs >= PROBE_AFTER_MS) {
      isProbing = true;
      probe(replica, SILENCE_MS, () => (hasResponded = true));
    }
    return hasProgress;
  };
  return new Promise<T>((resolve, reject) => {
    timer = new SilenceTimer(SILENCE_MS, takeProgress, () => {
      reject(new GroveError(ErrorCode.OPERATIONTIMEOUT, path, `${replica.endpoint} stopped responding`));
      replica.meter.destroySockets();
    });
    // The bytes of earlier responses are no sign of life now.
    replica.meter.takeProgress();
    response.then(resolve, reject);
  }).finally(() => timer?.stop());
}
