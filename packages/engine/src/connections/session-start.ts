import { ZOOKEEPER_MARKER, importedSecretHash, isMarker, type Outcome } from '@grove/tree';
import { EntryKind, ErrorCode, encodeMessage, isMigrating, type EntryFields } from '@grove/wire';
import type { Context } from '../context';
import { identityName } from '../fairness/identity-name';
import type { EntryOwner } from '../log/forwarder';
import type { BarrierWaiter } from '../reads/read-barrier';
import { SESSION_CLOSING, isClosing } from '../sessions/closing-sessions';
import type { QueuedAttach } from '../sessions/session-attach-queue';
import { hashSessionSecret, newSessionSecret } from '../sessions/session-secret';
import type { SessionConnection } from './session-connection';

/** Request IDs of the log entries that open or attach a session. They are negative so that they cannot collide with client request IDs. */
const OPEN_REQUEST = -1;
const ATTACH_REQUEST = -2;

/** If this many session starts are in flight, further attaches are batched. */
const UNBATCHED_STARTS_MAX = 2;
const START_ENTRY = { sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };
const OPEN_ENTRY = { kind: EntryKind.sessionOpen, ...START_ENTRY };
const ATTACH_ENTRY = { kind: EntryKind.sessionAttach, ...START_ENTRY };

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
  readonly maxFrameBytes: number;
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
  private queued: QueuedAttach | null = null;
  /** Removes this session from the count of sessions that are being opened. Null if it is not counted. */
  private endOpening: (() => void) | null = null;

  constructor(
    private readonly context: Context,
    private readonly connection: SessionConnection & EntryOwner,
  ) {}

  open(timeoutMs: number, identities: readonly string[]): void {
    if (this.connection.isEnded) return;
    this.secret = newSessionSecret(this.context.ports.random);
    this.requestedTimeoutMs = timeoutMs;
    const payload = encodeMessage('peer.SessionOpened', {
      timeoutMs: this.context.sessionAdmission.negotiateTimeoutMs(timeoutMs),
      secretHash: hashSessionSecret(this.secret),
      identities: this.withProtocol(identities),
    });
    this.endOpening = this.context.sessionCounts.beginOpening(identityName(identities));
    this.forward(OPEN_ENTRY, OPEN_REQUEST, payload);
  }

  private withProtocol(identities: readonly string[]): readonly string[] {
    return this.connection.caller?.protocol === 'zookeeper' ? [...identities, ZOOKEEPER_MARKER] : identities;
  }

  attach(sessionId: number, secret: Uint8Array, lastZxidSeen: number, identities: readonly string[]): void {
    this.attachByHash(sessionId, hashSessionSecret(secret), lastZxidSeen, identities);
  }

  /** Attaches to a session that was imported from ZooKeeper. The caller must have checked ZooKeeper's password. */
  attachImported(zookeeperId: bigint, lastZxidSeen: number, identities: readonly string[]): void {
    this.isImported = true;
    const attach = (): boolean => {
      const { imports } = this.context.tree;
      const session = imports.phase === 'finished' ? imports.sessionOf(zookeeperId) : undefined;
      if (session !== undefined) this.attachByHash(session.id, importedSecretHash(zookeeperId), lastZxidSeen, identities);
      return session !== undefined;
    };
    if (attach()) return;
    // Catch up with the leader first, because expiry is final and this replica may not have applied the whole import yet.
    this.context.barrier.linearizable({
      onBarrier: () => {
        if (!this.connection.isStarting || attach()) return;
        if (isMigrating(this.context.tree.imports.phase)) this.connection.end(ErrorCode.CONNECTIONLOSS, 'the migration has not finished');
        else this.connection.end(ErrorCode.SESSIONEXPIRED, 'session not found');
      },
      isGone: () => !this.connection.isStarting,
    });
  }

  private attachByHash(sessionId: number, secretHash: Uint8Array, lastZxidSeen: number, identities: readonly string[]): void {
    this.attachedId = sessionId;
    this.attachedHash = secretHash;
    this.lastZxidSeen = lastZxidSeen;
    // An attach renews the session, so a removed user or an expired token must be rejected before the entry is logged.
    const refusal = (): string | null => {
      const reason = this.context.authenticator.renewalRefusalOf(sessionId, identities);
      return reason !== null && this.context.tree.sessionSecretMatches(sessionId, secretHash) ? reason : null;
    };
    const isAllowed = refusal() === null;
    if (isAllowed && isClosing(this.context.tree, sessionId) && this.context.tree.sessionSecretMatches(sessionId, secretHash)) {
      this.connection.end(ErrorCode.CONNECTIONLOSS, SESSION_CLOSING);
      return;
    }
    // The request shows that the client is alive, even if it has to wait or was rejected. Reports do not pass through the log.
    if (isAllowed && this.context.tree.sessionSecretMatches(sessionId, secretHash)) this.context.reports.recordActivity(sessionId);
    if (this.connection.isEnded) return;
    if (isAllowed && lastZxidSeen <= this.context.tree.appliedZxid) {
      this.submitAttach(identities);
      return;
    }
    // Catch up with the leader first. The client may have seen a newer zxid, and a rejection is final, so it must not be based on stale
    // state.
    const waiter: BarrierWaiter = {
      onBarrier: () => {
        if (!this.connection.isStarting) return;
        const reason = refusal();
        if (lastZxidSeen > this.context.tree.appliedZxid) {
          this.connection.end(
            ErrorCode.BADARGUMENTS,
            `the cluster has not reached zxid ${lastZxidSeen}, which the client reports having seen`,
          );
        } else if (reason !== null) {
          this.context.authenticator.record('login', { sessionId, identities }, ErrorCode.AUTHFAILED);
          this.connection.end(ErrorCode.AUTHFAILED, reason);
        } else {
          this.submitAttach(identities);
        }
      },
      isGone: () => !this.connection.isStarting,
    };
    this.context.barrier.linearizable(waiter);
  }

  private submitAttach(identities: readonly string[]): void {
    const { attachedId: sessionId, attachedHash: secretHash } = this;
    const { attaches, callers, forwarder } = this.context;
    const { tree } = this.context;
    // Include the session's current generation, so that this attach has no effect if the client abandons it and a newer attach is applied
    // first.
    const generation = tree.session(sessionId)?.generation ?? 0;
    const encode = (): Uint8Array =>
      encodeMessage('peer.SessionAttached', {
        sessionId,
        secretHash,
        identities: this.withProtocol(identities),
        superuser: callers.superuser,
        generation,
      });
    const isBurst = attaches.isBusy || forwarder.withdrawablePending >= UNBATCHED_STARTS_MAX;
    if (isBurst && tree.sessionSecretMatches(sessionId, secretHash)) this.queued = attaches.add(() => this.forwardInBatch(encode()));
    else this.forward(ATTACH_ENTRY, ATTACH_REQUEST, encode());
  }

  /** Forwards an attach in one message with the other entries of this tick. It cannot be withdrawn, so it must name a generation. */
  private forwardInBatch(payload: Uint8Array): void {
    const { context, connection } = this;
    this.requestedAtMs = context.nowMs();
    /** Returns true if the connection still waits for the entry. */
    const settle = (): boolean => {
      this.queued = null;
      context.attaches.onSettled();
      return connection.isStarting;
    };
    const owner: EntryOwner = {
      caller: connection.caller,
      onApplied: (requestId, zxid, outcome) => {
        if (settle()) connection.onApplied(requestId, zxid, outcome);
      },
      onOutcomeUnknown: (requestId) => {
        if (settle()) connection.onOutcomeUnknown(requestId);
      },
    };
    context.forwarder.add(owner, ATTACH_REQUEST, ATTACH_ENTRY, payload, 0, payload.length);
  }

  /**
   * Forwards the open or attach entry in a way that allows withdrawing it later. If the client moves to another replica, an attach that was
   * not withdrawn could arrive late and move the session back to a closed connection.
   */
  private forward(entry: EntryFields, requestId: number, payload: Uint8Array): void {
    this.requestedAtMs = this.context.nowMs();
    this.number = this.context.forwarder.addWithdrawable(this.connection, requestId, entry, payload, 'owner');
  }

  withdraw(): void {
    this.opened();
    if (this.queued !== null) this.context.attaches.cancel(this.queued);
    if (this.number !== 0) this.context.forwarder.withdrawEntry(this.number);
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
    const { tree } = this.context;
    if (this.lastZxidSeen > tree.appliedZxid) return null;
    if (this.attachedId !== 0 && !tree.sessionSecretMatches(this.attachedId, this.attachedHash)) return null;
    const session = this.attachedId === 0 ? undefined : tree.session(this.attachedId);
    // An imported session's password is guessable, so a connection must not inherit the identities of an earlier one. Only a logged attach
    // removes them.
    if (this.isImported && session?.identities.every((identity) => isMarker(identity) || identities.includes(identity)) !== true)
      return null;
    this.withdraw();
    this.secret = EMPTY;
    return {
      sessionId: this.attachedId,
      sessionSecret: EMPTY,
      timeoutMs: session?.timeoutMs ?? this.context.sessionAdmission.negotiateTimeoutMs(this.requestedTimeoutMs),
      generation: session?.generation ?? 0,
      lastSequence: session?.lastSequence ?? 0,
      zxid: tree.appliedZxid,
      replica: this.context.replica,
      readOnly: true,
      maxFrameBytes: this.context.options.maxFrameBytes,
    };
  }

  /** Handles the applied open or attach entry. Returns null if no session was started; on failure it also ends the stream. */
  applied(requestId: number, zxid: number, outcome: Outcome): StartedSession | null {
    this.number = 0;
    this.attachedHash = EMPTY;
    this.opened();
    // The connection became read-only while the entry was in flight. The client reconnects after it is notified that a leader is available.
    if (!this.connection.isStarting) return null;
    const opened = requestId === OPEN_REQUEST;
    if (outcome.code !== ErrorCode.SESSIONEXPIRED && isClosing(this.context.tree, this.attachedId)) {
      this.connection.end(ErrorCode.CONNECTIONLOSS, SESSION_CLOSING);
      return null;
    }
    if (outcome.code === ErrorCode.SESSIONMOVED) {
      // A concurrent attach was applied first. If this client is still connected, it retries, and the retry takes the session over.
      this.connection.end(ErrorCode.CONNECTIONLOSS, 'another request to attach to this session took precedence: attach again');
      return null;
    }
    const session = outcome.code === 0 ? this.context.tree.session(opened ? zxid : this.attachedId) : undefined;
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
      replica: this.context.replica,
      readOnly: false,
      maxFrameBytes: this.context.options.maxFrameBytes,
    };
  }
}
