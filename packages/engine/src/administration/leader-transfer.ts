import type { ReplicaId } from '@grove/raft';
import { ErrorCode } from '@grove/wire';
import type { SessionResult } from '../api';
import type { Context } from '../context';

const POLL_INTERVAL_MS = 10;
/**
 * Deadline for a leadership transfer, as a multiple of the election timeout. It leaves time for the transfer, and for a new election if the
 * target replica fails.
 */
const DEADLINE_ELECTION_TIMEOUTS = 3;
/** Maximum wait for a leadership transfer during graceful shutdown. */
const SHUTDOWN_TRANSFER_MS_MAX = 1000;

/** Transfers leadership and passes the new leader to `done`. If `to` is null, the most up-to-date voter is chosen. */
export function transferLeadership(context: Context | null, to: ReplicaId | null, done: (result: SessionResult<ReplicaId>) => void): void {
  const refuse = (code: number, message: string): void => {
    done({ ok: false, code, message });
  };
  if (context === null || context.leader.id === null) {
    refuse(ErrorCode.BADARGUMENTS, 'there is no leader');
    return;
  }
  const { clock, options, replica } = context;
  if (context.leader.id !== replica) {
    refuse(ErrorCode.BADARGUMENTS, `replica ${replica} is not the leader; send the request to replica ${context.leader.id}`);
    return;
  }
  const others = context.voters.filter((voter) => voter !== replica);
  if (to === replica) {
    done({ ok: true, value: replica });
    return;
  }
  if (to === null ? others.length === 0 : !others.includes(to)) {
    refuse(
      ErrorCode.BADARGUMENTS,
      `cannot transfer leadership: ${to === null ? 'there is no other voter' : `replica ${to} is not a voter`}; \`grove member list\` shows the IDs and roles`,
    );
    return;
  }
  const deadlineMs = clock.nowMs() + DEADLINE_ELECTION_TIMEOUTS * options.electionTimeoutMsMax;
  context.step({ type: 'transferLeadership', to });
  const obstacle = (): string => {
    const responds = (to === null ? others : [to]).some((voter) => context.raft.isPeerActive(voter));
    if (to === null) return responds ? 'no other voter took over in time' : 'no other voter responded';
    return `replica ${to} ${responds ? 'did not take over in time' : 'did not respond'}`;
  };
  awaitOtherLeader(context, deadlineMs, (leader) => {
    if (leader !== null && leader !== replica) done({ ok: true, value: leader });
    else {
      const state = leader === replica ? `${obstacle()}, so replica ${replica} is still the leader` : 'an election is in progress';
      refuse(ErrorCode.OPERATIONTIMEOUT, `leadership transfer timed out: ${state}`);
    }
  });
}

/** Transfers leadership before a graceful shutdown, if this replica leads other voters. Calls `done` even if the transfer fails. */
export function transferLeadershipAtShutdown(context: Context, done: () => void): void {
  if (context.raft.role !== 'leader' || context.voters.length < 2) {
    done();
    return;
  }
  const { clock } = context;
  const deadlineMs = clock.nowMs() + SHUTDOWN_TRANSFER_MS_MAX;
  context.step({ type: 'transferLeadership', to: context.preference.successorAtShutdown(clock.nowMs()) });
  awaitOtherLeader(context, deadlineMs, done);
}

/** Passes the known leader to `done` as soon as it is another replica, or at the deadline. */
function awaitOtherLeader(context: Context, deadlineMs: number, done: (leader: ReplicaId | null) => void): void {
  const { clock, replica } = context;
  const leader = context.leader.id;
  if ((leader !== null && leader !== replica) || clock.nowMs() >= deadlineMs) done(leader);
  else clock.setTimer(POLL_INTERVAL_MS, () => awaitOtherLeader(context, deadlineMs, done));
}
