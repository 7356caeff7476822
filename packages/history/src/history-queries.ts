import type {
  DiffRequest,
  DiffResponse,
  ImportPhase,
  ListChangesRequest,
  ListChangesResponse,
  ReadAtRequest,
  ReadAtResponse,
} from '@grove/wire';

/** The caller of a query and the state that it sees, as plain data that can be sent to another process. */
export interface QueryContext {
  /** The zxid of the current state. The history contains it. */
  readonly nowZxid: number;
  /** The caller's `scheme:id` identities, including those of its session, before the policy resolves groups and roles. */
  readonly identities: readonly string[];
  /** The document of the current access policy, or null if there is none. */
  readonly policy: Uint8Array | null;
  /** As in the current tree. Default: 0. */
  readonly recipeZnodesZxid?: number;
  /** True if the cluster began with a recovery. Default: false. */
  readonly isRecovered?: boolean;
  /** The current phase of the import from ZooKeeper. Default: `none`. */
  readonly importPhase?: ImportPhase;
  /** True to apply only the ACLs of the moment, for a session's read that was sent at that moment. Default: false. */
  readonly isOvertakenRead?: boolean;
  /** A query that would hold more memory than this fails with LISTTOOLONG. */
  readonly memoryMaxBytes: number;
}

/** A Watch stream, or one of a session's persistent watches. */
export interface MissedWatch {
  readonly path: string;
  readonly recursive: boolean;
  /** As in WatchRequest: a mask of `1 << EventType` bits, or 0 for all types. */
  readonly types: number;
  readonly withData: boolean;
  readonly withPreviousData: boolean;
}

/** Asks for the events that the watches of one client have missed. */
export interface MissedEventsRequest {
  /** As in a `WatchTable` with one watcher, an event that matches several watches is returned once, with the values that any of them wants. */
  readonly watches: readonly MissedWatch[];
  /** Events are returned for the changes after this position, up to `nowZxid`. */
  readonly after: { readonly zxid: number; readonly ordinal: number };
}

/** The next events of a watch, exactly as the in-memory history would have produced them. */
export interface MissedEvents {
  /** Encoded grove.v1.WatchEvent messages, each with its cursor. Empty if the response only reports progress. */
  readonly events: readonly Uint8Array[];
  /** All changes up to this position have been examined. */
  readonly position: { readonly zxid: number; readonly ordinal: number };
}

/**
 * The queries on a replica's history. Each yields at least one response, and throws a `HistoryError` on failure. A response has at most
 * 1,000 items, and exceeds 512 KiB only by its last item.
 */
export interface HistoryQueries {
  listChanges(request: ListChangesRequest, context: QueryContext): AsyncIterable<ListChangesResponse>;
  readAt(request: ReadAtRequest, context: QueryContext): AsyncIterable<ReadAtResponse>;
  diff(request: DiffRequest, context: QueryContext): AsyncIterable<DiffResponse>;
  /**
   * Like `diff`, for use inside the replica only, because data and ACLs keep their credential hashes. The differences begin with the
   * ancestors of the path that existed at `from` and do not exist at `to`. They also include every znode whose sequence counter is lower
   * at `to`; the earlier Stat of a deleted znode has its highest counter, and `aclDiffers` refers to its ACL when it was deleted, even if
   * its path exists again. Fails with NOAUTH if the caller may not read the root; other znodes that it may not read have a null Stat.
   */
  diffForRestore(request: DiffRequest, context: QueryContext): AsyncIterable<DiffResponse>;
  /**
   * Lists all changes of each write in the period that both stored data in the request's subtree and deleted a znode outside it, as a move
   * does. For use inside the replica only.
   */
  crossingWrites(request: DiffRequest, context: QueryContext): AsyncIterable<ListChangesResponse>;
  missedEvents(request: MissedEventsRequest, context: QueryContext): AsyncIterable<MissedEvents>;
}
