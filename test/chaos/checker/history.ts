import { isWrite as isWriteType, type Child, type Operation as WireOperation, type OperationResult, type Stat } from '@grove/wire';
import type { Text } from './text';

/**
 * A recorded history has one JSON object per line, in the order in which a single process observed the events. Line order is real-time
 * order: A completed before B was sent if A's response precedes B's call. Clocks are never compared.
 *
 * A client is either one session, whose calls are ordered by its stream, or a source of unary calls, which are unordered. A new session
 * counts as a new client.
 */

/** An operation that an application can request. Excludes `setWatches`, which only the client library sends. */
export type Operation = Text<Exclude<WireOperation, { readonly type: 'setWatches' }>>;
export type OperationOf<Type extends Operation['type']> = Extract<Operation, { readonly type: Type }>;

export type Write = OperationOf<'create' | 'delete' | 'setData' | 'setAcl' | 'multi' | 'setQuota' | 'removeQuota' | 'addAuth' | 'close'>;
export type Read = Exclude<Operation, Write>;
export type Part = OperationOf<'multi'>['parts'][number];

/** An operation's result as defined by the protocol. Fields that the response lacks are omitted. */
export interface Outcome {
  readonly type?: OperationResult['type'];
  readonly path?: string;
  readonly stat?: Stat | null;
  readonly data?: string;
  readonly deleted?: number;
  readonly children?: readonly string[];
  readonly entries?: readonly Text<Child>[];
  readonly nextPageToken?: string;
  /** Results of the individual operations of a `multi` or `multiRead`. */
  readonly results?: readonly { readonly code: number; readonly result: Outcome | null }[];
  readonly acl?: Extract<OperationResult, { readonly type: 'getAcl' }>['acl'];
  readonly count?: number;
  readonly paths?: readonly string[];
  readonly identities?: Extract<OperationResult, { readonly type: 'whoAmI' }>['identities'];
  readonly quotas?: Extract<OperationResult, { readonly type: 'listQuotas' }>['quotas'];
}

export type EventType = 'created' | 'deleted' | 'dataChanged' | 'childrenChanged';

export type Line =
  /** Describes the run. `address` is the IP address shared by all clients. The address also serves as an identity in ACLs. */
  | { readonly type: 'run'; readonly seed: number; readonly replicas: number; readonly text: string; readonly address: string }
  | { readonly type: 'open'; readonly client: number; readonly session: number; readonly timeoutMs: number; readonly atMs: number }
  | {
      readonly type: 'call';
      readonly client: number;
      readonly id: number;
      readonly operation: Operation;
      readonly linearizable: boolean;
      readonly minZxid: number;
      readonly atMs: number;
      /** Marks a unary call, which is unordered relative to the client's other calls. */
      readonly unary?: true;
      /** The request ID. It is the same for all attempts of a call, including retries sent after a response was received. */
      readonly requestId?: string;
      /** Identities (`scheme:id`) that the call authenticates as, in addition to the identities of its session. */
      readonly identities?: readonly string[];
    }
  | {
      readonly type: 'answer';
      readonly client: number;
      readonly id: number;
      readonly code: number;
      readonly zxid: number;
      readonly outcome: Outcome;
      readonly atMs: number;
    }
  /** A watch event received by a session. `watch` is the ID of the call that set the watch. */
  | {
      readonly type: 'event';
      readonly client: number;
      readonly watch: number;
      readonly event: EventType;
      readonly path: string;
      readonly zxid: number;
      /**
       * The znode's data. Null if the data was requested but is no longer retained. Omitted if the data was not requested or does not
       * exist.
       */
      readonly data?: string | null;
      readonly previousData?: string | null;
    }
  /** Records that a watch ended with the COMPACTED error. */
  | { readonly type: 'lost'; readonly client: number; readonly watch: number }
  /** The session state as seen by the client, and the replica it is connected to. */
  | { readonly type: 'state'; readonly client: number; readonly state: string; readonly endpoint: string | null }
  /** The client's process was paused, or has resumed and run its overdue timers. */
  | { readonly type: 'pause'; readonly client: number; readonly isPaused: boolean }
  /** A znode change received by the observer. The observer is a sessionless Watch stream on the whole tree. */
  | {
      readonly type: 'change';
      readonly zxid: number;
      readonly event: EventType;
      readonly path: string;
      readonly data: string | null;
      readonly atMs: number;
    }
  /** A replica's final state digest (checksum), taken when no requests are in flight. */
  /** A write was refused as delayed beyond the retention of request IDs, although no fault lasts that long. */
  | { readonly type: 'refusal'; readonly client: number; readonly id: number }
  | { readonly type: 'digest'; readonly replica: number; readonly zxid: number; readonly digest: string }
  | { readonly type: 'note'; readonly text: string; readonly atMs: number };

export interface Answer {
  readonly position: number;
  readonly code: number;
  readonly zxid: number;
  readonly outcome: Outcome;
  readonly atMs: number;
}

export interface Call {
  readonly client: number;
  readonly id: number;
  readonly operation: Operation;
  readonly linearizable: boolean;
  readonly minZxid: number;
  readonly unary?: true;
  readonly requestId?: string;
  readonly identities?: readonly string[];
  readonly position: number;
  readonly atMs: number;
  /** The response to the call, or null if none arrived before the recording ended. */
  answer: Answer | null;
}

export type Positioned<T> = T & { readonly position: number };
type LineOf<Type extends Line['type']> = Positioned<Extract<Line, { readonly type: Type }>>;

/** Everything that one session observed, in order. */
export interface ClientHistory {
  readonly client: number;
  session: number;
  timeoutMs: number;
  readonly calls: Call[];
  readonly events: LineOf<'event'>[];
  readonly lost: LineOf<'lost'>[];
  readonly states: LineOf<'state'>[];
  readonly pauses: LineOf<'pause'>[];
}

/** A parsed history, indexed for the checker's rules. */
export class History {
  readonly clients = new Map<number, ClientHistory>();
  /** All calls in the order sent, excluding `repeats`. */
  readonly calls: Call[] = [];
  /**
   * Retries that reuse the request ID of a completed call. They are not applied again, so they have no position of their own in the write
   * order.
   */
  readonly repeats: { readonly call: Call; readonly first: Call }[] = [];
  readonly changes: LineOf<'change'>[] = [];
  readonly digests: LineOf<'digest'>[] = [];
  /** The IP address shared by all clients. */
  readonly address: string;

  constructor(readonly lines: readonly Line[]) {
    this.address = lines.find((line) => line.type === 'run')?.address ?? '127.0.0.1';
    const open = new Map<string, Call>();
    const byRequestId = new Map<string, Call>();
    for (const [position, line] of lines.entries()) {
      switch (line.type) {
        case 'open': {
          const client = this.client(line.client);
          client.session = line.session;
          client.timeoutMs = line.timeoutMs;
          break;
        }
        case 'call': {
          const call: Call = { ...line, position, answer: null };
          open.set(`${line.client}/${line.id}`, call);
          const first = line.requestId === undefined ? undefined : byRequestId.get(line.requestId);
          if (first !== undefined) {
            this.repeats.push({ call, first });
            break;
          }
          if (line.requestId !== undefined) byRequestId.set(line.requestId, call);
          this.calls.push(call);
          this.client(line.client).calls.push(call);
          break;
        }
        case 'answer': {
          const call = open.get(`${line.client}/${line.id}`);
          if (call === undefined) throw new Error(`line ${position + 1}: response has no matching call`);
          if (call.answer !== null) throw new Error(`line ${position + 1}: duplicate response to a call`);
          call.answer = { ...line, position };
          break;
        }
        case 'event':
          this.client(line.client).events.push({ ...line, position });
          break;
        case 'lost':
          this.client(line.client).lost.push({ ...line, position });
          break;
        case 'state':
          this.client(line.client).states.push({ ...line, position });
          break;
        case 'pause':
          this.client(line.client).pauses.push({ ...line, position });
          break;
        case 'change':
          this.changes.push({ ...line, position });
          break;
        case 'digest':
          this.digests.push({ ...line, position });
          break;
        case 'refusal':
        case 'run':
        case 'note':
          break;
      }
    }
  }

  static parse(text: string): History {
    return new History(
      text
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => JSON.parse(line) as Line),
    );
  }

  private client(number: number): ClientHistory {
    const client = this.clients.getOrInsertComputed(number, () => ({
      client: number,
      session: 0,
      timeoutMs: 0,
      calls: [],
      events: [],
      lost: [],
      states: [],
      pauses: [],
    }));
    return client;
  }
}

export function isWrite(operation: Operation): operation is Write {
  return isWriteType(operation.type);
}

/** Formats a call for a violation message. */
export function describe(call: Call): string {
  const where = 'path' in call.operation ? ` ${call.operation.path}` : '';
  const responseText = call.answer === null ? 'unanswered' : `code ${call.answer.code} at zxid ${call.answer.zxid}`;
  return `client ${call.client} call ${call.id} ${call.operation.type}${where} (line ${call.position + 1}, ${responseText})`;
}
