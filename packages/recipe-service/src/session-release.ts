import { ErrorCode, type HoldRequest } from '@grove/wire';
import type { SessionKey } from './confirmation';
import type { RecipeServiceDeps } from './deps';
import type { LockNodeKeys } from './lock-node-keys';
import { childOf } from './path-queue';
import { asAuthenticated, type CallerAuth, type Result } from './ports';

const DELETED_CODES: readonly number[] = [ErrorCode.OK, ErrorCode.NONODE];

/**
 * Deletes a lock node that belongs to the caller's own session. The session's secret is the only authorization, because the node of a
 * caller that has lost its access would otherwise block the queue for as long as the session lasts.
 */
export function releaseInSession(
  { ports: { engine }, calls, nodeCache, nodeCreator }: RecipeServiceDeps,
  request: HoldRequest,
  session: SessionKey,
  keys: LockNodeKeys,
  { caller }: CallerAuth,
  done: (result: Result<null>) => void,
): void {
  const { authorization: _ignored, ...connection } = caller ?? { identities: [] };
  const details = { session, isOwn: true, isExempt: true };
  engine.authenticateInSession(session, connection, [], (login) => {
    if (!login.ok) return done(login);
    const auth = asAuthenticated({ caller: connection, credentials: [] }, login.value);
    const deleteNode = (caughtUp: Result<unknown>): void => {
      if (!caughtUp.ok) return done(caughtUp);
      const prefix = childOf(request.path, keys.prefix);
      const path =
        nodeCache.get(keys.prefix)?.lockNode.znode ??
        engine.ephemeralsOf(session.sessionId, request.path).find((each) => each.startsWith(prefix));
      if (path === undefined) return done({ ok: true, value: null });
      const deletion = { type: 'delete', path, version: null, asOwner: true } as const;
      calls.do(
        deletion,
        auth,
        ({ code, message, retryAfterMs }) =>
          done(DELETED_CODES.includes(code) ? { ok: true, value: null } : { ok: false, code, message, retryAfterMs }),
        details,
      );
    };
    // After either step, this replica has applied the create, or the create can no longer succeed.
    if (request.token === 0) nodeCreator.consumeId(request, keys, auth, deleteNode);
    else calls.waitForZxid(request.token, request.path, auth, deleteNode, details);
  });
}
