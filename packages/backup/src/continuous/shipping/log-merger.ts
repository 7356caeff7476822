import { ENCRYPTED_SUFFIX, logObject, type LogObject } from '../format/object-names';
import type { Timeline } from '../format/timeline';
import { deleteCovered } from './retention';

/** A merged object ends at either limit. The size is uncompressed, and bounds the shipper's memory. */
const PARTS_MAX = 300;
const BYTES_MAX = 4 * 1024 * 1024;
/** A larger object is not worth a second upload. */
const PART_BYTES_MAX = 256 * 1024;

interface Part {
  readonly object: LogObject;
  readonly blocks: readonly Uint8Array[];
}

/**
 * Replaces consecutive small log objects with one. It keeps their blocks in memory, because a replica cannot decrypt what it has stored.
 * See "Merging" in DESIGN.md.
 */
export class LogMerger {
  private parts: Part[] = [];
  private bytes = 0;
  private isMerging = false;

  constructor(
    private readonly timeline: Timeline,
    private readonly onFailure: (error: unknown) => void,
  ) {}

  /** Called after a log object was stored. */
  add(object: LogObject, blocks: readonly Uint8Array[], bytes: number): void {
    if (bytes > PART_BYTES_MAX || this.parts.at(-1)?.object.index !== object.firstIndex - 1) this.merge();
    if (bytes > PART_BYTES_MAX) return;
    this.parts.push({ object, blocks });
    this.bytes += bytes;
    if (this.parts.length >= PARTS_MAX || this.bytes >= BYTES_MAX) this.merge();
  }

  /** Merges the objects added so far, in the background. They stay as they are if the previous merge is still running. */
  merge(): void {
    const { parts, timeline } = this;
    const [first, last] = [parts[0]?.object, parts.at(-1)?.object];
    this.parts = [];
    this.bytes = 0;
    if (first === undefined || last === undefined || first === last || this.isMerging) return;
    this.isMerging = true;
    const merged = logObject({ ...last, firstIndex: first.firstIndex }, last.key.endsWith(ENCRYPTED_SUFFIX));
    const blocks = parts.flatMap((part) => part.blocks);
    void timeline
      .writeLog(merged, blocks)
      .then(() => deleteCovered(timeline, first.firstIndex - 1))
      .catch(this.onFailure)
      .finally(() => (this.isMerging = false));
  }
}
