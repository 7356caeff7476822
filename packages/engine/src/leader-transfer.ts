import { votersOf } from '@grove/raft';
import type { ReplicaId } from '@grove/raft';
import { ErrorCode } from '@grove/wire';
import type { LiveReplica } from './live-replica';
import type { SessionResult } from './api';
import type { EngineOptions } from './options';
import type { Clock } from './ports';

const POLL_INTERVAL_MS = 10;
/**
 * Deadline for a leadership transfer, as a multiple of the election timeout. It leaves time for the transfer, and for a new election if the
 * target replica fails.
 */
const DEADLINE_ELECTION_TIMEOUTS = 3;

/** Transfers leadership and passes the new leader to `done`. If `to` is null, the most up-to-date voter is chosen. */
export function transferLeadership(
  live: LiveReplica | null,
  to: ReplicaId | null,
  options: EngineOptions,
  clock: Clock,
  done: (result: SessionResult<ReplicaId>) => void,
): void {
  const { replica, electionTimeoutMsMax } = options;
  const refuse = (code: number, message: string): void => {
    done({ ok: false, code, message });
  };
  if (live?.leaderKnown !== replica) {
    const leader = live?.leaderKnown ?? null;
    refuse(
      ErrorCode.BADARGUMENTS,
      leader === null ? 'there is no leader' : `replica ${replica} is not the leader; send the request to replica ${leader}`,
    );
    return;
  }
  const others = votersOf(live.consensus.raft.config).filter((voter) => voter !== replica);
  if (to === replica) {
    done({ ok: true, value: replica });
    return;
  }
  if (to === null ? others.length === 0 : !others.includes(to)) {
    refuse(
      ErrorCode.BADARGUMENTS,
      `cannot transfer leadership: ${to === null ? 'there is no other voter' : `replica ${to} is not a voter`}`,
    );
    return;
  }
  const deadlineMs = clock.nowMs() + DEADLINE_ELECTION_TIMEOUTS * electionTimeoutMsMax;
  live.consensus.step({ type: 'transferLeadership', to });
  const obstacle = (): string => {
    const responds = (to === null ? others : [to]).some((voter) => live.consensus.raft.isPeerActive(voter));
    if (to === null) return responds ? 'no other voter took over in time' : 'no other voter responded';
    return `replica ${to} ${responds ? 'did not take over in time' : 'did not respond'}`;
  };
  const poll = (): void => {
    const leader = live.leaderKnown;
    if (leader !== null && leader !== replica) done({ ok: true, value: leader });
    else if (clock.nowMs() < deadlineMs) clock.setTimer(POLL_INTERVAL_MS, poll);
    else {
      const state = leader === replica ? `${obstacle()}, so replica ${replica} is still the leader` : 'an election is in progress';
      refuse(ErrorCode.OPERATIONTIMEOUT, `leadership transfer timed out: ${state}`);
    }
  };
  poll();
}
