import { encodeHeaders, HeaderDecoder } from './header-codec';

function decoded(decoder: HeaderDecoder, hex: string): string[] {
  return [...decoder.decode(Buffer.from(hex.replaceAll(' ', ''), 'hex'))].map(([name, value]) => `${name}: ${value}`);
}

describe('HPACK', () => {
  test('decodes the Huffman-coded requests of RFC 7541, C.4, which share a dynamic table', () => {
    const decoder = new HeaderDecoder();
    const first = [':method: GET', ':scheme: http', ':path: /', ':authority: www.example.com'];
    expect(decoded(decoder, '8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff')).toEqual(first);
    expect(decoded(decoder, '8286 84be 5886 a8eb 1064 9cbf')).toEqual([...first, 'cache-control: no-cache']);
    expect(decoded(decoder, '8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf')).toEqual([
      ':method: GET',
      ':scheme: https',
      ':path: /index.html',
      ':authority: www.example.com',
      'custom-key: custom-value',
    ]);
  });

  test('decodes the responses of RFC 7541, C.6, evicting entries from a 256-byte table', () => {
    const decoder = new HeaderDecoder();
    // The block starts with a table size update to 256.
    expect(
      decoded(
        decoder,
        '3fe101 4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81 66e0 82a6 2d1b ff6e 919d 29ad 1718 63c7 8f0b 97c8 e9ae 82ae 43d3',
      ),
    ).toEqual([':status: 302', 'cache-control: private', 'date: Mon, 21 Oct 2013 20:13:21 GMT', 'location: https://www.example.com']);
    expect(decoded(decoder, '4883 640e ffc1 c0bf')).toEqual([
      ':status: 307',
      'cache-control: private',
      'date: Mon, 21 Oct 2013 20:13:21 GMT',
      'location: https://www.example.com',
    ]);
    // The entry for status 302 has been evicted.
    expect(() => decoded(decoder, 'c2')).toThrow('invalid HPACK index');
  });

  test('round-trips values of any length without using the dynamic table', () => {
    const fields = [
      { name: ':method', value: 'POST' },
      { name: ':path', value: '/grove.peer.v1.PeerService/Append' },
      { name: 'grpc-message', value: 'x'.repeat(20_000) },
      { name: 'te', value: '' },
    ];
    const decoder = new HeaderDecoder();
    expect([...decoder.decode(encodeHeaders(fields))]).toEqual(fields.map(({ name, value }) => [name, value]));
    expect(() => decoder.decode(Buffer.of(0x80 | 62))).toThrow('invalid HPACK index 62');
  });

  test('joins repeated fields', () => {
    const decoder = new HeaderDecoder();
    const block = encodeHeaders([
      { name: 'a', value: '1' },
      { name: 'a', value: '2' },
    ]);
    expect(decoder.decode(block).get('a')).toBe('1,2');
  });

  test.each([
    ['a field that is in no table', 'bf', 'invalid HPACK index'],
    ['index 0', '80', 'invalid HPACK index'],
    ['a truncated name', '0005 6161', 'truncated header block'],
    ['a truncated integer', '7f', 'truncated header block'],
    ['a number of 40 bits', '7fffffffffff7f', 'too large'],
    ['a table size update after a field', '8220', 'update after a header field'],
    ['a table of 5,000 bytes', '3fe926', 'table size is too large'],
    ['invalid Huffman padding', '0001 61 81 00', 'invalid Huffman padding'],
    ['an EOS symbol inside a string', '0001 61 84 ffffffff', 'invalid Huffman code'],
  ])('rejects %s', (_description, hex, message) => {
    expect(() => decoded(new HeaderDecoder(), hex)).toThrow(message);
  });

  test('drops fields above the decoded size limit, however small their encoding', () => {
    const decoder = new HeaderDecoder();
    // Add a 3,000-character field to the dynamic table once, then refer to the field repeatedly by its one-byte index.
    const value = 'x'.repeat(3_000);
    // Strip the leading table size update.
    const remembered = encodeHeaders([{ name: 'a', value }]).subarray(1);
    remembered[0] = 0x40;
    expect(decoder.decode(remembered).get('a')).toBe(value);
    expect(decoder.decode(Buffer.alloc(10, 0x80 | 62)).get('a')?.length).toBe(10 * 3_000 + 9);
    expect(decoder.isTruncated).toBe(false);
    expect(decoder.decode(Buffer.alloc(30, 0x80 | 62)).get('a')?.length).toBe(21 * 3_000 + 20);
    expect(decoder.isTruncated).toBe(true);
    expect([decoder.decode(Buffer.of(0x80 | 62)).size, decoder.isTruncated]).toEqual([1, false]);
  });
});
