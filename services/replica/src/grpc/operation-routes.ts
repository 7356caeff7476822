import type { EngineApi } from '@grove/engine';
import { answerToUnaryResponse, ByteReader, ErrorCode, failingPart, pathOfPart, rpcNameOf, splitUnary, unaryKinds } from '@grove/wire';
import type { UnaryKind } from '@grove/wire';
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
        const response = answerToUnaryResponse(kind, responseBytes);
        if (response === null)
          reply.failed({ code: ErrorCode.OUTCOMEUNKNOWN, message: "failed to decode the operation's result", path: pathOf(kind, request) });
        else if (response.code === ErrorCode.OK) reply.ok(response.response);
        else reply.failed(failureOf(kind, request, response));
      });
    },
  };
}

/** For a failed multi, reports the path of the failing operation if the result identifies it. */
function failureOf(kind: UnaryKind, request: Uint8Array, response: NonNullable<ReturnType<typeof answerToUnaryResponse>>): FailureDetails {
  const part = kind === 'multi' ? failingPart(response.response) : null;
  if (part === null) return { ...response, path: pathOf(kind, request) };
  return { ...response, path: pathOfPart(request, part), multi: { part, response: response.response } };
}

/** Returns the path of a request (string field 1). Returns an empty string for multi, multiRead and whoAmI, which have no single path. */
function pathOf(kind: UnaryKind, request: Uint8Array): string {
  if (kind === 'multi' || kind === 'multiRead') return '';
  const reader = new ByteReader(request);
  let path = '';
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else reader.skip();
  }
  return reader.failed ? '' : path;
}
