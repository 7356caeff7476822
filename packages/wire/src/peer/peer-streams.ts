import { ByteWriter, varintLength } from '../encoding/byte-writer';
import { claimHeadroom } from '../encoding/headroom';
import { decodeMessage, encodeMessage, type Encodable } from '../encoding/message';
import { codecs } from '../generated/messages';
import type { AppendMessage, ControlMessage, SnapshotMessage } from './peer-message';

/**
 * The three streams between replicas. A decoder returns null if the input is malformed, has an unknown type or has a number out of range.
 * Log blocks, entry groups and snapshot chunks are copied at most once, so an encoded message may share its memory with its payload.
 */

/** A message whose payload must be present. */
type Outgoing<Message> = Encodable<Message> & Pick<Message, keyof Message & ('type' | 'blocks' | 'group' | 'data')>;
type Each<Union> = Union extends unknown ? Outgoing<Union> : never;

const head = new ByteWriter(256);
const prefix = new ByteWriter(256);

/** Encodes member `field` of a oneof from the fields in `head`, followed by the payloads. Uses a single payload's headroom if possible. */
function withPayloads(field: number, payloadField: number, payloads: readonly Uint8Array[]): Uint8Array {
  let length = head.byteLength;
  for (const payload of payloads) length += 1 + varintLength(payload.length) + payload.length;
  const sole = payloads.length === 1 ? payloads[0] : undefined;
  const inPlace = sole === undefined ? null : claimHeadroom(sole, 1 + varintLength(length) + length - sole.length);
  // The extra 16 bytes cover the tag, the length prefix, and the spare capacity that the writer reserves before it writes a varint.
  const writer = inPlace === null ? new ByteWriter(length + 16) : prefix;
  writer.reset();
  writer.keyAndVarint((field << 3) | 2, length);
  writer.append(head.bytes, 0, head.byteLength);
  for (const payload of payloads) {
    writer.keyAndVarint((payloadField << 3) | 2, payload.length);
    if (inPlace === null) writer.append(payload);
  }
  inPlace?.set(writer.view());
  // A view of a small array would move it off the JavaScript heap, which costs more than a copy.
  return inPlace ?? (payloads.length === 0 ? writer.take() : writer.view());
}

export function encodeControl(message: Each<ControlMessage>): Uint8Array {
  return encodeMessage('peer.ControlRequest', message);
}

export function encodeAppend(message: Each<AppendMessage>): Uint8Array {
  head.reset();
  if (message.type === 'append') {
    codecs['peer.Append'].write(head, { ...message, blocks: null });
    return withPayloads(2, 6, message.blocks);
  }
  if (message.type !== 'forward') return encodeMessage('peer.AppendRequest', message);
  codecs['peer.Forward'].write(head, { ...message, group: null });
  return withPayloads(4, 2, [message.group]);
}

export function encodeSnapshot(message: Each<SnapshotMessage>): Uint8Array {
  if (message.type !== 'chunk') return encodeMessage('peer.SnapshotRequest', message);
  head.reset();
  codecs['peer.SnapshotChunk'].write(head, { ...message, data: null });
  return withPayloads(2, 8, [message.data]);
}

function inRange<Message extends ControlMessage | AppendMessage | SnapshotMessage>(decoded: Message | null): Message | null {
  const message: ControlMessage | AppendMessage | SnapshotMessage | null = decoded;
  switch (message?.type) {
    case 'hello':
    case 'probe':
    case 'probeReply':
      return message.replica >= 1 && message.replica <= 9 ? decoded : null;
    case 'chunk':
      return message.chunk >= 0 && message.chunk < message.chunks && message.source >= 0 ? decoded : null;
    case 'chunkReply':
      return message.nextChunk >= 0 ? decoded : null;
    default:
      return decoded;
  }
}

export const decodeControl = (bytes: Uint8Array): ControlMessage | null => inRange(decodeMessage('peer.ControlRequest', bytes));
/** The log blocks and entry groups inside the message are not validated. */
export const decodeAppend = (bytes: Uint8Array): AppendMessage | null => inRange(decodeMessage('peer.AppendRequest', bytes));
export const decodeSnapshot = (bytes: Uint8Array): SnapshotMessage | null => inRange(decodeMessage('peer.SnapshotRequest', bytes));
