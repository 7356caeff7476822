/** Numbers as protobuf writes them, seven bits a byte. */

// Taken out once: in a sandbox of its own, as a test runner makes, each look-up of a global costs more than the call.
const { floor } = Math;

/** Bytes of a varint of a safe integer. */
export function numberBytes(value: number): number {
  let count = 1;
  for (let rest = value; rest >= 0x80; rest = floor(rest / 0x80)) {
    count += 1;
  }
  return count;
}

/** Bytes of a varint of a number below 2^31. */
export function varintBytes(value: number): number {
  return value < 0x80 ? 1 : value < 0x4000 ? 2 : value < 0x200000 ? 3 : value < 0x10000000 ? 4 : 5;
}

/** A non-negative safe integer. */
export function writeVarint(bytes: Uint8Array, position: number, value: number): number {
  let rest = value | 0;
  if (value > 0x7fffffff) {
    // Every time stamp comes here: one division, and the rest in 32 bits.
    bytes[position++] = rest | 0x80;
    bytes[position++] = (rest >> 7) | 0x80;
    bytes[position++] = (rest >> 14) | 0x80;
    bytes[position++] = (rest >> 21) | 0x80;
    rest = (value / 0x10000000) | 0;
  }
  while (rest >= 0x80) {
    bytes[position++] = (rest & 0x7f) | 0x80;
    rest >>= 7;
  }
  bytes[position++] = rest;
  return position;
}

/** Ten bytes where it is negative, as protobuf's int32 has it. */
export function writeInt32(bytes: Uint8Array, position: number, value: number): number {
  if (value >= 0) {
    return writeVarint(bytes, position, value);
  }
  let rest = value;
  for (let i = 0; i < 9; i += 1) {
    bytes[position++] = (rest & 0x7f) | 0x80;
    rest >>= 7;
  }
  bytes[position++] = 1;
  return position;
}
