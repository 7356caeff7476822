import {
  EntryKind,
  ErrorCode,
  OperationField,
  REQUEST_ID_FORGOTTEN,
  REQUEST_ID_REUSED,
  RESPONSE_DROPPED,
  RESPONSE_WITHHELD,
  isMigrating,
  OperationReader,
  decodeMessage,
} from '@grove/wire';
import { type RevokedCertificate } from '@grove/access-policy';
import { Feature, OPERATION_LEVELS } from './feature-level';
import { ImportExecutor } from './imports/import-executor';
import { ImportView } from './imports/import-view';
import { writeUtf8 } from './memory/utf8';
import { ValueRing } from './memory/value-ring';
import { Field, NumberField, RowKind } from './memory/znode-columns';
import { AccessChanges } from './operations/access-changes';
import { AccessCheck, Permission } from './operations/access-check';
import { AccessOperations } from './operations/access-operations';
import { ResponseEncoder } from './operations/response-encoder';
import { CallerViews } from './operations/caller-views';
import { CommandExecutor } from './operations/command-executor';
import { MultiExecutor } from './operations/multi-executor';
import { isRead } from './operations/operation';
import { addRevocations, beginNewCluster, sequenceCounters } from './operations/new-cluster';
import { OperationAudit } from './operations/operation-audit';
import { ownedEphemerals } from './operations/owned-ephemerals';
import type { ItemOrder } from './queues/item-order';
import { QuotaOperations } from './operations/quota-operations';
import { Reader } from './operations/reader';
import { advanceSequence } from './operations/sequence-advance';
import { SessionExecutor } from './operations/session-executor';
import { ValueRecorder } from './operations/value-recorder';
import { ZnodeReaper } from './operations/znode-reaper';
import { SnapshotWriter } from './snapshot/snapshot-writer';
import { recomputeDigest } from './snapshot/state-audit';
import { StateVerifier } from './snapshot/state-verifier';
import type { HistoryView } from './state/change-history';
import { Compaction } from './state/compaction';
import { estimateMemory } from './state/memory-usage';
import { REQUEST_ID_BYTES, SMALL_RESPONSE_BYTES_MAX, STORED_APART, type OperationHash, type RequestIdView } from './state/request-ids';
import type { Session } from './state/session-table';
import { CONFIG_ROW, TreeState } from './state/tree-state';
import { ALL_STORED_RESPONSE_BYTES_MAX, STORED_RESPONSE_BYTES_MAX } from './tree-limits';
import type {
  CacheLimits,
  ChangeValues,
  EntryView,
  Origin,
  Outcome,
  OwnedEphemerals,
  QuotaOverrun,
  ReadCaller,
  ReadOutcome,
  ReapableZnode,
  SessionChange,
  SessionView,
  SnapshotCursor,
  TreeMemory,
  TreeOptions,
  ZnodeValue,
} from './types';

const NO_BYTES = new Uint8Array(0);
const NO_IDENTITIES: readonly string[] = [];
const ANYONE: ReadCaller = { sessionId: 0, identities: NO_IDENTITIES };
const ZXID_MAX = Number.MAX_SAFE_INTEGER;

/**
 * The replicated state machine: znodes, sessions, stored responses, the last entry applied from each replica, and the change history. The
 * same entries in the same order produce the same state, responses and state checksum on every replica.
 *
 * An entry goes through these checks in order, stopping at the first failure:
 * 1. The entry number assigned by the originating replica, which ensures that entries are applied exactly once and in order.
 * 2. The existence of the session.
 * 3. The session generation.
 * 4. The write's sequence number.
 * 5. The operation's own checks.
 */
export class Tree {
  readonly callers: CallerViews;
  readonly accessChanges: AccessChanges;
  /** Audit settings, which are not replicated. The auditor receives denied reads, and the writes applied while auditing is enabled. */
  readonly audit: OperationAudit;
  readonly imports: ImportView;
  private readonly state: TreeState;
  private readonly decoder = new OperationReader();
  private readonly encoder: ResponseEncoder;
  private readonly access: AccessCheck;
  private readonly commands: CommandExecutor;
  private readonly accessOperations: AccessOperations;
  private readonly quotaOperations: QuotaOperations;
  private readonly sessionEntries: SessionExecutor;
  private readonly reader: Reader;
  private readonly reaper: ZnodeReaper;
  private readonly importEntries: ImportExecutor;
  private readonly compaction: Compaction;
  private readonly verifier: StateVerifier;
  /** True if the current write's response is stored until its session acknowledges it. */
  private storesResponse = false;
  private readonly operationHash: OperationHash = { low: 0, high: 0 };
  private readonly multis: MultiExecutor;
  private snapshot: SnapshotWriter | null = null;
  private snapshotsBegun = 0;
  private pathBytes = new Uint8Array(1024);

  /** `state` is a state loaded from a snapshot. The default is the initial state at zxid 0. */
  constructor(
    private readonly options: TreeOptions,
    state = new TreeState(options),
  ) {
    this.state = state;
    this.access = new AccessCheck(state.store);
    this.audit = new OperationAudit(state, this.access);
    this.callers = new CallerViews(state.sessions, this.access, this.decoder);
    this.encoder = new ResponseEncoder(state.store.columns, state.store.arena, this.access.rules, state);
    this.commands = new CommandExecutor(state, this.access);
    this.sessionEntries = new SessionExecutor(state, this.commands);
    this.accessChanges = new AccessChanges(state);
    this.accessOperations = new AccessOperations(state.store, this.access, this.commands, this.encoder, this.accessChanges);
    this.quotaOperations = new QuotaOperations(state.store, state.quotas, this.access, this.commands, this.encoder);
    this.reader = new Reader(
      state,
      this.decoder,
      this.commands,
      this.encoder,
      this.access,
      this.accessOperations,
      this.quotaOperations,
      this.audit,
    );
    this.compaction = new Compaction(state.store);
    this.verifier = new StateVerifier(state);
    this.reaper = new ZnodeReaper(state, this.commands);
    this.imports = new ImportView(state, this.access.policyZnode);
    this.importEntries = new ImportExecutor(state, this.sessionEntries, this.access.policyZnode);
    this.multis = new MultiExecutor(state, this.commands, this.encoder, this.audit);
  }

  get appliedZxid(): number {
    return this.state.appliedZxid;
  }

  get znodeCount(): number {
    return this.state.store.znodeCount;
  }

  get sessionBytes(): number {
    return this.state.sessions.bytes;
  }

  get sessionCount(): number {
    return this.state.sessions.size;
  }

  /** The cluster's current feature level, which every member supports. The value is 0 until the level is first raised. */
  get featureLevel(): number {
    return this.state.featureLevel;
  }

  /** The cluster ID that clients see, a UUID. Empty below feature level 4. */
  get clusterId(): string {
    return this.state.clusterId;
  }

  get requestIds(): RequestIdView {
    return this.state.requestIds;
  }

  /** The zxid of the last purge entry, or 0 if there was none. */
  get purgeZxid(): number {
    return this.state.purgeZxid;
  }

  /** The zxid that enabled `Feature.recipeZnodes`, or 0. */
  get recipeZnodesZxid(): number {
    return this.state.store.recipeZnodesZxid;
  }

  /** The lowest number in a new sequential name. It is 0 unless the cluster was recovered at feature level 5 or above. */
  get sequenceFloor(): number {
    return this.state.store.sequenceFloor;
  }

  /** Returns the next sequence number of each parent, by path, unless that is the floor. It scans all znodes. */
  sequenceCounters(): Map<string, number> {
    return sequenceCounters(this.state);
  }

  /** Timestamp of the last applied entry, in milliseconds since the Unix epoch: the time recorded in the log plus `clockOffsetMs`. */
  get lastTimeMs(): number {
    return this.state.timeMs;
  }

  /** Offset in milliseconds that is added to the time passed to `apply` to get a timestamp. It is 0 until the clock is first corrected. */
  get clockOffsetMs(): number {
    return this.state.store.reapable.clockOffsets.currentMs;
  }

  get history(): HistoryView {
    return this.state.history;
  }

  /** Starts caching the Stat and data of each change. The cache size is limited to the smaller of `valueHistoryMaxBytes` and `maxBytes`. */
  keepValues(maxBytes = Number.POSITIVE_INFINITY): void {
    const bound = Math.min(maxBytes, this.options.valueHistoryMaxBytes ?? 0);
    if (this.commands.values !== null) {
      this.commands.values.ring.maxBytes = bound;
      return;
    }
    if (bound <= 0) {
      return;
    }
    const ring = new ValueRing(bound);
    ring.alignTo(this.history.nextPosition);
    this.commands.values = new ValueRecorder(ring, this.state.store, this.encoder);
  }

  /** Stops caching the values of changes and discards the cache. */
  dropValues(): void {
    this.commands.values = null;
  }

  /** Returns the values of the change at a history position, or null if they are not cached. Valid until the next `apply`. */
  valuesAt(position: number): ChangeValues | null {
    return this.commands.values?.ring.at(position) ?? null;
  }

  /**
   * Applies one log entry. Never throws on malformed input, which yields MARSHALLINGERROR instead. `zxid` is the entry's log index and must
   * be greater than all earlier zxids.
   */
  apply(zxid: number, timeMs: number, origin: Origin, entry: EntryView, outcome: Outcome): void {
    this.advanceZxid(zxid);
    outcome.code = ErrorCode.OK;
    outcome.answer = NO_BYTES;
    outcome.repeated = false;
    outcome.disposition = this.state.origins.admit(origin);
    if (outcome.disposition === 'applied') {
      this.applyEntry(zxid, timeMs, entry, outcome);
      this.state.quotas.flushStats();
      this.state.queues.flush();
    }
  }

  /**
   * Sets `outcome` to the result that applying the entry would have, if the entry's request ID is retained. Returns false otherwise. Does
   * not change the state.
   */
  findRetry(entry: EntryView, outcome: Outcome): boolean {
    const { requestIds, largeResponses, appliedZxid } = this.state;
    if (!requestIds.find(entry.requestId)) return false;
    const table = requestIds.foundCode === STORED_APART ? largeResponses : requestIds;
    if (!requestIds.foundIs(this.hashOperation(entry))) this.reject(appliedZxid, ErrorCode.BADARGUMENTS, outcome, REQUEST_ID_REUSED);
    else if (!table.find(entry.requestId)) this.reject(appliedZxid, ErrorCode.OUTCOMEUNKNOWN, outcome, RESPONSE_DROPPED);
    else {
      outcome.repeated = true;
      outcome.code = table.foundCode;
      outcome.answer = table.foundBytes;
      if (this.state.featureLevel >= Feature.unstoredMessages) this.restoreMessage(entry, outcome);
      this.hideIfUnreadable(appliedZxid, entry, outcome);
    }
    return true;
  }

  /** Sets the offset that is added to the times of later log entries to get their timestamps. Ignored below feature level 4. */
  setClockOffset(offsetMs: number): void {
    const { state } = this;
    if (state.featureLevel < Feature.clockOffset) {
      return;
    }
    state.timeMs += offsetMs - this.clockOffsetMs;
    state.store.reapable.clockOffsets.set(state.appliedZxid + 1, offsetMs);
  }

  /** Applies a Raft no-op or the last index of a skipped range, which only advances the zxid. */
  applyNoop(zxid: number): void {
    this.advanceZxid(zxid);
  }

  /**
   * Raises the feature level to `level` if the current level is lower. From level 4 on, a cluster without an ID takes `clusterId`.
   * `isClosed` is set only in a cluster's first entry, and creates an access policy that admits nobody but the configured superuser.
   */
  applyLevel(zxid: number, level: number, clusterId = '', isClosed = false): void {
    this.advanceZxid(zxid);
    this.state.raiseFeatureLevel(level);
    if (this.state.clusterId === '') this.setClusterId(clusterId);
    if (isClosed) {
      this.commands.begin(zxid, this.state.timeMs);
      this.commands.creation.createClosedPolicy();
    }
  }

  /** Applies a cluster configuration by storing it as the data of /zookeeper/config. */
  applyConfig(zxid: number, timeMs: number, text: Uint8Array): void {
    this.advanceZxid(zxid);
    this.commands.begin(zxid, this.advanceTime(timeMs));
    this.commands.replaceData(CONFIG_ROW, text, 0, text.length);
  }

  /**
   * Turns the state into the initial state of a new cluster, without sessions or history. Unlike the `apply` methods, this method does not
   * correspond to a log entry. The cluster ID is kept, unless `clusterId` is given and the feature level is at least 4. Sequential
   * names skip `skip` numbers, above the counter in `knownCounters` for a parent that is listed there. The access policy gains `revoked`,
   * if there is a policy and the feature level allows it.
   */
  beginNewCluster(
    zxid: number,
    clusterId = this.state.clusterId,
    skip = 0,
    knownCounters: ReadonlyMap<string, number> = new Map(),
    revoked: readonly RevokedCertificate[] = [],
  ): void {
    this.advanceZxid(zxid);
    this.setClusterId(clusterId);
    this.commands.begin(zxid, this.state.timeMs);
    addRevocations(this.access.policyZnode, this.commands, revoked);
    beginNewCluster(this.state, this.sessionEntries, skip, knownCounters);
    this.state.quotas.flushStats();
  }

  /**
   * Serves a read (exists, getData, getChildren, multiRead, …) from the current state. The input is the `operation` oneof of a Request,
   * including its tag. The output is a grove.v1.Answer without its `id`, valid until the next call. Without a caller, the read is
   * authorized as `world:anyone`.
   */
  read(buffer: Uint8Array, operationStart: number, operationEnd: number, out: ReadOutcome, caller = ANYONE): void {
    this.reader.read(buffer, operationStart, operationEnd, out, caller);
  }

  /** Returns the quota limits that are currently exceeded, for metrics and warnings. Iterates over all quotas. */
  quotaOverruns(): readonly QuotaOverrun[] {
    return this.state.quotas.overruns();
  }

  get hasQuotas(): boolean {
    return this.state.quotas.size > 0;
  }

  /** Returns the znode count and its hard limit, of the quota that covers path[start, end). Returns null if there is no such limit. */
  quotaCountAt(path: Uint8Array, start: number, end: number): { readonly count: number; readonly limit: number } | null {
    const { quotas } = this.state;
    const quota = quotas.covering(path, start, end);
    return quota === null || quota.limits.countHard < 0 ? null : { count: quotas.countOf(quota), limit: quota.limits.countHard };
  }

  /** Returns the order of a work queue's items, or undefined if it has none. The result is valid until the next `apply`. */
  itemOrder(path: string): ItemOrder | undefined {
    return this.state.queues.get(path);
  }

  /** Returns a copy of the first bytes of a znode's data. */
  dataPrefix(path: string, bytes: number): Uint8Array {
    return this.state.store.dataOf(this.rowOf(path)).slice(0, bytes);
  }

  isEphemeral(path: string): boolean {
    return this.state.store.columns.get(this.rowOf(path), Field.kind) === RowKind.ephemeral;
  }

  /** Returns true if an ACL from a change record grants READ to the caller. Checking the open ACL (ID 0) takes only one comparison. */
  mayRead(acl: number, caller: ReadCaller): boolean {
    if (acl === 0) {
      return true;
    }
    this.access.begin(this.state.sessions.get(caller.sessionId)?.identities ?? NO_IDENTITIES, caller.identities);
    return this.access.grants(acl, Permission.read);
  }

  /** Returns a znode's zxids and ACL ID for restoring watches, or null if it does not exist. */
  lookup(path: string): Readonly<Record<'czxid' | 'mzxid' | 'pzxid' | 'acl' | 'childCount', number>> | null {
    const row = this.rowOf(path);
    const { columns } = this.state.store;
    if (row === 0) {
      return null;
    }
    return {
      czxid: columns.getNumber(row, NumberField.czxid),
      mzxid: columns.getNumber(row, NumberField.mzxid),
      pzxid: columns.getNumber(row, NumberField.pzxid),
      acl: columns.get(row, Field.acl),
      childCount: columns.get(row, Field.childCount),
    };
  }

  /** Returns a znode's current value, or null if it does not exist. */
  currentValue(path: string): ZnodeValue | null {
    const row = this.rowOf(path);
    const { columns } = this.state.store;
    if (row === 0) {
      return null;
    }
    this.access.rules.begin(null);
    return {
      mzxid: columns.getNumber(row, NumberField.mzxid),
      stat: this.encoder.encodedStat(row).slice(0, this.encoder.encodedStatLength),
      data: this.state.store.dataOf(row).slice(),
      noData: columns.hasNoData(row),
    };
  }

  /** Returns the data size of a znode in bytes, or 0 if it does not exist. */
  dataLength(path: string): number {
    const row = this.rowOf(path);
    return row === 0 ? 0 : this.state.store.columns.get(row, Field.dataLength);
  }

  /** If deletions have freed `bytesMin` since the last release, leaves that memory to the garbage collector and returns true. */
  releaseFreed(bytesMin: number): boolean {
    return this.state.store.arena.release(bytesMin);
  }

  /** Does a bounded amount of memory defragmentation. Returns true if more remains to be done. */
  compact(): boolean {
    this.compaction.step();
    return this.compaction.isRunning;
  }

  /**
   * Verifies the next part of the state in memory, with about as much work as hashing `bytes` bytes. Returns true if that completes a pass
   * over the whole state. Throws if the state is corrupted.
   */
  verify(bytes: number): boolean {
    return this.verifier.step(bytes);
  }

  /**
   * Drops the oldest cache entries to meet `limits`. Call it periodically. Changes made since the previous call are never dropped from the
   * history.
   */
  shrinkCaches(limits: CacheLimits): void {
    this.state.history.shrink(limits.historyBytes, limits.historyAclBytes);
    this.commands.values?.ring.shrink(limits.valueBytes);
  }

  /** Drops the change history and the cached values up to the last purge. Snapshots omit those changes even before this call. */
  dropPurgedChanges(): void {
    const { history, purgeZxid, positionAfterPurge } = this.state;
    history.dropUpTo(purgeZxid, positionAfterPurge);
    this.commands.values?.ring.dropBefore(positionAfterPurge);
  }

  /** Estimates memory usage. The call takes time proportional to the total size of paths and data, so avoid it on the hot path. */
  memory(): TreeMemory {
    return estimateMemory(this.state, this.commands.values?.ring.heldBytes ?? 0);
  }

  /** Returns the row number of the znode at `path`, or 0 if the znode does not exist or the path is invalid. */
  private rowOf(path: string): number {
    const length = this.encodePath(path);
    if (!this.commands.isValidPath(this.pathBytes, 0, length, false)) {
      return 0;
    }
    return this.state.store.index.find(this.pathBytes, 0, length, this.commands.scan.hash);
  }

  /** Returns true if the path is valid by ZooKeeper's rules. */
  isValidPath(path: string): boolean {
    // Encode the path before reading `this.pathBytes`, because encoding may reallocate that buffer.
    const length = this.encodePath(path);
    return this.commands.isValidPath(this.pathBytes, 0, length, false);
  }

  /** Returns the checksum (digest) of the replicated state at `appliedZxid`, as 16 hexadecimal digits. */
  digest(): string {
    return this.state.digest();
  }

  /**
   * Recomputes the state checksum from scratch, and throws if links or cached hashes are inconsistent. This method is slow and is intended
   * for tests.
   */
  recomputeDigest(): string {
    return recomputeDigest(this.state);
  }

  session(id: number): SessionView | undefined {
    return this.state.sessions.get(id);
  }

  /** Returns the response to a session's write until the client acknowledges it, or null. The view is valid until the next `apply`. */
  storedResponse(sessionId: number, sequence: number): Uint8Array | null {
    const responses = this.state.sessions.get(sessionId)?.answers;
    return responses?.find(sequence) === true ? responses.foundBytes : null;
  }

  /** Returns true if the session exists and has this secret hash. */
  sessionSecretMatches(id: number, secretHash: Uint8Array): boolean {
    const session = this.state.sessions.get(id);
    return session !== undefined && this.state.sessions.secretMatches(session, secretHash);
  }

  forEachSession(visit: (session: SessionView) => void): void {
    for (const session of this.state.sessions.values()) {
      visit(session);
    }
  }

  /**
   * Returns the session's ephemeral znodes at or under the path `below` (empty for all), listing at most `max` paths. Filtering by path
   * scans all of the session's ephemeral znodes; without a filter, only the returned znodes are visited.
   */
  ephemeralsOf(sessionId: number, below: string, max: number): OwnedEphemerals {
    const session = this.state.sessions.get(sessionId);
    return session === undefined ? { count: 0, paths: [] } : ownedEphemerals(this.state.store, session, below, max);
  }

  /** Returns and clears the session changes since the last call. If there are none, returns a shared empty array. */
  takeSessionChanges(): readonly SessionChange[] {
    return this.sessionEntries.takeChanges();
  }

  /**
   * Returns the number of the last applied entry that `replica` originated in the given epoch (process lifetime), or 0 if there is none.
   */
  lastOriginNumber(replica: number, epoch: number): number {
    return this.state.origins.lastNumber(replica, epoch);
  }

  /** Returns the epoch (process lifetime) of the last applied entry that `replica` originated, or 0 if there is none. */
  lastOriginEpoch(replica: number): number {
    return this.state.origins.lastEpoch(replica);
  }

  /**
   * Returns up to `max` container and TTL znodes that have expired at `nowMs`. `nowMs` must not be ahead of the clock that timestamps
   * entries, because expiry is checked again when the entry that deletes the znodes is applied.
   *
   * Each call scans a bounded number of znodes, and the next call resumes from there. `reapPassPending` is false once the scan is complete.
   * Only a znode without children can expire. A TTL znode expires once it has been unmodified for its TTL. An empty container expires
   * immediately if it has ever had a child, and otherwise after a grace period.
   */
  reapable(nowMs: number, max: number, withContainers = true): readonly ReapableZnode[] {
    return this.reaper.due(nowMs, max, withContainers);
  }

  /** No TTL znode expires before this log time. It is infinite if there is none. */
  get nextExpiryMs(): number {
    return this.state.store.reapable.nextExpiryMs;
  }

  get reapPassPending(): boolean {
    return this.state.store.reapable.passPending;
  }

  /** Starts a point-in-time snapshot of the current state. Only one may be in progress at a time. */
  beginSnapshot(): SnapshotCursor {
    if (this.snapshot !== null) {
      throw new Error('a snapshot is already in progress');
    }
    this.snapshotsBegun += 1;
    const writer = new SnapshotWriter(this.state, this.snapshotsBegun, () => {
      this.snapshot = null;
      this.state.store.saver = null;
      this.sessionEntries.saver = null;
    });
    this.snapshot = writer;
    this.state.store.saver = writer;
    this.sessionEntries.saver = writer;
    return writer;
  }

  private advanceZxid(zxid: number): void {
    if (zxid <= this.state.appliedZxid || zxid > ZXID_MAX) {
      throw new RangeError(`invalid zxid ${zxid} after applied zxid ${this.state.appliedZxid}`);
    }
    this.state.appliedZxid = zxid;
  }

  /**
   * Advances the state's clock to the time in a log entry and returns the entry's timestamp. The clock never moves backwards, even if a
   * leader sends an earlier time.
   */
  private advanceTime(logTimeMs: number): number {
    const timeMs = logTimeMs + this.clockOffsetMs;
    if (timeMs > this.state.timeMs) {
      this.state.timeMs = timeMs;
      this.state.requestIds.prune(logTimeMs);
      this.state.largeResponses.prune(logTimeMs);
    }
    return this.state.timeMs;
  }

  private applyEntry(zxid: number, timeMs: number, entry: EntryView, outcome: Outcome): void {
    this.commands.begin(zxid, this.advanceTime(timeMs));
    switch (entry.kind) {
      case EntryKind.command:
      case EntryKind.noop:
      case EntryKind.sessionAuth:
        if (entry.requestId.length !== 0 && entry.kind === EntryKind.command) {
          this.applyOnce(zxid, entry, outcome);
        } else {
          this.applyWrite(zxid, entry, outcome);
        }
        if (outcome.repeated) this.hideIfUnreadable(zxid, entry, outcome);
        return;
      case EntryKind.sessionOpen:
        outcome.code = this.sessionEntries.open(zxid, entry);
        break;
      case EntryKind.sessionAttach:
        outcome.code = this.sessionEntries.attach(entry);
        break;
      case EntryKind.sessionExpire:
        outcome.code = this.sessionEntries.expire(entry);
        break;
      case EntryKind.reap:
        outcome.code = this.reaper.apply(entry);
        break;
      case EntryKind.import:
        this.reject(zxid, this.importEntries.apply(entry), outcome, this.importEntries.reason);
        return;
      case EntryKind.purge:
        if (this.state.featureLevel >= Feature.purge) this.state.purgeZxid = zxid;
        else outcome.code = ErrorCode.UNIMPLEMENTED;
        break;
      case EntryKind.feature:
        outcome.code = this.raiseFeatureLevel(entry);
        break;
      case EntryKind.clock:
        return;
      default:
        outcome.code = ErrorCode.UNIMPLEMENTED;
    }
    this.encoder.begin(zxid, outcome.code, '');
    outcome.answer = this.encoder.view();
  }

  /**
   * Applies a write that has a request ID. The write is idempotent: if the ID is already known, the original response is returned. The ID
   * is checked before the session, so that a retried close succeeds even though its session no longer exists. Reusing an ID for another
   * operation, session or caller returns BADARGUMENTS.
   */
  private applyOnce(zxid: number, entry: EntryView, outcome: Outcome): void {
    const { requestIds } = this.state;
    const { requestId, firstUncheckedZxid = 0 } = entry;
    if (requestId.length !== REQUEST_ID_BYTES) {
      this.reject(zxid, ErrorCode.BADARGUMENTS, outcome, `a request ID must be ${REQUEST_ID_BYTES} bytes long`);
      return;
    }
    if (this.findRetry(entry, outcome)) return;
    // Another copy of the write may have been applied and evicted while this copy was delayed. The refusal is stored like any response,
    // because a retry of the caller would be just as unsafe.
    if (firstUncheckedZxid !== 0 && firstUncheckedZxid <= requestIds.replicatedForgottenZxid) {
      this.reject(zxid, ErrorCode.OUTCOMEUNKNOWN, outcome, REQUEST_ID_FORGOTTEN);
    } else this.applyWrite(zxid, entry, outcome);
    // The response to a duplicate of a session's write is stored in the session and is not in the encoder.
    if (outcome.repeated) return;
    this.omitMessage(outcome);
    const { encoder, state } = this;
    const timeMs = state.timeMs - this.clockOffsetMs;
    const hash = this.hashOperation(entry);
    let { code } = outcome;
    if (encoder.length > SMALL_RESPONSE_BYTES_MAX && state.featureLevel >= Feature.minimumRetention) {
      state.largeResponses.append(timeMs, requestId, hash, code, encoder.words, encoder.length);
      state.largeResponses.shrink(this.responseBytesMaxOf(entry));
      outcome.answer = outcome.answer.slice();
      code = STORED_APART;
      encoder.begin(zxid, code, '');
    }
    requestIds.append(timeMs, requestId, hash, code, encoder.words, encoder.length);
  }

  /** Removes the error message from the response in the encoder, before that response is stored. The outcome keeps the message. */
  private omitMessage(outcome: Outcome): void {
    if (this.encoder.messageBytes === 0 || this.state.featureLevel < Feature.unstoredMessages) return;
    outcome.answer = outcome.answer.slice();
    this.encoder.removeMessage();
  }

  /**
   * Adds the message to the stored response of a request ID if clients retry its code automatically. They stop retrying when they see
   * REQUEST_ID_FORGOTTEN, and otherwise report the last attempt's message.
   */
  private restoreMessage({ requestId }: EntryView, outcome: Outcome): void {
    const { requestIds, imports } = this.state;
    const zxid = requestIds.zxidOf(requestId) ?? 0;
    const { code } = outcome;
    if (code === ErrorCode.OUTCOMEUNKNOWN) this.reject(zxid, code, outcome, REQUEST_ID_FORGOTTEN);
    else if (code === ErrorCode.NOTREADONLY && isMigrating(imports.phase)) this.reject(zxid, code, outcome, imports.whyNotWritable);
  }

  private hashOperation({ sessionId, caller, buffer, operationStart, operationEnd }: EntryView): OperationHash {
    this.state.requestIds.hashOperation(sessionId, caller, buffer, operationStart, operationEnd, this.operationHash);
    return this.operationHash;
  }

  /**
   * Withholds the stored response of a retried write if the policy no longer lets the caller see it. The code is OUTCOMEUNKNOWN, because
   * NOAUTH would wrongly imply that the write was not applied.
   */
  private hideIfUnreadable(zxid: number, entry: EntryView, outcome: Outcome): void {
    if (outcome.code !== ErrorCode.OK || !this.callers.readsHidden(entry)) return;
    this.reject(zxid, ErrorCode.OUTCOMEUNKNOWN, outcome, RESPONSE_WITHHELD);
  }

  private applyWrite(zxid: number, entry: EntryView, outcome: Outcome): void {
    this.storesResponse = entry.sequence !== 0;
    if (entry.sessionId === 0) {
      if (entry.kind === EntryKind.command) {
        this.execute(zxid, entry, null, outcome);
      } else if (entry.kind === EntryKind.sessionAuth) {
        this.reject(zxid, ErrorCode.SESSIONEXPIRED, outcome);
      } else {
        outcome.code = entry.refusalCode;
      }
      return;
    }
    const session = this.state.sessions.get(entry.sessionId);
    if (session === undefined) {
      this.reject(zxid, ErrorCode.SESSIONEXPIRED, outcome);
      return;
    }
    if (entry.generation !== 0 && entry.generation < session.generation) {
      this.reject(zxid, ErrorCode.SESSIONMOVED, outcome);
      return;
    }
    this.acknowledge(session, entry.acknowledgedSequence);
    if (entry.sequence === 0) {
      if (entry.kind === EntryKind.noop) {
        outcome.code = entry.refusalCode;
      } else {
        this.perform(zxid, entry, session, outcome);
      }
      return;
    }
    if (entry.sequence <= session.lastSequence) {
      outcome.repeated = true;
      if (session.answers.find(entry.sequence)) {
        outcome.code = session.answers.foundCode;
        outcome.answer = session.answers.foundBytes;
      }
      return;
    }
    if (entry.sequence > session.lastSequence + 1) {
      this.reject(zxid, ErrorCode.GAP, outcome);
      return;
    }
    this.sessionEntries.saver?.beforeSessionChange(session);
    if (entry.kind === EntryKind.noop) {
      this.reject(zxid, entry.refusalCode, outcome);
    } else if (session.answers.byteLength > STORED_RESPONSE_BYTES_MAX) {
      this.reject(zxid, ErrorCode.THROTTLEDOP, outcome);
    } else {
      this.perform(zxid, entry, session, outcome);
    }
    if (!session.ended) {
      session.lastSequence = entry.sequence;
      this.omitMessage(outcome);
      session.answers.append(session.id, outcome.code, this.encoder.words, this.encoder.length, this.state.hasher, this.state.sum);
      this.state.sessions.changed(session);
    }
  }

  /** Executes a log entry that holds an operation or an authentication request for a session. */
  private perform(zxid: number, entry: EntryView, session: Session, outcome: Outcome): void {
    if (entry.kind !== EntryKind.sessionAuth) {
      this.execute(zxid, entry, session, outcome);
      return;
    }
    outcome.code = this.sessionEntries.authenticate(entry);
    this.encoder.begin(zxid, outcome.code, '');
    if (outcome.code === ErrorCode.OK) {
      this.encoder.emptyResult(OperationField.addAuth);
    }
    outcome.answer = this.encoder.view();
  }

  /** Discards the stored responses that the client has acknowledged. */
  private acknowledge(session: Session, sequence: number): void {
    const upTo = sequence < session.lastSequence ? sequence : session.lastSequence;
    if (upTo >= session.answers.firstSequence) {
      this.sessionEntries.saver?.beforeSessionChange(session);
      session.answers.prune(upTo, this.state.sum);
      this.state.sessions.changed(session);
    }
  }

  private reject(zxid: number, code: number, outcome: Outcome, message = ''): void {
    outcome.code = code;
    this.encoder.begin(zxid, code, message);
    outcome.answer = this.encoder.view();
  }

  private execute(zxid: number, entry: EntryView, session: Session | null, outcome: Outcome): void {
    const { encoder, commands } = this;
    const operation = this.decoder.operation;
    this.access.begin(session?.identities ?? NO_IDENTITIES, entry.caller);
    this.state.quotas.warnsOnly = entry.quotaWarnsOnly === true && this.state.featureLevel >= Feature.quotaWarnsOnly;
    let code = this.decoder.decode(entry.buffer, entry.operationStart, entry.operationEnd);
    // Executing a put changes `operation.field` to create or setData.
    const isPut = operation.field === OperationField.put;
    if (code === ErrorCode.OK && isMigrating(this.state.imports.phase)) {
      const closesOwnSession = operation.field === OperationField.close && session?.zookeeperId === null;
      if (!closesOwnSession) {
        code = ErrorCode.NOTREADONLY;
        commands.reason = this.state.imports.whyNotWritable;
      }
    }
    if (code === ErrorCode.OK && this.state.featureLevel < (OPERATION_LEVELS[operation.field] ?? 0)) code = ErrorCode.UNIMPLEMENTED;
    if (code === ErrorCode.OK && this.hasLostLocks(entry)) {
      code = ErrorCode.LOCKEXPIRED;
      commands.reason = "the caller's lock expired before the write arrived, so the write was not applied; acquire the lock again";
    }
    if (code === ErrorCode.OK) {
      switch (operation.field) {
        case OperationField.multi:
          outcome.code = this.multis.execute(
            zxid,
            entry.buffer,
            this.decoder,
            session,
            this.storesResponse ? this.responseBytesMaxOf(entry) : Infinity,
          );
          outcome.answer = encoder.view();
          return;
        case OperationField.close:
          if (session === null) {
            code = ErrorCode.BADARGUMENTS;
            commands.reason = 'no session to close';
          } else {
            this.sessionEntries.end(session, false);
          }
          break;
        case OperationField.setQuota:
          code = this.quotaOperations.set(entry.buffer, operation);
          break;
        case OperationField.removeQuota:
          code = this.quotaOperations.remove(entry.buffer, operation);
          break;
        case OperationField.setAcl:
          code = this.accessOperations.setAcl(entry.buffer, operation);
          break;
        case OperationField.advanceSequence:
          code = advanceSequence(this.state.store, this.access, commands, entry.buffer, operation);
          break;
        default:
          code = isRead(operation.field) ? ErrorCode.UNIMPLEMENTED : commands.execute(entry.buffer, operation, session);
      }
    }
    if (this.audit.isEnabled) {
      if (operation.sequential && code === ErrorCode.OK) this.audit.recordCreatedPath(operation, commands.row);
      if (code !== ErrorCode.MARSHALLINGERROR) this.audit.write(entry.buffer, operation, code, entry.sessionId);
    }
    outcome.code = code;
    encoder.begin(zxid, code, commands.reason);
    if (code === ErrorCode.OK) {
      if (isPut) {
        encoder.putResult(OperationField.put, commands.row, operation.field === OperationField.create);
      } else if (
        operation.field === OperationField.setData ||
        operation.field === OperationField.setAcl ||
        operation.field === OperationField.advanceSequence
      ) {
        encoder.statResult(operation.field, commands.row);
      } else if (operation.field === OperationField.create) {
        encoder.createResult(OperationField.create, commands.row);
      } else if (operation.field === OperationField.delete) {
        encoder.numberResult(OperationField.delete, commands.deletion.deleted);
      } else {
        encoder.emptyResult(operation.field);
      }
    }
    outcome.answer = encoder.view();
  }

  private responseBytesMaxOf({ responseBytesMax = 0 }: EntryView): number {
    const fixedMax = this.options.maxStoredResponseBytes ?? ALL_STORED_RESPONSE_BYTES_MAX;
    return responseBytesMax !== 0 && this.state.featureLevel >= Feature.responseLimit ? Math.min(fixedMax, responseBytesMax) : fixedMax;
  }

  private hasLostLocks({ lockSessionId = 0 }: EntryView): boolean {
    return lockSessionId !== 0 && this.state.featureLevel >= Feature.lockSession && this.state.sessions.get(lockSessionId) === undefined;
  }

  private setClusterId(clusterId: string): void {
    if (this.state.featureLevel >= Feature.clusterId) this.state.clusterId = clusterId;
  }

  private raiseFeatureLevel(entry: EntryView): number {
    const raised = decodeMessage('peer.FeatureLevelRaised', entry.buffer, entry.operationStart, entry.operationEnd);
    if (raised === null || raised.level < 0) return ErrorCode.MARSHALLINGERROR;
    this.state.raiseFeatureLevel(raised.level);
    return ErrorCode.OK;
  }

  /** Encodes the path into `pathBytes` and returns its length. */
  private encodePath(path: string): number {
    if (this.pathBytes.length < path.length * 3) {
      this.pathBytes = new Uint8Array(path.length * 6);
    }
    return writeUtf8(path, this.pathBytes, 0);
  }
}
