import type { Raft, ReplicaId } from '@grove/raft';
import { FORWARD_DELAY_MS_MIN, type ProgressExchange } from './progress-exchange';

/** The state of a voter's connections when a period began. */
interface Voter {
  readonly id: ReplicaId;
  readonly repliedMs: number;
  readonly bytesFrom: number;
  readonly traffic: number;
}

/**
 * Detects a leader that gets only heartbeat replies from some voters and only acknowledgements from others. It passes the quorum check and
 * commits, but none of those voters can serve clients, and together they may be a healthy majority (P13). The voter that is asked to
 * campaign checks that.
 */
export class SplitQuorum {
  private period = { sinceMs: 0, term: 0, commitIndex: 0, voters: [] as readonly Voter[] };
  /** A single period proves nothing, because a pause of this process can fill it. */
  private wasSplit = false;
  /** The stuck voters take turns, because some of them may not reach a majority. */
  private turn = 0;

  constructor(
    private readonly raft: Pick<Raft, 'term' | 'commitIndex' | 'config' | 'timeoutFactor' | 'matchIndexOf' | 'lastHeartbeatReplyMsOf'>,
    private readonly progress: Pick<ProgressExchange, 'forwardsOf' | 'trafficWith' | 'durableIndexOf'>,
    private readonly replica: number,
    private readonly periodMs: number,
  ) {}

  /** Called periodically on the leader. If the quorum is split, returns a voter that still replies, and so can be asked to campaign. */
  poll(nowMs: number): ReplicaId | undefined {
    const { raft, progress, period, wasSplit } = this;
    if (raft.term === period.term && nowMs - period.sinceMs < raft.timeoutFactor * this.periodMs) return undefined;
    const stuck = raft.term === period.term ? this.findStuckVoter() : undefined;
    this.wasSplit = stuck !== undefined;
    const voters = raft.config.members
      .filter(({ id, voter }) => voter && id !== this.replica)
      .map(({ id }) => ({
        id,
        repliedMs: raft.lastHeartbeatReplyMsOf(id),
        bytesFrom: progress.forwardsOf(id).bytes,
        traffic: progress.trafficWith(id),
      }));
    this.period = { sinceMs: nowMs, term: raft.term, commitIndex: raft.commitIndex, voters };
    return wasSplit ? stuck : undefined;
  }

  private findStuckVoter(): ReplicaId | undefined {
    const { voters } = this.period;
    const replying = voters.filter(({ id, repliedMs }) => this.raft.lastHeartbeatReplyMsOf(id) !== repliedMs);
    if (replying.length === voters.length) return undefined;
    const stuck = replying.filter((voter) => this.isStuck(voter));
    const workingCount = 1 + replying.length - stuck.length;
    return 2 * workingCount > voters.length + 1 ? undefined : stuck[this.turn++ % stuck.length]?.id;
  }

  /** Returns true if the append connection has carried nothing in a direction in which something was due. */
  private isStuck({ id, bytesFrom, traffic }: Voter): boolean {
    const { raft, progress } = this;
    const { commitIndex } = this.period;
    const forwards = progress.forwardsOf(id);
    const isBehind = raft.matchIndexOf(id) < commitIndex;
    const hasReceived = progress.trafficWith(id) - forwards.bytes !== traffic - bytesFrom;
    const hasSent = forwards.bytes !== bytesFrom;
    const lacksEntries = isBehind && progress.durableIndexOf(id) < commitIndex;
    const hasOutput = (isBehind && !lacksEntries) || forwards.delayMs >= FORWARD_DELAY_MS_MIN;
    return (lacksEntries && !hasReceived) || (hasOutput && !hasSent);
  }
}
