const NON_ASCII = /[\u0080-\uffff]/;

/** Returns the number of heap bytes that V8 uses for the characters of a flat (non-rope) string. */
export function textBytes(text: string): number {
  return NON_ASCII.test(text) ? 2 * text.length : text.length;
}
