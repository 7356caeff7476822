import { setTimeout as sleep } from 'node:timers/promises';
import {
  ErrorCode,
  GroveError,
  MultiError,
  digestIdentity,
  serverInfo,
  type GroveClient,
  type Identity,
  type ServerInfo,
} from '@grove/typescript';
import { Cluster, SubtreeError, type Answer, type Connection, type Request } from '@grove/subtree';
import { isReservedIn } from './chroot';
import { passwordsOf, type Context } from './context';
import { withClient } from './session';

/** Enough to fill the session's batches, and below its limit on outstanding requests. */
const CONCURRENCY = 128;

/** Like `withClient`, for work on subtrees. */
export function withCluster<T>(context: Context, work: (cluster: Cluster, client: GroveClient) => Promise<T>): Promise<T> {
  return withClient(context, async (client) => work(await clusterOf(context, client), client)).catch(rethrowForUser);
}

export async function clusterOf(context: Context, client: GroveClient): Promise<Cluster> {
  const execute = (request: Request): Promise<Answer> =>
    client.execute(request, '').then(
      ({ result, zxid }) => ({ code: ErrorCode.OK, zxid, message: '', retryAfterMs: 0, result }),
      (error: unknown) => {
        if (!(error instanceof GroveError)) throw error;
        const result = error instanceof MultiError ? ({ type: 'multi', results: error.results } as const) : null;
        return { code: error.code, zxid: error.zxid, message: error.detail, retryAfterMs: error.retryAfterMs, result };
      },
    );
  const limits = await limitsOf(context, client);
  const digests = digestIdentitiesOf(context.auth);
  const isReserved = (path: string): boolean => isReservedIn(context, path);
  const readAt: Connection['readAt'] = async (root, zxid) => (await client.history.subtree(root, zxid)).nodes;
  return new Cluster({ limits, concurrency: CONCURRENCY, throttledMsMax: context.timeoutMs, digests, isReserved, execute, readAt, sleep });
}

/** Converts a SubtreeError to the error that the same failure of a client would cause. */
export function rethrowForUser(error: unknown): never {
  if (!(error instanceof SubtreeError)) throw error;
  throw new GroveError(error.code, error.path, error.detail);
}

/** Returns the identities of the `digest` credentials, whose hashes servers do not report. */
export function digestIdentitiesOf(auth: readonly { readonly scheme: string; readonly credential: unknown }[]): Identity[] {
  return passwordsOf(auth, 'digest').map((credential) => {
    const colon = credential.indexOf(':');
    return digestIdentity(credential.slice(0, colon), credential.slice(colon + 1));
  });
}

/** Asks the connected replica for its limits, or the other endpoints if that replica has just failed. */
export async function limitsOf({ endpoints, connection, timeoutMs }: Context, client: GroveClient): Promise<ServerInfo> {
  let failure: unknown;
  for (const endpoint of new Set([...(client.endpoint === null ? [] : [client.endpoint]), ...endpoints])) {
    try {
      return await serverInfo(endpoint, { ...connection, timeoutMs: Math.min(timeoutMs, 5_000) });
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}
