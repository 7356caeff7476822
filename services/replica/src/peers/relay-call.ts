import type { Clock } from '@grove/engine';
import { Connection } from '@grove/http2';
import { lookupProblem } from '@grove/platform/name-cache';
import { GrpcStatus, type RelayFailure } from '@grove/wire';
import type { PeerSettings } from '../configuration/configuration';
import { dialPeer, hostOf } from './dial-peer';
import { connectionOptions, ignoreCall, relayPath } from './peer-protocol';
import { PlaintextFallback, isPlaintextResponse, withoutTls } from './plaintext-fallback';

/** The largest message that Grove's client accepts. */
const RESPONSE_BYTES_MAX = 16 * 1024 * 1024;

function causeOf(error: NodeJS.ErrnoException): string | undefined {
  return isPlaintextResponse(error)
    ? 'that replica does not use peer TLS, but this one does; give all replicas the same --peer-tls-* settings'
    : error.message || error.code;
}

/**
 * Calls a unary RPC at a peer address, and passes the encoded response or the failure to `done`. Each call has its own connection, so
 * that a large response never delays a vote or a heartbeat.
 */
export function callRelay(
  address: string,
  request: Uint8Array,
  timeoutMs: number,
  settings: PeerSettings,
  clock: Clock,
  done: (result: Uint8Array | RelayFailure) => void,
  path = relayPath,
): void {
  const deadlineMs = clock.nowMs() + timeoutMs;
  let isDone = false;
  let cause = 'the connection was closed';
  const finish = (result: Uint8Array | RelayFailure): void => {
    if (isDone) return;
    isDone = true;
    clock.clearTimer(timer);
    connection.destroy();
    if (fallback.reason === null) done(result);
    else callRelay(address, request, Math.max(0, Math.round(deadlineMs - clock.nowMs())), withoutTls(settings), clock, done, path);
  };
  const fail = (kind: RelayFailure['kind'], reason: string): void => finish({ kind, reason: `peer address ${address}: ${reason}` });
  const socket = dialPeer(address, settings);
  const fallback = new PlaintextFallback(socket, settings);
  socket.once('error', (error: NodeJS.ErrnoException) => (cause = causeOf(error) ?? cause));
  const connection = new Connection(socket, 'client', connectionOptions(settings, RESPONSE_BYTES_MAX, 0), {
    onCall: ignoreCall,
    onClosed: () => fail('unreachable', cause),
  });
  const timer = clock.setTimer(timeoutMs, () =>
    fail('timeout', lookupProblem(hostOf(address)) ?? `no response within ${timeoutMs / 1_000} s`),
  );
  const call = connection.call(path, address, settings.tls === null ? 'http' : 'https', {
    onHeaders: (headers) => {
      const status = Number(headers.get('grpc-status') ?? GrpcStatus.OK);
      if (status !== GrpcStatus.OK) fail('unreachable', 'a different replica, or a replica of another cluster, listens there');
    },
    onMessage: (message) => finish(Buffer.from(message)),
    onEnd: () => fail('unreachable', cause),
    onLost: () => fail('unreachable', cause),
  });
  call.sendMessage(request);
  call.end();
}
