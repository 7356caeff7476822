import { open, type FileHandle } from 'node:fs/promises';

/** Opens a file for the duration of `use`. Returns null if the file does not exist. */
export async function withFile<Result>(path: string, use: (file: FileHandle, size: number) => Promise<Result>): Promise<Result | null> {
  const file = await open(path, 'r').catch(nullIfMissing);
  if (file === null) return null;
  try {
    return await use(file, (await file.stat()).size);
  } finally {
    await file.close();
  }
}

export function nullIfMissing(error: unknown): null {
  if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
  throw error;
}

/** Reads into the start of a buffer, which is aligned for any typed array. The result is shorter than `length` if the file ends earlier. */
export async function readRange(
  file: FileHandle,
  position: number,
  length: number,
  buffer: ArrayBufferLike = Buffer.allocUnsafeSlow(length).buffer,
): Promise<Uint8Array> {
  const bytes = new Uint8Array(buffer, 0, length);
  let filled = 0;
  while (filled < length) {
    const { bytesRead } = await file.read(bytes, filled, length - filled, position + filled);
    if (bytesRead === 0) break;
    filled += bytesRead;
  }
  return bytes.subarray(0, filled);
}

export async function writeAll(file: FileHandle, bytes: Uint8Array): Promise<void> {
  for (let written = 0; written < bytes.length;) written += (await file.write(bytes, written)).bytesWritten;
}
