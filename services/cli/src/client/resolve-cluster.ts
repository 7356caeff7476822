import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { tlsCredentials, waitForAddress } from '@grove/typescript';
import { recordCheck } from '@grove/typescript/cluster-check';
import { greet } from '@grove/typescript/greeting';
import { CliError } from '../errors/cli-error';
import type { Context } from './context';

type Credentials = ReturnType<typeof tlsCredentials> | undefined;

const GREETING_TIMEOUT_MS = 1_000;
/** Time to wait for the remaining endpoints after the first one has responded. */
const STRAGGLER_MS = 250;
/** A loopback connection is accepted or refused at once. This limit applies only if a firewall drops it. */
const LOOPBACK_TIMEOUT_MS = 250;

/**
 * Decides which cluster a command talks to, before the command sends anything else. The returned context carries the cluster's ID if it is
 * known, so that a replica of another cluster refuses every later call. `awaitReplicas` runs before the IDs are read.
 */
export async function resolveCluster(
  baseContext: Context,
  awaitReplicas = (context: Context): Promise<Context> => Promise.resolve(context),
): Promise<Context> {
  const endpoints = await chooseEndpoints(baseContext);
  const { timeoutMs, terminal } = baseContext;
  const startMs = performance.now();
  const hasAddress = await Promise.race([waitForAddress(endpoints, timeoutMs), terminal.interrupted]);
  // The whole seconds that failed lookups have taken count toward --timeout.
  const spentMs = hasAddress === false ? Math.floor((performance.now() - startMs) / 1_000) * 1_000 : 0;
  const context = await awaitReplicas({ ...baseContext, endpoints, timeoutMs: Math.max(1, timeoutMs - spentMs) });
  return context.endpoints.length === 1 && context.connection.clusterId === undefined ? context : pinCluster(context);
}

/** Returns the fallback endpoint if there is one and it is the only endpoint that accepts connections. */
export async function chooseEndpoints({
  endpoints,
  fallbackEndpoint,
}: Pick<Context, 'endpoints' | 'fallbackEndpoint'>): Promise<readonly string[]> {
  if (fallbackEndpoint === null) return endpoints;
  for (const endpoint of endpoints) if (await isListening(endpoint)) return endpoints;
  return (await isListening(fallbackEndpoint)) ? [fallbackEndpoint] : endpoints;
}

function isListening(endpoint: string): Promise<boolean> {
  const colon = endpoint.lastIndexOf(':');
  const socket = connect({ host: endpoint.slice(0, colon), port: Number(endpoint.slice(colon + 1)), timeout: LOOPBACK_TIMEOUT_MS });
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true));
    socket.once('timeout', () => resolve(false));
    socket.on('error', () => resolve(false));
  }).finally(() => socket.destroy());
}

/** Reads the endpoints' cluster IDs, and throws if they differ from each other or from --cluster-id. Endpoints without an ID are accepted. */
export async function pinCluster(context: Context): Promise<Context> {
  const { clusterId: pinned, ...connection } = context.connection;
  const credentials = connection.tls && tlsCredentials(connection.tls);
  const ids = await readClusterIds(context, credentials);
  const found = context.endpoints.flatMap((endpoint) => {
    const id = ids.get(endpoint);
    return id === undefined ? [] : [{ id, text: `${endpoint} belongs to cluster ${id}` }];
  });
  const clusterId = pinned ?? found[0]?.id;
  const foreign = found.filter(({ id }) => id !== clusterId);
  if (clusterId === undefined) return context;
  if (foreign.length === 0) {
    if (found.length === context.endpoints.length) recordCheck(context.endpoints, credentials, clusterId);
    return { ...context, connection: { ...connection, clusterId } };
  }
  const list = (pinned === undefined ? found : foreign).map(({ text }) => text).join(', ');
  throw new CliError(
    pinned === undefined
      ? `WRONGCLUSTER: the endpoints belong to different clusters: ${list}. List the replicas of one cluster in --endpoints (GROVE_ENDPOINTS), or check whether a replica was started with another cluster's data directory`
      : `WRONGCLUSTER: ${list}, not to ${pinned}. Correct --endpoints (GROVE_ENDPOINTS) or --cluster-id (GROVE_CLUSTER_ID)`,
  );
}

/** Returns the cluster IDs of the endpoints that respond in time. It uses `greet`, because a call such as `status` would load grpc-js. */
async function readClusterIds({ endpoints, timeoutMs }: Context, credentials: Credentials): Promise<ReadonlyMap<string, string>> {
  const ids = new Map<string, string>();
  const cleanups: (() => void)[] = [];
  const lookups = endpoints.map(async (endpoint) => {
    const greeting = await greet(endpoint, credentials, cleanups);
    if ('failure' in greeting) throw new Error(greeting.failure);
    if (greeting.clusterId !== '') ids.set(endpoint, greeting.clusterId);
  });
  const after = (delayMs: number): Promise<void> => sleep(delayMs, undefined, { ref: false });
  await Promise.race([
    Promise.allSettled(lookups),
    Promise.any(lookups).then(() => after(STRAGGLER_MS)),
    after(Math.min(GREETING_TIMEOUT_MS, timeoutMs)),
  ]).catch(() => undefined);
  for (const cleanup of cleanups) cleanup();
  return ids;
}
