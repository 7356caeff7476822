import type { Message, ReplicaId } from '@grove/raft';
import type { Context } from '../context';

/** Maximum difference between clocks that are considered to agree. */
export const CLOCK_TOLERANCE_MS = 2_000;
/**
 * Maximum age of a peer's clock reading. Peers report their clocks with every heartbeat reply, so an older reading means that the peer is
 * down.
 */
const READING_MS_MAX = 3_000;
/** A reading is ignored if its request was sent longer ago than this, because a delay makes a correct clock look slow. */
const ROUND_TRIP_MS_MAX = 1_500;
/** Minimum interval between the requests whose send times are recorded. */
const REQUEST_SPACING_MS = 250;

/** The current time according to the voters' wall clocks. */
export type ClockEvidence =
  /** The clocks of a majority of voters, including this replica, agree with this replica's clock. */
  | { readonly type: 'confirmed'; readonly wallMs: number }
  /**
   * The clocks disagree. If a majority of the clocks is correct, the true time is between `minMs` and `maxMs`. `isComplete` is true if
   * every voter has reported its clock.
   */
  | { readonly type: 'disputed'; readonly minMs: number; readonly maxMs: number; readonly isComplete: boolean }
  /**
   * Fewer than a majority of the voters have reported their clocks, for example because the peers run a version that does not send clock
   * readings.
   */
  | { readonly type: 'unverified'; readonly wallMs: number };

/** The wall clocks of the voters, as reported in replies to votes and heartbeats. */
export class VoterClocks {
  private readonly readings = new Map<ReplicaId, { wallMs: number; receivedMs: number }>();
  /** Recent requests for readings, oldest first. A vote request counts as round 0 of its term. */
  private requests: { readonly term: number; readonly round: number; readonly sentMs: number }[] = [];

  constructor(private readonly context: Context) {}

  /** Called before a vote request or a heartbeat is sent. */
  onRequest(request: Message): void {
    const round = roundOf(request);
    if (round === null) return;
    const { term } = request;
    const sentMs = this.context.nowMs();
    const last = this.requests.at(-1);
    if (last?.term === term && (round <= last.round || sentMs - last.sentMs < REQUEST_SPACING_MS)) return;
    this.requests = [...this.requests.filter((each) => sentMs - each.sentMs <= ROUND_TRIP_MS_MAX), { term, round, sentMs }];
  }

  record(peer: ReplicaId, reply: Message, wallMs: number): void {
    const round = roundOf(reply);
    const receivedMs = this.context.nowMs();
    if (round === null) return;
    const isRecent = this.requests.some(
      (each) => each.term === reply.term && each.round <= round && receivedMs - each.sentMs <= ROUND_TRIP_MS_MAX,
    );
    if (isRecent) this.readings.set(peer, { wallMs, receivedMs });
  }

  evidence(nowMs: number): ClockEvidence {
    const wallMs = this.context.clock.wallMs();
    const voters = this.context.voters;
    const majority = (voters.length >> 1) + 1;
    const times: number[] = [];
    let agreeing = 0;
    for (const voter of voters) {
      const timeMs = voter === this.context.replica ? wallMs : this.timeOf(voter, nowMs);
      if (timeMs === null) continue;
      if (Math.abs(timeMs - wallMs) <= CLOCK_TOLERANCE_MS) agreeing += 1;
      if (agreeing >= majority) return { type: 'confirmed', wallMs };
      times.push(timeMs);
    }
    times.sort((one, other) => one - other);
    // If most clocks are correct, any majority of the readings contains a correct reading. This gives both a lower and an upper bound for
    // the true time.
    const minMs = times[times.length - majority];
    const maxMs = times[majority - 1];
    if (minMs === undefined || maxMs === undefined) return { type: 'unverified', wallMs };
    return { type: 'disputed', minMs, maxMs, isComplete: times.length === voters.length };
  }

  private timeOf(peer: ReplicaId, nowMs: number): number | null {
    const reading = this.readings.get(peer);
    if (reading === undefined || nowMs - reading.receivedMs > READING_MS_MAX) return null;
    return reading.wallMs + (nowMs - reading.receivedMs);
  }
}

/** Returns null for a pre-vote, which can be repeated within a term, and for a commit notice, which gets no reply. */
function roundOf(message: Message): number | null {
  if (message.type === 'vote' || message.type === 'voteReply') return message.preVote ? null : 0;
  return (message.type === 'heartbeat' || message.type === 'heartbeatReply') && message.round !== 0 ? message.round : null;
}
