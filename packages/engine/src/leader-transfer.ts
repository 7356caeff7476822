import { votersOf } from '@grove/raft';
import type { ReplicaId } from '@grove/raft';
import { ErrorCode } from '@grove/wire';
import type { LiveReplica } from './live-replica';
import type { Clock, EngineOptions, SessionResult } from './ports';

const LOOK_EVERY_MS = 10;
/** Deadline for a transfer, in election timeouts. It covers the transfer and a new election if the target fails. */
const PATIENCE = 3;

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
    refuse(ErrorCode.BADARGUMENTS, leader === null ? 'there is no leader' : `replica ${leader} leads: ask it`);
    return;
  }
  const others = votersOf(live.consensus.raft.config).filter((voter) => voter !== replica);
  if (to === replica) {
    done({ ok: true, value: replica });
    return;
  }
  if (to === null ? others.length === 0 : !others.includes(to)) {
    refuse(ErrorCode.BADARGUMENTS, `${to === null ? 'there is no other voter' : `replica ${to} is no voter`} that could lead`);
    return;
  }
  const deadlineMs = clock.nowMs() + PATIENCE * electionTimeoutMsMax;
  live.consensus.step({ type: 'transferLeadership', to });
  const look = (): void => {
    const leader = live.leaderKnown;
    if (leader !== null && leader !== replica) done({ ok: true, value: leader });
    else if (clock.nowMs() < deadlineMs) clock.setTimer(LOOK_EVERY_MS, look);
    else
      refuse(
        ErrorCode.OPERATIONTIMEOUT,
        `nobody took over in time: ${leader === replica ? 'this replica leads on' : 'an election is under way'}`,
      );
  };
  look();
}
