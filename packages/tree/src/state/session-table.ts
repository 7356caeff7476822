import type { SessionView } from '../types';
import { ItemSeed, type DigestSum, type ItemHasher } from './digest';
import { zookeeperIdIn } from './imported-secret';
import { identityBytes } from './login';
import { ResponseMemory, StoredResponses } from './stored-responses';

const NO_IDENTITIES: readonly string[] = [];

/** Size of the SHA-256 hash of a session secret. */
export const SECRET_HASH_BYTES = 32;

/** Estimated size of a session without identities and stored responses: its objects, its secret and its entries in maps. */
const SESSION_BYTES = 750;

/** The replicated state of a client session. The session's ephemeral znodes form a linked list, in creation order. */
export class Session implements SessionView {
  generation = 1;
  /** Sequence number of the last write applied, including writes that were rejected or failed. */
  lastSequence = 0;
  firstEphemeral = 0;
  lastEphemeral = 0;
  ephemeralCount = 0;
  readonly answers: StoredResponses;
  readonly zookeeperId: bigint | null;
  /**
   * The distinct `scheme:id` identities used for authorization: first the identities of the connection, then the identities that the client
   * added later.
   */
  identities: readonly string[] = NO_IDENTITIES;
  connectionIdentities: readonly string[] = NO_IDENTITIES;
  addedIdentities: readonly string[] = NO_IDENTITIES;
  private identitiesLow = 0;
  private identitiesHigh = 0;

  /**
   * ID of the latest snapshot that can skip this session, either because that snapshot has already written the session or because it began
   * before the session was opened (see `Field.snapshotMark`).
   */
  snapshotMark = 0;
  ended = false;
  /** True if the session has changed since its hash was last added to the state checksum. */
  dirty = true;
  itemLow = 0;
  itemHigh = 0;
  /**
   * The hash of the session secret, stored as a string with one character per byte. A 32-byte typed array would take five times the memory.
   */
  private readonly secret: string;
  private readonly secretLow: number;
  private readonly secretHigh: number;

  constructor(
    readonly id: number,
    readonly timeoutMs: number,
    secretHash: Uint8Array,
    hasher: ItemHasher,
    storedResponses: ResponseMemory,
  ) {
    this.answers = new StoredResponses(storedResponses);
    this.zookeeperId = zookeeperIdIn(secretHash);
    this.secret = String.fromCharCode(...secretHash);
    this.hashSecret(hasher);
    this.secretLow = hasher.low;
    this.secretHigh = hasher.high;
    this.setIdentities(NO_IDENTITIES, NO_IDENTITIES, hasher);
  }

  /** Returns a copy of the hash of the session secret. */
  get secretHash(): Uint8Array {
    const hash = new Uint8Array(this.secret.length);
    for (let at = 0; at < hash.length; at += 1) hash[at] = this.secret.charCodeAt(at);
    return hash;
  }

  secretMatches(secretHash: Uint8Array): boolean {
    let difference = secretHash.length ^ SECRET_HASH_BYTES;
    // Missing bytes are treated as 0. The length comparison above already rejects a hash that is too short.
    for (let at = 0; at < SECRET_HASH_BYTES; at += 1) difference |= (secretHash[at] ?? 0) ^ this.secret.charCodeAt(at);
    return difference === 0;
  }

  get storedResponseCount(): number {
    return this.answers.count;
  }

  get storedResponseBytes(): number {
    return this.answers.byteLength;
  }

  /**
   * Replaces both sets of identities: the identities of the connection, and the identities that the client added later. The added
   * identities last for the lifetime of the session.
   */
  setIdentities(connection: readonly string[], added: readonly string[], hasher: ItemHasher): void {
    this.connectionIdentities = connection;
    this.addedIdentities = added.length === 0 ? NO_IDENTITIES : added;
    this.identities = added.length === 0 ? connection : [...new Set([...connection, ...added])];
    this.hashIdentities(hasher);
    this.identitiesLow = hasher.low;
    this.identitiesHigh = hasher.high;
  }

  /** Returns false if the secret or the identities do not match their cached hashes. */
  areCredentialsIntact(hasher: ItemHasher): boolean {
    this.hashSecret(hasher);
    if (hasher.low !== this.secretLow || hasher.high !== this.secretHigh) return false;
    this.hashIdentities(hasher);
    return hasher.low === this.identitiesLow && hasher.high === this.identitiesHigh;
  }

  private hashSecret(hasher: ItemHasher): void {
    hasher.begin(ItemSeed.secret);
    for (let at = 0; at < this.secret.length; at += 1) hasher.word(this.secret.charCodeAt(at));
    hasher.finish();
  }

  private hashIdentities(hasher: ItemHasher): void {
    hasher.begin(ItemSeed.identities);
    for (const list of [this.connectionIdentities, this.addedIdentities]) {
      hasher.word(list.length);
      for (const identity of list) {
        hasher.word(identity.length);
        for (let i = 0; i < identity.length; i += 1) {
          hasher.word(identity.charCodeAt(i));
        }
      }
    }
    hasher.finish();
  }

  hashInto(hasher: ItemHasher): void {
    hasher.begin(ItemSeed.session);
    hasher.number(this.id);
    hasher.number(this.timeoutMs);
    hasher.number(this.generation);
    hasher.number(this.lastSequence);
    hasher.number(this.answers.firstSequence);
    hasher.word(this.secretLow);
    hasher.word(this.secretHigh);
    hasher.word(this.identitiesLow);
    hasher.word(this.identitiesHigh);
    hasher.finish();
  }
}

/** Copy-on-write hooks for a snapshot that has not written the session yet. */
export interface SessionSaver {
  beforeSessionChange(session: Session): void;
  sessionOpened(session: Session): void;
}

/**
 * All sessions, in ID order except during an import. A session's hash changes with every write, so the hash is recomputed only when the state checksum is
 * requested.
 */
export class SessionTable {
  /** Tracks the memory used by the stored responses of all sessions. The byte count is the same on every replica. */
  readonly storedResponses = new ResponseMemory();
  private identityBytes = 0;
  private readonly byId = new Map<number, Session>();
  private readonly byZookeeperId = new Map<bigint, Session>();
  private readonly dirty: Session[] = [];
  /** Caches the last lookup, because consecutive writes usually come from the same session. */
  private last: Session | undefined;

  constructor(
    private readonly sum: DigestSum,
    private readonly hasher: ItemHasher,
  ) {}

  get size(): number {
    return this.byId.size;
  }

  /** The estimated memory of all sessions, without their stored responses. */
  get bytes(): number {
    return this.size * SESSION_BYTES + this.identityBytes;
  }

  get(id: number): Session | undefined {
    const last = this.last;
    if (last !== undefined && last.id === id) {
      return last;
    }
    const found = this.byId.get(id);
    if (found !== undefined) {
      this.last = found;
    }
    return found;
  }

  imported(zookeeperId: bigint): Session | undefined {
    return this.byZookeeperId.get(zookeeperId);
  }

  values(): IterableIterator<Session> {
    return this.byId.values();
  }

  /**
   * Opens a session. `secretHash` is copied, because it may be a view of a larger buffer that the session would otherwise keep in memory.
   */
  open(id: number, timeoutMs: number, secretHash: Uint8Array): Session {
    const session = new Session(id, timeoutMs, secretHash, this.hasher, this.storedResponses);
    this.byId.set(id, session);
    if (session.zookeeperId !== null) this.byZookeeperId.set(session.zookeeperId, session);
    this.dirty.push(session);
    return session;
  }

  setIdentities(session: Session, connection: readonly string[], added: readonly string[]): void {
    this.identityBytes -= identityBytes(session.identities);
    session.setIdentities(connection, added, this.hasher);
    this.identityBytes += identityBytes(session.identities);
  }

  /** Restores ID order after sessions were loaded from a snapshot. */
  sort(): void {
    const sorted = [...this.byId.values()].sort((a, b) => a.id - b.id);
    this.byId.clear();
    for (const session of sorted) {
      this.byId.set(session.id, session);
    }
  }

  /** Must be called after every change to a field that `Session.hashInto` covers. */
  changed(session: Session): void {
    if (!session.dirty) {
      session.dirty = true;
      this.dirty.push(session);
    }
  }

  /** Removes a session. Its ephemeral znodes must already be deleted. */
  end(session: Session): void {
    session.answers.prune(session.lastSequence, this.sum);
    this.sum.subtract(session.itemLow, session.itemHigh);
    session.ended = true;
    this.identityBytes -= identityBytes(session.identities);
    this.byId.delete(session.id);
    if (session.zookeeperId !== null) this.byZookeeperId.delete(session.zookeeperId);
    this.last = undefined;
  }

  secretMatches(session: Session, secretHash: Uint8Array): boolean {
    return session.secretMatches(secretHash);
  }

  /** Rehashes the sessions that have changed and updates the state checksum. */
  updateDigest(): void {
    for (const session of this.dirty) {
      if (!session.ended) {
        this.sum.subtract(session.itemLow, session.itemHigh);
        session.hashInto(this.hasher);
        session.itemLow = this.hasher.low;
        session.itemHigh = this.hasher.high;
        this.sum.add(session.itemLow, session.itemHigh);
      }
      session.dirty = false;
    }
    this.dirty.length = 0;
  }
}
