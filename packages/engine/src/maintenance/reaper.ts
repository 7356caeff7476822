import { EntryKind, encodeMessage } from '@grove/wire';
import type { Context } from '../context';
import type { EntryOwner } from '../log/forwarder';

/** Maximum deletions per entry, to bound the work in one tick. */
const ZNODES_PER_ENTRY = 1000;
/** The least time between the starts of two scans, so that TTL znodes that expire close together share one. */
const SCAN_GAP_MS = 500;

/**
 * Deletes expired TTL znodes and empty containers. The leader scans for TTL znodes when the earliest one is due, and for containers at an
 * interval. It proposes their deletion, and each znode is checked again when the entry is applied.
 * Pending proposals are withdrawn if leadership is lost.
 *
 * Expiry is based on log time (the timestamps of log entries). A wrong wall clock cannot advance log time by much (see `log-clock.ts`). Log
 * time advances only with writes, so each scan starts by logging an entry that advances it.
 */
export class Reaper implements EntryOwner {
  private phase: 'off' | 'resting' | 'proposed' | 'looking' = 'off';
  private dueMs = 0;
  private scannedMs = -Infinity;
  private withContainers = false;

  constructor(private readonly context: Context) {}

  get isScanning(): boolean {
    return this.phase === 'looking';
  }

  beginLeading(): void {
    this.phase = 'resting';
    this.dueMs = this.context.nowMs() + this.context.options.reapIntervalMs;
  }

  endLeading(): void {
    this.phase = 'off';
  }

  /** Called periodically. Performs one step of a scan. */
  poll(): void {
    const { logClock, options, tree } = this.context;
    if (this.phase === 'resting') {
      const nowMs = this.context.nowMs();
      const isTtlDue = tree.nextExpiryMs < (logClock.estimateMs() ?? Infinity) && nowMs - this.scannedMs >= SCAN_GAP_MS;
      this.withContainers = nowMs >= this.dueMs;
      if (this.withContainers) this.dueMs = nowMs + options.reapIntervalMs;
      else if (!isTtlDue) return;
      this.scannedMs = nowMs;
      this.propose(EntryKind.clock, EMPTY);
    } else if (this.phase === 'looking') {
      const znodes = tree.reapable(tree.lastTimeMs, ZNODES_PER_ENTRY, this.withContainers);
      if (znodes.length > 0) this.propose(EntryKind.reap, encodeMessage('peer.ZnodesReaped', { znodes }));
      else if (!tree.reapPassPending) this.phase = 'resting';
    }
  }

  /** Continues the scan after the scan's previous log entry is applied. That entry either advanced the log time or deleted znodes. */
  onApplied(): void {
    if (this.phase === 'proposed') this.phase = 'looking';
  }

  onOutcomeUnknown(): void {
    if (this.phase === 'proposed') this.phase = 'resting';
  }

  private propose(kind: number, payload: Uint8Array): void {
    this.phase = 'proposed';
    const entry = { kind, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
    this.context.forwarder.addWithdrawable(this, 0, entry, payload);
  }
}

const EMPTY = new Uint8Array(0);
