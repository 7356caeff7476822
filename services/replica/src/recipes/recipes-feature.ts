import { RecipeService, holdRequestOf, type CallerAuth, type Result } from '@grove/recipes';
import type { Metrics } from '../telemetry';
import { ErrorCode, decodeMessage, encodeMessage, recipeMethods, type MethodName, type RecipeMethod, type RequestOf } from '@grove/wire';
import { callFailure, type FailureDetails } from '../grpc/call-failure';
import { singleRequest, type Call, type Method } from '../grpc/grpc-call';
import { PartStream } from '../grpc/part-stream';
import { StreamLimit } from '../grpc/stream-limit';
import type { Core, ReplicaFeature } from '../feature-hooks';

/** Serves grove.v1.RecipeService. */
export function recipesFeature({ configuration, clock, metrics, logger }: Core): ReplicaFeature {
  return {
    serve: ({ engine, clients }) => {
      const holding = new RecipeService({ engine, clock });
      const limit = new StreamLimit(configuration.client.streamsMax, logger);
      const add = <M extends 'Hold' | RecipeMethod>(name: M, serve: Serve<M>): void =>
        clients.addMethod('grove.v1.RecipeService', name, blockingMethod(name, serve, metrics));
      add('Hold', (request, auth, reply) => holding.hold(holdRequestOf(request), auth, reply));
      for (const name of recipeMethods) add(name, (request, auth, reply) => holding.call(name, request, auth, reply));
      clients.addMethod('grove.v1.RecipeService', 'FollowHolders', followMethod(holding, limit, metrics));
    },
  };
}

type Serve<M extends MethodName> = (request: RequestOf<M>, auth: CallerAuth, reply: (result: Result<object>) => void) => { cancel(): void };

/** Implements a unary RPC that stops when its caller disconnects. Its latency is not recorded, because that includes waiting for others. */
function blockingMethod<M extends 'Hold' | RecipeMethod>(name: M, serve: Serve<M>, metrics: Metrics): Method {
  return singleRequest((bytes, call, caller) => {
    const request: RequestOf<M> | null = decodeMessage(`${name}Request`, detached(bytes));
    if (request === null) {
      fail(call, metrics, name, { code: ErrorCode.MARSHALLINGERROR, message: `malformed ${name} request` });
      return null;
    }
    const served = serve(request, { caller, credentials: request.call.credentials, requestBytes: bytes.length }, (result) => {
      if (!result.ok) {
        fail(call, metrics, name, { ...result, path: request.path, ...result.operation });
        return;
      }
      metrics.unaryCallsTotal.add(name, ErrorCode.OK);
      call.write(encodeMessage(`${name}Response`, result.value));
      call.end();
    });
    return { onClose: () => served.cancel() };
  });
}

function followMethod(holding: RecipeService, limit: StreamLimit, metrics: Metrics): Method {
  return singleRequest((bytes, call) => {
    const request = decodeMessage('FollowHoldersRequest', detached(bytes));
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
    const auth = { caller: call.caller, credentials: request.call.credentials, requestBytes: bytes.length };
    const stream = new PartStream(call, count, (sink) => holding.follow(request, auth, sink));
    return {
      onClose: () => {
        release();
        stream.onClose();
      },
    };
  });
}

/** Copies a request, because its decoded fields would otherwise keep everything that arrived with it in memory. */
function detached(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

function fail(call: Call, metrics: Metrics, method: string, failure: FailureDetails): void {
  metrics.unaryCallsTotal.add(method, failure.code);
  call.fail(callFailure(failure));
}
