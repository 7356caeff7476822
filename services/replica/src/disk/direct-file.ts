import { close, constants, open, write } from 'node:fs';

/** Declared here because TypeScript defines WebAssembly only in the browser's type libraries. */
declare const WebAssembly: { readonly Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer } };

/**
 * A second descriptor for an open file, used for synced page-aligned writes that bypass the page cache (O_DIRECT). Direct I/O halves the
 * kernel's work per write. Some file systems do not support it, so callers need a buffered fallback.
 */
export class DirectFile {
  private isUnsupported = false;

  private constructor(
    private readonly fd: number,
    private readonly aligned: Uint8Array,
  ) {}

  /** Opens the file for direct I/O. Passes null to `done` if direct I/O is not supported. */
  static open(path: string, done: (file: DirectFile | null) => void): void {
    const aligned = alignedMemory();
    if (aligned === null) return process.nextTick(done, null);
    const { O_RDWR, O_DSYNC, O_DIRECT } = constants;
    open(path, O_RDWR | O_DSYNC | O_DIRECT, (error, fd) => done(error === null ? new DirectFile(fd, aligned) : null));
  }

  canWrite(pages: Uint8Array): boolean {
    return !this.isUnsupported && pages.length <= this.aligned.length;
  }

  /**
   * Writes pages. Calls must not overlap. If `done` receives no error but `isWritten` is false, the caller must fall back to a buffered
   * write.
   */
  write(pages: Uint8Array, offset: number, done: (error: Error | null, isWritten: boolean) => void): void {
    this.aligned.set(pages);
    write(this.fd, this.aligned, 0, pages.length, offset, (error, count) => {
      // EINVAL means that the device's block size exceeds a page, or that the file system accepts O_DIRECT on open but rejects direct
      // writes.
      this.isUnsupported = error?.code === 'EINVAL';
      done(this.isUnsupported ? null : error, error === null && count === pages.length);
    });
  }

  close(done: (error: Error | null) => void): void {
    close(this.fd, (error) => done(error ?? null));
  }
}

/**
 * Allocates 64 KiB of page-aligned memory, as O_DIRECT requires. WebAssembly memory is used because it is the only memory in Node.js that
 * is guaranteed to be page-aligned.
 */
function alignedMemory(): Uint8Array | null {
  try {
    return new Uint8Array(new WebAssembly.Memory({ initial: 1, maximum: 1 }).buffer);
  } catch {
    // The allocation fails if WebAssembly is disabled or the process's address space is limited.
    return null;
  }
}
