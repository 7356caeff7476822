import type { DiagnosisApi } from '@grove/engine';
import { ErrorCode, decodeListMembersRequest, encodeExamination } from '@grove/wire';
import type { UnaryHandler } from '../grpc/unary-method';
import { whenPermitted } from '../grpc/when-permitted';
import type { DiagnosticsCollector } from './diagnostics-collector';

/**
 * Returns the handler for the Examine RPC. The request has the same single field as ListMembersRequest, so the handler reuses the
 * ListMembersRequest decoder.
 */
export function examineHandler(diagnosis: DiagnosisApi, examiner: DiagnosticsCollector): UnaryHandler {
  return (bytes, reply, caller) => {
    const call = decodeListMembersRequest(bytes);
    if (call === null) {
      reply.malformed();
      return;
    }
    whenPermitted(diagnosis, { ...call, caller }, 'examine', reply, () => {
      examiner.examine().then(
        (examination) => reply.ok(encodeExamination(examination)),
        (error: unknown) => {
          const message = `failed to collect diagnostics: ${String(error)}`;
          reply.failed({ code: ErrorCode.RUNTIMEINCONSISTENCY, message, path: '', zxid: 0, retryAfterMs: 0 });
        },
      );
    });
  };
}
