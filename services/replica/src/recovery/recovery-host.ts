import type { EngineObserver, Host } from '@grove/engine';

const noopObserver: EngineObserver = {
  reads: () => undefined,
  writesReceived: () => undefined,
  writesAnswered: () => undefined,
  proposed: () => undefined,
  applied: () => undefined,
  fsync: () => undefined,
  leaderChanged: () => undefined,
  snapshot: () => undefined,
  watchEvents: () => undefined,
  sessionsExpired: () => undefined,
  digestDiffered: () => undefined,
  slowRequest: () => undefined,
};

/** Returns an engine Host for offline recovery. It prints warnings and errors, and passes fatal errors to `fail`. */
export function recoveryHost(print: (line: string) => void, fail: (error: Error) => void): Host {
  return {
    fatal: (reason, error) => fail(new Error(error === null ? reason : `${reason}: ${error.message}`)),
    log: (level, message) => {
      if (level === 'warn' || level === 'error') print(message);
    },
    observe: noopObserver,
  };
}
