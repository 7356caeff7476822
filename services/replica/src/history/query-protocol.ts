import type { MissedEvents, MissedEventsRequest, QueryContext } from '@grove/history';
import type { ErrorCause, DiffRequest, ListChangesRequest, ReadAtRequest } from '@grove/wire';

/** The messages between a replica and its query process, which are sent over the IPC channel. */

/** If this is the first command-line argument, the replica executable runs as the query process. */
export const QUERY_ARGUMENT = 'history-query';

/** Interval between the heartbeats of the query process. */
export const HEARTBEAT_MS = 1_000;

export interface QuerySettings {
  readonly dataDir: string;
  /** The directory of the change files and base snapshots. */
  readonly directory: string;
  /** The memory that all running queries may use together. */
  readonly memoryMaxBytes: number;
}

export type Query =
  | { readonly type: 'listChanges'; readonly request: ListChangesRequest }
  | { readonly type: 'readAt'; readonly request: ReadAtRequest }
  | { readonly type: 'diff' | 'diffForRestore' | 'crossingWrites'; readonly request: DiffRequest }
  | { readonly type: 'missedEvents'; readonly request: MissedEventsRequest };

/** One part of a query's result: an encoded response, or a page of missed events. */
export type PartOf<Type extends Query['type']> = Type extends 'missedEvents' ? MissedEvents : Uint8Array;

/** A query sends one part after `start` and one after each `next`. It ends with exactly one `ended` event, also after `cancel`. */
export type QueryCommand =
  | { readonly type: 'configure'; readonly settings: QuerySettings }
  | { readonly type: 'start'; readonly id: number; readonly query: Query; readonly context: QueryContext }
  | { readonly type: 'next' | 'cancel'; readonly id: number };

export interface QueryFailure {
  /** An ErrorCode. */
  readonly code: number;
  readonly message: string;
  readonly causeName?: ErrorCause | undefined;
  /** Set for an unexpected exception, which the replica logs. */
  readonly stack?: string;
}

export type QueryEvent =
  | { readonly type: 'part'; readonly id: number; readonly part: PartOf<Query['type']> }
  | { readonly type: 'ended'; readonly id: number; readonly failure: QueryFailure | null }
  | { readonly type: 'beat' };
