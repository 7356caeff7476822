import { ErrorCode, GroveError, status } from '@grove/client';
import type { TlsOptions } from '@grove/client';
import { CliError } from '../errors/cli-error';

const STATUS_TIMEOUT_MS = 1_000;

interface Target {
  readonly endpoints: readonly string[];
  readonly connection: { readonly tls?: TlsOptions };
}

/** Errors for which the endpoints were already queried, so that an error on its way up causes only one delay. */
const examined = new WeakSet<GroveError>();

/** Replaces the error of a failed connection attempt with a more specific error if a replica is reachable but has no leader. */
export function explainNoSession(target: Target, error: unknown): Promise<unknown> {
  return explain(
    target,
    error,
    (noQuorum) => `${noQuorum}. Start the other replicas, or use --read-only for stale reads; \`grove check\` shows what is missing`,
  );
}

/** Like `explainNoSession`, for any call. If the cluster has lost its quorum, the message is kept, because it may state the call's outcome. */
export function explainFailedCall(target: Target, error: unknown): Promise<unknown> {
  return explain(
    target,
    error,
    (noQuorum, message) => `${message} (${noQuorum}. Start the other replicas; \`grove check\` shows what is missing)`,
  );
}

async function explain(
  { endpoints, connection }: Target,
  error: unknown,
  quorumText: (noQuorum: string, message: string) => string,
): Promise<unknown> {
  if (!(error instanceof GroveError) || error.code !== ErrorCode.CONNECTIONLOSS || examined.has(error)) return error;
  examined.add(error);
  const statuses = await Promise.all(
    endpoints.map((endpoint) =>
      status(endpoint, { timeoutMs: STATUS_TIMEOUT_MS, ...connection }).then(
        ({ leader, term }) => ({ endpoint, leader, term }),
        () => null,
      ),
    ),
  );
  const leaderless = statuses.filter((response) => response?.leader === 0).map((response) => response?.endpoint);
  if (leaderless.length === 0) return error;
  const up = `no leader: ${leaderless.join(', ')} ${leaderless.length === 1 ? 'is' : 'are'} up`;
  return new CliError(
    statuses.every((response) => response === null || response.term === 0)
      ? `${up}, but waiting to bootstrap or join a cluster. Start every replica that is listed in --members, and try again`
      : quorumText(`${up}, but the cluster needs a quorum`, error.message),
  );
}
