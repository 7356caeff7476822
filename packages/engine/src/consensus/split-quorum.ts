import type { Raft, ReplicaId } from '@grove/raft';
import type { PeerProgress } from '@grove/wire';
import { FORWARD_DELAY_MS_MIN, type ProgressExchange } from './progress-exchange';

/** What the leader had received from a voter when a period began. */
interface Received {
  readonly id: ReplicaId;
  readonly report: PeerProgress | undefined;
  readonly bytes: number;
}

/**
 * Detects a leader that gets only heartbeat replies from some voters and only acknowledgements from others. It passes the quorum check and
 * commits, but none of those voters can serve clients, and together they may be a healthy majority (P13). The voter that is
 * asked to campaign checks that.
 */
export class SplitQuorum {
  private period = { sinceMs: 0, term: 0, commitIndex: 0, voters: [] as readonly Received[] };

  constructor(
    private readonly raft: Pick<Raft, 'term' | 'commitIndex' | 'config' | 'timeoutFactor' | 'matchIndexOf'>,
    private readonly progress: Pick<ProgressExchange, 'forwardsOf' | 'lastReportOf'>,
    private readonly replica: number,
    private readonly periodMs: number,
  ) {}

  /** Called periodically on the leader. If the quorum is split, returns a voter that still replies, and so can be asked to campaign. */
  poll(nowMs: number): ReplicaId | undefined {
    const { raft, progress, period } = this;
    if (raft.term === period.term && nowMs - period.sinceMs < raft.timeoutFactor * this.periodMs) return undefined;
    const voters = raft.config.members
      .filter(({ id, voter }) => voter && id !== this.replica)
      .map(({ id }) => ({ id, report: progress.lastReportOf(id), bytes: progress.forwardsOf(id).bytes }));
    this.period = { sinceMs: nowMs, term: raft.term, commitIndex: raft.commitIndex, voters };
    if (raft.term !== period.term) return undefined;
    // An older version sends no reports.
    const replying = period.voters.filter(({ id, report }) => report === undefined || progress.lastReportOf(id) !== report);
    if (replying.length === period.voters.length) return undefined;
    const stuck = replying.filter(({ id, bytes }) => {
      const forwards = progress.forwardsOf(id);
      return forwards.bytes === bytes && (raft.matchIndexOf(id) < period.commitIndex || forwards.delayMs >= FORWARD_DELAY_MS_MIN);
    });
    const workingVoters = 1 + replying.length - stuck.length;
    return 2 * workingVoters > period.voters.length + 1 ? undefined : stuck[0]?.id;
  }
}
