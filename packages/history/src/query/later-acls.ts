import { ChangeNumber } from '@grove/tree';
import { Right } from '@grove/wire';
import type { QueryContext } from '../history-queries';
import type { BaseSnapshot } from '../history-source';
import { pathEndOf, pathStartOf, positionOf, type Position } from './batch-columns';
import { Moments } from './moments';
import { endOfZxid, type QueryState } from './query-state';
import { Numeric, Word } from './znode-states';

export type AclRight = typeof Right.read | typeof Right.admin;
const RIGHTS = [Right.read, Right.admin] as const;

/**
 * The permissions that the caller has lost after the states of a query. A past state requires a permission under the latest ACL of its
 * znode, and of every later znode at the same path. The latest ACL of a deleted znode is its last one, so neither deleting nor recreating
 * a znode reveals what its ACL was hiding.
 */
export class LaterAcls {
  /** By path ID, the latest ACL of the newest znode, or 0 if it has not changed. */
  private readonly latest: Int32Array;
  /** By permission and path ID, the position before which the znodes that were created at the path are denied. */
  private readonly deniedBefore = { [Right.read]: new Map<number, Position>(), [Right.admin]: new Map<number, Position>() };

  private constructor(private readonly query: QueryState) {
    this.latest = new Int32Array(query.paths.limit);
  }

  /** Reads the ACLs after a retained zxid, for the paths that the query has listed. Returns null if they do not apply to the caller. */
  static async after(query: QueryState, context: QueryContext, zxid: number): Promise<LaterAcls | null> {
    if (query.access.isSuperuser || context.isOvertakenRead === true) return null;
    const { changes } = query.source;
    // The present ACLs must be known, unless they are ZooKeeper's.
    if (context.importPhase !== 'importing') (await Moments.of(changes, context)).rangeOf(context.nowZxid);
    const acls = new LaterAcls(query);
    let readZxid = zxid;
    for (const { first, last } of changes.ranges) {
      if (last.zxid <= readZxid || first.zxid > context.nowZxid) continue;
      if (first.zxid > readZxid) await acls.readBase(changes.baseAt(first.zxid), readZxid);
      await acls.readChanges(Math.max(readZxid, first.zxid), Math.min(last.zxid, context.nowZxid));
      readZxid = last.zxid;
    }
    return acls;
  }

  grants(state: number, right: AclRight): boolean {
    const { access, states } = this.query;
    const path = states.word(state, Word.path);
    if (!access.aclGrants(this.latest[path] ?? 0, right)) return false;
    const limit = this.deniedBefore[right].get(path);
    return (
      limit === undefined ||
      (states.number(state, Numeric.czxid) - limit.zxid || states.word(state, Word.createOrdinal) - limit.ordinal) >= 0
    );
  }

  private async readChanges(after: number, upTo: number): Promise<void> {
    const { query } = this;
    for await (const { batch, start, end } of query.changes(endOfZxid(after), endOfZxid(upTo), 'oldestFirst')) {
      for (let index = start; index < end; index += 1) {
        const kind = batch.kinds[index];
        if (kind !== ChangeNumber.created && kind !== ChangeNumber.aclChanged) continue;
        const path = query.paths.find(batch.paths, pathStartOf(batch, index), pathEndOf(batch, index));
        if (path !== 0)
          this.set(path, query.aclOf(batch, batch.acls[index]), kind === ChangeNumber.created ? positionOf(batch, index) : null);
      }
    }
  }

  /** Takes the ACLs from the state that follows a gap in the history. The gap begins after `gapZxid`. */
  private async readBase(base: BaseSnapshot, gapZxid: number): Promise<void> {
    const { query } = this;
    const znodes: { path: number; acl: number; creation: Position | null }[] = [];
    let path = 0;
    await query.scan(base, {
      selects: (bytes, start, end) => (path = query.paths.find(bytes, start, end)) !== 0,
      znode: ({ acl, czxid, createOrdinal }) => {
        znodes.push({ path, acl, creation: czxid > gapZxid ? { zxid: czxid, ordinal: createOrdinal } : null });
      },
    });
    const acls = await query.aclsOfBase(base, new Set(znodes.map(({ acl }) => acl)));
    for (const znode of znodes) this.set(znode.path, acls.get(znode.acl) ?? 0, znode.creation);
  }

  /** `creation` is null if the ACL belongs to the same znode as the previous one. */
  private set(path: number, acl: number, creation: Position | null): void {
    for (const right of RIGHTS) {
      if (creation !== null && !this.query.access.aclGrants(this.latest[path] ?? 0, right)) this.deniedBefore[right].set(path, creation);
    }
    this.latest[path] = acl;
  }
}
