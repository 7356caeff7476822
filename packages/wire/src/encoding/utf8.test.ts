import { decodeUtf8, encodeUtf8 } from './utf8';

test("encodes and decodes UTF-8 like Node's Buffer", () => {
  for (const text of ['', 'znode', 'Äpfel', '漢字', '🌳 grove', 'a\ud800b']) {
    expect(Buffer.from(encodeUtf8(text))).toEqual(Buffer.from(text, 'utf8'));
    expect(decodeUtf8(Buffer.from(text, 'utf8'))).toBe(Buffer.from(text, 'utf8').toString('utf8'));
  }
  for (const wrong of [[0x80], [0xc0, 0x80], [0xe0, 0x80, 0x80], [0xed, 0xa0, 0x80], [0xf5, 0x80, 0x80, 0x80], [0xc3]]) {
    expect(decodeUtf8(Uint8Array.from(wrong))).toBeNull();
  }
});
