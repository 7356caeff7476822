import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type GroveClient } from '@grove/typescript';
import { BackgroundGrove, WAIT_MS } from '../../cluster/background-grove';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { superuser } from '../../cluster/superuser';
import { groveCommand, keys, runInTerminal } from '../../cluster/terminal-command';
import { until } from '../../cluster/until';

jest.setTimeout(90_000);

let cluster: GroveCluster;
let client: GroveClient;

beforeAll(async () => {
  // A replica without a history on disk forgets all but the last 64 KiB of changes.
  const flags = { ...superuser.flags, 'history-retention-ms': 0, 'history-max-bytes': 65_536 };
  cluster = await GroveCluster.start({ name: 'register-command', replicas: 3, stableLeader: true, flags });
  client = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
});
afterAll(async () => {
  await client.close();
  await cluster.close();
});

const SERVE = 'ulimit -c 0; echo started; while :; do sleep 0.1; done';
const register = (path: string, script: string, ...options: string[]): BackgroundGrove =>
  new BackgroundGrove(cluster, ['register', path, 'host:80', ...options, '--', 'sh', '-c', script]);

async function instances(path: string): Promise<string[]> {
  await client.sync();
  return (await client.exists(path)) === null ? [] : (await client.getChildren(path)).children.map((name) => `${path}/${name}`);
}

/** Waits until `path` has exactly one instance, other than `previous`, and returns its path. */
function oneInstance(path: string, previous?: string): Promise<string> {
  return until(`${path} has a new instance`, WAIT_MS, async () => {
    const found = await instances(path);
    return found.length === 1 && found[0] !== previous ? found[0] : undefined;
  });
}

const noInstance = (path: string): Promise<boolean> => until(`${path} is empty`, WAIT_MS, async () => (await instances(path)).length === 0);

test('a command that exits is deregistered, its leftovers are terminated, and its exit code is returned', async () => {
  const script = 'sleep 600 & echo started; until [ -e go ]; do sleep 0.05; done; exit 7';
  const service = new BackgroundGrove(cluster, ['register', '/exits', '-', '--', 'sh', '-c', script]);
  const data = Buffer.of(0, 255, 10);
  service.process.stdin?.end(data);
  await service.shows('out', 'started');
  const [znode = ''] = await instances('/exits');
  expect(Buffer.from((await client.getData(znode)).data)).toEqual(data);
  writeFileSync(service.file('go'), '');
  expect(await service.ended).toEqual({ code: 7, out: 'started\n', err: `grove: registered as ${znode}\n` });
  expect(await instances('/exits')).toEqual([]);
});

test.each(['SIGINT', 'SIGTERM', 'SIGQUIT'] as const)('after %s, the command is deregistered before it gets the signal', async (signal) => {
  const path = `/${signal}`;
  const service = register(path, `trap 'echo stopping; until [ -e go ]; do sleep 0.05; done; exit 3' ${signal.slice(3)}; ${SERVE}`);
  await service.shows('out', 'started');
  service.process.kill(signal);
  await service.shows('out', 'stopping');
  expect(await instances(path)).toEqual([]);
  writeFileSync(service.file('go'), '');
  expect((await service.ended).code).toBe(3);
});

(process.platform === 'linux' ? test : test.skip)('Ctrl-C reaches the command only after it is deregistered (needs script)', async () => {
  await client.create('/terminal', '');
  const script = `trap "echo left=\\$(${groveCommand.replaceAll("'", '')} count /terminal); exit 3" INT; ${SERVE}`;
  const environment = { GROVE_ENDPOINTS: cluster.endpoints().join(',') };
  const terminal = runInTerminal(`${groveCommand} register /terminal x -- sh -c '${script}'`, { environment });
  try {
    await terminal.type('', 'started');
    await terminal.type(keys.ctrlC, 'left=0');
    expect(await terminal.ended).toBe(3);
  } finally {
    terminal.kill();
  }
});

test('the registration survives SIGHUP and SIGTSTP, and is restored after a deletion and after its session is closed', async () => {
  const service = register('/restored', `trap 'echo reloaded' HUP; ${SERVE}`);
  await service.shows('out', 'started');
  const first = await oneInstance('/restored');
  service.process.kill('SIGHUP');
  service.process.kill('SIGTSTP');
  await service.shows('out', 'reloaded');
  await service.shows('err', 'ignoring SIGTSTP');
  await client.delete(first);
  const second = await oneInstance('/restored', first);
  const session = String((await client.exists(second))?.ownerSessionId);
  expect((await grove(cluster.endpoints(), ...superuser.args, 'session', 'close', '--force', session)).code).toBe(0);
  await oneInstance('/restored', second);
  await service.shows('err', 'registering again');
  expect(await service.stop()).toMatchObject({ code: 143, out: 'started\nreloaded\n' });
});

test('the registration follows a health check that fails, passes, hangs and recovers', async () => {
  const check = 'echo noise; [ ! -e hang ] || { trap "" TERM; echo $$ > pid; exec sleep 600; }; [ -e healthy ]';
  const service = register('/checked', SERVE, '--check', check, '--check-interval', '100ms', '--check-timeout', '2s');
  await service.shows('err', 'the health check failed (exit code 1)');
  expect(await instances('/checked')).toEqual([]);
  writeFileSync(service.file('healthy'), '');
  await oneInstance('/checked');
  writeFileSync(service.file('hang'), '');
  const pid = await until('the check hangs', WAIT_MS, () => Number(readFileSync(service.file('pid'), 'utf8')) || null);
  await service.shows('err', 'no result within 2 s');
  await noInstance('/checked');
  expect(() => process.kill(pid, 0)).toThrow('ESRCH');
  rmSync(service.file('hang'));
  await oneInstance('/checked');
  expect(await service.stop()).toMatchObject({ code: 143, out: 'started\n' });
});

test('an unhealthy instance is removed even without the permission to delete it', async () => {
  await grove(cluster.endpoints(), 'create', '/no-delete', '--acl', 'world:anyone:cr');
  const service = register('/no-delete', SERVE, '--check', '[ ! -e sick ]', '--check-interval', '100ms');
  await oneInstance('/no-delete');
  writeFileSync(service.file('sick'), '');
  await noInstance('/no-delete');
  rmSync(service.file('sick'));
  await oneInstance('/no-delete');
});

test.each([
  ['/denied x -- echo ran', 1, 'NOAUTH'],
  ['/denied x --check true -- sleep 600', 1, 'NOAUTH'],
  ['/a x -- no-such-command', 127, 'command not found'],
  ['/a x --check true -- no-such-command', 127, 'command not found'],
  ['/a -- echo true', 2, 'PATH DATA -- COMMAND'],
  ['/a two words -- true', 2, 'PATH DATA -- COMMAND'],
  ['/a x ls -l', 2, 'put -- before the command'],
  ['/a x --check  -- true', 2, '--check is empty'],
  ['/a x --check-interval 1s -- true', 2, 'add --check'],
  ['/ x -- true', 2, 'the root'],
])('grove register %s exits with %d', async (args, code, message) => {
  await grove(cluster.endpoints(), 'create', '/denied', '--acl', 'world:anyone:r');
  const result = await grove(cluster.endpoints(), 'register', ...args.split(' '));
  expect(result).toEqual({ code, out: '', err: expect.stringContaining(message) as string });
  expect(await instances('/a')).toEqual([]);
});

test('P7 a watch follows the instances through a failover, an outage and the loss of the change history', async () => {
  const script = `grep -o '"data":"[^"][^"]*"' | cut -d'"' -f4 | sort | xargs echo list:`;
  const watching = new BackgroundGrove(cluster, ['watch', '-r', '/web', '--', 'sh', '-c', script]);
  const [service, leaving] = [register('/web', SERVE), register('/leaving', `trap 'echo signalled >&2; exit 3' TERM; ${SERVE}`)];
  await Promise.all([watching.shows('out', 'list: host:80\n'), leaving.shows('out', 'started')]);

  // The commands connect to the first endpoint.
  await cluster.kill(1);
  await client.create('/web/failover', 'failover');
  await watching.shows('out', 'list: failover host:80\n');

  await cluster.killAll();
  expect(await leaving.stop()).toMatchObject({
    code: 3,
    err: expect.stringMatching(/may remain until its session expires.*signalled/s) as string,
  });
  await Promise.all([watching.shows('err', 'still watching /web'), service.shows('err', 'the command keeps running')]);
  watching.process.kill('SIGSTOP');
  cluster.startAll();
  await cluster.waitReady();
  await client.close();
  client = await connect({ endpoints: cluster.endpoints() });
  await client.delete('/web/failover');
  await client.create('/web/missed', 'missed');
  await Promise.all(Array.from({ length: 200 }, (_, n) => client.create(`/filler${n}`.padEnd(1_000, 'x'), '')));
  watching.process.kill('SIGCONT');
  await watching.shows('out', 'list: host:80 missed\n');

  expect(await service.stop()).toMatchObject({ code: 143, out: 'started\n' });
  await until('the last run lists no instance', WAIT_MS, () => watching.out.endsWith('list: missed\n'));
  expect((await watching.stop()).code).toBe(0);
});
