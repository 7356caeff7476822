import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { GREETING, ReplyDecoder, encodeReply, type Reply } from './file-protocol';
import { serveFiles } from './file-server';
import { findLogWriters } from './log-writers';
import { probePort } from './probe-port';
import { ConnectionLost, ServeProcess } from './serve-process';
import { parseServerName } from './server-name';

const directory = mkdtempSync(join(tmpdir(), 'grove-serve-'));
const log = join(directory, 'version-2', 'log.1');
mkdirSync(join(directory, 'version-2'));
writeFileSync(log, 'abcdef');
writeFileSync(join(directory, 'version-2', 'notes'), 'not for serving');
afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  ['/d', { host: null, path: '/d', logDirectory: null }],
  ['./a:b,/l', { host: null, path: './a:b', logDirectory: '/l' }],
  ['me@zk-1.x:/a b/$c:d', { host: 'me@zk-1.x', path: '/a b/$c:d' }],
  ['pod/zk-0:data,log', { host: 'pod/zk-0', path: 'data', logDirectory: 'log' }],
])('parses the server %s', (text, expected) => expect(parseServerName(text)).toMatchObject(expected));

test.each(['', 'zk1:', '/a,', '/a,/b,/c', 'zk1:2181', '-x:/d', 'a b:/d', 'a;b:/d'])('refuses the server "%s"', (text) => {
  expect(() => parseServerName(text)).toThrow(expect.objectContaining({ isUsageError: true }) as Error);
});

test("the file server serves only ZooKeeper's files", async () => {
  const read = (name: string, offset = 2): object => ({ type: 'read', name, offset, length: 10 });
  const requests = [
    { type: 'open', path: directory, logDirectory: null },
    { type: 'list' },
    ...[read('log.1'), read('log.2'), read('notes'), read('../version-2/log.1'), read('log.1', -1)],
    { type: 'apply', change: { type: 'fence', fence: { name: 'log.7fff000000000000', clusterId: '' } } },
    { type: 'open', path: join(directory, 'version-2', 'notes'), logDirectory: null },
  ];
  const decoder = new ReplyDecoder();
  const replies: Reply[] = [];
  await serveFiles(Readable.from(requests.map((request, id) => JSON.stringify({ ...request, id }))), (bytes) => {
    for (const reply of decoder.push(Buffer.from(bytes))) replies[reply.id] = reply;
  });
  expect(replies.slice(1).map(({ result, error, bytes }) => error ?? [result, Buffer.from(bytes).toString()])).toEqual([
    [[{ name: 'log.1', bytes: 6 }], ''],
    [true, 'cdef'],
    [false, ''],
    "notes is not one of ZooKeeper's data files",
    "../version-2/log.1 is not one of ZooKeeper's data files",
    expect.stringContaining('cannot read 10 bytes at offset -1'),
    expect.stringContaining('without --writable'),
    expect.stringContaining('has no dataDir setting'),
  ]);
});

test('a reply is returned only when it is complete, and a login banner is skipped', () => {
  const output = Buffer.concat([Buffer.from(`Welcome\n${GREETING}`), encodeReply({ id: 1, result: true }, Buffer.from('abc'))]);
  const decoder = new ReplyDecoder();
  expect([...output.subarray(0, -1)].flatMap((byte) => decoder.push(Buffer.of(byte)))).toEqual([]);
  expect(decoder.push(output.subarray(-1))).toEqual([{ id: 1, result: true, bytes: Buffer.from('abc') }]);
});

test.each([
  ['exits', 'echo no route >&2; exit 255', 10_000, 'exited with code 255 (no route)'],
  ['exits cleanly without a reply', `printf '${GREETING}'`, 10_000, 'exited with code 0'],
  ['hangs', 'exec sleep 60', 50, 'no response for 0.05 s'],
  ['has another version', 'echo grove-migrate-serve 2; exec sleep 60', 10_000, 'install the same version'],
  ['runs in a terminal', String.raw`printf 'grove-migrate-serve 1\r\n'; exec sleep 60`, 10_000, 'remove -t'],
])('a call fails if the remote command %s', async (_, command, silenceMs, message) => {
  const failure: unknown = await new ServeProcess(command, silenceMs).call({ type: 'list' }).catch((error: unknown) => error);
  expect(failure).toBeInstanceOf(ConnectionLost);
  expect(String(failure)).toContain(message);
});

test('a probe distinguishes an open port from a closed one', async () => {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  expect(await probePort(address)).toEqual({ state: 'open' });
  await new Promise((resolve) => server.close(resolve));
  expect(await probePort(address)).toEqual({ state: 'refused' });
});

(existsSync('/proc/self/fd') ? test : test.skip)('only a process that writes the log counts as its writer (requires /proc)', () => {
  const writersWith = (flags: string, of: string): number[] => {
    const descriptor = openSync(log, flags);
    const pids = findLogWriters(of).map(({ pid }) => pid);
    closeSync(descriptor);
    return pids;
  };
  expect([writersWith('r', directory), writersWith('a', directory), writersWith('a', join(directory, 'other'))]).toEqual([
    [],
    [process.pid],
    [],
  ]);
});
