import type { ClusterMember } from '@grove/wire';
import type { ProbedReplica } from '@grove/diagnosis';
import { duration } from '../human';
import type { ClusterPoll } from './use-cluster';

export interface MemberState {
  readonly tone: 'good' | 'plain' | 'warning' | 'problem';
  readonly text: string;
}

/** Returns a short label for a replica's state. */
export function memberState(
  { replica, status, silence }: ProbedReplica,
  member: ClusterMember | undefined,
  { atMs, cluster, missedSinceMs }: Pick<ClusterPoll, 'atMs' | 'cluster' | 'missedSinceMs'>,
): MemberState {
  if (status === null) {
    if (member?.voter === false && member.incarnation === '') return { tone: 'warning', text: 'never joined' };
    if (replica !== null && cluster.caughtUp.includes(replica)) return { tone: 'warning', text: 'up, but unreachable from the console' };
    if (silence?.kind === 'unrelayed') return { tone: 'warning', text: 'unreachable from the console' };
    const sinceMs = missedSinceMs.get(replica ?? 0) ?? null;
    const time = sinceMs === null || atMs - sinceMs < 1_000 ? '' : ` for ${duration(atMs - sinceMs)}`;
    return { tone: 'problem', text: silence?.kind === 'hangs' ? `not responding${time}` : `down${time}` };
  }
  if (status.leader !== 0 && status.notUpReason !== undefined) return { tone: 'problem', text: `not up: ${status.notUpReason}` };
  if (status.role === 'leader' && status.replica === cluster.leader) return { tone: 'good', text: 'leader' };
  if (status.leader === 0) return { tone: 'problem', text: 'no leader' };
  if (status.observer === true) return { tone: 'plain', text: 'observer (non-voting)' };
  return { tone: 'plain', text: status.role === 'learner' ? 'learner (catching up)' : 'follower' };
}
