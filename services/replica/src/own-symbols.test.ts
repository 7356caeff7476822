import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

interface OwnSymbols {
  bindOwnSymbols(packageDirectory: string): boolean;
  markOwnSymbols(bytes: Buffer): boolean;
}
const load = createRequire(__filename);
const { bindOwnSymbols, markOwnSymbols } = load('../native/own-symbols.cjs') as OwnSymbols;

const directory = mkdtempSync(join(tmpdir(), 'grove-symbols-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const GLOBAL = 1;
const WEAK = 2;
const UNIQUE = 10;
const FUNCTION = 2;

interface ElfSymbol {
  readonly name: string;
  readonly binding: number;
  readonly section: number;
}

const symbols: readonly ElfSymbol[] = [
  { name: 'std::regex', binding: WEAK, section: 7 },
  { name: 'one_for_all', binding: UNIQUE, section: 7 },
  { name: 'malloc', binding: GLOBAL, section: 0 },
  { name: 'napi_register_module_v1', binding: GLOBAL, section: 7 },
  { name: '_init', binding: GLOBAL, section: 7 },
];
const namesAt = 64;
const tableAt = 256;
const sectionsAt = 512;

/** Builds an ELF file that contains only a dynamic symbol table. */
function elf(): Buffer {
  const bytes = Buffer.alloc(1024);
  bytes.writeUInt32BE(0x7f454c46, 0);
  bytes.set([2, 1], 4);
  bytes.writeBigUInt64LE(BigInt(sectionsAt), 0x28);
  bytes.writeUInt16LE(64, 0x3a);
  bytes.writeUInt16LE(3, 0x3c);
  let name = 1;
  symbols.forEach((symbol, index) => {
    const at = tableAt + (index + 1) * 24;
    bytes.writeUInt32LE(name, at);
    bytes[at + 4] = (symbol.binding << 4) | FUNCTION;
    bytes.writeUInt16LE(symbol.section, at + 6);
    name += bytes.write(symbol.name, namesAt + name, 'latin1') + 1;
  });
  const section = (index: number, type: number, offset: number, size: number, link: number): void => {
    const at = sectionsAt + index * 64;
    bytes.writeUInt32LE(type, at + 4);
    bytes.writeBigUInt64LE(BigInt(offset), at + 0x18);
    bytes.writeBigUInt64LE(BigInt(size), at + 0x20);
    bytes.writeUInt32LE(link, at + 0x28);
  };
  section(1, 3, namesAt, name, 0);
  section(2, 11, tableAt, (symbols.length + 1) * 24, 1);
  return bytes;
}

/** Returns each symbol's name, binding, type and visibility. */
function symbolsOf(bytes: Buffer): (string | number)[][] {
  return symbols.map(({ name }, index) => {
    const at = tableAt + (index + 1) * 24;
    const info = bytes.readUInt8(at + 4);
    return [name, info >> 4, info & 15, bytes.readUInt8(at + 5) & 3];
  });
}

test('S55 defined symbols become local, except those that Node.js and the loader look up', () => {
  const bytes = elf();
  expect(markOwnSymbols(bytes)).toBe(true);
  expect(symbolsOf(bytes)).toEqual([
    ['std::regex', 0, FUNCTION, 2],
    ['one_for_all', 0, FUNCTION, 2],
    ['malloc', GLOBAL, FUNCTION, 0],
    ['napi_register_module_v1', GLOBAL, FUNCTION, 0],
    ['_init', GLOBAL, FUNCTION, 0],
  ]);
  expect(markOwnSymbols(bytes)).toBe(false);
});

test('files in other formats are unchanged', () => {
  for (const bytes of [Buffer.alloc(0), Buffer.from('#!/bin/sh\n'.repeat(20)), Buffer.from('MZ'.repeat(200))]) {
    const before = Buffer.from(bytes);
    expect(markOwnSymbols(bytes)).toBe(false);
    expect(bytes).toEqual(before);
  }
});

test('Linux binaries are replaced with a new inode instead of modified in place', () => {
  const linux = join(directory, 'prebuilds', 'linux-x64');
  const other = join(directory, 'prebuilds', 'win32-x64');
  for (const platform of [linux, other]) {
    mkdirSync(platform, { recursive: true });
    writeFileSync(join(platform, 'node.napi.node'), elf());
  }
  const file = join(linux, 'node.napi.node');
  const inode = statSync(file).ino;
  expect(bindOwnSymbols(directory)).toBe(true);
  expect(statSync(file).ino).not.toBe(inode);
  expect(readFileSync(join(other, 'node.napi.node'))).toEqual(elf());
  expect(bindOwnSymbols(directory)).toBe(false);
});

test('patching the npm binary does not change its size', () => {
  const rocksdb = dirname(load.resolve('rocksdb/package.json'));
  const copy = join(directory, 'rocksdb');
  cpSync(join(rocksdb, 'prebuilds', 'linux-x64'), join(copy, 'prebuilds', 'linux-x64'), { recursive: true });
  const size = (at: string): number => statSync(join(at, 'prebuilds', 'linux-x64', 'node.napi.glibc.node')).size;
  bindOwnSymbols(copy);
  expect(size(copy)).toBe(size(rocksdb));
  expect(bindOwnSymbols(copy)).toBe(false);
});
