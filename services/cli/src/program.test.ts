import { mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventLoopTime } from '@grove/test-kit';
import { TestServer, stoppedEndpoint } from '@grove/replica/testing/test-server.testkit';
import { newCliFixture, ok, type CliFixture, type RunOptions, type RunResult } from './run-grove.testkit';

jest.useFakeTimers(eventLoopTime);

let fixture: CliFixture;
let server: TestServer;
let endpoint: string;
let directory: string;

beforeEach(async () => {
  fixture = await newCliFixture();
  ({ server, endpoint, directory } = fixture);
});

afterEach(() => fixture.stop());

const grove = (args: readonly string[], options?: RunOptions): Promise<RunResult> => fixture.run(args, options);

test('--version prints the package version', async () => {
  const { version } = JSON.parse(readFileSync(join(__dirname, '..', '..', '..', 'package.json'), 'utf8')) as { version: string };
  expect(await grove(['--version'])).toEqual(ok(`${version}\n`));
});

describe('data from standard input', () => {
  const bytes = Uint8Array.of(0, 255, 10, 13, 128);

  test('set without a data argument fails and leaves the znode unchanged', async () => {
    await grove(['create', '/a', 'kept']);
    const refused = await grove(['set', '/a'], { stdin: 'x\n' });
    expect(refused.code).toBe(2);
    expect(refused.err).toContain('specify the data once');
    expect(await grove(['get', '/a'])).toEqual(ok('kept'));
    expect(await grove(['set', '/a', 'given'], { stdin: 'x' })).toEqual(ok(''));
    expect(await grove(['get', '/a'])).toEqual(ok('given'));
    expect(await grove(['set', '/a', ''], { stdin: 'x' })).toEqual(ok(''));
    expect(await grove(['get', '/a'])).toEqual(ok(''));
    expect(await grove(['create', '/b'], { stdin: 'x' })).toEqual(ok('/b\n'));
  });

  test('stores stdin byte for byte if the data argument is "-"', async () => {
    await grove(['create', '/a', '-'], { stdin: bytes });
    expect([...(server.znodes.get('/a')?.data ?? [])]).toEqual([...bytes]);
    await grove(['set', '/a', '']);
    await grove(['set', '/a', '-'], { stdin: bytes });
    expect([...(server.znodes.get('/a')?.data ?? [])]).toEqual([...bytes]);
  });
});

describe('subcommands', () => {
  test('create, get, set, ls, exists and delete work on a znode', async () => {
    expect(await grove(['create', '/a', 'hello'])).toEqual(ok('/a\n'));
    expect(await grove(['create', '-s', '/a/n-'])).toEqual(ok('/a/n-0000000000\n'));
    expect(await grove(['get', '/a'])).toEqual(ok('hello'));
    expect(await grove(['set', '/a', '-', '-v', '0'], { stdin: 'from stdin' })).toEqual(ok(''));
    expect(await grove(['--output', 'json', 'get', '/a'])).toEqual(
      ok('{\n  "path": "/a",\n  "data": "from stdin",\n  "encoding": "utf8"\n}\n'),
    );
    expect(await grove(['ls', '/'])).toEqual(ok('a\nzookeeper\n'));
    expect(await grove(['ls', '-R', '/a', '--output', 'json'])).toEqual(ok('[\n  "/a",\n  "/a/n-0000000000"\n]\n'));
    expect(await grove(['exists', '/a'])).toEqual(ok('true\n'));
    expect(await grove(['exists', '/none'])).toEqual({ code: 1, out: 'false\n', err: '' });
    expect((await grove(['stat', '/a'])).out).toMatch(/^czxid +\d+\n(.+\n)+version +1\n/m);
    expect(await grove(['rm', '/a/n-0000000000'])).toEqual(ok(''));
    expect(await grove(['rm', '-r', '/a'])).toEqual(ok(''));
    expect(server.znodes.size).toBe(1);
  });

  test('multi applies all parts atomically, or reports the part that failed', async () => {
    const parts = [
      { op: 'create', path: '/m', data: 'x' },
      { op: 'check', path: '/m', version: 0 },
    ];
    expect(await grove(['multi', '-'], { stdin: JSON.stringify(parts) })).toEqual(ok('/m\nok\n'));
    expect(
      await grove(['multi', '-'], {
        stdin: JSON.stringify([
          { op: 'set', path: '/m', data: 'y' },
          { op: 'delete', path: '/none' },
        ]),
      }),
    ).toEqual({
      code: 1,
      out: '',
      err: 'grove: NONODE: /none: operation 2 of 2 failed; nothing was changed\n',
    });
    expect(Buffer.from(server.znodes.get('/m')?.data ?? []).toString()).toBe('x');
  });

  test('status shows every endpoint and fails if one does not respond', async () => {
    const stopped = await stoppedEndpoint();
    const both = await grove(['status'], { endpoints: `${endpoint},${stopped}` });
    expect(both.code).toBe(1);
    expect(both.out).toMatch(/^ENDPOINT .*\n127\.0\.0\.1:\d+ +1 +leader +1 +1 /);
    expect(both.err).toContain(stopped);
    expect((await grove(['status', '--output', 'json'])).code).toBe(0);
  });

  test('status uses narrow tables at a terminal', async () => {
    expect((await grove(['status'], { person: 'plain' })).out).toMatch(/^REPLICA +ROLE .*\n1 +leader .*\n\nREPLICA .* ENDPOINT\n/);
  });

  test('watch prints events and exits cleanly on Ctrl-C', async () => {
    const { promise: interrupted, resolve: interrupt } = Promise.withResolvers<void>();
    server.on.Watch = () => [{ zxid: 29 }, { events: [{ type: 'dataChanged', path: '/w/x', zxid: 30 }], zxid: 30 }, 'stall'];
    const watching = grove(['watch', '-r', '/w'], { interrupted, onOutput: interrupt });
    expect(await watching).toEqual(ok('30  data changed  /w/x\n'));
  });

  test('watch prints the requested values and marks those that the server no longer has', async () => {
    const values = { data: Buffer.from('new'), previousData: Buffer.from('old') };
    const events = [
      { type: 'dataChanged', path: '/w', zxid: 30, ...values },
      { type: 'deleted', path: '/w', zxid: 31, previousDataAbsent: true },
    ] as const;
    server.on.Watch = () => [{ zxid: 29 }, { events, zxid: 31 }, 'stall'];
    const watching = grove(['watch', '-d', '-p', '-n', '2', '/w']);
    expect(await watching).toEqual(ok('30  data changed  /w  now "new"  before "old"\n31  deleted  /w  before (no longer held)\n'));
    expect(server.requests('Watch')).toMatchObject([{ withData: true, withPreviousData: true }]);
  });

  test('create --ephemeral keeps the znode until Ctrl-C', async () => {
    const { promise: interrupted, resolve: interrupt } = Promise.withResolvers<void>();
    let hasPrinted = false;
    const isHeld = (): boolean => hasPrinted && server.znodes.has('/e');
    const holding = grove(['create', '-e', '/e'], { interrupted, onOutput: () => (hasPrinted = true) });
    while (!isHeld()) await new Promise((resolve) => setTimeout(resolve, 5));
    interrupt();
    expect(await holding).toMatchObject({ code: 0, out: '/e\n' });
  });
});

describe('errors', () => {
  test.each([
    [['get', '/none'], 1, 'grove: NONODE: /none ('],
    [['get', 'none'], 2, 'grove: invalid path "none"'],
    [['get'], 2, "error: missing required argument 'path'"],
    [['frobnicate'], 2, "error: unknown command 'frobnicate'"],
    [['set', '/', 'x', '-v', 'one'], 2, 'error: option'],
    [['--output', 'xml', 'ls', '/'], 2, 'error: option'],
    [['rm', '-r', '/'], 2, 'grove: the root cannot be deleted'],
    [['rm', '-r', '/zookeeper/quota'], 2, 'grove: /zookeeper/quota is reserved by Grove and cannot be deleted'],
    [['--endpoints', 'nowhere', 'ls', '/'], 2, 'grove: invalid endpoint "nowhere"'],
    [['multi', '/none/such'], 1, 'grove: ENOENT'],
    [['start', '--replicas', 'many'], 2, "grove: --replicas 'many' is not an integer from 1 to 9."],
    [['start', 'three'], 2, "grove: Unexpected argument 'three'."],
  ] as const)('%j prints a one-line error and exits with %d', async (args, code, line) => {
    const ran = await grove(args);
    expect(ran.code).toBe(code);
    expect(ran.out).toBe('');
    expect(ran.err.split('\n')[0]).toContain(line);
    expect(ran.err).not.toContain('    at ');
  });

  test('the error names the endpoints if no replica is reachable', async () => {
    const ran = await grove(['--timeout', '0.3', 'ls', '/'], { endpoints: await stoppedEndpoint() });
    expect(ran.code).toBe(1);
    expect(ran.err).toMatch(/^grove: CONNECTIONLOSS: .*127\.0\.0\.1:\d+.*grove start.*\n$/);
  });

  test('--help and completion show one name per command, in lower case', async () => {
    const names = (await grove(['complete', '--', ''])).out;
    expect(names).toMatch(/^([a-z-]+\n)+$/);
    expect(names + (await grove(['--help'])).out).not.toMatch(/getAcl|deleteall|^cd$/m);
  });

  test.each([
    [[], ['Getting started:', 'Cluster operations:', 'Global options:', '--endpoints']],
    [['member'], ['Commands:', 'Options:']],
    [['import'], ['Options:', '--once', 'ZooKeeper connection options:', '--from-auth']],
  ])('the help of %j lists commands first and connection options last', async (words, parts) => {
    const { out } = await grove([...words, '--help']);
    expect(out).toMatch(new RegExp(parts.join('.*'), 's'));
  });

  test('--help exits with 0', async () => {
    const ran = await grove(['--help']);
    expect(ran.code).toBe(0);
    expect(ran.out).toContain('GROVE_ENDPOINTS');
    expect((await grove(['import', '--help'])).out).toContain('Symbolic links are followed');
    const start = await grove(['start', '--help']);
    expect(start).toEqual(ok(expect.stringContaining('grove start [options]') as string));
  });
});

describe('import and export', () => {
  /** Reads a directory tree. Directories map to null and files to base64. */
  function contents(root: string, below = ''): Record<string, string | null> {
    const found: Record<string, string | null> = {};
    for (const entry of readdirSync(join(root, below), { withFileTypes: true })) {
      const path = join(below, entry.name);
      if (entry.isDirectory()) Object.assign(found, { [path]: null }, contents(root, path));
      else if (entry.name !== '.📄export.json') found[path] = readFileSync(join(root, path)).toString('base64');
    }
    return found;
  }

  function makeSource(): string {
    const source = join(directory, 'source');
    mkdirSync(join(source, 'deep', 'er', 'empty folder'), { recursive: true });
    writeFileSync(join(source, 'empty file'), '');
    writeFileSync(join(source, 'deep', 'Größe'), Buffer.from([0, 255, 10, 13]));
    for (let index = 0; index < 40; index++) writeFileSync(join(source, 'deep', 'er', `f${index}`), 'x'.repeat(index + 1));
    return source;
  }

  test('round-trips empty files, empty directories and binary data, even if the connection breaks midway', async () => {
    const source = makeSource();
    server.breakAfterWrites = 1;
    expect(await grove(['import', source, '/in/here'])).toEqual(ok('imported 42 files and 4 directories (824 bytes) into /in/here\n'));
    expect(server.breaks).toBe(1);
    const target = join(directory, 'target');
    expect(await grove(['export', '/in/here', target])).toEqual(ok(`exported 42 files and 4 directories (824 bytes) to ${target}\n`));
    expect(contents(target)).toEqual(contents(source));
  });

  test('follows symbolic links, and skips dangling and cyclic ones only with --allow-partial', async () => {
    const source = makeSource();
    symlinkSync('deep/er', join(source, 'folder link'));
    symlinkSync('deep/Größe', join(source, 'file link'));
    symlinkSync('nowhere', join(source, 'dangling'));
    symlinkSync('..', join(source, 'deep', 'circle'));
    expect(await grove(['import', source, '/s'])).toMatchObject({ code: 1, err: expect.stringMatching(/dangling.*circle/) as string });
    expect(server.znodes.has('/s')).toBe(false);
    const ran = await grove(['import', source, '/s', '--allow-partial']);
    expect(ran).toMatchObject({ code: 0, out: expect.stringMatching(/^skipped .*dangling.*\nskipped .*circle/) as string });
    expect(Buffer.from(server.znodes.get('/s/file link')?.data ?? [])).toEqual(Buffer.from([0, 255, 10, 13]));
    expect(server.znodes.has('/s/folder link/f39')).toBe(true);
  });

  test('writes nothing if any file fails validation', async () => {
    const source = makeSource();
    await using small = await TestServer.start({ engine: { maxDataBytes: 30 } });
    const options = { endpoints: small.endpoint };
    expect(await grove(['import', source, '/s'], options)).toMatchObject({
      code: 1,
      err: expect.stringMatching(/f30 is 31 bytes, but the znode size limit is 30/) as string,
    });
    writeFileSync(join(source, 'bell\u0007'), '');
    expect(await grove(['import', source, '/s'], options)).toMatchObject({ code: 1, err: expect.stringContaining('U+0007') as string });
    expect(small.znodes.size).toBe(1);
    expect((await grove(['import', join(directory, 'none'), '/s'])).code).toBe(2);
  });

  test('rejects a non-empty target without --force', async () => {
    const source = makeSource();
    await grove(['import', source, '/s']);
    expect(await grove(['import', source, '/s'])).toMatchObject({ code: 1, err: expect.stringContaining('/s is not empty') as string });
    writeFileSync(join(source, 'deep', 'er', 'f0'), 'changed');
    expect((await grove(['import', '--force', source, '/s'])).code).toBe(0);
    const target = join(directory, 'target');
    mkdirSync(target);
    writeFileSync(join(target, 'mine'), '');
    expect(await grove(['export', '/s', target])).toMatchObject({ code: 1, err: expect.stringContaining('is not empty') as string });
    expect((await grove(['export', '--force', '--allow-partial', '/s', target])).code).toBe(0);
    expect(contents(target)).toEqual({ ...contents(source), mine: '' });
  });

  test('round-trips a znode with both data and children through a reserved file name', async () => {
    for (const [path, data] of [
      ['/both', 'top'],
      ['/both/in', 'inner'],
      ['/both/in/leaf', 'x'],
      ['/both/data', 'child'],
      ['/both/plain', ''],
    ]) {
      await grove(['create', path ?? '', data ?? '']);
    }
    const target = join(directory, 'target');
    expect((await grove(['export', '/both', target])).code).toBe(0);
    const text = (data: string): string => Buffer.from(data).toString('base64');
    const written = {
      '\u{1F4C4}data': text('top'),
      data: text('child'),
      in: null,
      'in/\u{1F4C4}data': text('inner'),
      'in/leaf': text('x'),
      plain: null,
    };
    expect(contents(target)).toEqual(written);

    expect(await grove(['import', target, '/again'])).toEqual(ok('imported 4 files and 3 directories (14 bytes) into /again\n'));
    for (const path of ['', '/in', '/in/leaf', '/data', '/plain']) {
      expect(server.znodes.get(`/again${path}`)?.data.toString()).toBe(server.znodes.get(`/both${path}`)?.data.toString());
    }
    expect(server.znodes.size).toBe(11);
    expect((await grove(['export', '/again', join(directory, 'second')])).code).toBe(0);
    expect(contents(join(directory, 'second'))).toEqual(written);
  });

  test('export rejects a znode that would become a single file instead of a directory', async () => {
    await grove(['create', '/file', 'data']);
    expect(await grove(['export', '/file', join(directory, 'x')])).toMatchObject({
      code: 1,
      err: expect.stringContaining('grove get /file') as string,
    });
  });

  test.each([
    [['import', '/a'], 'missing argument: import DIR PATH, or import --from'],
    [['export', '/a'], 'missing argument: export PATH DIR, or export --to'],
    [['import', 'dir', '/a', '--once'], '--once and --acl require --from or --to'],
    [['import', '/a', '/b', '--from', 'zookeeper://127.0.0.1:9/a'], 'specify at most one path'],
    [['import', '--force', '--from', 'zookeeper://127.0.0.1:9/a'], '--force applies only to directories'],
    [['import', '--from', 'zookeeper://127.0.0.1:9/a', '/zookeeper/a'], 'is reserved by Grove'],
    [['import', '--from', 'zookeeper://127.0.0.1:9/a', '--from-auth', 'secret'], '--from-auth requires SCHEME:CREDENTIAL'],
    [['export', '--to', 'zookeeper://127.0.0.1:9/zookeeper'], 'is reserved by ZooKeeper'],
  ])('%p is a usage error', async (args, reason) => {
    expect(await grove(args)).toMatchObject({ code: 2, out: '', err: expect.stringContaining(reason) as string });
  });

  test('the error names the unreachable ZooKeeper servers and a remedy', async () => {
    const servers = await Promise.all([stoppedEndpoint(), stoppedEndpoint()]);
    const ran = await grove(['--timeout', '0.1', 'import', '--once', '--from', `zookeeper://${servers.join()}/a`]);
    expect(ran).toMatchObject({ code: 1, out: '' });
    expect(ran.err).toMatch(
      /^grove: could not connect to ZooKeeper within 0.1 s \(.*127.0.0.1:\d+: .*\)\. Check that ZooKeeper is running.*\n$/,
    );
  });
});
