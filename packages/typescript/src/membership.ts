import { ErrorCode, encodeMembershipChange, type Credential, type Membership, type MembershipChange } from '@grove/wire';
import { pause, unlessAborted } from './abort-listeners';
import { abortedWriteError } from './aborted-write';
import type { MembershipOptions } from './admin-call';
import { checkOptions, numberOf } from './argument-checks';
import { checkEndpoints } from './cluster-check';
import { credentialsWithin } from './credential-deadline';
import { oncePerAddress, waitForAddress } from './endpoint-names';
import { parseEndpoints, type Endpoints } from './endpoints';
import { withFailover } from './failover';
import { FEATURE_LEVEL_MIN, levelTooLow } from './feature-level';
import { connected, openChannel } from './grpc-channel';
import { membershipChangeTypes, unaryTypes } from './option-types';
import { CONNECT_TIMEOUT_MS } from './probed-stream';
import { GroveError } from './session';
import { pinnedCluster } from './session/cluster-mismatch-error';
import { callUnary, type Replica } from './stub-calls';
import { stubOf } from './stubs';
import { channelCredentials } from './tls';

const TIMEOUT_MS = 20_000;
/** Time limit for reading the membership from one replica. A replica without a leader returns an error before this elapses. */
const RESPONSE_TIMEOUT_MS = 3_000;
/** How long to wait before retrying when another membership change or a learner promotion is still being committed. */
const RETRY_DELAY_MS = 100;
/** A new cluster can answer reads just before it commits its first feature level. This is the time allowed for that commit. */
const FIRST_LEVEL_MS = 1_000;

/**
 * Returns the cluster's members, using a linearizable read. Tries the endpoints in order. Default timeout: 20,000 ms.
 * @throws {@link GroveError} CONNECTIONLOSS or OPERATIONTIMEOUT if no replica responds, or WRONGCLUSTER.
 */
export async function listMembers(endpoints: Endpoints, options: MembershipOptions = {}): Promise<Membership> {
  return atAnyReplica(endpoints, options, read);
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
  checkOptions(change, membershipChangeTypes);
  // Encoding reports a bad argument before any call.
  encodeMembershipChange(change, null);
  return atAnyReplica(endpoints, options, async (replica, readDeadlineMs, credentials, deadlineMs) => {
    // First check that the replica responds to a read. If the change were sent to an unresponsive replica, the outcome of the change would
    // be unknown.
    const { featureLevel } = await read(replica, readDeadlineMs, credentials);
    if (change.featureLevel === undefined && featureLevel < FEATURE_LEVEL_MIN) await confirmLevel(replica, deadlineMs);
    const { signal } = options;
    for (;;) {
      signal?.throwIfAborted();
      try {
        const request = { fields: change, call: { credentials } };
        return await callUnary({ ...replica, lostAs: ErrorCode.OUTCOMEUNKNOWN }, stubOf('ChangeMembers'), request, deadlineMs);
      } catch (error) {
        if (signal?.aborted === true && error === signal.reason && change.dryRun !== true) throw abortedWriteError('', signal);
        const isInProgress = error instanceof GroveError && error.code === ErrorCode.RECONFIGINPROGRESS;
        if (!isInProgress || Date.now() + RETRY_DELAY_MS >= deadlineMs) throw error;
        await pause(RETRY_DELAY_MS, signal);
      }
    }
  });
}

/** Runs `work` at the first endpoint that responds. `readDeadlineMs` is early enough to leave time for the remaining endpoints. */
export async function atAnyReplica<T>(
  endpoints: Endpoints,
  options: MembershipOptions,
  work: (replica: Replica, readDeadlineMs: number, credentials: readonly Credential[], deadlineMs: number) => Promise<T>,
): Promise<T> {
  checkOptions(options, unaryTypes);
  const { signal } = options;
  const timeoutMs = numberOf(options.timeoutMs ?? TIMEOUT_MS);
  const deadlineMs = Date.now() + timeoutMs;
  const credentials = await credentialsWithin(options.auth, timeoutMs, signal);
  const addresses = parseEndpoints(endpoints);
  const cluster = pinnedCluster(options.clusterId);
  await unlessAborted(signal, () => waitForAddress(addresses, deadlineMs - Date.now()));
  if (cluster === null)
    await unlessAborted(signal, () => checkEndpoints(addresses, channelCredentials(options), null, (deadlineMs - Date.now()) / 4));
  const attempts = oncePerAddress(addresses);
  let attemptsLeft = attempts.length;
  const attempt = async (endpoint: string): Promise<T> => {
    attemptsLeft -= 1;
    const channel = openChannel(endpoint, channelCredentials(options));
    try {
      await unlessAborted(signal, () => connected(channel, endpoint, Math.min(deadlineMs, Date.now() + CONNECT_TIMEOUT_MS)));
      const readDeadlineMs = attemptsLeft === 0 ? deadlineMs : Date.now() + Math.min((deadlineMs - Date.now()) / 2, RESPONSE_TIMEOUT_MS);
      return await work({ channel, endpoint, cluster, signal }, readDeadlineMs, credentials, deadlineMs);
    } finally {
      channel.close();
    }
  };
  return withFailover(attempt, { endpoints: () => attempts, retryMs: 0, signal, change: 'once' });
}

/** Throws UNIMPLEMENTED if a linearizable read shows that the cluster's feature level is too low. Needs no credentials. */
export async function confirmLevel(replica: Replica, deadlineMs: number): Promise<void> {
  let { featureLevel } = await read(replica, deadlineMs);
  if (featureLevel === 0) {
    await pause(FIRST_LEVEL_MS, replica.signal);
    ({ featureLevel } = await read(replica, deadlineMs));
  }
  if (featureLevel >= FEATURE_LEVEL_MIN) return;
  // A replica without a leader returns its own state even for a linearizable read, and may not have applied its log.
  const { leader } = await callUnary({ ...replica, lostAs: ErrorCode.CONNECTIONLOSS }, stubOf('Status'), { fields: {} }, deadlineMs);
  if (leader !== 0) throw levelTooLow(featureLevel);
  throw new GroveError(ErrorCode.CONNECTIONLOSS, '', `${replica.endpoint} has no leader, so the cluster's feature level is unknown`);
}

function read(replica: Replica, deadlineMs: number, credentials: readonly Credential[] = []): Promise<Membership> {
  const request = { fields: {}, call: { credentials, linearizable: true } };
  return callUnary({ ...replica, lostAs: ErrorCode.OPERATIONTIMEOUT }, stubOf('ListMembers'), request, deadlineMs);
}
