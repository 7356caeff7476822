import { ByteReader } from '../encoding/byte-reader';
import { messageCodec } from './message-codec';
import type { Tagged } from './message-codec';
import { byOperationField, messageNameOf } from './operation-table';
import type { OperationType } from './operation-table';
import { emptyStat, readStatField } from './stat';
import type { Stat } from './stat';
import { readWatchEvent } from './watch';
import type { DecodedEvent } from './watch';

/** Operation result types and their encoding as fields of an Answer. */

/** A child of a znode, with its data and Stat if they were requested. */
export interface Child {
  /** The child's name, without the parent path. */
  readonly name: string;
  /** The child's Stat. Null if it was not requested or the caller lacks READ on the child. */
  readonly stat: Stat | null;
  /** The child's data. Empty if it was not requested or the caller lacks READ on the child. */
  readonly data: Uint8Array;
  /** True if the child's data is null rather than empty. */
  readonly noData?: true;
}

export interface GetChildrenResult {
  readonly type: 'getChildren';
  /** The names of the children. Empty if `entries` is present. */
  readonly children: readonly string[];
  readonly stat: Stat;
  /** The children with their data or Stats. Present only if data or Stats were requested and the znode has children. */
  readonly entries?: readonly Child[];
  /** The token for requesting the next page of children. Absent on the last page. */
  readonly nextPageToken?: Uint8Array;
}

/** A znode of a subtree. */
export interface SubtreeNode {
  /** The absolute path. */
  readonly path: string;
  /** The znode's data. Empty if it was not requested or the znode is unreadable. */
  readonly data: Uint8Array;
  /** The znode's Stat. Null if the znode is unreadable. */
  readonly stat: Stat | null;
  /** True if the znode's data is null rather than empty. */
  readonly noData?: true;
  /** True if the caller lacks READ on the znode. */
  readonly unreadable?: true;
}

/** One page of a subtree. */
export interface GetSubtreeResult {
  readonly type: 'getSubtree';
  /** The znodes of this page. A parent precedes its children. */
  readonly nodes: readonly SubtreeNode[];
  /** The token for requesting the next page. Absent on the last page. */
  readonly nextPageToken?: Uint8Array;
  /** The position of the first page, from which a watch continues without a gap. */
  readonly cursor: Uint8Array;
}

export type ReadPartSuccess =
  | { readonly type: 'exists'; readonly stat: Stat }
  /** `noData` is true if the znode's data is null rather than empty. */
  | { readonly type: 'getData'; readonly data: Uint8Array; readonly stat: Stat; readonly noData?: true }
  | GetChildrenResult;

export type MultiPartSuccess =
  | { readonly type: 'create'; readonly path: string; readonly stat: Stat }
  /** `deleted` is the number of znodes deleted, if the server reported it. */
  | { readonly type: 'delete'; readonly deleted?: number }
  | { readonly type: 'setData'; readonly stat: Stat }
  | ReadPartSuccess;

/** The outcome of one operation in a multi. */
export interface MultiPartResult {
  /** An {@link ErrorCode}; 0 on success. */
  readonly code: number;
  /** The result of this operation. Null if the operation is a check, or if the multi failed. */
  readonly result: MultiPartSuccess | null;
}

/** The outcome of one read of a `multiRead`. */
export interface MultiReadPartResult {
  /** An {@link ErrorCode}; 0 on success. */
  readonly code: number;
  /** The read's result; null if it failed. */
  readonly result: ReadPartSuccess | null;
}

type DeclaredResult =
  | MultiPartSuccess
  | { readonly type: 'put'; readonly stat: Stat; readonly created: boolean }
  | GetSubtreeResult
  | { readonly type: 'multi'; readonly results: readonly MultiPartResult[] }
  | { readonly type: 'multiRead'; readonly results: readonly MultiReadPartResult[] };

/** The operations whose result type is generated from their response message. */
type GeneratedType = Exclude<OperationType, DeclaredResult['type']>;

export type OperationResult = DeclaredResult | { [Type in GeneratedType]: Tagged<Type, `${Capitalize<Type>}Response`> }[GeneratedType];

export type ResultOf<Type extends OperationType> = Extract<OperationResult, { readonly type: Type }>;

const typeByField = byOperationField<OperationType | undefined>(({ type }) => type, undefined);

/** Returns the operation type for a field number of Request.operation or Answer.result. */
export function operationTypeOf(field: number): OperationType | undefined {
  return typeByField[field];
}

function readCreateResult(reader: ByteReader): ResultOf<'create'> {
  let path = '';
  let stat: Stat | null = null;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === ((2 << 3) | 2)) stat = readStatField(reader);
    else reader.skip();
  }
  return { type: 'create', path, stat: stat ?? emptyStat() };
}

function readStatResult(reader: ByteReader): Stat {
  let stat: Stat | null = null;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) stat = readStatField(reader);
    else reader.skip();
  }
  return stat ?? emptyStat();
}

function readDeleteResult(reader: ByteReader): ResultOf<'delete'> {
  let deleted = 0;
  while (reader.next()) {
    if (reader.key === 1 << 3) deleted = reader.int32();
    else reader.skip();
  }
  return { type: 'delete', ...(deleted !== 0 && { deleted }) };
}

function readDataResult(reader: ByteReader): ResultOf<'getData'> {
  // Allocating a typed array is the main cost here, so allocate an empty array only if the data field turns out to be absent.
  let data: Uint8Array | null = null;
  let stat: Stat | null = null;
  let noData = false;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) data = reader.bytes();
    else if (reader.key === ((2 << 3) | 2)) stat = readStatField(reader);
    else if (reader.key === 3 << 3) noData = reader.boolean();
    else reader.skip();
  }
  stat ??= emptyStat();
  data ??= reader.buffer.subarray(0, 0);
  return noData ? { type: 'getData', data, stat, noData } : { type: 'getData', data, stat };
}

function readChild(reader: ByteReader): Child {
  let name = '';
  let stat: Stat | null = null;
  let data = reader.buffer.subarray(0, 0);
  let noData = false;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) name = reader.string();
    else if (reader.key === ((2 << 3) | 2)) stat = readStatField(reader);
    else if (reader.key === ((3 << 3) | 2)) data = reader.bytes();
    else if (reader.key === 4 << 3) noData = reader.boolean();
    else reader.skip();
  }
  reader.leave(outer);
  return noData ? { name, stat, data, noData } : { name, stat, data };
}

function readChildrenResult(reader: ByteReader): GetChildrenResult {
  const children: string[] = [];
  let stat: Stat | null = null;
  const entries: Child[] = [];
  let nextPageToken = reader.buffer.subarray(0, 0);
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) children.push(reader.string());
    else if (reader.key === ((2 << 3) | 2)) stat = readStatField(reader);
    else if (reader.key === ((3 << 3) | 2)) entries.push(readChild(reader));
    else if (reader.key === ((4 << 3) | 2)) nextPageToken = reader.bytes();
    else reader.skip();
  }
  return {
    type: 'getChildren',
    children,
    stat: stat ?? emptyStat(),
    ...(entries.length > 0 && { entries }),
    ...(nextPageToken.length > 0 && { nextPageToken }),
  };
}

function readPutResult(reader: ByteReader): ResultOf<'put'> {
  let stat: Stat | null = null;
  let created = false;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) stat = readStatField(reader);
    else if (reader.key === 2 << 3) created = reader.boolean();
    else reader.skip();
  }
  return { type: 'put', stat: stat ?? emptyStat(), created };
}

function readSubtreeNode(reader: ByteReader): SubtreeNode {
  let path = '';
  let data: Uint8Array | null = null;
  let stat: Stat | null = null;
  let noData = false;
  let unreadable = false;
  const outer = reader.enter();
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) path = reader.string();
    else if (reader.key === ((2 << 3) | 2)) data = reader.bytes();
    else if (reader.key === ((3 << 3) | 2)) stat = readStatField(reader);
    else if (reader.key === 4 << 3) noData = reader.boolean();
    else if (reader.key === 5 << 3) unreadable = reader.boolean();
    else reader.skip();
  }
  reader.leave(outer);
  return { path, data: data ?? reader.buffer.subarray(0, 0), stat, ...(noData && { noData }), ...(unreadable && { unreadable }) };
}

function readSubtreeResult(reader: ByteReader): GetSubtreeResult {
  const nodes: SubtreeNode[] = [];
  let nextPageToken = reader.buffer.subarray(0, 0);
  let cursor = nextPageToken;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) nodes.push(readSubtreeNode(reader));
    else if (reader.key === ((2 << 3) | 2)) nextPageToken = reader.bytes();
    else if (reader.key === ((3 << 3) | 2)) cursor = reader.bytes();
    else reader.skip();
  }
  return { type: 'getSubtree', nodes, ...(nextPageToken.length > 0 && { nextPageToken }), cursor };
}

/** The operation type of each result in a multi, indexed by its MultiPartResult field number minus 2. */
const multiPartTypes = ['create', 'delete', 'setData', 'getData', 'getChildren', 'exists'] as const;
/** The operation type of each result in a multiRead, indexed by its MultiReadPartResult field number minus 2. */
const multiReadPartTypes = ['getData', 'getChildren', 'exists'] as const;

function readPartResult<Type extends (typeof multiPartTypes)[number]>(
  reader: ByteReader,
  types: readonly Type[],
): { code: number; result: ResultOf<Type> | null } {
  let code = 0;
  let result: ResultOf<Type> | null = null;
  const outer = reader.enter();
  while (reader.next()) {
    const type = (reader.key & 7) === 2 ? types[(reader.key >>> 3) - 2] : undefined;
    if (reader.key === 1 << 3) {
      code = reader.int32();
    } else if (type !== undefined) {
      const inner = reader.enter();
      result = readResult(type, reader) as ResultOf<Type>;
      reader.leave(inner);
    } else {
      reader.skip();
    }
  }
  reader.leave(outer);
  return { code, result };
}

/** Reads the elements of repeated field 1. */
function readList<Element>(reader: ByteReader, read: (reader: ByteReader) => Element): Element[] {
  const list: Element[] = [];
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) list.push(read(reader));
    else reader.skip();
  }
  return list;
}

/** Reads an operation's result message, up to the end of the reader's input. Skips the `zxid` field of unary responses. */
export function readResult(type: OperationType, reader: ByteReader): OperationResult {
  switch (type) {
    case 'create':
      return readCreateResult(reader);
    case 'delete':
      return readDeleteResult(reader);
    case 'setData':
    case 'exists':
      return { type, stat: readStatResult(reader) };
    case 'getData':
      return readDataResult(reader);
    case 'getChildren':
      return readChildrenResult(reader);
    case 'put':
      return readPutResult(reader);
    case 'getSubtree':
      return readSubtreeResult(reader);
    case 'multi':
      return { type, results: readList(reader, (inner) => readPartResult(inner, multiPartTypes)) };
    case 'multiRead':
      return { type, results: readList(reader, (inner) => readPartResult(inner, multiReadPartTypes)) };
    default:
      return { type, ...messageCodec.read(reader, messageNameOf(type, 'Response')) } as OperationResult;
  }
}

/** This reader is shared by all calls to `decodeResult`, which is safe because decoding is synchronous and not re-entrant. */
const resultReader = new ByteReader();
const noBytes = new Uint8Array(0);

/** Decodes the result message in buffer[start, end). Returns null if it is malformed. Byte fields are views of the input. */
export function decodeResult(type: OperationType, buffer: Uint8Array, start = 0, end: number = buffer.length): OperationResult | null {
  const reader = resultReader.reset(buffer, start, end);
  const result = readResult(type, reader);
  // Do not retain the input in the shared reader.
  reader.buffer = noBytes;
  return reader.failed ? null : result;
}

/** Returns a result as the member of the oneof in an Answer, a MultiPartResult or a MultiReadPartResult. */
function asMember(result: OperationResult | null): object {
  if (result === null) return {};
  if (result.type !== 'multi' && result.type !== 'multiRead') return { [result.type]: result };
  return { [result.type]: { results: result.results.map((part) => ({ code: part.code, ...asMember(part.result) })) } };
}

/**
 * Encodes all fields of an Answer message except its ID. This is the form in which the tree and the replica's engine exchange responses.
 * They have their own encoders for the hot path.
 */
export function encodeAnswer(answer: {
  readonly zxid: number;
  readonly code: number;
  readonly message?: string;
  readonly retryAfterMs?: number;
  readonly result?: OperationResult;
}): Uint8Array {
  const { zxid, code, message = '', retryAfterMs = 0, result = null } = answer;
  return messageCodec.encode('Answer', { zxid, code, message, retryAfterMs, ...asMember(result) });
}

/**
 * An Answer message whose result is not decoded yet. The decoder reuses this object, so a visitor must copy any values that it needs later.
 */
export interface AnswerView {
  id: number;
  zxid: number;
  code: number;
  message: string;
  cause: string;
  retryAfterMs: number;
  /** The protobuf field number of the result (an OperationField value), or 0 if there is no result. */
  resultField: number;
  /** The offset at which the encoded result message starts, excluding its tag. The message ends at `resultEnd`. */
  resultStart: number;
  resultEnd: number;
  /** The events that the request's watch has had since `zxid`, or null if there are none. Their byte fields are views of the frame. */
  missedEvents: DecodedEvent[] | null;
}

export function newAnswerView(): AnswerView {
  return {
    id: 0,
    zxid: 0,
    code: 0,
    message: '',
    cause: '',
    retryAfterMs: 0,
    resultField: 0,
    resultStart: 0,
    resultEnd: 0,
    missedEvents: null,
  };
}

/** Reads an Answer message into `answer`, up to the end of the reader's input. Sets `reader.failed` if the input is malformed. */
export function readAnswer(reader: ByteReader, answer: AnswerView): void {
  answer.id = 0;
  answer.zxid = 0;
  answer.code = 0;
  answer.message = '';
  answer.cause = '';
  answer.retryAfterMs = 0;
  answer.resultField = 0;
  answer.resultStart = 0;
  answer.resultEnd = 0;
  answer.missedEvents = null;
  while (reader.next()) {
    switch (reader.key) {
      case 1 << 3:
        answer.id = reader.unsigned();
        break;
      case 2 << 3:
        answer.zxid = reader.unsigned();
        break;
      case 3 << 3:
        answer.code = reader.int32();
        break;
      case (4 << 3) | 2:
        answer.message = reader.string();
        break;
      case 5 << 3:
        answer.retryAfterMs = reader.int32();
        break;
      case (7 << 3) | 2:
        answer.cause = reader.string();
        break;
      case (6 << 3) | 2: {
        const outer = reader.enter();
        const event = readWatchEvent(reader);
        reader.leave(outer);
        if (event !== null) (answer.missedEvents ??= []).push(event);
        break;
      }
      default: {
        const field = reader.key >>> 3;
        if ((reader.key & 7) === 2 && typeByField[field] !== undefined) {
          const length = reader.length();
          answer.resultField = field;
          answer.resultStart = reader.position;
          reader.position += length;
          answer.resultEnd = reader.position;
        } else {
          reader.skip();
        }
      }
    }
  }
}
