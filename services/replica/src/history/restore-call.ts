import { setTimeout as sleep } from 'node:timers/promises';
import type { EngineApi, HistoryAccess, MembershipCall } from '@grove/engine';
import { HistoryError } from '@grove/history';
import { Cluster, SubtreeError, restoreHistory } from '@grove/subtree';
import type { Answer, Diff, Limits, Request } from '@grove/subtree';
import { PastAccess } from '@grove/tree';
import { decodeDiffResponse, decodeUnaryAnswer, encodeOperation, encodeRestoreResponse } from '@grove/wire';
import type { RestoreRequest } from '@grove/wire';
import type { RunQuery } from './query-call';

const CONCURRENT_WRITES = 64;
const THROTTLED_MS_MAX = 10_000;
const DIGEST = 'digest:';

/** Runs a restore as the caller, and yields its encoded responses. The differences contain credential hashes and never leave the replica. */
export async function* restoreResponses(
  engine: Pick<EngineApi, 'call'>,
  limits: Limits,
  request: RestoreRequest,
  { sessionId, sessionSecret, lockSessionId = 0, caller }: MembershipCall,
  run: RunQuery,
  { view, authenticated }: HistoryAccess,
): AsyncGenerator<Uint8Array> {
  const options = {
    sessionId,
    sessionSecret,
    lockSessionId,
    linearizable: false,
    minZxid: view.nowZxid,
    caller: { identities: [], ...caller, authenticated },
  };
  const execute = async (operation: Request): Promise<Answer> => {
    const answer = await new Promise<Uint8Array>((resolve) => engine.call({ ...options, operation: encodeOperation(operation) }, resolve));
    return decoded(decodeUnaryAnswer(operation.type, answer));
  };
  const cluster = new Cluster({
    limits,
    concurrency: CONCURRENT_WRITES,
    throttledMsMax: THROTTLED_MS_MAX,
    digests: view.identities.filter((text) => text.startsWith(DIGEST)).map((text) => ({ scheme: 'digest', id: text.slice(DIGEST.length) })),
    execute,
    sleep,
  });
  const diff: Diff = async function* (comparison) {
    for await (const part of run({ type: 'diffForRestore', request: comparison })) yield decoded(decodeDiffResponse(part));
  };
  const access = view.policy === null ? null : new PastAccess(view.identities, view.policy);
  const hidesChildrenOf = (path: string): boolean => access?.hidesChildrenOf(path) === true;
  try {
    for await (const response of restoreHistory(cluster, diff, request, hidesChildrenOf)) yield encodeRestoreResponse(response);
  } catch (error) {
    throw error instanceof SubtreeError ? new HistoryError(error.code, error.message) : error;
  }
}

function decoded<Message>(message: Message | null): Message {
  if (message === null) throw new Error('a message that the replica encoded is malformed');
  return message;
}
