import type { EngineApi } from '@grove/engine';
import { ErrorCode } from '@grove/wire';
import { inActiveScope } from '../connections/fault-scope';
import { refuse, whenPermitted, type Handler } from './unary-method';

const POLL_MS = 100;

/** Closes a session, and by default responds after it has ended. */
export function terminateSessionHandler(engine: EngineApi): Handler<'TerminateSession'> {
  return ({ call, sessionId, force, noWait }, reply, caller) => {
    const attempt = (isFirst: boolean): void =>
      engine.terminateSession(sessionId, force, (result) => {
        if (!result.ok && (isFirst || result.code !== ErrorCode.SESSIONEXPIRED)) return refuse(reply, result);
        const waitMs = result.ok ? result.value.waitMs : 0;
        if (waitMs === 0 || noWait) reply.send({ waitMs });
        else
          setTimeout(
            inActiveScope(() => attempt(false)),
            POLL_MS,
          ).unref();
      });
    if (sessionId < 1) reply.failed({ code: ErrorCode.BADARGUMENTS, message: 'session_id must be positive' });
    else whenPermitted(engine, { ...call, caller }, 'terminateSession', reply, () => attempt(true), sessionId);
  };
}
