import { ErrorCode, GroveError, RelayError, type MembershipOptions, type ReplicaCalls, type ReplicaStatus } from '@grove/typescript';
import type { ProbedReplica, ProbeFailure } from '@grove/diagnosis';
import type { Context } from '../client/context';
import { formatError } from '../errors/cli-error';

/** Response timeout per replica. */
export const PROBE_TIMEOUT_MS = 2_000;

/** What a probe asks for. `status` needs no credentials, and `examine` a superuser's. `check` accepts the part that the caller may see. */
export type Question = 'status' | 'examine' | 'check';

export interface Probe extends ProbedReplica {
  /** The error that `silence` describes, or null. */
  readonly error: unknown;
}

/** Returns the options for a diagnostic request to one replica. */
export function probeOptions({ auth, connection, timeoutMs }: Context): MembershipOptions {
  return { timeoutMs: Math.min(PROBE_TIMEOUT_MS, timeoutMs), auth, ...connection };
}

/** Like `probeOptions`, without credentials. */
export function anonymousOptions(context: Context): MembershipOptions {
  return { ...probeOptions(context), auth: [] };
}

/** Asks one replica. If the replica declines to be examined, asks for its status instead. Never rejects. */
export async function probe(
  context: Context,
  question: Question,
  calls: ReplicaCalls,
  target: Pick<ProbedReplica, 'endpoint' | 'replica' | 'via'>,
): Promise<Probe> {
  const blank = { ...target, examination: null, silence: null, clockAheadMs: null, error: null };
  const queryStatus = (): Promise<ReplicaStatus | null> => calls.status(anonymousOptions(context)).catch(() => null);
  // A replica that has many passwords to verify, or cannot reach a token's issuer, fails or delays the call as if it were down. Only an
  // anonymous call shows the difference.
  const slowLogin = context.auth.find(({ scheme }) => scheme === 'bearer' || scheme === 'password');
  const control = question !== 'status' && slowLogin !== undefined ? queryStatus() : null;
  const sentMs = Date.now();
  try {
    if (question === 'status') {
      const status = await calls.status(anonymousOptions(context));
      return { ...blank, replica: status.replica, status };
    }
    const examination = await calls.examine(probeOptions(context), question === 'check');
    const { status, clockMs } = examination;
    return {
      ...blank,
      replica: status.replica,
      status,
      examination,
      clockAheadMs: { min: clockMs - Date.now(), max: clockMs - sentMs },
    };
  } catch (error) {
    const failure = probeFailureOf(context, error);
    const seemsDown = failure.kind === 'down' || failure.kind === 'hangs';
    const status = await (control ?? (question !== 'status' && !seemsDown ? queryStatus() : null));
    const reason = `the replica could not verify the ${slowLogin?.scheme === 'bearer' ? 'token' : 'password'} in time: ${failure.reason}`;
    const silence: ProbeFailure = seemsDown && status !== null ? { kind: 'unverified', reason } : failure;
    return { ...blank, replica: status?.replica ?? target.replica, status, silence, error };
  }
}

export function probeFailureOf(context: Context, error: unknown): ProbeFailure {
  const code = error instanceof GroveError ? error.code : 0;
  const noResponse = `no response within ${Math.min(PROBE_TIMEOUT_MS, context.timeoutMs) / 1_000} s`;
  const message = error instanceof GroveError ? error.message.replace(/^[A-Z]+: /, '') : formatError(error);
  // The gRPC library's message for a timeout lists its internal state.
  const reason = message.replace(/Deadline exceeded.*/s, noResponse);
  if (code === ErrorCode.OPERATIONTIMEOUT) {
    return { kind: 'hangs', reason: error instanceof RelayError ? reason : noResponse };
  }
  if (code === ErrorCode.NOAUTH || code === ErrorCode.AUTHFAILED) return { kind: 'refuses', reason };
  if (code === ErrorCode.UNIMPLEMENTED && error instanceof RelayError) return { kind: 'unrelayed', reason };
  return { kind: 'down', reason };
}
