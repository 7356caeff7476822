import { votersOf, type Raft } from '@grove/raft';
import type { DurableLog } from '../environment/durable-log';
import type { Report } from '../violation';

/**
 * Checks the conditions under which a follower may commit beyond the leader's commit index: the block is from the current term, the
 * follower is an undamaged voter of three, and no membership change is pending. `response-after-commit.ts` checks that the block is durable.
 */
export class EarlyCommitRule {
  private readonly seen = new Map<number, { raft: Raft; term: number; leader: number | null; commitIndex: number }>();

  constructor(private readonly report: Report) {}

  onState(replica: number, raft: Raft, log: DurableLog): void {
    const { term, leader, commitIndex } = raft;
    const before = this.seen.get(replica);
    this.seen.set(replica, { raft, term, leader, commitIndex });
    if (before?.raft !== raft || before.term !== term || before.leader !== leader || leader === null || leader === replica) return;
    // An installed snapshot also advances the commit index.
    const knownIndex = Math.max(before.commitIndex, raft.leaderCommit, raft.logStart.index);
    const problem = commitIndex > knownIndex ? problemOf(raft, knownIndex, log) : null;
    if (problem !== null)
      this.report('early commit', `replica ${replica} committed index ${commitIndex} before its leader, but ${problem}`);
  }
}

function problemOf(raft: Raft, knownIndex: number, log: DurableLog): string | null {
  const blockTerm = log.blockAt(raft.commitIndex)?.term ?? raft.term;
  if (blockTerm !== raft.term) return `that block is from term ${blockTerm}, not ${raft.term}`;
  if (raft.damaged) return 'its log is damaged';
  // A later configuration may have arrived after the commit, in the same tick.
  if (raft.configIndex > raft.commitIndex) return null;
  if (raft.configIndex > knownIndex) return `the membership change at index ${raft.configIndex} was pending`;
  if (raft.config.joint !== undefined) return 'the configuration is joint';
  const voters = votersOf(raft.config).length;
  return voters === 3 && raft.canVote ? null : `it is ${raft.canVote ? 'one' : 'not one'} of ${voters} voters`;
}
