import { fstatSync, readSync } from 'node:fs';

/**
 * A RocksDB file, as a sequence of pages that can be decoded independently. The decoders verify no checksums and skip what they cannot
 * parse, because every log block is verified by its own chain value.
 */
export interface PagedFile {
  readonly pages: number;
  /** Returns the values whose records begin in a page, in file order. */
  valuesIn(page: number): Uint8Array[];
}

/** The input of a decoder. */
export interface FileBytes {
  /** The size when the file was opened. */
  readonly size: number;
  /** Reads up to `length` bytes. The result is shorter at the end of the file. */
  read(position: number, length: number): Buffer;
}

export function bytesOfFile(fd: number): FileBytes {
  return {
    size: fstatSync(fd).size,
    read(position, length) {
      const bytes = Buffer.allocUnsafeSlow(length);
      return bytes.subarray(0, readSync(fd, bytes, 0, length, position));
    },
  };
}

/** Reads RocksDB's variable-length encodings. Past the end of the input, integers are 0 and byte strings are cut short. */
export class FieldReader {
  constructor(
    private readonly bytes: Uint8Array,
    private at = 0,
  ) {}

  get isAtEnd(): boolean {
    return this.at >= this.bytes.length;
  }

  byte(): number {
    return this.bytes[this.at++] ?? 0;
  }

  varint(): number {
    let value = 0;
    for (let scale = 1; scale < Number.MAX_SAFE_INTEGER; scale *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) break;
    }
    return value;
  }

  skip(length: number): void {
    this.at += length;
  }

  take(length: number): Uint8Array {
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }
}
