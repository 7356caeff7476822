import { ErrorCode } from '@grove/wire';
import type { HoldRequest } from './hold-messages';
import type { RecipeServiceDeps } from './deps';
import type { LockNodeKeys } from './lock-node-keys';
import { childOf } from './path-queue';
import { asAuthenticated, type CallerAuth, type SessionKey } from './ports';
import { valueOf, type Task } from './task';

/**
 * Deletes a lock node that belongs to the caller's own session. The session's secret is the only authorization, because the node of a
 * caller that has lost its access would otherwise block the queue for as long as the session lasts.
 */
export function* releaseInSession(
  { ports: { engine }, calls, nodeCache, nodeCreator }: RecipeServiceDeps,
  request: HoldRequest,
  session: SessionKey,
  keys: LockNodeKeys,
  { caller }: CallerAuth,
): Task<void> {
  const { authorization: _ignored, ...connection } = caller ?? { identities: [] };
  const details = { session, isOwn: true, isExempt: true };
  const login = yield* valueOf<readonly string[]>((done) => engine.authenticateInSession(session, connection, [], done));
  const auth = asAuthenticated({ caller: connection, credentials: [] }, login);
  // After either step, this replica has applied the create, or the create can no longer succeed.
  if (request.token === 0) yield* nodeCreator.consumeId(request, keys, auth);
  else if (request.token > engine.appliedZxid) yield* calls.waitForZxid(request.token, request.path, auth, details);
  const prefix = childOf(request.path, keys.prefix);
  const path =
    nodeCache.get(keys.prefix)?.lockNode.znode ??
    engine.ephemeralsOf(session.sessionId, request.path).find((each) => each.startsWith(prefix));
  if (path === undefined) return;
  const deletion = { type: 'delete', path, version: null, asOwner: true } as const;
  yield* calls.run(deletion, auth, [ErrorCode.NONODE], details);
}
