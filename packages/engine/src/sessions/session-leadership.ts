import type { ReplicaId } from '@grove/raft';
import type { SessionView } from '@grove/tree';
import { EntryKind, isMigrating, encodeMessage } from '@grove/wire';
import type { Context } from '../context';
import { NO_OWNER } from '../log/forwarder';
import { isClosing } from './closing-sessions';
import type { SessionReport } from './session-reports';
import { SessionExpiry } from './session-expiry';
import { SilenceReporter } from './silence-reporter';

/**
 * Maximum numbers of sessions and of ephemeral znodes that one session-expiry log entry may remove. The limits are needed because an entry
 * is applied without yielding to the event loop. The last session added to an entry may cause the entry to exceed the limit on ephemeral
 * znodes.
 */
const EXPIRED_PER_ENTRY = 100;
const EPHEMERALS_PER_ENTRY = 2_000;
/** If heartbeats are further apart, every report starts a round of its own. */
const ROUND_WAIT_MS_MAX = 100;

/**
 * Confirms and expires sessions during one term of this replica as leader. It uses the running clock, because a client could not have renewed
 * its session during a pause of the leader.
 */
export class SessionLeadership {
  private readonly expiry: SessionExpiry;
  /** Null until every entry committed before this term is applied. Only then does the leader know which sessions have ended. */
  private silence: SilenceReporter | null = null;
  /** All reports that were sent to this leader before this time have been read, as far as it can tell. */
  private readUpToMs: number;
  private hasEnded = false;
  private readonly heldReplies = new Map<ReplicaId, (isFollowed: boolean) => void>();

  constructor(
    private readonly context: Context,
    private readonly readyIndex: number,
  ) {
    this.readUpToMs = context.runningClock.nowMs();
    this.expiry = new SessionExpiry(this.readUpToMs);
  }

  end(): void {
    this.hasEnded = true;
  }

  /**
   * Gives an opened or attached session a full timeout. An expiry entry that is already in the log has no effect, because it refers to the
   * session's previous generation.
   */
  onStarted(sessionId: number, origin: ReplicaId): void {
    const session = this.context.tree.session(sessionId);
    if (this.silence === null || session === undefined || !this.canExpire(session)) return;
    this.silence.remove(sessionId);
    this.expiry.restart(sessionId, session.timeoutMs, origin, this.context.runningClock.nowMs());
  }

  onEnded(sessionId: number): void {
    this.silence?.remove(sessionId);
    this.expiry.remove(sessionId);
  }

  /** Suspends the timeouts of the imported sessions while their clients cannot connect, and starts them again in full afterwards. */
  onImportPhaseChanged(): void {
    this.context.tree.forEachSession((session) => {
      if (!this.canExpire(session)) this.onEnded(session.id);
      else if (session.zookeeperId !== null) this.onStarted(session.id, 0);
    });
  }

  /**
   * Records the sessions that a replica reports as active, and replies with those that are not confirmed. The replica dates a confirmation
   * to its report, so the reply needs a quorum that was still in this term at that date. Any later leader is then elected after that date,
   * and cannot expire the session sooner than one timeout after it. `hasQuorum` is true if the sender and this leader are such a quorum.
   * Otherwise, the reply waits for a heartbeat round that began after the report arrived.
   */
  takeReport(from: ReplicaId, { round, sessionIds, canWait = false }: SessionReport, hasQuorum: boolean): void {
    const silence = this.beginIfUpToDate();
    if (silence === null) return;
    const nowMs = this.context.runningClock.nowMs();
    this.expiry.onReport(from, nowMs);
    const { options, reporter, tree } = this.context;
    const refusedIds = sessionIds.filter((id) => isClosing(tree, id) || !this.expiry.touch(id, from, nowMs) || !silence.onActive(id));
    const index = reporter.acknowledgedIndex;
    const reply = (isFollowed = false): void => reporter.reply(from, round, refusedIds, index, isFollowed);
    const waits = canWait && options.heartbeatIntervalMs <= ROUND_WAIT_MS_MAX;
    this.replyWithHeartbeat(from);
    if (!hasQuorum) this.afterQuorumRound(reply, waits);
    else if (waits) this.heldReplies.set(from, reply);
    else reply();
  }

  /** Sends the reply that waits for the next heartbeat to this follower. */
  replyWithHeartbeat(to: ReplicaId): void {
    this.heldReplies.get(to)?.(true);
    this.heldReplies.delete(to);
  }

  private afterQuorumRound(callback: () => void, canWait: boolean): void {
    this.context.barrier.linearizable({
      needsNoState: true,
      canWait,
      onBarrier: () => {
        if (!this.hasEnded) callback();
      },
      isGone: () => this.hasEnded,
    });
  }

  /** Called periodically. If `hasReadReports` is false, the event loop was blocked and reports may still wait in the sockets. */
  poll(hasReadReports: boolean): void {
    const silence = this.beginIfUpToDate();
    if (silence === null) return;
    if (hasReadReports) {
      this.readUpToMs = this.context.runningClock.nowMs();
      this.expire();
    }
    silence.poll(this.readUpToMs);
  }

  /** Gives every session its timeout, less the time for which earlier leaders found it silent. */
  private beginIfUpToDate(): SilenceReporter | null {
    const { tree } = this.context;
    if (this.silence !== null || tree.appliedZxid < this.readyIndex) return this.silence;
    const silence = new SilenceReporter(this.context);
    const nowMs = this.context.runningClock.nowMs();
    this.readUpToMs = nowMs;
    tree.forEachSession((session) => {
      if (!this.canExpire(session)) return;
      const listed = this.context.ledger.sessions.get(session.id);
      const sinceMs = nowMs - (listed?.generation === session.generation ? listed.silentMs : 0);
      this.expiry.inherit(session.id, session.timeoutMs, sinceMs, nowMs);
      // A session's ID is the zxid at which it was opened.
      if (session.id <= this.readyIndex) silence.inherit(session.id, sinceMs);
    });
    this.silence = silence;
    return silence;
  }

  /** Returns false for an imported session during a migration in either direction. ZooKeeper decides when such a session ends. */
  private canExpire({ zookeeperId }: SessionView): boolean {
    return zookeeperId === null || !isMigrating(this.context.tree.imports.phase);
  }

  /** Proposes expiry entries for the sessions that have timed out. */
  private expire(): void {
    const due = this.expiry.due(this.readUpToMs);
    if (due.length === 0) return;
    this.context.host.observe.sessionsExpired(due.length);
    const { tree } = this.context;
    let sessionIds: number[] = [];
    let ephemerals = 0;
    for (const id of due) {
      sessionIds.push(id);
      ephemerals += tree.session(id)?.ephemeralCount ?? 0;
      if (sessionIds.length < EXPIRED_PER_ENTRY && ephemerals < EPHEMERALS_PER_ENTRY) continue;
      this.endExpired(sessionIds);
      sessionIds = [];
      ephemerals = 0;
    }
    if (sessionIds.length > 0) this.endExpired(sessionIds);
  }

  private endExpired(sessionIds: readonly number[]): void {
    const { tree } = this.context;
    const payload = encodeMessage('peer.SessionsExpired', {
      sessionIds,
      generations: sessionIds.map((id) => tree.session(id)?.generation ?? 0),
    });
    const entry = { kind: EntryKind.sessionExpire, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
    this.context.forwarder.addWithdrawable(NO_OWNER, 0, entry, payload);
  }
}
