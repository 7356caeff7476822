import type { JuteReader } from './jute-reader';
import type { JuteWriter } from './jute-writer';
import { OpCode } from './op-code';

const NOTHING = -1;

/** Precedes each operation of a multi request or response. A final header with `done` set ends the list. */
export interface MultiHeader {
  type: number;
  done: boolean;
  error: number;
}

export function readMultiHeader(reader: JuteReader, header: MultiHeader): void {
  header.type = reader.int32();
  header.done = reader.boolean();
  header.error = reader.int32();
}

export function writeMultiHeader(writer: JuteWriter, type: number, error: number): void {
  writer.int32(type);
  writer.boolean(false);
  writer.int32(error);
}

export function writeMultiEnd(writer: JuteWriter): void {
  writer.int32(NOTHING);
  writer.boolean(true);
  writer.int32(NOTHING);
}

/**
 * Writes the error result for one operation of a multi. The operation either failed or was skipped because another operation failed. The
 * protocol sends the error code twice: in the header and in the body.
 */
export function writeMultiError(writer: JuteWriter, error: number): void {
  writeMultiHeader(writer, OpCode.error, error);
  writer.int32(error);
}
