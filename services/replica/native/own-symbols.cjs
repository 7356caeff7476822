/*
 * Patches a native add-on so that it uses its own definitions of its symbols.
 * Node.js 22 and later export C++ standard library functions (such as std::regex). The `rocksdb` binary contains its own copies of these
 * functions, built by a different compiler. The dynamic loader prefers the copies in Node.js, which makes the add-on abort. Both glibc and
 * musl resolve a symbol locally if the dynamic symbol table marks it STB_LOCAL and hidden. The patch changes no code and no offsets, so it
 * cannot affect stored data.
 */
'use strict';

const fs = require('node:fs');
const path = require('node:path');

const SHT_DYNSYM = 11;
const SYMBOL_BYTES = 24;
const STV_HIDDEN = 2;
const ELF_MAGIC = 0x7f454c46;

/** Symbols that must stay exported because Node.js or the dynamic loader looks them up. */
const FOUND_FROM_OUTSIDE = /^(napi_|node_api_|_init$|_fini$)/;

/** Marks the symbols of a 64-bit little-endian ELF file as local, in place. Returns true if it changed anything. */
function markOwnSymbols(bytes) {
  if (bytes.length < 64 || bytes.readUInt32BE(0) !== ELF_MAGIC || bytes[4] !== 2 || bytes[5] !== 1) return false;
  const number = (at) => Number(bytes.readBigUInt64LE(at));
  const section = (index) => number(0x28) + index * bytes.readUInt16LE(0x3a);
  let changed = false;
  for (let index = 0; index < bytes.readUInt16LE(0x3c); index += 1) {
    const header = section(index);
    if (bytes.readUInt32LE(header + 4) !== SHT_DYNSYM) continue;
    const start = number(header + 0x18);
    const end = start + number(header + 0x20);
    const names = number(section(bytes.readUInt32LE(header + 0x28)) + 0x18);
    // Skip the first entry, because an ELF symbol table always starts with an empty symbol.
    for (let symbol = start + SYMBOL_BYTES; symbol < end; symbol += SYMBOL_BYTES) {
      const binding = bytes[symbol + 4] >> 4;
      const definedHere = bytes.readUInt16LE(symbol + 6) !== 0;
      if (!definedHere || binding === 0) continue;
      const nameAt = names + bytes.readUInt32LE(symbol);
      if (FOUND_FROM_OUTSIDE.test(bytes.toString('latin1', nameAt, bytes.indexOf(0, nameAt)))) continue;
      bytes[symbol + 4] &= 0x0f; // Set the symbol's binding (high four bits) to STB_LOCAL, and keep its type (low four bits).
      bytes[symbol + 5] = (bytes[symbol + 5] & ~3) | STV_HIDDEN;
      changed = true;
    }
  }
  return changed;
}

/** Patches every Linux binary in a package directory. Returns true if it changed a file. */
function bindOwnSymbols(packageDirectory) {
  const prebuilds = path.join(packageDirectory, 'prebuilds');
  let changed = false;
  for (const platform of fs.existsSync(prebuilds) ? fs.readdirSync(prebuilds) : []) {
    if (!platform.startsWith('linux-')) continue;
    for (const name of fs.readdirSync(path.join(prebuilds, platform))) {
      if (!name.endsWith('.node')) continue;
      const file = path.join(prebuilds, platform, name);
      const bytes = fs.readFileSync(file);
      if (!markOwnSymbols(bytes)) continue;
      // Replace the file by renaming, because another process may have the old file loaded.
      const next = `${file}.${process.pid}`;
      fs.writeFileSync(next, bytes, { mode: 0o755 });
      fs.renameSync(next, file);
      changed = true;
    }
  }
  return changed;
}

module.exports = { bindOwnSymbols, markOwnSymbols };
