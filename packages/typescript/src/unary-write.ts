import { randomBytes } from 'node:crypto';
import {
  ErrorCode,
  decodeUnaryResponse,
  encodeUnaryRequest,
  isTransient,
  rpcNameOf,
  type Credential,
  type Operation,
  type OperationResult,
  type UnaryKind,
} from '@grove/wire';
import { pause, unlessAborted } from './abort-listeners';
import { abortedWriteError } from './aborted-write';
import { checkOptions } from './argument-checks';
import { checkEndpoints } from './cluster-check';
import { dataOf, type MultiPartInput, type WithDataInput } from './data';
import { findMistakes, isPeerPort } from './endpoint-mistakes';
import { splitEndpoints, type Endpoints } from './endpoints';
import { finalErrors } from './failover';
import { isKnownSupported, recordLevel } from './feature-level';
import { connected, openChannel } from './grpc-channel';
import { confirmLevel } from './membership';
import { multiOperation } from './operations';
import { writeOnceTypes } from './option-types';
import { GroveError } from './session';
import { pinnedCluster } from './session/cluster-mismatch-error';
import { unlessSilent } from './silence-probe';
import { SocketMeter } from './socket-meter';
import { callUnary, type Replica } from './stub-calls';
import { encodedStub, stubOf } from './stubs';
import { channelCredentials } from './tls';
import { namingBadField } from './write-fields';
import type { UnaryOptions } from './admin-call';

const REQUEST_ID_BYTES = 16;

type UnaryWrite = Extract<
  Operation,
  { readonly type: 'create' | 'delete' | 'setData' | 'put' | 'multi' | 'setAcl' | 'setQuota' | 'removeQuota' }
>;
type UnaryWriteInput =
  | WithDataInput<Exclude<UnaryWrite, { readonly type: 'multi' }>>
  | { readonly type: 'multi'; readonly parts: readonly MultiPartInput[] };

function writeOf(operation: UnaryWriteInput): UnaryWrite {
  if (operation.type === 'multi') return multiOperation(operation.parts);
  if (operation.type === 'create') return { ...operation, ...dataOf(operation.path, operation.data) };
  if (operation.type === 'put') return { ...operation, data: dataOf(operation.path, operation.data).data };
  return operation.type === 'setData' ? { ...operation, ...dataOf(operation.path, operation.data) } : operation;
}

/** Options for {@link writeOnce}. */
export interface WriteOnceOptions extends UnaryOptions {
  /** The znode that paths are relative to, as for {@link connect}. Default: the suffix of the endpoints, or none. */
  readonly chroot?: string;
  /** The name that `grove top` shows for the caller, as for {@link connect}. Default: the host, program and process ID. */
  readonly clientName?: string;
  /**
   * The time limit for one attempt before the next replica is tried, in milliseconds. A replica that sends nothing is left after 2,500 ms
   * at the latest. Default: 5,000, plus 1,000 for every 50 kB of the request.
   */
  readonly attemptTimeoutMs?: number;
  /**
   * The request ID, 16 random bytes. To resolve an OUTCOMEUNKNOWN, repeat the call with the same ID while the cluster retains it. Default: a
   * new ID.
   */
  readonly requestId?: Uint8Array;
  /** The session that the write belongs to, from {@link GroveClient.credentials}. Default: none. */
  readonly session?: { readonly sessionId: number; readonly sessionSecret: Uint8Array };
  /** Credentials for this call, in addition to the connection's identities. Default: none. */
  readonly identities?: readonly Credential[];
}

/** Errors that a replica can return without looking up the request ID. They say nothing about an earlier attempt. */
const inconclusiveCodes = new Set<number>([
  ErrorCode.AUTHFAILED,
  ErrorCode.NOAUTH,
  ErrorCode.SESSIONEXPIRED,
  ErrorCode.NOTREADONLY,
  ErrorCode.UNIMPLEMENTED,
]);

const ADVICE = 'a read cannot rule that out, so repeat the call with the same requestId, or use conditional writes';

const ATTEMPT_MS = 5_000;
const UPLOAD_BYTES_PER_MS = 50;
const PAUSE_MS_MIN = 20;
const PAUSE_MS_MAX = 1_000;

/**
 * Performs one write using unary calls, without opening a session. It retries across the endpoints with the same request ID until the
 * outcome is known or `timeoutMs` (default: 30,000) elapses. The write takes effect at most once, however late an attempt arrives.
 * @throws {@link GroveError} The write's own error, WRONGCLUSTER, or OUTCOMEUNKNOWN if an attempt may have been applied. Such a write can
 * still take effect after later reads and writes; see docs/reference/guarantees.md#unknown-outcomes.
 */
export async function writeOnce(
  endpoints: Endpoints,
  operation: UnaryWriteInput,
  options: WriteOnceOptions = {},
): Promise<{ readonly zxid: number; readonly result: OperationResult }> {
  checkOptions(options, writeOnceTypes);
  const untilMs = Date.now() + (options.timeoutMs ?? 30_000);
  const { signal, clientName } = options;
  const { endpoints: addresses, chroot } = splitEndpoints(endpoints, options.chroot);
  const write = namingBadField(operation, () => writeOf(operation));
  const call = {
    sessionId: options.session?.sessionId ?? 0,
    sessionSecret: options.session?.sessionSecret ?? new Uint8Array(0),
    linearizable: false,
    minZxid: 0,
    requestId: options.requestId ?? randomBytes(REQUEST_ID_BYTES),
    credentials: options.identities ?? [],
  };
  const encode = (zxidBeforeFirstAttempt: number): Uint8Array =>
    namingBadField(operation, () => encodeUnaryRequest(chroot?.operationToServer(write) ?? write, { ...call, zxidBeforeFirstAttempt }));
  // Encoding reports a bad argument before any call. The zxid is added before the first attempt.
  let request = encode(0);
  const path = 'path' in operation ? operation.path : '';
  const credentials = channelCredentials(options);
  const cluster = pinnedCluster(options.clusterId);
  if (cluster === null) await unlessAborted(signal, () => checkEndpoints(addresses, credentials, null, (untilMs - Date.now()) / 4));
  let foreignInARow = 0;
  let isUnknown = false;
  let isInFlight = false;
  /** Like `isUnknown`, but ignores attempts that could not connect. */
  let wasDelivered = false;
  let isPrepared = false;
  try {
    for (let attempt = 0; ; attempt += 1) {
      const endpoint = addresses[attempt % addresses.length];
      if (endpoint === undefined) throw new GroveError(ErrorCode.BADARGUMENTS, path, 'no endpoints');
      const meter = new SocketMeter();
      const replica = { endpoint, cluster, chroot, clientName, path, signal, channel: openChannel(endpoint, credentials, meter), meter };
      let isConnected = false;
      const deadlineMs = Math.min(
        untilMs,
        Date.now() + (options.attemptTimeoutMs ?? ATTEMPT_MS + Math.floor(request.length / UPLOAD_BYTES_PER_MS)),
      );
      try {
        if (!isPrepared) {
          if (!isKnownSupported(endpoint)) await unlessSilent(checkLevel(replica, deadlineMs), replica, path);
          const sync = encodeUnaryRequest({ type: 'sync', path: '/' }, call);
          request = encode((await unlessSilent(send(replica, 'sync', sync, deadlineMs), replica, path)).zxid);
          isPrepared = true;
        }
        // If the connection fails, so does the call below, with the cause in its message.
        const connecting = (): Promise<boolean> =>
          connected(replica.channel, endpoint, deadlineMs).then(
            () => true,
            () => false,
          );
        isConnected = await unlessSilent(unlessAborted(signal, connecting), replica, path);
        signal?.throwIfAborted();
        isInFlight = true;
        return await unlessSilent(send(replica, operation.type, request, deadlineMs), replica, path);
      } catch (error) {
        if (!(error instanceof GroveError)) throw error;
        if (wasDelivered && inconclusiveCodes.has(error.code)) throw unknownOutcome(path, error);
        const isMisdirected = isPeerPort(error) && addresses.length > 1;
        if (!(isTransient(error.code) || error.code === ErrorCode.WRONGCLUSTER || isMisdirected) || finalErrors.has(error)) throw error;
        isInFlight = false;
        const isForeign = error.code === ErrorCode.WRONGCLUSTER;
        foreignInARow = isForeign ? foreignInARow + 1 : 0;
        if (foreignInARow >= addresses.length && !isUnknown) throw error;
        const mayApply = error.code !== ErrorCode.THROTTLEDOP && !isForeign && !isMisdirected && isPrepared;
        isUnknown ||= mayApply;
        wasDelivered ||= mayApply && isConnected;
        const round = Math.floor(attempt / addresses.length);
        if (attempt === 2 * addresses.length - 1 && !wasDelivered && (isMisdirected || error.code === ErrorCode.CONNECTIONLOSS)) {
          const mistakes = await findMistakes(
            { endpoints: addresses, credentials },
            { limitMs: untilMs - Date.now(), ...(signal && { signal }) },
          );
          const cause = new GroveError(error.code, path, mistakes ?? '');
          if (mistakes !== null) throw isUnknown ? unknownOutcome(path, cause) : cause;
        }
        const pauseMs = Math.max(error.retryAfterMs, Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** Math.min(round, 10)));
        if (Date.now() + pauseMs >= untilMs) throw isUnknown ? unknownOutcome(path, error) : error;
        await pause(pauseMs, signal);
      } finally {
        replica.channel.close();
      }
    }
  } catch (error) {
    throw signal?.aborted === true && error === signal.reason && (isUnknown || isInFlight)
      ? abortedWriteError(path, signal, ADVICE)
      : error;
  }
}

function unknownOutcome(path: string, cause: GroveError): GroveError {
  const message = `no replica reported the outcome (last error: ${cause.message}). The write may still take effect; ${ADVICE}`;
  return Object.assign(new GroveError(ErrorCode.OUTCOMEUNKNOWN, path, message), { cause });
}

async function checkLevel(replica: Replica, deadlineMs: number): Promise<void> {
  recordLevel(replica.endpoint, await callUnary(replica, stubOf('GetServerInfo'), { fields: {} }, deadlineMs));
  if (!isKnownSupported(replica.endpoint)) await confirmLevel(replica, deadlineMs);
}

async function send(replica: Replica, kind: UnaryKind, request: Uint8Array, deadlineMs: number): ReturnType<typeof writeOnce> {
  const stub = encodedStub(rpcNameOf(kind), (bytes) => decodeUnaryResponse(kind, bytes));
  const response = await callUnary(replica, stub, request, deadlineMs);
  return replica.chroot ? { ...response, result: replica.chroot.resultToClient(response.result) } : response;
}
