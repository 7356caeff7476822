import { errorCodeOf, ErrorCode, GrpcStatus } from '@grove/wire';
import { countsOf, UNKNOWN_OPERATION, type OperationCounts, type RequestResult } from '../telemetry/request-counts';
import { bidirectionalMethods, streamingMethods } from './client-protocol';

const statusNames: ReadonlyMap<number, string> = new Map(Object.entries(GrpcStatus).map(([name, code]) => [code, name]));

/** Counts the results of one method's calls, as their clients see them. */
export class CallCounts {
  constructor(
    private readonly counts: OperationCounts | null,
    private readonly path: string,
  ) {}

  /** A Session stream is counted by the engine, once its session has started or was refused. */
  succeeded(): void {
    if (!bidirectionalMethods.has(this.path)) this.counts?.add(ErrorCode.OK);
  }

  /** The result is Grove's error name, with which `details` begins, or else the name of the gRPC status. */
  failed({ code, details }: { readonly code: number; readonly details: string }): void {
    const colon = details.indexOf(':');
    const result: RequestResult | null = errorCodeOf(colon < 0 ? details : details.slice(0, colon));
    this.counts?.add(result ?? statusNames.get(code) ?? 'UNKNOWN');
  }

  /** The call ended without a status, which is the normal way to end a stream. */
  cancelled(): void {
    if (streamingMethods.has(this.path)) this.succeeded();
    else this.counts?.add('CANCELLED');
  }
}

const byPath = { grpc: new Map<string, CallCounts>(), connect: new Map<string, CallCounts>() };

/** `path` must be that of a registered method, or empty if there is none. Health checks and reflection are not counted. */
export function callCountsOf(protocol: keyof typeof byPath, path: string): CallCounts {
  let found = byPath[protocol].get(path);
  if (found === undefined) {
    const operation = path.slice(path.lastIndexOf('/') + 1) || UNKNOWN_OPERATION;
    found = new CallCounts(path.startsWith('/grpc.') ? null : countsOf(protocol, operation), path);
    byPath[protocol].set(path, found);
  }
  return found;
}
