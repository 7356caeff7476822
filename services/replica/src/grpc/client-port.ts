import { ReassemblyBudget } from '@grove/http2';
import type { CountRefusal } from '../telemetry';
import type { Configuration } from '../configuration/configuration';
import type { AddressLimit } from '../connections/address-limit';
import { loadDerParser } from '../connections/java-subject';
import type { PlaintextObserver } from '../connections/plaintext-connections';
import { reportFault } from '../connections/fault-scope';
import { GrpcServer } from './grpc-server';

/** HTTP/2 flow control window per stream and per connection. It is large enough for a few hundred pipelined 1 KiB writes. */
const RECEIVE_WINDOW_BYTES = 256 * 1024;
/**
 * Maximum memory allocated for a message before its bytes arrive. Without a limit, a client could exhaust memory by sending only the length
 * prefixes of many messages.
 */
const PREALLOCATED_BYTES_MAX = 2_048;
/** The slowest client link that keepalive pings allow for: 128 kbit/s, in bytes per second. */
const BANDWIDTH_MIN = 16_000;

/** The server through which client calls arrive. The client connections belong either to this process or to its worker processes. */
export type ClientPort = Omit<GrpcServer, 'adopt'>;

export interface ClientPortSettings {
  readonly client: Configuration['client'];
  readonly engine: Pick<Configuration['engine'], 'maxDataBytes' | 'maxFrameBytes' | 'maxBacklogBytes'>;
}

export function clientPort(
  { client, engine }: ClientPortSettings,
  plaintextObserver?: PlaintextObserver,
  refused?: CountRefusal,
  addressLimit?: AddressLimit,
): GrpcServer {
  const { tls, tlsRequire, connectionsMax, connectionStreamsMax, keepaliveMs, keepaliveTimeoutMs } = client;
  // At startup, so that a connection never depends on reading a file.
  if (tls?.ca) loadDerParser();
  return new GrpcServer(
    {
      receiveWindowBytes: RECEIVE_WINDOW_BYTES,
      preallocatedBytesMax: PREALLOCATED_BYTES_MAX,
      unfinished: new ReassemblyBudget(engine.maxBacklogBytes),
      // This limit is higher than the engine's, so that a slightly oversized message reaches the engine and gets a specific error instead
      // of breaking the stream.
      messageBytesMax: engine.maxFrameBytes * 2 + 1024 * 1024,
      callsMax: connectionStreamsMax,
      keepaliveMs,
      keepaliveTimeoutMs,
      bandwidthMin: BANDWIDTH_MIN,
      onException: reportFault,
    },
    tls,
    tls === null || tls.ca === null ? 'none' : tlsRequire ? 'required' : 'asked',
    connectionsMax,
    { admits: (socket) => addressLimit?.admits(socket) ?? true, allowsPlaintext: client.allowsPlaintext, plaintextObserver, refused },
  );
}
