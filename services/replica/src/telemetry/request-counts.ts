import type { RequestCount } from './index';
import { errorName } from '@grove/wire';

/** `session` is a request on a Session stream, and `http` is the API under /v1/nodes. `connect` includes JSON and gRPC-Web. */
export type RequestProtocol = 'session' | 'grpc' | 'connect' | 'http' | 'zookeeper';

/** An ErrorCode value, or the name of a result. */
export type RequestResult = number | string;

/** The operation of a request that names none of Grove's. Label values never come from a client, so their number is bounded. */
export const UNKNOWN_OPERATION = 'unknown';

/** The requests of one operation on one protocol, by result. */
export class OperationCounts {
  succeeded = 0;
  readonly failed = new Map<RequestResult, number>();

  add(result: RequestResult, count = 1): void {
    if (result === 0) this.succeeded += count;
    else this.failed.set(result, (this.failed.get(result) ?? 0) + count);
  }
}

/** The counts of this process. A worker process passes its counts to the replica. */
const counts: Readonly<Record<RequestProtocol, Map<string, OperationCounts>>> = {
  session: new Map(),
  grpc: new Map(),
  connect: new Map(),
  http: new Map(),
  zookeeper: new Map(),
};

/** Returns the counts of an operation. The object stays the same, so a hot path can keep it. */
export function countsOf(protocol: RequestProtocol, operation: string): OperationCounts {
  let found = counts[protocol].get(operation);
  if (found === undefined) counts[protocol].set(operation, (found = new OperationCounts()));
  return found;
}

/** Returns the requests that have ended since the previous call. */
export function takeRequestCounts(): RequestCount<RequestProtocol>[] {
  const taken: RequestCount<RequestProtocol>[] = [];
  for (const protocol of Object.keys(counts) as RequestProtocol[]) {
    for (const [operation, each] of counts[protocol]) {
      if (each.succeeded > 0) taken.push({ protocol, operation, result: 'OK', count: each.succeeded });
      for (const [result, count] of each.failed)
        taken.push({ protocol, operation, result: typeof result === 'number' ? errorName(result) : result, count });
      each.succeeded = 0;
      each.failed.clear();
    }
  }
  return taken;
}
