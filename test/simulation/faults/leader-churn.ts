import type { ClusterStatus } from '../cluster-status';
import { Phase } from '../environment/event-queue';
import type { LeaderChurnPlan } from '../plan';
import type { FaultContext } from './fault-context';
import type { FaultSchedule } from './fault-schedule';
import { Stalls } from './stalls';

/** Replaces the leader at regular intervals. Returns a function that stops it. */
export function churnLeaders(
  context: FaultContext,
  { cause, everyMs }: LeaderChurnPlan,
  cluster: ClusterStatus,
  faults: FaultSchedule,
): () => void {
  const { queue, random, replicas, plan } = context;
  const { electionTimeoutMsMax } = plan.timeouts;
  const stalls = new Stalls(context);
  let isStopped = false;
  const later = (): void => {
    // Leave time for an election, so that every leader has a chance to commit.
    queue.after(everyMs + 3 * electionTimeoutMsMax, null, Phase.io, () => {
      if (isStopped) return;
      later();
      const leader = cluster.leader();
      if (leader === null) return;
      if (cause === 'transfer') faults.transferLeadership(random.pick(replicas));
      else if (cause === 'stall') stalls.once(leader, 1.5 * electionTimeoutMsMax);
      else leader.crash('crash', false);
    });
  };
  later();
  return () => (isStopped = true);
}
