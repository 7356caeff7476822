import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseProperties } from './java-properties';
import { memberAddresses } from './member-address';
import { readZooConfig } from './zoo-config';

const parse = (text: string | Buffer): unknown => Object.fromEntries(parseProperties(Buffer.from(text), 'zoo.cfg'));

describe('Java properties', () => {
  test.each([
    ['all three separators', 'a=1\nb : 2\nc 3\nd', { a: '1', b: '2', c: '3', d: '' }],
    ['comments, which do not continue', '# a=1\\\nb=2 # kept\n  ! c=3', { b: '2 # kept' }],
    ['continued lines', 'a=1,\\\n   2,\\\r\n#3\nb=\\\\\nc=\\', { a: '1,2,#3', b: '\\', c: '' }],
    ['escapes', String.raw`a\=b\ c=h\:1\u00e9\tx`, { 'a=b c': 'h:1é\tx' }],
    ['separators in a value', 'server.1=h:1:2;3\nx==y', { 'server.1': 'h:1:2;3', x: '=y' }],
    ['a repeated key', 'a=1\na=2', { a: '2' }],
    ['a byte order mark, CRLF and stray spaces', '\ufeffa = 1 \r\n\tb=2\r', { a: '1', b: '2' }],
    ['UTF-16', Buffer.from('\ufeffa=é\r\n', 'utf16le'), { a: 'é' }],
  ])('reads %s', (_, text, expected) => expect(parse(text)).toEqual(expected));

  test('names a malformed escape', () => expect(() => parse('\ndataDir=C:\\users')).toThrow(/^zoo\.cfg: .*\\users.*write a backslash as/));
  test('rejects ISO 8859-1', () => expect(() => parse(Buffer.from('a=é', 'latin1'))).toThrow('zoo.cfg is not UTF-8 text'));
});

test.each([
  ['zk1:2888:3888', [{ host: 'zk1', port: 3888 }], null],
  ['zk1:2888:3888:observer;2181', [{ host: 'zk1', port: 3888 }], { host: '', port: 2181 }],
  [
    '[::1]:1:2|b:3:4:participant;[::]:5',
    [
      { host: '::1', port: 2 },
      { host: 'b', port: 4 },
    ],
    { host: '::', port: 5 },
  ],
  ['zk1:2888:70000;x y:1', [], null],
])('parses the member address %s', (text, election, client) => expect(memberAddresses(text)).toEqual({ election, client, secure: null }));

describe('a zoo.cfg', () => {
  const directory = mkdtempSync(join(tmpdir(), 'grove-zoo-cfg-'));
  afterAll(() => rmSync(directory, { recursive: true }));
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };

  test('includes the members of a copied dynamic file, and no passwords', async () => {
    write('zoo.cfg.dynamic.1', 'server.1=a:1:2\nother=x');
    const dynamicConfigFile = join(directory, 'original', 'zoo.cfg.dynamic.1');
    const { properties } = await readZooConfig(
      write('zoo.cfg', `dataDir=/d\nssl.keyStore.password=p\ndynamicConfigFile=${dynamicConfigFile}`),
    );
    expect(Object.fromEntries(properties)).toEqual({ dataDir: '/d', 'ssl.keyStore.password': '', dynamicConfigFile, 'server.1': 'a:1:2' });
  });

  test("resolves a relative dynamic file against the server's working directory, or says that it has guessed", async () => {
    mkdirSync(join(directory, 'cwd'));
    write('cwd/members', 'server.1=current:1:2');
    const siblingFile = write('members', 'server.1=stale:1:2');
    const file = write('relative.cfg', 'dataDir=/d\ndataLogDir=/logs\ndynamicConfigFile=members');
    const running = await readZooConfig(file, (logs) => (logs === '/logs' ? join(directory, 'cwd') : null));
    expect([running.properties.at(-1), running.assumedDynamicFile]).toEqual([['server.1', 'current:1:2'], undefined]);
    expect(await readZooConfig(file)).toMatchObject({ assumedDynamicFile: siblingFile });
  });

  test('is refused if it is another kind of file, or if its dynamic file is missing', async () => {
    await expect(readZooConfig(write('notes', 'a=1'))).rejects.toThrow('has no dataDir setting');
    await expect(readZooConfig(write('large', '#'.repeat(2 ** 20 + 1)))).rejects.toThrow('is not a configuration file');
    await expect(readZooConfig(write('lost.cfg', 'dataDir=/d\ndynamicConfigFile=gone'))).rejects.toThrow(
      'dynamicConfigFile=gone, which was not found',
    );
  });
});
