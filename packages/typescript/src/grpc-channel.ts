import {
  Client,
  Metadata,
  connectivityState,
  credentials as grpcCredentials,
  status as grpcStatus,
  type ChannelCredentials,
  type ClientOptions,
  type ServiceError,
} from '@grpc/grpc-js';
import { lookupProblem } from '@grove/platform/name-cache';
import {
  CLIENT_NAME_METADATA,
  CLUSTER_ID_METADATA,
  ErrorCode,
  ErrorTrailer,
  GrpcStatus,
  decodeStatusDetails,
  errorCodeOf,
  type StatusDetails,
} from '@grove/wire';
import { clientNameHeader } from './client-name';
import { hostnameOf, parseEndpoint } from './endpoints';
import { TRANSIENT, finalErrors } from './failover';
import { resolverOptions } from './grpc-resolver';
import { ClusterMismatchError, type ExpectedCluster } from './session/cluster-mismatch-error';
import type { Chroot } from './session/chroot';
import { GroveError } from './session/grove-error';
import type { SocketMeter } from './socket-meter';
import { currentCredentials, sniNameFor } from './tls';

/** The maximum size of a received message. It fits a watch event with the new and the previous data at the largest configurable size. */
export const RECEIVE_BYTES_MAX = 160 * 1024 * 1024;

export const KEEPALIVE_MS = 20_000;
export const KEEPALIVE_TIMEOUT_MS = 5_000;
/** The size of the HTTP/2 flow-control window. It is large enough for an entire server frame, whereas the default of 64 KiB is not. */
export const RECEIVE_WINDOW_BYTES = 4 * 1024 * 1024;

/** The gRPC status that only a client or a proxy produces. */
const CANCELLED = 1;

const channelOptions: ClientOptions = {
  'grpc.max_receive_message_length': RECEIVE_BYTES_MAX,
  'grpc.max_send_message_length': -1,
  'grpc.keepalive_time_ms': KEEPALIVE_MS,
  'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
  // Use a dedicated connection, which does not inherit the backoff of earlier connections to the same address.
  'grpc.use_local_subchannel_pool': 1,
  // Ignore the HTTP proxy environment variables, because replicas are on the internal network.
  'grpc.enable_http_proxy': 0,
  'grpc-node.flow_control_window': RECEIVE_WINDOW_BYTES,
};

/**
 * Opens a channel to one replica. Throws a TypeError for a malformed address, before dialing. The channel keeps the TLS certificate that is
 * current now, so open a new channel for each attempt. A channel with a `meter` has no keepalive, because its owner detects silence
 * itself, and grpc-js would close a slow connection on which the acknowledgement of a ping waits behind data. Such a channel
 * also fails instead of waiting for a slow name lookup, so that its owner can try another endpoint.
 */
export function openChannel(address: string, channelCredentials: ChannelCredentials | undefined, meter?: SocketMeter): Client {
  const endpoint = parseEndpoint(address);
  const name = sniNameFor(endpoint, channelCredentials);
  const options: ClientOptions = {
    ...channelOptions,
    ...(name !== undefined && { 'grpc.ssl_target_name_override': name }),
    ...(meter !== undefined && { 'grpc.keepalive_time_ms': -1 }),
    ...resolverOptions(endpoint, meter !== undefined),
  };
  const credentials = channelCredentials === undefined ? grpcCredentials.createInsecure() : currentCredentials(channelCredentials);
  return new Client(endpoint, meter?.observe(credentials) ?? credentials, options);
}

/** Waits for the channel to connect. Rejects on the first failure so that the next endpoint can be tried. */
export function connected(channel: Client, endpoint: string, deadlineMs: number): Promise<void> {
  const at = channel.getChannel();
  return new Promise((resolve, reject) => {
    const check = (error?: Error): void => {
      const state = at.getConnectivityState(true);
      if (state === connectivityState.READY) resolve();
      else if (error !== undefined || state === connectivityState.TRANSIENT_FAILURE || state === connectivityState.SHUTDOWN) {
        const problem = lookupProblem(hostnameOf(endpoint) ?? '');
        const detail = `${endpoint} cannot be reached${problem === null ? '' : `: ${problem}`}`;
        reject(new GroveError(ErrorCode.CONNECTIONLOSS, '', detail, 0, 0, problem === null ? 'UNREACHABLE' : ''));
      } else at.watchConnectivityState(state, deadlineMs, check);
    };
    check();
  });
}

/** The destination of a call. */
export interface CallTarget {
  /** Translates the path of an error. */
  readonly chroot?: Chroot | null;
  readonly endpoint: string;
  /** The cluster that the replica must belong to, or null to accept any cluster. */
  readonly cluster: ExpectedCluster | null;
  /** If absent or empty, the default name is sent. */
  readonly clientName?: string | undefined;
}

/** Returns the request metadata, which names the client and makes a replica of another cluster reject the call. */
export function metadataFor({ cluster, clientName }: CallTarget): Metadata {
  const metadata = new Metadata();
  metadata.set(CLIENT_NAME_METADATA, clientNameHeader(clientName));
  if (cluster !== null) metadata.set(CLUSTER_ID_METADATA, cluster.clusterId);
  return metadata;
}

/** Pass-through serializer. Messages are encoded by packages/wire. */
export const identity = (bytes: Buffer): Buffer => bytes;

/** Wraps the bytes in a Buffer, as grpc-js requires, without copying. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export const methods = {
  session: '/grove.v1.CoordinationService/Session',
  watch: '/grove.v1.CoordinationService/Watch',
  keepAlive: '/grove.v1.CoordinationService/KeepAlive',
  serverInfo: '/grove.v1.CoordinationService/GetServerInfo',
} as const;

/** Extracts the underlying cause from a grpc-js connection error message. */
export function reasonOf(details: string): string {
  const cause = /Last error: (?:Error: )?(.*?)\.? Resolution note:/s.exec(details)?.[1];
  return (cause === undefined || cause === '' ? details : cause).trim();
}

/**
 * Strips the error name and path from the start of an error message. The server adds this prefix for generic gRPC clients, but GroveError
 * adds the same prefix itself.
 */
function stripErrorPrefix({ reason, path, message }: { readonly reason: string; readonly path: string; readonly message: string }): string {
  const prefix = path === '' ? reason : `${reason}: ${path}`;
  if (message === prefix) return '';
  return message.startsWith(`${prefix}: `) ? message.slice(prefix.length + 2) : message;
}

/** The status of a failed call, from either gRPC implementation. */
export interface CallStatus {
  readonly code: number;
  readonly message: string;
  readonly details: StatusDetails | null;
  /** Returns the value of a trailer, or an empty string. */
  readonly trailer: (name: string) => string;
}

export function statusOf({ code, details: message, metadata }: ServiceError): CallStatus {
  const first = (name: string): unknown => (metadata instanceof Metadata ? metadata.get(name)[0] : undefined);
  const attached = first('grpc-status-details-bin');
  const details = attached instanceof Uint8Array ? decodeStatusDetails(attached) : null;
  return { code, message, details, trailer: (name) => (first(name) as string | undefined) ?? '' };
}

export function toGroveError(error: ServiceError, path: string, target?: CallTarget): GroveError {
  return errorOfStatus(statusOf(error), path, target);
}

/** For an error of a call with several operations: the zero-based index of the operation that failed. */
export const failedParts = new WeakMap<GroveError, number>();

/** Converts a status, and adds the error to `finalErrors` if the replica has forbidden a retry. */
export function errorOfStatus(status: CallStatus, path: string, target?: CallTarget): GroveError {
  const error = convertStatus(status, path, target);
  if (typeof status.details?.part === 'number') failedParts.set(error, status.details.part);
  const isFinal = status.trailer(ErrorTrailer.name) !== '' && status.trailer(ErrorTrailer.retryAfterMs) === '';
  if (isFinal && TRANSIENT.includes(error.code)) finalErrors.add(error);
  return error;
}

/** Uses the attached ErrorInfo if there is one, and the gRPC status otherwise. */
function convertStatus({ code: grpcCode, message, details, trailer }: CallStatus, path: string, target?: CallTarget): GroveError {
  if (details?.clusterId !== undefined && target !== undefined && target.cluster !== null) {
    return new ClusterMismatchError(target.cluster, { endpoint: target.endpoint, clusterId: details.clusterId });
  }
  const cause = trailer(ErrorTrailer.cause);
  const code = details === null ? null : errorCodeOf(details.reason);
  if (details !== null && code !== null) {
    const reportedPath = target?.chroot ? (target.chroot.toClient(details.path) ?? '') : details.path;
    const message = stripErrorPrefix(details);
    const detail = target?.chroot?.explain(code, reportedPath || path, message) ?? message;
    return new GroveError(code, reportedPath || path, detail, details.zxid, details.retryAfterMs, cause);
  }
  switch (grpcCode) {
    case GrpcStatus.UNAVAILABLE:
    case CANCELLED:
      return new GroveError(ErrorCode.CONNECTIONLOSS, path, reasonOf(message));
    case GrpcStatus.DEADLINE_EXCEEDED:
      return new GroveError(ErrorCode.OPERATIONTIMEOUT, path, message);
    case GrpcStatus.UNIMPLEMENTED:
      return new GroveError(ErrorCode.UNIMPLEMENTED, path, message, 0, 0, cause);
    case GrpcStatus.RESOURCE_EXHAUSTED:
      return new GroveError(errorCodeOf(trailer(ErrorTrailer.name)) ?? ErrorCode.THROTTLEDOP, path, message);
    default:
      return new GroveError(ErrorCode.OUTCOMEUNKNOWN, path, `${grpcStatus[grpcCode] ?? grpcCode} ${message}`);
  }
}
