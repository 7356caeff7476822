import { randomBytes } from 'node:crypto';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { connect, type GroveClient } from '@grove/typescript';
import { BackgroundGrove, WAIT_MS } from '../../cluster/background-grove';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';

jest.setTimeout(90_000);

let cluster: GroveCluster;
let client: GroveClient;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'watch-command', replicas: 1, flags: superuser.flags });
  client = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
});
afterAll(async () => {
  await client.close();
  await cluster.close();
});

const PRINT = 'echo "$GROVE_WATCH_EXISTS:$(cat)"';
const watch = (args: string, script: string, environment = {}): BackgroundGrove =>
  new BackgroundGrove(cluster, ['watch', ...args.split(' '), '--', 'sh', '-c', script], environment);

test('the command runs for a created and changed znode, but not for a missing one or for its children', async () => {
  const watching = watch('/life', PRINT);
  await watching.shows('err', '/life does not exist; waiting');
  await client.create('/life', '$(touch injected)');
  await watching.shows('out', 'true:$(touch injected)\n');
  await client.create('/life/child', 'ignored');
  await client.setData('/life', '');
  await watching.shows('out', 'true:\n');
  await client.delete('/life', { subtree: true });
  await watching.shows('err', '/life does not exist', 2);
  expect(await watching.stop()).toMatchObject({ code: 0, out: 'true:$(touch injected)\ntrue:\n' });
  expect(readdirSync(watching.directory)).toEqual([]);
});

test('binary data of the maximum size arrives unchanged through /dev/stdin, need not be read, and leaves no file', async () => {
  const data = randomBytes(2 ** 20 - 1);
  const path = '/binary;$(id)';
  await client.create(path, data);
  const reading = watch(`${path} -n 1`, 'ls; cat /dev/stdin > copy; echo "$GROVE_WATCH_PATH"', { TMPDIR: '.' });
  expect(await watch(`${path} -n 1`, 'exit 3').ended).toEqual({ code: 3, out: '', err: '' });
  expect(await reading.ended).toEqual({ code: 0, out: `${path}\n`, err: '' });
  expect(readFileSync(reading.file('copy')).equals(data)).toBe(true);
});

test('all changes during a slow run lead to one more run, with the last state', async () => {
  await client.create('/burst', 'first');
  const watching = watch('/burst', `${PRINT}; until [ -e go ]; do sleep 0.05; done; echo done`);
  await watching.shows('out', 'true:first\n');
  await Promise.all(Array.from({ length: 500 }, (_, n) => client.setData('/burst', `value ${n}`)));
  writeFileSync(watching.file('go'), '');
  await watching.shows('out', 'done\n', 2);
  expect((await watching.stop()).out).toBe('true:first\ndone\ntrue:value 499\ndone\n');
});

test('-r passes the subtree as JSON, and never part of a transaction', async () => {
  const watching = watch('-r /tree', 'cat > input; head -c 1000 input; grep -o \'"name"\' input | wc -l | sed "s/^/ znodes=/"');
  await watching.shows('out', '{"path":"/tree","name":"tree","data":null,"children":[]}\n');
  const create = (path: string, data: string | Uint8Array) => ({ type: 'create', path, data }) as const;
  await client.multi([create('/tree', ''), create('/tree/b', Uint8Array.of(255)), create('/tree/a', 'x'), create('/tree/a/1', 'é')]);
  await watching.shows('out', 'znodes=4\n');
  const znode = (path: string, data: string, children: object[] = [], encoding = 'utf8'): object => {
    return { path, name: path.split('/').at(-1), data, encoding, children };
  };
  expect(JSON.parse(watching.out.split('\n')[2] ?? '')).toEqual(
    znode('/tree', '', [znode('/tree/a', 'x', [znode('/tree/a/1', 'é')]), znode('/tree/b', '/w==', [], 'base64')]),
  );
  await client.multi(Array.from({ length: 500 }, (_, n) => create(`/tree/large-${n}`, 'x'.repeat(1_500))));
  await watching.shows('out', 'znodes=504\n');
  expect((await watching.stop()).out.match(/znodes=\d+/g)).toEqual(['znodes=1', 'znodes=4', 'znodes=504']);
});

test('a failed run is repeated without a change', async () => {
  await client.create('/retry', 'x');
  const { code, out, err } = await watch('/retry --json -n 2', 'cat; [ -e ran ] || { touch ran; exit 5; }').ended;
  expect([code, out]).toEqual([0, '{"path":"/retry","name":"retry","data":"x","encoding":"utf8"}\n'.repeat(2)]);
  expect(err).toBe('grove: sh failed with exit code 5; retrying in 1 s, or after a change\n');
});

test('lost permissions are not mistaken for a deletion, and the hidden change is delivered later', async () => {
  await client.create('/secret', 'old');
  const watching = watch('/secret', PRINT);
  await watching.shows('out', 'true:old\n');
  await grove(cluster.endpoints(), 'acl', 'set', '/secret', 'world:anyone:w');
  await client.setData('/secret', 'new');
  await watching.shows('err', 'cannot read /secret');
  expect(await grove(cluster.endpoints(), 'watch', '/secret', '--', 'true')).toMatchObject({
    code: 1,
    err: expect.stringContaining('NOAUTH') as string,
  });
  expect(watching.out).toBe('true:old\n');
  await grove(cluster.endpoints(), ...superuser.args, 'acl', 'set', '/secret', 'world:anyone:r');
  await watching.shows('out', 'true:new\n');
  await watching.shows('err', 'can read /secret again');
});

test.each(['SIGINT', 'SIGTERM', 'SIGQUIT'] as const)('%s is forwarded, and ends grove after the run', async (signal) => {
  const watching = watch('/', `trap 'echo cleaned; exit 9' ${signal.slice(3)}; ulimit -c 0; echo started; while :; do sleep 0.1; done`);
  await watching.shows('out', 'started');
  expect(await watching.stop(signal)).toMatchObject({ code: 0, out: 'started\ncleaned\n' });
});

test('with --count, an interrupted run does not count as success', async () => {
  const watching = watch('/ --count 1', 'echo started; exec sleep 600');
  await watching.shows('out', 'started');
  expect((await watching.stop('SIGTERM')).code).toBe(130);
});

test('the watch ends after the reader of its output has exited', async () => {
  const watching = watch('/', "trap '' PIPE; exec yes");
  await watching.shows('out', 'y');
  watching.process.stdout?.destroy();
  await until('grove has exited', WAIT_MS, () => watching.process.exitCode !== null);
  expect(watching.process.exitCode).toBe(141);
});

test('SIGUSR2 between runs is ignored, and the command is terminated if grove is killed', async () => {
  const watching = watch('/killed --json', `${PRINT}; [ "$GROVE_WATCH_EXISTS" = false ] && trap '' USR2 || exec sleep 600`);
  await watching.shows('out', 'false:');
  const children = `/proc/${watching.process.pid}/task/${watching.process.pid}/children`;
  if (process.platform === 'linux') await until('the run has ended', WAIT_MS, () => readFileSync(children, 'utf8') === '');
  watching.process.kill('SIGUSR2');
  await client.create('/killed', '');
  await watching.shows('out', 'true:');
  // The output closes only after `sleep` has exited.
  expect((await watching.stop('SIGKILL')).code).toBeNull();
});

test('an unusable temporary directory ends the watch', async () => {
  const { code, err } = await watch('/', 'true', { TMPDIR: 'missing' }).ended;
  expect([code, err]).toEqual([1, expect.stringContaining('set TMPDIR')]);
});

test.each([
  ['/ -- no-such-command', 127, 'command not found'],
  ['/ -- /dev/null', 126, 'EACCES'],
  ['/missing -n 1 -- echo ran', 1, '/missing does not exist'],
  ['/ true', 2, 'put -- before the command'],
  ['-- / true', 2, 'wrong number of arguments before --'],
  ['/ /b -- true', 2, 'wrong number of arguments before --'],
  ['/ -- ', 2, 'the command after -- is empty'],
  ['/ --previous -- true', 2, 'current state'],
])('grove watch %s exits with %d', async (args, code, message) => {
  const result = await grove(cluster.endpoints(), 'watch', ...args.split(' '));
  expect(result).toEqual({ code, out: '', err: expect.stringContaining(message) as string });
});

test('grove watch prints events if only its path follows --', async () => {
  let out: string | undefined;
  void grove(cluster.endpoints(), 'watch', '-n', '1', '--', '/plain').then((result) => (out = result.out));
  await until('the watch has ended', WAIT_MS, () => client.put('/plain', '').then(() => out));
  expect(out).toMatch(/^\d+ {2}(created|data changed) {2}\/plain\n$/);
});
