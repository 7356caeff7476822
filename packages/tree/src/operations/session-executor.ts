import { ErrorCode, decodeMessage, isMigrating } from '@grove/wire';
import { Feature } from '../feature-level';
import { IDENTITIES_MAX, IDENTITY_BYTES_MAX, isSuper, SUPER_SCHEME } from '../state/identity';
import { LOGIN_LENGTH_MAX, isLogin, withoutReplacedToken } from '../state/login';
import { CLOSING_MARKER } from '../state/session-markers';
import { SECRET_HASH_BYTES, type Session, type SessionSaver } from '../state/session-table';
import type { TreeState } from '../state/tree-state';
import type { EntryView, SessionChange } from '../types';
import type { CommandExecutor } from './command-executor';

const NO_CHANGES: readonly SessionChange[] = [];

const NO_IDENTITIES: readonly string[] = [];

/** Applies the entries that open, attach, authenticate and expire sessions. Each handler returns an ErrorCode. */
export class SessionExecutor {
  saver: SessionSaver | null = null;
  private changes: SessionChange[] = [];
  /** Consecutive sessions with equal identities share this array, because principals are cached by array. */
  private lastTaken = NO_IDENTITIES;

  constructor(
    private readonly state: TreeState,
    private readonly commands: CommandExecutor,
  ) {}

  takeChanges(): readonly SessionChange[] {
    if (this.changes.length === 0) {
      return NO_CHANGES;
    }
    const taken = this.changes;
    this.changes = [];
    return taken;
  }

  /** Applies SessionOpened. The session ID is the entry's zxid. */
  open(zxid: number, entry: EntryView): number {
    const payload = decodeMessage('peer.SessionOpened', entry.buffer, entry.operationStart, entry.operationEnd);
    if (payload === null || payload.timeoutMs < 1 || payload.secretHash.length !== SECRET_HASH_BYTES) return ErrorCode.MARSHALLINGERROR;
    const identities = this.keptOf(payload.identities, 0);
    this.state.sessions.setIdentities(this.add(zxid, payload.timeoutMs, payload.secretHash), identities, NO_IDENTITIES);
    return ErrorCode.OK;
  }

  /** Adds a session that has no identities. */
  add(id: number, timeoutMs: number, secretHash: Uint8Array): Session {
    const session = this.state.sessions.open(id, timeoutMs, secretHash);
    this.saver?.sessionOpened(session);
    this.changes.push({ type: 'opened', sessionId: id, timeoutMs });
    return session;
  }

  /**
   * Applies SessionAttached. Increments the session's generation, so that writes from older connections are rejected. Superuser status that
   * was gained through addAuth is re-evaluated against the superuser setting of the replica that the session attaches to.
   *
   * Returns SESSIONMOVED if another attach was applied after this attach was requested. Without this check, an abandoned attach could move
   * the session to a connection that no longer exists.
   */
  attach(entry: EntryView): number {
    const payload = decodeMessage('peer.SessionAttached', entry.buffer, entry.operationStart, entry.operationEnd);
    if (payload === null || payload.secretHash.length === 0) return ErrorCode.MARSHALLINGERROR;
    const { sessionId, secretHash, identities, superuser, generation } = payload;
    const { sessions } = this.state;
    const session = sessions.get(sessionId);
    if (session === undefined || !sessions.secretMatches(session, secretHash)) {
      return ErrorCode.SESSIONEXPIRED;
    }
    if (generation !== 0 && generation !== session.generation && this.state.featureLevel >= Feature.attachInOrder) {
      return ErrorCode.SESSIONMOVED;
    }
    this.saver?.beforeSessionChange(session);
    session.generation += 1;
    // Anyone can derive an imported session's password, so its identities end with the connection, as they do in ZooKeeper.
    const kept = session.zookeeperId === null ? withoutReplacedToken(session.addedIdentities, identities) : this.closingMarkerOf(session);
    const added = superuser === null ? kept : withSuperuser(kept, superuser);
    sessions.setIdentities(session, this.keptOf(identities, added.length), added);
    sessions.changed(session);
    this.changes.push({ type: 'attached', sessionId, generation: session.generation });
    return ErrorCode.OK;
  }

  private closingMarkerOf({ addedIdentities }: Session): readonly string[] {
    return this.state.featureLevel >= Feature.sessionMarkers && addedIdentities.includes(CLOSING_MARKER) ? [CLOSING_MARKER] : NO_IDENTITIES;
  }

  /**
   * Applies SessionAuthenticated, which adds identities to a session. The identities last for the lifetime of the session, whereas
   * ZooKeeper ties them to the connection. Returns BADARGUMENTS and adds no identities if their total number would exceed IDENTITIES_MAX.
   */
  authenticate(entry: EntryView): number {
    const payload = decodeMessage('peer.SessionAuthenticated', entry.buffer, entry.operationStart, entry.operationEnd);
    if (payload === null) return ErrorCode.MARSHALLINGERROR;
    const { identities } = payload;
    const session = this.state.sessions.get(entry.sessionId);
    if (session === undefined) {
      return ErrorCode.SESSIONEXPIRED;
    }
    if (entry.generation !== 0 && entry.generation < session.generation) {
      return ErrorCode.SESSIONMOVED;
    }
    const added = [...new Set([...withoutReplacedToken(session.addedIdentities, identities), ...identities])];
    if (added.length + session.connectionIdentities.length > IDENTITIES_MAX || added.some(isTooLong)) {
      return ErrorCode.BADARGUMENTS;
    }
    this.saver?.beforeSessionChange(session);
    this.state.sessions.setIdentities(session, withoutReplacedToken(session.connectionIdentities, identities), added);
    this.state.sessions.changed(session);
    this.changes.push({ type: 'authenticated', sessionId: entry.sessionId });
    return ErrorCode.OK;
  }

  /**
   * Returns the distinct identities, without those that are too long. The list is truncated so that its length plus
   * `others` (the number of the session's other identities) does not exceed IDENTITIES_MAX.
   */
  private keptOf(identities: readonly string[], others: number): readonly string[] {
    const taken = [...new Set(identities)].filter((identity) => !isTooLong(identity)).slice(0, IDENTITIES_MAX - others);
    const last = this.lastTaken;
    if (taken.length !== last.length || taken.some((identity, at) => identity !== last[at])) this.lastTaken = taken;
    return taken.length === 0 ? NO_IDENTITIES : this.lastTaken;
  }

  /**
   * Applies SessionsExpired. Skips sessions that have already ended. Also skips sessions that reattached after the leader decided to expire
   * them, because their clients were told that the session is still alive.
   */
  expire(entry: EntryView): number {
    const payload = decodeMessage('peer.SessionsExpired', entry.buffer, entry.operationStart, entry.operationEnd);
    if (payload === null || payload.generations.length !== payload.sessionIds.length) return ErrorCode.MARSHALLINGERROR;
    const { sessionIds: ids, generations } = payload;
    for (const [n, id] of ids.entries()) {
      const session = this.state.sessions.get(id);
      if (session !== undefined && session.generation === generations[n] && !this.belongsToZooKeeper(session)) {
        this.end(session, true);
      }
    }
    return ErrorCode.OK;
  }

  /** Returns true for an imported session during a migration in either direction. Only ZooKeeper then decides when the session ends. */
  private belongsToZooKeeper(session: Session): boolean {
    return session.zookeeperId !== null && isMigrating(this.state.imports.phase);
  }

  /** Deletes the session's ephemeral znodes in creation order, then the session itself. */
  end(session: Session, expired: boolean): void {
    this.saver?.beforeSessionChange(session);
    while (session.firstEphemeral !== 0) {
      this.commands.remove(session.firstEphemeral);
    }
    this.commands.endRemovals();
    this.state.sessions.end(session);
    this.changes.push({ type: 'ended', sessionId: session.id, expired });
  }
}

/**
 * Returns true if the identity exceeds its length limit. The length is measured in UTF-16 code units, which is a lower bound on the size in
 * UTF-8 bytes.
 */
function isTooLong(identity: string): boolean {
  return identity.length > (isLogin(identity) ? LOGIN_LENGTH_MAX : IDENTITY_BYTES_MAX);
}

/**
 * Removes any existing `super:` identity from the list, then adds `super:` back if the list includes the configured `superuser`. Returns
 * the resulting list.
 */
function withSuperuser(added: readonly string[], superuser: string): readonly string[] {
  const others = added.filter((identity) => !isSuper(identity));
  return added.includes(superuser) && others.length < IDENTITIES_MAX ? [...others, `${SUPER_SCHEME}:`] : others;
}
