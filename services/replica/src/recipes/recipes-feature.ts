import { RecipeService } from '@grove/recipe-service';
import type { Metrics } from '@grove/telemetry';
import { ErrorCode, decodeFollowHoldersRequest, decodeHoldRequest, encodeHoldResponse } from '@grove/wire';
import { callFailure } from '../grpc/call-failure';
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
      clients.addMethod('grove.v1.RecipeService', 'Hold', holdMethod(holding, metrics));
      clients.addMethod('grove.v1.RecipeService', 'FollowHolders', followMethod(holding, limit, metrics));
    },
  };
}

/**
 * Implements the Hold RPC, which acquires a lock or a similar resource. Its latency is not recorded, because the latency includes the time
 * spent waiting for other holders.
 */
function holdMethod(holding: RecipeService, metrics: Metrics): Method {
  return singleRequest((bytes, call) => {
    const request = decodeHoldRequest(bytes);
    if (request === null) {
      fail(call, metrics, 'Hold', ErrorCode.MARSHALLINGERROR, 'malformed Hold request');
      return null;
    }
    const { credentials, path } = request;
    const held = holding.hold(request, { caller: call.caller, credentials }, (result) => {
      if (!result.ok) {
        fail(call, metrics, 'Hold', result.code, result.message, path, result.retryAfterMs);
        return;
      }
      metrics.unaryCallsTotal.add('Hold', ErrorCode.OK);
      call.write(encodeHoldResponse(result.value));
      call.end();
    });
    return { onClose: () => held.cancel() };
  });
}

function followMethod(holding: RecipeService, limit: StreamLimit, metrics: Metrics): Method {
  return singleRequest((bytes, call) => {
    const request = decodeFollowHoldersRequest(bytes);
    if (request === null) {
      fail(call, metrics, 'FollowHolders', ErrorCode.MARSHALLINGERROR, 'malformed FollowHolders request');
      return null;
    }
    const release = limit.tryAcquire(call.caller);
    if (release === null) {
      fail(call, metrics, 'FollowHolders', ErrorCode.THROTTLEDOP, limit.refusal, request.path);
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

function fail(call: Call, metrics: Metrics, method: string, code: number, message: string, path = '', waitMs = 0): void {
  metrics.unaryCallsTotal.add(method, code);
  call.fail(callFailure({ code, message, path, retryAfterMs: waitMs }));
}
