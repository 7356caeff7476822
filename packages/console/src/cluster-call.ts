import { randomBytes } from 'node:crypto';
import { stubIn, type Stub } from '@grove/typescript/stub-calls';
import { stubOf, type Method } from '@grove/typescript/stubs';
import { isWrite, rpcNameOf, unaryKinds, type Credential } from '@grove/wire';

/** An RPC from the page. */
export interface ClusterCall {
  /** Fully qualified name of the gRPC service, such as `grove.v1.CoordinationService`. */
  readonly service: string;
  readonly method: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** The replica to call, or null for any available replica. */
  readonly replica: number | null;
}

export interface PreparedCall {
  readonly stub: Stub<unknown, unknown>;
  /** Every attempt sends this request, so a write keeps its request ID. */
  readonly request: unknown;
  /** Undefined for a read. */
  readonly change?: 'once' | 'idempotent' | undefined;
  /** True if the messages have the form of proto3 JSON, instead of the types of `@grove/wire`. */
  readonly isJson?: boolean;
}

/** The RPCs that another replica can relay to a member. */
export const relayedMethods: readonly string[] = ['Status', 'Examine', 'ListSessions', 'ListTraffic'] satisfies Method[];
/** These RPCs use the stubs of the CLI, because the page evaluates their responses with the CLI's code. */
const adminMethods = [...relayedMethods, 'ListMembers', 'TerminateSession'];

const writesWithId: readonly string[] = unaryKinds.filter(isWrite).map(rpcNameOf);
const reads = [
  ...unaryKinds.filter((kind) => !isWrite(kind)).map(rpcNameOf),
  ...relayedMethods,
  ...['ListMembers', 'GetServerInfo', 'Watch', 'FollowHolders', 'DescribeQueue', 'GetHistoryInfo', 'ListChanges', 'ReadAt', 'Diff'],
];

/** Finds the stub of a call, and adds the credentials to its request. A write also gets a request ID, unless it has one. */
export async function prepare({ service, method, body }: ClusterCall, credentials: readonly Credential[]): Promise<PreparedCall> {
  const isRead = reads.includes(method) || (method === 'Restore' && body['dryRun'] === true);
  const change = isRead ? undefined : writesWithId.includes(method) ? 'idempotent' : 'once';
  if (adminMethods.includes(method))
    return { stub: stubOf(method as Method) as PreparedCall['stub'], request: { fields: body, call: { credentials } }, change };
  // Loaded on first use, because `grove start` also runs a console, and parsing the .proto files is slow.
  const { jsonStubs } = await import('./json-stubs.ts');
  const call = { ...(change === 'idempotent' && { requestId: randomBytes(16) }), ...(body['call'] as object | undefined), credentials };
  return { stub: stubIn(jsonStubs, service, method), request: { ...body, call }, change, isJson: true };
}
