import { messageCodec } from '../client/message-codec';
import type { ByteReader } from '../encoding/byte-reader';
import { ByteWriter, varintLength } from '../encoding/byte-writer';
import { claimHeadroom } from '../encoding/headroom';
import { decodeOneof, readHello, readTagged, writeHello } from './peer-control';
import type { AppendMessage, MessageOf, SnapshotMessage } from './peer-message';

/**
 * Codecs for the Append and Snapshot streams. The large payloads (log blocks, entry groups and snapshot chunks) are copied at most once.
 * An encoded message may share its memory with its payload, so neither may be modified.
 */

const shared = new ByteWriter(256);
const prefix = new ByteWriter(256);

/**
 * Encodes a message whose oneof is set to field number `field`. The field's content is the bytes in the `shared` writer, followed by the
 * `tailLength` bytes that the `tail` callback writes.
 */
function wrap(field: number, tailLength: number, tail: (writer: ByteWriter) => void): Uint8Array {
  const length = shared.byteLength + tailLength;
  // The extra 16 bytes cover the tag, the length prefix, and the spare capacity that the writer reserves before it writes the last varint.
  const writer = new ByteWriter(length + 16);
  writer.tag(field, 2);
  writer.varint(length);
  writer.append(shared.view());
  tail(writer);
  // If the message is small, return a copy rather than a view. To create a view, V8 would have to move the small array off the JavaScript
  // heap, which costs more than copying it.
  return tailLength === 0 ? writer.take() : writer.view();
}

/** Like `wrap`, for a message that ends with one bytes field. Uses the payload's headroom if possible. */
function wrapPayload(field: number, payloadField: number, payload: Uint8Array): Uint8Array {
  const length = shared.byteLength + fieldLength(payload);
  const message = claimHeadroom(payload, 1 + varintLength(length) + length - payload.length);
  if (message === null) return wrap(field, fieldLength(payload), (writer) => writer.presentBytesField(payloadField, payload));
  prefix.reset();
  prefix.tag(field, 2);
  prefix.varint(length);
  prefix.append(shared.view());
  prefix.tag(payloadField, 2);
  prefix.varint(payload.length);
  message.set(prefix.view());
  return message;
}

function fieldLength(bytes: Uint8Array): number {
  return 1 + varintLength(bytes.length) + bytes.length;
}

function noTail(): void {
  // The message has no payload after its header fields, so there is nothing to write.
}

export function encodeAppend(message: AppendMessage): Uint8Array {
  const head = shared;
  head.reset();
  switch (message.type) {
    case 'hello':
      writeHello(head, message);
      return wrap(1, 0, noTail);
    case 'append': {
      head.integerField(1, message.term);
      head.integerField(2, message.prevIndex);
      head.integerField(3, message.prevTerm);
      head.fixed32Field(4, message.prevChain);
      head.integerField(5, message.commitIndex);
      head.integerField(7, message.announcedIndex ?? 0);
      const first = message.blocks[0];
      if (first !== undefined && message.blocks.length === 1) return wrapPayload(2, 6, first);
      let length = 0;
      for (const block of message.blocks) length += fieldLength(block);
      return wrap(2, length, (writer) => {
        for (const block of message.blocks) writer.presentBytesField(6, block);
      });
    }
    case 'appendReply':
      head.integerField(1, message.term);
      head.booleanField(2, message.accepted);
      head.integerField(3, message.index);
      head.integerField(4, message.hintTerm);
      head.fixed32Field(5, message.hintChain);
      head.integerField(6, message.refusedIndex);
      return wrap(3, 0, noTail);
    case 'forward':
      head.integerField(1, message.term);
      return wrapPayload(4, 2, message.group);
    case 'forwardReply':
      head.integerField(1, message.term);
      head.integerField(2, message.expectedNumber);
      head.booleanField(3, message.refused);
      head.booleanField(4, message.diskSlow);
      return wrap(5, 0, noTail);
  }
}

function readAppend(reader: ByteReader): MessageOf<AppendMessage, 'append'> {
  let term = 0;
  let prevIndex = 0;
  let prevTerm = 0;
  let prevChain = 0;
  let commitIndex = 0;
  let announcedIndex = 0;
  const blocks: Uint8Array[] = [];
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) prevIndex = reader.unsigned();
    else if (reader.key === ((3 << 3) | 0)) prevTerm = reader.unsigned();
    else if (reader.key === ((4 << 3) | 5)) prevChain = reader.fixed32();
    else if (reader.key === ((5 << 3) | 0)) commitIndex = reader.unsigned();
    else if (reader.key === ((6 << 3) | 2)) blocks.push(reader.bytes());
    else if (reader.key === ((7 << 3) | 0)) announcedIndex = reader.unsigned();
    else reader.skip();
  }
  const append = { type: 'append' as const, term, prevIndex, prevTerm, prevChain, commitIndex, blocks };
  return announcedIndex === 0 ? append : { ...append, announcedIndex };
}

function readAppendReply(reader: ByteReader): MessageOf<AppendMessage, 'appendReply'> {
  let term = 0;
  let accepted = false;
  let index = 0;
  let hintTerm = 0;
  let hintChain = 0;
  let refusedIndex = 0;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) accepted = reader.boolean();
    else if (reader.key === ((3 << 3) | 0)) index = reader.unsigned();
    else if (reader.key === ((4 << 3) | 0)) hintTerm = reader.unsigned();
    else if (reader.key === ((5 << 3) | 5)) hintChain = reader.fixed32();
    else if (reader.key === ((6 << 3) | 0)) refusedIndex = reader.unsigned();
    else reader.skip();
  }
  return { type: 'appendReply', term, accepted, index, hintTerm, hintChain, refusedIndex };
}

function readForward(reader: ByteReader): MessageOf<AppendMessage, 'forward'> {
  let term = 0;
  let group = reader.buffer.subarray(0, 0);
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 2)) group = reader.bytes();
    else reader.skip();
  }
  return { type: 'forward', term, group };
}

function readForwardReply(reader: ByteReader): MessageOf<AppendMessage, 'forwardReply'> {
  let term = 0;
  let expectedNumber = 0;
  let refused = false;
  let diskSlow = false;
  while (reader.next()) {
    if (reader.key === ((1 << 3) | 0)) term = reader.unsigned();
    else if (reader.key === ((2 << 3) | 0)) expectedNumber = reader.unsigned();
    else if (reader.key === ((3 << 3) | 0)) refused = reader.boolean();
    else if (reader.key === ((4 << 3) | 0)) diskSlow = reader.boolean();
    else reader.skip();
  }
  return { type: 'forwardReply', term, expectedNumber, refused, diskSlow };
}

function readAppendMember(reader: ByteReader): AppendMessage | null {
  switch (reader.key) {
    case (1 << 3) | 2:
      return readHello(reader);
    case (2 << 3) | 2:
      return readAppend(reader);
    case (3 << 3) | 2:
      return readAppendReply(reader);
    case (4 << 3) | 2:
      return readForward(reader);
    case (5 << 3) | 2:
      return readForwardReply(reader);
    default:
      return null;
  }
}

/**
 * Decodes a message of the Append stream. Returns null if the input is malformed or a number is out of range. The log blocks and entry
 * groups inside the message are not validated.
 */
export function decodeAppend(bytes: Uint8Array): AppendMessage | null {
  return decodeOneof(bytes, 5, readAppendMember);
}

export function encodeSnapshot(message: SnapshotMessage): Uint8Array {
  const head = shared;
  head.reset();
  switch (message.type) {
    case 'hello':
      writeHello(head, message);
      return wrap(1, 0, noTail);
    case 'chunk':
      messageCodec.write(head, 'peer.SnapshotChunk', { ...message, data: null });
      return wrapPayload(2, 8, message.data);
    case 'chunkReply':
      messageCodec.write(head, 'peer.SnapshotChunkReply', message);
      return wrap(3, 0, noTail);
  }
}

function readChunk(reader: ByteReader): SnapshotMessage | null {
  const message = readTagged(reader, 'chunk', 'peer.SnapshotChunk');
  if (message === null || message.chunk < 0 || message.chunk >= message.chunks) return null;
  const { source = 0, ...fields } = message;
  return source > 0 ? message : fields;
}

function readChunkReply(reader: ByteReader): SnapshotMessage | null {
  const reply = readTagged(reader, 'chunkReply', 'peer.SnapshotChunkReply');
  return reply !== null && reply.nextChunk >= 0 ? reply : null;
}

function readSnapshotMember(reader: ByteReader): SnapshotMessage | null {
  switch (reader.key) {
    case (1 << 3) | 2:
      return readHello(reader);
    case (2 << 3) | 2:
      return readChunk(reader);
    case (3 << 3) | 2:
      return readChunkReply(reader);
    default:
      return null;
  }
}

/** Returns null if the input is malformed or a number is out of range. */
export function decodeSnapshot(bytes: Uint8Array): SnapshotMessage | null {
  return decodeOneof(bytes, 3, readSnapshotMember);
}
