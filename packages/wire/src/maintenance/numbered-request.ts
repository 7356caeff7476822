import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { readCallOptions, writeCallOptions } from '../client/unary';
import type { CallOptions } from '../client/unary';

/** Codec for requests that consist of one integer and call options: ListTrafficRequest and TransferLeadershipRequest. */
const Field = { number: 1, call: 15 } as const;

export function encodeNumberedRequest(number: number, call: CallOptions): Uint8Array {
  const writer = new ByteWriter(64);
  writer.integerField(Field.number, number);
  writeCallOptions(writer, Field.call, call);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeNumberedRequest(bytes: Uint8Array): { readonly number: number; readonly call: Required<CallOptions> } | null {
  let number = 0;
  let call = readCallOptions(new ByteReader());
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === Field.number << 3) number = reader.int32();
    else if (reader.key === ((Field.call << 3) | 2)) {
      const outer = reader.enter();
      call = readCallOptions(reader);
      reader.leave(outer);
    } else reader.skip();
  }
  return reader.failed ? null : { number, call };
}

/** Encodes a TransferLeadershipResponse. */
export function encodeNewLeader(leader: number): Uint8Array {
  const writer = new ByteWriter(8);
  writer.integerField(1, leader);
  return writer.take();
}

/** Returns null if the input is malformed. */
export function decodeNewLeader(bytes: Uint8Array): number | null {
  let leader = 0;
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === 1 << 3) leader = reader.int32();
    else reader.skip();
  }
  return reader.failed ? null : leader;
}
