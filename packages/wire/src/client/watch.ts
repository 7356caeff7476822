import type { ByteWriter } from '../encoding/byte-writer';
import { decodeMessage } from '../encoding/message';
import { WatchEventTypeNames, codecs, type Messages, type ReceivedEvent, type WatchEventType } from '../generated/messages';

/** An event of a type that this version knows. Clients skip the others. */
export interface KnownEvent extends ReceivedEvent {
  /** The type of change. */
  readonly type: WatchEventType;
}

export function isKnownEvent(event: ReceivedEvent): event is KnownEvent {
  return event.type !== null;
}

/** A change reported by a {@link WatchStream}. */
export interface WatchEvent extends ReceivedEvent {
  /** The type of change. */
  readonly type: WatchEventType;
  /** An opaque position. Pass it as `startCursor` to resume after this event. */
  readonly cursor: Uint8Array;
}

/** The optional fields of an event. */
export type EventDetails = Omit<ReceivedEvent, 'type' | 'path' | 'zxid'>;

/** The server's form of `EventDetails`, in which `stat` is already encoded. */
export interface EncodedEventDetails extends Omit<EventDetails, 'stat'> {
  readonly stat?: Uint8Array;
}

export interface WatchResponse extends Omit<Messages['WatchResponse'], 'events'> {
  readonly events: readonly WatchEvent[];
}

const writeEvent = codecs.WatchEvent.write;

/** Writes the fields of a WatchEvent. */
export function writeWatchEvent(writer: ByteWriter, type: number, path: string, zxid: number, details?: EncodedEventDetails): void {
  writeEvent(writer, { type: WatchEventTypeNames[type], path, zxid });
  if (details === undefined) return;
  // If the buffer grew once for each value, the first value would be copied twice.
  if (details.previousData !== undefined) writer.reserve((details.data?.length ?? 0) + details.previousData.length);
  writeEvent(writer, details);
}

/** Returns null if the input is malformed. Skips events of unknown types. */
export function decodeWatchResponse(bytes: Uint8Array): WatchResponse | null {
  const response = decodeMessage('WatchResponse', bytes);
  if (response === null) return null;
  const cursor = bytes.subarray(0, 0);
  const events = response.events
    .filter(isKnownEvent)
    .map((event) => (event.cursor ? event : Object.assign(event, { cursor })) as WatchEvent);
  return { ...response, events };
}
