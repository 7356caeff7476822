import type { Acl, Identity } from '../client/acl';
import type { Stat } from '../client/stat';

/** The messages of proto/grove/v1/history.proto, which documents each field. Requests omit `call`. */

/** A state of the tree: the one after the write with a zxid, or after the last write at or before a time. */
export type Moment = { readonly zxid: number } | { readonly timeMs: number };

/** A state of the tree, identified by both its zxid and its time. */
export interface HistoryPoint {
  /** The zxid of the state. */
  readonly zxid: number;
  /** Milliseconds since the Unix epoch. */
  readonly timeMs: number;
}

/** A period of the history, including both ends. */
export interface HistoryRange {
  /** The oldest state. */
  readonly first: HistoryPoint;
  /** The newest state. */
  readonly last: HistoryPoint;
}

/** What one replica retains. */
export interface HistoryInfo {
  /** The replica ID. */
  readonly replica: number;
  /** The retained periods, oldest first. */
  readonly ranges: readonly HistoryRange[];
  /** The disk space that the history uses. */
  readonly bytes: number;
  /** The replica's limit on `bytes`. */
  readonly maxBytes: number;
  /** The replica's retention period, in milliseconds. */
  readonly retentionMs: number;
  /** Why the replica is not recording history. Empty while it is recording. */
  readonly inactiveReason: string;
  /** The zxid of the last purge that the replica has completed, or 0. */
  readonly purgedZxid: number;
  /** The copies of earlier data in the replica's data directory, which a purge does not delete. Absent if there are none. */
  readonly dataCopies?: readonly string[];
  /** Whether the access policy can hide znodes under the request's path from the caller. Absent without a path. */
  readonly mayHideZnodes?: boolean;
  /** The `Right` bits that a rule denies under the request's path, but not under its destination. Absent without a destination. */
  readonly liftedDenials?: number;
}

/** A znode as it was at some moment. */
export interface PastZnode {
  /** The absolute path. */
  readonly path: string;
  /** Empty if the data was null, was not requested, or is unreadable. */
  readonly data: Uint8Array;
  /** True if the data was null rather than empty. */
  readonly noData: boolean;
  /** Null if the caller may know the znode's name but may not read it. */
  readonly stat: Stat | null;
  /** The ACL, without credential hashes. */
  readonly acl: readonly Acl[];
}

/** The kind of a change to a znode. */
export type ChangeType = 'created' | 'deleted' | 'dataChanged' | 'aclChanged' | 'sequenceAdvanced';
/** What made a change: a client's write, the end of a session, or the cluster itself. */
export type ChangeCause = 'write' | 'sessionClosed' | 'sessionExpired' | 'cluster';

/** One change to one znode. */
export interface Change {
  /** The zxid of the write. All changes of one write share it. */
  readonly zxid: number;
  /** The time of the write, in milliseconds since the Unix epoch. */
  readonly timeMs: number;
  /** The kind of change. */
  readonly type: ChangeType;
  /** The absolute path of the znode. */
  readonly path: string;
  /** What made the change. */
  readonly cause: ChangeCause;
  /** The session that made the change, or 0. */
  readonly sessionId: number;
  /** The writer's identities, if they are known and the caller may see them. */
  readonly identities: readonly Identity[];
  /** Null for a creation. */
  readonly before: PastZnode | null;
  /** Null for a deletion. */
  readonly after: PastZnode | null;
  /** The position of the change, for listing the changes before it. */
  readonly cursor: Uint8Array;
}

export interface ListChangesRequest {
  readonly path: string;
  readonly recursive: boolean;
  readonly since: Moment | null;
  readonly until: Moment | null;
  readonly limit: number;
  readonly withoutData: boolean;
  readonly beforeCursor: Uint8Array;
  readonly writer?: string;
}

export interface ListChangesResponse {
  readonly changes: readonly Change[];
  readonly range: HistoryRange;
  readonly hasMore: boolean;
}

export interface ReadAtRequest {
  readonly path: string;
  readonly at: Moment | null;
  readonly depth: number;
  readonly withoutData: boolean;
}

export interface ReadAtResponse {
  readonly at: HistoryPoint;
  readonly znodes: readonly PastZnode[];
}

export interface DiffRequest {
  readonly path: string;
  readonly recursive: boolean;
  readonly from: Moment | null;
  readonly to: Moment | null;
  readonly withoutData: boolean;
}

/** A znode that differs between two moments. */
export interface Difference {
  /** The absolute path. */
  readonly path: string;
  /** Null if the znode did not exist at the earlier moment. */
  readonly before: PastZnode | null;
  /** Null if the znode did not exist at the later moment. */
  readonly after: PastZnode | null;
  /** True if the znode exists at both moments, with different data. */
  readonly dataDiffers: boolean;
  /** True if the znode exists at both moments, with different ACLs. */
  readonly aclDiffers: boolean;
}

export interface DiffResponse {
  readonly range: HistoryRange;
  readonly differences: readonly Difference[];
}

export interface RestoreRequest {
  readonly path: string;
  readonly at: Moment | null;
  readonly dryRun: boolean;
  readonly overwrite: boolean;
  readonly deleteNewer: boolean;
  readonly previewedZxid: number;
  readonly withoutDescendants: boolean;
  readonly allowPartial?: boolean;
}

/** What a restore does, or would do, with one znode. */
export type RestoreAction = 'create' | 'overwrite' | 'delete' | 'keepChanged' | 'keepNewer' | 'skipEphemeral' | 'conflict' | 'failed';

/** One znode of a restore. */
export interface RestoreStep {
  /** The absolute path. */
  readonly path: string;
  /** What the restore does, or would do, with the znode. */
  readonly action: RestoreAction;
  /** The reason for a conflict or failure, or what differs in a changed znode. */
  readonly reason: string;
}

export interface RestoreResponse {
  readonly range: HistoryRange;
  readonly steps: readonly RestoreStep[];
}
