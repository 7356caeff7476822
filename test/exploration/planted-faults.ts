import type { Message } from '@grove/raft';
import { announceUnsynced, readBelowAnnounced } from '../simulation/planted/planted-early-commit-faults';
import { forgetJointMajority, raftModuleExporting } from '../simulation/planted/planted-membership-faults';

interface PlantedFault {
  /** Small bounds in which the fault shows. */
  readonly bounds: string;
  /** Patches the compiled Raft modules until the process exits. */
  readonly plant: () => void;
}

/** Deliberate bugs, which verify that the exploration detects them. */
export const PLANTED_FAULTS: Readonly<Record<string, PlantedFault>> = {
  'repaired-too-early': { bounds: 'damage', plant: repairAtCommitIndex },
  'vote-forgotten': { bounds: 'coldStart elections=2', plant: forgetVotes },
  'read-unconfirmed': { bounds: 'reads=1 elections=1', plant: skipReadConfirmation },
  'read-index-below-announced': { bounds: 'writes=1 reads=1 earlyCommit', plant: readBelowAnnounced },
  'unsynced-announced': { bounds: 'writes=1 earlyCommit slowDisks=1', plant: announceUnsynced },
  'joint-majority-forgotten': { bounds: 'changes=1', plant: forgetJointMajority },
};

/** A damaged log counts as repaired at the commit index of any append, wherever the leader's log ends. */
function repairAtCommitIndex(): void {
  raftModuleExporting('commit', 'indexToAnnounce').indexToAnnounce = (_: unknown, progress: { announcedIndex: number }) =>
    progress.announcedIndex;
  raftModuleExporting('commit', 'learnRepairTarget').learnRepairTarget = (
    following: { learnedCommit: number; leaderEnd: number },
    { commitIndex, announcedIndex = 0 }: Extract<Message, { type: 'append' }>,
  ): void => {
    following.learnedCommit = Math.max(commitIndex, announcedIndex);
    following.leaderEnd = following.learnedCommit;
  };
}

/** A replica does not record its vote. */
function forgetVotes(): void {
  (raftModuleExporting('core', 'Core').Core as { prototype: { vote: () => void } }).prototype.vote = () => undefined;
}

/** The leader serves a read without waiting for a quorum to answer a heartbeat round. */
function skipReadConfirmation(): void {
  raftModuleExporting('heartbeat', 'confirmedRound').confirmedRound = () => Infinity;
}
