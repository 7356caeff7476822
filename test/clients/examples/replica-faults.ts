import type { GroveCluster } from '../../cluster/grove-cluster';
import { pause, until } from '../../cluster/until';
import { WAIT_MS, type SchedulerFleet } from './scheduler-fleet';

export interface ReplicaFault {
  readonly action: 'kill' | 'freeze';
  readonly role: 'leader' | 'follower';
  /** The time until the replica is restarted or resumed. */
  readonly ms: number;
}

/** What the schedulers of a fleet did during the faults. */
export interface FaultReport {
  readonly jobs: number;
  /** The lines with which a scheduler has reported the start or the end of a term. */
  readonly leadershipChanges: readonly string[];
  /** The jobs that were not assigned, acknowledged and run exactly once. */
  readonly irregularJobs: readonly object[];
  /** The lines with which a worker has reported that it could not delete a job. */
  readonly failedDeletions: readonly string[];
}

export const UNDISTURBED = { leadershipChanges: [], irregularJobs: [], failedDeletions: [] };

/** Injects the faults one after the other. The cluster has all its replicas again after each. */
export async function injectFaults(cluster: GroveCluster, faults: readonly ReplicaFault[]): Promise<void> {
  for (const { action, role, ms } of faults) {
    await pause(500); // lets jobs flow, so that the fault hits writes in transit
    const id = role === 'leader' ? await cluster.leader() : await busiestFollower(cluster);
    if (action === 'kill') await cluster.kill(id);
    else cluster.pause(id);
    await pause(ms);
    if (action === 'kill') cluster.startReplica(id);
    else cluster.resume(id);
    await cluster.waitReady();
  }
}

/** Clients stay away from a replica after its fault, so an arbitrary follower may have none. */
function busiestFollower(cluster: GroveCluster): Promise<number> {
  return until('a replica is a follower', WAIT_MS, async () => {
    const followers = (await cluster.statuses()).filter(({ role }) => role === 'follower');
    return followers.sort((a, b) => b.connections - a.connections)[0]?.replica;
  });
}

/** Submits jobs until the faults have ended, and waits until the jobs have run. */
export async function submitDuring(fleet: SchedulerFleet, faults: Promise<unknown>): Promise<FaultReport> {
  const linesBefore = fleet.schedulers.map((scheduler) => scheduler.lines().length);
  const jobsBefore = fleet.submitted.length;
  const progress = { hasEnded: false };
  const ended = Promise.allSettled([faults]).then(() => (progress.hasEnded = true));
  while (!progress.hasEnded) await Promise.all([fleet.submit(), pause(50)]);
  await Promise.all([ended, faults]);
  await fleet.finished(fleet.submitted);
  // A leader assigns one job at a time, so it has reported all earlier assignments before it makes this one.
  const jobs = fleet.submitted.slice(jobsBefore);
  await fleet.run(1);

  const lines = fleet.schedulers.flatMap((scheduler, index) => scheduler.lines().slice(linesBefore[index]));
  const starting = (prefix: string): string[] => lines.filter((line) => line.startsWith(prefix));
  const [acknowledged, started] = [starting('assigned '), starting('running ')].map((found) => found.map((line) => line.split(/[ :]/)[1]));
  // If the cluster applied a resent assignment or deletion again, that copy would fail with NONODE, and the scheduler would report it.
  const counts = jobs.map((id) => ({
    id,
    assignments: fleet.workersOf(id).length,
    acknowledgements: acknowledged?.filter((each) => each === id).length,
    runs: started?.filter((each) => each === id).length,
  }));
  return {
    jobs: jobs.length,
    leadershipChanges: [...starting('leading'), ...starting('stopped leading')],
    irregularJobs: counts.filter(({ assignments, acknowledgements, runs }) => assignments !== 1 || acknowledgements !== 1 || runs !== 1),
    failedDeletions: starting('finishing '),
  };
}
