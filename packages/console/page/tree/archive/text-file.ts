/** Decodes a text file in UTF-8 or UTF-16, with or without a byte order mark. The file must start with an ASCII character. */
export function textOfFile(bytes: Uint8Array, name: string): string {
  const [first, second] = bytes;
  const isBigEndian = first === 0 || (first === 0xfe && second === 0xff);
  const isLittleEndian = second === 0 || (first === 0xff && second === 0xfe);
  try {
    return new TextDecoder(isBigEndian ? 'utf-16be' : isLittleEndian ? 'utf-16le' : 'utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new Error(`${name} is not UTF-8 or UTF-16 text. Save it as UTF-8.`);
  }
}
