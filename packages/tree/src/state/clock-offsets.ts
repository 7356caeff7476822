import type { RecordReader, RecordWriter } from '../memory/record-codec';
import type { ItemHasher } from './digest';

/**
 * Maximum number of past periods (zxid ranges with the same clock offset) to keep. If there are more, the two oldest periods are merged.
 */
export const OFFSET_PERIODS_MAX = 1_024;

interface Period {
  /** The first zxid after the period. */
  readonly endZxid: number;
  offsetMs: number;
}

/**
 * Tracks the offset between znode timestamps and the log's internal clock: the current offset, and the offset before each correction of the
 * system clock. The offsets convert a znode's stored timestamp to the current time scale, so a clock correction does not modify any znode
 * or change its age. The offsets are replicated state. Below feature level 4, there are no offsets.
 */
export class ClockOffsets {
  currentMs = 0;
  /** The past periods and their clock offsets, oldest first. */
  private readonly periods: Period[] = [];

  /** Sets the offset for entries from `zxid` on. */
  set(zxid: number, offsetMs: number): void {
    if (offsetMs === this.currentMs) return;
    const { periods } = this;
    periods.push({ endZxid: zxid, offsetMs: this.currentMs });
    this.currentMs = offsetMs;
    const [oldest, next] = periods;
    if (periods.length <= OFFSET_PERIODS_MAX || oldest === undefined || next === undefined) return;
    // When merging two periods, keep the smaller offset, which makes znodes appear younger. TTL znodes may then expire late, but never
    // early.
    next.offsetMs = Math.min(next.offsetMs, oldest.offsetMs);
    periods.shift();
  }

  /** Returns the milliseconds to add to a timestamp written at `zxid` to make it comparable with the current time. */
  shiftSince(zxid: number): number {
    const { periods } = this;
    let low = 0;
    let high = periods.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((periods[middle]?.endZxid ?? 0) <= zxid) low = middle + 1;
      else high = middle;
    }
    return this.currentMs - (periods[low]?.offsetMs ?? this.currentMs);
  }

  /**
   * Adds the offsets to the hash. Adds nothing if the clock was never corrected, so that the state checksum matches that of earlier
   * releases.
   */
  hashInto(hasher: ItemHasher): void {
    if (this.periods.length === 0) return;
    hasher.number(this.currentMs);
    for (const { endZxid, offsetMs } of this.periods) {
      hasher.number(endZxid);
      hasher.number(offsetMs);
    }
  }

  write(out: RecordWriter): void {
    writeSigned(out, this.currentMs);
    out.varint(this.periods.length);
    for (const { endZxid, offsetMs } of this.periods) {
      out.varint(endZxid);
      writeSigned(out, offsetMs);
    }
  }

  read(reader: RecordReader): void {
    this.currentMs = readSigned(reader);
    for (let count = reader.varint(); count > 0; count -= 1) this.periods.push({ endZxid: reader.varint(), offsetMs: readSigned(reader) });
  }
}

function writeSigned(out: RecordWriter, value: number): void {
  out.byte(value < 0 ? 1 : 0);
  out.varint(Math.abs(value));
}

function readSigned(reader: RecordReader): number {
  return reader.byte() === 0 ? reader.varint() : -reader.varint();
}
