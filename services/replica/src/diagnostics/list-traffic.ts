import type { DiagnosisApi } from '@grove/engine';
import { decodeNumberedRequest, encodeTraffic } from '@grove/wire';
import type { UnaryHandler } from '../grpc/unary-method';
import { whenPermitted } from '../grpc/when-permitted';

export function listTrafficHandler(diagnosis: DiagnosisApi): UnaryHandler {
  return (bytes, reply, caller) => {
    const request = decodeNumberedRequest(bytes);
    if (request === null) reply.malformed();
    else
      whenPermitted(diagnosis, { ...request.call, caller }, 'listTraffic', reply, () =>
        reply.ok(encodeTraffic(diagnosis.traffic(request.number))),
      );
  };
}
