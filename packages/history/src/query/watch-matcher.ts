import { EventType, readUtf8, RequestedValues, WatchTable, type EventTypeNumber } from '@grove/tree';
import { Right } from '@grove/wire';
import type { MissedWatch } from '../history-queries';
import type { ChangeBatch } from '../history-source';
import { kindOf, pathEndOf, pathStartOf } from './batch-columns';
import { PathScope } from './path-scope';
import type { QueryState } from './query-state';

/** The events that one change produces. */
export interface Match {
  /** The type of the event for the znode itself, or null if there is none. */
  type: EventTypeNumber | null;
  /** The `RequestedValues` that this event carries. */
  values: number;
  /** True if there is also a `childrenChanged` event for the parent. */
  notifiesParent: boolean;
}

/** Matches changes against one client's watches, with the visibility rules of `mayReceive` in packages/engine. */
export class WatchMatcher {
  /** Includes every change that can match. */
  readonly scope: PathScope;
  private readonly table = new WatchTable<null>();

  constructor(watches: readonly MissedWatch[]) {
    const scopes = watches.map(({ path, recursive }) => PathScope.of(path, recursive ? Infinity : 1));
    this.scope = scopes.length === 0 ? PathScope.of('/', 0) : scopes.reduce((all, scope) => all.union(scope));
    for (const watch of watches) this.table.add(watch.recursive ? 'persistentRecursive' : 'persistent', watch.path, null, watch);
  }

  /** Returns null if the client receives no event for a change. */
  match(query: QueryState, batch: ChangeBatch, index: number): Match | null {
    const { access } = query;
    const { paths } = batch;
    const start = pathStartOf(batch, index);
    const end = pathEndOf(batch, index);
    if (!this.scope.includes(paths, start, end)) return null;
    const kind = kindOf(batch, index);
    if (!(kind === 'dataChanged' ? access.policyGrants(paths, start, end, Right.read) : access.maySee(paths, start, end))) return null;
    const match: Match = { type: null, values: 0, notifiesParent: false };
    const change = { zxid: 0, ordinal: 0, kind, path: readUtf8(paths, start, end), acl: 0, parentAcl: 0 };
    this.table.onChange(change, (_watcher, type, _path, values) => {
      const isForParent = type === EventType.childrenChanged;
      if (!access.aclGrants(query.aclOf(batch, (isForParent ? batch.parentAcls : batch.acls)[index]), Right.read)) return;
      if (isForParent) {
        match.notifiesParent = true;
        return;
      }
      match.type = type;
      match.values = values & ~(kind === 'created' ? RequestedValues.previousData : kind === 'deleted' ? RequestedValues.data : 0);
    });
    return match.type !== null || match.notifiesParent ? match : null;
  }
}
