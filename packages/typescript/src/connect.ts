import { ErrorCode } from '@grove/wire';
import { closeAbandonedSession } from './abandoned-session';
import { checkOptions } from './argument-checks';
import { GroveClient } from './client';
import type { Auth, ConnectOptions } from './client-options';
import { checkEndpoints, waitAfter } from './cluster-check';
import { watchForMistakes, type Target } from './endpoint-mistakes';
import { splitEndpoints, type Endpoints } from './endpoints';
import { withEnvironment } from './environment';
import { isKnownSupported } from './feature-level';
import { GrpcTransport } from './grpc-transport';
import { atAnyReplica, confirmLevel } from './membership';
import { TIMER_MS_MAX, nodeClock, nodeRandom } from './node-clock';
import { connectTypes } from './option-types';
import { GroveError, SessionCore, defaultSessionOptions, type SessionPorts } from './session';
import { channelCredentials } from './tls';

/** Time allowed for closing the session after `connect` has failed. */
const CLEANUP_MS = 1_000;

/**
 * Connects to one of the replicas, opens a session and authenticates it.
 * @throws {@link GroveError} CONNECTIONLOSS if the session is not ready within `connectTimeoutMs`, or at once if the port or the TLS
 * settings are wrong for every endpoint. AUTHFAILED if a credential is rejected. UNIMPLEMENTED if the cluster is below feature level 8.
 * @throws {@link ClusterMismatchError} if the endpoints belong to different clusters, or to another cluster than `clusterId`.
 * @throws TypeError if an option, an endpoint or an environment variable is malformed.
 */
export async function connect(options: ConnectOptions = {}): Promise<GroveClient> {
  checkOptions(options, connectTypes);
  return open(withEnvironment(options));
}

async function open(options: ConnectOptions & { readonly endpoints: Endpoints }): Promise<GroveClient> {
  const skipsOtherClusters = options.skipOtherClusters ?? false;
  if (skipsOtherClusters && typeof options.clusterId !== 'string') throw new TypeError('skipOtherClusters requires clusterId; set both');
  const { endpoints, chroot } = splitEndpoints(options.endpoints, options.chroot);
  const startMs = performance.now();
  const credentials = channelCredentials(options);
  const { clientName = '' } = options;
  const transport = new GrpcTransport(credentials, endpoints.length === 1, clientName);
  const ports: SessionPorts = { clock: nodeClock, random: nodeRandom, transport };
  const definedOptions = Object.entries(options).filter(([, value]) => value !== undefined);
  const core = new SessionCore(
    { ...defaultSessionOptions, ...Object.fromEntries(definedOptions), endpoints, chroot: chroot?.path ?? '/' },
    ports,
  );
  const connectTimeoutMs = Math.min(options.connectTimeoutMs ?? 10_000, TIMER_MS_MAX);
  const client = new GroveClient(core, { endpoints, clientName, ...(credentials !== undefined && { credentials }) }, transport);
  const { signal } = options;
  const abort = (): void => core.abandon();
  signal?.throwIfAborted();
  signal?.addEventListener('abort', abort);
  try {
    await startSession(core, connectTimeoutMs, { endpoints, credentials });
    const elapsedMs = performance.now() - startMs;
    // Check the other endpoints before any credential is sent. Leave at least half of the remaining time for authentication.
    const waitMs = Math.min(waitAfter(core.startDelayMs ?? elapsedMs), (connectTimeoutMs - elapsedMs) / 2);
    if (!skipsOtherClusters)
      await confirmCluster(client, core, checkEndpoints(endpoints, credentials, core.cluster, waitMs, core.endpoint));
    const { endpoint } = core;
    await confirmCluster(client, core, checkLevel(core, { endpoints, credentials }, startMs + connectTimeoutMs));
    try {
      await authenticate(client, options.auth ?? [], Math.max(0, connectTimeoutMs - (performance.now() - startMs)));
    } catch (error) {
      // Close the session, which would count toward the session limits until it expires.
      if (core.state === 'AUTH_FAILED' && endpoint !== null)
        await closeAbandonedSession(core, endpoint, credentials, CLEANUP_MS, signal).catch(() => undefined);
      await client.close(CLEANUP_MS);
      throw error;
    }
    return client;
  } finally {
    signal?.removeEventListener('abort', abort);
    signal?.throwIfAborted();
  }
}

function startSession(core: SessionCore, connectTimeoutMs: number, target: Target): Promise<void> {
  return new Promise<void>((resolve, reject) => {
    const timer = setTimeout(() => core.abandon(), connectTimeoutMs);
    const stopWatching = watchForMistakes(
      target,
      () => core.lastConnectionFailure !== '',
      (mistakes) => {
        reject(new GroveError(ErrorCode.CONNECTIONLOSS, '', mistakes));
        core.abandon();
      },
    );
    const stop = core.onState((state) => {
      // SUSPENDED means that this process was paused while connecting. Wait for the next state.
      if (state === 'CONNECTING' || state === 'SUSPENDED') return;
      stop();
      stopWatching();
      clearTimeout(timer);
      if (state === 'CONNECTED' || state === 'CONNECTED_READ_ONLY') resolve();
      else if (state === 'AUTH_FAILED') reject(new GroveError(ErrorCode.AUTHFAILED, '', core.ending?.message, 0, 0, core.ending?.cause));
      else
        reject(
          core.mismatch ??
            new GroveError(
              ErrorCode.CONNECTIONLOSS,
              '',
              `could not open a session within ${connectTimeoutMs} ms (last error: ${core.lastConnectionFailure || 'no response'})`,
              0,
              0,
              'CONNECT_TIMEOUT',
            ),
        );
    });
    core.start();
  });
}

/** Asks a replica for the feature level, unless this process already knows it from the check of the endpoints or an earlier client. */
async function checkLevel({ cluster, endpoint }: SessionCore, { endpoints, credentials }: Target, untilMs: number): Promise<void> {
  const isKnown = (): boolean => cluster !== null && isKnownSupported(cluster.clusterId);
  if (!isKnown() && endpoint !== null) await checkEndpoints([endpoint], credentials, cluster, (untilMs - performance.now()) / 2);
  if (isKnown()) return;
  const options = { ...(credentials && { credentials }), ...(cluster && { clusterId: cluster.clusterId }) };
  await atAnyReplica(
    [...new Set([endpoint ?? [], endpoints].flat())],
    { ...options, timeoutMs: untilMs - performance.now() },
    confirmLevel,
  );
}

/** Waits for a check of the cluster, and closes the session if the check fails. Rejects immediately if the session ends first. */
async function confirmCluster(client: GroveClient, core: SessionCore, check: Promise<void>): Promise<void> {
  let stop = (): void => undefined;
  const ended = new Promise<never>((_, reject) => {
    stop = core.onState(() => {
      const { ending } = core;
      if (ending !== null) reject(core.mismatch ?? new GroveError(ending.code, '', ending.message, 0, 0, ending.cause));
    });
  });
  try {
    await Promise.race([check, ended]);
  } catch (error) {
    await client.close(CLEANUP_MS);
    throw error;
  } finally {
    stop();
  }
}

async function authenticate(client: GroveClient, auth: readonly Auth[], timeoutMs: number): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const deadline = new Promise<never>((_, reject) => {
    const message =
      'authentication timed out without being rejected; retry, because the replicas may be verifying many logins or have no leader. If you use a token, check that the token function returns and that the replicas can reach the token issuer';
    timer = setTimeout(() => reject(new GroveError(ErrorCode.CONNECTIONLOSS, '', message)), timeoutMs);
  });
  try {
    await Promise.race([Promise.all(auth.map(({ scheme, credential }) => client.addAuth(scheme, credential))), deadline]);
  } finally {
    clearTimeout(timer);
  }
}
