import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { digestIdentity, type Acl } from '@grove/typescript';
import { unzipSync, zipSync } from 'fflate';
import { button, caseTimeoutMs, dataOf, markup, type TreeFixture } from './tree-fixture';

const empty = Buffer.alloc(0);
const anyone = (rights: number): Acl => ({ rights, identity: { scheme: 'world', id: 'anyone' } });
const bob: Acl = { rights: 31, identity: digestIdentity('bob', 'secret') };

export function transferCases(fixture: TreeFixture): void {
  const dialog = () => fixture.page.getByRole('dialog');
  const shows = async (text: string | RegExp): Promise<void> => {
    try {
      await dialog().getByText(text).first().waitFor();
    } catch (cause) {
      throw new Error(`expected ${String(text)} in the dialog: ${await dialog().innerText()}`, { cause });
    }
  };
  const preview = async (destination: string): Promise<void> => {
    await dialog().getByLabel('Destination path').fill(destination);
    await button(dialog(), 'Preview').click();
  };
  const start = async (action: string, path: string): Promise<void> => {
    if ((await dialog().count()) > 0)
      await dialog()
        .getByRole('button', { name: /^(Close|Cancel)$/ })
        .click();
    await fixture.open(path);
    await fixture.page.getByRole('heading', { name: path.slice(path.lastIndexOf('/') + 1) }).waitFor();
    await button(fixture.page, action).click();
  };
  const confirm = () =>
    dialog()
      .getByRole('button', { name: /^(Copy|Move|Import) [\d,]+ znode/ })
      .click();
  const importZip = async (buffer: Uint8Array, destination: string): Promise<void> => {
    await start('Import', '/');
    await dialog()
      .getByLabel('Zip file')
      .setInputFiles({ name: 'in.zip', mimeType: 'application/zip', buffer: Buffer.from(buffer) });
    await preview(destination);
  };
  /** Runs `action` just before the console's first request that contains `text` reaches the cluster. */
  const beforeMulti = async (text: string, action: () => Promise<unknown>): Promise<void> => {
    let isDone = false;
    await fixture.page.route('**/Multi', async (route) => {
      if (!isDone && route.request().postData()?.includes(text) === true) {
        isDone = true;
        await action();
      }
      await route.continue();
    });
  };

  const createSample = async (root: string): Promise<void> => {
    const { client } = fixture;
    await client.create(root, Buffer.from('root'));
    await client.create(`${root}/${markup}`, Buffer.from([0, 255]), { acl: [anyone(31), bob] });
    await client.create(`${root}/${'long'.repeat(70)}`, Buffer.from('long'));
    await client.create(`${root}/null`, null);
    await client.create(`${root}/ttl`, Buffer.from('t'), { ttlMs: 3_600_000 });
    await client.create(`${root}/container`, empty, { container: true });
    await client.create(`${root}/queue`, empty);
    await client.delete((await client.create(`${root}/queue/job-`, empty, { sequential: true })).path);
  };
  /** Returns what a copy must preserve of each persistent znode or, with `isDataOnly`, what the CLI's export preserves. */
  const contentOf = async (root: string, isDataOnly = false): Promise<unknown> => {
    const { client } = fixture;
    await client.sync();
    const { data, noData, stat } = await client.getData(root);
    const children: Record<string, unknown> = {};
    for (const name of (await client.getChildren(root)).children) children[name] = await contentOf(`${root}/${name}`, isDataOnly);
    const { kind, ttlMs, cversion, numChildren } = stat;
    const more = isDataOnly ? {} : { noData, kind, ttlMs, created: cversion + numChildren, acl: (await client.getAcl(root)).acl };
    return { data: Buffer.from(data).toString('hex'), children, ...more };
  };

  test(
    'copies and moves a subtree with its data, kinds, ACLs and sequence counters',
    async () => {
      const { client } = fixture;
      await createSample('/sample');
      await client.create('/sample/queue/owned', empty, { ephemeral: true });
      await start('Move', '/sample');
      await preview('/sample/inside');
      await shows('cannot be copied or moved into itself');
      await preview('/elsewhere');
      await shows('/sample/queue/owned is ephemeral');
      await start('Copy', '/sample');
      await preview('/copies/');
      await shows('Ephemeral znodes are skipped (1)');
      await confirm();
      await shows('Copied 7 znodes to /copies/sample.');
      await client.delete('/sample/queue/owned');
      expect(await contentOf('/copies/sample')).toEqual(await contentOf('/sample'));
      await start('Move', '/copies/sample');
      await preview('/moved');
      await shows('in one atomic write');
      for (const root of ['/sample', '/copies/sample']) await client.create(`${root}/late`, empty);
      await confirm();
      await shows('changed after the preview');
      expect(await client.exists('/moved')).toBeNull();
      await confirm();
      await button(dialog(), 'Open destination').click();
      await fixture.page.getByRole('heading', { name: 'moved' }).waitFor();
      expect(await contentOf('/moved')).toEqual(await contentOf('/sample'));
      expect(await client.exists('/copies/sample')).toBeNull();
    },
    caseTimeoutMs,
  );

  test(
    'copies the state in which it began to read',
    async () => {
      const { client, page } = fixture;
      await createSample('/changing');
      const content = await contentOf('/changing');
      await start('Copy', '/changing');
      await preview('/one-state');
      await shows('7 znodes');
      let isChanged = false;
      await page.route('**/GetChildren', async (route) => {
        if (!isChanged && route.request().postData()?.includes('"withData":true') === true) {
          isChanged = true;
          await client.multi(['/changing', '/changing/ttl'].map((path) => ({ type: 'setData', path, data: 'later' })));
        }
        await route.continue();
      });
      await confirm();
      await shows('Copied 7 znodes');
      expect([isChanged, await contentOf('/one-state')]).toEqual([true, content]);
    },
    caseTimeoutMs,
  );

  test(
    'overwrites only with consent, and only what the preview showed',
    async () => {
      const { client } = fixture;
      await client.create('/new', Buffer.from('new'));
      await client.create('/old', Buffer.from('old'));
      await start('Copy', '/new');
      await preview('/old');
      await shows('To overwrite (1)');
      expect(await button(dialog(), 'Copy 1 znode').isDisabled()).toBe(true);
      await client.setData('/old', Buffer.from('newer'));
      await dialog().getByLabel('Write into the existing').check();
      await confirm();
      await shows('changed after the preview');
      expect((await dataOf(client, '/old')).toString()).toBe('newer');
      await dialog().getByLabel('Write into the existing').check();
      await confirm();
      await shows('0 created, 1 overwritten');
      expect((await dataOf(client, '/old')).toString()).toBe('new');
    },
    caseTimeoutMs,
  );

  test(
    'a large move can be stopped and continued, and keeps source znodes that change',
    async () => {
      const { client } = fixture;
      await client.create('/bulky', empty);
      for (const name of ['a', 'b', 'c', 'd']) await client.create(`/bulky/${name}`, Buffer.alloc(100_000, name));
      await start('Move', '/bulky');
      await preview('/bulky2');
      await shows('in several writes');
      await beforeMulti('"create"', () => button(dialog(), 'Stop').click());
      await confirm();
      await shows('Stopped. /bulky2 is incomplete, with 1 of 5 znodes. /bulky is unchanged.');
      await button(dialog(), 'Back').click();
      await preview('/bulky2');
      await dialog().getByLabel('Write into the existing').check();
      await beforeMulti('expectedMzxid', async () => {
        await client.setData('/bulky/b', Buffer.from('changed'));
        await client.create('/bulky/late', empty);
      });
      await confirm();
      await shows(/Kept in the source.*\(2\)/);
      expect((await dataOf(client, '/bulky/b')).toString()).toBe('changed');
      expect((await client.getChildren('/bulky')).children.toSorted()).toEqual(['b', 'late']);
      expect((await dataOf(client, '/bulky2/d')).equals(Buffer.alloc(100_000, 'd'))).toBe(true);
    },
    caseTimeoutMs,
  );

  test(
    'exports and imports zip files that interoperate with the CLI',
    async () => {
      const { page, grove } = fixture;
      const directory = mkdtempSync(join(tmpdir(), 'grove-console-'));
      try {
        await createSample('/shipped');
        await start('Export', '/shipped');
        await button(dialog(), 'Preview').click();
        await shows('It contains password hashes');
        const [download] = await Promise.all([page.waitForEvent('download'), button(dialog(), 'Download').click()]);
        const zip = readFileSync(await download.path());
        await importZip(zip, '/by-console');
        await confirm();
        await shows('Imported 7 znodes');
        expect(await contentOf('/by-console')).toEqual(await contentOf('/shipped'));

        for (const [name, content] of Object.entries(unzipSync(zip))) {
          mkdirSync(join(directory, name.endsWith('/') ? name : dirname(name)), { recursive: true });
          if (!name.endsWith('/')) writeFileSync(join(directory, name), content);
        }
        await grove('import', join(directory, 'shipped'), '/by-cli');
        expect(await contentOf('/by-cli', true)).toEqual(await contentOf('/shipped', true));

        const exported = join(directory, 'exported');
        await grove('export', '/shipped', exported);
        const files = readdirSync(exported, { recursive: true, encoding: 'utf8' }).map((name): [string, Uint8Array] =>
          statSync(join(exported, name)).isDirectory() ? [`${name}/`, empty] : [name, readFileSync(join(exported, name))],
        );
        await importZip(zipSync(Object.fromEntries(files)), '/from-cli');
        await confirm();
        await shows('Imported 7 znodes');
        expect(await contentOf('/from-cli', true)).toEqual(await contentOf('/shipped', true));

        await importZip(zipSync({ small: empty, large: Buffer.alloc(2_000_000) }), '/refused');
        await shows('/refused/large: its data has 2000000 bytes');
      } finally {
        rmSync(directory, { recursive: true });
      }
    },
    caseTimeoutMs,
  );

  test(
    'an export is imported under the name of its root, with its dotfiles',
    async () => {
      const { page, client } = fixture;
      for (const name of ['.env', '.DS_Store', '._a', '.git/HEAD'])
        await client.create(`/named/my app.v1/${name}`, name, { parents: true });
      const content = await contentOf('/named');
      await start('Export', '/named/my app.v1');
      await button(dialog(), 'Preview').click();
      const [download] = await Promise.all([page.waitForEvent('download'), button(dialog(), 'Download').click()]);
      const file = { name: 'in.zip', mimeType: 'application/zip', buffer: readFileSync(await download.path()) };
      await client.create('/named-again', empty);
      for (const opened of ['/named-again', '/named-again/my app.v1']) {
        await start('Import', opened);
        await dialog().getByLabel('Zip file').setInputFiles(file);
        await button(dialog(), 'Preview').click();
        await shows('of data to /named-again/my app.v1,');
        if (opened === '/named-again') await confirm().then(() => shows('Imported 6 znodes'));
      }
      expect(await contentOf('/named-again')).toEqual(content);
    },
    caseTimeoutMs,
  );

  test(
    'an import that skips a symbolic link needs consent, and is not reported as a success',
    async () => {
      await importZip(zipSync({ file: Buffer.from('a'), link: [Buffer.from('file'), { os: 3, attrs: 0o120777 << 16 }] }), '/linked');
      await shows('Symbolic links are skipped (1)');
      expect(await button(dialog(), 'Import 2 znodes').isDisabled()).toBe(true);
      await dialog().getByLabel('Accept an incomplete result').check();
      await confirm();
      await shows('Imported 2 znodes to /linked. The result may be incomplete.');
    },
    caseTimeoutMs,
  );

  test(
    'refuses to move znodes that are unreadable, masked, hidden or under a denial',
    async () => {
      const { client, grove } = fixture;
      for (const [root, acl] of [
        ['/unreadable', [bob]],
        ['/hashes', [anyone(15), bob]],
        ['/guarded', [anyone(31)]],
      ] as const) {
        await client.create(root, empty);
        await client.create(`${root}/child`, empty, { acl });
      }
      await grove('access', 'init', 'alice', '--open');
      await grove('access', 'deny', '/guarded/child', 'world:anyone', 'read');
      await client.create('/denied', empty);
      await grove('access', 'deny', '/denied', 'group:interns', 'read');
      for (const [action, path, message] of [
        ['Move', '/denied', 'would not apply at /target'],
        ['Move', '/unreadable', 'Permission denied. /unreadable/child: the znode cannot be read. Restart the console'],
        ['Move', '/hashes', 'are masked'],
        ['Move', '/guarded', 'access policy rule hides or protects'],
        ['Copy', '/guarded', 'The result may be incomplete'],
      ] as const) {
        await start(action, path);
        await preview('/target');
        await shows(message);
      }
      expect(await button(dialog(), 'Copy 1 znode').isDisabled()).toBe(true);
      await start('Export', '/guarded');
      await button(dialog(), 'Preview').click();
      await dialog().getByLabel('Accept an incomplete result').waitFor();
      expect(await button(dialog(), 'Download').isDisabled()).toBe(true);
      expect(await client.exists('/target')).toBeNull();
    },
    caseTimeoutMs,
  );
}
