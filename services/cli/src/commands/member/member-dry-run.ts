import { errorName, type ClusterMember, type DryRun, type Membership } from '@grove/typescript';
import type { Context } from '../../client/context';
import { json, table } from '../../output/format';
import { memberRoleOf } from './member-role';

/**
 * Prints the result of a dry run. Returns exit code 1 if the membership change would be rejected, for example because it would leave no
 * quorum.
 */
export function printDryRun({ terminal, output }: Context, membership: Membership, dryRun: DryRun): number {
  const { lines, isSafe } = describeDryRun(membership.members, dryRun);
  if (output === 'json') terminal.out(json({ ...membership, isSafe }));
  else {
    const rows = membership.members.map((member) => {
      const state = dryRun.members.find(({ replica }) => replica === member.replica);
      const { replica, peerAddress, clientAddress } = member;
      return [
        String(replica),
        memberRoleOf(member),
        peerAddress,
        clientAddress,
        state?.heard === true ? 'yes' : 'no',
        member.incarnation === '' && !member.voter && state?.heard !== true ? '-' : String(state?.behind ?? 0),
      ];
    });
    terminal.out(table([['REPLICA', 'ROLE', 'PEERS', 'CLIENTS', 'REACHABLE', 'LAG'], ...rows]));
  }
  for (const line of lines) terminal.note(line);
  terminal.note('nothing was changed (--dry-run)');
  return isSafe ? 0 : 1;
}

function describeDryRun(
  members: readonly ClusterMember[],
  { code, message, members: states }: DryRun,
): { lines: string[]; isSafe: boolean } {
  if (code !== 0) return { lines: [`the change would be rejected: ${errorName(code)}: ${message}`], isSafe: false };
  const voters = members.filter(({ voter }) => voter);
  const votersUp = voters.filter(({ replica }) => states.some((state) => state.replica === replica && state.heard)).length;
  const spare = votersUp - majorityOf(voters);
  const accepted = `the change would be accepted: ${voters.length} voters, a quorum of ${majorityOf(voters)}`;
  const lines =
    spare < 0
      ? [accepted, 'the leader cannot reach that quorum, but would transfer leadership to a voter that can']
      : [
          `${accepted}, and ${votersUp} voters up`,
          spare > 0
            ? `the cluster could tolerate ${spare} more failure${spare === 1 ? '' : 's'}`
            : 'WARNING: the cluster could not tolerate another failure',
        ];
  const learners = members.filter(({ voter, observer }) => !voter && observer !== true);
  if (learners.length === 0) return { lines, isSafe: true };
  const later = members.filter(({ observer, replaced }) => observer !== true && replaced !== true);
  const leaving = members.filter(({ replaced }) => replaced === true);
  const also = leaving.length === 0 ? '' : `, replacing replica ${numbers(leaving)}`;
  lines.push(
    `replica ${numbers(learners)} would become a voter after catching up${also}: ${later.length} voters, a quorum of ${majorityOf(later)}`,
  );
  return { lines, isSafe: true };
}

function majorityOf(voters: readonly ClusterMember[]): number {
  return Math.floor(voters.length / 2) + 1;
}

function numbers(members: readonly ClusterMember[]): string {
  return members.map(({ replica }) => replica).join(', ');
}
