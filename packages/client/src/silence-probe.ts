import { status as grpcStatus } from '@grpc/grpc-js';
import type { Client } from '@grpc/grpc-js';
import { ErrorCode } from '@grove/wire';
import { methods } from './grpc-channel';
import type { CallTarget } from './grpc-channel';
import { GroveError } from './session';
import { SilenceTimer } from './silence-timer';
import type { SocketMeter } from './socket-meter';
import { exchange } from './unary';

const PROBE_AFTER_MS = 500;
const SILENCE_MS = 2_500;

export interface MeteredReplica extends CallTarget {
  readonly channel: Client;
  readonly meter: SocketMeter;
}

/** Makes a running replica send something. Calls `onResponse` unless the probe times out. */
export function probe(replica: MeteredReplica, timeoutMs: number, onResponse = (): void => undefined): void {
  exchange(replica, methods.serverInfo, new Uint8Array(0), Date.now() + timeoutMs, undefined).then(
    (response) => {
      // Other errors count as responses, because a replica that shuts down gracefully refuses new calls but can finish running ones.
      if (Buffer.isBuffer(response) || response.code !== grpcStatus.DEADLINE_EXCEEDED) onResponse();
    },
    () => undefined,
  );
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
