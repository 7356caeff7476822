import { configText } from '@grove/engine/internal/log/apply-loop';
import type { Block } from '@grove/raft';
import { bodyOf } from '@grove/storage';
import type { ReferenceAcl } from '@grove/tree/testing/reference-access';
import { ReferenceTree, type ReferenceChange } from '@grove/tree/testing/reference-tree';
import {
  BlockBodyReader,
  EntryKind,
  decodeMessage,
  decodeOperation,
  type ChangeCause,
  type ChangeType,
  type EntryView,
  type HistoryPoint,
  type Origin,
  type Stat,
} from '@grove/wire';

const CONFIG = '/zookeeper/config';

export interface ReferenceZnode {
  /** One code unit per byte, or null for null data. */
  readonly data: string | null;
  readonly stat: Stat;
  readonly acl: ReferenceAcl;
  readonly creationOrder: number;
}
export type ReferenceState = ReadonlyMap<string, ReferenceZnode>;

export interface RecordedChange {
  readonly zxid: number;
  readonly ordinal: number;
  readonly timeMs: number;
  readonly type: ChangeType;
  readonly path: string;
  /** The znode's ancestors at the time of the change, by path. */
  readonly ancestors: ReadonlyMap<string, ReferenceZnode>;
  readonly cause: ChangeCause;
  readonly sessionId: number;
  readonly identities: readonly string[];
  readonly before: ReferenceZnode | null;
  readonly after: ReferenceZnode | null;
}

/** The start of a recovered cluster. */
export interface ReferenceRecovery {
  readonly zxid: number;
  readonly timeMs: number;
  /** The data of /zookeeper/config. */
  readonly config: string;
  readonly sequenceFloor: number;
}

/** Replays a log on the reference tree, and keeps a full copy of every state. */
export class ReferenceHistory {
  readonly changes: RecordedChange[] = [];
  /** The time after each block, or 0 while the log has no timestamp. */
  readonly blockEnds: HistoryPoint[] = [];
  readonly tree = new ReferenceTree(1 << 20);
  private readonly states = new Map<number, ReferenceState>();
  private latest: ReferenceState = new Map();
  /** The changed znode at the moment when the reference tree recorded the change. */
  private readonly atChange = new WeakMap<ReferenceChange, { znode: ReferenceZnode } & Pick<RecordedChange, 'ancestors'>>();
  private readonly origins = new Map<number, Origin>();
  private timeMs = 0;

  /** `blocks` is the committed log from index 1. */
  constructor(blocks: readonly Block[]) {
    const { changes } = this.tree;
    changes.push = (change: ReferenceChange): number => {
      this.atChange.set(change, { znode: this.znodeAt(change.path), ancestors: this.ancestorsOf(change.path) });
      return Array.prototype.push.call(changes, change);
    };
    this.saveState(0);
    for (const block of blocks) this.append(block);
  }

  append(block: Block): void {
    if (block.type === 'level') this.tree.raiseFeatureLevel(block.firstIndex, 0, block.level ?? 0);
    if (block.config !== undefined) this.applyConfig(block.firstIndex, configText(block.config));
    if (block.type === 'entries') this.applyEntries(block);
    else this.saveState(block.lastIndex);
    this.blockEnds.push({ zxid: block.lastIndex, timeMs: this.timeMs });
  }

  /** Ends all sessions, and continues at a later zxid and time. */
  recover({ zxid, timeMs, config, sequenceFloor }: ReferenceRecovery): void {
    const { tree } = this;
    tree.recover(zxid - 1, sequenceFloor);
    tree.expire(zxid - 1, timeMs - tree.clockOffsetMs, [], []);
    this.timeMs = Math.max(this.timeMs, timeMs);
    this.applyConfig(zxid, config);
    this.saveState(zxid);
    this.blockEnds.push({ zxid, timeMs: this.timeMs });
  }

  stateAt(zxid: number): ReferenceState {
    const state = this.states.get(zxid);
    if (state === undefined) throw new Error(`the reference has no state at zxid ${zxid}`);
    return state;
  }

  private saveState(zxid: number): void {
    this.latest = new Map([...this.tree.znodes.keys()].map((path) => [path, this.znodeAt(path)]));
    this.states.set(zxid, this.latest);
  }

  private ancestorsOf(path: string): Map<string, ReferenceZnode> {
    const ancestors = new Map<string, ReferenceZnode>();
    for (let ancestor = path; ancestor !== '/';) {
      ancestor = ancestor.slice(0, Math.max(1, ancestor.lastIndexOf('/')));
      ancestors.set(ancestor, this.znodeAt(ancestor));
    }
    return ancestors;
  }

  private znodeAt(path: string): ReferenceZnode {
    const znode = this.tree.znodes.get(path);
    const stat = this.tree.stat(path);
    if (znode === undefined || stat === null) throw new Error(`the reference has no znode ${path}`);
    return { data: znode.noData ? null : znode.data, stat, acl: znode.acl, creationOrder: znode.creationOrder };
  }

  private applyConfig(zxid: number, data: string): void {
    const before = this.znodeAt(CONFIG);
    const { timeMs } = this;
    Object.assign(this.tree.znodes.get(CONFIG) ?? {}, { data, version: before.stat.version + 1, mzxid: zxid, mtimeMs: timeMs });
    const author = { cause: 'cluster', sessionId: 0, identities: [] } as const;
    this.changes.push({
      zxid,
      ordinal: 0,
      timeMs,
      type: 'dataChanged',
      path: CONFIG,
      ancestors: this.ancestorsOf(CONFIG),
      ...author,
      before,
      after: this.znodeAt(CONFIG),
    });
  }

  private applyEntries(block: Block): void {
    const reader = new BlockBodyReader(bodyOf(block), block.lastIndex - block.firstIndex + 1);
    this.tree.clockOffsetMs = reader.clockOffsetMs ?? this.tree.clockOffsetMs;
    for (let zxid = block.firstIndex; reader.next(); zxid += 1) {
      const { origin, entry } = reader;
      const last = this.origins.get(origin.replica) ?? { epoch: 0, number: 0 };
      // Duplicates, and entries that follow a lost one, have no effect.
      if (origin.epoch >= last.epoch && origin.number === (origin.epoch > last.epoch ? 0 : last.number) + 1) {
        this.origins.set(origin.replica, { ...origin });
        this.timeMs = Math.max(this.timeMs, (reader.timeMs ?? 0) + this.tree.clockOffsetMs);
        const session = this.tree.sessions.get(entry.sessionId);
        const identities = [...(session?.connectionIdentities ?? []), ...entry.caller];
        const from = this.tree.changes.length;
        const cause = this.applyEntry(zxid, reader.timeMs ?? 0, entry);
        this.recordChanges(this.tree.changes.slice(from), { cause, sessionId: entry.sessionId, identities });
      }
      this.saveState(zxid);
    }
  }

  private applyEntry(zxid: number, timeMs: number, entry: EntryView): ChangeCause {
    const { tree } = this;
    const payload = entry.buffer.subarray(entry.operationStart, entry.operationEnd);
    switch (entry.kind) {
      case EntryKind.sessionOpen:
        tree.open(zxid, timeMs, decodeMessage('peer.SessionOpened', payload, 0, payload.length)?.identities);
        return 'cluster';
      case EntryKind.sessionAttach: {
        const attached = decodeMessage('peer.SessionAttached', payload, 0, payload.length);
        const generation = tree.sessions.get(attached?.sessionId ?? 0)?.generation;
        if (attached !== null && (attached.generation ?? generation) === generation) tree.attach(attached.sessionId, attached.identities);
        tree.expire(zxid, timeMs, [], []);
        return 'cluster';
      }
      case EntryKind.sessionExpire: {
        const expired = decodeMessage('peer.SessionsExpired', payload, 0, payload.length);
        tree.expire(zxid, timeMs, expired?.sessionIds ?? [], expired?.generations ?? []);
        return 'sessionExpired';
      }
      case EntryKind.reap:
        tree.reap(zxid, timeMs, decodeMessage('peer.ZnodesReaped', payload, 0, payload.length)?.znodes ?? []);
        return 'cluster';
      case EntryKind.command:
      case EntryKind.noop: {
        const operation = entry.kind === EntryKind.command ? decodeOperation(payload) : null;
        tree.write(zxid, timeMs, { ...entry, operation, requestId: entry.requestId.join() });
        return operation?.type === 'close' ? 'sessionClosed' : 'write';
      }
      default:
        tree.expire(zxid, timeMs, [], []);
        return 'cluster';
    }
  }

  private recordChanges(changes: readonly ReferenceChange[], author: Pick<RecordedChange, 'cause' | 'sessionId' | 'identities'>): void {
    const latest = new Map(this.latest);
    for (const change of changes) {
      const { zxid, ordinal, kind: type, path } = change;
      const observed = this.atChange.get(change);
      if (observed === undefined) throw new Error('a change was not observed');
      const { znode: now, ancestors } = observed;
      let before = type === 'created' ? null : type === 'deleted' ? now : (latest.get(path) ?? null);
      // Earlier operations of a multi may have changed the children.
      const { pzxid, cversion, numChildren } = now.stat;
      if (before !== null && type === 'dataChanged') before = { ...before, stat: { ...before.stat, pzxid, cversion, numChildren } };
      latest.set(path, now);
      const sessionId = author.cause === 'sessionExpired' ? now.stat.ownerSessionId : author.sessionId;
      const after = type === 'deleted' ? null : now;
      this.changes.push({ zxid, ordinal, timeMs: this.timeMs, type, path, ancestors, ...author, sessionId, before, after });
    }
  }
}
