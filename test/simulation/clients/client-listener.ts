import type { ReplicaProcess, SimulatedReplica } from '../environment/simulated-replica';

/** Observes the traffic between clients and replicas. */
export interface ClientListener {
  /** Returns the highest zxid that any replica has applied. */
  committedZxid(): number;
  /** Called when a replica sends a message that exposes the state at this zxid. */
  onStateExposed(replica: SimulatedReplica, process: ReplicaProcess, zxid: number): void;
  /** Called when a replica receives a request or ping from the session. */
  onSessionActivity(replica: SimulatedReplica, sessionId: number): void;
  onBacklog(replica: SimulatedReplica, backlogBytes: number, frameBytes: number): void;
}
