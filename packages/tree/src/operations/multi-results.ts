import { ErrorCode, OperationField, type OperationView } from '@grove/wire';
import { copyBytes } from '../memory/byte-arena';
import { varintBytes, writeInt32, writeVarint } from '../memory/varint';
import type { ResponseEncoder } from './response-encoder';

const INITIAL_BYTES = 16 * 1024;
/** Maps each operation type to the field number of its result in MultiPartResult. */
const MULTI_RESULT_FIELDS = new Map<number, number>([
  [OperationField.create, 2],
  [OperationField.delete, 3],
  [OperationField.setData, 4],
  [OperationField.getData, 5],
  [OperationField.getChildren, 6],
  [OperationField.exists, 7],
]);
/** Maps each operation type to the field number of its result in MultiReadPartResult. */
const MULTI_READ_RESULT_FIELDS = new Map<number, number>([
  [OperationField.getData, 2],
  [OperationField.getChildren, 3],
  [OperationField.exists, 4],
]);
const TAG_RESULTS = 0x0a;
const TAG_CODE = 0x08;
/**
 * Encoded size of a multi operation's result if the result holds only an error code. The code is a negative int32, which takes ten bytes.
 */
export const CODE_PART_BYTES = 13;

/**
 * Collects the encoded `results` of a MultiResponse or MultiReadResponse. Each result shows the znode as it was right after the
 * corresponding operation.
 */
export class MultiResults {
  bytes = new Uint8Array(INITIAL_BYTES);
  length = 0;
  /** Total size of the read results added so far, in bytes. */
  readBytes = 0;

  reset(): void {
    this.length = 0;
    this.readBytes = 0;
  }

  /**
   * Adds the result of a successful write or check. `row` is the created or changed znode, and `deleted` is the number of znodes removed.
   * Overwrites the encoder's buffer.
   */
  succeeded(part: OperationView, row: number, deleted: number, encoder: ResponseEncoder): void {
    const field = MULTI_RESULT_FIELDS.get(part.field) ?? 0;
    encoder.length = 0;
    if (part.field === OperationField.create) {
      encoder.createResult(field, row);
    } else if (part.field === OperationField.setData) {
      encoder.statResult(field, row);
    } else if (part.field === OperationField.delete) {
      encoder.numberResult(field, deleted);
    }
    this.take(encoder);
  }

  /** Adds the result of a read in a multi. Returns false and adds nothing if the reads would exceed `maxBytes` in total. */
  read(part: OperationView, row: number, encoder: ResponseEncoder, maxBytes: number): boolean {
    return this.putRead(MULTI_RESULT_FIELDS.get(part.field) ?? 0, part, row, encoder, maxBytes);
  }

  /** Adds the result of a read in a multiRead. Returns false and adds nothing if the reads would exceed `maxBytes` in total. */
  multiRead(part: OperationView, row: number, encoder: ResponseEncoder, maxBytes: number): boolean {
    return this.putRead(MULTI_READ_RESULT_FIELDS.get(part.field) ?? 0, part, row, encoder, maxBytes);
  }

  /** Adds a result that holds only an error code. */
  code(code: number): void {
    this.ensure(CODE_PART_BYTES + 3);
    this.bytes[this.length++] = TAG_RESULTS;
    if (code === ErrorCode.OK) {
      this.bytes[this.length++] = 0;
      return;
    }
    this.bytes[this.length++] = CODE_PART_BYTES - 2;
    this.bytes[this.length++] = TAG_CODE;
    this.length = writeInt32(this.bytes, this.length, code);
  }

  /**
   * Replaces all results of a failed multi with error codes: OK for the operations before the failed operation, `code` for the failed
   * operation, and RUNTIMEINCONSISTENCY for the operations after it.
   */
  failed(partCount: number, failedPart: number, code: number): void {
    this.reset();
    for (let part = 0; part < partCount; part += 1) {
      this.code(part < failedPart ? ErrorCode.OK : part === failedPart ? code : ErrorCode.RUNTIMEINCONSISTENCY);
    }
  }

  private putRead(field: number, part: OperationView, row: number, encoder: ResponseEncoder, maxBytes: number): boolean {
    const left = maxBytes - this.readBytes;
    encoder.length = 0;
    if (part.field === OperationField.getChildren) {
      if (!encoder.childrenResult(field, row, left)) {
        return false;
      }
    } else if (part.field === OperationField.getData) {
      if (encoder.dataLengthOf(row) > left) {
        return false;
      }
      encoder.dataResult(field, row);
    } else {
      encoder.statResult(field, row);
    }
    if (encoder.length > left) {
      return false;
    }
    this.readBytes += encoder.length + 1 + varintBytes(encoder.length);
    this.take(encoder);
    return true;
  }

  private take(encoder: ResponseEncoder): void {
    this.ensure(encoder.length + 8);
    this.bytes[this.length++] = TAG_RESULTS;
    this.length = writeVarint(this.bytes, this.length, encoder.length);
    copyBytes(encoder.buffer, 0, encoder.length, this.bytes, this.length);
    this.length += encoder.length;
  }

  private ensure(more: number): void {
    if (this.length + more > this.bytes.length) {
      const larger = new Uint8Array((this.length + more) * 2);
      larger.set(this.bytes.subarray(0, this.length));
      this.bytes = larger;
    }
  }
}
