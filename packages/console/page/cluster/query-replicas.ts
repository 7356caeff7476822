import type { ClusterMember } from '@grove/wire';
import type { ProbeFailure } from '@grove/diagnosis';
import { CallError, call, probeConsole, type Method, type RequestOf, type ResponseOf, type ServiceOf } from '../calls';

/** Response timeout per replica, the same as in `grove check`. */
const RESPONSE_TIMEOUT_MS = 2_000;
const MEMBERS_CACHE_MS = 10_000;

type Query<M extends Method> = [method: M, request: RequestOf<M>, service: ServiceOf<M>];

export type ReplicaResponse<M extends Method> = { readonly replica: number; readonly sentMs: number } & (
  | { readonly answer: ResponseOf<M>; readonly silence: null }
  | { readonly answer: null; readonly silence: ProbeFailure }
);

let known: readonly ClusterMember[] = [];
let readMs = -Infinity;

/** Returns the cached member list and refreshes it in the background. Rejects with a CallError if the list has never been loaded. */
export async function clusterMembers(): Promise<readonly ClusterMember[]> {
  if (known.length === 0) await readMembers();
  else if (Date.now() - readMs > MEMBERS_CACHE_MS) void readMembers().catch(() => undefined);
  return known;
}

async function readMembers(): Promise<void> {
  readMs = Date.now();
  known = (await call('ListMembers', {}, { service: 'MaintenanceService' })).members;
}

/** Replicas whose last request timed out. */
const hanging = new Set<number>();

/** Sends a request to one specific replica, without failover. Rejects if the console server does not respond. */
export async function queryReplica<M extends Method>(replica: number, ...query: Query<M>): Promise<ReplicaResponse<M>> {
  let response = await queryOnce(replica, query);
  // Retry once before reporting a replica as hung, because the first request to a replica can be slow.
  if (response.silence?.kind === 'hangs' && !hanging.has(replica)) response = await queryOnce(replica, query);
  if (response.silence?.kind === 'hangs') hanging.add(replica);
  else hanging.delete(replica);
  return response;
}

async function queryOnce<M extends Method>(replica: number, [method, request, service]: Query<M>): Promise<ReplicaResponse<M>> {
  const late = new AbortController();
  const sentMs = Date.now();
  const answered = call(method, request, { service, replica, signal: late.signal });
  try {
    const answer = await Promise.race([answered, replicaTimeout(late.signal)]);
    if (answer !== null) return { replica, sentMs, answer, silence: null };
    return { replica, sentMs, answer: null, silence: { kind: 'hangs', reason: `no response within ${RESPONSE_TIMEOUT_MS / 1_000} s` } };
  } catch (error) {
    if (error instanceof CallError && error.reason === 'NOCONSOLE') throw error;
    // This call tries all endpoints, so it shows whether they all belong to another cluster.
    if (error instanceof CallError && error.reason === 'WRONGCLUSTER') void readMembers().catch(() => undefined);
    return { replica, sentMs, answer: null, silence: failureOf(error) };
  } finally {
    late.abort();
  }
}

/** The second half of the timeout starts after the console server has responded, so that its delay is not attributed to a replica. */
async function replicaTimeout(ended: AbortSignal): Promise<null> {
  const half = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, RESPONSE_TIMEOUT_MS / 2));
  await half();
  if (ended.aborted) return null;
  await probeConsole();
  await half();
  return null;
}

/** Sends the same request to all members in parallel. */
export async function queryReplicas<M extends Method>(...query: Query<M>): Promise<readonly ReplicaResponse<M>[]> {
  const members = await clusterMembers();
  return Promise.all(members.map(({ replica }) => queryReplica(replica, ...query)));
}

function failureOf(error: unknown): ProbeFailure {
  const { reason, message: errorMessage } = error instanceof CallError ? error : { reason: '', message: String(error) };
  // Strip the error name and the address. The page already shows which replica failed.
  const message = errorMessage.replace(/^[A-Z]+: ([^ ]+:\d+: )?/, '');
  if (reason === 'NOAUTH' || reason === 'AUTHFAILED') return { kind: 'refuses', reason: message };
  if (reason === 'UNIMPLEMENTED') return { kind: 'unrelayed', reason: message };
  if (reason === 'OPERATIONTIMEOUT') return { kind: 'hangs', reason: message };
  return { kind: 'down', reason: message };
}
