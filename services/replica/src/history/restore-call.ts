import { setTimeout as sleep } from 'node:timers/promises';
import type { EngineApi, HistoryAccess, MembershipCall } from '@grove/engine';
import { HistoryError } from '@grove/history';
import { Cluster, SubtreeError, restoreHistory, type Answer, type Diff, type Limits, type Request } from '@grove/subtree';
import { PastAccess } from '@grove/tree';
import {
  ErrorCode,
  decodeMessage,
  decodeUnaryAnswer,
  encodeMessage,
  encodeOperation,
  type ListChangesResponse,
  type RestoreRequest,
} from '@grove/wire';
import { mayHideUnder } from './hidden-paths';
import type { RunQuery } from './query-call';
import { findSplitMove } from './split-move';
import { UnrestoredSteps } from './unrestored-steps';

const CONCURRENT_WRITES = 64;
const THROTTLED_MS_MAX = 10_000;
const MAY_HIDE =
  'the access policy can hide a part of the subtree from the caller, so nothing was changed; authenticate as an identity that can read all of it, or allow a partial restore';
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
  const mustBeComplete = !request.dryRun && request.allowPartial !== true;
  if (mustBeComplete && !request.withoutDescendants && mayHideUnder(request.path, view))
    throw new HistoryError(ErrorCode.INCOMPLETE, MAY_HIDE);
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
    for await (const part of run({ type: 'diffForRestore', request: comparison })) yield decoded(decodeMessage('DiffResponse', part));
  };
  const crossingWrites = async function* (): AsyncGenerator<ListChangesResponse> {
    const { path, at, overwrite, deleteNewer, withoutDescendants } = request;
    if (at === null || !(overwrite || deleteNewer)) return;
    const period = { path, recursive: !withoutDescendants, from: at, to: null, withoutData: false };
    for await (const part of run({ type: 'crossingWrites', request: period })) yield decoded(decodeMessage('ListChangesResponse', part));
  };
  const access = view.policy === null ? null : new PastAccess(view.identities, view.policy);
  const hidesChildrenOf = (path: string): boolean => access?.hidesChildrenOf(path) === true;
  const unrestored = new UnrestoredSteps();
  try {
    const refusal = await findSplitMove(cluster, request, crossingWrites(), restoreHistory(cluster, diff, { ...request, dryRun: true }));
    // A dry run lists its steps first, for a caller that will restore the source of the move before this subtree.
    if (refusal !== null && !request.dryRun) throw new HistoryError(ErrorCode.INCOMPLETE, refusal);
    for await (const response of restoreHistory(cluster, diff, request, hidesChildrenOf)) {
      unrestored.add(response.steps);
      yield encodeMessage('RestoreResponse', response);
    }
    if (refusal !== null) throw new HistoryError(ErrorCode.INCOMPLETE, refusal);
  } catch (error) {
    throw error instanceof SubtreeError ? new HistoryError(error.code, error.message) : error;
  }
  if (mustBeComplete && unrestored.message !== null) throw new HistoryError(ErrorCode.INCOMPLETE, unrestored.message);
}

function decoded<Message>(message: Message | null): Message {
  if (message === null) throw new Error('a message that the replica encoded is malformed');
  return message;
}
