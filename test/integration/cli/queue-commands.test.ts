import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove, type CommandResult } from '../../cluster/grove-command';
import { repositoryRoot } from '../../cluster/repository';
import { takeItem } from '../../cluster/take-item';
import { until } from '../../cluster/until';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const WAIT_MS = 30_000;

let cluster: GroveCluster;
let worker: GroveClient;

jest.setTimeout(60_000);

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'queue-commands', replicas: 1 });
  worker = await connect({ endpoints: cluster.endpoints(), clientName: 'mailer-1' });
});
afterAll(async () => {
  await worker.close();
  await cluster.close();
});

const run = (line: string): Promise<CommandResult> => grove(cluster.endpoints(), ...line.split(' '));
const jsonOf = async (line: string): Promise<unknown> => JSON.parse((await run(`${line} --json`)).out);
const spawnGrove = (...args: string[]) => execFile(process.execPath, [GROVE, '--endpoints', cluster.endpoint(1), ...args]);

async function addDeadLetter(path: string, data: string): Promise<void> {
  await run(`queue put ${path} ${data} --priority 7`);
  const fail = await takeItem(worker, path, { maxAttempts: 1 });
  await fail(`cannot parse ${data}`);
}

test('show follows items from ready to active, failed and dead', async () => {
  expect(await run('queue show /mail')).toMatchObject({ code: 1, err: expect.stringContaining('NONODE: /mail') as string });
  await addDeadLetter('/mail', 'poison');
  const file = join(cluster.directory, 'item');
  writeFileSync(file, 'urgent');
  for (const args of ['later --delay 1h', 'flaky', `--file ${file} --priority 1`])
    expect(await run(`queue put /mail ${args}`)).toEqual({ code: 0, out: '', err: '' });
  expect((await run('queue show /mail')).out).toMatch(/^READY .*\n2 +1 +0 +1 .*\n\nItems are ready, but no worker is taking them/);

  await takeItem(worker, '/mail', { processingTimeoutMs: 3_600_000 });
  const fail = await takeItem(worker, '/mail');
  await fail('mailbox full');
  const { out } = await run('queue show /mail');
  expect(out).toMatch(
    new RegExp(`\\nentry-001-\\S+ +mailer-1 \\(session ${worker.sessionId}\\) .* ago\\) .*\\(in \\d+ min\\) +1 +urgent +-\\n`),
  );
  expect(out).toMatch(/Failed items.*\n.*\nentry-100-.* 1 +flaky +mailbox full\n/);
  expect(out).toMatch(/Dead letters, newest first:\n.*\n.* 1 +poison +cannot parse poison\n$/);
  expect(await jsonOf('queue show /mail')).toMatchObject({
    path: '/mail',
    ready: 1,
    delayed: 1,
    active: 1,
    dead: 1,
    activeItems: [{ worker: 'mailer-1', session: worker.sessionId, priority: 1, dataPrefix: 'urgent', error: null }],
    failedItems: [{ error: 'mailbox full', attempts: 1 }],
    deadLetters: [{ dataPrefix: 'poison', dataLength: 6, encoding: 'utf8' }],
  });
});

test('show explains why a put fails under a full quota', async () => {
  await run('queue put /team/jobs one');
  await run('quota set /team --count 4');
  expect(await run('queue put /team/jobs two')).toMatchObject({ code: 1, err: expect.stringContaining('QUOTAEXCEEDED') as string });
  expect((await run('queue show /team/jobs')).out).toContain('The quota on /team is 100% full');
});

test('retries and deletes dead letters', async () => {
  for (const data of ['a', 'b', 'c', 'd']) await addDeadLetter('/dead', data);
  const letters = (await jsonOf('queue dead list /dead')) as { item: string; dataPrefix: string }[];
  expect(letters.map(({ dataPrefix }) => dataPrefix)).toEqual(['d', 'c', 'b', 'a']);
  const [d = '', c = ''] = letters.map(({ item }) => item);
  expect((await run(`get /dead/dead/${d}`)).out).toBe('d');
  expect(await jsonOf(`queue dead retry /dead ${d}`)).toEqual({ path: '/dead', retried: [d], missing: [] });
  expect(await run(`queue dead delete /dead ${d} ${c}`)).toEqual({
    code: 1,
    out: 'deleted 1 dead letter\n',
    err: expect.stringContaining(`/dead has no dead letter ${d};`) as string,
  });
  expect((await run('queue dead delete /dead --all --yes')).out).toBe('deleted 2 dead letters\n');
  await takeItem(worker, '/dead');
  expect(await jsonOf('queue show /dead')).toMatchObject({
    ready: 0,
    dead: 0,
    activeItems: [{ dataPrefix: 'd', priority: 7, attempts: 1 }],
  });
});

test('holders shows and follows the workers of a queue', async () => {
  await run('queue put /held job');
  const follower = spawnGrove('holders', '/held', '--follow');
  let out = '';
  follower.stdout?.on('data', (text: string) => (out += text));
  try {
    await until('the idle queue', WAIT_MS, () => out.includes('/held is a queue with 0 active items'));
    await takeItem(worker, '/held');
    await until('the worker', WAIT_MS, () => /1 active item;.*\n.*\n.* mailer-1 .* job /.test(out));
  } finally {
    follower.kill('SIGKILL');
  }
  expect(await jsonOf('holders /held')).toMatchObject([{ holds: true, kind: 'item', name: 'mailer-1', session: worker.sessionId }]);
  for (const path of ['/', '/missing', '/zookeeper']) expect((await run(`holders ${path}`)).out).toBe('no holders or waiters\n');
});

test('the shell resolves the path of a queue, but not its items', async () => {
  await addDeadLetter('/shell/jobs', 'x');
  const [{ item }] = (await jsonOf('queue dead list /shell/jobs')) as [{ item: string }];
  const shell = spawnGrove('shell');
  shell.stdin?.end(`cd /shell/jobs\nqueue dead delete . ${item}\n`);
  expect((await shell.stdout?.toArray())?.join('')).toBe('deleted 1 dead letter\n');
});
