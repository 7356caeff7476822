import { buf as libraryCrc32c } from 'crc-32/crc32c';
import { crc32c } from './crc32c';

const bytes = (length: number): Uint8Array => Uint8Array.from({ length }, (_, i) => (i * 131 + (i >> 5) * 7) & 0xff);

test('computes the standard CRC32C check value', () => {
  expect(crc32c(Uint8Array.from('123456789', (c) => c.charCodeAt(0)))).toBe(0xe3069283);
});

test('matches the reference library for every length and alignment', () => {
  const all = bytes(400);
  for (let start = 0; start < 5; start++) {
    for (let end = start; end <= all.length; end++) expect(crc32c(all, start, end)).toBe(libraryCrc32c(all.subarray(start, end)) >>> 0);
  }
});

test('an incremental checksum equals the checksum of the entire input', () => {
  const all = bytes(1000);
  for (const cut of [0, 1, 63, 64, 500, 999, 1000]) expect(crc32c(all, cut, 1000, crc32c(all, 0, cut))).toBe(crc32c(all));
});

test.each([12_280, 16_384 + 1_664, 100_000, 1_048_576])('matches the reference library for folded inputs of about %i bytes', (length) => {
  const all = bytes(length + 40).map((byte, i) => byte ^ (Math.imul(i, 0x9e3779b1) >>> 24));
  for (let n = 0; n < 20; n++) {
    const seed = Math.imul(n, 0x85ebca77);
    expect(crc32c(all, n, length + 2 * n, seed >>> 0)).toBe(libraryCrc32c(all.subarray(n, length + 2 * n), seed) >>> 0);
  }
});
