import { finalMix } from './final-mix';

/**
 * Scans a path's UTF-8 bytes in one pass, without creating a string. The scan validates the path by ZooKeeper's rules, finds the end of the
 * parent path, and hashes both the path and its parent.
 *
 * Characters above U+FFFF are rejected, because ZooKeeper sees them as surrogate pairs, which it forbids.
 */

// Cache the function in a local constant, because global lookups are slow in Jest's sandbox.
const { imul } = Math;

const SLASH = 0x2f;
const DOT = 0x2e;
const FIRST_BASIS = 0x811c9dc5 | 0;
const SECOND_BASIS = 0x2f0b4c47;
const FIRST_FACTOR = 0x01000193;
const SECOND_FACTOR = 0x27d4eb2f;

export class PathScan {
  /** Hash used by the path index. */
  hash = 0;
  /** A second, independent hash of the path. The two hashes together represent the path in the state checksum (digest). */
  hashSecond = 0;
  /** Hash of the parent path, as used by the path index. Meaningless if the parent is the root. */
  parentHash = 0;
  /** Position of the last slash. The parent path is [start, parentEnd), which is empty if the parent is the root. */
  parentEnd = 0;

  private first = 0;
  private second = 0;
  /** Hash state just before the last slash. */
  private parentFirst = FIRST_BASIS;
  private parentSecond = SECOND_BASIS;

  /**
   * Returns false if the path is invalid. With `sequential`, the last component may be empty, `.` or `..`, because a sequence number will
   * be appended.
   */
  scan(bytes: Uint8Array, start: number, end: number, sequential: boolean): boolean {
    if (end <= start || bytes[start] !== SLASH) {
      return false;
    }
    return this.scanFrom(start, bytes, start, end, FIRST_BASIS, SECOND_BASIS, sequential);
  }

  /**
   * Like `scan`, but skips the parent path. The caller must have checked that the path starts with the parent of the last successfully
   * scanned path (`parentLength` bytes), followed by a slash.
   */
  scanSibling(bytes: Uint8Array, start: number, end: number, parentLength: number): boolean {
    return this.scanFrom(start + parentLength, bytes, start, end, this.parentFirst, this.parentSecond, false);
  }

  /** Scans from the slash at `from`, given the hash state of the preceding bytes. */
  private scanFrom(
    from: number,
    bytes: Uint8Array,
    start: number,
    end: number,
    firstBefore: number,
    secondBefore: number,
    sequential: boolean,
  ): boolean {
    let first = firstBefore;
    let second = secondBefore;
    let parentFirst = first;
    let parentSecond = second;
    let slash = from;
    for (let i = from; i < end; i += 1) {
      const byte = bytes[i] ?? 0;
      if (byte === SLASH) {
        if (i > from) {
          if (isBadComponent(bytes, slash + 1, i)) {
            return false;
          }
          slash = i;
          parentFirst = first;
          parentSecond = second;
        }
      } else if (byte < 0x20 || byte >= 0x7f) {
        const next = skipAllowedCharacter(bytes, i, end);
        if (next < 0) {
          return false;
        }
        // Hash all bytes of the multi-byte character except its last byte, which is hashed after the loop.
        for (; i < next - 1; i += 1) {
          const part = bytes[i] ?? 0;
          first = imul(first ^ part, FIRST_FACTOR);
          second = imul(((second << 5) | (second >>> 27)) ^ part, SECOND_FACTOR);
        }
        const last = bytes[i] ?? 0;
        first = imul(first ^ last, FIRST_FACTOR);
        second = imul(((second << 5) | (second >>> 27)) ^ last, SECOND_FACTOR);
        continue;
      }
      first = imul(first ^ byte, FIRST_FACTOR);
      second = imul(((second << 5) | (second >>> 27)) ^ byte, SECOND_FACTOR);
    }
    if (!sequential && end - start > 1 && isBadComponent(bytes, slash + 1, end)) {
      return false;
    }
    this.first = first;
    this.second = second;
    this.parentFirst = parentFirst;
    this.parentSecond = parentSecond;
    this.hash = finalMix(first);
    this.hashSecond = finalMix(second);
    this.parentHash = finalMix(parentFirst);
    this.parentEnd = slash;
    return true;
  }

  /** Extends the hashes of the scanned path with more bytes, such as a sequence number. */
  extend(bytes: Uint8Array, start: number, end: number): void {
    for (let i = start; i < end; i += 1) {
      const byte = bytes[i] ?? 0;
      this.first = imul(this.first ^ byte, FIRST_FACTOR);
      this.second = imul(((this.second << 5) | (this.second >>> 27)) ^ byte, SECOND_FACTOR);
    }
    this.hash = finalMix(this.first);
    this.hashSecond = finalMix(this.second);
  }
}

/** Returns true for an empty component, `.` or `..`. */
function isBadComponent(bytes: Uint8Array, start: number, end: number): boolean {
  const length = end - start;
  return length === 0 || (length <= 2 && bytes[start] === DOT && (length === 1 || bytes[start + 1] === DOT));
}

/** Returns the end of the two- or three-byte character at `i`, or -1 if it is forbidden or not valid UTF-8. */
function skipAllowedCharacter(bytes: Uint8Array, i: number, end: number): number {
  const lead = bytes[i] ?? 0;
  if (lead >= 0xc2 && lead < 0xe0 && i + 2 <= end) {
    const next = bytes[i + 1] ?? 0;
    const point = ((lead & 0x1f) << 6) | (next & 0x3f);
    return (next & 0xc0) === 0x80 && point > 0x9f ? i + 2 : -1;
  }
  if (lead >= 0xe0 && lead < 0xf0 && i + 3 <= end) {
    const second = bytes[i + 1] ?? 0;
    const third = bytes[i + 2] ?? 0;
    const point = ((lead & 0x0f) << 12) | ((second & 0x3f) << 6) | (third & 0x3f);
    const wellFormed = (second & 0xc0) === 0x80 && (third & 0xc0) === 0x80 && point >= 0x800;
    return wellFormed && (point < 0xd800 || point > 0xf8ff) && point < 0xfff0 ? i + 3 : -1;
  }
  return -1;
}
