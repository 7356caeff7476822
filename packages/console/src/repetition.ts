import { randomBytes } from 'node:crypto';
import type { Credential } from './replica-connection';

const requestIdBytes = 16;

/** Writes that a replica does once for each request id, however often they come. */
const writesWithId = new Set(['Create', 'Delete', 'SetData', 'Multi', 'SetAcl', 'SetQuota', 'RemoveQuota']);

/** Calls that change nothing. */
const reads = new Set([
  'Exists',
  'GetData',
  'GetChildren',
  'Sync',
  'GetAcl',
  'GetAllChildrenNumber',
  'GetEphemerals',
  'MultiRead',
  'WhoAmI',
  'ListQuotas',
  'Watch',
  'GetServerInfo',
  'Status',
  'ListMembers',
  'FollowHolders',
  'ListSessions',
  'ListTraffic',
  'Examine',
]);

/** Requests without the field `call`. */
const withoutOptions = new Set(['GetServerInfo', 'OpenSession', 'KeepAlive', 'CloseSession', 'Status']);

/** Whether a call leaves the cluster as it is: then nobody needs to know whether it was done. */
export function changesNothing(method: string): boolean {
  return reads.has(method);
}

/** Whether a call may be sent again that may have been done already. All others are only where nobody got them. */
export function mayBeRepeated(method: string): boolean {
  return writesWithId.has(method) || reads.has(method);
}

/** The request with what the page does not know: who calls, and by what a repeated write is recognized. */
export function completed(
  method: string,
  body: Readonly<Record<string, unknown>>,
  credentials: readonly Credential[],
): Readonly<Record<string, unknown>> {
  const given = typeof body['call'] === 'object' && body['call'] !== null ? body['call'] : {};
  const call = {
    ...(writesWithId.has(method) && { requestId: randomBytes(requestIdBytes).toString('base64') }),
    ...given,
    ...(credentials.length > 0 && {
      credentials: credentials.map(({ scheme, credential }) => ({
        scheme,
        credential: Buffer.from(typeof credential === 'function' ? credential() : credential).toString('base64'),
      })),
    }),
  };
  return withoutOptions.has(method) || Object.keys(call).length === 0 ? body : { ...body, call };
}
