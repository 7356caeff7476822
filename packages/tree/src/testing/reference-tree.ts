import { isLockName } from '@grove/recipes/lock-rules';
import {
  END_OF_ZXID,
  ErrorCode,
  MZXID_ABSENT,
  encodeCursor,
  type CreateRequest,
  type DeleteRequest,
  type GetSubtreeRequest,
  type MultiPart,
  type MultiPartResult,
  type NodeKind,
  type Operation,
  type OperationResult,
  type PutRequest,
  type Quota,
  type ReadPart,
  type ReadPartSuccess,
  type Stat,
  type SubtreeNode,
} from '@grove/wire';
import { Feature } from '../feature-level';
import { utf8Bytes } from '../memory/utf8';
import { REQUEST_IDS_MAX, REQUEST_ID_KEPT_MS, REQUEST_ID_KEPT_MS_MIN } from '../state/request-id-limits';
import {
  ANONYMOUS,
  OPEN_ACL,
  READ_ONLY_ACL,
  RIGHT,
  expandAcl,
  grants,
  identityOf,
  withoutHash,
  type ReferenceAcl,
  type ReferenceCaller,
} from './reference-access';

/**
 * A reference model of the state machine, built from plain objects and maps. Its only optimization is that it avoids scanning all znodes.
 * Differential tests and the cluster simulation compare the real tree against this model.
 */

interface Znode {
  kind: NodeKind;
  /** True if a recipe has, or may have, created this znode as a container. */
  isImplicit?: boolean;
  readonly ttlMs: number;
  data: string;
  /** True for null data, in which case `data` is empty. */
  noData: boolean;
  czxid: number;
  mzxid: number;
  pzxid: number;
  ctimeMs: number;
  mtimeMs: number;
  /** Creation and modification times on the log's internal clock, without the clock offset. They determine the znode's age. */
  createdMs: number;
  modifiedMs: number;
  version: number;
  creations: number;
  aversion: number;
  acl: ReferenceAcl;
  readonly owner: number;
  /** Position in the creation order of all znodes. */
  readonly creationOrder: number;
  /** Child names. */
  children: Set<string>;
}

interface ReferenceSession {
  generation: number;
  lastSequence: number;
  readonly answers: Map<number, ReferenceResponse>;
  /** Paths of the session's ephemeral znodes. */
  readonly owned: Set<string>;
  connectionIdentities: readonly string[];
  addedIdentities: readonly string[];
}

export interface ReferenceResponse {
  readonly zxid: number;
  readonly code: number;
  readonly result: OperationResult | null;
}

export interface ReferenceChange {
  readonly zxid: number;
  readonly ordinal: number;
  readonly kind: 'created' | 'deleted' | 'dataChanged' | 'aclChanged' | 'sequenceAdvanced';
  readonly path: string;
  /** The ACLs of the znode and its parent at the time of the change. */
  readonly acl: ReferenceAcl;
  readonly parentAcl: ReferenceAcl;
  /** The znode's data after the change, as a string with one code unit per byte, or `NO_DATA` for null data. Empty for a deletion. */
  readonly data: string;
  /** The znode's data before the change. Empty for a creation. */
  readonly previousData: string;
}

/** Represents null data in changes and child listings. It cannot equal any real data, which is stored with one code unit per byte. */
export const NO_DATA = '\u{2205}';

/** A child list with all optional details. */
export interface ReferenceListing {
  readonly code: number;
  readonly stat: Stat | null;
  /** The children, newest first. `creationOrder` is a child's position in the creation order of all znodes. */
  readonly children: readonly {
    readonly name: string;
    readonly creationOrder: number;
    /** The child's Stat, or null if the caller lacks READ permission on the child. */
    readonly stat: Stat | null;
    /** The child's data, as a string with one code unit per byte, or `NO_DATA` for null data. */
    readonly data: string;
  }[];
}

export interface ReferenceWrite {
  readonly sessionId: number;
  readonly generation: number;
  readonly sequence: number;
  readonly acknowledgedSequence: number;
  /** The decoded operation, or null if the operation is malformed. */
  readonly operation: Operation | null;
  /** Error code with which admission control rejected the write, or 0 if the write was accepted. */
  readonly refusalCode?: number;
  /** For addAuth, the authenticated identities. */
  readonly authenticated?: readonly string[];
  /** The request ID as a string, or empty if there is none. */
  readonly requestId?: string;
  /** See `EntryView.firstUncheckedZxid`. */
  readonly firstUncheckedZxid?: number;
  readonly caller?: readonly string[];
}

interface RequestIdResponse {
  readonly timeMs: number;
  readonly requestKey: string;
  readonly answer: ReferenceResponse;
}

const UNUSED_CONTAINER_MS = 600_000;
const IDENTITIES_MAX = 64;
const CONFIG = '/zookeeper/config';
const QUOTAS = '/zookeeper/quota';
const LIMITS = 'zookeeper_limits';
const STATS = 'zookeeper_stats';
const CREATED_PARENTS_MAX = 100;
const RESERVED = ['/', '/zookeeper', CONFIG, QUOTAS];

export class ReferenceTree {
  readonly znodes = new Map<string, Znode>();
  readonly sessions = new Map<number, ReferenceSession>();
  featureLevel = 0;
  recipeZnodesZxid = 0;
  sequenceFloor = 0;
  /** Quotas, derived from the limits znodes. */
  readonly quotas = new Map<string, Quota>();
  /** Quotas whose usage may have changed in the current entry. */
  private readonly used = new Set<string>();
  readonly changes: ReferenceChange[] = [];
  /** Counts of rare events, for coverage checks. */
  readonly counts = { reaped: 0, subtreesDeleted: 0, refusedByAcl: 0, refusedByQuota: 0, repeatedRequestIds: 0 };
  private readonly requestIds = new Map<string, RequestIdResponse>();
  private forgottenZxid = 0;
  private births = 0;
  private zxid = 0;
  /** Offset that is added to the time in a log entry to get the timestamp that clients see. */
  clockOffsetMs = 0;
  private timeMs = 0;
  private ordinal = 0;
  private caller: ReferenceCaller = ANONYMOUS;
  /** During a multi, maps each changed path to its original znode, or to null if the znode did not exist. Null outside a multi. */
  private before: Map<string, Znode | null> | null = null;

  constructor(private readonly maxDataBytes: number) {
    for (const path of RESERVED) {
      this.znodes.set(path, {
        kind: 'persistent',
        ttlMs: 0,
        data: '',
        noData: false,
        czxid: 0,
        mzxid: 0,
        pzxid: 0,
        ctimeMs: 0,
        mtimeMs: 0,
        createdMs: 0,
        modifiedMs: 0,
        version: 0,
        creations: 0,
        aversion: 0,
        acl: path === CONFIG ? READ_ONLY_ACL : OPEN_ACL,
        owner: 0,
        creationOrder: (this.births += 1),
        children: new Set(),
      });
      if (path !== '/') this.znodes.get(parentOf(path))?.children.add(nameOf(path));
    }
  }

  open(zxid: number, timeMs: number, identities: readonly string[] = []): void {
    this.begin(zxid, timeMs);
    this.sessions.set(zxid, {
      generation: 1,
      lastSequence: 0,
      answers: new Map(),
      owned: new Set(),
      connectionIdentities: unique(identities),
      addedIdentities: [],
    });
  }

  raiseFeatureLevel(zxid: number, timeMs: number, level: number): void {
    this.begin(zxid, timeMs);
    if (this.featureLevel < Feature.recipeZnodes && level >= Feature.recipeZnodes) {
      this.recipeZnodesZxid = zxid;
      for (const znode of this.znodes.values()) znode.isImplicit = znode.kind === 'container';
    }
    this.featureLevel = Math.max(this.featureLevel, level);
  }

  /** Ends all sessions, and advances the sequence floor and every used counter by the same amount. */
  recover(zxid: number, sequenceFloor: number): void {
    this.begin(zxid, 0);
    for (const id of [...this.sessions.keys()]) this.end(id);
    for (const znode of this.znodes.values()) if (znode.creations > 0) znode.creations += sequenceFloor - this.sequenceFloor;
    this.sequenceFloor = sequenceFloor;
  }

  attach(id: number, identities: readonly string[] = []): void {
    const session = this.sessions.get(id);
    if (session === undefined) return;
    session.generation += 1;
    session.connectionIdentities = unique(identities);
  }

  /**
   * Expires sessions. Skips a session whose generation no longer matches its entry in `generations`, which means that the session has
   * reattached.
   */
  expire(zxid: number, timeMs: number, ids: readonly number[], generations: readonly number[]): void {
    this.begin(zxid, timeMs);
    for (const [n, id] of ids.entries()) if (this.sessions.get(id)?.generation === generations[n]) this.end(id);
    this.updateStats();
  }

  /** Applies a write and returns its response. Returns null if the write is a duplicate whose stored response was already discarded. */
  write(zxid: number, timeMs: number, write: ReferenceWrite): ReferenceResponse | null {
    this.begin(zxid, timeMs);
    const session = this.sessions.get(write.sessionId);
    this.caller = { session: session === undefined ? [] : identitiesOf(session), call: write.caller ?? [] };
    const requestId = write.requestId ?? '';
    if (requestId === '') return this.withStatsUpdated(this.writeOf(write, session));
    const authenticated = this.caller.call.filter((identity) => identity.startsWith('digest:') || identity.startsWith('x509:'));
    const requestKey = JSON.stringify([write.sessionId, authenticated, write.operation], bytesAsText);
    const known = this.requestIds.get(requestId);
    if (known !== undefined) {
      this.counts.repeatedRequestIds += 1;
      return known.requestKey === requestKey ? known.answer : this.refuse(ErrorCode.BADARGUMENTS);
    }
    const { firstUncheckedZxid = 0 } = write;
    const isLate = firstUncheckedZxid !== 0 && firstUncheckedZxid <= this.forgottenZxid;
    const response = isLate ? this.refuse(ErrorCode.OUTCOMEUNKNOWN) : this.withStatsUpdated(this.writeOf(write, session));
    if (response !== null) this.requestIds.set(requestId, { timeMs: this.timeMs, requestKey, answer: response });
    this.evictRequestIds();
    return response;
  }

  private evictRequestIds(): void {
    for (const [id, { timeMs, answer }] of this.requestIds) {
      const isProtected = this.featureLevel >= Feature.minimumRetention && timeMs + REQUEST_ID_KEPT_MS_MIN > this.timeMs;
      if ((isProtected || this.requestIds.size <= REQUEST_IDS_MAX) && timeMs + REQUEST_ID_KEPT_MS > this.timeMs) return;
      this.requestIds.delete(id);
      if (this.featureLevel >= Feature.forgottenRequestIds) this.forgottenZxid = answer.zxid;
    }
  }

  private writeOf(write: ReferenceWrite, session: ReferenceSession | undefined): ReferenceResponse | null {
    if (write.sessionId === 0) return this.perform(write, 0);
    if (session === undefined) return this.refuse(ErrorCode.SESSIONEXPIRED);
    if (write.generation !== 0 && write.generation < session.generation) return this.refuse(ErrorCode.SESSIONMOVED);
    for (const sequence of [...session.answers.keys()]) {
      if (sequence <= write.acknowledgedSequence) session.answers.delete(sequence);
    }
    if (write.sequence === 0) return this.perform(write, write.sessionId);
    if (write.sequence <= session.lastSequence) return session.answers.get(write.sequence) ?? null;
    if (write.sequence > session.lastSequence + 1) return this.refuse(ErrorCode.GAP);
    const response = this.perform(write, write.sessionId);
    session.lastSequence = write.sequence;
    session.answers.set(write.sequence, response);
    return response;
  }

  /** Serves a read from the current state. `call` holds the identities of the connection and the call. */
  read(operation: Operation, sessionId: number, call: readonly string[] = []): ReferenceResponse {
    const session = this.sessions.get(sessionId);
    this.caller = { session: session === undefined ? [] : identitiesOf(session), call };
    const done = (result: OperationResult): ReferenceResponse => ({ zxid: this.zxid, code: 0, result });
    switch (operation.type) {
      case 'exists':
      case 'getData':
      case 'getChildren': {
        const part = this.readPart(operation);
        return { zxid: this.zxid, code: part.code, result: part.result };
      }
      case 'multiRead':
        return done({ type: 'multiRead', results: operation.parts.map((part) => this.readPart(part)) });
      case 'getSubtree':
        return this.subtree(operation);
      case 'getAllChildrenNumber': {
        const code = this.mayReadAt(operation.path);
        return code === 0
          ? done({ type: 'getAllChildrenNumber', count: this.descendants(operation.path).length })
          : { zxid: this.zxid, code, result: null };
      }
      case 'getEphemerals':
        if (session === undefined) {
          return { zxid: this.zxid, code: sessionId === 0 ? ErrorCode.BADARGUMENTS : ErrorCode.SESSIONEXPIRED, result: null };
        }
        return done({
          type: 'getEphemerals',
          paths: this.ephemerals(sessionId).filter((path) => path.startsWith(operation.prefix)),
        });
      case 'getAcl':
        return this.getAcl(operation.path);
      case 'whoAmI':
        return done({
          type: 'whoAmI',
          identities: unique([...this.caller.session, ...this.caller.call])
            .filter((identity) => !/^(state|protocol):/.test(identity))
            .map((identity) => identityOf(withoutHash(identity, ''))),
        });
      case 'listQuotas':
        return this.listQuotas(operation.path);
      case 'sync':
        return done({ type: operation.type });
      default:
        return { zxid: this.zxid, code: ErrorCode.UNIMPLEMENTED, result: null };
    }
  }

  /** Returns the whole subtree as one page. */
  private subtree({ path, maxDepth = 0, withoutData = false }: GetSubtreeRequest): ReferenceResponse {
    const code = maxDepth < 0 ? ErrorCode.BADARGUMENTS : this.mayReadAt(path);
    if (code !== 0 && code !== ErrorCode.NONODE) return this.refuse(code);
    const nodesOf = (at: string, levels: number): SubtreeNode[] => {
      const { result } = this.readPart({ type: 'getData', path: at });
      if (result?.type !== 'getData') return [{ path: at, data: new Uint8Array(0), stat: null, unreadable: true }];
      const data = withoutData ? new Uint8Array(0) : result.data;
      const isNull = !withoutData && result.noData === true;
      const below = levels === 0 ? [] : this.children(at).flatMap((name) => nodesOf(prefixOf(at) + name, levels - 1));
      return [{ path: at, data, stat: result.stat, ...(isNull && { noData: true as const }) }, ...below];
    };
    const nodes = code === 0 ? nodesOf(path, maxDepth === 0 ? Infinity : maxDepth) : [];
    return { zxid: this.zxid, code: 0, result: { type: 'getSubtree', nodes, cursor: encodeCursor(this.zxid, END_OF_ZXID) } };
  }

  /** Returns the complete child list. Each page of a paginated getChildren is a slice of this list. */
  listing(path: string, sessionId: number, call: readonly string[]): ReferenceListing {
    const session = this.sessions.get(sessionId);
    this.caller = { session: session === undefined ? [] : identitiesOf(session), call };
    const code = this.mayReadAt(path);
    if (code !== 0) return { code, stat: null, children: [] };
    const children = this.children(path).map((name) => {
      const child = prefixOf(path) + name;
      const znode = this.znodes.get(child);
      const readable = this.allows(child, RIGHT.read);
      return {
        name,
        creationOrder: znode?.creationOrder ?? 0,
        stat: readable ? this.stat(child) : null,
        data: readable && znode !== undefined ? textOf(znode) : '',
      };
    });
    return { code, stat: this.stat(path), children };
  }

  /** Returns true if the ACL grants READ to the identities of the session or the call. */
  mayRead(acl: ReferenceAcl, sessionId: number, call: readonly string[]): boolean {
    const session = this.sessions.get(sessionId);
    return grants(acl, RIGHT.read, { session: session === undefined ? [] : identitiesOf(session), call });
  }

  stat(path: string): Stat | null {
    const znode = this.znodes.get(path);
    if (znode === undefined) return null;
    const numChildren = znode.children.size;
    return {
      czxid: znode.czxid,
      mzxid: znode.mzxid,
      pzxid: znode.pzxid,
      ctimeMs: znode.ctimeMs,
      mtimeMs: znode.mtimeMs,
      version: znode.version,
      cversion: 2 * znode.creations - numChildren,
      aversion: znode.aversion,
      kind: znode.kind,
      ownerSessionId: znode.owner,
      ttlMs: znode.ttlMs,
      dataLength: znode.data.length,
      numChildren,
    };
  }

  /** Returns the child names, newest first. */
  children(path: string): string[] {
    const creationOrder = (name: string): number => this.znodes.get(prefixOf(path) + name)?.creationOrder ?? 0;
    return [...(this.znodes.get(path)?.children ?? [])].sort((a, b) => creationOrder(b) - creationOrder(a));
  }

  descendants(path: string): string[] {
    return this.children(path).flatMap((name) => [prefixOf(path) + name, ...this.descendants(prefixOf(path) + name)]);
  }

  /** Returns the session's ephemeral paths in creation order. */
  ephemerals(sessionId: number): string[] {
    const creationOrder = (path: string): number => this.znodes.get(path)?.creationOrder ?? 0;
    return [...(this.sessions.get(sessionId)?.owned ?? [])].sort((a, b) => creationOrder(a) - creationOrder(b));
  }

  /** Returns the paths of the expired container and TTL znodes. */
  reapable(timeMs: number): string[] {
    return [...this.znodes.keys()].filter((path) => this.isDue(path, timeMs));
  }

  /** Deletes the znodes that the leader listed earlier, if they are unchanged and still expired. */
  reap(zxid: number, timeMs: number, seen: readonly { readonly path: string; readonly czxid: number; readonly mzxid: number }[]): void {
    this.begin(zxid, timeMs);
    for (const { path, czxid, mzxid } of seen) {
      const znode = this.znodes.get(path);
      if (znode?.czxid !== czxid || znode.mzxid !== mzxid || !this.isDue(path, this.timeMs)) continue;
      this.remove(path);
      this.counts.reaped += 1;
    }
    this.updateStats();
  }

  private isDue(path: string, timeMs: number): boolean {
    const znode = this.znodes.get(path);
    if (znode === undefined || znode.children.size > 0) return false;
    if (znode.kind === 'ttl') return znode.modifiedMs + znode.ttlMs <= timeMs;
    return znode.kind === 'container' && (znode.creations > 0 || znode.createdMs + UNUSED_CONTAINER_MS <= timeMs);
  }

  private begin(zxid: number, timeMs: number): void {
    this.zxid = zxid;
    this.ordinal = 0;
    this.caller = ANONYMOUS;
    // Timestamps never decrease, regardless of a new leader's clock.
    if (timeMs <= this.timeMs) return;
    this.timeMs = timeMs;
    this.evictRequestIds();
  }

  private refuse(code: number): ReferenceResponse {
    return { zxid: this.zxid, code, result: null };
  }

  private perform(write: ReferenceWrite, sessionId: number): ReferenceResponse {
    if (write.refusalCode !== undefined && write.refusalCode !== 0) return this.refuse(write.refusalCode);
    if (write.authenticated !== undefined) return this.authenticate(sessionId, write.authenticated);
    const { operation } = write;
    if (operation === null) return this.refuse(ErrorCode.MARSHALLINGERROR);
    const response = this.execute(operation, sessionId);
    if (response.code === ErrorCode.NOAUTH) this.counts.refusedByAcl += 1;
    if (response.code === ErrorCode.QUOTAEXCEEDED) this.counts.refusedByQuota += 1;
    return response;
  }

  private execute(operation: Operation, sessionId: number): ReferenceResponse {
    switch (operation.type) {
      case 'multi':
        return this.multi(operation.parts, sessionId);
      case 'close':
        if (sessionId === 0) return this.refuse(ErrorCode.BADARGUMENTS);
        this.end(sessionId);
        return { zxid: this.zxid, code: 0, result: { type: 'close' } };
      case 'create':
      case 'delete':
      case 'setData': {
        const done = this.part(operation, sessionId);
        return { zxid: this.zxid, code: done.code, result: done.result };
      }
      case 'put':
        return this.put(operation, sessionId);
      case 'setAcl':
        return this.setAcl(operation);
      case 'advanceSequence':
        return this.advanceSequence(operation.path, operation.next);
      case 'setQuota':
        return this.setQuota(operation.path, operation.quota);
      case 'removeQuota':
        return this.removeQuota(operation.path);
      default:
        return this.refuse(ErrorCode.UNIMPLEMENTED);
    }
  }

  private put(
    { path, data, acl = [], parents = false, expectedMzxid, forRecipe = false }: PutRequest,
    sessionId: number,
  ): ReferenceResponse {
    if (this.featureLevel < Feature.put) return this.refuse(ErrorCode.UNIMPLEMENTED);
    if (!isValid(path) || (expectedMzxid ?? 0) < MZXID_ABSENT) return this.refuse(ErrorCode.BADARGUMENTS);
    if (data.length > this.maxDataBytes) return this.refuse(ErrorCode.DATATOOLARGE);
    if (acl.length > 0 && expandAcl(acl, this.caller, this.featureLevel) === null) return this.refuse(ErrorCode.INVALIDACL);
    const znode = this.znodes.get(path);
    const created = expectedMzxid === MZXID_ABSENT || (expectedMzxid === undefined && znode === undefined);
    if (created) {
      const { code } = this.create(
        { type: 'create', path, data, acl, parents, forRecipe, kind: 'persistent', sequential: false },
        sessionId,
      );
      if (code !== 0) return this.refuse(code === ErrorCode.NODEEXISTS ? ErrorCode.BADVERSION : code);
    } else {
      if (znode === undefined) return this.refuse(ErrorCode.BADVERSION);
      if (!this.allows(path, RIGHT.write)) return this.refuse(ErrorCode.NOAUTH);
      if (!this.isWithinQuota([path], data.length - znode.data.length)) return this.refuse(ErrorCode.QUOTAEXCEEDED);
      const mzxidFault = this.mzxidFault(path, expectedMzxid);
      if (mzxidFault !== 0) return this.refuse(mzxidFault);
      const textOf = (entries: ReferenceAcl): string => String(entries.map(({ rights, identity }) => `${rights} ${identity}`).sort());
      const given = acl.length > 0 && this.featureLevel >= Feature.putChecksAcl ? expandAcl(acl, this.caller, this.featureLevel) : null;
      if (given !== null && textOf(given) !== textOf(znode.acl)) return this.refuse(ErrorCode.INVALIDACL);
      this.setData(path, znode, latin1Of(data));
    }
    return { zxid: this.zxid, code: 0, result: { type: 'put', stat: this.statOf(path), created } };
  }

  private mzxidFault(path: string, expected: number | undefined): number {
    if (expected === undefined) return 0;
    if (!this.allows(path, RIGHT.read)) return ErrorCode.NOAUTH;
    return this.znodes.get(path)?.mzxid === expected ? 0 : ErrorCode.BADVERSION;
  }

  private authenticate(sessionId: number, authenticated: readonly string[]): ReferenceResponse {
    const session = this.sessions.get(sessionId);
    if (session === undefined) return this.refuse(ErrorCode.SESSIONEXPIRED);
    const added = unique([...session.addedIdentities, ...authenticated]);
    if (added.length + session.connectionIdentities.length > IDENTITIES_MAX) return this.refuse(ErrorCode.BADARGUMENTS);
    session.addedIdentities = added;
    return { zxid: this.zxid, code: 0, result: { type: 'addAuth' } };
  }

  private multi(parts: readonly MultiPart[], sessionId: number): ReferenceResponse {
    const changesBefore = this.changes.length;
    this.before = new Map();
    const results: MultiPartResult[] = [];
    for (const part of parts) {
      const done = this.part(part, sessionId);
      if (done.code !== 0) {
        for (const [path, znode] of this.before) {
          const current = this.znodes.get(path);
          if (current !== undefined && current.owner !== 0) this.sessions.get(current.owner)?.owned.delete(path);
          if (znode === null) this.znodes.delete(path);
          else this.znodes.set(path, znode);
          if (znode !== null && znode.owner !== 0) this.sessions.get(znode.owner)?.owned.add(path);
        }
        for (const path of this.before.keys()) this.updateQuotas(path);
        this.before = null;
        this.changes.length = changesBefore;
        const failed = results.length;
        const codes = parts.map((_, i) => (i < failed ? 0 : i === failed ? done.code : ErrorCode.RUNTIMEINCONSISTENCY));
        return { zxid: this.zxid, code: done.code, result: { type: 'multi', results: codes.map((code) => ({ code, result: null })) } };
      }
      results.push(done);
    }
    this.before = null;
    return { zxid: this.zxid, code: 0, result: { type: 'multi', results } };
  }

  /** Saves a znode for rollback before it is created, changed or deleted. */
  private saveForRollback(path: string): void {
    if (this.before === null || this.before.has(path)) return;
    const znode = this.znodes.get(path);
    this.before.set(path, znode === undefined ? null : { ...znode, children: new Set(znode.children) });
  }

  private allows(path: string, right: number): boolean {
    const znode = this.znodes.get(path);
    // Only a cluster configuration entry may write /zookeeper/config. Even a superuser may only read it.
    return znode !== undefined && (path !== CONFIG || right === RIGHT.read) && grants(znode.acl, right, this.caller);
  }

  private mayReadAt(path: string): number {
    if (!isValid(path)) return ErrorCode.BADARGUMENTS;
    if (!this.znodes.has(path)) return ErrorCode.NONODE;
    return this.allows(path, RIGHT.read) ? 0 : ErrorCode.NOAUTH;
  }

  private readPart(part: ReadPart): { readonly code: number; readonly result: ReadPartSuccess | null } {
    const code = this.mayReadAt(part.path);
    return code === 0 ? { code, result: this.readZnode(part) } : { code, result: null };
  }

  private setAcl(operation: Extract<Operation, { readonly type: 'setAcl' }>): ReferenceResponse {
    const { path } = operation;
    if (!isValid(path)) return this.refuse(ErrorCode.BADARGUMENTS);
    const acl = operation.acl.length === 0 ? null : expandAcl(operation.acl, this.caller, this.featureLevel);
    if (acl === null) return this.refuse(ErrorCode.INVALIDACL);
    const znode = this.znodes.get(path);
    if (znode === undefined) return this.refuse(ErrorCode.NONODE);
    if (!this.allows(path, RIGHT.admin)) return this.refuse(ErrorCode.NOAUTH);
    if (operation.aversion !== null && operation.aversion !== -1 && operation.aversion !== znode.aversion) {
      return this.refuse(ErrorCode.BADVERSION);
    }
    znode.acl = acl;
    znode.aversion += 1;
    if (znode.isImplicit === true) znode.kind = 'persistent';
    this.note('aclChanged', path, znode);
    return { zxid: this.zxid, code: 0, result: { type: 'setAcl', stat: this.statOf(path) } };
  }

  private advanceSequence(path: string, next: number): ReferenceResponse {
    if (this.featureLevel < Feature.advanceSequence) return this.refuse(ErrorCode.UNIMPLEMENTED);
    if (!isValid(path) || next < 0) return this.refuse(ErrorCode.BADARGUMENTS);
    const znode = this.znodes.get(path);
    if (znode === undefined) return this.refuse(ErrorCode.NONODE);
    if (!this.allows(path, RIGHT.admin)) return this.refuse(ErrorCode.NOAUTH);
    if (znode.creations < next) {
      znode.creations = next;
      this.note('sequenceAdvanced', path, znode);
    }
    return { zxid: this.zxid, code: 0, result: { type: 'advanceSequence', stat: this.statOf(path) } };
  }

  private getAcl(path: string): ReferenceResponse {
    const failed = (code: number): ReferenceResponse => ({ zxid: this.zxid, code, result: null });
    if (!isValid(path)) return failed(ErrorCode.BADARGUMENTS);
    const znode = this.znodes.get(path);
    if (znode === undefined) return failed(ErrorCode.NONODE);
    const isAdmin = this.allows(path, RIGHT.admin);
    if (!isAdmin && !this.allows(path, RIGHT.read)) return failed(ErrorCode.NOAUTH);
    const acl = znode.acl.map(({ rights, identity }) => ({
      rights,
      identity: identityOf(isAdmin ? identity : withoutHash(identity, ':x')),
    }));
    return { zxid: this.zxid, code: 0, result: { type: 'getAcl', acl, stat: this.statOf(path) } };
  }

  private setQuota(path: string, quota: Quota): ReferenceResponse {
    const limits = [quota.countHard, quota.countSoft, quota.bytesHard, quota.bytesSoft];
    if (!isValid(path) || limits.some((limit) => limit < -1) || limits.every((limit) => limit < 0)) {
      return this.refuse(ErrorCode.BADARGUMENTS);
    }
    if (isWithin(path, '/zookeeper')) return this.refuse(ErrorCode.BADARGUMENTS);
    if (!this.znodes.has(path)) return this.refuse(ErrorCode.NONODE);
    if (!this.allows(QUOTAS, RIGHT.create)) return this.refuse(ErrorCode.NOAUTH);
    if (!this.mayBeQuota(path)) return this.refuse(ErrorCode.BADARGUMENTS);
    const text = limitsText(quota);
    const top = prefixOf(QUOTAS + (path === '/' ? '' : path));
    const limitsPath = `${top}${LIMITS}`;
    const znode = this.znodes.get(limitsPath);
    if (znode !== undefined) this.setData(limitsPath, znode, text);
    else {
      const { missing, ancestor } = this.missingAbove(limitsPath);
      if (missing.length > CREATED_PARENTS_MAX) return this.refuse(ErrorCode.BADARGUMENTS);
      if (this.znodes.get(ancestor)?.kind === 'ephemeral') return this.refuse(ErrorCode.BADARGUMENTS);
      if (missing.some(isLimits)) return this.refuse(ErrorCode.BADARGUMENTS);
      const acl = this.znodes.get(QUOTAS)?.acl ?? OPEN_ACL;
      for (const above of missing) this.make(above, 'persistent', 0, '', 0, acl);
      this.make(limitsPath, 'persistent', 0, text, 0, acl);
    }
    const root = this.znodes.get(path);
    if (root?.isImplicit === true && root.kind === 'container') {
      Object.assign(root, { kind: 'persistent', aversion: root.aversion + 1 });
      this.note('aclChanged', path, root);
    }
    if (!this.znodes.has(`${top}${STATS}`)) {
      this.make(`${top}${STATS}`, 'persistent', 0, this.useText(path), 0, this.znodes.get(QUOTAS)?.acl ?? OPEN_ACL);
    }
    return { zxid: this.zxid, code: 0, result: { type: 'setQuota' } };
  }

  private removeQuota(path: string): ReferenceResponse {
    if (!isValid(path)) return this.refuse(ErrorCode.BADARGUMENTS);
    if (!this.quotas.has(path)) return this.refuse(ErrorCode.NONODE);
    if (!this.allows(QUOTAS, RIGHT.delete)) return this.refuse(ErrorCode.NOAUTH);
    const top = QUOTAS + (path === '/' ? '' : path);
    const isLeaf = (each: string): boolean => this.znodes.get(each)?.children.size === 0;
    if (!isLeaf(`${top}/${LIMITS}`)) return this.refuse(ErrorCode.BADARGUMENTS);
    this.remove(`${top}/${LIMITS}`);
    if (isLeaf(`${top}/${STATS}`)) this.remove(`${top}/${STATS}`);
    for (let above = top; above !== QUOTAS && isLeaf(above); above = parentOf(above)) this.remove(above);
    return { zxid: this.zxid, code: 0, result: { type: 'removeQuota' } };
  }

  /** Returns true if no ancestor or descendant of `path` has a quota. Quotas must not nest. */
  private mayBeQuota(path: string): boolean {
    return [...this.quotas.keys()].every((other) => other === path || !(isWithin(path, other) || isWithin(other, path)));
  }

  /** Updates the quotas after a znode is created, changed or deleted. */
  private updateQuotas(path: string): void {
    const quotaPath = quotaPathOf(path);
    if (quotaPath === null) {
      for (let above = path; ; above = parentOf(above)) {
        if (this.quotas.has(above)) this.used.add(above);
        if (above === '/') return;
      }
    }
    this.used.add(quotaPath);
    if (!isLimits(path)) return;
    const znode = this.znodes.get(path);
    if (znode === undefined) this.quotas.delete(quotaPath);
    else this.quotas.set(quotaPath, limitsIn(znode.data));
  }

  /** Writes the current usage to the stats znodes. */
  private updateStats(): void {
    for (const path of this.used) {
      const statsPath = `${prefixOf(QUOTAS + (path === '/' ? '' : path))}${STATS}`;
      const stats = this.znodes.get(statsPath);
      if (stats === undefined || !this.quotas.has(path)) continue;
      this.saveForRollback(statsPath);
      stats.data = this.useText(path);
      stats.noData = false;
    }
    this.used.clear();
  }

  private withStatsUpdated<T>(response: T): T {
    this.updateStats();
    return response;
  }

  private useText(path: string): string {
    const { count, bytes } = this.useOf(path);
    return `count=${count},bytes=${bytes}`;
  }

  private listQuotas(path: string): ReferenceResponse {
    if (path !== '' && !isValid(path)) return { zxid: this.zxid, code: ErrorCode.BADARGUMENTS, result: null };
    if (!this.allows(QUOTAS, RIGHT.read)) return { zxid: this.zxid, code: ErrorCode.NOAUTH, result: null };
    const top = path === '' ? '/' : path;
    const quotas = [...this.quotas]
      .filter(([other]) => isWithin(other, top) || isWithin(top, other))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([other, quota]) => ({ path: other, quota, ...this.useOf(other) }));
    return { zxid: this.zxid, code: 0, result: { type: 'listQuotas', quotas } };
  }

  private useOf(path: string): { readonly count: number; readonly bytes: number } {
    const paths = (this.znodes.has(path) ? [path, ...this.descendants(path)] : []).filter((each) => !isWithin(each, '/zookeeper'));
    return { count: paths.length, bytes: paths.reduce((sum, each) => sum + (this.znodes.get(each)?.data.length ?? 0), 0) };
  }

  /** Returns true if the new paths and the additional data stay within the hard limits. */
  private isWithinQuota(paths: readonly string[], moreBytes: number): boolean {
    const last = paths[paths.length - 1] ?? '';
    for (const [path, { countHard, bytesHard }] of this.quotas) {
      if (!isWithin(last, path) || isWithin(last, '/zookeeper')) continue;
      const { count, bytes } = this.useOf(path);
      const more = paths.filter((each) => isWithin(each, path) && !this.znodes.has(each)).length;
      if (more > 0 && countHard >= 0 && count + more > countHard) return false;
      if (moreBytes > 0 && bytesHard >= 0 && bytes + moreBytes > bytesHard) return false;
    }
    return true;
  }

  private part(part: MultiPart, sessionId: number): MultiPartResult {
    const failed = (code: number): MultiPartResult => ({ code, result: null });
    if (part.type === 'create') return this.create(part, sessionId);
    const { path } = part;
    if (!isValid(path)) return failed(ErrorCode.BADARGUMENTS);
    if (isRead(part)) {
      this.updateStats();
      return this.readPart(part);
    }
    const znode = this.znodes.get(path);
    switch (part.type) {
      case 'checkNotExists': {
        const parent = parentOf(path);
        if (this.znodes.has(parent) && !this.allows(parent, RIGHT.read)) return failed(ErrorCode.NOAUTH);
        return failed(znode === undefined ? 0 : ErrorCode.NODEEXISTS);
      }
      case 'delete':
        return this.delete(part, sessionId);
      case 'setData': {
        const dataFault = this.dataFault(part);
        if (dataFault !== 0) return failed(dataFault);
        if (znode === undefined) return failed(ErrorCode.NONODE);
        if (!this.allows(path, RIGHT.write)) return failed(ErrorCode.NOAUTH);
        if (!this.isWithinQuota([path], part.data.length - znode.data.length)) return failed(ErrorCode.QUOTAEXCEEDED);
        if (!isVersion(part.version, znode)) return failed(ErrorCode.BADVERSION);
        this.setData(path, znode, latin1Of(part.data), this.requestsNoData(part));
        return { code: 0, result: { type: 'setData', stat: this.statOf(path) } };
      }
      case 'check':
        if (znode === undefined) return failed(ErrorCode.NONODE);
        if (!this.allows(path, RIGHT.read)) return failed(ErrorCode.NOAUTH);
        return failed(isVersion(part.version, znode) ? 0 : ErrorCode.BADVERSION);
    }
  }

  /** Returns true if the operation stores null data. Below the feature level that supports null data, empty data is stored instead. */
  private requestsNoData(part: { readonly noData?: boolean }): boolean {
    return part.noData === true && this.featureLevel >= Feature.absentData;
  }

  private dataFault(part: { readonly data: Uint8Array; readonly noData?: boolean }): number {
    if (part.data.length > 0 && this.requestsNoData(part)) return ErrorCode.BADARGUMENTS;
    return part.data.length > this.maxDataBytes ? ErrorCode.DATATOOLARGE : 0;
  }

  private setData(path: string, znode: Znode, data: string, noData = false): void {
    this.saveForRollback(path);
    const before = textOf(znode);
    znode.data = data;
    znode.noData = noData;
    znode.version += 1;
    if (znode.isImplicit === true) znode.kind = 'persistent';
    znode.mzxid = this.zxid;
    znode.mtimeMs = this.timeMs + this.clockOffsetMs;
    znode.modifiedMs = this.timeMs;
    this.note('dataChanged', path, znode, before);
    this.updateQuotas(path);
  }

  /** Returns the missing parents, top-down, and the deepest existing ancestor. */
  private missingAbove(path: string): { readonly missing: readonly string[]; readonly ancestor: string } {
    const missing: string[] = [];
    let ancestor = parentOf(path);
    for (; !this.znodes.has(ancestor); ancestor = parentOf(ancestor)) missing.unshift(ancestor);
    return { missing, ancestor };
  }

  private delete({ path, version, subtree = false, breakLocks = false, expectedMzxid }: DeleteRequest, sessionId: number): MultiPartResult {
    const failed = (code: number): MultiPartResult => ({ code, result: null });
    const mzxid = this.featureLevel >= Feature.expectedMzxid ? expectedMzxid : undefined;
    if (RESERVED.includes(path) || (mzxid ?? 0) < 0) return failed(ErrorCode.BADARGUMENTS);
    const parent = parentOf(path);
    if (!this.znodes.has(parent)) return failed(ErrorCode.NONODE);
    if (!this.allows(parent, RIGHT.delete)) return failed(ErrorCode.NOAUTH);
    const znode = this.znodes.get(path);
    if (znode === undefined) return failed(ErrorCode.NONODE);
    if (!isVersion(version, znode)) return failed(ErrorCode.BADVERSION);
    const mzxidFault = this.mzxidFault(path, mzxid);
    if (mzxidFault !== 0) return failed(mzxidFault);
    const isForeignLock = (each: string): boolean =>
      ![0, sessionId].includes(this.znodes.get(each)?.owner ?? 0) && isLockName(nameOf(each));
    const protectsLocks = subtree && !breakLocks && this.featureLevel >= Feature.protectedLocks;
    const hasLock = protectsLocks && [path, ...this.descendants(path)].some(isForeignLock);
    if (znode.children.size === 0 && !hasLock) {
      this.remove(path);
      return { code: 0, result: { type: 'delete', deleted: 1 } };
    }
    if (!subtree) return failed(ErrorCode.NOTEMPTY);
    const withChildren = [path, ...this.descendants(path)].filter((each) => (this.znodes.get(each)?.children.size ?? 0) > 0);
    if (!withChildren.every((each) => this.allows(each, RIGHT.delete))) return failed(ErrorCode.NOAUTH);
    if (hasLock) return failed(ErrorCode.NOTEMPTY);
    this.counts.subtreesDeleted += 1;
    return { code: 0, result: { type: 'delete', deleted: this.removeAll(path) } };
  }

  private create(part: CreateRequest, sessionId: number): MultiPartResult {
    const failed = (code: number): MultiPartResult => ({ code, result: null });
    const ttlMs = part.ttlMs ?? 0;
    const timeFits = part.kind === 'ttl' ? ttlMs > 0 && ttlMs < 2 ** 40 : ttlMs === 0;
    if (!timeFits || (part.kind === 'container' && part.sequential)) return failed(ErrorCode.BADARGUMENTS);
    if (part.kind === 'ephemeral' && sessionId === 0) return failed(ErrorCode.BADARGUMENTS);
    if (!isValid(part.sequential ? `${part.path}1` : part.path)) return failed(ErrorCode.BADARGUMENTS);
    const dataFault = this.dataFault(part);
    if (dataFault !== 0) return failed(dataFault);
    const acl = part.acl === undefined || part.acl.length === 0 ? OPEN_ACL : expandAcl(part.acl, this.caller, this.featureLevel);
    if (acl === null) return failed(ErrorCode.INVALIDACL);
    if (part.path === '/' && !part.sequential) return failed(ErrorCode.NODEEXISTS);
    const { missing, ancestor } = this.missingAbove(part.path);
    if (missing.length > 0 && part.parents !== true) return failed(ErrorCode.NONODE);
    if (!this.allows(ancestor, RIGHT.create)) return failed(ErrorCode.NOAUTH);
    const creations = missing.length > 0 ? 0 : (this.znodes.get(ancestor)?.creations ?? 0);
    const path = part.sequential ? part.path + String(Math.max(creations, this.sequenceFloor)).padStart(10, '0') : part.path;
    if (this.znodes.has(path)) return failed(ErrorCode.NODEEXISTS);
    if (this.znodes.get(ancestor)?.kind === 'ephemeral') return failed(ErrorCode.NOCHILDRENFOREPHEMERALS);
    if (!this.isWithinQuota([...missing, path], part.data.length)) return failed(ErrorCode.QUOTAEXCEEDED);
    const quotaPath = isLimits(path) ? quotaPathOf(path) : null;
    if (missing.some(isLimits) || (quotaPath !== null && !this.mayBeQuota(quotaPath))) return failed(ErrorCode.BADARGUMENTS);
    const isForRecipe = part.forRecipe === true && this.featureLevel >= Feature.recipeZnodes;
    const inherits = isForRecipe && (part.acl ?? []).length === 0 && !RESERVED.slice(1).includes(ancestor);
    const given = inherits ? (this.znodes.get(ancestor)?.acl ?? acl) : acl;
    const isImplicit = isForRecipe && part.kind === 'container';
    for (const above of missing) this.make(above, isImplicit ? 'container' : 'persistent', 0, '', 0, given);
    const owner = part.kind === 'ephemeral' ? sessionId : 0;
    this.make(path, part.kind, ttlMs, latin1Of(part.data), owner, given, this.requestsNoData(part));
    for (const each of isImplicit ? [...missing, path] : []) Object.assign(this.znodes.get(each) ?? {}, { isImplicit });
    return { code: 0, result: { type: 'create', path, stat: this.statOf(path) } };
  }

  private make(path: string, kind: NodeKind, ttlMs: number, data: string, owner: number, acl: ReferenceAcl, noData = false): void {
    const { zxid, timeMs } = this;
    const above = parentOf(path);
    this.saveForRollback(path);
    this.saveForRollback(above);
    const ctimeMs = timeMs + this.clockOffsetMs;
    const times = { czxid: zxid, mzxid: zxid, pzxid: zxid, ctimeMs, mtimeMs: ctimeMs, createdMs: timeMs, modifiedMs: timeMs };
    const counters = { version: 0, creations: 0, aversion: 0, creationOrder: (this.births += 1) };
    const znode: Znode = { kind, ttlMs, data, noData, ...times, ...counters, acl, owner, children: new Set() };
    this.znodes.set(path, znode);
    this.sessions.get(owner)?.owned.add(path);
    const parent = this.znodes.get(above);
    if (parent !== undefined) {
      if (path.endsWith(String(this.sequenceFloor).padStart(10, '0'))) parent.creations = Math.max(parent.creations, this.sequenceFloor);
      parent.creations += 1;
      parent.pzxid = zxid;
      parent.children.add(nameOf(path));
    }
    this.note('created', path, znode);
    this.updateQuotas(path);
  }

  private readZnode(part: ReadPart): ReadPartSuccess {
    const stat = this.statOf(part.path);
    if (part.type === 'exists') return { type: 'exists', stat };
    if (part.type === 'getChildren') return { type: 'getChildren', children: this.children(part.path), stat };
    const { data = '', noData = false } = this.znodes.get(part.path) ?? {};
    return { type: 'getData', data: Uint8Array.from(data, (c) => c.charCodeAt(0)), stat, ...(noData && { noData }) };
  }

  /** Deletes a subtree from the leaves up and returns the number of znodes deleted. */
  private removeAll(path: string): number {
    let count = 1;
    for (const name of this.children(path)) count += this.removeAll(prefixOf(path) + name);
    this.remove(path);
    return count;
  }

  private end(id: number): void {
    for (const path of this.ephemerals(id)) this.remove(path);
    this.sessions.delete(id);
  }

  private remove(path: string): void {
    const znode = this.znodes.get(path);
    if (znode === undefined) throw new Error(`no znode ${path}`);
    this.saveForRollback(path);
    this.saveForRollback(parentOf(path));
    this.note('deleted', path, znode, textOf(znode));
    this.znodes.delete(path);
    this.sessions.get(znode.owner)?.owned.delete(path);
    this.updateQuotas(path);
    const parent = this.znodes.get(parentOf(path));
    if (parent === undefined) return;
    parent.pzxid = this.zxid;
    parent.children.delete(nameOf(path));
  }

  private note(kind: ReferenceChange['kind'], path: string, znode: Znode, previousData = ''): void {
    const parentAcl = this.znodes.get(parentOf(path))?.acl ?? OPEN_ACL;
    const data = kind === 'deleted' ? '' : textOf(znode);
    this.changes.push({ zxid: this.zxid, ordinal: this.ordinal, kind, path, acl: znode.acl, parentAcl, data, previousData });
    this.ordinal += 1;
  }

  private statOf(path: string): Stat {
    const stat = this.stat(path);
    if (stat === null) throw new Error(`no znode ${path}`);
    return stat;
  }
}

function identitiesOf(session: ReferenceSession): string[] {
  return unique([...session.connectionIdentities, ...session.addedIdentities]);
}

function textOf(znode: Znode): string {
  return znode.noData ? NO_DATA : znode.data;
}

function unique(identities: readonly string[]): string[] {
  return [...new Set(identities)];
}

/** Converts in pieces, because the number of arguments to a call is limited. */
function latin1Of(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 8192) text += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return text;
}

function bytesAsText(_key: string, value: unknown): unknown {
  return value instanceof Uint8Array ? latin1Of(value) : value;
}

/** Given the path of a quota's limits or stats znode, returns the path to which the quota applies. Returns null for any other znode. */
function quotaPathOf(path: string): string | null {
  if (utf8Bytes(path).length > 4096) return null;
  const match = /^\/zookeeper\/quota(\/.*)?\/zookeeper_(limits|stats)$/.exec(path);
  const quotaPath = match === null ? null : (match[1] ?? '/');
  return quotaPath === null || isWithin(quotaPath, '/zookeeper') ? null : quotaPath;
}

function isLimits(path: string): boolean {
  return path.endsWith(`/${LIMITS}`) && quotaPathOf(path) !== null;
}

export function limitsText({ countHard, countSoft, bytesHard, bytesSoft }: Quota): string {
  return `count=${countSoft},bytes=${bytesSoft}=;byteHardLimit=${bytesHard};countHardLimit=${countHard}`;
}

function limitsIn(text: string): Quota {
  const limit = (name: string): number => {
    const form = new RegExp(`^\\s*${name}=-?[0-9]{1,19}=?\\s*$`);
    const parts = text.length > 1024 ? [] : text.split(/[,;]/).filter((each) => form.test(each));
    const found = parts[parts.length - 1];
    const value = Number(found?.split('=')[1] ?? -1);
    return value < 0 || value > Number.MAX_SAFE_INTEGER ? -1 : value;
  };
  return { countHard: limit('countHardLimit'), countSoft: limit('count'), bytesHard: limit('byteHardLimit'), bytesSoft: limit('bytes') };
}

function isVersion(expected: number | null, znode: Znode): boolean {
  return expected === null || expected === -1 || expected === znode.version;
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Returns true if `path` is `top` or one of its descendants. */
function isWithin(path: string, top: string): boolean {
  return path === top || path.startsWith(prefixOf(top));
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

function isRead(part: MultiPart): part is ReadPart {
  return part.type === 'exists' || part.type === 'getData' || part.type === 'getChildren';
}

function prefixOf(path: string): string {
  return path === '/' ? '/' : `${path}/`;
}

function isValid(path: string): boolean {
  const components = path.split('/').slice(1);
  return (
    path.startsWith('/') &&
    (path === '/' || components.every((component) => !['', '.', '..'].includes(component))) &&
    // Check UTF-16 code units like ZooKeeper, which rejects the surrogates of characters above U+FFFF.
    [...Array(path.length).keys()].every((i) => {
      const unit = path.charCodeAt(i);
      return unit > 0x1f && !(unit >= 0x7f && unit <= 0x9f) && !(unit >= 0xd800 && unit <= 0xf8ff) && unit < 0xfff0;
    })
  );
}
