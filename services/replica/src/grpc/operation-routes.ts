import type { EngineApi } from '@grove/engine';
import {
  ErrorCode,
  OperationField,
  toUnaryResponse,
  failingPart,
  pathOfOperation,
  rpcNameOf,
  splitUnary,
  unaryKinds,
  type UnaryKind,
} from '@grove/wire';
import type { FailureDetails } from './call-failure';
import type { UnaryRoute, UnaryRoutes } from './unary-method';

/**
 * Returns the routes of the znode operations. Each request is split into its options and the encoded operation, which is passed on
 * unchanged and decoded only when it is executed.
 */
export function operationRoutes(engine: EngineApi): UnaryRoutes {
  return Object.fromEntries(unaryKinds.map((kind) => [rpcNameOf(kind), operationRoute(engine, kind)]));
}

function operationRoute(engine: EngineApi, kind: UnaryKind): UnaryRoute {
  return {
    handle: (request, reply, caller) => {
      const call = splitUnary(kind, request, caller);
      if (call === null) {
        reply.malformed();
        return;
      }
      engine.call(call, (responseBytes) => {
        const response = toUnaryResponse(kind, responseBytes);
        if (response === null)
          reply.failed({
            code: ErrorCode.OUTCOMEUNKNOWN,
            message: "failed to decode the operation's result",
            path: pathOf(kind, call.operation, null),
          });
        else if (response.code === ErrorCode.OK) reply.ok(response.response);
        else reply.failed(failureOf(kind, call.operation, response));
      });
    },
  };
}

/** For a failed multi, reports the path of the failing operation if the result identifies it. */
function failureOf(kind: UnaryKind, operation: Uint8Array, response: NonNullable<ReturnType<typeof toUnaryResponse>>): FailureDetails {
  const part = kind === 'multi' ? failingPart(response.response) : null;
  return { ...response, path: pathOf(kind, operation, part), ...(part !== null && { multi: { part, response: response.response } }) };
}

function pathOf(kind: UnaryKind, operation: Uint8Array, part: number | null): string {
  return pathOfOperation(OperationField[kind], operation, 0, operation.length, part ?? -1);
}
