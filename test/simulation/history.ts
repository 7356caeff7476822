import { NO_DATA } from '@grove/tree/testing/reference-tree';
import type { EventDetails, Operation, OperationResult, WatchEventType } from '@grove/wire';

export interface ObservedResponse {
  readonly zxid: number;
  readonly code: number;
  readonly result: OperationResult | null;
  readonly atMs: number;
}

/** One session request or unary call, with its response. */
export interface RequestRecord {
  readonly client: string;
  /**
   * The request's session ID, or 0 if it has no session. It is set when the response arrives, because a read-only connection can send
   * requests before its session exists.
   */
  sessionId: number;
  /**
   * The sequence number if this is a write in a session, and otherwise 0. It is derived from the order of responses, because a write that
   * is rejected for lack of a leader does not consume a number.
   */
  sequence: number;
  /** The request ID as text, or an empty string if the request has no ID. */
  readonly requestId: string;
  readonly isWrite: boolean;
  readonly operation: Operation;
  /** Identities authenticated by the connection and the call. */
  readonly identities: readonly string[];
  readonly linearizable: boolean;
  readonly minZxid: number;
  readonly sentMs: number;
  /** The highest zxid of any write that had been acknowledged to any client when this request was first sent. */
  readonly floorZxid: number;
  /** In a paginated listing, the request for the previous page, which supplied this request's page token. */
  readonly previousPage: RequestRecord | null;
  answer: ObservedResponse | null;
  /** Responses to later attempts with the same request ID. */
  readonly repeats: ObservedResponse[];
  /**
   * For a write with a request ID: where each attempt arrived, the highest zxid that any replica had applied by then, and
   * the `settledIndex` and `pauseStartMs` of that replica.
   */
  readonly arrivals: { readonly replica: number; readonly zxid: number; readonly replicaZxid: number; readonly pauseStartMs: number }[];
  /** The zxid that every attempt of a unary write names, if any. No replica may then mistake a late attempt for a new write. */
  readonly zxidBeforeFirstAttempt?: number;
  /** True if the session ended or the caller gave up before a response arrived. The outcome is then unknown. */
  abandoned: boolean;
}

export type WatchName = 'recursive' | 'persistent' | 'data' | 'exists' | 'child';

export interface ObservedEvent {
  readonly eventType: WatchEventType;
  readonly path: string;
  readonly zxid: number;
  /** The znode's data. Null if the event marks the data as unavailable, and undefined if the event does not include the field. */
  readonly data?: string | null | undefined;
  readonly previousData?: string | null | undefined;
}

export type SessionEntry =
  /** `seenZxid` is the highest zxid that the client has received, which includes the responses that restored its watches. */
  | { readonly type: 'answer'; readonly request: RequestRecord; readonly answer: ObservedResponse; readonly seenZxid: number }
  | ({ readonly type: 'event'; readonly watch: WatchName } & ObservedEvent)
  /** The session connected to a replica. */
  | { readonly type: 'started'; readonly replica: number; readonly generation: number; readonly zxid: number }
  /** A persistent or recursive watch was lost because the server's watch history was compacted. */
  | { readonly type: 'lost'; readonly watch: WatchName };

/** Everything that a session's client received, in order, across all of its connections. */
export interface SessionRecord {
  readonly client: string;
  /** The session ID, or 0 until the session is open. */
  id: number;
  readonly timeoutMs: number;
  readonly identities: readonly string[];
  readonly entries: SessionEntry[];
}

/** Everything that a client of the Watch RPC received, including on the streams that it resumed from its cursor. */
export interface WatcherRecord {
  readonly name: string;
  readonly path: string;
  readonly recursive: boolean;
  readonly withData: boolean;
  readonly withPreviousData: boolean;
  /** Event types to report. Empty means all types. */
  readonly types: readonly WatchEventType[];
  readonly identities: readonly string[];
  /**
   * Gap-free sequences of events. The first sequence begins when the watcher starts, and a new sequence begins each time that the watcher
   * misses events because the watch history was lost.
   */
  readonly runs: { readonly startZxid: number; readonly events: ObservedEvent[]; endZxid: number }[];
}

/** The response to a request to close a session. */
export interface CloseRecord {
  readonly client: string;
  readonly sessionId: number;
  readonly code: number;
  /** The zxid in the response, or 0 if the response had no zxid. */
  readonly zxid: number;
}

/** Everything that the clients observed during a run. */
export class History {
  readonly requests: RequestRecord[] = [];
  readonly sessions: SessionRecord[] = [];
  readonly watchers: WatcherRecord[] = [];
  readonly closes: CloseRecord[] = [];
  /** The writes that were refused as delayed beyond the retention, each with the highest zxid that any replica had applied by then. */
  readonly refusals: { readonly request: RequestRecord; readonly zxid: number }[] = [];
  /** The highest zxid of any write that has been acknowledged to a client. */
  answeredWriteZxidMax = 0;
  writesAnswered = 0;
  readsAnswered = 0;
  unaryAnswered = 0;
  unaryRepeated = 0;
  eventsReceived = 0;
  streamEvents = 0;
  streamsResumed = 0;
  watchesLost = 0;
  sessionsOpened = 0;
  sessionsLost = 0;
  moves = 0;
  pagesContinued = 0;
  watchesRemoved = 0;
  readOnlyStarts = 0;
  readOnlyReads = 0;
  readOnlyRefusals = 0;

  answered(record: RequestRecord, response: ObservedResponse): void {
    record.answer = response;
    if (record.previousPage !== null) this.pagesContinued++;
    if (record.operation.type === 'removeWatches' && response.code === 0) this.watchesRemoved++;
    if (!record.isWrite) {
      this.readsAnswered++;
      return;
    }
    this.writesAnswered++;
    this.answeredWriteZxidMax = Math.max(this.answeredWriteZxidMax, response.zxid);
  }
}

/** Returns the data fields of an event. */
export function valuesOf(event: EventDetails): Pick<ObservedEvent, 'data' | 'previousData'> {
  const { data, noData, previousData, noPreviousData, dataAbsent, previousDataAbsent } = event;
  return {
    data: data !== undefined ? textOrNone(data, noData) : dataAbsent === true ? null : undefined,
    previousData: previousData !== undefined ? textOrNone(previousData, noPreviousData) : previousDataAbsent === true ? null : undefined,
  };
}

/** Encodes data as the reference tree does, which distinguishes a znode without data from one with empty data. */
export function textOrNone(data: Uint8Array, noData: boolean | undefined): string {
  return noData === true ? NO_DATA + textOf(data) : textOf(data);
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

export function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}
