import type { Trace } from '../trace';
import type { ReplicaListener } from './simulated-replica';

/** Returns a listener that also adds each replica's starts, exits, progress and log lines to the trace. */
export function withTrace(listener: ReplicaListener, trace: Trace): ReplicaListener {
  if (!trace.enabled) return listener;
  return {
    onStarted: (replica) => {
      trace.add(`r${replica.id}`, 'starts');
      listener.onStarted(replica);
    },
    onEnded: (replica, reason) => {
      trace.add(`r${replica.id}`, `exited: ${reason}`);
      listener.onEnded(replica, reason);
    },
    onStatus: (replica, status) => {
      trace.add(`r${replica.id}`, `${status.role} in term ${status.term}, committed ${status.commitIndex}, applied ${status.appliedIndex}`);
      listener.onStatus(replica, status);
    },
    onLog: (replica, level, message, fields) => {
      trace.add(`r${replica.id}`, `${level}: ${message} ${fields}`);
      listener.onLog(replica, level, message, fields);
    },
    onFatal: (replica, reason, error) => listener.onFatal(replica, reason, error),
    onThrown: (replica, error) => listener.onThrown(replica, error),
  };
}
