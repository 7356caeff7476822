import type { ChangeRecord, EventTypeNumber, ReadCaller, Tree } from '@grove/tree';
import { ByteWriter, encodeCursor, pooledCopy, writeWatchEvent, type EncodedEventDetails, type SessionResponseBuilder } from '@grove/wire';
import { detailsBytes } from './event-details';
import { laterAclsOf, valueVisibility, visibleDetails } from './event-visibility';

/** Larger values go straight into each recipient's frame, because a shared copy would block the event loop for longer than it saves. */
const SHARED_VALUE_BYTES_MAX = 256 * 1024;

const scratch = new ByteWriter(256);

/** A watch event that its recipients share, with its encoding unless it is large. They must copy the bytes to keep them. */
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

  get hasData(): boolean {
    return this.details?.data !== undefined;
  }

  appendTo(frame: SessionResponseBuilder, hasCursor: boolean): void {
    if (this.isLarge) frame.event(this.type, this.path, this.change.zxid, this.detailsWith(hasCursor));
    else frame.encodedEvent(this.encoded(hasCursor));
  }

  /** Returns the event as a WatchEvent message. */
  encoded(hasCursor: boolean): Uint8Array {
    return hasCursor ? (this.withCursor ??= this.encode(true)) : (this.withoutCursor ??= this.encode(false));
  }

  private get isLarge(): boolean {
    return this.valueBytes > SHARED_VALUE_BYTES_MAX;
  }

  private detailsWith(hasCursor: boolean): EncodedEventDetails | undefined {
    return hasCursor ? { ...this.details, cursor: encodeCursor(this.change.zxid, this.change.ordinal) } : this.details;
  }

  private encode(hasCursor: boolean): Uint8Array {
    // The scratch buffer never shrinks, so a large event gets a buffer of its own.
    const writer = this.isLarge ? new ByteWriter() : scratch;
    writer.reset();
    writeWatchEvent(writer, this.type, this.path, this.change.zxid, this.detailsWith(hasCursor));
    return this.isLarge ? writer.view() : pooledCopy(writer.view());
  }
}

/**
 * The events of the change at one position of the history. Recipients share an event if they requested the same values, and the access
 * policy shows them the same part of the znode. An instance refers to the tree's memory, so it must not be kept beyond the current tick.
 */
export class SharedEvents {
  private readonly variants = new Map<number, SharedEvent>();
  private laterAcls: readonly number[] | null | undefined;

  constructor(
    private readonly tree: Tree,
    private readonly position: number,
    readonly change: ChangeRecord,
  ) {}

  /** Returns the event for a reader that `mayReceive` it. Within one change, `type` determines `path`. */
  eventFor(reader: ReadCaller, type: EventTypeNumber, path: string, requestedValues: number): SharedEvent {
    const { tree, change } = this;
    if (requestedValues !== 0 && this.laterAcls === undefined) this.laterAcls = laterAclsOf(tree, this.position, change);
    const visibility = requestedValues === 0 ? 0 : valueVisibility(tree, reader, change, this.laterAcls ?? null);
    const key = (visibility << 16) | (requestedValues << 8) | type;
    let event = this.variants.get(key);
    if (event === undefined) {
      event = new SharedEvent(change, type, path, visibleDetails(tree, reader, this.position, change, type, requestedValues));
      this.variants.set(key, event);
    }
    return event;
  }
}
