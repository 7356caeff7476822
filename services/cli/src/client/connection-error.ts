import { ErrorCode, GroveError, checkEndpoint, findMistakes, status, tlsCredentials, type TlsOptions } from '@grove/typescript';
import { CliError, hasCode } from '../errors/cli-error';

const STATUS_TIMEOUT_MS = 1_000;
/** The longest delay of an error by the search for its cause. A wrong port responds at once, so only a hung replica takes this long. */
const MISTAKES_TIMEOUT_MS = 2_000;

const FLAG_NAMES = { tls: '--tls', ca: '--tls-ca', certificate: '--tls-cert and --tls-key', serverName: '--tls-server-name' };

interface Target {
  readonly endpoints: readonly string[];
  readonly connection: { readonly tls?: TlsOptions };
}

/** Describes the wrong port or TLS options of every endpoint. Returns null unless all endpoints have such a mistake. */
export function describeMistakes({ endpoints, connection: { tls } }: Target, limitMs = MISTAKES_TIMEOUT_MS): Promise<string | null> {
  return findMistakes({ endpoints, credentials: tls && tlsCredentials(tls) }, { names: FLAG_NAMES, limitMs });
}

/** Like `describeMistakes`, for one endpoint, which the text does not name. */
export async function describeMistake({ connection: { tls } }: Target, endpoint: string): Promise<string | null> {
  return (await checkEndpoint(endpoint, tls && tlsCredentials(tls), { names: FLAG_NAMES })).mistake;
}

/** Replaces the failure of a command that tries each endpoint only once with the mistakes in the endpoints, if all have one. */
export async function explainSessionless(target: Target, error: unknown): Promise<unknown> {
  const mayBeUnreachable =
    error instanceof CliError ? error.exitCode === 1 && error.constructor === CliError : hasCode(error, ErrorCode.OPERATIONTIMEOUT);
  const mistakes = mayBeUnreachable ? await describeMistakes(target) : null;
  return mistakes === null ? error : new CliError(`CONNECTIONLOSS: ${mistakes}`);
}

/** Errors for which the endpoints were already queried, so that an error on its way up causes only one delay. */
const examined = new WeakSet<GroveError>();

/** Replaces the error of a failed connection attempt with a more specific error if the endpoints are wrong, or there is no leader. */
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
  if (!(error instanceof GroveError) || !hasCode(error, ErrorCode.CONNECTIONLOSS, ErrorCode.UNIMPLEMENTED) || examined.has(error))
    return error;
  examined.add(error);
  const pendingMistakes = describeMistakes({ endpoints, connection });
  const statuses = await Promise.all(
    endpoints.map((endpoint) =>
      status(endpoint, { timeoutMs: STATUS_TIMEOUT_MS, ...connection }).then(
        ({ leader, term, featureLevel }) => ({ endpoint, leader, term, featureLevel }),
        () => null,
      ),
    ),
  );
  const mistakes = await pendingMistakes;
  if (mistakes !== null) return new CliError(`${error.name}: ${mistakes}`);
  if (statuses.every((each) => each === null)) return error;
  // The replica's own message names the remedies for data below the minimum level.
  const { FEATURE_LEVEL_MIN } = await import('@grove/backup');
  if (statuses.some((each) => each !== null && each.featureLevel > 0 && each.featureLevel < FEATURE_LEVEL_MIN)) return error;
  const leaderless = statuses.filter((response) => response?.leader === 0).map((response) => response?.endpoint);
  if (leaderless.length === 0 || error.code === ErrorCode.UNIMPLEMENTED) return error;
  const up = `no leader: ${leaderless.join(', ')} ${leaderless.length === 1 ? 'is' : 'are'} up`;
  return new CliError(
    statuses.every((response) => response === null || response.term === 0)
      ? `${up}, but waiting to bootstrap or join a cluster. For a new cluster outside Kubernetes, run \`grove init\`. If the cluster has lost its data, see docs/operations/disaster-recovery.md instead`
      : quorumText(`${up}, but the cluster needs a quorum`, error.message),
  );
}
