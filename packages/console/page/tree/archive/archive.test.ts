import { zipSync } from 'fflate';
import { fromBase64, type Bytes } from '../bytes';
import type { ZnodeRecord } from '../transfer/znode-record';
import { readArchive } from './read-archive';
import { writeArchive } from './write-archive';

const utf8 = (text: string): Bytes => new TextEncoder().encode(text);
const zipOf = (files: Readonly<Record<string, string | Uint8Array>>): Bytes =>
  zipSync(
    Object.fromEntries(Object.entries(files).map(([name, content]) => [name, typeof content === 'string' ? utf8(content) : content])),
    { level: 0 },
  );
const read = (zip: Bytes, unwraps = true) => readArchive(new File([zip], 'in.zip'), unwraps);
const withMetadata = (znode: string): Bytes => zipOf({ 'app/a': '1', 'app.grove.json': `{"version": 1, "znodes": {"/a": ${znode}}}` });

test('an export is read back with every property', async () => {
  const plain = { data: utf8(''), children: 0, isEmptyFile: false, lifetime: { kind: 'persistent', ttlMs: 0 } } as const;
  const long = `/${'n'.repeat(250)}`;
  const records: ZnodeRecord[] = [
    { ...plain, path: '', data: Uint8Array.of(0, 255), counter: 70, children: 4 },
    { ...plain, path: '/.DS_Store', data: utf8('a'), acl: [{ rights: 0, identity: { scheme: 'ip', id: '::1' } }] },
    { ...plain, path: '/__proto__', data: null, lifetime: { kind: 'ttl', ttlMs: 5 } },
    { ...plain, path: '/a\\b', isEmptyFile: true, acl: [{ rights: 17, identity: { scheme: 'x509', id: 'CN=a, O=b' } }] },
    ...[1, 2, 3, 4, 5].map((depth) => ({ ...plain, path: long.repeat(depth), children: Number(depth < 5), data: utf8('a') })),
  ];
  expect(await read(await writeArchive('my_app', '/a/my.app', records))).toMatchObject({ records, source: '/a/my.app' });
});

test.each([
  ['without directory entries', { 'a/b': '1', c: '2' }],
  ['with an enclosing directory', { 'top/': '', 'top/a/b': '1', 'top/c': '2' }],
  ['with a leading dot', { './': '', './a/b': '1', './c': '2' }],
  ['from Windows', { 'top\\a\\b': '1', 'top\\c': '2', 'top\\Thumbs.db': Uint8Array.of(0xd0, 0xcf, 0x11, 0xe0) }],
  ['from macOS', { 'top/a/b': '1', 'top/c': '2', 'top/.DS_Store': '\0\0\0\x01Bud1', '__MACOSX/top/._c': '' }],
])('reads a zip file %s', async (_, files) => {
  const { records } = await read(zipOf(files));
  expect(records.map(({ path, data }) => [path, data])).toEqual([
    ['', undefined],
    ['/a', undefined],
    ['/a/b', utf8('1')],
    ['/c', utf8('2')],
  ]);
});

test('reads a Zip64 file with comments and extra fields', async () => {
  // Written by Python's zipfile. The last step removes the 32-bit offset of the central directory.
  const zip = fromBase64(
    'UEsDBBQAAAAAAAAAIQC379yDAQAAAAEAAAABAAQAYf7KAAAxUEsDBBQAAAAAAAAAIQANvtUaAQAAAAEAAAABAAQAYv7KAAAyUEsBAhQDFAAAAAAAAAAhALfv3IMB' +
      'AAAAAQAAAAEABAAEAAAAAAAAAIABAAAAAGH+ygAAbm90ZVBLAQIUAxQAAAAAAAAAIQANvtUaAQAAAAEAAAABAAQABAAAAAAAAACAASQAAABi/soAAG5vdGVQSwYG' +
      'LAAAAAAAAAAtAC0AAAAAAAAAAAACAAAAAAAAAAIAAAAAAAAAbgAAAAAAAABIAAAAAAAAAFBLBgcAAAAAtgAAAAAAAAABAAAAUEsFBgAAAAACAAIAbgAAAEgAAAAH' +
      'AGNvbW1lbnQ=',
  ).fill(0xff, -13, -9);
  expect((await read(zip)).records).toMatchObject([{ path: '' }, { path: '/a', data: utf8('1') }, { path: '/b', data: utf8('2') }]);
});

test('reads the ACLs of an export of the CLI', async () => {
  const metadata = '{"version": 1, "root": "/app", "znodes": {"/a": {"acl": ["user:ann:r"], "sha256": "00"}}}';
  const { records } = await read(zipOf({ 'out/a': '1', 'out/.📄export.json': metadata }));
  expect(records).toMatchObject([{ path: '' }, { path: '/a', acl: [{ rights: 1, identity: { scheme: 'user', id: 'ann' } }] }]);
});

test('keeps a single directory on request', async () => {
  const { records } = await read(zipOf({ 'app/a': '1' }), false);
  expect(records.map(({ path }) => path)).toEqual(['', '/app', '/app/a']);
});

test('keeps files that only have the name of an operating system file', async () => {
  const { records } = await read(zipOf({ '.DS_Store': 'a', '._b': '', 'desktop.ini': 'c' }));
  expect(records.map(({ path }) => path).sort()).toEqual(['', '/.DS_Store', '/._b', '/desktop.ini']);
});

test.each(['utf8', 'utf16le'] as const)(
  'reads metadata in %s with a byte order mark and CRLF, inside another directory',
  async (encoding) => {
    const text = '\ufeff{"version": 1,\r\n"znodes": {"/a": {"kind": "container"}}}\r\n';
    const bytes = encoding === 'utf8' ? utf8(text) : new Uint8Array(Uint16Array.from(text, (each) => each.charCodeAt(0)).buffer);
    const { records } = await read(zipOf({ 'copy/app/a': '1', 'copy/app.grove.json': bytes }));
    expect(records[1]).toMatchObject({ path: '/a', lifetime: { kind: 'container' } });
  },
);

/** Returns a zip file of one file, with one byte changed at an offset from the start of its central directory. */
function patched(offset: number, value: number): Bytes {
  const zip = zipOf({ a: 'data' });
  zip[35 + offset] = value;
  return zip;
}

test.each([
  ['not a zip file', utf8('{"a": 1}')],
  ['truncated', zipOf({ a: '1' }).slice(0, -10)],
  ['checksum does not match', patched(-1, 0)],
  ['encrypted', patched(8, 1)],
  ['unsupported compression', patched(10, 12)],
  ['nothing to import', zipOf({})],
  ['a name that is empty', zipOf({ 'a//c': '1', b: '2' })],
  ['outside the directory', zipOf({ '../a': '1' })],
  ['U+1F600', zipOf({ '😀': '1' })],
  ['twice', zipOf({ a: '1', './a': '2' })],
  ['missing or was modified', zipOf({ [`📄long-${'0'.repeat(32)}`]: '1' })],
  ['unknown field "acls"', withMetadata('{"acls": []}')],
  ['"ttlMs" must be an integer', withMetadata('{"kind": "ttl", "ttlMs": "5"}')],
  ['SCHEME:ID:PERMISSIONS', withMetadata('{"acl": ["world:anyone"]}')],
  ['has README.txt outside the exported directory app/. Remove it', zipOf({ 'app/a': '1', 'app.grove.json': '{}', 'README.txt': '' })],
  ['has nothing next to it. Add that directory', zipOf({ 'app.grove.json': '{}' })],
  ['has renamed/ next to it. Rename app.grove.json to renamed.grove.json', zipOf({ 'renamed/a': '1', 'app.grove.json': '{}' })],
])('refuses a file with the cause: %s', async (cause, zip) => {
  await expect(read(zip)).rejects.toThrow(cause);
});

test('refuses too much data before extracting it', async () => {
  const zip = zipSync({ a: new Uint8Array(70_000) }, { level: 0 });
  const header = new DataView(zip.buffer, 31 + 70_000);
  header.setUint16(10, 8, true);
  header.setUint32(24, 65_000_000, true);
  await expect(read(zip)).rejects.toThrow('limit of 64 MB');
});
