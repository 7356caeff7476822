import { stoppedEndpoint } from '@grove/replica/testing/test-server.testkit';
import { newCliFixture, ok, type CliFixture, type RunOptions, type RunResult } from './run-grove.testkit';

let fixture: CliFixture;

beforeEach(async () => {
  fixture = await newCliFixture();
});
afterEach(() => fixture.stop());

const grove = (args: readonly string[], options?: RunOptions): Promise<RunResult> => fixture.run(args, options);

test('binary data is escaped at a terminal and unchanged in a pipe', async () => {
  await grove(['create', '/a', '-'], { stdin: '\x1b[31mred' });
  expect(await grove(['get', '/a'])).toEqual(ok('\x1b[31mred'));
  expect(await grove(['get', '/a'], { person: 'colors' })).toEqual(ok('\\x1b[31mred\n'));
});

test('errors are red if colors are enabled', async () => {
  const missing = 'NONODE: /a (the znode or its parent does not exist; list znodes with `grove ls`)\n';
  expect((await grove(['get', '/a'])).err).toBe(`grove: ${missing}`);
  expect((await grove(['get', '/a'], { person: 'plain' })).err).toBe(`grove: ${missing}`);
  expect((await grove(['get', '/a'], { person: 'colors' })).err).toBe(`\x1b[31mgrove:\x1b[0m ${missing}`);
});

test('Ctrl-C interrupts waiting for a replica', async () => {
  const interrupted = new Promise<void>((resolve) => setTimeout(resolve, 50));
  expect(await grove(['get', '/a'], { endpoints: await stoppedEndpoint(), interrupted })).toEqual({ code: 130, out: '', err: '' });
});

describe('ls -l', () => {
  test('prints one row per child, or per descendant with -R', async () => {
    await grove(['create', '/b', 'data']);
    await grove(['create', '/a']);
    await grove(['create', '/a/名']);
    const client = await fixture.connect();
    await client.create('/a/e', '', { ephemeral: true });
    const time = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z`;
    const head = String.raw`^VERSION +BYTES +CHILDREN +KIND +CHANGED +NAME\n`;
    expect((await grove(['ls', '-l', '/'])).out).toMatch(
      new RegExp(String.raw`${head}0 +0 +2 +persistent +${time}  a\n0 +4 +0 +persistent +${time}  b\n.* - +zookeeper\n$`),
    );
    const all = (await grove(['ls', '-l', '-R', '/a'])).out;
    expect(all).toMatch(new RegExp(String.raw`${head}.*  /a\n.* ephemeral of ${client.sessionId} +${time}  /a/e\n.*  /a/名\n$`));
    expect((await grove(['ls', '-l', '/b'])).out).toBe('');
    expect(JSON.parse((await grove(['ls', '-l', '/', '--json'])).out)).toMatchObject([
      { name: 'a', stat: { numChildren: 2 } },
      { name: 'b' },
      { name: 'zookeeper' },
    ]);
    // At a terminal, timestamps are shown in local time.
    expect((await grove(['ls', '-l', '/'], { person: 'plain' })).out).toMatch(/persistent {2}\d{4}-\d\d-\d\d \d\d:\d\d:\d\d {2}a\n/);
    await client.close();
  });

  test('prints many children page by page under one header', async () => {
    const client = await fixture.connect();
    await Promise.all(Array.from({ length: 2_500 }, (_, number) => client.create(`/n${number}`, '')));
    await client.close();
    const lines = (await grove(['ls', '-l', '/'])).out.trimEnd().split('\n');
    expect(lines).toHaveLength(2_502);
    expect(new Set(lines).size).toBe(2_502);
    expect(new Set(lines.map((line) => line.search(/\S+$/))).size).toBe(1);
  });
});

describe('watch', () => {
  const watching = async (options: RunOptions, ...more: string[]): Promise<string> => {
    const events = [
      { type: 'created', path: '/w', zxid: 30, data: Uint8Array.of(0x1b, 0xff) },
      { type: 'dataChanged', path: '/w', zxid: 31, data: Buffer.from('x'.repeat(600)) },
    ] as const;
    fixture.server.on.Watch = () => [{ zxid: 29 }, { events, zxid: 31 }, 'stall'];
    return (await grove(['watch', '-d', '-n', '2', '/w', ...more], options)).out;
  };

  test('at a terminal, shows the time, escapes binary data and truncates long values', async () => {
    expect(await watching({ person: 'plain' })).toMatch(
      /^\d\d:\d\d:\d\d\.\d{3} {2}30 {2}created {7}\/w {2}now "\\x1b\\xff"\n\S+ {2}31 {2}data changed {2}\/w {2}now "x{500}" … \(600 bytes\)\n$/,
    );
  });

  test('with -t, prints timestamps even if the output is a pipe', async () => {
    expect(await watching({}, '-t')).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z {2}30 {2}created {2}\/w {2}now "G\/8="\n/);
  });
});
