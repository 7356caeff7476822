import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { GroveClient } from '@grove/typescript';
import { newCliFixture, type CliFixture } from './run-grove.testkit';

let grove: CliFixture;
let client: GroveClient;
beforeEach(async () => {
  grove = await newCliFixture();
  client = await grove.connect();
  await client.create('/app', '');
});
afterEach(async () => {
  await client.close();
  await grove.stop();
});

function contentsOf(root: string): Record<string, string> {
  const below = [...grove.server.znodes].filter(([path]) => path.startsWith(`${root}/`));
  return Object.fromEntries(below.map(([path, { data }]) => [path.slice(root.length), data.toString()]));
}

describe('znode names that are too long for the file system', () => {
  const long = 'n'.repeat(256);

  test('export and import preserve overlong znode names and paths', async () => {
    for (const name of [long, `${long}/child`, `${long}/${long}`, `${long}2`, 'ä'.repeat(128), 'm'.repeat(255)]) {
      await client.create(`/app/${name}`, `data of ${name}`);
    }
    for (let depth = 1; depth <= 45; depth++) await client.create(`/app${`/${'d'.repeat(200)}`.repeat(depth)}`, depth % 2 ? 'x' : '');
    expect(await grove.run(['export', '/app', grove.directory])).toMatchObject({ code: 0, err: '' });
    expect(readdirSync(grove.directory)).toContain('m'.repeat(255));
    expect(await grove.run(['import', grove.directory, '/copy'])).toMatchObject({ code: 0, err: '' });
    expect(contentsOf('/copy')).toEqual(contentsOf('/app'));
  });

  test.each<[string, (file: string) => void, number]>([
    ['deleted', (file) => rmSync(file), 1],
    ['truncated', (file) => writeFileSync(file, '/nnn'), 1],
    ['saved by a Windows editor', (file) => writeFileSync(file, `\ufeff/${long}\r\n`, 'utf16le'), 0],
  ])('import either restores the exact name or imports nothing if the .path file was %s', async (_, change, code) => {
    await client.create(`/app/${long}`, 'x');
    await grove.run(['export', '/app', grove.directory]);
    change(join(grove.directory, readdirSync(grove.directory).find((name) => name.endsWith('.path')) ?? ''));
    expect((await grove.run(['import', grove.directory, '/copy'])).code).toBe(code);
    expect(contentsOf('/copy')).toEqual(code === 0 ? { [`/${long}`]: 'x' } : {});
  });
});

test.each<[string, (path: string) => void]>([
  ['file', (path) => writeFileSync(path, 'imported')],
  ['directory', (path) => mkdirSync(path)],
])('import --force writes nothing if a local %s has the same name as an ephemeral znode in the target', async (_, make) => {
  await client.create('/app/b', 'alive', { ephemeral: true });
  writeFileSync(join(grove.directory, 'a'), 'imported');
  make(join(grove.directory, 'b'));
  const ran = await grove.run(['import', '--force', grove.directory, '/app']);
  expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('/app/b: it is ephemeral') as string });
  expect(contentsOf('/app')).toEqual({ '/b': 'alive' });
});

describe('importing a checkout', () => {
  function write(files: Record<string, string>): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(grove.directory, name)), { recursive: true });
      writeFileSync(join(grove.directory, name), content);
    }
  }
  const importing = (...options: string[]): ReturnType<CliFixture['run']> => grove.run(['import', grove.directory, '/app', ...options]);
  const digestOf = async (...options: string[]): Promise<string> =>
    (JSON.parse((await importing(...options, '--dry-run', '--json')).out) as { digest: string }).digest;
  const failure = (text: string): object => ({ code: 1, err: expect.stringContaining(text) as string });

  test('skips version control data, even behind a link, unless it is asked for', async () => {
    write({ '.git/config': 'token', 'module/.git': 'gitdir: x', '.gitkeep': 'x', 'CVS/notes': 'x' });
    symlinkSync('.git/config', join(grove.directory, 'link'));
    expect((await importing()).out.match(/^skipped .*version control/gm)).toHaveLength(3);
    expect(Object.keys(contentsOf('/app')).sort()).toEqual(['/.gitkeep', '/CVS', '/CVS/notes', '/module']);
    await importing('--force', '--include-vcs');
    expect(contentsOf('/app')['/.git/config']).toBe('token');
  });

  describe('with files that git ignores', () => {
    const git = (...args: string[]): unknown => execFileSync('git', args, { cwd: grove.directory, stdio: 'ignore' });
    beforeEach(() => {
      write({ '.gitignore': '*.env\nbuild/\n', 'build/out': 'x', 'conf/.env': 'x', 'conf/added.env': 'x', 'conf/new': 'x' });
      write({ 'conf/module/.gitignore': 'key', 'conf/module/key': 'x' });
      git('init');
      git('init', 'conf/module');
      git('add', '--force', 'conf/added.env');
    });

    test.each([
      ['conf', [], ['/added.env', '/module', '/module/.gitignore', '/new']],
      ['.', [], ['/.gitignore', '/conf', '/conf/added.env', '/conf/module', '/conf/module/.gitignore', '/conf/new']],
      ['build', [], ['/out']],
      ['conf', ['--include-vcs'], expect.arrayContaining(['/.env', '/module/key']) as string[]],
    ])('imports from %s %j what git would track', async (name, options, paths) => {
      expect(await grove.run(['import', join(grove.directory, name), '/app', ...options])).toMatchObject({ code: 0, err: '' });
      expect(Object.keys(contentsOf('/app')).sort()).toEqual(paths);
    });

    test.each([
      ['a link to an ignored file', 'conf/link', '.env', 'conf', []],
      ['a link to an ignored directory', 'conf/link', '../build', 'conf', []],
      ['a link into an ignored directory', 'conf/link', '../build/out', 'conf', []],
      ['a link within an ignored directory that was named', 'build/link', 'out', 'build', ['/link']],
      [
        'a link to another directory',
        'other/link',
        '../conf',
        'other',
        ['/link', '/link/added.env', '/link/module', '/link/module/.gitignore', '/link/new'],
      ],
    ])('applies the rules to %s', async (_, link, target, name, paths) => {
      mkdirSync(join(grove.directory, name), { recursive: true });
      symlinkSync(target, join(grove.directory, link));
      expect(await grove.run(['import', join(grove.directory, name), '/app'])).toMatchObject({ code: 0, err: '' });
      expect(
        Object.keys(contentsOf('/app'))
          .filter((path) => path.startsWith('/link'))
          .sort(),
      ).toEqual(paths);
    });

    test('--delete keeps their znodes', async () => {
      await client.create('/app/build/out', 'kept', { parents: true });
      expect((await importing('--delete')).code).toBe(0);
      expect(contentsOf('/app')['/build/out']).toBe('kept');
    });

    test('imports nothing if git fails', async () => {
      write({ '.git/config': '[' });
      expect(await importing()).toMatchObject(failure('git cannot tell which files'));
      expect(contentsOf('/app')).toEqual({});
    });
  });

  test('--delete accepts that the only file was renamed', async () => {
    await client.create('/app/old', 'value');
    write({ new: 'value' });
    expect(await importing('--delete')).toMatchObject({ code: 0, err: '' });
    expect(contentsOf('/app')).toEqual({ '/new': 'value' });
  });

  test('a second export deletes only the files of deleted znodes, and discards an edit only with --force', async () => {
    const exporting = ['export', '/app', grove.directory];
    const names = (): string[] => readdirSync(grove.directory, { recursive: true, encoding: 'utf8' }).sort();
    await prepare(['/a', '/both', '/both/child', '/gone/deep', `/${'n'.repeat(256)}`], []);
    await grove.run(exporting);
    for (const path of ['/both/child', '/gone/deep', '/gone', `/${'n'.repeat(256)}`]) await client.delete(`/app${path}`);
    write({ README: 'mine' });
    expect(await grove.run(exporting)).toMatchObject({ code: 0, err: '' });
    expect(names()).toEqual(['.📄export.json', 'README', 'a', 'both']);
    write({ a: 'edited' });
    await client.delete('/app/a');
    expect(await grove.run(exporting)).toMatchObject(failure(`since the last export: ${join(grove.directory, 'a')}.`));
    expect(await grove.run(['export', '/', grove.directory])).toMatchObject(failure('is not empty'));
    expect((await grove.run([...exporting, '--force'])).code).toBe(0);
    expect(names()).toEqual(['.📄export.json', 'README', 'both']);
  });

  test('--delete makes the changes that --dry-run lists, and keeps ephemeral znodes and those of unreadable files', async () => {
    const before = { same: '1', changed: 'old', gone: '', 'gone/child': 'x', live: '', dangling: 'x', directory: 'was a file' };
    for (const [name, data] of Object.entries(before)) await client.create(`/app/${name}`, data);
    await client.create('/app/live/instance', 'alive', { ephemeral: true });
    write({ same: '1', changed: 'new', 'directory/new': 'x' });
    symlinkSync('nowhere', join(grove.directory, 'dangling'));
    const unchanged = contentsOf('/app');
    const options = ['--delete', '--allow-partial'];
    const digest = await digestOf(...options);
    expect((await importing(...options, '--dry-run')).out.split('\n')).toEqual([
      ...['update /app/changed', '    -old', '    +new', 'update /app/directory', '    -was a file', 'create /app/directory/new', '    +x'],
      ...['delete /app/gone', 'delete /app/gone/child', '    -x', 'dry run: 1 to create, 2 to update, 2 to delete'],
      ...[`to apply exactly this plan, replace --dry-run with --expect ${digest}`, ''],
    ]);
    expect(contentsOf('/app')).toEqual(unchanged);
    expect((await importing(...options, '--expect', digest)).out).toContain('and deleted 2 znodes');
    expect(contentsOf('/app')).toEqual({
      ...{ '/same': '1', '/changed': 'new', '/directory': '', '/directory/new': 'x' },
      ...{ '/live': '', '/live/instance': 'alive', '/dangling': 'x' },
    });
    expect((await importing(...options, '--dry-run')).out).toMatch(/^dry run: 0 to create, 0 to update, 0 to delete\n/);
  });

  test.each([[[]], [['lost+found']]])('a source with only the directories %j is an error, unless that is accepted', async (names) => {
    for (const name of names) mkdirSync(join(grove.directory, name));
    await client.create('/app/a', 'x');
    for (const option of ['--force', '--delete', '--dry-run']) expect(await importing(option)).toMatchObject(failure('contains no files'));
    expect(await importing('--delete', '--allow-empty')).toMatchObject(failure('1 value under /app and keep 0'));
    expect(contentsOf('/app')).toEqual({ '/a': 'x' });
    expect((await importing('--force', '--allow-empty')).code).toBe(0);
  });

  async function prepare(znodes: readonly string[], names: readonly string[]): Promise<void> {
    for (const path of znodes) await (path === '' ? client.setData('/app', 'x') : client.create(`/app${path}`, 'x', { parents: true }));
    for (const name of names) write({ [name]: 'new' });
  }

  test.each<[string, string[], string[], string]>([
    ['a placeholder', ['/a'], ['.gitkeep'], '1 value under /app and keep 0'],
    ['directories with placeholders', ['/a/x', '/b/x'], ['a/.gitkeep', 'b/.gitkeep'], '2 values under /app and keep 0'],
    ['unrelated files', ['/billing', '/search'], ['a', 'b', 'c', 'd'], '2 values under /app and keep 0'],
    ['the smaller part of the target', ['/a', '/b', '/c'], ['a'], '2 values under /app and keep 1'],
    ['a file, if the target has only data', [''], ['a'], '1 value under /app and keep 0'],
  ])('--delete refuses a source with only %s, unless that is accepted', async (_, znodes, names, cause) => {
    await prepare(znodes, names);
    const before = contentsOf('');
    expect(await importing('--delete')).toMatchObject(failure(cause));
    expect(contentsOf('')).toEqual(before);
    expect((await importing('--delete', '--allow-bulk-delete')).code).toBe(0);
    expect(Object.values(contentsOf(''))).not.toContain('x');
  });

  test.each<[string, string[], string[]]>([
    ['one of three services', ['/a/url', '/b/url', '/c/url'], ['a/url', 'b/url']],
    ["a directory's only file", ['/a', '/db/url'], ['a']],
    ['a renamed file', ['/a', '/old'], ['a', 'new']],
  ])('--delete removes %s', async (_, znodes, names) => {
    await prepare(znodes, names);
    expect((await importing('--delete')).code).toBe(0);
    expect(Object.values(contentsOf('/app')).filter((data) => data !== '')).toEqual(names.map(() => 'new'));
  });

  test('export --force names the files that an import would bring back, and writes nothing', async () => {
    await prepare(['/a', '/sub/b'], ['a', 'sub/b', 'sub/deleted', '.git/config']);
    const exporting = ['export', '/app', grove.directory, '--force'];
    expect(await grove.run(exporting)).toMatchObject(failure(`: ${join(grove.directory, 'sub/deleted')}. Nothing`));
    expect(readFileSync(join(grove.directory, 'a'), 'utf8')).toBe('new');
    rmSync(join(grove.directory, 'sub/deleted'));
    expect((await grove.run(exporting)).code).toBe(0);
    expect(readFileSync(join(grove.directory, 'a'), 'utf8')).toBe('x');
  });

  test("--delete removes no child of the cluster's root", async () => {
    await client.create('/app/new', 'x');
    write({ 'app/new': 'x' });
    await client.create('/flag', 'on');
    expect(await grove.run(['import', grove.directory, '/', '--delete'])).toMatchObject(failure('which all clients share: /flag.'));
  });

  test('a mounted ConfigMap is imported as its keys', async () => {
    write({ 'map/..2026_01_01/key': 'old', 'map/..2026_01_02/key': 'new', 'map/..2026_01_02/nested/key': 'x', '..data': 'a plain file' });
    symlinkSync('..2026_01_02', join(grove.directory, 'map/..data'));
    for (const name of ['key', 'nested', 'removed']) symlinkSync(`..data/${name}`, join(grove.directory, 'map', name));
    expect((await importing()).code).toBe(0);
    expect(contentsOf('/app')).toEqual({
      '/..data': 'a plain file',
      '/map': '',
      '/map/key': 'new',
      '/map/nested': '',
      '/map/nested/key': 'x',
    });
  });

  test('a directory named zookeeper is not skipped silently at the root', async () => {
    write({ 'zookeeper/zoo.cfg': 'x' });
    expect(await grove.run(['import', grove.directory, '/'])).toMatchObject(failure('/zookeeper is reserved'));
  });

  test('an interrupted first import can be repeated as it is, but overwrites nothing', async () => {
    write({ a: '1', b: '2' });
    await client.create('/app/a', 'other');
    expect(await importing()).toMatchObject(failure('/app is not empty'));
    await client.setData('/app/a', '1');
    expect((await importing()).code).toBe(0);
    expect(contentsOf('/app')).toEqual({ '/a': '1', '/b': '2' });
  });

  test('the dry run has the values and a unified diff in JSON, unless --no-diff is given', async () => {
    await client.create('/app/a', '1\n2\n');
    write({ a: '1\n3\n' });
    const changes = async (...options: string[]): Promise<unknown> =>
      (JSON.parse((await importing('--dry-run', '--json', ...options)).out) as { changes: unknown }).changes;
    const [before, after] = ['1\n2\n', '1\n3\n'].map((data) => ({ data, encoding: 'utf8' }));
    expect(await changes()).toEqual([{ action: 'update', path: '/app/a', before, after, diff: ['@@ -1,2 +1,2 @@', ' 1', '-2', '+3'] }]);
    expect(await changes('--no-diff')).toEqual([{ action: 'update', path: '/app/a' }]);
  });

  describe('--expect', () => {
    let digest: string;
    beforeEach(async () => {
      for (const name of ['same', 'changed', 'gone']) await client.create(`/app/${name}`, 'old');
      write({ same: 'old', changed: 'new', added: 'new' });
      digest = await digestOf('--delete');
    });

    test.each<[string, () => unknown, string]>([
      ['a file has changed', () => write({ changed: 'newer' }), 'the files'],
      ['a file has been removed', () => rmSync(join(grove.directory, 'same')), 'the files'],
      ['a znode to update has changed', () => client.setData('/app/changed', 'hotfix'), 'znodes have changed'],
      ['a znode that was equal has changed', () => client.setData('/app/same', 'hotfix'), 'znodes have changed'],
      ['a znode to delete has changed', () => client.setData('/app/gone', 'hotfix'), 'znodes have changed'],
      ['a znode to create exists', () => client.create('/app/added', 'hotfix'), 'znodes have changed'],
      ['there is another znode to delete', () => client.create('/app/other', 'hotfix'), 'znodes have changed'],
    ])('changes nothing if %s', async (_, change, cause) => {
      await change();
      const before = contentsOf('/app');
      expect(await importing('--delete', '--expect', digest)).toMatchObject(failure(cause));
      expect(contentsOf('/app')).toEqual(before);
    });

    test('ignores unaffected znodes, and can be repeated', async () => {
      await client.create('/app/instance', '', { ephemeral: true });
      for (let run = 0; run < 2; run++) expect((await importing('--delete', '--expect', digest)).code).toBe(0);
      expect(contentsOf('/app')).toEqual({ '/same': 'old', '/changed': 'new', '/added': 'new', '/instance': '' });
    });

    test('rejects an empty digest, and other options than those of the dry run', async () => {
      expect((await importing('--delete', '--expect', '')).code).toBe(2);
      expect(await importing('--expect', digest)).toMatchObject(failure('--delete differ'));
    });
  });
});
