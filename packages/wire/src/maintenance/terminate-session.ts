import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter } from '../encoding/byte-writer';
import { readCallOptions, writeCallOptions } from '../client/unary';
import type { CallOptions } from '../client/unary';

/** The field numbers of TerminateSessionRequest in proto/grove/v1/maintenance.proto. The response message has no fields. */
const Field = { sessionId: 1, call: 15 } as const;

export function encodeTerminateSessionRequest(sessionId: number, call: CallOptions): Uint8Array {
  const writer = new ByteWriter(64);
  writer.integerField(Field.sessionId, sessionId);
  writeCallOptions(writer, Field.call, call);
  return writer.take();
}

/** Returns null if the bytes are malformed. */
export function decodeTerminateSessionRequest(
  bytes: Uint8Array,
): { readonly sessionId: number; readonly call: Required<CallOptions> } | null {
  let sessionId = 0;
  let call = readCallOptions(new ByteReader());
  const reader = new ByteReader(bytes);
  while (reader.next()) {
    if (reader.key === Field.sessionId << 3) sessionId = reader.unsigned();
    else if (reader.key === ((Field.call << 3) | 2)) {
      const outer = reader.enter();
      call = readCallOptions(reader);
      reader.leave(outer);
    } else reader.skip();
  }
  return reader.failed ? null : { sessionId, call };
}
