import { EntryKind, encodeMessage, type SilentSessions } from '@grove/wire';
import type { Context } from '../context';

/**
 * The interval between lists doubles from the minimum to the maximum, so that even a short term counts for about half of its length. A
 * session is listed once it has been silent for the minimum.
 */
const LIST_INTERVAL_MS_MIN = 100;
const LIST_INTERVAL_MS_MAX = 1_000;
/**
 * Each silent session delays the next list by this long. That bounds the share of CPU time that lists take, and gives a large fleet time to
 * report before a new leader lists all of it.
 */
const LIST_DELAY_MS_PER_SESSION = 0.02;

const CLOCK_ENTRY = { kind: EntryKind.clock, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };

/**
 * Logs for how long the sessions that a leader has inherited remain silent, so that the next leader does not start counting again. Only the
 * time under a leader counts, because a client cannot renew its session without one.
 *
 * Invariant: a session is not confirmed while the log lists it, or may list it.
 */
export class SilenceReporter {
  /** The sessions that have not been active in this term, and when their silence began. */
  private readonly silentSinceMs = new Map<number, number>();
  /** Listed sessions that have become active, and wait for the entry that removes them from the list. */
  private readonly activeIds = new Set<number>();
  /** The sessions that the unapplied entry lists, or null if no entry is in flight. */
  private inFlight: ReadonlySet<number> | null = null;
  /** True until the first list of this term is applied. Other replicas may remember a list that this replica has lost. */
  private hasUnknownList = false;
  private listDueMs = 0;
  private listIntervalMs = LIST_INTERVAL_MS_MIN;

  constructor(private readonly context: Context) {}

  /** Adds a session that was opened in an earlier term. */
  inherit(sessionId: number, sinceMs: number): void {
    this.hasUnknownList = true;
    this.silentSinceMs.set(sessionId, sinceMs);
  }

  remove(sessionId: number): void {
    this.silentSinceMs.delete(sessionId);
  }

  /** Records activity of a session. Returns true if the session may be confirmed now. */
  onActive(sessionId: number): boolean {
    this.silentSinceMs.delete(sessionId);
    if (!this.context.ledger.sessions.has(sessionId) && this.inFlight?.has(sessionId) !== true) return !this.hasUnknownList;
    this.activeIds.add(sessionId);
    return false;
  }

  /** Logs the next entry if one is due. All activity up to `nowMs` must have been recorded. */
  poll(nowMs: number): void {
    if (this.inFlight !== null) return;
    if (this.hasUnknownList || (this.silentSinceMs.size > 0 && nowMs >= this.listDueMs)) this.logList(nowMs);
    else if (this.activeIds.size > 0) {
      this.log({ isComplete: false, sessionIds: [], generations: [], silentMs: [], activeSessionIds: [...this.activeIds] });
    }
  }

  private logList(nowMs: number): void {
    const { tree } = this.context;
    const silent = [...this.silentSinceMs].filter(([, sinceMs]) => nowMs - sinceMs >= LIST_INTERVAL_MS_MIN);
    this.listDueMs = nowMs + this.listIntervalMs + this.silentSinceMs.size * LIST_DELAY_MS_PER_SESSION;
    this.listIntervalMs = Math.min(2 * this.listIntervalMs, LIST_INTERVAL_MS_MAX);
    this.log({
      isComplete: true,
      sessionIds: silent.map(([id]) => id),
      generations: silent.map(([id]) => tree.session(id)?.generation ?? 0),
      silentMs: silent.map(([, sinceMs]) => Math.floor(nowMs - sinceMs)),
      activeSessionIds: [],
    });
  }

  private log(payload: SilentSessions): void {
    this.activeIds.clear();
    this.inFlight = new Set(payload.sessionIds);
    const onApplied = (): void => {
      this.inFlight = null;
      this.hasUnknownList = false;
    };
    // An outcome is unknown only after a snapshot is installed, which ends this replica's term as leader.
    this.context.forwarder.addWithdrawable(
      { onApplied, onOutcomeUnknown: () => undefined },
      0,
      CLOCK_ENTRY,
      encodeMessage('peer.SilentSessions', payload),
    );
  }
}
