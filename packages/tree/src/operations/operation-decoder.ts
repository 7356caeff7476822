import { ErrorCode, OperationField } from '@grove/wire';
import { Operation, Slot } from './operation';
import { MULTI_PARTS, MULTI_READ_PARTS, SHAPES, type PartShape, type Shape } from './operation-shapes';

/**
 * Decodes the `operation` oneof of grove.v1.Request (proto/grove/v1/coordination.proto) from the bytes that the client encoded, which
 * include the field tag. Decoded fields refer to the caller's buffer. Unknown fields are skipped. The decoder never throws.
 */

const SAFE_INTEGER_MAX = Number.MAX_SAFE_INTEGER;
/**
 * Maximum number of decoded multi operations (`Operation` objects) kept for reuse. Extra objects are released before the next request is
 * decoded, so that a rare large multi does not pin memory.
 */
const PARTS_KEPT = 1024;
const WIRE_VARINT = 0;
const WIRE_FIXED64 = 1;
const WIRE_BYTES = 2;
const WIRE_FIXED32 = 5;

export class OperationDecoder {
  /** The decoded operation. For a multi or multiRead, only `field` is set. */
  readonly operation = new Operation();
  /** The operations inside a multi or multiRead. Only the first `partCount` elements are valid. */
  readonly parts: Operation[] = [];
  partCount = 0;

  private buffer: Uint8Array = new Uint8Array(0);
  private position = 0;
  private end = 0;
  private failed = false;
  /** The low and high 32 bits of the last varint, unsigned. */
  private low = 0;
  private high = 0;

  /** Returns OK, MARSHALLINGERROR, or UNIMPLEMENTED for an operation that this version does not know. */
  decode(buffer: Uint8Array, start: number, end: number): number {
    const operation = this.operation;
    this.open(buffer, start, end);
    this.partCount = 0;
    if (this.parts.length > PARTS_KEPT) {
      this.parts.length = PARTS_KEPT;
    }
    const tag = this.tag();
    if (this.failed || (tag & 7) !== WIRE_BYTES) {
      return ErrorCode.MARSHALLINGERROR;
    }
    const length = this.length();
    if (this.failed || this.position + length !== end) {
      return ErrorCode.MARSHALLINGERROR;
    }
    const field = tag >>> 3;
    operation.reset(field);
    if (field === OperationField.multi) {
      return this.multi(MULTI_PARTS);
    }
    if (field === OperationField.multiRead) {
      return this.multi(MULTI_READ_PARTS);
    }
    const shape = SHAPES.get(field);
    return shape === undefined ? ErrorCode.UNIMPLEMENTED : this.fields(operation, shape);
  }

  /** Starts reading the message buffer[start, end) field by field. Used for small messages such as session entries. */
  open(buffer: Uint8Array, start: number, end: number): void {
    this.buffer = buffer;
    this.position = start;
    this.end = end;
    this.failed = false;
  }

  /** Returns the next field number, or 0 at the end. Consume its value with `takeNumber`, `takeBytes` or `skip`. */
  next(): number {
    if (this.position >= this.end || this.failed) {
      return 0;
    }
    this.lastTag = this.tag();
    return this.failed ? 0 : this.lastTag >>> 3;
  }

  /** Reads a varint. If it is not a safe integer, returns -1 and marks the message as malformed. */
  takeNumber(): number {
    if ((this.lastTag & 7) !== WIRE_VARINT) {
      this.failed = true;
      return -1;
    }
    this.varint();
    const value = this.high * 0x100000000 + this.low;
    if (this.failed || value > SAFE_INTEGER_MAX) {
      this.failed = true;
      return -1;
    }
    return value;
  }

  /** Reads an int64 varint. */
  takeSigned(): number {
    if ((this.lastTag & 7) !== WIRE_VARINT) {
      this.failed = true;
      return 0;
    }
    this.varint();
    const value = (this.high | 0) * 0x100000000 + this.low;
    if (value > SAFE_INTEGER_MAX) {
      this.failed = true;
    }
    return value;
  }

  /** Returns a view of a length-delimited field. */
  takeBytes(): Uint8Array {
    if ((this.lastTag & 7) !== WIRE_BYTES) {
      this.failed = true;
      return this.buffer.subarray(0, 0);
    }
    const length = this.length();
    const start = this.position;
    this.position += length;
    return this.buffer.subarray(start, this.failed ? start : start + length);
  }

  /** Reads the varints of a repeated field, packed or unpacked, and appends them to `into`. */
  takeNumbers(into: number[]): void {
    if ((this.lastTag & 7) === WIRE_VARINT) {
      into.push(this.takeNumber());
      return;
    }
    const length = (this.lastTag & 7) === WIRE_BYTES ? this.length() : -1;
    const end = this.position + length;
    if (length < 0 || this.failed) {
      this.failed = true;
      return;
    }
    this.lastTag = WIRE_VARINT;
    while (this.position < end && !this.failed) {
      into.push(this.takeNumber());
    }
    if (this.position !== end) {
      this.failed = true;
    }
  }

  skip(): void {
    this.skipValue(this.lastTag & 7);
  }

  get malformed(): boolean {
    return this.failed;
  }

  private lastTag = 0;

  private fields(operation: Operation, shape: Shape): number {
    operation.messageStart = this.position;
    operation.messageEnd = this.end;
    while (this.position < this.end) {
      const tag = this.tag();
      if (this.failed) {
        return ErrorCode.MARSHALLINGERROR;
      }
      const wire = tag & 7;
      if (wire === WIRE_BYTES) {
        const length = this.length();
        if (this.failed) {
          return ErrorCode.MARSHALLINGERROR;
        }
        this.bytesInto(operation, shape[tag >>> 3] ?? Slot.none, tag >>> 3, length);
        this.position += length;
      } else if (wire === WIRE_VARINT) {
        this.varint();
        this.varintInto(operation, shape[tag >>> 3] ?? Slot.none);
      } else {
        this.skipValue(wire);
      }
      if (this.failed) {
        return ErrorCode.MARSHALLINGERROR;
      }
    }
    return ErrorCode.OK;
  }

  private bytesInto(operation: Operation, slot: number, field: number, length: number): void {
    const start = this.position;
    switch (slot) {
      case Slot.path:
        operation.pathStart = start;
        operation.pathEnd = start + length;
        return;
      case Slot.data:
        operation.dataStart = start;
        operation.dataEnd = start + length;
        return;
      case Slot.acl:
        operation.aclField = field;
        return;
      case Slot.pageToken:
        operation.pageTokenStart = start;
        operation.pageTokenEnd = start + length;
        return;
      default:
    }
  }

  private varintInto(operation: Operation, slot: number): void {
    const truth = this.low !== 0 || this.high !== 0;
    switch (slot) {
      case Slot.version:
        operation.version = this.low | 0;
        return;
      case Slot.kind:
        operation.kind = this.low | 0;
        return;
      case Slot.sequential:
        operation.sequential = truth;
        return;
      case Slot.watch:
        operation.watch = truth;
        return;
      case Slot.ttlMs:
        operation.ttlMs = this.high >= 0x80000000 ? -1 : this.high * 0x100000000 + this.low;
        return;
      case Slot.parents:
        operation.parents = truth;
        return;
      case Slot.subtree:
        operation.subtree = truth;
        return;
      case Slot.pageSize:
        operation.pageSize = this.low | 0;
        return;
      case Slot.withData:
        operation.withData = truth;
        return;
      case Slot.withStat:
        operation.withStat = truth;
        return;
      case Slot.noData:
        operation.noData = truth;
        return;
      case Slot.expectedMzxid:
        operation.expectedMzxid = this.signed();
        return;
      case Slot.withoutData:
        operation.withoutData = truth;
        return;
      case Slot.nextSequence:
        operation.nextSequence = this.low | 0;
        return;
      case Slot.expectedAversion:
        operation.expectedAversion = this.low | 0;
        return;
      case Slot.expectedCzxid:
        operation.expectedCzxid = this.signed();
        return;
      case Slot.asOwner:
        operation.asOwner = truth;
        return;
      case Slot.ephemeralOnly:
        operation.ephemeralOnly = truth;
        return;
      case Slot.forRecipe:
        operation.forRecipe = truth;
        return;
      case Slot.breakLocks:
        operation.breakLocks = truth;
        return;
      case Slot.maxDepth:
        operation.maxDepth = this.low | 0;
        return;
      default:
    }
  }

  private multi(shapes: readonly (PartShape | undefined)[]): number {
    const end = this.end;
    let result: number = ErrorCode.OK;
    while (this.position < end) {
      const tag = this.tag();
      if (this.failed) {
        return ErrorCode.MARSHALLINGERROR;
      }
      if (tag === ((1 << 3) | WIRE_BYTES)) {
        const length = this.length();
        if (this.failed) {
          return ErrorCode.MARSHALLINGERROR;
        }
        this.end = this.position + length;
        const code = this.part(shapes);
        if (code === ErrorCode.MARSHALLINGERROR) {
          return code;
        }
        if (code !== ErrorCode.OK) {
          result = code;
        }
        this.position = this.end;
        this.end = end;
      } else {
        this.skipValue(tag & 7);
        if (this.failed) {
          return ErrorCode.MARSHALLINGERROR;
        }
      }
    }
    return result;
  }

  /** Decodes one MultiPart or MultiReadPart. The last field of the oneof wins, as protobuf specifies. */
  private part(shapes: readonly (PartShape | undefined)[]): number {
    let part = this.parts[this.partCount];
    if (part === undefined) {
      part = new Operation();
      this.parts.push(part);
    }
    part.reset(0);
    const end = this.end;
    while (this.position < end) {
      const tag = this.tag();
      const known = (tag & 7) === WIRE_BYTES ? shapes[tag >>> 3] : undefined;
      if (this.failed || known === undefined) {
        if (!this.failed) {
          this.skipValue(tag & 7);
        }
        if (this.failed) {
          return ErrorCode.MARSHALLINGERROR;
        }
        continue;
      }
      const length = this.length();
      if (this.failed) {
        return ErrorCode.MARSHALLINGERROR;
      }
      this.end = this.position + length;
      part.reset(known.field);
      if (this.fields(part, known.shape) !== ErrorCode.OK) {
        return ErrorCode.MARSHALLINGERROR;
      }
      this.end = end;
    }
    this.partCount += 1;
    return part.field === 0 ? ErrorCode.UNIMPLEMENTED : ErrorCode.OK;
  }

  /** Returns the last varint as an int64. Any value below -1 is returned as -2. */
  private signed(): number {
    if (this.high < 0x80000000) return this.high * 0x100000000 + this.low;
    return this.high === 0xffffffff && this.low === 0xffffffff ? -1 : -2;
  }

  private tag(): number {
    const byte = this.position < this.end ? (this.buffer[this.position] ?? 0) : 0x80;
    if (byte < 0x80 && byte >= 8) {
      this.position += 1;
      return byte;
    }
    this.varint();
    if (this.high !== 0 || this.low >>> 3 === 0) {
      this.failed = true;
    }
    return this.low;
  }

  /** Reads a length prefix, which must fit in the remaining bytes. */
  private length(): number {
    this.varint();
    if (this.high !== 0 || this.low > this.end - this.position) {
      this.failed = true;
    }
    return this.failed ? 0 : this.low;
  }

  private varint(): void {
    let low = 0;
    let high = 0;
    for (let i = 0; i < 10; i += 1) {
      if (this.position >= this.end) {
        break;
      }
      const byte = this.buffer[this.position++] ?? 0;
      const bits = byte & 0x7f;
      if (i < 4) {
        low |= bits << (i * 7);
      } else if (i === 4) {
        low |= bits << 28;
        high = bits >>> 4;
      } else {
        high |= bits << (i * 7 - 32);
      }
      if (byte < 0x80) {
        this.low = low >>> 0;
        this.high = high >>> 0;
        return;
      }
    }
    this.low = 0;
    this.high = 0;
    this.failed = true;
  }

  private skipValue(wire: number): void {
    if (wire === WIRE_VARINT) {
      this.varint();
    } else if (wire === WIRE_BYTES) {
      const length = this.length();
      this.position += length;
    } else if (wire === WIRE_FIXED64 || wire === WIRE_FIXED32) {
      this.position += wire === WIRE_FIXED64 ? 8 : 4;
      if (this.position > this.end) {
        this.failed = true;
      }
    } else {
      this.failed = true;
    }
  }
}
