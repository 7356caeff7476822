import { execFile } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { connect, historyInfo, ownAcl, type GroveClient } from '@grove/typescript';
import { run } from '@grove/cli/internal/program';
import type { Terminal } from '@grove/cli/internal/output/terminal';
import { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { groveCommand, keys, runInTerminal } from '../../cluster/terminal-command';
import { until } from '../../cluster/until';

const WAIT_MS = 30_000;
const BOB = ['--auth', 'digest:bob:secret'];

let cluster: GroveCluster;
let client: GroveClient;

jest.setTimeout(90_000);

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'history-commands', flags: superuser.flags });
  client = await connect({ endpoints: cluster.endpoints(), auth: [{ scheme: 'digest', credential: 'bob:secret' }] });
  for (const endpoint of cluster.endpoints())
    await until('the replica records history', WAIT_MS, async () => (await historyInfo(endpoint)).ranges.length > 0);
});
afterAll(async () => {
  await client.close();
  await cluster.close();
});

async function grove(args: readonly (string | number)[], ask?: Terminal['ask']): Promise<{ code: number; out: string; err: string }> {
  const output = { out: '', err: '' };
  const terminal: Terminal = {
    out: (text) => (output.out += typeof text === 'string' ? text : Buffer.from(text).toString()),
    note: (text) => (output.err += `${text}\n`),
    progress: () => undefined,
    isInteractive: false,
    readStdin: () => Promise.resolve(new Uint8Array(0)),
    ask,
    interrupted: new Promise(() => undefined),
  };
  return { code: await run(args.map(String), { GROVE_ENDPOINTS: cluster.endpoints().join(',') }, terminal), ...output };
}

test("log, get and diff show the past with the caller's permissions", async () => {
  const created = await client.create('/secret', 'one', { acl: ownAcl });
  const changed = await client.setData('/secret', 'two');
  await client.delete('/secret');
  const { out } = await grove(['log', '/secret', ...BOB]);
  expect(out).toMatch(
    new RegExp(`zxid ${changed.zxid}  data changed  /secret  \\(session ${client.sessionId}, .*digest:bob.*\n +-one\n +\\+two\n`),
  );
  expect(out.match(/^\S+ {2}zxid \d+ {2}\w+/gm)).toHaveLength(3);
  expect(await grove(['get', '/secret', '--at', created.zxid, ...BOB])).toMatchObject({ code: 0, out: 'one' });
  const time = new Date(changed.stat.mtimeMs).toISOString();
  expect((await grove(['log', '/secret', '--until', time, ...BOB])).out).toContain('data changed');
  expect((await grove(['diff', '/secret', '--from', created.zxid, '--to', changed.zxid, ...BOB])).out).toBe(
    'changed  /secret\n    -one\n    +two\n',
  );
  expect(await grove(['diff', '/secert', '--from', created.zxid, ...BOB])).toMatchObject({
    code: 1,
    err: expect.stringContaining('/secert exists at neither moment') as string,
  });
  expect(await grove(['diff', '/secret', '--from', created.zxid])).toMatchObject({ code: 1, out: '' });
  // The cluster is younger than this period, so no change is missing.
  expect(await grove(['log', '/secret', '--since', '1h ago', ...BOB])).toMatchObject({ code: 0 });
  expect(await grove(['log', '/secret'])).toMatchObject({ code: 0, out: '' });
  expect(await grove(['get', '/secret', '--at', created.zxid])).toMatchObject({
    code: 1,
    err: expect.stringContaining('NOAUTH') as string,
  });
  expect(await grove(['get', '/secret', '--at', 1_767_225_600])).toMatchObject({ code: 2, out: '' });
});

test('the command that a large delete prints restores data, ACLs and sequence counters', async () => {
  const root = "/it's big";
  await client.create(root, 'root');
  await Promise.all(Array.from({ length: 120 }, (_, at) => client.create(`${root}/n-`, `v${at}`, { sequential: true })));
  await client.create(`${root}/own`, 'mine', { acl: ownAcl });
  await client.advanceSequence(root, 5_000_000);
  const contents = async (): Promise<string[]> =>
    (await client.getSubtree(root, { consistency: 'linearizable' })).nodes.map(({ path, text }) => `${path}=${text}`).sort();
  const [before, { acl }] = [await contents(), await client.getAcl(`${root}/own`)];
  const [{ undo }] = JSON.parse((await grove(['rm', '-r', root, '--json', ...BOB])).out) as [{ readonly undo: string }];
  expect(undo).not.toContain('secret');
  const env = { PATH: [join(repositoryRoot, 'node_modules', '.bin'), process.env['PATH']].join(delimiter), GROVE_AUTH: BOB[1] };
  expect((await promisify(execFile)('sh', ['-c', undo], { env })).stdout).toBe('recreated 122 znodes\n');
  expect(await contents()).toEqual(before);
  expect((await client.getAcl(`${root}/own`)).acl).toEqual(acl);
  expect((await client.create(`${root}/n-`, '', { sequential: true })).path).toBe(`${root}/n-0005000121`);
});

test('restore keeps a znode that changes while it waits for confirmation', async () => {
  await client.put('/race/a', 'old', { parents: true });
  const { zxid } = await client.put('/race/b', 'old');
  await Promise.all([client.put('/race/a', 'new'), client.put('/race/b', 'new')]);
  expect(await grove(['restore', '/race', '--at', zxid])).toMatchObject({ code: 1, out: 'nothing was changed\n' });
  const result = await grove(['restore', '/race', '--at', zxid, '--overwrite'], () => client.put('/race/b', 'newer').then(() => 'y'));
  expect(result).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^overwrote 1 znode:\n {2}\/race\/a \(data differs\)\n.*conflict:\n {2}\/race\/b/) as string,
  });
  await client.sync();
  expect([(await client.getData('/race/a')).text, (await client.getData('/race/b')).text]).toEqual(['old', 'newer']);
});

test('restore asks at a terminal, also in the shell', async () => {
  const { zxid } = await client.put('/asked/a', 'x', { parents: true });
  await client.delete('/asked/a');
  const environment = { HOME: cluster.directory, GROVE_ENDPOINTS: cluster.endpoint(1) };
  const direct = runInTerminal(`${groveCommand} restore /asked --at ${zxid}`, { environment });
  const shell = runInTerminal(`${groveCommand} shell`, { environment });
  try {
    await direct.type('', '[y/N] ');
    await direct.type(`n${keys.enter}`, 'nothing was changed');
    expect(await direct.ended).toBe(1);
    await shell.type('', 'grove:/> ');
    await shell.type(`rest${keys.tab}`, 'ore ');
    await shell.type(`asked --at ${zxid}${keys.enter}`, '[y/N] ');
    await shell.type(keys.ctrlC, /grove:\/> $/);
    await shell.type(keys.up + keys.enter, '[y/N] ');
    await shell.type(`y${keys.enter}`, /recreated 1 znode[^]*grove:\/> $/);
    await shell.type(keys.up, 'restore asked');
    await shell.type(keys.ctrlC + keys.ctrlD, '\n');
    expect(await shell.ended).toBe(0);
  } finally {
    direct.kill();
    shell.kill();
  }
});

test('cp and backup restore copy a large sequence counter in one write', async () => {
  await client.create('/queues/drained', '', { parents: true });
  await client.create('/queues/busy', '');
  for (const queue of ['drained', 'busy']) await client.advanceSequence(`/queues/${queue}`, 50_000_000);
  await client.create('/queues/busy/n-', '', { sequential: true });
  const file = join(cluster.directory, 'queues.backup');
  expect(await grove(['cp', '-r', '/queues', '/copied'])).toEqual({ code: 0, out: '', err: '' });
  expect(await grove(['backup', 'save', file, ...superuser.args])).toMatchObject({ code: 0 });
  expect(await grove(['backup', 'restore', file, '/queues', '/restored'])).toMatchObject({ code: 0 });
  for (const root of ['/copied', '/restored']) {
    expect((await client.create(`${root}/drained/n-`, '', { sequential: true })).path).toMatch(/n-0050000000$/);
    expect((await client.create(`${root}/busy/n-`, '', { sequential: true })).path).toBe(
      `${root}/busy/n-005000000${root === '/copied' ? 1 : 2}`,
    );
  }
});

describe('restore at the destination of a move', () => {
  const undo = (path: string, zxid: number, ...more: readonly string[]) =>
    grove(['restore', path, '--at', zxid, '--overwrite', '--delete-newer', '--yes', ...more]);

  test('keeps the only copy until the source is back', async () => {
    const { zxid } = await client.create('/origin/key', 'only', { parents: true });
    await grove(['mv', '/origin', '/target']);
    const refusal = /INCOMPLETE: .*\/origin was moved to \/target at zxid \d+, .*nothing was changed; first restore \/origin/;
    for (const options of [[], ['--dry-run']])
      expect(await undo('/target', zxid, ...options)).toMatchObject({ code: 1, err: expect.stringMatching(refusal) as string });
    await expect(client.history.restore('/target', zxid, { deleteNewer: true, allowPartial: true })).rejects.toThrow(refusal);
    const body = JSON.stringify({ path: '/target', at: { zxid }, deleteNewer: true });
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    expect(await (await fetch(`http://${cluster.endpoint(1)}/grove.v1.HistoryService/Restore`, request)).text()).toMatch(refusal);
    await client.create('/origin/key', 'other', { parents: true });
    expect(await undo('/target', zxid)).toMatchObject({ code: 1, err: expect.stringContaining('/origin/key was moved') as string });
    expect(await grove(['get', '/target/key'])).toMatchObject({ out: 'only' });

    expect(await undo('/origin', zxid)).toMatchObject({ code: 0 });
    expect(await undo('/target', zxid)).toMatchObject({ code: 0, out: 'deleted 2 znodes\n' });
    expect(await grove(['get', '/origin/key'])).toMatchObject({ out: 'only' });
  });

  test.each([
    ['refuses to overwrite moved data', 'older', 'moved', '/to', 1],
    ['undoes a move within its subtree', 'older', 'moved', '', 0],
    ['ignores a write that deleted other data', 'older', 'result', '/to', 0],
    ['ignores a source that was created after the moment', 'newer', 'moved', '/to', 0],
  ])('%s', async (name, age, data, restored, code) => {
    const root = `/${name.replaceAll(' ', '-')}`;
    const first = await client.create(`${root}/to`, 'old', { parents: true });
    const second = await client.create(`${root}/from`, 'moved');
    await client.multi([
      { type: 'delete', path: `${root}/from` },
      { type: 'setData', path: `${root}/to`, data },
    ]);
    expect(await undo(root + restored, (age === 'older' ? second : first).zxid)).toMatchObject({ code });
    expect(await grove(['get', `${root}/to`])).toMatchObject({ out: code === 0 ? 'old' : data });
  });
});

test('log lists only the changes of one writer', async () => {
  const { zxid } = await client.create('/written', 'by bob');
  await grove(['set', '/written', 'by nobody']);
  const { out } = await grove(['log', '/written', '--writer', 'digest:bob', '--json']);
  expect(JSON.parse(out)).toMatchObject({ changes: [{ zxid }] });
  expect(await grove(['log', '/written', '--writer', 'bob'])).toMatchObject({
    code: 1,
    err: expect.stringContaining('digest:ann') as string,
  });
});

test('purge fails and names every copy of earlier data', async () => {
  const names = ['before-recovery-2026-01-31T14-30-00-000Z', 'diverged-1', 'log.corrupt-2'];
  const copies = cluster.ids.map((id, index) => join(cluster.dataDirectory(id), names[index] ?? ''));
  for (const copy of copies) mkdirSync(copy);
  const { code, out, err } = await grove(['history', 'purge', '--yes', ...superuser.args]);
  expect({ code, out }).toEqual({ code: 1, out: expect.stringMatching(/up to zxid [1-9]\d* on 0 of 3 replicas/) as string });
  for (const name of names)
    expect([err, (await grove(['history', 'status'])).err]).toEqual(
      Array(2).fill(expect.stringContaining(`deleted data remains in ${name}`)),
    );
  for (const copy of copies) rmSync(copy, { recursive: true });
  for (const endpoint of cluster.endpoints())
    await until('the replica records again', WAIT_MS, async () => (await historyInfo(endpoint)).inactiveReason === '');
});

test('status lists every replica, and purge names a replica that is down', async () => {
  expect((await grove(['history', 'status'])).out.match(/^\d +recording /gm)).toHaveLength(3);
  const { zxid } = await client.create('/purged', 'x');
  await client.delete('/purged');
  const down = await cluster.follower();
  await cluster.kill(down);
  expect(await grove(['get', '/purged', '--at', zxid])).toMatchObject({ code: 0, out: 'x' });
  expect(await grove(['history', 'purge', '--yes', ...superuser.args])).toEqual({
    code: 1,
    out: expect.stringContaining('on 2 of 3 replicas') as string,
    err: expect.stringContaining(`replica ${down}`) as string,
  });
  expect(await grove(['get', '/purged', '--at', zxid])).toMatchObject({ code: 1, err: expect.stringContaining('COMPACTED') as string });
});

test('restore fails for a path that exists neither at the moment nor now', async () => {
  const zxid = (await grove(['sync'])).out.trim();
  expect(await grove(['restore', '/mistyped', '--at', zxid, '--delete-newer'])).toMatchObject({
    code: 1,
    err: expect.stringMatching(/NONODE: \/mistyped: .*does not exist now/) as string,
  });
});

test('restore does not copy or recreate a znode with the ACL that it had before it was tightened', async () => {
  const { zxid } = await client.create('/tightened/key', 'secret', { parents: true });
  await client.setAcl('/tightened/key', ownAcl);
  const restore = ['restore', '/tightened', '--at', zxid, '--to', '/tightened-old', '--yes', ...BOB];
  const refusal = { code: 1, err: expect.stringContaining('the ACL of /tightened/key has changed') as string };
  expect(await grove(restore)).toMatchObject(refusal);
  await client.delete('/tightened/key');
  expect(await grove(restore)).toMatchObject(refusal);
  expect(await client.exists('/tightened-old')).toBeNull();
  const inPlace = await grove(['restore', '/tightened', '--at', zxid, '--yes', ...BOB]);
  expect(`${inPlace.code} ${inPlace.out}${inPlace.err}`).toMatch(/^1 [^]*its ACL was changed after that moment/);
  expect(await client.exists('/tightened/key')).toBeNull();
  expect(await grove([...restore, '--acl', 'auth::cdrwa'])).toMatchObject({ code: 0 });
  expect(await grove(['get', '/tightened-old/key', ...BOB])).toMatchObject({ code: 0, out: 'secret' });
  expect(await grove(['get', '/tightened-old/key'])).toMatchObject({ code: 1 });
});
