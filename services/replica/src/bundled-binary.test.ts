import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

interface BundledBinary {
  unpackBinary(packageDirectory: string, platform?: string): boolean;
}

const native = join(__dirname, '..', 'native');
const load = createRequire(__filename);
const { unpackBinary } = load(join(native, 'bundled-binary.cjs')) as BundledBinary;
const names = ['node.napi.glibc.node', 'node.napi.musl.node'];
const directory = mkdtempSync(join(tmpdir(), 'grove-bundled-test-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function emptyPackage(name: string): string {
  const path = join(directory, name);
  mkdirSync(path);
  return path;
}

test.each([
  ['linux-x64', 62],
  ['linux-arm64', 183],
])('unpacks intact binaries for %s, only once', (platform, machine) => {
  const target = emptyPackage(platform);
  expect(unpackBinary(target, platform)).toBe(true);
  const unpacked = join(target, 'prebuilds', platform);
  expect(readdirSync(unpacked).sort()).toEqual(names);
  const sums = readFileSync(join(native, platform, 'sha256sums'), 'utf8');
  for (const name of names) {
    const bytes = readFileSync(join(unpacked, name));
    expect(sums).toContain(`${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`);
    expect(bytes.toString('latin1', 0, 4)).toBe('\x7fELF');
    // The ELF header must describe a shared object (type 3) for this processor.
    expect([bytes.readUInt16LE(16), bytes.readUInt16LE(18)]).toEqual([3, machine]);
    expect(statSync(join(unpacked, name)).mode & 0o700).toBe(0o700);
  }
  expect(unpackBinary(target, platform)).toBe(false);
});

test.each(['glibc', 'musl'])('the package finds its binary for %s', (library) => {
  const target = emptyPackage(library);
  unpackBinary(target, 'linux-arm64');
  const script = 'process.stdout.write(require(process.argv[1]).resolve(process.argv[2]))';
  const env = { npm_config_platform: 'linux', npm_config_arch: 'arm64', LIBC: library };
  const found = execFileSync(process.execPath, ['-e', script, load.resolve('node-gyp-build'), target], { env, encoding: 'utf8' });
  expect(found).toBe(join(target, 'prebuilds', 'linux-arm64', `node.napi.${library}.node`));
});

test('replaces the binary of the package and adds a missing one', () => {
  const target = emptyPackage('half');
  const unpacked = join(target, 'prebuilds', 'linux-arm64');
  mkdirSync(unpacked, { recursive: true });
  writeFileSync(join(unpacked, 'node.napi.musl.node'), 'of the package');
  expect(unpackBinary(target, 'linux-arm64')).toBe(true);
  expect(readFileSync(join(unpacked, 'node.napi.musl.node'), 'latin1').slice(0, 4)).toBe('\x7fELF');
  expect(readdirSync(unpacked).sort()).toEqual(names);
});

test.each(['linux-riscv64', 'darwin-arm64', 'win32-x64', '../linux-arm64'])('nothing is written for %s', (platform) => {
  const target = join(directory, 'untouched');
  expect(unpackBinary(target, platform)).toBe(false);
  expect(existsSync(target)).toBe(false);
});

test.each([
  ['truncated', (bytes: Buffer) => bytes.subarray(0, bytes.length / 2)],
  ['from another build', () => Buffer.from([0x0b, 0x02, 0x80, 0x68, 0x65, 0x6c, 0x6c, 0x6f, 0x03])],
])('reports a bundled file that is %s and leaves no partial output', (name, damage) => {
  const copy = emptyPackage(name);
  cpSync(native, copy, { recursive: true });
  const file = join(copy, 'linux-arm64', 'node.napi.glibc.node.br');
  writeFileSync(file, damage(readFileSync(file)));
  const target = emptyPackage(`${name} package`);
  const damaged = load(join(copy, 'bundled-binary.cjs')) as BundledBinary;
  expect(() => damaged.unpackBinary(target, 'linux-arm64')).toThrow(`${file} is corrupted`);
  expect(readdirSync(join(target, 'prebuilds', 'linux-arm64'))).toEqual([]);
});
