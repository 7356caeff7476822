import { ErrorCode } from '@grove/wire';
import { newCliFixture, ok, type CliFixture } from './run-grove.testkit';

/** These tests script the replica's responses. `test/integration/cli/queue-commands.test.ts` uses a real one. */

let cli: CliFixture;
beforeEach(async () => (cli = await newCliFixture()));
afterEach(() => cli.stop());

const removals = (): unknown[] => cli.server.requests('RemoveDeadLetter').map(({ item, retry }) => [item, retry]);

function scriptTwoPages(): void {
  cli.server.on.DescribeQueue = ({ pageToken }) =>
    pageToken.length === 0
      ? [{ deadLetters: [{ item: 'c' }, { item: 'b' }], nextPageToken: Uint8Array.of(1) }]
      : [{ deadLetters: [{ item: 'a' }] }];
  cli.server.on.RemoveDeadLetter = () => [{ found: true }];
}

test('lists the dead letters of all pages', async () => {
  scriptTwoPages();
  expect((await cli.run(['queue', 'dead', 'list', '/q'])).out).toMatch(/^ITEM .*\nc .*\nb .*\na .*\n$/);
});

test('--all retries each listed item once, oldest first, although the dead letters never run out', async () => {
  scriptTwoPages();
  expect(await cli.run(['queue', 'dead', 'retry', '/q', '--all'])).toEqual(ok('retried 3 dead letters\n'));
  expect(removals()).toEqual(['a', 'b', 'c'].map((item) => [item, true]));
});

test('delete --all changes nothing without a confirmation', async () => {
  scriptTwoPages();
  const args = ['queue', 'dead', 'delete', '/q', '--all'];
  expect(await cli.run(args)).toMatchObject({ code: 2, err: 'grove: this deletes all dead letters of /q; add --yes to confirm\n' });
  const ask = jest.fn(() => Promise.resolve('n'));
  expect(await cli.run(args, { ask })).toMatchObject({ code: 1, err: 'grove: not confirmed; nothing was changed\n' });
  expect(ask).toHaveBeenCalledWith('Delete 3 dead letters of /q? [y/N] ');
  expect(removals()).toEqual([]);
  expect(await cli.run(args, { ask: () => Promise.resolve('y') })).toEqual(ok('deleted 3 dead letters\n'));
  expect(removals()).toEqual(['a', 'b', 'c'].map((item) => [item, false]));
});

test.each([
  ['dead retry /q', 'or --all'],
  ['dead retry /q a --all', 'or --all'],
  ['put /q', 'specify the data once'],
  ['put /q x --priority high', 'Expected an integer'],
  ['put /q x --delay 5', 'with a unit'],
])('queue %s is a usage error', async (line, message) => {
  const { code, err } = await cli.run(['queue', ...line.split(' ')]);
  expect(err).toContain(message);
  expect(code).toBe(2);
});

test('put sends the same ID again after a lost response', async () => {
  cli.server.on.PutItem = () => (cli.server.requests('PutItem').length === 1 ? [ErrorCode.CONNECTIONLOSS] : [{ zxid: 7 }]);
  expect(await cli.run(['queue', 'put', '/q', '-', '--priority', '0', '--delay', '2s'], { stdin: 'job' })).toEqual(ok(''));
  const [first, second] = cli.server
    .requests('PutItem')
    .map(({ id, data, priority, delayMs }) => [id, Buffer.from(data).toString(), priority, delayMs]);
  expect(first).toEqual([expect.any(String), 'job', 0, 2_000]);
  expect(second).toEqual(first);
});

test.each([undefined, 'plain'] as const)("escapes other clients' text (terminal: %s)", async (person) => {
  const item = { item: 'i', worker: 'w\x1b[2J', error: 'one\ntwo\u202e', dataPrefix: Uint8Array.of(0x61, 0xff, 0x07) };
  cli.server.on.DescribeQueue = () => [{ active: 21, activeItems: [item] }];
  const { out } = await cli.run(['queue', 'show', '/q'], person && { person });
  expect(out).toContain('Active items, longest-running first (1 of 21):');
  expect(out).toMatch(/\ni +w\\x1b\[2J .* a\\xff\\x07 +one\\ntwo\\u202e\n$/);
});

test('holders works with a replica that lacks DescribeQueue', async () => {
  cli.server.on.FollowHolders = () => [{}, 'stall'];
  expect(await cli.run(['holders', '/q'])).toEqual(ok('no holders or waiters\n'));
  expect(await cli.run(['queue', 'show', '/q'])).toMatchObject({ code: 1, err: expect.stringContaining('UNIMPLEMENTED') as string });
});
