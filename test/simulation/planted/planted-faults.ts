import { Engine, type EngineApi, type ClientSink, type SessionStream } from '@grove/engine';
import { LogStore } from '@grove/storage';
import { OperationField, SessionResponseBuilder, visitSessionRequest } from '@grove/wire';
import type { PlantedFault } from '../plan';
import {
  applyDuplicates,
  dropWatchEvents,
  expireActiveSessions,
  forgetQuotaBytes,
  forgetRequestIds,
  missSnapshotRows,
  readStale,
  skipOnResume,
  ignoreWatchAcls,
  trustOwnClock,
  skipHistorySync,
  keepPurgedSnapshots,
} from './planted-replica-faults';
import {
  announceUnsynced,
  commitEarlyAcrossTerms,
  commitEarlyDuringChange,
  commitEarlyWhileDamaged,
  commitEarlyWithAnyone,
  commitLate,
  countUnsyncedCopy,
  readBelowAnnounced,
} from './planted-early-commit-faults';
import {
  applyLateWrites,
  confirmSilentSessions,
  confirmWithoutQuorum,
  forgetBackoff,
  refuseWritesAfterPause,
  restartTimeouts,
} from './planted-overlap-faults';
import {
  countCopiesAsSources,
  keepNoOutvotedData,
  resendRejectedSnapshots,
  skipBackgroundVerification,
  skipSnapshotAudit,
  skipSnapshotConfirmation,
  skipSnapshotVerification,
} from './planted-divergence-faults';
import {
  applyAfterSync,
  dateLeaseOnArrival,
  evictZooKeeperClients,
  keepCutOffReplicas,
  renewWithoutApplying,
  waitForPongs,
} from './planted-timeliness-faults';
import { wrapJournalEarly, ignoreJournal } from './planted-journal-faults';
import { changeMembersEarly, forgetJointMajority, raftModuleExporting } from './planted-membership-faults';
import {
  acceptWritesWithoutLeader,
  ignoreDigests,
  acceptClones,
  ackMembershipEarly,
  forgetRemovedOrigins,
  ignoreFilters,
  keepRemovedWatches,
  leaveEphemerals,
  skipChildren,
  admitStrays,
} from './planted-session-faults';
import type { EngineFactory } from '../environment/simulated-replica';

/**
 * Inserts a deliberate bug, to verify that the simulation detects it. The product has no test hooks, so each bug is patched in from outside,
 * and fault-switch.ts removes it. Three bugs are not patches: `fsync-skipped` and `journal-write-lost` are options of the simulated disk
 * (see DiskPlan), and `answer-before-apply` is an engine subclass.
 */
export function plant(fault: PlantedFault): void {
  PLANTS[fault]?.();
}

const PLANTS: Readonly<Partial<Record<PlantedFault, () => void>>> = {
  'vote-forgotten': forgetVotes,
  'history-not-synced': skipHistorySync,
  'purge-keeps-snapshots': keepPurgedSnapshots,
  'older-term-committed': commitOlderTerms,
  'watch-event-dropped': dropWatchEvents,
  'write-applied-twice': applyDuplicates,
  'request-id-forgotten': forgetRequestIds,
  'heard-session-expired': expireActiveSessions,
  'linearizable-read-stale': readStale,
  'snapshot-row-missed': missSnapshotRows,
  'resume-skips-event': skipOnResume,
  'unreadable-event-told': ignoreWatchAcls,
  'quota-not-counted': forgetQuotaBytes,
  'page-skips-child': skipChildren,
  'watch-filter-ignored': ignoreFilters,
  'removed-watch-fires': keepRemovedWatches,
  'read-only-write-accepted': acceptWritesWithoutLeader,
  'close-leaves-ephemerals': leaveEphemerals,
  'digest-not-compared': ignoreDigests,
  'removed-origin-forgotten': forgetRemovedOrigins,
  'membership-told-early': ackMembershipEarly,
  'membership-changed-early': changeMembersEarly,
  'joint-majority-forgotten': forgetJointMajority,
  'stray-taken-in': admitStrays,
  'copy-counts': acceptClones,
  'journal-not-replayed': ignoreJournal,
  'journal-begins-again-early': wrapJournalEarly,
  'own-clock-trusted': trustOwnClock,
  'uncommitted-block-applied': countUnsyncedCopy,
  'unsynced-block-announced': announceUnsynced,
  'read-index-below-announced': () => {
    commitLate();
    readBelowAnnounced();
  },
  'early-commit-without-quorum': commitEarlyWithAnyone,
  'early-commit-during-change': commitEarlyDuringChange,
  'early-commit-while-damaged': commitEarlyWhileDamaged,
  'early-commit-across-terms': commitEarlyAcrossTerms,
  'late-write-applied': applyLateWrites,
  'paused-write-refused': refuseWritesAfterPause,
  'confirmed-without-quorum': confirmWithoutQuorum,
  'silent-session-confirmed': confirmSilentSessions,
  'timeout-restarted': restartTimeouts,
  'backoff-forgotten': forgetBackoff,
  'state-not-verified': skipBackgroundVerification,
  'snapshot-not-verified': skipSnapshotVerification,
  'rejected-snapshot-resent': resendRejectedSnapshots,
  'snapshot-not-confirmed': skipSnapshotConfirmation,
  'snapshot-not-audited': skipSnapshotAudit,
  'copy-counts-as-source': countCopiesAsSources,
  'outvoted-data-deleted': keepNoOutvotedData,
  'apply-waits-for-disk': applyAfterSync,
  'lease-ignores-applied': renewWithoutApplying,
  'lease-dated-on-arrival': dateLeaseOnArrival,
  'zookeeper-client-evicted': evictZooKeeperClients,
  'pong-behind-events': waitForPongs,
  'cut-off-replica-kept': keepCutOffReplicas,
};

export function engineFactory(fault: PlantedFault | null): EngineFactory {
  return fault === 'answer-before-apply'
    ? (options, ports) => new EarlyAckEngine(options, ports)
    : (options, ports) => new Engine(options, ports);
}

/** Makes replicas persist the term but not the vote, so that a restarted replica can vote again in the same term. */
function forgetVotes(): void {
  const persist = LogStore.prototype.persist;
  LogStore.prototype.persist = function (hardState, truncateFrom, blocks, done): void {
    persist.call(this, hardState === null ? null : { ...hardState, votedFor: null }, truncateFrom, blocks, done);
  };
}

/** The Raft state that the commit rule reads. */
interface CommitState {
  leading: { peers: Map<number, { match: number }> } | null;
  options: { id: number };
  persists: { durableIndex: number };
  reachedByQuorum(valueOf: (voter: number) => number): number;
  commitIndex: number;
}

/** Makes the leader commit any log block that is stored on a majority, including blocks of older terms (Raft figure 3.7). */
function commitOlderTerms(): void {
  const commit = raftModuleExporting('commit', 'advanceCommit');
  commit.advanceCommit = (core: CommitState): void => {
    const { leading } = core;
    if (leading === null) return;
    const onDisk = core.reachedByQuorum((voter) =>
      voter === core.options.id ? core.persists.durableIndex : (leading.peers.get(voter)?.match ?? 0),
    );
    core.commitIndex = Math.max(core.commitIndex, onDisk);
  };
}

/** A deliberately buggy engine that acknowledges each write on arrival, with a guessed zxid. */
class EarlyAckEngine extends Engine {
  override openStream(sink: ClientSink): SessionStream {
    const stream = super.openStream(sink);
    return {
      disconnected: () => stream.disconnected(),
      receive: (frame) => {
        const responses = new SessionResponseBuilder();
        const zxid = (this as EngineApi).status().appliedIndex + 1;
        visitSessionRequest(frame, {
          onOpen: () => {},
          onAttach: () => {},
          onAcknowledged: () => {},
          onPing: () => {},
          onRequest: (_frame, request) => {
            if (request.operationField === OperationField.setData) responses.failure(request.id, zxid, 0, '', 0);
          },
        });
        if (responses.byteLength > 0) sink.send(responses.take());
        stream.receive(frame);
      },
    };
  }
}
