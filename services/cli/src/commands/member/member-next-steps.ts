import type { ClusterMember } from '@grove/typescript';
import { memberRoleOf } from './member-role';

/** Returns the notes after a membership change: whether it had no effect, and what is still pending. */
export function nextSteps(before: readonly ClusterMember[], after: readonly ClusterMember[]): string[] {
  const pending = after.flatMap((member) => pendingStep(member) ?? []);
  if (summaryOf(before) === summaryOf(after))
    return [`nothing was changed: ${pending.length > 0 ? pending.join('. ') : 'the members already have these roles and addresses'}`];
  const steps = before.flatMap(({ replica, peerAddress }) => {
    const now = after.find((member) => member.replica === replica);
    if (now === undefined) return [`replica ${replica} is no longer a member; stop it if it is running`];
    return now.peerAddress === peerAddress ? [] : [`start replica ${replica} at ${now.peerAddress}, unless it already runs there`];
  });
  return [...steps, ...pending];
}

function pendingStep({ replica, voter, observer, incarnation }: ClusterMember): string | null {
  if (voter) return null;
  const promotion = 'it becomes a voter automatically after it has caught up';
  if (incarnation !== '') return observer === true ? null : `replica ${replica} is a learner; ${promotion} (see \`grove member list\`)`;
  const start = `start it with --replica ${replica}, an empty --data-dir, and all members in --members`;
  return `replica ${replica} has not joined yet; ${start}${observer === true ? '' : `, and ${promotion}`}`;
}

function summaryOf(members: readonly ClusterMember[]): string {
  return members.map((member) => [member.replica, memberRoleOf(member), member.peerAddress, member.clientAddress].join(' ')).join();
}
