import type { DiagnosisApi, DiagnosisCaller } from '@grove/engine';
import type { UnaryReply } from './unary-method';

/** Runs `then` for a caller that may diagnose the cluster, and refuses any other. */
export function whenPermitted(
  diagnosis: DiagnosisApi,
  call: DiagnosisCaller,
  operation: string,
  reply: UnaryReply,
  then: () => void,
): void {
  diagnosis.judge(call, operation, (refusal) => {
    if (refusal === null) then();
    else reply.failed({ ...refusal, path: '', zxid: 0, retryAfterMs: 0 });
  });
}
