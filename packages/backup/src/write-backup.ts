import { promisify } from 'node:util';
import { constants, crc32, deflateRaw } from 'node:zlib';
import { CHUNK_HEAD_BYTES, ChunkKind, encodeBeginning, encodeChunkHead, encodeEnd, type BackupEnd } from './backup-format';
import type { BackupHeader } from './backup-header';
import { AtomicFile } from './atomic-file';

const deflate = promisify(deflateRaw);

/** Number of chunks compressed concurrently. Matches the default size of the libuv thread pool. */
const CHUNKS_AT_A_TIME = 4;
/** Chunks smaller than this are merged before they are written, because each chunk costs a thread pool task and a disk write. */
const CHUNK_BYTES_MIN = 256 * 1024;

/** `savedMs` defaults to the current time. */
type HeaderToWrite = Omit<BackupHeader, 'savedMs'> & { readonly savedMs?: number };

export interface WriteBackupOptions {
  /** If true, an existing file is overwritten. Otherwise an existing file causes a BackupError. */
  readonly replaces?: boolean;
  /** Called after each chunk with the totals so far: the number of uncompressed bytes, and the number of bytes written to the file. */
  readonly onProgress?: (bytes: number, fileBytes: number) => void;
}

export interface WrittenBackup extends BackupEnd {
  readonly fileBytes: number;
}

/** Writes a backup atomically, readable only by its owner. If `chunks` throws, the partial file is deleted and the error is rethrown. */
export async function writeBackup(
  file: string,
  header: HeaderToWrite,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  options: WriteBackupOptions = {},
): Promise<WrittenBackup> {
  const target = await AtomicFile.begin(file, options.replaces === true);
  try {
    const written = await streamBackup(target, header, chunks, options.onProgress);
    await target.finish();
    return written;
  } catch (error) {
    await target.discard();
    throw error;
  }
}

/**
 * Writes a backup sequentially to `target`. If an error occurs, the backup's closing line is not written, so `openBackup` rejects the
 * partial output.
 */
export async function streamBackup(
  target: { write(piece: Uint8Array): Promise<void> },
  header: HeaderToWrite,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  onProgress?: WriteBackupOptions['onProgress'],
): Promise<WrittenBackup> {
  let crc = 0;
  let fileBytes = 0;
  const write = async (pieces: readonly Uint8Array[]): Promise<void> => {
    for (const piece of pieces) {
      crc = crc32(piece, crc);
      fileBytes += piece.length;
      await target.write(piece);
    }
  };
  await write([encodeBeginning({ ...header, savedMs: header.savedMs ?? Date.now() })]);

  const packing: Promise<readonly Uint8Array[]>[] = [];
  let count = 0;
  let bytes = 0;
  const writeNext = async (): Promise<void> => {
    await write((await packing.shift()) ?? []);
    onProgress?.(bytes, fileBytes);
  };
  for await (const chunk of mergeSmallChunks(chunks)) {
    count += 1;
    bytes += chunk.length;
    const packed = pack(chunk);
    // Avoid an unhandled rejection if an earlier chunk fails and this promise is never awaited.
    packed.catch(() => undefined);
    packing.push(packed);
    if (packing.length === CHUNKS_AT_A_TIME) await writeNext();
  }
  while (packing.length > 0) await writeNext();
  await write([encodeEnd({ chunks: count, bytes }, crc)]);
  return { chunks: count, bytes, fileBytes };
}

/** Merges small chunks. This is safe because every chunk contains only complete records. */
async function* mergeSmallChunks(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let waiting: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    waiting.push(chunk);
    bytes += chunk.length;
    if (bytes < CHUNK_BYTES_MIN) continue;
    yield Buffer.concat(waiting);
    waiting = [];
    bytes = 0;
  }
  if (bytes > 0) yield Buffer.concat(waiting);
}

/** Compresses a chunk. If compression saves less than 10%, the chunk is stored uncompressed, which is faster to read. */
async function pack(chunk: Uint8Array): Promise<readonly Uint8Array[]> {
  const deflated = await deflate(chunk, { level: constants.Z_BEST_SPEED });
  const isSmaller = deflated.length + CHUNK_HEAD_BYTES < chunk.length * 0.9;
  const stored = isSmaller ? deflated : chunk;
  return [encodeChunkHead(isSmaller ? ChunkKind.deflated : ChunkKind.stored, stored, chunk.length), stored];
}
