import type { ClusterMember } from '@grove/typescript';

/** Returns a member's role, such as voter or observer, as shown in the ROLE column of the member table. */
export function memberRoleOf({ voter, observer, replaced, incarnation }: ClusterMember): string {
  if (replaced === true) return 'replaced';
  if (voter) return 'voter';
  if (incarnation === '') return observer === true ? 'awaited observer' : 'awaited';
  return observer === true ? 'observer' : 'learner';
}
