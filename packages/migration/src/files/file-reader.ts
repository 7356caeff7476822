import { FileChangedError } from '../migration-error';
import type { ServerFile, ServerFiles } from '../server-files';

/** The most that one call of `ServerFiles.read` asks for. */
export const READ_BYTES_MAX = 4 * 1024 * 1024;
/** The limit for one transaction or znode. It keeps a corrupted length from filling the memory. */
export const RECORD_BYTES_MAX = 256 * 1024 * 1024;

/** Reads a server's files for one operation, which a signal can abort even while the server does not respond. */
export class FileReader {
  constructor(
    private readonly files: ServerFiles,
    private readonly signal: AbortSignal | undefined,
  ) {}

  locate(name: string): string {
    return this.files.locate(name);
  }

  list(): Promise<readonly ServerFile[]> {
    return this.abortable(() => this.files.list());
  }

  /** Reads a file that has been listed. Returns fewer than `length` bytes only at the end of the file. */
  async read(name: string, offset: number, length: number): Promise<Buffer> {
    const pieces: Uint8Array[] = [];
    for (let done = 0; done < length; done += READ_BYTES_MAX) {
      const chunkBytes = Math.min(READ_BYTES_MAX, length - done);
      const piece = await this.abortable(() => this.files.read(name, offset + done, chunkBytes));
      if (piece === null) throw new FileChangedError(this.locate(name));
      if (chunkBytes === length) return Buffer.from(piece.buffer, piece.byteOffset, piece.length);
      pieces.push(piece);
      if (piece.length < chunkBytes) break;
    }
    return Buffer.concat(pieces);
  }

  private async abortable<T>(call: () => Promise<T>): Promise<T> {
    const { signal } = this;
    if (signal === undefined) return call();
    signal.throwIfAborted();
    const { promise: aborted, reject } = Promise.withResolvers<never>();
    const abort = (): void => reject(signal.reason);
    signal.addEventListener('abort', abort);
    try {
      return await Promise.race([call(), aborted]);
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }
}
