'use strict';
/**
 * Preloaded into the replicas of the `cluster` project. Keeps V8's bytecode of the server bundle in `.grove/`, because compiling it takes a
 * third of a replica's startup. The bundle's source is unchanged.
 */
const { mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const Module = require('node:module');
const { dirname, join } = require('node:path');
const { setFlagsFromString } = require('node:v8');
const { Script } = require('node:vm');
const { crc32 } = require('node:zlib');

const root = join(__dirname, '..', '..');
const BUNDLE = join(root, 'services', 'replica', 'dist', 'server-program.bundle.js');
const CHECKSUM_BYTES = 4;
/** V8 rejects bytecode that was compiled with other flags. */
const flags = [...new Set(process.execArgv.filter((arg) => arg.startsWith('--')))].join();
const file = join(root, '.grove', 'code-cache', `${process.version}-${crc32(flags).toString(16)}`);

/**
 * Returns the cached bytecode, or undefined. The file starts with a checksum of the source and the bytecode, because V8 checks only the
 * length of the source.
 * @param {string} source
 * @returns {Buffer | undefined}
 */
function load(source) {
  try {
    const bytes = readFileSync(file);
    const bytecode = bytes.subarray(CHECKSUM_BYTES);
    return bytes.readUInt32LE() === crc32(bytecode, crc32(source)) ? bytecode : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Compiles every function of the source, and stores the bytecode.
 * @param {string} source
 * @returns {Script}
 */
function compileAndStore(source) {
  setFlagsFromString('--no-lazy');
  const script = new Script(source, { filename: BUNDLE });
  setFlagsFromString('--lazy');
  const bytecode = script.createCachedData();
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(crc32(bytecode, crc32(source)));
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.${process.pid}`, Buffer.concat([checksum, bytecode]));
    renameSync(`${file}.${process.pid}`, file);
  } catch {
    // Some tests make every write of a replica fail. A later replica stores the file.
  }
  return script;
}

const compile = Module.prototype._compile;
Module.prototype._compile = function (content, filename, ...rest) {
  if (filename !== BUNDLE) return compile.call(this, content, filename, ...rest);
  const source = Module.wrap(content);
  const cachedData = load(source);
  const script = cachedData === undefined ? compileAndStore(source) : new Script(source, { filename, cachedData });
  return script.runInThisContext().call(this.exports, this.exports, Module.createRequire(filename), this, filename, dirname(filename));
};
