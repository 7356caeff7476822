import type { DiagnosisApi } from '@grove/engine';
import { decodeListSessionsRequest, encodeSessionsPage } from '@grove/wire';
import type { UnaryHandler } from '../grpc/unary-method';
import { whenPermitted } from '../grpc/when-permitted';

export function listSessionsHandler(diagnosis: DiagnosisApi): UnaryHandler {
  return (bytes, reply, caller) => {
    const request = decodeListSessionsRequest(bytes);
    if (request === null) reply.malformed();
    else
      whenPermitted(diagnosis, { ...request.call, caller }, 'listSessions', reply, () =>
        reply.ok(encodeSessionsPage(diagnosis.sessions(request.query))),
      );
  };
}
