import type { ChangeRecord, EventTypeNumber, ReadCaller, TreeApi } from '@grove/tree';
import { ByteWriter, encodeCursor, pooledCopy, writeWatchEvent } from '@grove/wire';
import type { EncodedEventDetails } from '@grove/wire';
import { detailsBytes } from './event-details';
import { visibleDetails } from './event-visibility';

const writer = new ByteWriter(256);

/** A watch event that is encoded once for all of its recipients. They must copy the bytes to keep them. */
export class SharedEvent {
  /** The size of the event's values, in bytes. */
  readonly valueBytes: number;
  private withCursor: Uint8Array | null = null;
  private withoutCursor: Uint8Array | null = null;

  constructor(
    readonly change: ChangeRecord,
    private readonly type: EventTypeNumber,
    readonly path: string,
    private readonly details: EncodedEventDetails | undefined,
  ) {
    this.valueBytes = detailsBytes(details);
  }

  /** Returns the event as a WatchEvent message. */
  encoded(hasCursor: boolean): Uint8Array {
    if (!hasCursor) return (this.withoutCursor ??= this.encode(this.details));
    return (this.withCursor ??= this.encode({ ...this.details, cursor: encodeCursor(this.change.zxid, this.change.ordinal) }));
  }

  private encode(details: EncodedEventDetails | undefined): Uint8Array {
    writer.reset();
    writeWatchEvent(writer, this.type, this.path, this.change.zxid, details);
    return pooledCopy(writer.view());
  }
}

/**
 * The events of the change at one position of the history. Recipients share an event if they requested the same values, and the access
 * policy shows them the same part of the znode. An instance refers to the tree's memory, so it must not be kept beyond the current tick.
 */
export class SharedEvents {
  private readonly variants = new Map<number, SharedEvent>();

  constructor(
    private readonly tree: TreeApi,
    private readonly position: number,
    readonly change: ChangeRecord,
  ) {}

  /** Returns the event for a reader that `mayReceive` it. Within one change, `type` determines `path`. */
  eventFor(reader: ReadCaller, type: EventTypeNumber, path: string, requestedValues: number): SharedEvent {
    const { tree, change } = this;
    const visibility = requestedValues === 0 ? 0 : tree.callers.visibilityOf(change.path, reader);
    const key = (visibility << 16) | (requestedValues << 8) | type;
    let event = this.variants.get(key);
    if (event === undefined) {
      event = new SharedEvent(change, type, path, visibleDetails(tree, reader, this.position, change, type, requestedValues));
      this.variants.set(key, event);
    }
    return event;
  }
}
