import type { HistoryDisk, ReadableFile } from './history-disk';

/** Opens a file for the duration of `use`. Returns null if the file does not exist. */
export async function withFile<Result>(
  disk: HistoryDisk,
  name: string,
  use: (file: ReadableFile, size: number) => Promise<Result>,
): Promise<Result | null> {
  const file = await disk.open(name);
  if (file === null) return null;
  try {
    return await use(file, await file.size());
  } finally {
    await file.close();
  }
}

/** Reads into the start of a buffer, which is aligned for any typed array. The result is shorter than `length` if the file ends earlier. */
export async function readRange(
  file: ReadableFile,
  position: number,
  length: number,
  buffer: ArrayBufferLike = Buffer.allocUnsafeSlow(length).buffer,
): Promise<Uint8Array> {
  const bytes = new Uint8Array(buffer, 0, length);
  let filled = 0;
  while (filled < length) {
    const bytesRead = await file.read(bytes.subarray(filled), position + filled);
    if (bytesRead === 0) break;
    filled += bytesRead;
  }
  return bytes.subarray(0, filled);
}
