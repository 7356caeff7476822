import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError, examine, status as fetchStatus } from '@grove/client';
import type { MembershipOptions } from '@grove/client';
import type { ProbedReplica, ProbeFailure } from '@grove/diagnosis';
import type { Context } from '../client/context';
import { formatError } from '../errors/cli-error';

/** Response timeout per replica. */
export const PROBE_TIMEOUT_MS = 2_000;
/**
 * Time within which a healthy replica responds. If a member has not responded through any configured endpoint within this time, the CLI
 * probes the member at the address that the cluster's member list gives.
 */
const TYPICAL_RESPONSE_MS = 300;

/** Returns the options for a diagnostic request to one replica. */
export function probeOptions({ auth, connection, timeoutMs }: Context): MembershipOptions {
  return { timeoutMs: Math.min(PROBE_TIMEOUT_MS, timeoutMs), auth, ...connection };
}

export async function probeReplica(context: Context, endpoint: string, known: number | null = null): Promise<ProbedReplica> {
  const options = probeOptions(context);
  const sentMs = Date.now();
  try {
    const examination = await examine(endpoint, options);
    const { status, clockMs } = examination;
    const clockAheadMs = { least: clockMs - Date.now(), most: clockMs - sentMs };
    return { endpoint, replica: status.replica, status, examination, silence: null, clockAheadMs };
  } catch (error) {
    const silence = probeFailureOf(error, options.timeoutMs);
    const isReachable = silence.kind === 'refuses' || silence.kind === 'old';
    const status = isReachable ? await fetchStatus(endpoint, options).catch(() => null) : null;
    return { endpoint, replica: status?.replica ?? known, status, examination: null, silence, clockAheadMs: null };
  }
}

function probeFailureOf(error: unknown, timeoutMs = PROBE_TIMEOUT_MS): ProbeFailure {
  const code = error instanceof GroveError ? error.code : 0;
  const reason = error instanceof GroveError ? error.message.replace(/^[A-Z]+: /, '') : formatError(error);
  if (code === ErrorCode.OPERATIONTIMEOUT) return { kind: 'hangs', reason: `no response within ${timeoutMs / 1_000} s` };
  if (code === ErrorCode.NOAUTH || code === ErrorCode.AUTHFAILED) return { kind: 'refuses', reason };
  return { kind: code === ErrorCode.UNIMPLEMENTED ? 'old' : 'down', reason };
}

/**
 * Probes all endpoints in parallel, and also any cluster members that are not among the endpoints. The result is sorted by replica ID, with
 * unidentified endpoints last.
 */
export async function probeAllReplicas(context: Context): Promise<readonly ProbedReplica[]> {
  const results: ProbedReplica[] = [];
  const probeEndpoint = async (endpoint: string, known: number | null): Promise<void> => {
    results.push(await probeReplica(context, endpoint, known));
  };
  const endpoints = [...new Set(context.endpoints)];
  const first = endpoints.map((endpoint) => probeEndpoint(endpoint, null));
  const firstResponses = first.map(async (each) => {
    await each;
    if (results.every(({ examination }) => examination === null)) throw new Error('no response yet');
  });
  await Promise.race([
    Promise.all(first),
    Promise.any(firstResponses).then(
      () => sleep(TYPICAL_RESPONSE_MS),
      () => undefined,
    ),
  ]);
  const members = results.flatMap(({ examination }) => examination?.members ?? []);
  const isReached = (replica: number): boolean => results.some((each) => each.replica === replica);
  const others = new Map(
    members.filter(({ replica }) => !isReached(replica)).map(({ clientAddress, replica }) => [clientAddress, replica]),
  );
  await Promise.all([
    ...first,
    ...[...others].filter(([at]) => !endpoints.includes(at)).map(([at, replica]) => probeEndpoint(at, replica)),
  ]);
  return deduplicate(results.map((each) => (each.replica === null ? { ...each, replica: others.get(each.endpoint) ?? null } : each)));
}

/** Removes duplicate responses. If a replica was reached at several addresses, only its most complete response is kept. */
function deduplicate(probed: readonly ProbedReplica[]): ProbedReplica[] {
  const best = new Map<number | string, ProbedReplica>();
  const worth = ({ status, examination }: ProbedReplica): number => Number(status !== null) + Number(examination !== null);
  for (const each of probed) {
    const id = each.replica ?? each.endpoint;
    const other = best.get(id);
    if (other === undefined || worth(other) < worth(each)) best.set(id, each);
  }
  return [...best.values()].sort(
    (one, other) => (one.replica ?? Infinity) - (other.replica ?? Infinity) || one.endpoint.localeCompare(other.endpoint),
  );
}
