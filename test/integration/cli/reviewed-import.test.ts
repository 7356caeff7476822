import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { Right, connect, openAcl, type GroveClient } from '@grove/typescript';
import { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { readExamples } from '../../docs/examples';

const guide = readExamples('docs/guides/cli.md').find(({ heading }) => heading === 'Review a change, then apply it');
const [review = '', apply = ''] = (guide?.code ?? '').split(/^(?=# Apply)/m);
const MULTI_PARTS_MAX = 20;

let cluster: GroveCluster;
let client: GroveClient;
let directory: string;

jest.setTimeout(90_000);
beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'reviewed-import', env: { GROVE_MULTI_MAX_PARTS: String(MULTI_PARTS_MAX) } });
  client = await connect({ endpoints: cluster.endpoints() });
});
afterAll(async () => {
  await client.close();
  await cluster.close();
});
beforeEach(() => {
  directory = mkdtempSync(join(cluster.directory, 'work-'));
});
afterEach(async () => {
  await client.delete('/conf', { subtree: true });
});

function shell(script: string, endpoints = cluster.endpoints()): Promise<{ code: number | null; out: string; err: string }> {
  const PATH = [join(repositoryRoot, 'node_modules', '.bin'), process.env['PATH']].join(delimiter);
  const env = { PATH, GROVE_ENDPOINTS: endpoints.join(',') };
  const child = spawn('bash', ['-euo', 'pipefail', '-c', script], { cwd: directory, env, stdio: ['ignore', 'pipe', 'pipe'] });
  let [out, err] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (err += text));
  return new Promise((resolve, reject) => child.once('error', reject).once('close', (code) => resolve({ code, out, err })));
}

async function contents(path = '/conf'): Promise<Record<string, string>> {
  await client.sync();
  const found: Record<string, string> = {};
  for (const name of (await client.getChildren(path)).children) {
    const { data, stat } = await client.getData(`${path}/${name}`);
    found[`${path}/${name}`] = Buffer.from(data).toString();
    if (stat.numChildren > 0) Object.assign(found, await contents(`${path}/${name}`));
  }
  return found;
}

const failure = (text: RegExp): object => ({ code: 1, err: expect.stringMatching(text) as string });

describe.each([
  ['one transaction', 2],
  ['several transactions', 3 * MULTI_PARTS_MAX],
])('an import of %s', (_, files) => {
  beforeEach(async () => {
    await client.create('/conf/kept/old', 'x', { parents: true });
    for (const name of ['kept', 'new']) mkdirSync(join(directory, 'conf', name), { recursive: true });
    writeFileSync(join(directory, 'conf/kept/old'), 'x');
    for (let file = 0; file < files; file++) writeFileSync(join(directory, `conf/new/${file}`), 'data');
  });

  test('changes nothing if a deletion is denied or a quota is exceeded, and succeeds after that is corrected', async () => {
    const before = await contents();
    const importing = 'grove import conf /conf --delete --allow-bulk-delete --skip-hidden --json';
    rmSync(join(directory, 'conf/kept/old'));
    await client.setAcl('/conf/kept', [{ rights: Right.read | Right.admin, identity: { scheme: 'world', id: 'anyone' } }]);
    const commands = [importing, `${importing} --dry-run`];
    for (const command of commands) expect(await shell(command)).toMatchObject(failure(/NOAUTH.*\/conf\/kept\/old.*nothing was changed/));
    await client.setAcl('/conf/kept', openAcl);
    await client.setQuota('/conf', { bytesHard: 4 * files - 1 });
    for (const command of commands)
      expect(await shell(command)).toMatchObject(failure(/QUOTAEXCEEDED.*the import .* quota.*nothing was changed.*grove quota set/));
    expect(await contents()).toEqual(before);
    await client.removeQuota('/conf');
    const { atomic, undo } = JSON.parse((await shell(importing)).out) as { atomic: boolean; undo: string };
    expect([atomic, Object.keys(await contents()).length]).toEqual([files === 2, files + 2]);
    expect(undo).toContain(' --skip-hidden');
    expect(await shell(undo)).toMatchObject({ code: 0 });
    expect(await contents()).toEqual(before);
  });
});

test('a dry run accepts a rename within a full quota, and a missing chroot', async () => {
  await client.create('/conf/old', 'x', { parents: true });
  await client.setQuota('/conf', { countHard: 2, bytesHard: 1 });
  mkdirSync(join(directory, 'conf'));
  writeFileSync(join(directory, 'conf/new'), 'x');
  for (const options of ['/ --chroot /missing/root --dry-run', '/conf --delete --dry-run', '/conf --delete --allow-bulk-delete'])
    expect(await shell(`grove import conf ${options}`)).toMatchObject({ code: 0, err: '' });
  expect([await contents(), await client.exists('/missing')]).toEqual([{ '/conf/new': 'x' }, null]);
  await client.removeQuota('/conf');
});

describe('the reviewed import of the guide', () => {
  const first = { '/conf/web.toml': 'port = 80\n', '/conf/beta': 'on\n' };

  test('keeps a hotfix that was made after the review', async () => {
    expect((await shell(review)).out).toContain('update /conf/web.toml\n    -port = 80\n    +port = 8080\ndelete /conf/beta\n    -on\n');
    await client.setData('/conf/web.toml', 'hotfix');
    expect(await shell(apply)).toMatchObject(failure(/znodes have changed since the dry run/));
    expect(await contents()).toEqual({ ...first, '/conf/web.toml': 'hotfix' });
  });

  test('is one transaction although the leader is killed, and its last line undoes it', async () => {
    expect(await shell(review)).toMatchObject({ code: 0, err: '' });
    const leader = await cluster.leader();
    const others = [1, 2, 3].filter((id) => id !== leader);
    const { zxid } = await client.sync();
    const applying = shell(
      apply,
      [leader, ...others].map((id) => cluster.endpoint(id)),
    );
    // The command's first log entry opens its session at the leader. The result must not depend on how far it gets after that.
    await until('the command has connected', 30_000, async () => (await client.sync()).zxid > zxid);
    await cluster.kill(leader);
    const { code, out, err } = await applying;
    expect([code, err]).toEqual([0, '']);
    expect(await contents()).toEqual({ '/conf/web.toml': 'port = 8080\n' });
    const [parent, file] = [await client.exists('/conf'), await client.exists('/conf/web.toml')];
    expect(file).toMatchObject({ version: 1, mzxid: parent?.pzxid });
    expect(await shell(out.trimEnd().split('\n').at(-1) ?? '')).toMatchObject({ code: 0 });
    expect(await contents()).toEqual(first);
  });
});
