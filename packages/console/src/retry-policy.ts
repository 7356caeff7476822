import { randomBytes } from 'node:crypto';
import { isWrite, rpcNameOf, unaryKinds } from '@grove/wire';
import type { Credential } from './replica-connection';

const requestIdBytes = 16;

/** Writes that the cluster deduplicates by request ID. */
const writesWithId = new Set(unaryKinds.filter(isWrite).map(rpcNameOf));

/** Read-only RPCs. */
const reads = new Set([
  ...unaryKinds.filter((kind) => !isWrite(kind)).map(rpcNameOf),
  'Watch',
  'GetServerInfo',
  'Status',
  'ListMembers',
  'FollowHolders',
  'ListSessions',
  'ListTraffic',
  'Examine',
  'GetHistoryInfo',
]);

/** RPCs whose request has no `call` field (the field that carries credentials and the request ID). */
const withoutOptions = new Set(['GetServerInfo', 'OpenSession', 'KeepAlive', 'CloseSession', 'Status']);

/** Returns true if an RPC is read-only. A read-only RPC that fails cannot have changed any data. */
export function isReadOnly(method: string): boolean {
  return reads.has(method);
}

/** Returns true if an RPC is idempotent. Other RPCs are retried only if the request never reached a replica. */
export function isIdempotent(method: string): boolean {
  return writesWithId.has(method) || reads.has(method);
}

/** Adds the caller's credentials to a request and, for a write, a request ID for deduplication. */
export function withCallOptions(
  method: string,
  body: Readonly<Record<string, unknown>>,
  credentials: readonly Credential[],
): Readonly<Record<string, unknown>> {
  const callOptions = typeof body['call'] === 'object' && body['call'] !== null ? body['call'] : {};
  const call = {
    ...(writesWithId.has(method) && { requestId: randomBytes(requestIdBytes).toString('base64') }),
    ...callOptions,
    ...(credentials.length > 0 && {
      credentials: credentials.map(({ scheme, credential }) => ({
        scheme,
        credential: Buffer.from(typeof credential === 'function' ? credential() : credential).toString('base64'),
      })),
    }),
  };
  return withoutOptions.has(method) || Object.keys(call).length === 0 ? body : { ...body, call };
}
