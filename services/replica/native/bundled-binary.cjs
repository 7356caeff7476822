/*
 * Installs Grove's builds of the RocksDB binding in the `rocksdb` npm package.
 * This file is CommonJS without dependencies because it runs before the build.
 */
'use strict';

const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { brotliDecompressSync } = require('node:zlib');

/** Returns the name and SHA-256 checksum of each binary listed in a platform's `sha256sums` file. */
function bundled(directory) {
  const lines = fs.readFileSync(path.join(directory, 'sha256sums'), 'utf8').matchAll(/^([0-9a-f]{64}) {2}(\S+)\r?$/gm);
  return Array.from(lines, ([, sum, name]) => ({ sum, name }));
}

function sumOf(bytes) {
  return createHash('sha256').update(bytes).digest('hex');
}

function readBinary(source, sum) {
  const compressed = fs.readFileSync(source);
  let bytes;
  try {
    bytes = brotliDecompressSync(compressed);
  } catch (error) {
    throw new Error(`${source} is corrupted: ${error.message}`, { cause: error });
  }
  const found = sumOf(bytes);
  if (found !== sum) throw new Error(`${source} is corrupted: its SHA-256 checksum is ${found}, expected ${sum}`);
  return bytes;
}

function unpack(source, sum, target) {
  const bytes = readBinary(source, sum);
  // Write to a temporary file and then rename it, so that neither a concurrent load nor a power loss exposes a partial binary. The
  // temporary file is never loaded, because its name does not end in `.node`.
  const unfinished = `${target}.${process.pid}.new`;
  try {
    fs.writeFileSync(unfinished, bytes, { mode: 0o755, flush: true });
    fs.renameSync(unfinished, target);
  } finally {
    fs.rmSync(unfinished, { force: true });
  }
}

/**
 * Copies a platform's binaries (one per C library) to the location that the `rocksdb` package loads from, replacing the package's own.
 * Returns true if it wrote a file, and false if the binaries are already installed or none are bundled. Throws if the directory is not
 * writable or a bundled file is corrupted.
 */
function unpackBinary(packageDirectory, platform = `${process.platform}-${process.arch}`) {
  const source = path.join(__dirname, platform);
  if (!fs.existsSync(source)) return false;
  const target = path.join(packageDirectory, 'prebuilds', platform);
  const isInstalled = (file, sum) => fs.existsSync(file) && sumOf(fs.readFileSync(file)) === sum;
  const missing = bundled(source).filter(({ name, sum }) => !isInstalled(path.join(target, name), sum));
  if (missing.length === 0) return false;
  fs.mkdirSync(target, { recursive: true });
  for (const { name, sum } of missing) unpack(path.join(source, `${name}.br`), sum, path.join(target, name));
  return true;
}

module.exports = { unpackBinary };
