import { ErrorCode, GroveError, status } from '@grove/client';
import type { TlsOptions } from '@grove/client';
import { CliError } from '../errors/cli-error';

const STATUS_TIMEOUT_MS = 1_000;

/** Replaces a generic connection error with a more specific error if a replica is reachable but has no leader. */
export async function explainNoSession(
  context: { readonly endpoints: readonly string[]; readonly connection: { readonly tls?: TlsOptions } },
  error: unknown,
): Promise<unknown> {
  if (!(error instanceof GroveError) || error.code !== ErrorCode.CONNECTIONLOSS) return error;
  const { endpoints, connection } = context;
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
      : `${up}, but the cluster needs a quorum. Start the other replicas, or use --read-only for stale reads; \`grove check\` shows what is missing`,
  );
}
