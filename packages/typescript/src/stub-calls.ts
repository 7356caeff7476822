import {
  credentials,
  status as grpcStatus,
  type Client,
  type ClientReadableStream,
  type ClientUnaryCall,
  type GrpcObject,
  type MethodDefinition,
  type ServiceClientConstructor,
  type ServiceError,
} from '@grpc/grpc-js';
import { ErrorCode, ErrorTrailer } from '@grove/wire';
import { onAbort, unlessAborted } from './abort-listeners';
import { UNAVAILABLE } from './failover';
import { metadataFor, toGroveError, type CallTarget } from './grpc-channel';
import { GroveError } from './session/grove-error';

/** Makes one call to one replica through a stub from `loadPackageDefinition`, and reports its failure as a GroveError. */

export interface Stub<Request, Response> {
  readonly Service: ServiceClientConstructor;
  readonly method: string;
  readonly definition: MethodDefinition<Request, Response>;
}

export interface Replica extends CallTarget {
  readonly channel: Client;
  /** Cancels the call, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** The path of an error that names none. */
  readonly path?: string;
  /**
   * The code to report if the call fails without a response from the replica. For a change, that is OUTCOMEUNKNOWN. Default: the code that
   * corresponds to the gRPC status.
   */
  readonly lostAs?: number;
}

/** What a deserializer returns for malformed bytes. If it threw instead, the error would look like a broken connection. */
export const MALFORMED = Symbol('malformed');

/** Throws UNIMPLEMENTED if there is no such method. `service` is fully qualified. */
export function stubIn<Request, Response>(loaded: GrpcObject, service: string, method: string): Stub<Request, Response> {
  const found = service.split('.').reduce<unknown>((parent, name) => (parent as GrpcObject | undefined)?.[name], loaded);
  const Service = found as ServiceClientConstructor;
  const definition = (found as Partial<ServiceClientConstructor> | undefined)?.service?.[method];
  if (definition?.path === undefined) throw new GroveError(ErrorCode.UNIMPLEMENTED, '', `there is no method ${service}/${method}`);
  return { Service, method, definition: definition as MethodDefinition<Request, Response> };
}

/** Calls a unary RPC. `deadline` is a time of `Date.now()`. */
export async function callUnary<Request, Response>(
  replica: Replica,
  stub: Stub<Request, Response>,
  request: Request,
  deadline: number,
): Promise<Response> {
  let call: ClientUnaryCall | undefined;
  const send = (): Promise<readonly [ServiceError | null, Response]> =>
    new Promise((resolve) => {
      const settle = (error: ServiceError | null, response: Response): void => resolve([error, response]);
      call = start(replica, stub, request, { deadline }, settle) as ClientUnaryCall;
    });
  const [error, response] = await unlessAborted(replica.signal, send, () => call?.cancel());
  if (error !== null) throw failureOf(error, replica, stub, request);
  return wellFormed(response, replica);
}

/** Yields the responses of a server-streaming or unary RPC, without a deadline. Ending the iteration cancels the call. */
export async function* callStream<Request, Response>(
  replica: Replica,
  stub: Stub<Request, Response>,
  request: Request,
): AsyncGenerator<Response, void, undefined> {
  if (!stub.definition.responseStream) return yield await callUnary(replica, stub, request, Infinity);
  const { signal } = replica;
  signal?.throwIfAborted();
  // The iteration reports errors. This listener ignores the one that a later cancellation produces.
  const stream = (start(replica, stub, request) as ClientReadableStream<Response>).on('error', () => undefined);
  const unsubscribe = signal && onAbort(signal, () => stream.cancel());
  try {
    for await (const response of stream as AsyncIterable<Response>) {
      signal?.throwIfAborted();
      yield wellFormed(response, replica);
    }
  } catch (error) {
    signal?.throwIfAborted();
    throw error instanceof GroveError ? error : failureOf(error as ServiceError, replica, stub, request);
  } finally {
    unsubscribe?.();
    stream.cancel();
  }
}

/** Returns a decoded response, or throws if it was malformed. */
export function wellFormed<Response>(response: Response, { endpoint, path = '' }: Pick<Replica, 'endpoint' | 'path'>): Response {
  if (response === MALFORMED) throw new GroveError(ErrorCode.MARSHALLINGERROR, path, `${endpoint} sent a malformed response`);
  return response;
}

function start<Request, Response>(
  replica: Replica,
  { Service, method }: Stub<Request, Response>,
  request: Request,
  ...rest: unknown[]
): unknown {
  // With `channelOverride`, grpc-js ignores the address and the credentials.
  const client = new Service(replica.endpoint, credentials.createInsecure(), { channelOverride: replica.channel.getChannel() });
  return client[method]?.(request, metadataFor(replica), ...rest);
}

function failureOf<Request, Response>(error: ServiceError, replica: Replica, stub: Stub<Request, Response>, request: Request): GroveError {
  // grpc-js reports a request that cannot be encoded as INTERNAL. Encoding it again throws the error about the argument.
  if (error.code === grpcStatus.INTERNAL) stub.definition.requestSerialize(request);
  const { endpoint, path = '', lostAs } = replica;
  const failure = toGroveError(error, path, replica);
  if (lostAs === undefined || error.metadata.get(ErrorTrailer.name).length > 0 || !UNAVAILABLE.includes(failure.code)) return failure;
  return new GroveError(
    lostAs,
    path,
    `${endpoint}: ${error.code === grpcStatus.DEADLINE_EXCEEDED ? 'no response in time' : failure.detail}`,
  );
}
