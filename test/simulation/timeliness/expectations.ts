import {
  HIDDEN_HANG_MS,
  SERVED_AFTER_OVERLAP_MS,
  SERVED_DURING_HANG_MS,
  SERVED_WITHIN_MS,
  STALENESS_MS_MAX,
  ZOOKEEPER_PATIENCE_MS,
  type Expectations,
} from '../invariants/timeliness';
import type { Impairment, TimelinessPlan } from './timeliness-plan';

/** Time limit, after an impairment, for all replicas to be ready and for all clients to be served. */
export const RECOVERY_MS_MAX = 5_000;

/** The impairments that end connections, whatever the server does. */
const ENDING_PROCESSES: readonly Impairment[] = ['crash', 'machineLoss', 'slowLookups', 'allRestart'];
/** Without a majority that runs and can talk, no session is confirmed. */
const WITHOUT_MAJORITY: readonly Impairment[] = ['allFreeze', 'allRestart', 'allLinksDown'];

/** Returns what a native client may expect. */
export function expectationsOf(plan: TimelinessPlan): Expectations {
  const { scope, impairment, durationMs } = plan;
  const servedWithinMs = isOverlap(plan) ? SERVED_AFTER_OVERLAP_MS : SERVED_WITHIN_MS;
  const guaranteed = { servedWithinMs, stalenessMsMax: STALENESS_MS_MAX, keepsLocks: true };
  if (isHiddenHang(plan)) return { ...guaranteed, servedWithinMs: SERVED_DURING_HANG_MS, staysConnected: true };
  if (scope !== 'all') return { ...guaranteed, staysConnected: scope === 'clients' };
  // Without a healthy majority, requests may wait until the impairment ends.
  const hasMajority = !WITHOUT_MAJORITY.includes(impairment);
  return { ...guaranteed, servedWithinMs: durationMs + RECOVERY_MS_MAX, keepsLocks: hasMajority, staysConnected: hasMajority };
}

/** Returns what a ZooKeeper client may expect: it waits longer than a native one, but is not disturbed by a short fault. */
export function zookeeperExpectationsOf(plan: TimelinessPlan): Expectations {
  const native = expectationsOf(plan);
  if (isHiddenHang(plan)) return native;
  const isShort = plan.durationMs < ZOOKEEPER_PATIENCE_MS && !ENDING_PROCESSES.includes(plan.impairment);
  return {
    ...native,
    servedWithinMs: native.servedWithinMs + ZOOKEEPER_PATIENCE_MS,
    staysConnected: native.staysConnected || isShort,
  };
}

/** A starved replica pauses again before it has recovered from its last pause. */
function isOverlap({ impairment, overlapping, freezeAfterMs, impairedReplicas }: TimelinessPlan): boolean {
  return impairment === 'starvation' || overlapping.length > 0 || freezeAfterMs !== null || impairedReplicas > 1;
}

/** After an election, a replica with a hung disk cannot store the new term. */
function isHiddenHang(plan: TimelinessPlan): boolean {
  return plan.impairment === 'hungDisk' && plan.durationMs <= HIDDEN_HANG_MS && !plan.transfersLeadership && !isOverlap(plan);
}
