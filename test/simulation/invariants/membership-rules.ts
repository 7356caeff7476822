import type { ClusterConfig, Raft } from '@grove/raft';
import { decodeConfig } from '@grove/storage';
import { bodyOfBlock, type DurableBlock, type DurableLog } from '../environment/durable-log';
import type { Report } from '../violation';

const INVARIANT = 'membership rules';

/**
 * Checks two rules that ensure that the majorities before and after a membership change overlap.
 *
 * - A leader changes the membership only after committing an entry of its own term (Ongaro's 2015 fix for single-server changes). Otherwise
 * two leaders could each change the same configuration, producing disjoint majorities.
 * - A joint configuration is committed only once it is durable on a majority of both the old and the new voters (Raft §4.3).
 */
export class MembershipRules {
  /** Number of joint configurations committed. */
  committed = 0;
  /** For each term, the log index of the cluster configuration that was in effect when that term's leader was elected. */
  private readonly inherited = new Map<number, number>();
  private readonly joint = new Map<number, { readonly block: DurableBlock; readonly config: ClusterConfig }>();

  constructor(
    private readonly report: Report,
    private readonly logs: ReadonlyMap<number, DurableLog>,
  ) {}

  onDurable(blocks: readonly DurableBlock[]): void {
    for (const block of blocks) {
      const config = block.type === 'config' ? decodeConfig(bodyOfBlock(block)) : null;
      if (config?.joint !== undefined) this.joint.set(block.chain, { block, config });
    }
  }

  onLeader(replica: number, raft: Raft): void {
    const { term, configIndex, commitIndex } = raft;
    const inherited = this.inherited.getOrInsertComputed(term, () => configIndex);
    if (!raft.ready && configIndex !== inherited) {
      this.report(
        INVARIANT,
        `replica ${replica} changed the membership at index ${configIndex} before committing an entry of its term ${term}`,
      );
    }
    for (const [chain, { block, config }] of this.joint) {
      if (block.lastIndex > commitIndex || this.logs.get(replica)?.blockAt(block.lastIndex)?.chain !== chain) continue;
      this.joint.delete(chain);
      this.committed++;
      this.checkJointCommit(replica, block, config);
    }
  }

  private checkJointCommit(replica: number, block: DurableBlock, { members, joint }: ClusterConfig): void {
    const has = (id: number): boolean => {
      const log = this.logs.get(id);
      return log !== undefined && (log.startIndex >= block.lastIndex || log.blockAt(block.lastIndex)?.chain === block.chain);
    };
    const after = members.filter(({ voter }) => voter).map(({ id }) => id);
    for (const voters of [joint?.votersBefore ?? [], after]) {
      const held = voters.filter(has);
      if (2 * held.length > voters.length) continue;
      this.report(
        INVARIANT,
        `replica ${replica} committed the joint configuration at index ${block.lastIndex} without a majority of voters ${voters.join(', ')}; durable on: ${held.join(', ') || 'none'}`,
      );
    }
  }
}
