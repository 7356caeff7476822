import { close, constants, fdatasync, fsync, ftruncate, open, read, write } from 'node:fs';
import { dirname } from 'node:path';
import { crc32c, type TailMarkerFile } from '@grove/storage';
import { syncDirectory } from './sync-directory';

/**
 * The tail marker file records the end of the log. It has two slots on separate pages, so that a torn write damages only one slot. Slot
 * layout, little-endian: magic "GRVS" (4 bytes), counter (8), length (4), content, and a CRC32C of the preceding bytes (4).
 */
const SLOT_BYTES = 4096;
const FILE_BYTES = 2 * SLOT_BYTES;
const MAGIC = 0x53565247;
const HEADER_BYTES = 16;
export const TAIL_MARKER_CONTENT_BYTES_MAX = SLOT_BYTES - HEADER_BYTES - 4;

type Slot = 0 | 1;
type Done = (error: Error | null) => void;

interface QueuedWrite {
  readonly content: Uint8Array;
  readonly sync: boolean;
  readonly done: Done;
}

function encodeSlot(counter: number, content: Uint8Array): Buffer {
  const bytes = Buffer.alloc(HEADER_BYTES + content.length + 4);
  bytes.writeUInt32LE(MAGIC, 0);
  bytes.writeBigUInt64LE(BigInt(counter), 4);
  bytes.writeUInt32LE(content.length, 12);
  bytes.set(content, HEADER_BYTES);
  bytes.writeUInt32LE(crc32c(bytes, 0, HEADER_BYTES + content.length), HEADER_BYTES + content.length);
  return bytes;
}

function decodeSlot(bytes: Buffer): { readonly counter: number; readonly content: Uint8Array } | null {
  if (bytes.length < HEADER_BYTES + 4 || bytes.readUInt32LE(0) !== MAGIC) return null;
  const end = HEADER_BYTES + bytes.readUInt32LE(12);
  if (end + 4 > bytes.length || crc32c(bytes, 0, end) !== bytes.readUInt32LE(end)) return null;
  return { counter: Number(bytes.readBigUInt64LE(4)), content: new Uint8Array(bytes.subarray(HEADER_BYTES, end)) };
}

/** Opens the tail marker file (which records the end of the log), or creates it with two empty slots, and syncs its directory. */
export function openTailMarkerFile(path: string, done: (error: Error | null, file: FileTailMarker | null) => void): void {
  open(path, constants.O_RDWR | constants.O_CREAT, 0o600, (openError, fd) => {
    if (openError !== null) return done(openError, null);
    const fail = (error: Error): void => close(fd, () => done(error, null));
    // Extend the file to its full size now, so that later syncs do not have to update the file size.
    ftruncate(fd, FILE_BYTES, (sizeError) => {
      if (sizeError !== null) return fail(sizeError);
      // This fsync also flushes any writes that a killed process left in the page cache, so the content that is read next is durable.
      fsync(fd, (syncError) => {
        if (syncError !== null) return fail(syncError);
        syncDirectory(dirname(path), (directoryError) => {
          if (directoryError !== null) return fail(directoryError);
          readSlots(fd, (readError, slots) => {
            if (readError !== null || slots === null) return fail(readError ?? new Error('failed to read the tail marker slots'));
            done(null, new FileTailMarker(fd, slots));
          });
        });
      });
    });
  });
}

interface Slots {
  readonly newest: Slot | null;
  readonly counter: number;
  readonly content: Uint8Array | null;
}

function readSlots(fd: number, done: (error: Error | null, slots: Slots | null) => void): void {
  const bytes = Buffer.alloc(FILE_BYTES);
  read(fd, bytes, 0, FILE_BYTES, 0, (error, count) => {
    if (error !== null) return done(error, null);
    const first = decodeSlot(bytes.subarray(0, Math.min(count, SLOT_BYTES)));
    const second = decodeSlot(bytes.subarray(SLOT_BYTES, Math.max(count, SLOT_BYTES)));
    if (first !== null && (second === null || first.counter > second.counter)) return done(null, { newest: 0, ...first });
    if (second !== null) return done(null, { newest: 1, ...second });
    done(null, { newest: null, counter: 0, content: null });
  });
}

/**
 * Stores the tail marker (a record of where the log ends) in a file with two slots. Each write goes to the slot that does not hold the last
 * synced content, so a failed write cannot destroy that content. After the first error, all calls fail.
 */
export class FileTailMarker implements TailMarkerFile {
  private content: Uint8Array | null;
  private counter: number;
  private syncedSlot: Slot;
  private readonly queue: QueuedWrite[] = [];
  private failure: Error | null = null;
  private closing: Done | null = null;

  constructor(
    private readonly fd: number,
    slots: Slots,
  ) {
    this.content = slots.content;
    this.counter = slots.counter;
    this.syncedSlot = slots.newest ?? 1;
  }

  read(done: (error: Error | null, content: Uint8Array | null) => void): void {
    process.nextTick(done, this.failure, this.failure === null ? this.content : null);
  }

  write(content: Uint8Array, sync: boolean, done: Done): void {
    if (content.length > TAIL_MARKER_CONTENT_BYTES_MAX) throw new RangeError(`the tail marker is too large: ${content.length} bytes`);
    if (this.failure !== null) return process.nextTick(done, this.failure);
    this.queue.push({ content, sync, done });
    if (this.queue.length === 1) this.writeHead();
  }

  /** Closes the file after pending writes complete. */
  close(done: Done): void {
    if (this.failure !== null) return process.nextTick(done, this.failure);
    this.closing = done;
    if (this.queue.length === 0) this.closeNow(done);
  }

  private writeHead(): void {
    const head = this.queue[0];
    if (head === undefined) return;
    const slot: Slot = this.syncedSlot === 0 ? 1 : 0;
    this.counter += 1;
    const bytes = encodeSlot(this.counter, head.content);
    write(this.fd, bytes, 0, bytes.length, slot * SLOT_BYTES, (error, written) => {
      if (error !== null) return this.fail(error);
      if (written !== bytes.length) return this.fail(new Error(`short write to the tail marker file: ${written} of ${bytes.length} bytes`));
      if (!head.sync) return this.headDone(head);
      fdatasync(this.fd, (syncError) => {
        if (syncError !== null) return this.fail(syncError);
        this.syncedSlot = slot;
        this.headDone(head);
      });
    });
  }

  private headDone(head: QueuedWrite): void {
    this.content = head.content;
    this.queue.shift();
    this.writeHead();
    head.done(null);
    if (this.queue.length === 0 && this.closing !== null) this.closeNow(this.closing);
  }

  private closeNow(done: Done): void {
    this.closing = null;
    this.failure = new Error('the tail marker file is closed');
    close(this.fd, (error) => done(error ?? null));
  }

  private fail(error: Error): void {
    this.failure = error;
    for (const { done } of this.queue.splice(0)) done(error);
    if (this.closing !== null) this.closing(error);
  }
}
