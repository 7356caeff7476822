import { ReadBarrier } from '@grove/engine/internal/reads/read-barrier';
import { SessionExpiry } from '@grove/engine/internal/sessions/session-expiry';
import { HistoryRecorder } from '@grove/engine/internal/history/history-recorder';
import { VoterClocks } from '@grove/engine/internal/log/voter-clocks';
import { SnapshotStore } from '@grove/storage';
import { Tree, WatchTable, type EntryView, type Outcome } from '@grove/tree';
import { ChangeHistory } from '@grove/tree/internal/state/change-history';
import { QuotaTable } from '@grove/tree/internal/state/quota-table';
import { RequestIds } from '@grove/tree/internal/state/request-ids';
import { RowWriter } from '@grove/tree/internal/snapshot/row-writer';
import { EntryKind } from '@grove/wire';
import type { Context } from '@grove/engine/internal/context';

/** This file patches deliberate bugs into the compiled tree, session and watch modules, to verify that the simulation detects them. */

/** The deliberate bugs that lose data drop one out of every `DROPPED_ONE_IN` watch events or snapshot records. */
const DROPPED_ONE_IN = 25;

export function dropWatchEvents(): void {
  const { onChange } = WatchTable.prototype;
  let eventCount = 0;
  WatchTable.prototype.onChange = function (change, emit, isSpent): boolean {
    const lossyEmit = (...[watcher, type, path, requestedValues]: Parameters<typeof emit>): void => {
      if (++eventCount % DROPPED_ONE_IN !== 0) emit(watcher, type, path, requestedValues);
    };
    return onChange.call(this, change, lossyEmit, isSpent);
  };
}

interface TreeInternals {
  readonly state: { readonly sessions: { get(id: number): { readonly lastSequence: number } | undefined } };
  applyWrite(zxid: number, entry: EntryView, outcome: Outcome): void;
}

/** Deliberate bug: a duplicate session write is applied again before its original response is returned. */
export function applyDuplicates(): void {
  const prototype = Tree.prototype as unknown as TreeInternals;
  const { applyWrite } = prototype;
  prototype.applyWrite = function (zxid, entry, outcome): void {
    const session = this.state.sessions.get(entry.sessionId);
    if (entry.kind === EntryKind.command && entry.sequence > 0 && session !== undefined && entry.sequence <= session.lastSequence) {
      applyWrite.call(this, zxid, { ...entry, sequence: 0 }, { ...outcome });
    }
    applyWrite.call(this, zxid, entry, outcome);
  };
}

/** Deliberate bug: a snapshot does not wait for the history, so a restart from that snapshot leaves a gap. */
export function skipHistorySync(): void {
  HistoryRecorder.prototype.sync = (proceed) => proceed();
}

export function keepPurgedSnapshots(): void {
  SnapshotStore.prototype.eraseBefore = (_index, done) => done(null, true);
}

export function forgetRequestIds(): void {
  RequestIds.prototype.find = () => false;
}

/** Deliberate bug: the leader ignores all session activity except an attach, so active sessions expire. */
export function expireActiveSessions(): void {
  SessionExpiry.prototype.touch = (): boolean => true;
}

/** Deliberate bug: linearizable reads are served from local state. */
export function readStale(): void {
  ReadBarrier.prototype.linearizable = function (waiter): void {
    this.atLeast(0, waiter);
  };
}

export function missSnapshotRows(): void {
  const write = RowWriter.prototype.row;
  let rows = 0;
  RowWriter.prototype.row = function (store, row): void {
    if (++rows % DROPPED_ONE_IN !== 0) write.call(this, store, row);
  };
}

/** Deliberate bug: one change is skipped when a watch resumes from its cursor. */
export function skipOnResume(): void {
  const { positionAfter } = ChangeHistory.prototype;
  ChangeHistory.prototype.positionAfter = function (zxid, ordinal): number {
    return Math.min(this.nextPosition, positionAfter.call(this, zxid, ordinal) + 1);
  };
}

/** Deliberate bug: the leader trusts its own clock and ignores the other voters' clocks. */
export function trustOwnClock(): void {
  VoterClocks.prototype.evidence = function () {
    const { clock } = (this as unknown as { context: Context }).context;
    return { type: 'confirmed', wallMs: clock.wallMs() };
  };
}

export function ignoreWatchAcls(): void {
  Tree.prototype.mayRead = () => true;
}

export function forgetQuotaBytes(): void {
  QuotaTable.prototype.bytesOf = () => 0;
}
