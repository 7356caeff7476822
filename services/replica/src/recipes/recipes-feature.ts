import { RecipeService, type Result } from '@grove/recipe-service';
import type { Caller } from '@grove/engine';
import type { Metrics } from '@grove/telemetry';
import { ErrorCode, decodeFollowHoldersRequest, decodeHoldRequest, encodeHoldResponse, messageCodec, recipeMethods } from '@grove/wire';
import { callFailure, type FailureDetails } from '../grpc/call-failure';
import { singleRequest, type Call, type Method } from '../grpc/grpc-call';
import { PartStream } from '../grpc/part-stream';
import { StreamLimit } from '../grpc/stream-limit';
import type { Core, ReplicaFeature } from '../seam';

/** Serves grove.v1.RecipeService. */
export function recipesFeature({ configuration, clock, metrics, logger }: Core): ReplicaFeature {
  return {
    serve: ({ engine, clients }) => {
      const holding = new RecipeService({ engine, clock });
      const limit = new StreamLimit(configuration.client.streamsMax, logger);
      const add = <Request extends { readonly path: string }, Response>(name: string, method: BlockingMethod<Request, Response>): void =>
        clients.addMethod('grove.v1.RecipeService', name, blockingMethod(name, method, metrics));
      add('Hold', {
        decode: decodeHoldRequest,
        encode: encodeHoldResponse,
        serve: (request, caller, reply) => holding.hold(request, { caller, credentials: request.credentials }, reply),
      });
      for (const name of recipeMethods) {
        add(name, {
          decode: (bytes) => messageCodec.decode(`${name}Request`, bytes),
          encode: (response: object) => messageCodec.encode(`${name}Response`, response),
          serve: (request, caller, reply) => holding.call(name, request, { caller, credentials: request.call.credentials }, reply),
        });
      }
      clients.addMethod('grove.v1.RecipeService', 'FollowHolders', followMethod(holding, limit, metrics));
    },
  };
}

interface BlockingMethod<Request, Response> {
  readonly decode: (bytes: Uint8Array) => Request | null;
  readonly encode: (response: Response) => Uint8Array;
  readonly serve: (request: Request, caller: Caller, reply: (result: Result<Response>) => void) => { cancel(): void };
}

/** Implements a unary RPC that stops when its caller disconnects. Its latency is not recorded, because that includes waiting for others. */
function blockingMethod<Request extends { readonly path: string }, Response>(
  name: string,
  { decode, encode, serve }: BlockingMethod<Request, Response>,
  metrics: Metrics,
): Method {
  return singleRequest((bytes, call, caller) => {
    const request = decode(bytes);
    if (request === null) {
      fail(call, metrics, name, { code: ErrorCode.MARSHALLINGERROR, message: `malformed ${name} request` });
      return null;
    }
    const served = serve(request, caller, (result) => {
      if (!result.ok) {
        fail(call, metrics, name, { ...result, path: request.path, ...result.operation });
        return;
      }
      metrics.unaryCallsTotal.add(name, ErrorCode.OK);
      call.write(encode(result.value));
      call.end();
    });
    return { onClose: () => served.cancel() };
  });
}

function followMethod(holding: RecipeService, limit: StreamLimit, metrics: Metrics): Method {
  return singleRequest((bytes, call) => {
    const request = decodeFollowHoldersRequest(bytes);
    if (request === null) {
      fail(call, metrics, 'FollowHolders', { code: ErrorCode.MARSHALLINGERROR, message: 'malformed FollowHolders request' });
      return null;
    }
    const release = limit.tryAcquire(call.caller);
    if (release === null) {
      fail(call, metrics, 'FollowHolders', { code: ErrorCode.THROTTLEDOP, message: limit.refusal, path: request.path });
      return null;
    }
    const count = (code: number): void => metrics.unaryCallsTotal.add('FollowHolders', code);
    const stream = new PartStream(call, count, (sink) =>
      holding.follow(request, { caller: call.caller, credentials: request.credentials }, sink),
    );
    return {
      onClose: () => {
        release();
        stream.onClose();
      },
    };
  });
}

function fail(call: Call, metrics: Metrics, method: string, failure: FailureDetails): void {
  metrics.unaryCallsTotal.add(method, failure.code);
  call.fail(callFailure(failure));
}
