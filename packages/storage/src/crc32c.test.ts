import { crc32c } from './crc32c';

const bytes = (length: number): Uint8Array => Uint8Array.from({ length }, (_, i) => Math.imul(i + 1, 0x9e3779b1) >>> 24);

/** The definition of the checksum in stored data (RFC 3720, appendix B.4), one bit at a time. */
function bitwise(data: Uint8Array): number {
  let crc = -1;
  for (const byte of data) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc >>> 0;
}

test('computes the standard CRC32C check value', () => {
  expect(crc32c(new TextEncoder().encode('123456789'))).toBe(0xe3069283);
});

test.each([0, 1, 36, 64, 399, 4_096, 100_003])('matches the definition for %i bytes at every alignment', (length) => {
  const all = bytes(length + 9);
  for (let start = 0; start < 8; start++) expect(crc32c(all, start, start + length)).toBe(bitwise(all.slice(start, start + length)));
});

test('an incremental checksum equals the checksum of the entire input', () => {
  const all = bytes(1000);
  for (const cut of [0, 1, 63, 64, 500, 999, 1000]) expect(crc32c(all, cut, 1000, crc32c(all, 0, cut))).toBe(crc32c(all));
  expect(crc32c(new Uint8Array(0), 0, 0, 7)).toBe(7);
});
