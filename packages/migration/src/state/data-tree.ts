import type { ImportChange, ImportedSession, ImportedZnode } from '@grove/wire';
import { hasKindPrefix, ownershipOf } from '../files/ephemeral-owner';
import { AclTable } from './acl-table';
import { compareImportOrder } from './import-order';
import { bytesOfKey, keyOf, pathText } from './znode-path';
import type { ZnodeRecord } from './znode-record';
import { ZnodeTable } from './znode-table';

/**
 * The timeout of the session that stands in for the missing owner of an ephemeral znode. It is ZooKeeper's default minimum. No client holds
 * that session, so it expires after the switch.
 */
export const ORPHAN_TIMEOUT_MS = 4_000;

/** ZooKeeper's znodes and sessions. It records which of them change, and knows nothing of transactions. */
export class DataTree {
  /** Change it only through `setZnode` and `addZnode`. */
  readonly znodes = new ZnodeTable();
  readonly acls = new AclTable();
  /** Increases with every change of a znode. */
  revision = 0;
  private readonly timeouts = new Map<bigint, number>();
  /** The path keys of each session's ephemeral znodes. No set is empty. */
  private readonly ephemerals = new Map<bigint, Set<string>>();
  /** For everything that has changed since `takeChanges`, its value at that call. Null until `trackChanges`. */
  private taken: { readonly znodes: Map<string, ZnodeRecord | null>; readonly sessions: Map<bigint, boolean> } | null = null;

  /** Adds a snapshot's znode. */
  addZnode(record: ZnodeRecord): void {
    this.znodes.put(record);
    this.indexOwner(record, true);
  }

  /** Replaces or deletes a znode, and returns a copy of the previous one. */
  setZnode(path: Uint8Array, record: ZnodeRecord | null): ZnodeRecord | null {
    const before = this.znodes.get(path)?.copy() ?? null;
    if (this.taken !== null) {
      const key = keyOf(path);
      if (!this.taken.znodes.has(key)) this.taken.znodes.set(key, before);
      // Forget a znode that came and went, so that a backlog takes memory only for its net changes.
      else if (record === null && this.taken.znodes.get(key) === null) this.taken.znodes.delete(key);
    }
    if (before !== null) this.indexOwner(before, false);
    if (record === null) this.znodes.remove(path);
    else this.addZnode(record);
    this.revision += 1;
    return before;
  }

  /** Returns the timeout of an open session, or null. */
  timeoutOf(id: bigint): number | null {
    return this.timeouts.get(id) ?? null;
  }

  /** Opens a session, or with null, closes it. Its znodes stay. */
  setSession(id: bigint, timeoutMs: number | null): void {
    this.touchSession(id);
    if (timeoutMs === null) this.timeouts.delete(id);
    else this.timeouts.set(id, timeoutMs);
  }

  /** @param id A value that is known to be a session ID. */
  ephemeralsOf(id: bigint): Uint8Array[] {
    if (this.timeouts.has(id) || !hasKindPrefix(id)) return [...(this.ephemerals.get(id) ?? [])].map(bytesOfKey);
    // A snapshot that was written while the session closed can have its znodes without the session, and they were then taken for TTL znodes.
    const paths: Uint8Array[] = [];
    for (const references of this.znodes.references()) {
      for (const reference of references) {
        const record = this.znodes.at(reference);
        if (record.owner === id) paths.push(Buffer.from(record.path));
      }
    }
    return paths;
  }

  /** Returns the owners of ephemeral znodes that are not open sessions. */
  missingOwners(): bigint[] {
    return [...this.ephemerals.keys()].filter((id) => !this.timeouts.has(id));
  }

  /** Includes the stand-ins for missing owners. */
  session(id: bigint): ImportedSession | null {
    const timeoutMs = this.timeouts.get(id) ?? (this.ephemerals.has(id) ? ORPHAN_TIMEOUT_MS : null);
    return timeoutMs === null ? null : { id, timeoutMs };
  }

  sessions(): ImportedSession[] {
    return [...this.timeouts.keys(), ...this.missingOwners()].flatMap((id) => this.session(id) ?? []);
  }

  /** @param copiesData If false, the data is a view that is valid until the tree changes. */
  imported(record: ZnodeRecord, copiesData = true): ImportedZnode {
    const { data, stat } = record;
    const { kind, owner, ttlMs } = ownershipOf(stat.owner, stat.isEphemeral);
    const { czxid, mzxid, pzxid, ctimeMs, mtimeMs, version, creations, aversion } = stat;
    return {
      path: pathText(record.path),
      data: data !== null && copiesData ? Buffer.from(data) : data,
      acl: this.acls.get(record.acl),
      kind,
      owner,
      ttlMs,
      czxid,
      mzxid,
      pzxid,
      ctimeMs,
      mtimeMs,
      version,
      creations,
      aversion,
    };
  }

  trackChanges(): void {
    this.taken = { znodes: new Map(), sessions: new Map() };
  }

  /** Returns the net changes since the previous call or `trackChanges`. After each one, every parent and every owner exists. */
  takeChanges(): ImportChange[] {
    const deleted: ZnodeRecord[] = [];
    const written: ZnodeRecord[] = [];
    for (const [key, before] of this.taken?.znodes ?? []) {
      const after = this.znodes.get(bytesOfKey(key));
      if (before !== null && before.czxid !== after?.czxid) deleted.push(before);
      if (after !== null && before?.equals(after) !== true) written.push(after);
    }
    const opened: ImportChange[] = [];
    const closed: ImportChange[] = [];
    for (const [id, existed] of this.taken?.sessions ?? []) {
      const session = this.session(id);
      if (session !== null && !existed) opened.push({ session });
      if (session === null && existed) closed.push({ closedSessionId: id });
    }
    const changes = opened.concat(
      deleted.sort((a, b) => b.pathLength - a.pathLength).map((record) => ({ deletedPath: pathText(record.path) })),
      written.sort(compareImportOrder).map((record) => ({ znode: this.imported(record) })),
      closed,
    );
    this.trackChanges();
    return changes;
  }

  private indexOwner(record: ZnodeRecord, isPresent: boolean): void {
    if (!record.isEphemeral) return;
    const { owner } = record;
    this.touchSession(owner);
    const paths = this.ephemerals.get(owner) ?? new Set();
    if (isPresent) paths.add(keyOf(record.path));
    else paths.delete(keyOf(record.path));
    if (paths.size > 0) this.ephemerals.set(owner, paths);
    else this.ephemerals.delete(owner);
  }

  private touchSession(id: bigint): void {
    if (this.taken?.sessions.has(id) === false) this.taken.sessions.set(id, this.session(id) !== null);
  }
}
