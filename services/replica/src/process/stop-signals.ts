import type { Logger } from '../telemetry';

/** The signals that start a graceful shutdown. SIGHUP is among them, so that a replica does not outlive its terminal. */
export const STOP_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const;

export type StopRequest = (typeof STOP_SIGNALS)[number] | 'supervisor disconnect';

export interface StopDeps {
  readonly logger: Pick<Logger, 'log'>;
  /** Starts the graceful shutdown. */
  shutDown(): void;
  /** Ends the wait for other voters. Returns false if the replica is not waiting. */
  endQuorumWait(): boolean;
  exitNow(): void;
}

/**
 * Returns the handler for stop requests. The first request starts a graceful shutdown, and a repeated request hastens it. SIGHUP never
 * counts as a repetition, because a closing terminal can send it twice, and a closing login session sends it together with SIGTERM.
 */
export function stopRequestHandler(deps: StopDeps): (request: StopRequest) => void {
  const { logger } = deps;
  let isStopping = false;
  let hasCountedRequest = false;
  return (request) => {
    const isRepeated = hasCountedRequest && request !== 'SIGHUP';
    hasCountedRequest ||= request !== 'SIGHUP';
    if (!isStopping) {
      isStopping = true;
      const hint = request === 'SIGHUP' ? '; shutting down (certificates are reloaded without a signal)' : '';
      logger.log('info', `${request} received${hint}`);
      deps.shutDown();
    } else if (!isRepeated) logger.log('info', `${request} received; the graceful shutdown continues`);
    else if (deps.endQuorumWait()) logger.log('info', `${request} received; no longer waiting for other voters`);
    else {
      logger.log('warn', `${request} received during shutdown; exiting immediately`);
      deps.exitNow();
    }
  };
}
