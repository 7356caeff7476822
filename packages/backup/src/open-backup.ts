import { open, type FileHandle } from 'node:fs/promises';
import { promisify } from 'node:util';
import { crc32, inflateRaw } from 'node:zlib';
import { BackupError } from './backup-error';
import {
  CHUNK_HEAD_BYTES,
  ChunkKind,
  FIRST_BYTES,
  FORMAT,
  LAST_BYTES,
  beginsLikeBackup,
  endsLikeBackup,
  isChunkIntact,
  isHeaderIntact,
  parseChunkHead,
  parseEnd,
  parseFirstLine,
  type BackupEnd,
  type ChunkHead,
  type FirstLine,
} from './backup-format';
import { parseHeader, type BackupHeader } from './backup-header';

const inflate = promisify(inflateRaw);

/** Number of chunks decompressed ahead of the caller. */
const CHUNKS_AHEAD = 4;

/** A backup whose header and last line have been read successfully. */
export interface OpenedBackup {
  readonly file: string;
  /** Total uncompressed size of the chunks, in bytes. */
  readonly bytes: number;
  readonly fileBytes: number;
  readonly header: BackupHeader;
  /**
   * Reads and verifies the snapshot's chunks in order, for a `SnapshotLoader`. Each call rereads the file. Throws a BackupError on
   * corruption. Missing chunks are detected only at the end, so do not act on the data until iteration has finished.
   */
  chunks(): AsyncIterable<Uint8Array>;
  /** Verifies all checksums without decompressing. Throws a BackupError on corruption. */
  check(): Promise<void>;
}

/** Opens a backup. Throws a BackupError if the file is not a backup, has a newer format or is truncated. */
export function openBackup(file: string): Promise<OpenedBackup> {
  return withFile(file, async (handle) => {
    const found = await handle.stat();
    if (!found.isFile()) throw new BackupError(file, 'is not a regular file: a backup cannot be read from a pipe or a directory');
    const lastStart = found.size - LAST_BYTES;
    const last = lastStart < 0 ? Buffer.alloc(0) : await readAt(handle, lastStart, LAST_BYTES);
    const end = parseEnd(last);
    const { header, start } = await readBeginning(file, handle, found.size, end !== null);
    if (end === null) {
      throw new BackupError(
        file,
        endsLikeBackup(last)
          ? `is corrupted: its last line, at byte ${lastStart}, is invalid`
          : `is truncated: it ends at byte ${found.size}, without the last line that marks a complete backup`,
      );
    }
    const stored: ChunkRegion = { file, start, lastStart, chunks: end.chunks, bytes: end.bytes, isIntact: end.isIntact };
    return {
      file,
      fileBytes: found.size,
      bytes: end.bytes,
      header,
      chunks: () => decompressedChunks(stored),
      check: async () => {
        for await (const _chunk of storedChunks(stored));
      },
    };
  });
}

/** The location of the chunks in the file, and their number and total size according to the file's last line. */
interface ChunkRegion extends BackupEnd {
  readonly file: string;
  readonly start: number;
  readonly lastStart: number;
  readonly isIntact: (crc: number) => boolean;
}

interface StoredChunk {
  readonly at: number;
  readonly head: ChunkHead;
  readonly payload: Buffer;
}

async function withFile<T>(file: string, work: (handle: FileHandle) => Promise<T>): Promise<T> {
  await using handle = await open(file, 'r');
  return await work(handle);
}

/** Reads `length` bytes at `position`, or fewer if the file ends first. */
async function readAt(handle: FileHandle, position: number, length: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(length);
  let done = 0;
  while (done < length) {
    const { bytesRead } = await handle.read(buffer, done, length - done, position + done);
    if (bytesRead === 0) break;
    done += bytesRead;
  }
  return buffer.subarray(0, done);
}

/** Reads the first line and the header. If `hasEnd` is true, the file is not truncated, so any inconsistency is reported as corruption. */
async function readBeginning(
  file: string,
  handle: FileHandle,
  size: number,
  hasEnd: boolean,
): Promise<{ readonly header: BackupHeader; readonly start: number }> {
  if (size === 0) throw new BackupError(file, 'is empty');
  const line = await readAt(handle, 0, FIRST_BYTES);
  const first = parseFirstLine(line);
  if (first === null) {
    if (!hasEnd && !beginsLikeBackup(line))
      throw new BackupError(
        file,
        "is not a Grove backup; name a file that `grove backup save` wrote, and decompress it if needed. For ZooKeeper's data, use `grove migrate`",
      );
    if (!hasEnd && size < FIRST_BYTES) throw new BackupError(file, `is truncated: it ends at byte ${size}, within its first line`);
    throw new BackupError(file, 'is corrupted: its first line is invalid');
  }
  const start = FIRST_BYTES + first.headerBytes;
  if (start > size && !hasEnd) throw new BackupError(file, `is truncated: it ends at byte ${size}, within its header`);
  const text = await readAt(handle, FIRST_BYTES, Math.min(first.headerBytes, size));
  return { header: verifiedHeader(file, line, first, text), start };
}

/** Parses a header. Throws a BackupError if it is corrupted or the file has another format. */
export function verifiedHeader(file: string, line: Buffer, first: FirstLine, text: Buffer): BackupHeader {
  const header = isHeaderIntact(line, first, text) ? parseHeader(text.toString('utf8')) : null;
  if (header === null) throw new BackupError(file, 'is corrupted: checksum mismatch in the first line or header');
  if (first.format !== FORMAT) {
    throw new BackupError(
      file,
      `has format ${first.format}, written by Grove ${header.version}, but this version reads only format ${FORMAT}: use a newer version of Grove`,
    );
  }
  return header;
}

/** Verifies each chunk and yields it without decompressing it. After the last chunk, verifies the checksum of the entire file. */
async function* storedChunks(stored: ChunkRegion): AsyncGenerator<StoredChunk> {
  const { file, start, lastStart } = stored;
  await using handle = await open(file, 'r');
  let crc = crc32(await readAt(handle, 0, start));
  let chunks = 0;
  let bytes = 0;
  for (let at = start; at < lastStart; chunks += 1) {
    const damaged = (): BackupError =>
      new BackupError(file, `is corrupted: checksum mismatch in chunk ${chunks + 1} of ${stored.chunks}, at byte ${at}`);
    const headBytes = await readAt(handle, at, CHUNK_HEAD_BYTES);
    const head = headBytes.length < CHUNK_HEAD_BYTES ? null : parseChunkHead(headBytes);
    if (head === null || at + CHUNK_HEAD_BYTES + head.storedBytes > lastStart) throw damaged();
    const payload = await readAt(handle, at + CHUNK_HEAD_BYTES, head.storedBytes);
    if (!isChunkIntact(headBytes, head, payload)) throw damaged();
    crc = crc32(payload, crc32(headBytes, crc));
    bytes += head.bytes;
    yield { at, head, payload };
    at += CHUNK_HEAD_BYTES + head.storedBytes;
  }
  if (chunks !== stored.chunks || bytes !== stored.bytes || !stored.isIntact(crc)) {
    throw new BackupError(
      file,
      `is corrupted: its contents do not match the totals or checksum in its last line, at byte ${lastStart} (expected ${stored.chunks} chunks with ${stored.bytes} bytes, found ${chunks} with ${bytes})`,
    );
  }
}

async function* decompressedChunks(stored: ChunkRegion): AsyncGenerator<Uint8Array> {
  const expanding: Promise<Uint8Array>[] = [];
  for await (const chunk of storedChunks(stored)) {
    const expanded = decompress(stored.file, chunk);
    // Avoid an unhandled rejection if an earlier chunk fails and this promise is never awaited.
    expanded.catch(() => undefined);
    expanding.push(expanded);
    if (expanding.length > CHUNKS_AHEAD) yield await nextOf(expanding);
  }
  while (expanding.length > 0) yield await nextOf(expanding);
}

function nextOf(expanding: Promise<Uint8Array>[]): Promise<Uint8Array> {
  return expanding.shift() ?? Promise.resolve(new Uint8Array(0));
}

export async function decompress(file: string, { at, head, payload }: StoredChunk): Promise<Uint8Array> {
  if (head.kind === ChunkKind.stored) return payload;
  const chunk = await inflate(payload, { maxOutputLength: Math.max(1, head.bytes) }).catch(() => null);
  if (chunk?.length !== head.bytes) throw new BackupError(file, `is corrupted: the chunk at byte ${at} cannot be decompressed`);
  return chunk;
}
