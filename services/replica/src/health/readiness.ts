import type { EngineStatus } from '@grove/engine';

/** A replica is not ready if its disk writes have been stalled for this long. */
const diskHangsMs = 10_000;
/** A voter whose disk is stalled for this long still serves its clients, but cannot take another replica's place in a quorum. */
const diskStalledMs = 1_000;

const REMOVED = 'removed from the cluster: stop this replica, or add it again (grove member add)';

/** One condition for readiness. */
export interface ReadinessCheck {
  readonly name: string;
  /** The reason for failure, or null if the check passes. */
  readonly problem: string | null;
  /** Functionality that is unavailable although the check passes. */
  readonly limitation?: string | null;
}

/** Returns all readiness checks. The first failure is reported as the reason for not being ready. */
export function readinessChecks({
  ready,
  diskWaitingMs,
  diverged,
  removed,
  leader,
  limitation,
  evictionCause,
  levelProblem,
}: EngineStatus): readonly ReadinessCheck[] {
  if (levelProblem !== undefined) return [{ name: 'level', problem: levelProblem }];
  const unless = (passes: boolean, problem: string): string | null => (passes ? null : problem);
  return [
    { name: 'disk', problem: unless(diskWaitingMs < diskHangsMs, 'the disk is not responding'), limitation },
    { name: 'state', problem: unless(ready || !diverged, "rebuilding: this replica's state differed from that of the majority") },
    { name: 'leader', problem: removed === true ? REMOVED : unless(ready || leader !== 0, 'no leader') },
    { name: 'log', problem: unless(ready || diverged || removed === true || leader === 0, evictionCause ?? 'catching up') },
  ];
}

/**
 * Returns why the cluster cannot rely on this replica now, or null if it is up. The shutdown guard, `grove status`, `grove check` and the
 * console all decide by this whether another replica may stop.
 */
export function notUpReason(status: EngineStatus): string | null {
  const { bootstrapAdvice, config, diskWaitingMs, replica, role } = status;
  if (bootstrapAdvice !== undefined) return `waiting to bootstrap or join a cluster: ${bootstrapAdvice}`;
  const unready = readinessChecks(status).find(({ problem }) => problem !== null)?.problem ?? null;
  if (unready !== null) return unready;
  if (diskWaitingMs >= diskStalledMs) return 'the disk is stalled';
  const isObserver = config.members.some(({ id, observer }) => id === replica && observer === true);
  return role === 'learner' && !isObserver ? 'it does not vote yet' : null;
}

/** Formats a check like the Kubernetes API server's `/readyz?verbose`. */
export function checkLine({ name, problem, limitation = null }: ReadinessCheck): string {
  if (problem !== null) return `[-]${name} failed: ${problem}`;
  return `[+]${name} ok${limitation === null ? '' : `, but ${limitation}`}`;
}
