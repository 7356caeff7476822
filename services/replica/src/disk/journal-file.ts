import { close, constants, fsync, open, read, write } from 'node:fs';
import { dirname } from 'node:path';
import { JOURNAL_PAGE_BYTES, type JournalFile } from '@grove/storage';
import { DirectFile } from './direct-file';
import { syncDirectory } from './sync-directory';

type Done = (error: Error | null) => void;

/**
 * Size of the journal (a fixed-size write-ahead file in front of the log store), in pages. If each log write is a few kilobytes, the log
 * store needs a sync only once per thousand writes. A journal file shorter than this size is treated as truncated.
 */
export const JOURNAL_PAGES = 1024;

/**
 * Whether this platform supports the journal (the log's write-ahead file). The journal relies on O_DSYNC writes being durable. On platforms
 * other than Linux, such writes may reach only the disk's volatile cache.
 */
export const JOURNAL_IS_SUPPORTED = process.platform === 'linux';

/**
 * Opens or creates the journal (the log's write-ahead file). A new file is written in full, so later writes change no metadata and never
 * wait for the file system's own journal.
 */
export function openJournalFile(path: string, pages: number, done: (error: Error | null, file: FileJournal | null) => void): void {
  const { O_RDWR, O_CREAT, O_DSYNC } = constants;
  open(path, O_RDWR | O_CREAT | O_DSYNC, 0o600, (openError, fd) => {
    if (openError !== null) return done(openError, null);
    const byteLength = pages * JOURNAL_PAGE_BYTES;
    const fail = (error: Error): void => close(fd, () => done(error, null));
    readFully(fd, byteLength, (readError, content, length) => {
      if (readError !== null) return fail(readError);
      const opened = (): void => DirectFile.open(path, (direct) => done(null, new FileJournal(fd, direct, content)));
      if (length === byteLength) return opened();
      // The file is new or truncated, so pad it with zeros, which are never a valid page. Durably clear the header first, because an intact
      // header would make the truncated content look valid.
      const from = Math.max(length, JOURNAL_PAGE_BYTES);
      content.fill(0, 0, JOURNAL_PAGE_BYTES);
      writeFully(fd, content.subarray(0, JOURNAL_PAGE_BYTES), 0, (headerError) => {
        if (headerError !== null) return fail(headerError);
        writeFully(fd, content.subarray(from), from, (writeError) => {
          if (writeError !== null) return fail(writeError);
          fsync(fd, (syncError) => {
            if (syncError !== null) return fail(syncError);
            syncDirectory(dirname(path), (directoryError) => {
              if (directoryError !== null) return fail(directoryError);
              opened();
            });
          });
        });
      });
    });
  });
}

/**
 * Reads `byteLength` bytes from the start of the file, padding the result with zeros if the file is shorter. Also reports how many bytes
 * were actually read.
 */
function readFully(fd: number, byteLength: number, done: (error: Error | null, content: Buffer, length: number) => void): void {
  const content = Buffer.alloc(byteLength);
  const from = (offset: number): void => {
    if (offset === byteLength) return done(null, content, offset);
    read(fd, content, offset, byteLength - offset, offset, (error, count) => {
      if (error !== null || count === 0) done(error, content, offset);
      else from(offset + count);
    });
  };
  from(0);
}

function writeFully(fd: number, bytes: Uint8Array, offset: number, done: Done): void {
  write(fd, bytes, 0, bytes.length, offset, (error, count) => {
    if (error !== null || count === bytes.length) return done(error);
    if (count === 0) return done(new Error('a journal write made no progress'));
    writeFully(fd, bytes.subarray(count), offset + count, done);
  });
}

/** The file-backed implementation of JournalFile, the log's write-ahead file. After the first error, all calls fail. */
export class FileJournal implements JournalFile {
  readonly byteLength: number;
  private failure: Error | null = null;

  constructor(
    private readonly fd: number,
    private readonly direct: DirectFile | null,
    /** The content of the file when it was opened. The first call to `read` returns this content and sets the field to null. */
    private content: Uint8Array | null,
  ) {
    this.byteLength = content?.length ?? 0;
  }

  read(done: (error: Error | null, content: Uint8Array) => void): void {
    const { content } = this;
    this.content = null;
    const error =
      this.failure ?? (content === null ? new Error('the journal has already been read; its content can be read only once') : null);
    process.nextTick(done, error, content ?? new Uint8Array(0));
  }

  write(pages: Uint8Array, offset: number, done: Done): void {
    if (this.failure !== null) return process.nextTick(done, this.failure);
    const end: Done = (error) => {
      this.failure ??= error;
      done(error);
    };
    if (this.direct?.canWrite(pages) !== true) return writeFully(this.fd, pages, offset, end);
    this.direct.write(pages, offset, (error, isWritten) => {
      if (error !== null || isWritten) end(error);
      else writeFully(this.fd, pages, offset, end);
    });
  }

  close(done: Done): void {
    if (this.failure !== null) return process.nextTick(done, this.failure);
    this.failure = new Error('the journal is closed');
    close(this.fd, (error) => {
      if (this.direct === null) done(error ?? null);
      else this.direct.close((directError) => done(error ?? directError));
    });
  }
}
