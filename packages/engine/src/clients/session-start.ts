import { importedSecretHash } from '@grove/tree';
import type { Outcome } from '@grove/tree';
import { EntryKind, ErrorCode, encodeSessionAttached, encodeSessionOpened, isMigrating } from '@grove/wire';
import { identityName } from '../fairness/identity-name';
import type { EntryOwner } from '../log/forwarder';
import type { BarrierWaiter } from '../reads/read-barrier';
import type { ClientConnection } from './connection-roles';
import type { SessionServices } from './session-services';

/** Request IDs of the log entries that open or attach a session. They are negative so that they cannot collide with client request IDs. */
const OPEN_REQUEST = -1;
const ATTACH_REQUEST = -2;

const EMPTY = new Uint8Array(0);

/** The session details returned to the client. */
export interface StartedSession {
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
  readonly timeoutMs: number;
  readonly generation: number;
  readonly lastSequence: number;
  readonly zxid: number;
  readonly replica: number;
  readonly readOnly: boolean;
}

/**
 * Starts a stream's session by logging an open or attach entry. If there is no leader, it can instead start a read-only session from local
 * state.
 */
export class SessionStart {
  /** When the open or attach entry was forwarded. */
  requestedAtMs = 0;
  /** The secret of the session being opened. */
  private secret: Uint8Array = EMPTY;
  /** The secret hash that the session being attached must have. */
  private attachedHash: Uint8Array = EMPTY;
  /** True if the session being attached was imported from ZooKeeper. */
  private isImported = false;
  /** ID of the session being attached, or 0 if a new session is being opened. */
  private attachedId = 0;
  private requestedTimeoutMs = 0;
  private lastZxidSeen = 0;
  /**
   * The number that the forwarder assigned to the open or attach entry, which is needed to withdraw it. 0 if there is no entry to withdraw.
   */
  private number = 0;
  /** Removes this session from the count of sessions that are being opened. Null if it is not counted. */
  private endOpening: (() => void) | null = null;

  constructor(
    private readonly host: SessionServices,
    private readonly connection: ClientConnection & EntryOwner,
  ) {}

  open(timeoutMs: number, identities: readonly string[]): void {
    this.secret = this.host.newSecret();
    this.requestedTimeoutMs = timeoutMs;
    const payload = encodeSessionOpened({
      timeoutMs: this.host.negotiateTimeoutMs(timeoutMs),
      secretHash: this.host.hashSecret(this.secret),
      identities,
    });
    this.endOpening = this.host.sessionCounts.beginOpening(identityName(identities));
    this.forward(EntryKind.sessionOpen, OPEN_REQUEST, payload);
  }

  attach(sessionId: number, secret: Uint8Array, lastZxidSeen: number, identities: readonly string[]): void {
    this.attachByHash(sessionId, this.host.hashSecret(secret), lastZxidSeen, identities);
  }

  /** Attaches to a session that was imported from ZooKeeper. The caller must have checked ZooKeeper's password. */
  attachImported(zookeeperId: bigint, lastZxidSeen: number, identities: readonly string[]): void {
    this.isImported = true;
    const attach = (): boolean => {
      const { imports } = this.host.tree();
      const session = imports.phase === 'finished' ? imports.sessionOf(zookeeperId) : undefined;
      if (session !== undefined) this.attachByHash(session.id, importedSecretHash(zookeeperId), lastZxidSeen, identities);
      return session !== undefined;
    };
    if (attach()) return;
    // Catch up with the leader first, because expiry is final and this replica may not have applied the whole import yet.
    this.host.barrier.linearizable({
      onBarrier: () => {
        if (!this.connection.isStarting || attach()) return;
        if (isMigrating(this.host.tree().imports.phase)) this.connection.end(ErrorCode.CONNECTIONLOSS, 'the migration has not finished');
        else this.connection.end(ErrorCode.SESSIONEXPIRED, 'session not found');
      },
      isGone: () => !this.connection.isStarting,
    });
  }

  private attachByHash(sessionId: number, secretHash: Uint8Array, lastZxidSeen: number, identities: readonly string[]): void {
    this.attachedId = sessionId;
    this.attachedHash = secretHash;
    this.lastZxidSeen = lastZxidSeen;
    const forward = (): void => {
      const { superuser } = this.host;
      // Include the session's current generation, so that this attach has no effect if the client abandons it and a newer attach is applied
      // first.
      const generation = this.host.tree().session(sessionId)?.generation ?? 0;
      const payload = encodeSessionAttached({ sessionId, secretHash, identities, superuser, generation });
      this.forward(EntryKind.sessionAttach, ATTACH_REQUEST, payload);
    };
    // An attach renews the session, so a removed user or an expired token must be rejected before the entry is logged.
    const refusal = (): string | null => {
      const reason = this.host.logins.renewalRefusalOf(sessionId, identities);
      return reason !== null && this.host.tree().sessionSecretMatches(sessionId, secretHash) ? reason : null;
    };
    if (lastZxidSeen <= this.host.tree().appliedZxid && refusal() === null) {
      forward();
      return;
    }
    // Catch up with the leader first. The client may have seen a newer zxid, and a rejection is final, so it must not be based on stale
    // state.
    const waiter: BarrierWaiter = {
      onBarrier: () => {
        if (!this.connection.isStarting) return;
        const reason = refusal();
        if (lastZxidSeen > this.host.tree().appliedZxid) {
          this.connection.end(
            ErrorCode.BADARGUMENTS,
            `the cluster has not reached zxid ${lastZxidSeen}, which the client reports having seen`,
          );
        } else if (reason !== null) {
          this.host.logins.record('login', { sessionId, identities }, ErrorCode.AUTHFAILED);
          this.connection.end(ErrorCode.AUTHFAILED, reason);
        } else {
          forward();
        }
      },
      isGone: () => !this.connection.isStarting,
    };
    this.host.barrier.linearizable(waiter);
  }

  /**
   * Forwards the open or attach entry in a way that allows withdrawing it later. If the client moves to another replica, an attach that was
   * not withdrawn could arrive late and move the session back to a closed connection.
   */
  private forward(kind: number, requestId: number, payload: Uint8Array): void {
    this.requestedAtMs = this.host.nowMs();
    const entry = { kind, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
    this.number = this.host.forwarder.addWithdrawable(this.connection, requestId, entry, payload, 'owner');
  }

  withdraw(): void {
    this.opened();
    if (this.number !== 0) this.host.forwarder.withdrawEntry(this.number);
    this.number = 0;
  }

  /** Removes this session from the count of sessions that are being opened, whether or not the session was created. */
  private opened(): void {
    this.endOpening?.();
    this.endOpening = null;
  }

  /**
   * Starts a read-only session from local state; nothing is logged or confirmed. Returns null if the secret is wrong or the client has seen
   * a newer zxid. `identities` are those of the connection.
   */
  readOnly(identities: readonly string[]): StartedSession | null {
    const tree = this.host.tree();
    if (this.lastZxidSeen > tree.appliedZxid) return null;
    if (this.attachedId !== 0 && !tree.sessionSecretMatches(this.attachedId, this.attachedHash)) return null;
    const session = this.attachedId === 0 ? undefined : tree.session(this.attachedId);
    // An imported session's password is guessable, so a connection must not inherit the identities of an earlier one. Only a logged attach
    // removes them.
    if (this.isImported && session?.identities.every((identity) => identities.includes(identity)) !== true) return null;
    this.withdraw();
    this.secret = EMPTY;
    return {
      sessionId: this.attachedId,
      sessionSecret: EMPTY,
      timeoutMs: session?.timeoutMs ?? this.host.negotiateTimeoutMs(this.requestedTimeoutMs),
      generation: session?.generation ?? 0,
      lastSequence: session?.lastSequence ?? 0,
      zxid: tree.appliedZxid,
      replica: this.host.replica,
      readOnly: true,
    };
  }

  /** Handles the applied open or attach entry. Returns null if no session was started; on failure it also ends the stream. */
  applied(requestId: number, zxid: number, outcome: Outcome): StartedSession | null {
    this.number = 0;
    this.opened();
    // The connection became read-only while the entry was in flight. The client reconnects after it is notified that a leader is available.
    if (!this.connection.isStarting) return null;
    const opened = requestId === OPEN_REQUEST;
    if (outcome.code === ErrorCode.SESSIONMOVED) {
      // A concurrent attach was applied first. If this client is still connected, it retries, and the retry takes the session over.
      this.connection.end(ErrorCode.CONNECTIONLOSS, 'another request to attach to this session took precedence: attach again');
      return null;
    }
    const session = outcome.code === 0 ? this.host.tree().session(opened ? zxid : this.attachedId) : undefined;
    if (session === undefined) {
      this.connection.end(
        outcome.code === 0 ? ErrorCode.SESSIONEXPIRED : outcome.code,
        opened ? 'failed to create the session' : 'session not found, or wrong session secret',
      );
      return null;
    }
    const sessionSecret = opened ? this.secret : EMPTY;
    this.secret = EMPTY;
    return {
      sessionId: session.id,
      sessionSecret,
      timeoutMs: session.timeoutMs,
      generation: session.generation,
      lastSequence: session.lastSequence,
      zxid,
      replica: this.host.replica,
      readOnly: false,
    };
  }
}
