import { ByteReader } from '../encoding/byte-reader';
import { decodeUtf8 } from '../encoding/utf8';
import { OperationView, executedFields, multiPartFields, multiReadPartFields } from '../generated/views';
import { ErrorCode } from './error-code';
import { OperationField, byOperationField } from './operation-table';

/** The number of part views that are kept for reuse, so that a rare large multi does not pin memory. */
const PARTS_KEPT = 1024;
const NO_BYTES = new Uint8Array(0);
const NO_PARTS: readonly OperationView[] = [];
const isExecuted = byOperationField(({ field }) => executedFields.includes(field), false);

/**
 * Reads an encoded operation into views, which refer to the caller's buffer and are reused. It never throws. The state machine applies
 * what it reads, so its verdict on any input must never change.
 */
export class OperationReader {
  readonly operation = new OperationView();
  /** The operations inside a multi or multiRead. Only the first `partCount` elements are valid. */
  readonly parts: OperationView[] = [];
  partCount = 0;
  /** True if the operation or one of its parts has `call` options, even a part that a later field overrides. */
  hasCallOptions = false;
  private readonly reader = new ByteReader();

  /**
   * Reads buffer[start, end), which includes the operation's tag, with at most `partsMax` parts. Returns OK, MARSHALLINGERROR, or
   * UNIMPLEMENTED for an operation that the tree does not execute.
   */
  decode(buffer: Uint8Array, start: number, end: number, partsMax = Infinity): number {
    const reader = this.reader.reset(buffer, start, end);
    this.partCount = 0;
    if (this.parts.length > PARTS_KEPT) this.parts.length = PARTS_KEPT;
    const isFramed = reader.next() && (reader.key & 7) === 2 && reader.length() === end - reader.position && !reader.failed;
    const field = isFramed ? reader.key >>> 3 : 0;
    if (isExecuted[field] !== true) reader.position = end;
    const isKnown = this.readOperation(reader, field, partsMax);
    reader.buffer = NO_BYTES;
    return !isFramed || reader.failed ? ErrorCode.MARSHALLINGERROR : isKnown ? ErrorCode.OK : ErrorCode.UNIMPLEMENTED;
  }

  /** Returns the parts that have a known operation. */
  eachPart(): readonly OperationView[] {
    return this.partCount === 0 ? NO_PARTS : this.parts.slice(0, this.partCount).filter(({ field }) => field !== 0);
  }

  private readOperation(reader: ByteReader, field: number, partsMax: number): boolean {
    const { messageStart, partsKey, callEnd } = this.operation.read(reader, field);
    this.hasCallOptions = callEnd !== 0;
    if (partsKey === 0 || reader.failed) return isExecuted[field] === true;
    let isKnown = true;
    for (reader.position = messageStart; this.partCount < partsMax && reader.seek(partsKey); this.partCount += 1) {
      const part = (this.parts[this.partCount] ??= new OperationView());
      this.readPart(reader, part, field === OperationField.multi ? multiPartFields : multiReadPartFields);
      isKnown &&= part.field !== 0;
    }
    return isKnown;
  }

  /** The last member of the oneof wins, as protobuf specifies, but all of them must be well-formed. */
  private readPart(reader: ByteReader, part: OperationView, fields: readonly number[]): void {
    const multiEnd = reader.enter();
    part.field = 0;
    while (reader.next()) {
      const field = (reader.key & 7) === 2 ? fields[reader.key >>> 3] : undefined;
      if (field === undefined) reader.skip();
      else {
        const partEnd = reader.enter();
        if (part.read(reader, field).callEnd !== 0) this.hasCallOptions = true;
        reader.leave(partEnd);
      }
    }
    reader.leave(multiEnd);
  }
}

const hasPath = byOperationField((spec) => spec.hasPath, false);
const pathReader = new OperationReader();

/** Returns the path of an encoded operation, or of one part of a multi. Returns an empty string if there is none. */
export function pathOfOperation(field: number, buffer: Uint8Array, start: number, end: number, part = 0): string {
  if (hasPath[field] === true) {
    const reader = new ByteReader(buffer, start, end);
    reader.next();
    reader.enter();
    return reader.seek((1 << 3) | 2) ? reader.string() : '';
  }
  pathReader.decode(buffer, start, end, part + 1);
  const found = pathReader.eachPart()[part];
  return found === undefined ? '' : (decodeUtf8(buffer, found.pathStart, found.pathEnd) ?? '');
}
