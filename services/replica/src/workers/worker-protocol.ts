import type { ConnectionRefusal, RequestCount } from '../telemetry';
import type { Tls } from '../configuration/tls';
import type { ClientPortSettings } from '../grpc/client-port';
import type { RequestProtocol } from '../telemetry/request-counts';

/** If this is the first command-line argument, the replica executable runs as a worker. */
export const WORKER_ARGUMENT = 'client-worker';

/** File descriptors of the relay pipes in a worker. */
export const FROM_REPLICA = 4;
export const TO_REPLICA = 5;

/**
 * Interval between the heartbeats that the replica and a worker exchange. If either process misses `SILENT_BEATS_MAX` heartbeats from the
 * other, the worker is terminated so that its clients reconnect.
 */
export const HEARTBEAT_MS = 1_000;
export const SILENT_BEATS_MAX = 10;

/** A command from the replica to a worker, sent over the IPC channel. A `connection` command carries the socket. */
export type WorkerCommand =
  | { readonly type: 'start'; readonly settings: ClientPortSettings; readonly paths: readonly string[] }
  | { readonly type: 'certificates'; readonly tls: Tls }
  | { readonly type: 'drain' | 'close'; readonly ms: number }
  | { readonly type: 'connection'; readonly id: number }
  | { readonly type: 'open' | 'leave' | 'beat' };

export type WorkerEvent =
  | { readonly type: 'started' | 'drained' | 'plaintextClosed' }
  | { readonly type: 'beat'; readonly requests: readonly RequestCount<RequestProtocol>[] }
  | { readonly type: 'connectionClosed'; readonly id: number }
  | { readonly type: 'refused'; readonly reason: ConnectionRefusal }
  | { readonly type: 'plaintextOpened'; readonly address: string }
  | { readonly type: 'jsonThreadLost'; readonly reason: string }
  | { readonly type: 'fault'; readonly error: Error };
