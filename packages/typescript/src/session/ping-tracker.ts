import type { LivenessLimits } from './liveness-limits';

/** A pong that is late behind less data than this indicates a busy replica rather than a slow link. */
const TRANSFER_BYTES_MIN = 2_048;
/** Likewise for the requests that may be ahead of the ping, of which an unknown part has already arrived. */
const UPLOAD_BYTES_MIN = 16_384;
/** A replica has stalled if it sends nothing for this long after a ping. */
export const STALL_MS = 300;
/**
 * The share of the silence limit that a replica gets if it answered its last ping without a stall. An overloaded replica slows down first,
 * so sudden silence means a freeze, and leaving sooner leaves more of the 3 s (P13) for the attach.
 */
const SUDDEN_SILENCE_SHARE = 0.75;
/** The time for which the replica was already behind is deducted from the limit, down to this share of it. */
const SILENCE_SHARE_MIN = 0.25;

/** Tracks the pings of one connection, and derives from their pongs whether the replica is silent, slow to reach, or cut off. */
export class PingTracker {
  /** True if a request has been sent since the last ping. */
  hasSentRequest = false;
  lastPingAtMs: number;
  /** True from when a pong is late behind other data until a ping is answered on time. */
  isCongested = false;
  /** True if the replica responds promptly, but has not got a ping confirmed by the leader in time. */
  isUnconfirmed = false;
  /** How long the replica had been failing to keep up, according to its last pong. */
  replicaBehindMs = 0;
  /** When the replica last resumed after a stall. */
  private stalledAtMs = -Infinity;
  private wasResponsive = false;
  private lastId = 0;
  private lastProgressAtMs: number;
  /** The send times of the unanswered pings, oldest first. Their IDs are consecutive and end with `lastId`. */
  private readonly unanswered: number[] = [];
  /** The bytes received since the last pong, or since the oldest unanswered ping if that is later. */
  private bytesAhead = 0;
  /** The oldest answered ping that the leader may not have confirmed. */
  private awaited: { readonly sentAtMs: number; readonly answeredAtMs: number } | null = null;
  /** When a separate connection showed that the leader confirms the session, although `awaited` was unconfirmed. */
  private confirmedElsewhereAtMs = Infinity;

  constructor(startedAtMs: number) {
    this.lastPingAtMs = startedAtMs;
    this.lastProgressAtMs = startedAtMs;
  }

  get isWaiting(): boolean {
    return this.unanswered.length > 0;
  }

  private get silentSinceMs(): number {
    return Math.max(this.unanswered[0] ?? Infinity, this.lastProgressAtMs);
  }

  /** Records that a ping is sent, and returns its ID. */
  start(nowMs: number): number {
    if (!this.isWaiting) this.bytesAhead = 0;
    this.unanswered.push(nowMs);
    this.lastPingAtMs = nowMs;
    this.hasSentRequest = false;
    return ++this.lastId;
  }

  /** Records a received frame. Without `bytes`, records that a part of a large message has arrived. */
  onProgress(nowMs: number, bytes = TRANSFER_BYTES_MIN): void {
    if (nowMs - this.silentSinceMs >= STALL_MS) this.stalledAtMs = nowMs;
    this.lastProgressAtMs = nowMs;
    this.bytesAhead += bytes;
  }

  /** Returns when the next ping is due. It does not depend on the responses to earlier pings. */
  nextPingAtMs(limits: LivenessLimits, isInUse: boolean): number {
    const atMs = this.lastPingAtMs + (isInUse || this.hasSentRequest ? limits.activeIntervalMs : limits.idleIntervalMs);
    const decisiveAtMs = this.decisivePingAtMs(limits);
    return this.lastPingAtMs < decisiveAtMs ? Math.min(atMs, decisiveAtMs) : atMs;
  }

  /** Returns the time at which the replica counts as silent, or Infinity if no ping is outstanding. */
  silentAtMs(limits: LivenessLimits): number {
    return this.silentSinceMs + this.silenceLimitMs(limits);
  }

  silenceLimitMs({ silenceMs, isSilenceFixed }: LivenessLimits): number {
    if (isSilenceFixed) return silenceMs;
    const share = this.wasResponsive ? SUDDEN_SILENCE_SHARE : 1;
    return Math.max(silenceMs * share - this.replicaBehindMs, silenceMs * SILENCE_SHARE_MIN);
  }

  /** Returns true if the replica has stalled within the silence limit. Little of the time for a failover (P13) is then left. */
  hasStalled(nowMs: number, limits: LivenessLimits): boolean {
    return nowMs - this.silentSinceMs >= STALL_MS || nowMs - this.stalledAtMs < limits.silenceMs;
  }

  checkCongestion(nowMs: number, limits: LivenessLimits, inFlightBytes: number): void {
    const isLate = nowMs - (this.unanswered[0] ?? Infinity) >= limits.activeIntervalMs;
    if (isLate && (this.bytesAhead >= TRANSFER_BYTES_MIN || inFlightBytes >= UPLOAD_BYTES_MIN)) this.isCongested = true;
  }

  /** Removes the ping from the unanswered pings and returns its send time, or null if it is not among them. */
  takePing(id: number): number | null {
    const index = id - (this.lastId - this.unanswered.length + 1);
    const sentAtMs = this.unanswered[index];
    if (sentAtMs === undefined) return null;
    this.unanswered.splice(0, index + 1);
    this.bytesAhead = 0;
    return sentAtMs;
  }

  /** Evaluates a pong. Returns true if the replica cannot get the session confirmed although another replica can. */
  isCutOff(sentAtMs: number, confirmedMsAgo: number, nowMs: number, limits: LivenessLimits): boolean {
    const isPrompt = nowMs - sentAtMs < limits.activeIntervalMs;
    this.wasResponsive = nowMs - sentAtMs < STALL_MS;
    if (isPrompt) this.isCongested = false;
    const { awaited } = this;
    // The replica computed the age before `nowMs`, so a slow link can only make the confirmation look more recent here.
    if (awaited === null || nowMs - confirmedMsAgo >= awaited.sentAtMs) {
      this.awaited = { sentAtMs, answeredAtMs: nowMs };
      this.isUnconfirmed = false;
      this.confirmedElsewhereAtMs = Infinity;
      return false;
    }
    if (sentAtMs - awaited.answeredAtMs < limits.confirmationMs) return false;
    if (isPrompt) this.isUnconfirmed = true;
    return sentAtMs >= this.decisivePingAtMs(limits);
  }

  /** Records a confirmation, dated `confirmedAtMs`, that arrived on a separate connection. */
  onConfirmedElsewhere(confirmedAtMs: number, nowMs: number): void {
    if (this.isUnconfirmed && confirmedAtMs > (this.awaited?.answeredAtMs ?? Infinity))
      this.confirmedElsewhereAtMs = Math.min(this.confirmedElsewhereAtMs, nowMs);
  }

  /** After a stall of the whole cluster, the replicas resume at slightly different times, so this replica gets a little longer. */
  private decisivePingAtMs(limits: LivenessLimits): number {
    return this.confirmedElsewhereAtMs + limits.confirmationMs / 4;
  }
}
