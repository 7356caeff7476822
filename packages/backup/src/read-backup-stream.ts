import { crc32 } from 'node:zlib';
import { BackupError } from './backup-error';
import { CHUNK_HEAD_BYTES, FIRST_BYTES, LAST_BYTES, isChunkIntact, parseChunkHead, parseEnd, parseFirstLine } from './backup-format';
import type { BackupHeader } from './backup-header';
import { decompress, verifiedHeader } from './open-backup';

export interface BackupStream {
  readonly header: BackupHeader;
  /** Like `OpenedBackup.chunks`, but can be iterated only once. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** Reads a backup sequentially. `name` identifies it in errors. The caller closes `source`. */
export async function readBackupStream(name: string, source: AsyncIterator<Uint8Array>): Promise<BackupStream> {
  const input = new Input(name, source);
  const line = await input.read(FIRST_BYTES);
  const first = parseFirstLine(line);
  if (first === null) throw new BackupError(name, 'is corrupted: its first line is invalid');
  const text = await input.read(first.headerBytes);
  return { header: verifiedHeader(name, line, first, text), chunks: chunksOf(name, input, crc32(text, crc32(line))) };
}

async function* chunksOf(name: string, input: Input, headerCrc: number): AsyncGenerator<Uint8Array> {
  let crc = headerCrc;
  let bytes = 0;
  for (let chunks = 0; ; chunks += 1) {
    const at = input.offset;
    const headBytes = await input.read(CHUNK_HEAD_BYTES);
    const head = parseChunkHead(headBytes);
    if (head === null) {
      const end = parseEnd(Buffer.concat([headBytes, await input.read(LAST_BYTES - CHUNK_HEAD_BYTES)]));
      if (end?.chunks === chunks && end.bytes === bytes && end.isIntact(crc) && !(await input.fill(1))) return;
      throw new BackupError(name, `is corrupted: there is neither a chunk nor a matching last line at byte ${at}`);
    }
    const payload = await input.read(head.storedBytes);
    if (!isChunkIntact(headBytes, head, payload))
      throw new BackupError(name, `is corrupted: checksum mismatch in chunk ${chunks + 1}, at byte ${at}`);
    crc = crc32(payload, crc32(headBytes, crc));
    bytes += head.bytes;
    yield await decompress(name, { at, head, payload });
  }
}

/** Reads exact lengths from pieces of any size. */
class Input {
  offset = 0;
  private buffered: Buffer = Buffer.alloc(0);

  constructor(
    private readonly name: string,
    private readonly source: AsyncIterator<Uint8Array>,
  ) {}

  /** Returns false if the source ends before `length` bytes are buffered. */
  async fill(length: number): Promise<boolean> {
    const pieces: Uint8Array[] = [this.buffered];
    for (let held = this.buffered.length; held < length;) {
      const next = await this.source.next();
      if (next.done === true) break;
      pieces.push(next.value);
      held += next.value.length;
    }
    if (pieces.length > 1) this.buffered = Buffer.concat(pieces);
    return this.buffered.length >= length;
  }

  async read(length: number): Promise<Buffer> {
    if (!(await this.fill(length)))
      throw new BackupError(this.name, `is truncated or corrupted: it ends unexpectedly at byte ${this.offset + this.buffered.length}`);
    const bytes = this.buffered.subarray(0, length);
    this.buffered = this.buffered.subarray(length);
    this.offset += length;
    return bytes;
  }
}
