import { Feature } from '../feature-level';
import { PathScan } from '../memory/path-scan';
import { utf8Bytes } from '../memory/utf8';
import { Field, RowKind } from '../memory/znode-columns';
import type { TreeOptions } from '../types';
import { ChangeHistory } from './change-history';
import { DigestSum, digestText, ItemHasher, ItemSeed } from './digest';
import { ANYONE } from './identity';
import { ImportProgress } from './import-progress';
import { OriginTable } from './origin-table';
import { QueueIndex } from '../queues/queue-index';
import { QuotaTable } from './quota-table';
import { RequestIds } from './request-ids';
import { SessionTable } from './session-table';
import { ZnodeStore } from './znode-store';

/** Row numbers of the reserved znodes, which exist from zxid 0 and cannot be deleted. */
export const ROOT_ROW = 1;
export const CONFIG_ROW = 3;
export const QUOTA_ROW = 4;
export const LAST_RESERVED_ROW = 4;
/** Paths of the reserved znodes, in the order of their row numbers. */
export const RESERVED_PATHS: readonly string[] = ['/', '/zookeeper', '/zookeeper/config', '/zookeeper/quota'];

/** The ACL of /zookeeper/config, as in ZooKeeper: `world:anyone`, read only. Encoded as in acl-table.ts. */
const READ_ONLY_ACL = new Uint8Array([1, ANYONE.length, 0, ...utf8Bytes(ANYONE)]);

/** The replicated state, plus the change history that is derived from it. */
export class TreeState {
  readonly sum = new DigestSum();
  readonly hasher = new ItemHasher();
  readonly sessions = new SessionTable(this.sum, this.hasher);
  readonly store = new ZnodeStore(this.sessions, this.sum, this.hasher);
  readonly origins = new OriginTable();
  readonly requestIds = new RequestIds(
    this.sum,
    this.hasher,
    () => this.featureLevel >= Feature.forgottenRequestIds,
    () => this.featureLevel >= Feature.minimumRetention,
  );
  /** The responses that are too large to stay with their request IDs. They are dropped sooner. */
  readonly largeResponses = new RequestIds(
    this.sum,
    this.hasher,
    () => false,
    () => false,
  );
  readonly quotas = new QuotaTable(this.store);
  readonly queues: QueueIndex = new QueueIndex(this);
  readonly imports = new ImportProgress();
  readonly history: ChangeHistory;
  appliedZxid = 0;
  /** Timestamp of the last entry that took effect: the time recorded in the log entry plus the current clock offset. */
  timeMs = 0;
  featureLevel = 0;
  /** The cluster ID, a UUID. Empty below feature level 4. */
  clusterId = '';
  /** The zxid of the last purge entry, or 0 if there was none. */
  purgeZxid = 0;

  /** If `blank` is true, the reserved znodes are not created, because a snapshot will provide them. */
  constructor(
    readonly options: TreeOptions,
    blank = false,
  ) {
    this.history = new ChangeHistory(options.historyMaxBytes, this.store.acls);
    const { quotas, queues } = this;
    this.store.observer = {
      rowChanged: (row, exists) => {
        quotas.rowChanged(row, exists);
        queues.rowChanged(row, exists);
      },
      dataOverwritten: (row) => {
        quotas.dataOverwritten(row);
        queues.rowChanged(row, true);
      },
    };
    if (!blank) {
      this.makeReserved();
    }
  }

  /** Raises the feature level at the applied zxid. A lower level has no effect. */
  raiseFeatureLevel(level: number): void {
    if (this.featureLevel < Feature.stripedHash && level >= Feature.stripedHash) this.store.stripedHashZxid = this.appliedZxid;
    if (this.featureLevel < Feature.recipeZnodes && level >= Feature.recipeZnodes) this.store.recipeZnodesZxid = this.appliedZxid;
    this.featureLevel = Math.max(this.featureLevel, level);
  }

  digest(): string {
    this.sessions.updateDigest();
    const hasher = this.hasher;
    hasher.begin(ItemSeed.globals);
    hasher.number(this.featureLevel);
    hasher.number(this.timeMs);
    this.store.reapable.clockOffsets.hashInto(hasher);
    this.origins.hashInto(hasher);
    this.hashClusterIdInto(hasher);
    this.imports.hashInto(hasher);
    this.hashZxidsInto(hasher);
    hasher.finish();
    return digestText(this.sum.low + hasher.low, this.sum.high + hasher.high);
  }

  /** Adds nothing if there is no ID, so that the digest below feature level 4 equals that of earlier versions. */
  hashClusterIdInto(hasher: ItemHasher): void {
    for (let at = 0; at < this.clusterId.length; at += 1) hasher.word(this.clusterId.charCodeAt(at));
  }

  /** Adds the recorded zxids and the sequence floor, unless that would change the digest of a lower feature level. */
  hashZxidsInto(hasher: ItemHasher): void {
    if (this.purgeZxid !== 0) hasher.number(this.purgeZxid);
    if (this.featureLevel >= Feature.forgottenRequestIds) hasher.number(this.requestIds.replicatedForgottenZxid);
    if (this.store.stripedHashZxid !== 0) hasher.number(this.store.stripedHashZxid);
    if (this.store.sequenceFloor !== 0) hasher.number(this.store.sequenceFloor);
    if (this.store.recipeZnodesZxid !== 0) hasher.number(this.store.recipeZnodesZxid);
  }

  /** Returns the position of the first change record after the last purge. Older records name znodes that may have been deleted. */
  get positionAfterPurge(): number {
    return this.purgeZxid === 0 ? this.history.oldestPosition : this.history.positionAfter(this.purgeZxid, Infinity);
  }

  /**
   * Creates the reserved znodes. They do not increment their parent's count of created children, so a new root has cversion -1, as in
   * ZooKeeper. Each reserved znode still gets its own creation ordinal, so that (czxid, ordinal) is unique.
   */
  private makeReserved(): void {
    const scan = new PathScan();
    const none = new Uint8Array(0);
    for (const [ordinal, path] of RESERVED_PATHS.entries()) {
      const bytes = utf8Bytes(path);
      scan.scan(bytes, 0, bytes.length, false);
      const parent = scan.parentEnd === 0 ? ROOT_ROW : this.store.index.find(bytes, 0, scan.parentEnd, scan.parentHash);
      const row = this.store.prepare(RowKind.persistent, bytes, 0, bytes.length, scan, none, 0, 0, 0, 0, ordinal, 0);
      if (row === CONFIG_ROW) {
        this.store.columns.set(row, Field.acl, this.store.acls.intern(READ_ONLY_ACL, READ_ONLY_ACL.length));
      }
      if (path === '/') {
        this.store.attachRoot(row);
        continue;
      }
      this.store.attach(row, parent);
      this.store.endChange(parent);
    }
  }
}
