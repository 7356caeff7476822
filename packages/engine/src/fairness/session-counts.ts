import type { SessionChange } from '@grove/tree';
import { SUPER_IDENTITY } from '../authentication/caller';
import type { Context } from '../context';
import { identityName } from './identity-name';

/** The fraction by which `maxSessions` may be exceeded for other identities, if one identity holds most of the sessions. */
const RESERVE = 0.1;

interface Holder {
  readonly name: string;
  /** Includes the sessions that this replica is opening. */
  sessions: number;
}

/** Counts the cluster's sessions by identity, and enforces the session limits. A session moves to its user when it logs in. */
export class SessionCounts {
  private readonly holders = new Map<string, Holder>();
  private readonly holderOf = new Map<number, Holder>();
  /** The number of sessions that this replica is opening. */
  opening = 0;
  /** The holder that most recently had more than half of `maxSessions`. */
  private dominant: Holder | null = null;

  constructor(private readonly context: Context) {}

  /** Must be called at startup, and after the state is replaced. */
  recount(): void {
    for (const id of [...this.holderOf.keys()]) this.untrack(id);
    this.context.tree.forEachSession(({ id, identities }) => this.holderOf.set(id, this.add(identityName(identities))));
  }

  onChange({ type, sessionId }: SessionChange): void {
    const session = type === 'ended' ? undefined : this.context.tree.session(sessionId);
    const name = session === undefined ? undefined : identityName(session.identities);
    if (name === this.holderOf.get(sessionId)?.name) return;
    this.untrack(sessionId);
    if (name !== undefined) this.holderOf.set(sessionId, this.add(name));
  }

  /** Returns the reason why this identity may not open another session, or null if it may. */
  refusalOf(name: string): string | null {
    const { maxSessions } = this.context.options;
    const ownRefusal = this.ownRefusalOf(name);
    if (ownRefusal !== null) return ownRefusal;
    const total = this.context.tree.sessionCount + this.opening;
    if (total < maxSessions) return null;
    const { dominant } = this;
    const isCrowdedOut = dominant !== null && dominant.name !== name && dominant.sessions * 2 > maxSessions;
    if (isCrowdedOut && total < Math.floor(maxSessions * (1 + RESERVE))) return null;
    return `the limit of ${maxSessions} sessions has been reached (--sessions-max); close unused sessions, or raise the limit`;
  }

  /** Returns the reason why a session may not log in with these identities, or null if it may. */
  loginRefusalOf(sessionId: number, identities: readonly string[]): string | null {
    const name = identityName([...(this.context.tree.session(sessionId)?.identities ?? []), ...identities]);
    return name === this.holderOf.get(sessionId)?.name ? null : this.ownRefusalOf(name);
  }

  private ownRefusalOf(name: string): string | null {
    const max = this.context.options.identitySessionsMax;
    if (max === 0 || this.sessionsOf(name) < max || name === '' || name === SUPER_IDENTITY) return null;
    return `${name} has reached its limit of ${max} sessions (--identity-sessions-max); close a session, or wait for one to expire`;
  }

  /** Counts a session that is being opened. Returns the function to call once its log entry is applied or abandoned. */
  beginOpening(name: string): () => void {
    const holder = this.add(name);
    this.opening += 1;
    return () => {
      this.opening -= 1;
      this.remove(holder);
    };
  }

  sessionsOf(name: string): number {
    return this.holders.get(name)?.sessions ?? 0;
  }

  /** Returns the identities that have sessions. */
  names(): Iterable<string> {
    return this.holders.keys();
  }

  private untrack(sessionId: number): void {
    const holder = this.holderOf.get(sessionId);
    if (holder !== undefined) this.remove(holder);
    this.holderOf.delete(sessionId);
  }

  private add(name: string): Holder {
    const holder = this.holders.getOrInsertComputed(name, () => ({ name, sessions: 0 }));
    holder.sessions += 1;
    if (holder.sessions * 2 > this.context.options.maxSessions) this.dominant = holder;
    return holder;
  }

  private remove(holder: Holder): void {
    holder.sessions -= 1;
    if (holder.sessions === 0) this.holders.delete(holder.name);
  }
}
