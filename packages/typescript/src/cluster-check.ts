import type { ChannelCredentials } from '@grpc/grpc-js';
import { unlessAborted } from './abort-listeners';
import { checkOptions } from './argument-checks';
import { parseEndpoints, type Endpoints } from './endpoints';
import { greet } from './greeting';
import { unaryTypes } from './option-types';
import { ClusterMismatchError, pinnedCluster, type ExpectedCluster } from './session/cluster-mismatch-error';
import { channelCredentials } from './tls';
import type { UnaryOptions } from './admin-call';

/** Once one replica has responded, the others get `WAIT_FACTOR` times as long as it took, within these bounds. */
const WAIT_MS_MIN = 250;
const WAIT_MS_MAX = 1_000;
const WAIT_FACTOR = 4;
/** How long a successful check is reused for the same endpoints, so that a process with many clients checks them only once. */
const REUSE_MS = 10_000;

/** Checks that are running or have recently succeeded, by endpoints and expected cluster ID. */
const checks = new Map<string, Promise<void>>();

/**
 * Checks that the endpoints belong to one cluster, which must be `clusterId` if that option is set. Endpoints that have no cluster ID or
 * cannot be reached are accepted. An unresponsive endpoint delays the result by 250 ms, or by up to 1,000 ms on a slow network. A success
 * is reused for 10 seconds.
 * @throws {@link ClusterMismatchError} if two of the cluster IDs differ.
 */
export async function checkSameCluster(endpoints: Endpoints, options: UnaryOptions = {}): Promise<void> {
  checkOptions(options, unaryTypes);
  await unlessAborted(options.signal, () =>
    checkEndpoints(parseEndpoints(endpoints), channelCredentials(options), pinnedCluster(options.clusterId), options.timeoutMs),
  );
}

/**
 * Implements {@link checkSameCluster}, and waits at most `limitMs`. `connected` is an endpoint that has already accepted a session, so it
 * is not asked again.
 */
export function checkEndpoints(
  endpoints: readonly string[],
  credentials: ChannelCredentials | undefined,
  expected: ExpectedCluster | null,
  limitMs = WAIT_MS_MAX,
  connected: string | null = null,
): Promise<void> {
  const distinct = [...new Set(endpoints)];
  const others = distinct.filter((endpoint) => endpoint !== connected);
  if (others.length === 0 || (distinct.length === 1 && expected === null)) return Promise.resolve();
  const key = keyOf(endpoints, credentials, expected?.clusterId);
  let check = checks.get(key);
  if (check === undefined) {
    check = compareIds(others, credentials, expected, Math.min(limitMs, WAIT_MS_MAX), connected !== null);
    remember(key, check);
  }
  return check;
}

/** Records that the caller has just compared the endpoints' IDs with `clusterId` itself, so that `connect` does not repeat the check. */
export function recordCheck(endpoints: readonly string[], credentials: ChannelCredentials | undefined, clusterId: string): void {
  remember(keyOf(endpoints, credentials, clusterId), Promise.resolve());
}

function keyOf(endpoints: readonly string[], credentials: ChannelCredentials | undefined, clusterId: string | undefined): string {
  return JSON.stringify([[...new Set(endpoints)].sort(), clusterId, credentials !== undefined]);
}

function remember(key: string, check: Promise<void>): void {
  checks.set(key, check);
  const forget = (): void => void checks.delete(key);
  check.then(() => setTimeout(forget, REUSE_MS).unref(), forget);
}

/** Returns how long to wait for the remaining replicas, given the time that the first one took to respond. */
export function waitAfter(responseMs: number): number {
  return Math.min(WAIT_MS_MAX, Math.max(WAIT_MS_MIN, responseMs * WAIT_FACTOR));
}

async function compareIds(
  endpoints: readonly string[],
  credentials: ChannelCredentials | undefined,
  expected: ExpectedCluster | null,
  limitMs: number,
  hasResponse: boolean,
): Promise<void> {
  const startMs = performance.now();
  const cleanups: (() => void)[] = [];
  try {
    await new Promise<void>((resolve, reject) => {
      const stopAfter = (delayMs: number): void => {
        // Read the sockets once more before giving up, because a busy event loop runs timers before it reads responses.
        const timer = setTimeout(() => setImmediate(resolve), delayMs);
        cleanups.push(() => clearTimeout(timer));
      };
      let first = expected;
      let isWaitSet = hasResponse;
      const compared = endpoints.map(async (endpoint) => {
        const greeting = await greet(endpoint, credentials, cleanups);
        if ('failure' in greeting) return;
        const { clusterId } = greeting;
        if (!isWaitSet) stopAfter(waitAfter(performance.now() - startMs));
        isWaitSet = true;
        if (clusterId === '') return;
        first ??= { endpoint, clusterId };
        if (first.clusterId !== clusterId) throw new ClusterMismatchError(first, { endpoint, clusterId });
      });
      stopAfter(limitMs);
      Promise.all(compared).then(() => resolve(), reject);
    });
  } finally {
    for (const cleanup of cleanups) cleanup();
  }
}
