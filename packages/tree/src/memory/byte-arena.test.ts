import { ByteArena } from './byte-arena';

test('stores values of any length and source offset without corrupting other values', () => {
  const source = Uint8Array.from({ length: 1_400 }, (_, n) => (n * 37 + (n >> 8)) & 0xff);
  const bytes = source.subarray(3);
  const arena = new ByteArena();
  const stored: { readonly reference: number; readonly start: number; readonly length: number }[] = [];
  for (let length = 0; length <= 600; length += 1) {
    // Copy one range from the middle of the source buffer, and another range that ends at the buffer's last byte.
    for (const start of [length % 5, bytes.length - length]) {
      stored.push({ reference: arena.store(bytes, start, start + length), start, length });
    }
  }
  for (const { reference, start, length } of stored) {
    if (length === 0) expect(reference).toBe(0);
    else if (!arena.equals(reference, length, bytes, start)) throw new Error(`${length} bytes from ${start} on are others`);
  }
});
