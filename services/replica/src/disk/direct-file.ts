import { close, constants, open, write } from 'node:fs';

/** The compiler knows WebAssembly only from the browser's types. */
declare const WebAssembly: { readonly Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer } };

/**
 * A second way into a file for synced writes of whole pages, past the page cache (O_DIRECT), which halves the kernel's work for each. Not every
 * file system has it, so the caller keeps the ordinary way.
 */
export class DirectFile {
  private isRefused = false;

  private constructor(
    private readonly fd: number,
    private readonly aligned: Uint8Array,
  ) {}

  /** Null where the system has no such writes. */
  static open(path: string, done: (file: DirectFile | null) => void): void {
    const aligned = alignedMemory();
    if (aligned === null) return process.nextTick(done, null);
    const { O_RDWR, O_DSYNC, O_DIRECT } = constants;
    open(path, O_RDWR | O_DSYNC | O_DIRECT, (error, fd) => done(error === null ? new DirectFile(fd, aligned) : null));
  }

  takes(pages: Uint8Array): boolean {
    return !this.isRefused && pages.length <= this.aligned.length;
  }

  /** One at a time. Without an error and without `isWritten`, the pages are to be written the ordinary way. */
  write(pages: Uint8Array, offset: number, done: (error: Error | null, isWritten: boolean) => void): void {
    this.aligned.set(pages);
    write(this.fd, this.aligned, 0, pages.length, offset, (error, count) => {
      // The device's blocks are larger than a page, or the file system lets such a file be opened but not written.
      this.isRefused = error?.code === 'EINVAL';
      done(this.isRefused ? null : error, error === null && count === pages.length);
    });
  }

  close(done: (error: Error | null) => void): void {
    close(this.fd, (error) => done(error ?? null));
  }
}

/** 64 KiB that begin at a page, as O_DIRECT demands. Only WebAssembly's memory is sure to. */
function alignedMemory(): Uint8Array | null {
  try {
    return new Uint8Array(new WebAssembly.Memory({ initial: 1, maximum: 1 }).buffer);
  } catch {
    // Node runs without WebAssembly, or the address space is limited.
    return null;
  }
}
