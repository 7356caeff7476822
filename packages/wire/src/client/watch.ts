import type { Credential } from './acl';
import { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';
import { readStat } from './stat';
import type { Stat } from './stat';

/** Codecs for the Watch stream. */

/** The type of change that a watch event reports. */
export type WatchEventType = 'created' | 'deleted' | 'dataChanged' | 'childrenChanged';

/** The protobuf enum value (`EventType`) of each type of watch event. */
export const WatchEventTypeNumber = { created: 1, deleted: 2, dataChanged: 3, childrenChanged: 4 } as const;

const eventTypeNames: readonly (WatchEventType | undefined)[] = [undefined, 'created', 'deleted', 'dataChanged', 'childrenChanged'];

/** The optional fields of a watch event. */
export interface EventDetails {
  /**
   * The position from which a watch can resume after this event. On the Session stream, the cursor is set only if the events of one zxid
   * span several frames.
   */
  readonly cursor?: Uint8Array;
  /** The new data. Absent if it was not requested, is no longer retained, or does not apply to the event type. */
  readonly data?: Uint8Array;
  /** The Stat after the change, if data was requested. */
  readonly stat?: Stat;
  /** The previous data, if requested. */
  readonly previousData?: Uint8Array;
  /** True if the data was requested but is no longer retained. */
  readonly dataAbsent?: true;
  /** True if the previous data was requested but is no longer retained. */
  readonly previousDataAbsent?: true;
  /** True if the new data is null rather than empty. `data` is then present and empty. */
  readonly noData?: true;
  /** True if the previous data was null rather than empty. */
  readonly noPreviousData?: true;
}

/** A change reported by a {@link WatchStream}. */
export interface WatchEvent extends EventDetails {
  /** The type of change. */
  readonly type: WatchEventType;
  /** The path of the znode that changed. */
  readonly path: string;
  /** The zxid of the change. */
  readonly zxid: number;
  /** An opaque position. Pass it as `startCursor` to resume after this event. */
  readonly cursor: Uint8Array;
}

/** The server's form of `EventDetails`, in which `stat` is already encoded. */
export interface EncodedEventDetails extends Omit<EventDetails, 'stat'> {
  readonly stat?: Uint8Array;
}

export interface WatchResponse {
  readonly events: readonly WatchEvent[];
  readonly zxid: number;
  readonly cursor: Uint8Array;
  /** With `initialState`: the znodes whose paths start with one of these strings are removed before the events are applied. */
  readonly clearPrefixes?: readonly string[];
  /** With `initialState`: true if the copy equals the watched znodes as of `zxid` after this response. */
  readonly consistent?: true;
}

export interface WatchRequest {
  readonly path: string;
  readonly recursive: boolean;
  /** The position in the event history after which the watch starts. If empty, the watch starts at the current state. */
  readonly startCursor: Uint8Array;
  /** The event types to report. If empty, all types are reported. */
  readonly types: readonly WatchEventType[];
  /** Include the new data and Stat in events. */
  readonly withData?: boolean;
  /** Include the previous data in events. */
  readonly withPreviousData?: boolean;
  /**
   * The maximum interval between responses on the stream, in milliseconds, even if there are no events. 0 or absent selects the server's
   * default.
   */
  readonly bookmarkIntervalMs?: number;
  /** Send the current znodes before their changes. */
  readonly initialState?: boolean;
  /** With `initialState`: the number of levels to watch below the path. 0 or absent means all. */
  readonly maxDepth?: number;
  /** If true, the watch is allowed even on a replica that has no leader or has not caught up since the replica started. */
  readonly allowReadOnly?: boolean;
  /** Start at a state that includes every acknowledged write. Only decoded, never encoded. */
  readonly linearizable?: boolean;
  readonly sessionId: number;
  readonly sessionSecret: Uint8Array;
  readonly minZxid: number;
  readonly credentials?: readonly Credential[];
}

/** Writes the fields of a WatchEvent. */
export function writeWatchEvent(writer: ByteWriter, type: number, path: string, zxid: number, details?: EncodedEventDetails): void {
  writer.integerField(1, type);
  writer.stringField(2, path);
  writer.integerField(3, zxid);
  if (details === undefined) return;
  if (details.cursor !== undefined) writer.bytesField(4, details.cursor);
  // If the buffer grew once for each value, the first value would be copied twice.
  if (details.previousData !== undefined) writer.reserve((details.data?.length ?? 0) + details.previousData.length);
  // Write the data field even if it is empty, so that the client can distinguish empty data from data that was not requested.
  if (details.data !== undefined) writer.presentBytesField(5, details.data);
  if (details.stat !== undefined) writer.presentBytesField(6, details.stat);
  if (details.previousData !== undefined) writer.presentBytesField(7, details.previousData);
  writer.booleanField(8, details.dataAbsent === true);
  writer.booleanField(9, details.previousDataAbsent === true);
  writer.booleanField(10, details.noData === true);
  writer.booleanField(11, details.noPreviousData === true);
}

/** Node's Buffer, which this package must not import. */
interface NodeBuffer {
  toString(encoding: 'utf8', start: number, end: number): string;
}

/** From this length in bytes, a Buffer decodes a path faster than `ByteReader` does. */
const NATIVE_PATH_BYTES_MIN = 32;

function readPath(reader: ByteReader): string {
  const { buffer, position } = reader;
  const length = reader.length();
  if (length >= NATIVE_PATH_BYTES_MIN && 'readUInt8' in buffer) {
    const native: NodeBuffer = buffer;
    const path = native.toString('utf8', reader.position, reader.position + length);
    reader.position += length;
    // A Buffer replaces invalid UTF-8, which must be an error.
    if (!path.includes('\ufffd')) return path;
  }
  if (!reader.failed) reader.position = position;
  return reader.string();
}

export interface DecodedEvent extends Pick<WatchEvent, 'type' | 'path' | 'zxid'> {
  /** Undefined if the event has none of the optional fields. */
  readonly details: EventDetails | undefined;
}

/** Reads the fields of a WatchEvent. Returns null for an unknown event type. */
export function readWatchEvent(reader: ByteReader): DecodedEvent | null {
  let type = 0;
  let path = '';
  let zxid = 0;
  let cursor: Uint8Array | undefined;
  let details: { -readonly [K in keyof EventDetails]: EventDetails[K] } | undefined;
  while (reader.next()) {
    switch (reader.key) {
      case 1 << 3:
        type = reader.int32();
        break;
      case (2 << 3) | 2:
        path = readPath(reader);
        break;
      case 3 << 3:
        zxid = reader.unsigned();
        break;
      case (4 << 3) | 2:
        cursor = reader.bytes();
        break;
      case (5 << 3) | 2:
        (details ??= {}).data = reader.bytes();
        break;
      case (6 << 3) | 2: {
        const outer = reader.enter();
        (details ??= {}).stat = readStat(reader);
        reader.leave(outer);
        break;
      }
      case (7 << 3) | 2:
        (details ??= {}).previousData = reader.bytes();
        break;
      case 8 << 3:
        if (reader.boolean()) (details ??= {}).dataAbsent = true;
        break;
      case 9 << 3:
        if (reader.boolean()) (details ??= {}).previousDataAbsent = true;
        break;
      case 10 << 3:
        if (reader.boolean()) (details ??= {}).noData = true;
        break;
      case 11 << 3:
        if (reader.boolean()) (details ??= {}).noPreviousData = true;
        break;
      default:
        reader.skip();
    }
  }
  if (cursor !== undefined && cursor.length > 0) (details ??= {}).cursor = cursor;
  const name = eventTypeNames[type];
  return name === undefined ? null : { type: name, path, zxid, details };
}

/** Returns null if the input is malformed. Skips events of unknown types. */
export function decodeWatchResponse(bytes: Uint8Array): WatchResponse | null {
  const reader = new ByteReader(bytes);
  const empty = bytes.subarray(0, 0);
  const events: WatchEvent[] = [];
  let responseZxid = 0;
  let responseCursor = empty;
  const state: { clearPrefixes?: string[]; consistent?: true } = {};
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 2)) {
      const outer = reader.enter();
      const event = readWatchEvent(reader);
      reader.leave(outer);
      if (event === null) continue;
      const { type, path, zxid, details } = event;
      events.push({ type, path, zxid, ...details, cursor: details?.cursor ?? empty });
    } else if (reader.key === 2 << 3) {
      responseZxid = reader.unsigned();
    } else if (reader.key === ((3 << 3) | 2)) {
      responseCursor = reader.bytes();
    } else if (reader.key === ((4 << 3) | 2)) {
      (state.clearPrefixes ??= []).push(reader.string());
    } else if (reader.key === 5 << 3) {
      if (reader.boolean()) state.consistent = true;
    } else {
      reader.skip();
    }
  }
  return reader.failed ? null : { events, zxid: responseZxid, cursor: responseCursor, ...state };
}
