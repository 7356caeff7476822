import { mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

/**
 * The first line of an archive: a JSON list of the files and their lengths. The contents of the files follow, and the whole archive is
 * compressed as one stream, so sparse files (from RocksDB and the Raft log) and duplicated content take almost no space. Reading this
 * format requires only Node.js.
 */
type Index = readonly { readonly path: string; readonly length: number }[];

/** File contents by relative path. */
export type Files = ReadonlyMap<string, Uint8Array>;

export function pack(files: Files): Uint8Array {
  const index: Index = [...files].map(([path, bytes]) => ({ path, length: bytes.length }));
  const uncompressed = Buffer.concat([Buffer.from(`${JSON.stringify(index)}\n`), ...files.values()]);
  return brotliCompressSync(uncompressed, {
    params: { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS, [constants.BROTLI_PARAM_SIZE_HINT]: uncompressed.length },
  });
}

export function unpack(packed: Uint8Array): Files {
  const uncompressed = brotliDecompressSync(packed);
  let position = uncompressed.indexOf('\n') + 1;
  const files = new Map<string, Uint8Array>();
  for (const { path, length } of JSON.parse(uncompressed.toString('utf8', 0, position)) as Index) {
    files.set(path, uncompressed.subarray(position, position + length));
    position += length;
  }
  if (position !== uncompressed.length) throw new Error(`the archive has ${uncompressed.length} bytes, but its index lists ${position}`);
  return files;
}

/** Reads all files under a directory. Empty directories are omitted. */
export function readDirectory(directory: string): Files {
  const files = new Map<string, Uint8Array>();
  for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    if (statSync(join(directory, path)).isFile()) files.set(path, readFileSync(join(directory, path)));
  }
  return files;
}

export function writeDirectory(files: Files, directory: string): void {
  for (const [path, bytes] of files) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), bytes);
  }
}
