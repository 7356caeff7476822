/** Measures the log in entries. A `skip` block counts as one entry, unless it has been compacted away. */
export interface LogDistances {
  /** Returns the number of entries after index `from`, up to and including index `to`. Returns 0 if `to` is not above `from`. */
  entriesBetween(from: number, to: number): number;
  /** Returns the index that lies `entries` entries before `index`. The result may be negative. */
  indexBefore(index: number, entries: number): number;
}

interface Range {
  readonly firstIndex: number;
  readonly lastIndex: number;
}

/** The index ranges of a log's `skip` blocks, in order. A log has very few of them. */
export class SkippedRanges implements LogDistances {
  private ranges: readonly Range[] = [];

  add({ firstIndex, lastIndex }: Range): void {
    this.ranges = [...this.ranges, { firstIndex, lastIndex }];
  }

  /** Keeps only the ranges that lie after index `from`, up to and including index `to`. */
  retain(from: number, to: number): void {
    this.ranges = this.ranges.filter(({ firstIndex, lastIndex }) => firstIndex > from && lastIndex <= to);
  }

  entriesBetween(from: number, to: number): number {
    let entries = Math.max(0, to - from);
    for (const { firstIndex, lastIndex } of this.ranges) entries -= Math.max(0, Math.min(to, lastIndex) - Math.max(from, firstIndex));
    return entries;
  }

  indexBefore(index: number, entries: number): number {
    let result = index - entries;
    for (const { firstIndex, lastIndex } of this.ranges.toReversed()) {
      if (firstIndex <= index && result < lastIndex) result -= Math.min(index, lastIndex) - firstIndex;
    }
    return result;
  }
}
