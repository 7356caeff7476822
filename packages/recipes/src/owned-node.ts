import { ErrorCode, type CreateRequest, type UnaryResponse } from '@grove/wire';
import type { Confirmation } from './confirmation';
import type { LockNodeKeys } from './lock-node-keys';
import { CALLER_LEFT } from './lock-path';
import type { CallerAuth, RecipeServicePorts, SessionKey } from './ports';
import { fail, valueOf, type Task } from './task';
import type { CallDetails, TreeCalls } from './tree-calls';

/** Errors after which a write may have been applied. */
export const UNKNOWN_OUTCOME_CODES: readonly number[] = [ErrorCode.OUTCOMEUNKNOWN, ErrorCode.CONNECTIONLOSS, ErrorCode.OPERATIONTIMEOUT];

export interface NodeOwner {
  readonly keys: LockNodeKeys;
  readonly auth: CallerAuth;
  /** The caller's own session. Without one, a session with `timeoutMs` is opened for the znode. */
  readonly own: SessionKey | undefined;
  readonly timeoutMs: number;
  readonly isNeeded?: () => boolean;
}

/**
 * Creates the ephemeral znode of a caller's ID. If several replicas serve the same caller concurrently, they all send a create with the same
 * request ID. The first create succeeds, and the state machine then rejects that request ID in any other session. A session that was opened
 * for a failed create is closed. `confirmation` is null in the caller's own session.
 */
export function* createOwnedNode(
  { engine, clock }: RecipeServicePorts,
  calls: TreeCalls,
  { keys, auth, own, timeoutMs, isNeeded }: NodeOwner,
  create: Omit<CreateRequest, 'type' | 'kind'>,
  details: CallDetails,
): Task<{ readonly answer: UnaryResponse<'create'>; readonly sessionId: number; readonly confirmation: Confirmation | null }> {
  let [session, confirmation]: [SessionKey | undefined, Confirmation | null] = [own, null];
  if (session === undefined) {
    // The session is created after this time, so it is a safe lower bound for the leader's confirmation.
    const atMs = clock.nowMs();
    const opened = yield* valueOf<SessionKey & { readonly timeoutMs: number }>((done) =>
      engine.openSession(timeoutMs, (result) => clock.defer(() => done(result)), auth.caller, keys.secret, auth.credentials),
    );
    session = { sessionId: opened.sessionId, sessionSecret: opened.sessionSecret };
    confirmation = { atMs, timeoutMs: opened.timeoutMs };
    if (isNeeded?.() === false) {
      engine.closeSession(session, () => undefined);
      fail(CALLER_LEFT);
    }
  }
  const operation = { type: 'create', kind: 'ephemeral', forRecipe: true, ...create } as const;
  const answer = yield* calls.run(operation, auth, 'any', { ...details, session, requestId: keys.requestId });
  // After an unknown outcome, the caller may already use the znode through another replica. If closing fails, the session expires.
  const hasFailed = answer.code !== ErrorCode.OK && !UNKNOWN_OUTCOME_CODES.includes(answer.code);
  if (hasFailed && own === undefined) engine.closeSession(session, () => undefined);
  return { answer, sessionId: session.sessionId, confirmation };
}
