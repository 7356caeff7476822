// Cache the function in a local constant, because global lookups are slow in Jest's sandbox.
const { imul } = Math;

/** The MurmurHash3 finalizer: every output bit depends on every input bit. */
export function finalMix(value: number): number {
  let mixed = value ^ (value >>> 16);
  mixed = imul(mixed, 0x85ebca6b);
  mixed ^= mixed >>> 13;
  mixed = imul(mixed, 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
