import type { EngineApi, HistoryAccess, MembershipCall, UnaryCall } from '@grove/engine';
import { restore } from '@grove/history';
import type { RestoreDeps } from '@grove/history';
import { ErrorCode, decodeDiffResponse, decodeUnaryAnswer, encodeOperation, encodeRestoreResponse } from '@grove/wire';
import type { RestoreRequest } from '@grove/wire';
import type { RunQuery } from './query-call';

/** Runs a restore as the caller, and yields its encoded responses. The differences contain credential hashes and never leave the replica. */
export async function* restoreResponses(
  engine: Pick<EngineApi, 'call'>,
  request: RestoreRequest,
  call: MembershipCall,
  run: RunQuery,
  access: HistoryAccess,
): AsyncGenerator<Uint8Array> {
  const asCaller = (sessionId: number, authenticated: readonly string[]): Omit<UnaryCall, 'operation'> => ({
    sessionId,
    sessionSecret: call.sessionSecret,
    linearizable: false,
    minZxid: access.view.nowZxid,
    caller: { identities: [], ...call.caller, authenticated },
  });
  const deps: RestoreDeps = {
    async *diff(diffRequest) {
      for await (const part of run({ type: 'diffForRestore', request: diffRequest })) yield decoded(decodeDiffResponse(part));
    },
    async execute(operation) {
      const executeAs = async (options: Omit<UnaryCall, 'operation'>): ReturnType<RestoreDeps['execute']> => {
        const answer = await new Promise<Uint8Array>((resolve) =>
          engine.call({ ...options, operation: encodeOperation(operation) }, resolve),
        );
        return decoded(decodeUnaryAnswer(operation.type, answer));
      };
      const answer = await executeAs(asCaller(call.sessionId, access.authenticated));
      // The end of the session ends the call at its next response. Until then, and while it replaces its temporary ACLs, the restore
      // continues with the identities that the session had.
      return answer.code === ErrorCode.SESSIONEXPIRED ? executeAs(asCaller(0, access.view.identities)) : answer;
    },
  };
  for await (const response of restore(request, deps)) yield encodeRestoreResponse(response);
}

function decoded<Message>(message: Message | null): Message {
  if (message === null) throw new Error('a message that the replica encoded is malformed');
  return message;
}
