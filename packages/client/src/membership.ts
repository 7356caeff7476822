import type { Client, ServiceError } from '@grpc/grpc-js';
import { ErrorCode, decodeMembership, decodeStatusResponse, encodeListMembersRequest, encodeMembershipChange } from '@grove/wire';
import type { CallOptions, Membership, MembershipChange } from '@grove/wire';
import { pause, unlessAborted } from './abort-listeners';
import { abortedWriteError } from './aborted-write';
import { checkOptions } from './argument-checks';
import type { Auth } from './client-options';
import { checkEndpoints } from './cluster-check';
import { credentialsWithin } from './credential-deadline';
import { oncePerAddress, waitForAddress } from './endpoint-names';
import { isPeerPort } from './endpoint-mistakes';
import { parseEndpoints } from './endpoints';
import type { Endpoints } from './endpoints';
import { FEATURE_LEVEL_MIN, levelTooLow } from './feature-level';
import { asBuffer, connected, methods, openChannel, toGroveError } from './grpc-channel';
import type { CallTarget } from './grpc-channel';
import { membershipChangeTypes, unaryTypes } from './option-types';
import { GroveError } from './session';
import { pinnedCluster } from './session/cluster-mismatch-error';
import { channelCredentials } from './tls';
import { ANSWER_MS as UNARY_TIMEOUT_MS, exchange } from './unary';
import type { UnaryOptions } from './unary';

/** Options for authenticated membership, maintenance and diagnostic calls. */
export interface MembershipOptions extends UnaryOptions {
  /**
   * Credentials for the call. Changing the membership requires superuser credentials, unless the connection is already authenticated as a
   * superuser. Default: none.
   */
  readonly auth?: readonly Auth[];
}

interface ConnectedReplica extends CallTarget {
  readonly channel: Client;
  readonly signal: AbortSignal | undefined;
}

const TIMEOUT_MS = 20_000;
/** Time allowed for connecting before the next replica is tried. */
const CONNECT_TIMEOUT_MS = 3_000;
/** Time limit for reading the membership from one replica. A replica without a leader returns an error before this elapses. */
const RESPONSE_TIMEOUT_MS = 3_000;
/** The error codes after which a call can be retried on another replica, because the call changed nothing. */
const RETRYABLE_CODES: ReadonlySet<number> = new Set([ErrorCode.CONNECTIONLOSS, ErrorCode.OPERATIONTIMEOUT, ErrorCode.WRONGCLUSTER]);
/** How long to wait before retrying when another membership change or a learner promotion is still being committed. */
const RETRY_DELAY_MS = 100;
/** A new cluster can answer reads just before it commits its first feature level. This is the time allowed for that commit. */
const FIRST_LEVEL_MS = 1_000;

/**
 * Returns the cluster's members, using a linearizable read. Tries the endpoints in order. Default timeout: 20,000 ms.
 * @throws {@link GroveError} CONNECTIONLOSS or OPERATIONTIMEOUT if no replica responds, or WRONGCLUSTER.
 */
export async function listMembers(endpoints: Endpoints, options: MembershipOptions = {}): Promise<Membership> {
  const deadlineMs = Date.now() + (options.timeoutMs ?? TIMEOUT_MS);
  const request = asBuffer(encodeListMembersRequest({ ...(await buildCallOptions(options, TIMEOUT_MS)), linearizable: true }));
  return withFailover(endpoints, options, deadlineMs, (replica, readDeadlineMs) => read(replica, request, readDeadlineMs));
}

/**
 * Changes the cluster's membership and returns the resulting membership. If another change is in progress, this call waits for that change
 * to finish. A change with `version` is applied at most once. With `dryRun`, the change is evaluated but not applied. Requires a superuser.
 * Default timeout: 20,000 ms.
 * @throws {@link GroveError} NOAUTH, BADARGUMENTS, BADVERSION, NEWCONFIGNOQUORUM, RECONFIGINPROGRESS, or OUTCOMEUNKNOWN if the response was
 * lost. After OUTCOMEUNKNOWN, the change can still be applied even if {@link listMembers} does not show it yet. Set `version`, so that it
 * cannot be applied after a later change.
 */
export async function changeMembers(endpoints: Endpoints, change: MembershipChange, options: MembershipOptions = {}): Promise<Membership> {
  const deadlineMs = Date.now() + (options.timeoutMs ?? TIMEOUT_MS);
  checkOptions(change, membershipChangeTypes);
  const call = await buildCallOptions(options, TIMEOUT_MS);
  const request = asBuffer(encodeMembershipChange(change, call));
  const listRequest = asBuffer(encodeListMembersRequest({ ...call, linearizable: true }));
  return withFailover(endpoints, options, deadlineMs, async (replica, readDeadlineMs) => {
    // First check that the replica responds to a read. If the change were sent to an unresponsive replica, the outcome of the change would
    // be unknown.
    const { featureLevel } = await read(replica, listRequest, readDeadlineMs);
    if (change.featureLevel === undefined && featureLevel < FEATURE_LEVEL_MIN) await confirmLevel(replica, deadlineMs);
    const { signal } = options;
    for (;;) {
      signal?.throwIfAborted();
      try {
        return await send(replica, methods.changeMembers, request, deadlineMs);
      } catch (error) {
        if (signal?.aborted === true && error === signal.reason && change.dryRun !== true) throw abortedWriteError('', signal);
        const isInProgress = error instanceof GroveError && error.code === ErrorCode.RECONFIGINPROGRESS;
        if (!isInProgress || Date.now() + RETRY_DELAY_MS >= deadlineMs) throw error;
        await pause(RETRY_DELAY_MS, signal);
      }
    }
  });
}

export async function buildCallOptions(options: MembershipOptions, defaultTimeoutMs = UNARY_TIMEOUT_MS): Promise<CallOptions> {
  checkOptions(options, unaryTypes);
  const { auth, timeoutMs } = options;
  return {
    sessionId: 0,
    sessionSecret: new Uint8Array(0),
    linearizable: false,
    minZxid: 0,
    credentials: await credentialsWithin(auth, timeoutMs ?? defaultTimeoutMs, options.signal),
  };
}

/**
 * Runs `work` against each endpoint in order until an attempt succeeds or fails with a non-retryable error. `work` receives
 * `readDeadlineMs`, a deadline for reads that is early enough to leave time for the remaining endpoints.
 */
async function withFailover<T>(
  endpoints: Endpoints,
  options: MembershipOptions,
  deadlineMs: number,
  work: (replica: ConnectedReplica, readDeadlineMs: number) => Promise<T>,
): Promise<T> {
  const addresses = parseEndpoints(endpoints);
  const cluster = pinnedCluster(options.clusterId);
  const { signal } = options;
  await unlessAborted(signal, () => waitForAddress(addresses, deadlineMs - Date.now()));
  if (cluster === null)
    await unlessAborted(signal, () => checkEndpoints(addresses, channelCredentials(options), null, (deadlineMs - Date.now()) / 4));
  let last = new GroveError(ErrorCode.BADARGUMENTS, '', 'no endpoints');
  const attempts = oncePerAddress(addresses);
  for (const [at, endpoint] of attempts.entries()) {
    const isLast = at === attempts.length - 1;
    const channel = openChannel(endpoint, channelCredentials(options));
    try {
      await unlessAborted(signal, () => connected(channel, endpoint, Math.min(deadlineMs, Date.now() + CONNECT_TIMEOUT_MS)));
      const leftMs = deadlineMs - Date.now();
      return await work(
        { channel, endpoint, cluster, signal },
        isLast ? deadlineMs : Date.now() + Math.min(leftMs / 2, RESPONSE_TIMEOUT_MS),
      );
    } catch (error) {
      if (!(error instanceof GroveError) || !(RETRYABLE_CODES.has(error.code) || isPeerPort(error))) throw error;
      last = error;
    } finally {
      channel.close();
    }
  }
  throw last;
}

/** Throws UNIMPLEMENTED if a linearizable read shows that the cluster's feature level is too low. Needs no credentials. */
export async function confirmLevel(replica: ConnectedReplica, deadlineMs: number): Promise<void> {
  const request = asBuffer(encodeListMembersRequest({ ...(await buildCallOptions({})), linearizable: true }));
  let { featureLevel } = await read(replica, request, deadlineMs);
  if (featureLevel === 0) {
    await pause(FIRST_LEVEL_MS, replica.signal);
    ({ featureLevel } = await read(replica, request, deadlineMs));
  }
  if (featureLevel >= FEATURE_LEVEL_MIN) return;
  // A replica without a leader returns its own state even for a linearizable read, and may not have applied its log.
  const response = await exchange(replica, methods.status, new Uint8Array(0), deadlineMs, replica.signal);
  if (Buffer.isBuffer(response) && decodeStatusResponse(response)?.leader !== 0) throw levelTooLow(featureLevel);
  throw new GroveError(ErrorCode.CONNECTIONLOSS, '', `${replica.endpoint} has no leader, so the cluster's feature level is unknown`);
}

/** Like `confirmLevel`, at the first endpoint that responds. */
export function confirmLevelAt(endpoints: Endpoints, options: MembershipOptions, deadlineMs: number): Promise<void> {
  return withFailover(endpoints, options, deadlineMs, confirmLevel);
}

/** Reads the membership. A read has no side effects, so an unknown outcome is reported as a retryable timeout. */
async function read(replica: ConnectedReplica, request: Buffer, deadlineMs: number): Promise<Membership> {
  try {
    return await send(replica, methods.listMembers, request, deadlineMs);
  } catch (error) {
    if (!(error instanceof GroveError) || error.code !== ErrorCode.OUTCOMEUNKNOWN) throw error;
    throw new GroveError(ErrorCode.OPERATIONTIMEOUT, '', error.message);
  }
}

async function send(replica: ConnectedReplica, method: string, request: Buffer, deadlineMs: number): Promise<Membership> {
  const response = await exchange(replica, method, request, deadlineMs, replica.signal);
  if (!Buffer.isBuffer(response)) throw failureOf(response, replica);
  const membership = decodeMembership(response);
  if (membership === null) throw new GroveError(ErrorCode.MARSHALLINGERROR, '', 'the response could not be decoded');
  return membership;
}

/**
 * Converts a gRPC error to a GroveError. CONNECTIONLOSS and OPERATIONTIMEOUT become OUTCOMEUNKNOWN if the client detected them, but stay
 * unchanged if the replica returned them.
 */
function failureOf(error: ServiceError, target: CallTarget): GroveError {
  const failure = toGroveError(error, '', target);
  const isFromServer = error.metadata.get('grpc-status-details-bin').length > 0;
  const isAmbiguous = failure.code === ErrorCode.CONNECTIONLOSS || failure.code === ErrorCode.OPERATIONTIMEOUT;
  return isAmbiguous && !isFromServer ? new GroveError(ErrorCode.OUTCOMEUNKNOWN, '', failure.message) : failure;
}
