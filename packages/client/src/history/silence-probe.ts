import { status as grpcStatus } from '@grpc/grpc-js';
import type { Client } from '@grpc/grpc-js';
import { ErrorCode } from '@grove/wire';
import { pause } from '../abort-listeners';
import { methods } from '../grpc-channel';
import type { CallTarget } from '../grpc-channel';
import { GroveError } from '../session';
import { exchange } from '../unary';

const SILENCE_MS = 1_500;
const PROBE_TIMEOUT_MS = 3_000;

/**
 * Waits for the next response of a stream. A query can be silent for a long time, so the replica is probed meanwhile. Rejects with
 * OPERATIONTIMEOUT if a probe gets no answer.
 */
export async function unlessSilent<T>(next: Promise<T>, replica: CallTarget & { readonly channel: Client }, path: string): Promise<T> {
  const done = new AbortController();
  const probe = async (): Promise<never> => {
    for (;;) {
      await pause(SILENCE_MS, done.signal);
      const answer = await exchange(replica, methods.serverInfo, new Uint8Array(0), Date.now() + PROBE_TIMEOUT_MS, done.signal);
      // Other errors are ignored, because a replica that shuts down gracefully refuses new calls but can still finish this one.
      if (!Buffer.isBuffer(answer) && answer.code === grpcStatus.DEADLINE_EXCEEDED) {
        throw new GroveError(ErrorCode.OPERATIONTIMEOUT, path, `${replica.endpoint} stopped responding`);
      }
    }
  };
  try {
    return await Promise.race([next, probe()]);
  } finally {
    done.abort();
  }
}
